// Package consensus keeps the journals of all controllers the same. It has all decisions between Raft and the journal:
// what is applied and compacted, who is a member, and whose messages count. It is pure, so that tests can run whole
// groups in virtual time.
//
// After each call that changes a Machine, its driver loops while Ready returns something: it saves that to disk, passes
// it to Saved, and sends the packets that it gets. It reports the result of each packet to Delivered.
package consensus

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/clusterspec/clusterspec/reference/control/group"
	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
)

// Storage is a Raft log whose old entries can be replaced by a snapshot.
type Storage interface {
	raft.Storage
	Compact(index uint64, members *raftpb.ConfState, state []byte) error
}

// Config is what a Machine starts with.
type Config struct {
	ID       uint64
	Founders []uint64           // the first members; none for a controller that joins
	Peers    map[string]string  // Raft addresses by id, from the command line
	Own      journal.Controller // this controller's addresses and folder
	Storage  Storage
	Keep     uint64 // entries that are kept before a snapshot replaces them
	Seed     uint64
	Now      time.Time
}

// Machine is one controller's copy of the journal, and its member of the Raft group.
type Machine struct {
	config  Config
	member  *group.Member
	journal *journal.Journal
	members *raftpb.ConfState
	applied uint64 // index of the last entry that was applied
	term    uint64 // its term

	snapshot   *raftpb.SnapshotMetadata // of the one in the storage
	peers      map[uint64]*peer
	excluded   error // why this controller may not take part
	introduced time.Time
}

// New makes a machine from what its storage has.
func New(c Config) (*Machine, error) {
	saved, err := c.Storage.Snapshot()
	if err != nil {
		return nil, err
	}
	m := &Machine{config: c, journal: journal.New(), peers: map[uint64]*peer{}}
	if err := m.restore(saved); err != nil {
		return nil, err
	}
	m.member, err = group.New(group.Config{
		ID: c.ID, Members: c.Founders, Storage: c.Storage, Applied: m.applied, Seed: c.Seed, Now: c.Now,
	})
	return m, err
}

// restore replaces the state by that of a snapshot, if there is one.
func (m *Machine) restore(saved *raftpb.Snapshot) error {
	if raft.IsEmptySnap(saved) {
		return nil
	}
	loaded, err := journal.Load(saved.GetData())
	if err != nil {
		return err
	}
	m.journal, m.snapshot = loaded, saved.GetMetadata()
	m.members, m.applied, m.term = m.snapshot.GetConfState(), m.snapshot.GetIndex(), m.snapshot.GetTerm()
	return nil
}

// Journal is the state after the entries that were applied.
func (m *Machine) Journal() *journal.Journal { return m.journal }

// Leader is the id of the leader as far as this controller knows, or 0.
func (m *Machine) Leader() uint64 { return m.member.Leader() }

// Until is when this controller's right to act ends; the zero time if it has none.
func (m *Machine) Until(now time.Time) time.Time { return m.member.Until(now) }

// Deadline is when Wake must be called next.
func (m *Machine) Deadline() time.Time { return m.member.Deadline() }

// Wake does what is due.
func (m *Machine) Wake(now time.Time) {
	if !now.Before(m.member.Deadline()) {
		m.member.Wake(now)
	}
}

// envelope marks an entry, so that its proposer recognizes it when it is applied.
type envelope struct {
	Mark    uint64        `json:"mark"`
	Entry   journal.Entry `json:"entry"`
	Refused string        `json:"refused,omitempty"` // in place of an entry: why the leader has not taken it
}

// ErrNoLeader is returned for a proposal that was not made.
var ErrNoLeader = errors.New("the controllers have no leader at the moment: nothing was changed")

// Propose proposes an entry. If it is committed, there is a Result with the mark.
func (m *Machine) Propose(mark uint64, entry journal.Entry) error {
	data, err := json.Marshal(envelope{Mark: mark, Entry: entry})
	if err != nil {
		return err
	}
	if m.excluded != nil {
		return m.excluded
	}
	if m.member.Propose(data) != nil {
		return ErrNoLeader
	}
	return nil
}

// Result is what an entry did to the journal.
type Result struct {
	Mark      uint64
	Operation *journal.Operation
	Err       error
}

// Output is what follows from a Ready.
type Output struct {
	Packets []Packet
	Results []Result
	Changed bool // the journal or the members
}

// Ready returns what has to be saved, if there is anything to do.
func (m *Machine) Ready(now time.Time) (raft.Ready, bool) { return m.member.Ready(now) }

// Saved applies a Ready that is on disk. After an error the machine must not be used.
func (m *Machine) Saved(now time.Time, ready raft.Ready) (Output, error) {
	if err := m.restore(ready.Snapshot); err != nil {
		return Output{}, err
	}
	out := Output{Changed: !raft.IsEmptySnap(ready.Snapshot) || len(ready.CommittedEntries) > 0}
	for _, entry := range ready.CommittedEntries {
		if result := m.apply(now, entry); result.Mark != 0 {
			out.Results = append(out.Results, result)
		}
		m.applied, m.term = entry.GetIndex(), entry.GetTerm()
	}
	out.Packets = m.pack(ready.Messages)
	m.member.Advance(now, ready)
	m.compact()
	m.introduce(now)
	return out, nil
}

func (m *Machine) apply(now time.Time, entry *raftpb.Entry) Result {
	if entry.GetType() == raftpb.EntryConfChange {
		change := &raftpb.ConfChange{}
		if proto.Unmarshal(entry.GetData(), change) != nil {
			return Result{}
		}
		return m.applyChange(now, entry, change)
	}
	var sealed envelope
	if json.Unmarshal(entry.GetData(), &sealed) != nil {
		return Result{} // the empty entry that begins a term, or one of a newer release
	}
	result := Result{Mark: sealed.Mark}
	switch controller := sealed.Entry.Controller; {
	case sealed.Refused != "":
		result.Err = conflict("%s", sealed.Refused)
	case controller != nil && m.journal.Controllers[controller.ID].Gone:
		result.Err = errReused(controller.ID)
	default:
		result.Operation, result.Err = m.journal.Apply(entry.GetIndex(), sealed.Entry)
	}
	return result
}

// compact replaces the applied entries by a snapshot when there are enough of them, or when the last snapshot lacks a
// member: Raft discards a snapshot that does not name its receiver.
func (m *Machine) compact() {
	unnamed := m.snapshot != nil && slices.ContainsFunc(all(m.members), func(id uint64) bool {
		return !slices.Contains(all(m.snapshot.GetConfState()), id)
	})
	if !unnamed && m.applied <= m.snapshot.GetIndex()+m.config.Keep {
		return
	}
	// if it fails, the entries remain, and the next Ready tries again
	if state, err := m.journal.Save(); err == nil && m.config.Storage.Compact(m.applied, m.members, state) == nil {
		m.snapshot = &raftpb.SnapshotMetadata{Index: new(m.applied), ConfState: m.members}
	}
}

// introduce records this controller's addresses and folder in the journal.
func (m *Machine) introduce(now time.Time) {
	const again = time.Second
	own := m.config.Own
	if m.isCurrent() && m.isMember(m.config.ID) && m.journal.Controllers[own.ID] != own &&
		now.Sub(m.introduced) >= again {
		m.introduced = now
		_ = m.Propose(0, journal.Entry{Time: now.UTC(), Controller: &own}) // it is proposed again
	}
}

// isCurrent reports whether there is a leader, and the entries of all former leaders are applied.
func (m *Machine) isCurrent() bool { return m.member.Leader() != 0 && m.term == m.member.Term() }

// Problem says why this controller cannot take writes, or is nil.
func (m *Machine) Problem(now time.Time) error {
	var problem string
	switch id := m.config.ID; {
	case m.excluded != nil:
		return m.excluded
	case m.journal.Controllers[name(id)].Gone:
		return errRemoved
	case m.member.Lost():
		return errForgotten
	case m.member.Leader() == 0:
		problem = "the controllers have no leader"
	case m.member.Isolated(now):
		problem = "this controller is the leader, but cannot reach a majority"
	case !m.isCurrent():
		problem = "this controller is catching up with the leader's journal"
	case !slices.Contains(m.members.GetVoters(), id):
		problem = "this controller is joining the group, and has no vote yet"
	default:
		return nil
	}
	return errors.New(problem + m.troubles(now))
}

func conflict(format string, args ...any) error {
	return &journal.Refusal{Status: 409, Reason: fmt.Sprintf(format, args...)}
}

// name is an id as the journal and the API write it.
func name(id uint64) string { return strconv.FormatUint(id, 10) }
