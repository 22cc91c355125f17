package cluster

import (
	"fmt"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
)

// The replica's side of an election (docs/protocol/elections.md).

const (
	// electionDelayMax bounds the default election delay.
	electionDelayMax clock.Millis = 500
	// electionDelayShare is the part of the node timeout that the default election delay is.
	electionDelayShare = 30
	// rankDelay is the delay for each replica with newer data. Replicas of Redis request votes up to a second after
	// they have noticed the failure, and must not lose to one with older data.
	rankDelay clock.Millis = 1500
	// electionTimeoutMin is the shortest time to wait for votes.
	electionTimeoutMin clock.Millis = 2000
	// votesUnderWay is how long after a request its votes may still be on their way, and not lost.
	votesUnderWay clock.Millis = 1000
)

// electionDelay is the delay before a vote request, during which FAIL reaches the voters. A random part of up to the
// same length separates replicas of equal rank. Valkey 9 has the same times; with a longer delay we would lose to its
// replicas with older data. The best replica does not wait (isBest).
func (m protocol) electionDelay() clock.Millis {
	if m.options.ElectionDelay != 0 {
		return m.options.ElectionDelay
	}
	return max(1, min(m.options.NodeTimeout/electionDelayShare, electionDelayMax))
}

// election is our attempt to replace our primary.
type election struct {
	scheduledAt clock.Millis // when to request votes; never: no attempt so far
	rank        int          // number of replicas with newer data
	requested   bool         // votes were requested
	epoch       uint64       // epoch of the request
	votes       int
	refusal     string // last reason against an election, so that it is logged once
	expired     bool   // the timeout was logged

	ahead   int          // shards that go first, as last counted (turns.go)
	delay   clock.Millis // from when it is our turn until the request
	retryAt clock.Millis // when to give up, since another shard has asked for the same votes; 0: none has
	retries int          // elections in a row that ended so
}

// runForPrimary starts our election or continues it. It runs in every cron and after relevant events
// (clusterHandleSlaveFailover). See ELECT-2, ELECT-4.
func (m protocol) runForPrimary() {
	e := &m.election
	agreed := m.manual.until != 0 && m.manual.ready
	if !m.mayReplacePrimary(agreed) {
		e.refusal = ""
		return
	}
	if !agreed && m.dataTooOld() {
		m.refuseElection("the data is too old")
		return
	}
	timeout := m.electionTimeout()
	if m.now.Mono-e.scheduledAt > 2*timeout {
		m.scheduleElection()
	}
	if m.lostToRival() {
		m.retryElection()
	}
	if !e.requested && m.manual.until == 0 {
		m.delayForNewerReplicas()
		m.awaitTurn()
		if e.scheduledAt > m.now.Mono && m.isBest() {
			e.scheduledAt = m.now.Mono
			m.note(ElectionHastened, nil, 0, "This has become the best ranked replica")
		}
	}
	switch age := m.now.Mono - e.scheduledAt; {
	case m.now.Mono < e.scheduledAt:
	case age > timeout:
		if !e.expired {
			e.expired = true
			m.note(ElectionExpired, nil, e.epoch, fmt.Sprintf("%d of %d votes", e.votes, m.votesNeeded()))
		}
	case !e.requested:
		m.requestVotes()
	case e.votes >= m.votesNeeded():
		m.winElection()
	}
}

// electionTimeout is how long to wait for votes.
func (m protocol) electionTimeout() clock.Millis {
	return max(2*m.options.NodeTimeout, electionTimeoutMin)
}

// mayReplacePrimary reports whether our primary has slots, and has failed or agreed to a manual failover.
// See ELECT-1, ELECT-6.
func (m protocol) mayReplacePrimary(agreed bool) bool {
	primary := m.self.Primary
	if m.self.IsPrimary() || primary == nil || primary.slotCount == 0 {
		return false
	}
	return agreed || primary.Failed() && !m.options.ReplicaNoFailover
}

// dataTooOld reports whether the link to our primary was down for too long before the primary failed. The node timeout
// is subtracted, as that is the time it takes to notice the failure. See ELECT-7, ELECT-8.
func (m protocol) dataTooOld() bool {
	o := &m.options
	if o.ReplicaValidityFactor == 0 {
		return false
	}
	_, since := m.data.PrimaryLink()
	age := m.now.Mono - since
	if age > o.NodeTimeout {
		age -= o.NodeTimeout
	}
	return age > o.ReplicaPingPeriod+o.NodeTimeout*clock.Millis(o.ReplicaValidityFactor)
}

func (m protocol) refuseElection(why string) {
	if m.election.refusal != why {
		m.election.refusal = why
		m.note(ElectionRefused, nil, 0, why)
	}
}

// scheduleElection sets the time of the vote request: now for a manual failover, otherwise later the more replicas have
// newer data. The other replicas get our offset, so that they can compute their rank. See ELECT-9.
func (m protocol) scheduleElection() {
	e := election{scheduledAt: m.now.Mono}
	switch {
	case m.manual.until != 0:
	case m.isBest():
		m.note(ElectionHastened, nil, 0, "This is the best ranked replica")
	default:
		e.rank = m.rank()
		delay := m.electionDelay()
		e.delay = delay + clock.Millis(m.rand.IntN(int(delay))) + clock.Millis(e.rank)*rankDelay
		e.scheduledAt += e.delay
	}
	m.election = e
	m.note(ElectionScheduled, nil, 0, fmt.Sprintf("%d milliseconds (rank #%d, primary rank #%d, offset %d)",
		e.scheduledAt-m.now.Mono, e.rank, m.primariesFirst(), m.data.ReplicationOffset()))
	m.broadcastPong(toRivals)
}

// delayForNewerReplicas delays the election further if more replicas with newer data have appeared.
func (m protocol) delayForNewerReplicas() {
	e := &m.election
	if rank := m.rank(); rank > e.rank {
		more := clock.Millis(rank-e.rank) * rankDelay
		e.scheduledAt, e.delay, e.rank = e.scheduledAt+more, e.delay+more, rank
	}
}

// rank counts the other replicas of our primary with newer data, except those that never take over
// (clusterGetSlaveRank). See ELECT-5, ELECT-10.
func (m protocol) rank() int {
	rank, offset := 0, m.data.ReplicationOffset()
	for _, p := range m.self.Primary.Replicas {
		if p != m.self && !p.Flags.Has(bus.FlagNoFailover) && m.hasNewerData(p.Offset, offset) {
			rank++
		}
	}
	return rank
}

func (m protocol) hasNewerData(offset, than uint64) bool {
	return offset > than
}

// isBest reports whether we can skip the delay: all other replicas of our primary know that it has failed, so that
// their offsets are final, and none has precedence. A configured ElectionDelay is always kept.
func (m protocol) isBest() bool {
	offset := m.data.ReplicationOffset()
	if m.options.ElectionDelay != 0 || offset == 0 || m.primariesFirst() > 0 {
		return false
	}
	for _, p := range m.self.Primary.Replicas {
		if p == m.self || p.Failed() || p.Flags.Has(bus.FlagNoFailover) {
			continue
		}
		goesFirst := m.hasNewerData(p.Offset, offset) || p.Offset == offset && p.ID.Compare(m.self.ID) < 0
		if goesFirst || !p.Flags.Has(bus.FlagPrimaryFailed) {
			return false
		}
	}
	return true
}

// awaitsVotes reports whether votes for us may still arrive. In a later epoch, the same voters would refuse for two
// node timeouts, if they are Redis.
func (m protocol) awaitsVotes() bool {
	return m.election.requested && m.now.Mono-m.election.scheduledAt <= votesUnderWay
}

// requestVotes begins a new epoch and requests votes for it (clusterRequestFailoverAuth). See VOTE-7.
func (m protocol) requestVotes() {
	m.currentEpoch++
	m.election.epoch = m.currentEpoch
	m.election.requested = true
	m.sendVoteRequest()
	m.note(ElectionStarted, nil, m.election.epoch, "")
	m.save(true)
}

// sendVoteRequest asks all nodes; those without a vote ignore it. See ELECT-4, ELECT-11.
func (m protocol) sendVoteRequest() {
	f := m.newFrame(bus.TypeAuthRequest)
	if m.manual.until != 0 || m.isBest() {
		f.Message |= bus.ForceAck // voters may not have seen FAIL yet
	}
	m.broadcast(f)
}

// receiveVote counts a vote if the sender may vote and means the current election. See ELECT-2.
func (m protocol) receiveVote(sender *Peer, f *bus.Frame) {
	if m.election.requested && sender.votes() && f.CurrentEpoch >= m.election.epoch {
		m.election.votes++
		m.wantFailover = true
	}
}

// abandonOutdatedElection ends an election that can no longer be won because a primary has claimed its epoch or a later
// one. The next election may start at once. See ELECT-14.
func (m protocol) abandonOutdatedElection(claimed uint64) {
	if m.election.requested && claimed >= m.election.epoch {
		m.note(ElectionReset, nil, m.election.epoch, fmt.Sprintf("a primary claims epoch %d", claimed))
		m.election = election{scheduledAt: never}
		m.wantFailover = true
	}
}

func (m protocol) votesNeeded() int {
	return m.majority()
}

// See ELECT-3.
func (m protocol) winElection() {
	e := m.election
	m.note(ElectionWon, nil, e.epoch, fmt.Sprintf("%d votes", e.votes))
	if m.self.ConfigEpoch < e.epoch {
		m.setConfigEpoch(e.epoch, "election won")
	}
	m.takeOver()
}
