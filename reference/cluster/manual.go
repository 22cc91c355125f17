package cluster

import (
	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
)

// Manual failover (docs/protocol/manual-failover.md). The replica sends MFSTART and the primary pauses writes. Its
// headers then have the flag PAUSED and a fixed offset. When the replica has reached that offset, it starts an
// election, for which no failure is needed.

const (
	// manualTimeout bounds a manual failover.
	manualTimeout clock.Millis = 5000
	// manualPause bounds the pause of writes. It is longer than manualTimeout, so that the primary accepts no write
	// between the replica's promotion and its own demotion.
	manualPause = 2 * manualTimeout
)

// manual is the state of a manual failover, on the primary or the replica.
type manual struct {
	until   clock.Millis // deadline; 0: no manual failover
	replica *Peer        // on the primary: the replica that takes over
	ready   bool         // on the replica: the election may start

	offset      uint64 // on the replica: the primary's fixed offset
	offsetKnown bool
}

// FailoverMode is an option of CLUSTER FAILOVER.
type FailoverMode uint8

// The modes of CLUSTER FAILOVER.
const (
	// FailoverAgreed pauses writes on the primary until the replica has caught up, then requests votes.
	FailoverAgreed FailoverMode = iota
	// FailoverForce requests votes without contacting the primary.
	FailoverForce
	// FailoverTakeover takes over without votes.
	FailoverTakeover
	// FailoverHandedOver is FailoverForce for a primary that shuts down and has named us its successor.
	FailoverHandedOver
)

// String returns the mode as in log lines.
func (f FailoverMode) String() string {
	return [...]string{"Manual failover user request", "Forced failover user request", "Takeover user request",
		"Forced failover primary request"}[f]
}

// Failover starts to replace our primary by this replica. It returns at once; the failover continues in this and later
// turns. See HANDOVER-2.
func (m protocol) Failover(now clock.Instant, mode FailoverMode) error {
	m.now = now
	primary := m.self.Primary
	asks := mode == FailoverAgreed
	switch {
	case m.self.IsPrimary():
		return ReplyError("You should send CLUSTER FAILOVER to a replica")
	case primary == nil:
		return ReplyError("I'm a replica but my master is unknown to me")
	case asks && (primary.Failed() || primary.outbound == nil):
		return ReplyError("Master is down or failed, please use CLUSTER FAILOVER FORCE")
	}
	m.resetManual()
	if m.options.VotesAnytime || !m.awaitsVotes() {
		if m.election.requested {
			m.note(ElectionReset, nil, m.election.epoch, "a manual failover was requested")
		}
		m.election = election{scheduledAt: never} // an earlier attempt must not delay this one
	}
	m.manual.until = m.now.Mono + manualTimeout
	m.note(ManualStarted, primary, 0, mode.String())
	switch mode {
	case FailoverAgreed:
		m.sendTo(primary, m.newFrame(bus.TypeMFStart))
	case FailoverForce, FailoverHandedOver:
		m.manual.ready = true
		m.wantFailover = true
		if m.awaitsVotes() {
			m.sendVoteRequest() // those who refused may vote now
		}
	case FailoverTakeover:
		m.bumpWithoutConsensus("takeover")
		m.takeOver()
	}
	return nil
}

// Paused reports whether writes are paused because one of our replicas takes over. No pings are sent to replicas then.
func (m protocol) Paused() bool { return m.self.IsPrimary() && m.manual.until != 0 }

// receiveManualStart pauses our writes for one of our replicas, and sends it our offset at once on the same link.
// See HANDOVER-4.
func (m protocol) receiveManualStart(l *link, sender *Peer) {
	if sender.Primary != m.self {
		return
	}
	m.resetManual()
	m.manual = manual{until: m.now.Mono + manualTimeout, replica: sender}
	m.emit(PauseWrites{m.now.Mono + manualPause})
	m.note(ManualPaused, sender, 0, "")
	m.sendPing(l, bus.TypePing)
}

// noteFrozenOffset stores the first offset that our primary sends with its writes paused. See HANDOVER-5.
func (m protocol) noteFrozenOffset(offset uint64) {
	if m.manual.until != 0 && !m.manual.offsetKnown {
		m.manual.offset, m.manual.offsetKnown = offset, true
	}
}

// continueManual starts the election once we have reached the primary's offset (clusterHandleManualFailover).
// See HANDOVER-1.
func (m protocol) continueManual() {
	complete := m.manual.offset == m.data.ReplicationOffset()
	if m.manual.offsetKnown && !m.manual.ready && complete {
		m.manual.ready = true
		m.wantFailover = true
		m.note(ManualReady, nil, 0, "")
		if m.awaitsVotes() {
			m.sendVoteRequest() // the first one may be lost
		} else {
			m.election = election{scheduledAt: never}
		}
	}
}

// checkManualTimeout ends a manual failover that takes too long (manualFailoverCheckTimeout). See HANDOVER-3.
func (m protocol) checkManualTimeout() {
	if m.manual.until != 0 && m.manual.until < m.now.Mono {
		m.note(ManualTimedOut, nil, 0, "")
		m.resetManual()
	}
}

// resetManual ends a manual failover and resumes paused writes.
func (m protocol) resetManual() {
	if m.manual.replica != nil {
		m.emit(ResumeWrites{})
	}
	m.manual = manual{}
}
