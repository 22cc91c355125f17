// Package group is one controller's member of the Raft group. It is pure: time, messages and the results of disk writes
// come in as arguments, so that tests can run whole groups in virtual time.
//
// Each time Ready reports something, the driver, in this order: writes entries, hard state and snapshot to disk; sends
// the messages; applies the committed entries; calls Advance. Only then it passes in the next message.
package group

import (
	"encoding/binary"
	"io"
	"log"
	"math/rand/v2"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
)

const (
	heartbeat = 100 * time.Millisecond
	// loneHeartbeat is the heartbeat of a group of one, which only renews its lease.
	loneHeartbeat = 300 * time.Millisecond
	// Election is how long followers wait for a silent leader before they stand for election, plus a random time of up
	// to as much.
	Election = time.Second
	// Lease is how long a leader may act after a majority last confirmed it. A new leader waits as long before it acts.
	Lease = time.Second
	// quorumTicks is after how many heartbeats a leader steps down if no majority has answered any of them.
	quorumTicks = 15
)

// Config is what a member starts with.
type Config struct {
	ID      uint64
	Members []uint64 // the first members, the same list everywhere; used only if Storage is empty
	Storage raft.Storage
	Applied uint64 // index of the last entry contained in the state from Storage
	Seed    uint64
	Now     time.Time
}

// Member is a controller's member of the Raft group.
type Member struct {
	raw   *raft.RawNode
	log   raft.Storage
	lost  bool // it has lost log entries that it had confirmed
	id    uint64
	rng   *rand.Rand
	start time.Time

	heartbeatAt   time.Time // when the next heartbeat is due
	campaignAt    time.Time // when to stand for election unless a leader is heard
	leaderHeardAt time.Time // when a leader was last heard

	leading   bool
	elected   time.Time
	term      uint64
	caughtUp  bool      // the entries of all former leaders are applied
	confirmed time.Time // when a majority last followed
}

// New makes a member.
func New(c Config) (*Member, error) {
	quiet := &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}
	raw, err := raft.NewRawNode(&raft.Config{
		ID: c.ID, ElectionTick: quorumTicks, HeartbeatTick: 1, CheckQuorum: true,
		Storage: c.Storage, Applied: c.Applied,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 64, MaxUncommittedEntriesSize: 64 << 20, PreVote: true,
		StepDownOnRemoval: true, Logger: quiet,
	})
	if err != nil {
		return nil, err
	}
	if last, err := c.Storage.LastIndex(); err != nil {
		return nil, err
	} else if last == 0 && len(c.Members) > 0 {
		var peers []raft.Peer
		for _, id := range c.Members {
			peers = append(peers, raft.Peer{ID: id})
		}
		if err := raw.Bootstrap(peers); err != nil {
			return nil, err
		}
	}
	m := &Member{raw: raw, log: c.Storage, id: c.ID, rng: rand.New(rand.NewPCG(c.Seed, c.ID)), start: c.Now,
		heartbeatAt: c.Now}
	m.postpone(c.Now)
	if m.isAlone() {
		m.campaignAt = c.Now
	}
	return m, nil
}

// isAlone reports whether the group is this member.
func (m *Member) isAlone() bool {
	voters := m.raw.Status().Config.Voters.IDs()
	_, found := voters[m.id]
	return found && len(voters) == 1
}

func (m *Member) postpone(now time.Time) {
	m.campaignAt = now.Add(Election + time.Duration(m.rng.Int64N(int64(Election))))
}

// Deadline is when Wake must be called next.
func (m *Member) Deadline() time.Time {
	if m.leading || m.heartbeatAt.Before(m.campaignAt) {
		return m.heartbeatAt
	}
	return m.campaignAt
}

// Wake sends heartbeats and stands for election when they are due.
func (m *Member) Wake(now time.Time) {
	if !now.Before(m.heartbeatAt) {
		m.heartbeatAt = now.Add(heartbeat)
		if m.isAlone() {
			m.heartbeatAt = now.Add(loneHeartbeat)
		}
		if m.leading {
			m.raw.ReadIndex(binary.BigEndian.AppendUint64(nil, uint64(now.Sub(m.start))))
			m.promote()
			m.raw.Tick() // others do not tick, because the randomness of Raft's election timer cannot be seeded
		}
	}
	m.forgetSilentLeader(now)
	if !m.leading && !m.lost && !now.Before(m.campaignAt) {
		m.postpone(now)
		_ = m.raw.Campaign() // fails for a removed member, which need not stand
	}
}

// forgetSilentLeader lets a follower vote again.
func (m *Member) forgetSilentLeader(now time.Time) {
	if status := m.raw.BasicStatus(); status.RaftState == raft.StateFollower && status.Lead != raft.None &&
		now.Sub(m.leaderHeardAt) >= Election {
		_ = m.raw.ForgetLeader() // cannot fail for a follower
	}
}

// Receive takes a message of another member. It ignores requests for votes while a leader is heard.
func (m *Member) Receive(now time.Time, message *raftpb.Message) {
	// The commit index in a heartbeat is at most what its receiver has confirmed. A member that lacks that entry has
	// lost its log, and with it its votes, so it must not take part.
	if last, err := m.log.LastIndex(); message.GetType() == raftpb.MsgHeartbeat && err == nil &&
		message.GetCommit() > last {
		m.lost = true
	}
	if m.lost {
		return
	}
	switch message.GetType() {
	case raftpb.MsgPreVote, raftpb.MsgVote:
		m.forgetSilentLeader(now)
	case raftpb.MsgApp, raftpb.MsgHeartbeat, raftpb.MsgSnap:
		if message.GetTerm() >= m.raw.BasicStatus().GetTerm() {
			m.leaderHeardAt = now
			m.postpone(now)
		}
	}
	_ = m.raw.Step(message) // an error means that the message is outdated
}

// Lost reports whether this member has lost log entries that it had confirmed.
func (m *Member) Lost() bool { return m.lost }

// Propose proposes an entry. Whether it was accepted shows when it is applied.
func (m *Member) Propose(data []byte) error { return m.raw.Propose(data) }

// Change proposes to add or remove a member. A new one is a learner until it keeps up, so that a wrong address costs no
// majority.
func (m *Member) Change(id uint64, add bool) error {
	if add {
		return m.propose(raftpb.ConfChangeAddLearnerNode, id)
	}
	return m.Remove(id, nil)
}

// Remove proposes to remove a member, with a context that is part of the committed change.
func (m *Member) Remove(id uint64, context []byte) error {
	kind := raftpb.ConfChangeRemoveNode
	return m.raw.ProposeConfChange(&raftpb.ConfChange{Type: &kind, NodeId: &id, Context: context})
}

func (m *Member) propose(kind raftpb.ConfChangeType, id uint64) error {
	return m.raw.ProposeConfChange(&raftpb.ConfChange{Type: &kind, NodeId: &id})
}

// promote gives a vote to a learner that keeps up.
func (m *Member) promote() {
	const mostBehind = 100 // entries
	learner, commit := uint64(0), m.raw.BasicStatus().GetCommit()
	m.raw.WithProgress(func(id uint64, kind raft.ProgressType, progress tracker.Progress) {
		if kind == raft.ProgressTypeLearner && progress.State == tracker.StateReplicate && progress.RecentActive &&
			progress.Match+mostBehind >= commit {
			learner = id
		}
	})
	if learner != 0 {
		_ = m.propose(raftpb.ConfChangeAddNode, learner) // tried again with the next heartbeat
	}
}

// Changed applies a committed change of members. A member that is now alone stands for election at once.
func (m *Member) Changed(now time.Time, change *raftpb.ConfChange) *raftpb.ConfState {
	members := m.raw.ApplyConfChange(change)
	if !m.leading && m.isAlone() {
		m.campaignAt = now
	}
	return members
}

// Transfer hands leadership to another member.
func (m *Member) Transfer(id uint64) { m.raw.TransferLeader(id) }

// Unsent reports that messages did not reach a member, and whether a snapshot was among them.
func (m *Member) Unsent(to uint64, snapshot bool) {
	m.raw.ReportUnreachable(to)
	if snapshot {
		m.raw.ReportSnapshot(to, raft.SnapshotFailure)
	}
}

// SnapshotSent reports that a snapshot has reached a member. Raft sends it nothing more until it knows that.
func (m *Member) SnapshotSent(to uint64) { m.raw.ReportSnapshot(to, raft.SnapshotFinish) }

// Match is the last entry that the leader knows a member to have.
func (m *Member) Match(id uint64) uint64 { return m.raw.Status().Progress[id].Match }

// Isolated reports whether this member is the leader, but no majority has followed it for the time of a lease.
func (m *Member) Isolated(now time.Time) bool {
	return m.leading && !m.isAlone() && now.Sub(m.confirmed) > Lease && now.Sub(m.elected) > Lease
}

// Ready returns what is to be written, sent and applied, if there is anything.
func (m *Member) Ready(now time.Time) (raft.Ready, bool) {
	if !m.raw.HasReady() {
		return raft.Ready{}, false
	}
	ready := m.raw.Ready()
	for _, read := range ready.ReadStates {
		if sent := m.start.Add(time.Duration(binary.BigEndian.Uint64(read.RequestCtx))); sent.After(m.confirmed) {
			m.confirmed = sent
		}
	}
	m.updateRole(now)
	return ready, true
}

// Advance says that everything in a Ready was done.
func (m *Member) Advance(now time.Time, ready raft.Ready) {
	for _, entry := range ready.CommittedEntries {
		if m.leading && entry.GetTerm() == m.term {
			m.caughtUp = true
		}
	}
	m.raw.Advance(ready)
	m.updateRole(now)
}

// updateRole notices when this member starts or stops leading.
func (m *Member) updateRole(now time.Time) {
	status := m.raw.BasicStatus()
	leads := status.RaftState == raft.StateLeader
	if leads && (!m.leading || status.GetTerm() != m.term) {
		m.elected, m.caughtUp, m.confirmed, m.heartbeatAt = now, false, time.Time{}, now
	}
	if !leads && m.leading {
		m.postpone(now)
	}
	m.leading, m.term = leads, status.GetTerm()
}

// Until is when this member's right to act for the group ends; the zero time if it has none.
func (m *Member) Until(now time.Time) time.Time {
	if !m.leading || !m.caughtUp || m.confirmed.IsZero() || !m.isAlone() && now.Before(m.elected.Add(Lease)) {
		return time.Time{}
	}
	return m.confirmed.Add(Lease)
}

// Leader is the id of the leader as far as this member knows, or 0.
func (m *Member) Leader() uint64 { return m.raw.BasicStatus().Lead }

// Term is the current Raft term.
func (m *Member) Term() uint64 { return m.raw.BasicStatus().GetTerm() }

// Voters are the ids of the voting members.
func (m *Member) Voters() map[uint64]struct{} { return m.raw.Status().Config.Voters.IDs() }
