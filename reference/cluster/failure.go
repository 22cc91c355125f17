package cluster

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
)

// Failure detection (docs/protocol/failure-detection.md). PFAIL means that a node does not reply to us. When a
// majority of primaries reports it, it becomes FAIL, which is broadcast.

const (
	// reportValidity is the number of node timeouts after which a failure report expires.
	reportValidity = 2
	// clearFailAfter is the number of node timeouts after which FAIL is cleared from a reachable primary with slots. By
	// then no replica will take the slots over.
	clearFailAfter = 2
)

// failureReport is a primary's report that a node does not reply.
type failureReport struct {
	from *Peer
	at   clock.Millis // last repetition
}

// learnReport adds the failure report of a primary, or removes that of a node in any role. See SUSPECT-3.
func (m protocol) learnReport(from, about *Peer, flags bus.Flags) {
	if flags&downFlags == 0 {
		about.removeReport(from)
		return
	}
	if about.addReport(from, m.now.Mono) && m.options.Noting >= NoteReports {
		m.note(PeerReported, about, 0, from.title())
	}
	m.failIfMajority(about)
}

// addReport adds or repeats a report. It reports whether it is new.
func (p *Peer) addReport(from *Peer, now clock.Millis) (added bool) {
	for i := range p.reports {
		if p.reports[i].from == from {
			p.reports[i].at = now
			return false
		}
	}
	p.reports = append(p.reports, failureReport{from, now})
	return true
}

func (p *Peer) removeReport(from *Peer) {
	if len(p.reports) == 0 {
		return // the usual case, for each entry of gossip
	}
	p.reports = slices.DeleteFunc(p.reports, func(r failureReport) bool { return r.from == from })
}

// countReports removes expired reports and counts the others (clusterNodeFailureReportsCount).
func (m protocol) countReports(p *Peer) int {
	oldest := m.now.Mono - reportValidity*m.options.NodeTimeout
	p.reports = slices.DeleteFunc(p.reports, func(r failureReport) bool { return r.at < oldest })
	return len(p.reports)
}

// suspect sets PFAIL on a node whose reply is overdue by the node timeout. It reports whether the flag is new.
// See SUSPECT-1.
func (m protocol) suspect(p *Peer) bool {
	silence := min(m.now.Mono-p.pingSentAt, m.now.Mono-p.dataReceivedAt)
	if silence <= m.options.NodeTimeout || p.down() {
		return false
	}
	m.setFlags(p, bus.FlagPFail, 0)
	m.note(PeerSuspected, p, 0, "")
	if m.size == 1 && m.self.votes() {
		m.failIfMajority(p) // we alone may be the majority, so no gossip would trigger this check
	}
	return true
}

// hastenFailures brings new suspicions to where they count, without waiting for the next pings: a voter tells the
// replicas of a suspected primary, and these count the reports as soon as they suspect it themselves.
func (m protocol) hastenFailures(suspected []*Peer) {
	m.suspects += len(suspected)
	for _, p := range suspected {
		if p == m.self.Primary {
			m.failIfMajority(p)
		}
		if !m.self.votes() || !p.votes() {
			continue
		}
		for _, r := range p.Replicas {
			if m.reachable(r) {
				m.sendPing(r.outbound, bus.TypePong)
			}
		}
	}
}

// failIfMajority turns PFAIL into FAIL if a majority of the primaries with slots agrees, and broadcasts it
// (markNodeAsFailingIfNeeded). Other nodes do so as well, though their own opinion does not count. In Redis, that of a
// primary without slots does, so a minority can be enough. See FAIL-1, FAIL-2, FAIL-4, SUSPECT-2.
func (m protocol) failIfMajority(p *Peer) {
	if !p.Suspected() || p.Failed() {
		return
	}
	m.countReports(p) // removes the expired ones
	voices := 0
	for _, r := range p.reports {
		if r.from.votes() {
			voices++
		}
	}
	if m.self.votes() {
		voices++
	}
	if voices >= m.majority() {
		m.declareFailed(p)
	}
}

// votes reports whether a node has a say in elections and failures: it is a primary with slots.
func (p *Peer) votes() bool { return p.IsPrimary() && p.slotCount > 0 }

// declareFailed sets FAIL on a node and broadcasts it.
func (m protocol) declareFailed(p *Peer) {
	m.setFailed(p)
	f := m.newFrame(bus.TypeFail)
	f.Failed = p.ID
	m.broadcast(f)
}

// receiveFail sets FAIL on the node that a known sender names. See FAIL-3.
func (m protocol) receiveFail(f *bus.Frame) {
	if p := m.byID.find(&f.Failed); p != nil && p != m.self && !p.Failed() {
		m.setFailed(p)
	}
}

func (m protocol) setFailed(p *Peer) {
	m.setFlags(p, bus.FlagFail, bus.FlagPFail)
	p.failedAt = m.now.Mono
	m.note(PeerFailed, p, 0, "")
	m.save(false)
	m.wantState = true
	m.wantFailover = m.wantFailover || p == m.self.Primary
}

// clearFail clears FAIL from a node that replies again, unless a replica may be about to take its slots over
// (clearNodeFailureIfNeeded). See FAIL-5.
func (m protocol) clearFail(p *Peer) {
	owner := p.votes()
	if owner && m.now.Mono-p.failedAt <= clearFailAfter*m.options.NodeTimeout {
		return
	}
	m.setFlags(p, 0, bus.FlagFail)
	m.note(PeerBack, p, 0, "")
	m.save(false)
	m.wantState = true
}
