package cluster

import (
	"fmt"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// The voter's side of an election (docs/protocol/elections.md).

// voteInterval is the number of node timeouts between votes for two replicas of the same primary. The replica that we
// voted for may ask again at once. Manual failovers neither wait for the interval nor begin one.
const voteInterval = 2

// receiveVoteRequest votes for the requesting replica or refuses (clusterSendFailoverAuthIfNeeded). The vote is on disk
// before it is sent: after a restart we must not vote again in this epoch. See VOTE-1, VOTE-6, VOTE-9.
func (m protocol) receiveVoteRequest(sender *Peer, f *bus.Frame) {
	if !m.self.votes() {
		return
	}
	if why := m.refuseVote(sender, f); why != "" {
		m.note(VoteRefused, sender, f.CurrentEpoch, why)
		return
	}
	if s, outdated := m.outdated(f); outdated {
		owner := m.owner[s]
		m.note(VoteRefused, sender, f.CurrentEpoch,
			fmt.Sprintf("slot %d has epoch %d > reqConfigEpoch %d", s, owner.ConfigEpoch, f.ConfigEpoch))
		if m.reachable(sender) {
			m.sendUpdate(sender, owner) // otherwise it would never get votes: its primary cannot tell it any more
		}
		return
	}
	if sender.Primary.Failed() {
		sender.Primary.votedAt, sender.Primary.votedFor = m.now.Mono, sender
	}
	m.lastVoteEpoch = m.currentEpoch
	m.save(true)
	m.note(VoteGranted, sender, m.currentEpoch, "")
	m.sendTo(sender, m.newFrame(bus.TypeAuthAck))
}

// refuseVote returns the first reason against a vote except outdated slots, in the order of Redis, or an empty text.
// Our currentEpoch is at least the request's, because its header was processed before.
func (m protocol) refuseVote(sender *Peer, f *bus.Frame) string {
	interval := voteInterval * m.options.NodeTimeout
	primary := sender.Primary
	switch {
	case f.CurrentEpoch < m.currentEpoch: // VOTE-2
		return "its epoch is over"
	case m.lastVoteEpoch == m.currentEpoch: // VOTE-2
		return "already voted in this epoch"
	case sender.IsPrimary(): // VOTE-3
		return "it is a primary"
	case primary == nil: // VOTE-3
		return "its primary is unknown"
	case !primary.Failed() && !f.Message.Has(bus.ForceAck): // VOTE-3
		return "its primary is up"
	case f.Message.Has(bus.ForceAck): // VOTE-8
	case m.now.Mono-primary.votedAt < interval && primary.votedFor != sender && !m.options.VotesAnytime: // VOTE-4
		return "voted about this primary not long ago"
	}
	return ""
}

// outdated returns the first slot in the request whose owner has a higher configEpoch. See VOTE-5.
func (m protocol) outdated(f *bus.Frame) (s slot.Slot, found bool) {
	for s := range f.Slots.All() {
		if !m.unclaimed(s) && m.owner[s].ConfigEpoch > f.ConfigEpoch {
			return s, true
		}
	}
	return 0, false
}
