package consensus

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/clusterspec/clusterspec/reference/control/group"
	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
)

// all returns the voters and the learners.
func all(members *raftpb.ConfState) []uint64 {
	return slices.Concat(members.GetVoters(), members.GetLearners())
}

func (m *Machine) isMember(id uint64) bool { return slices.Contains(all(m.members), id) }

// Member is a member of the group as this controller knows it.
type Member struct {
	journal.Controller
	Leader, Learner bool
	Trouble         string // why messages do not reach it
}

// Members lists the voters, then the learners.
func (m *Machine) Members(now time.Time) (members []Member) {
	for _, id := range all(m.members) {
		members = append(members, Member{
			Controller: m.known(id), Leader: id == m.member.Leader(),
			Learner: slices.Contains(m.members.GetLearners(), id), Trouble: m.peers[id].recentTrouble(now),
		})
	}
	return members
}

// Change is the request to add a controller with a Raft address, or to remove one.
type Change struct {
	ID     uint64
	Raft   string
	Remove bool
	By     string
	Mark   uint64
}

func errReused(id string) error {
	return conflict("controller %s was removed, and its number cannot be used again", id)
}

// Change proposes the next step of a change, or reports that it is done. Proposals get lost, so the caller repeats it
// until it is done, or there is an error other than ErrNoLeader, here or in a Result with its mark.
func (m *Machine) Change(now time.Time, c Change) (done bool, err error) {
	known := m.journal.Controllers[name(c.ID)]
	entry := journal.Entry{Time: now.UTC(), By: c.By,
		Controller: &journal.Controller{ID: name(c.ID), Raft: c.Raft, Gone: c.Remove}}
	switch {
	case m.isMember(c.ID) != c.Remove, c.Remove && c.ID == m.config.ID && m.wasRemoved():
		return true, nil
	case m.excluded != nil:
		return false, m.excluded
	case c.Remove:
		// One entry does both, because the member may be needed, at its address, to commit its own removal.
		context, err := json.Marshal(envelope{Mark: c.Mark, Entry: entry})
		if err != nil {
			return false, err
		}
		return false, m.remove(now, c.ID, context)
	case known.Gone:
		return false, errReused(known.ID)
	case known.Raft != c.Raft:
		return false, m.Propose(c.Mark, entry)
	case m.member.Change(c.ID, true) != nil:
		return false, ErrNoLeader
	}
	return false, nil
}

// remove proposes a removal. The leader first makes sure that the group works afterwards.
func (m *Machine) remove(now time.Time, id uint64, context []byte) error {
	if m.member.Leader() == m.config.ID && slices.Contains(m.members.GetVoters(), id) {
		left := slices.DeleteFunc(slices.Clone(m.members.GetVoters()), func(voter uint64) bool { return voter == id })
		heard := slices.DeleteFunc(slices.Clone(left), func(voter uint64) bool { return !m.isHeard(now, voter) })
		switch {
		case !m.isCurrent() || m.member.Until(now).IsZero():
			return ErrNoLeader // it has not had the time to hear all members
		case len(heard) <= len(left)/2:
			var sealed envelope
			_ = json.Unmarshal(context, &sealed) // without a mark, the proposer times out
			data, _ := json.Marshal(envelope{Mark: sealed.Mark, Refused: noMajority(id, len(heard), len(left))})
			return m.member.Propose(data)
		case id == m.config.ID:
			// A leader that removed itself could be gone before the others learn that this was committed.
			m.member.Transfer(slices.MaxFunc(heard, func(a, b uint64) int {
				return cmp.Compare(m.member.Match(a), m.member.Match(b))
			}))
			return nil
		}
	}
	if m.member.Remove(id, context) != nil {
		return ErrNoLeader
	}
	return nil
}

func noMajority(id uint64, heard, left int) string {
	if left == 0 {
		return "this is the only controller"
	}
	return fmt.Sprintf("without controller %d the group would stop: %d of the other %d answer, which is no majority",
		id, heard, left)
}

func (m *Machine) isHeard(now time.Time, id uint64) bool {
	return id == m.config.ID || m.peers[id] != nil && now.Sub(m.peers[id].heard) < group.Election
}

// removalIn returns the removal that a message proposes, or nil.
func removalIn(message *raftpb.Message) *raftpb.ConfChange {
	change, entries := &raftpb.ConfChange{}, message.GetEntries()
	if message.GetType() == raftpb.MsgProp && len(entries) == 1 && entries[0].GetType() == raftpb.EntryConfChange &&
		proto.Unmarshal(entries[0].GetData(), change) == nil && change.GetType() == raftpb.ConfChangeRemoveNode {
		return change
	}
	return nil
}

// applyChange applies a change of members, unless it is outdated: proposals are repeated, and may arrive late.
func (m *Machine) applyChange(now time.Time, entry *raftpb.Entry, change *raftpb.ConfChange) (result Result) {
	const founding = 1 // the term of the entries that a group starts with
	id, valid := change.GetNodeId(), false
	switch change.GetType() {
	case raftpb.ConfChangeAddLearnerNode:
		valid = !m.isMember(id) && !m.journal.Controllers[name(id)].Gone
	case raftpb.ConfChangeAddNode:
		valid = entry.GetTerm() == founding || slices.Contains(m.members.GetLearners(), id)
	case raftpb.ConfChangeRemoveNode:
		valid = m.isMember(id) && !slices.Equal(m.members.GetVoters(), []uint64{id})
	}
	if !valid {
		return Result{}
	}
	m.members = m.member.Changed(now, change)
	var sealed envelope
	if json.Unmarshal(change.GetContext(), &sealed) == nil && sealed.Entry.Controller != nil {
		result.Mark = sealed.Mark
		_, result.Err = m.journal.Apply(entry.GetIndex(), sealed.Entry)
		m.journal.Controllers[name(id)] = *sealed.Entry.Controller // marks the number as used
	}
	return result
}
