package cluster

import (
	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
)

// Shards that fail together take turns (docs/protocol/elections.md): each voter has one vote per epoch, so simultaneous
// elections would split the votes.

// turnsLast is the number of node timeouts after a failure during which a shard takes part in the turns.
const turnsLast = 10

// turn is how long to wait for the election of one other shard.
func (m protocol) turn() clock.Millis { return m.electionDelay() + cronInterval }

// primariesFirst counts the primaries that have precedence over ours, and are about to be replaced.
func (m protocol) primariesFirst() int {
	ours := m.self.Primary
	if ours.Failed() && !m.failedRecently(ours) {
		return 0
	}
	n := 0
	for _, p := range m.peers {
		if p.slotCount > 0 && p.ID.Compare(ours.ID) < 0 && m.isFailing(p) && p.workingReplicas() > 0 {
			n++
		}
	}
	return n
}

// isFailing reports whether a node has just failed, or is likely to. Nodes that die together are not declared failed at
// the same moment.
func (m protocol) isFailing(p *Peer) bool {
	if p.Failed() {
		return m.failedRecently(p)
	}
	return p.PingSent != 0 && m.now.Mono-max(p.pingSentAt, p.dataReceivedAt) > m.options.NodeTimeout/2
}

func (m protocol) failedRecently(p *Peer) bool {
	return m.now.Mono-p.failedAt <= turnsLast*m.options.NodeTimeout
}

// awaitTurn puts our election off while other shards go first. The wait begins anew whenever their number changes, so
// it only runs out if one of them does not get on. See ELECT-15.
func (m protocol) awaitTurn() {
	e := &m.election
	if ahead := m.primariesFirst(); ahead != e.ahead {
		e.ahead, e.scheduledAt = ahead, m.now.Mono+clock.Millis(ahead)*m.turn()+e.delay
	}
}

// noteRival looks at the vote request of another node. If it is a replica of another shard and asks in our epoch or a
// later one, we may both miss the majority. The time left for our votes doubles with each attempt, in case they are
// only slow.
func (m protocol) noteRival(sender *Peer, f *bus.Frame) {
	e := &m.election
	otherShard := sender.Primary != nil && sender.Primary != m.self.Primary
	if e.requested && e.retryAt == 0 && otherShard && f.CurrentEpoch >= e.epoch {
		e.retryAt = m.now.Mono + m.turn()<<e.retries
	}
}

// lostToRival reports whether the time that noteRival has left is over, without a majority for us.
func (m protocol) lostToRival() bool {
	e := &m.election
	return e.retryAt != 0 && m.now.Mono >= e.retryAt && e.votes < m.votesNeeded() && m.manual.until == 0
}

// retryElection begins again, without waiting for the timeout of the election.
func (m protocol) retryElection() {
	retries := m.election.retries + 1
	m.note(ElectionReset, nil, m.election.epoch, "another shard has asked for the same votes")
	m.scheduleElection()
	m.election.retries = retries
}
