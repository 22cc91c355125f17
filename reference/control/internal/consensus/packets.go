package consensus

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
)

// Packet is messages from one controller to another.
type Packet struct {
	From     uint64
	Sender   journal.Controller // its addresses and folder
	Address  string             // where to send it
	Folder   string             // the one that the receiver should have, if known
	Learner  bool               // the receiver has no vote yet
	Messages []*raftpb.Message  // at least one, all to the same member
}

// To is the id of the receiver.
func (p Packet) To() uint64 { return p.Messages[0].GetTo() }

// statusExcluded is the status of a refusal that tells a sender that it may not take part.
const statusExcluded = 410

var (
	errForgotten = errors.New("the group knows this controller with another folder, which has the record of its " +
		"votes: restore that folder, or remove this controller (DELETE /controllers/ID) and add it with a new number " +
		"(POST /controllers)")
	errRemoved = errors.New("this controller was removed from the group: stop it")
	errFounder = errors.New("this controller was added to a group, but has started its own: start it with --join " +
		"and an empty folder")
)

// peer is what the messages of another controller have shown.
type peer struct {
	journal.Controller // as it describes itself
	heard              time.Time
	trouble            string // why the last packet did not reach it
	troubled           time.Time
}

func (m *Machine) peer(id uint64) *peer {
	if m.peers[id] == nil {
		m.peers[id] = &peer{}
	}
	return m.peers[id]
}

// recentTrouble is empty once nothing has been sent for a while, as between two followers.
func (p *peer) recentTrouble(now time.Time) string {
	const recent = 10 * time.Second
	if p == nil || now.Sub(p.troubled) > recent {
		return ""
	}
	return p.trouble
}

// troubles lists why messages do not reach others, as the end of a sentence.
func (m *Machine) troubles(now time.Time) (text string) {
	for _, id := range slices.Sorted(maps.Keys(m.peers)) {
		if trouble := m.peers[id].recentTrouble(now); trouble != "" {
			text += fmt.Sprintf("; cannot reach controller %d: %s", id, trouble)
		}
	}
	return text
}

// known returns the newest addresses of a controller. Its own word counts most: a controller that was down has to
// answer a leader that its journal does not know yet.
func (m *Machine) known(id uint64) journal.Controller {
	if id == m.config.ID {
		return m.config.Own
	}
	known, said := m.journal.Controllers[name(id)], journal.Controller{}
	if m.peers[id] != nil {
		said = m.peers[id].Controller
	}
	known.ID, known.Address = name(id), cmp.Or(said.Address, known.Address)
	known.Raft = cmp.Or(said.Raft, known.Raft, m.config.Peers[name(id)])
	return known
}

// pack makes one packet for each receiver.
func (m *Machine) pack(messages []*raftpb.Message) (packets []Packet) {
	for _, message := range messages {
		to := message.GetTo()
		i := slices.IndexFunc(packets, func(p Packet) bool { return p.To() == to })
		if known := m.known(to); i < 0 {
			i, packets = len(packets), append(packets, Packet{
				From: m.config.ID, Sender: m.config.Own, Address: known.Raft, Folder: known.Folder,
				Learner: slices.Contains(m.members.GetLearners(), to),
			})
		}
		packets[i].Messages = append(packets[i].Messages, message)
	}
	return packets
}

// Receive takes a packet. The error is a journal.Refusal, for the sender's Delivered.
func (m *Machine) Receive(now time.Time, p Packet) error {
	if err := m.admit(p); err != nil {
		return err
	}
	sender := m.peer(p.From)
	sender.Controller, sender.heard = p.Sender, now
	for _, message := range p.Messages {
		if removal := removalIn(message); removal != nil {
			_ = m.remove(now, removal.GetNodeId(), removal.GetContext()) // its proposer repeats it
		} else {
			m.member.Receive(now, message)
		}
	}
	return nil
}

// admit says why a packet does not count, or returns nil.
func (m *Machine) admit(p Packet) error {
	own := m.config.ID
	for _, message := range p.Messages {
		if message.GetTo() != own { // such as the one that this controller replaces
			return conflict("controller %d has this address, not controller %d", own, message.GetTo())
		}
		if message.GetType() == raftpb.MsgSnap {
			if _, err := journal.Load(message.GetSnapshot().GetData()); err != nil {
				return conflict("%v", err)
			}
		}
	}
	_, added := m.journal.Controllers[name(own)]
	switch sender := m.journal.Controllers[name(p.From)]; {
	case sender.Gone:
		return &journal.Refusal{Status: statusExcluded, Reason: errRemoved.Error()}
	case sender.Folder != "" && sender.Folder != p.Sender.Folder:
		return &journal.Refusal{Status: statusExcluded, Reason: errForgotten.Error()}
	case p.Folder != "" && p.Folder != m.config.Own.Folder:
		m.excluded = errForgotten
	case p.Learner && !added && slices.Contains(m.members.GetVoters(), own):
		m.excluded = errFounder
	case m.member.Lost():
		return conflict("%v", errForgotten)
	default:
		return nil
	}
	return conflict("%v", m.excluded)
}

func (m *Machine) wasRemoved() bool { return m.excluded == errRemoved }

// Delivered takes the result of sending a packet, and reports whether that differs from the last one.
func (m *Machine) Delivered(now time.Time, p Packet, err error) (news bool) {
	snapshot := slices.ContainsFunc(p.Messages, func(m *raftpb.Message) bool { return m.GetType() == raftpb.MsgSnap })
	receiver := m.peer(p.To())
	if err == nil {
		if snapshot {
			m.member.SnapshotSent(p.To())
		}
		news, receiver.trouble = receiver.trouble != "", ""
		return news
	}
	m.member.Unsent(p.To(), snapshot)
	if refusal := (*journal.Refusal)(nil); errors.As(err, &refusal) && refusal.Status == statusExcluded {
		m.excluded = errForgotten
		if refusal.Reason == errRemoved.Error() {
			m.excluded = errRemoved
		}
	}
	news = receiver.trouble != err.Error()
	receiver.trouble, receiver.troubled = err.Error(), now
	return news
}
