package engine

import (
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
)

// A parked request has not started yet, because of a pause or because its key is being migrated (blocking_freeze.go).

// pauses are the pauses of client requests, by reason.
type pauses struct {
	client   pause // CLIENT PAUSE
	failover pause // a manual failover in which a replica replaces us
	shutdown pause // shutdown in progress
	sleep    pause // DEBUG SLEEP
}

// pause is one reason to park requests.
type pause struct {
	until clock.Millis // 0: none
	all   bool         // also for reads
}

// any reports whether there is a pause.
func (p *pauses) any() bool {
	return p.client.until != 0 || p.failover.until != 0 || p.shutdown.until != 0 || p.sleep.until != 0
}

// stopWrites reports whether writes are paused.
func (p *pauses) stopWrites() bool {
	return p.client.until != 0 || p.failover.until != 0 || p.shutdown.until != 0
}

// stopAll reports whether all requests are paused.
func (p *pauses) stopAll() bool {
	return p.client.until != 0 && p.client.all || p.shutdown.all || p.sleep.all
}

// HoldsPrimary reports whether the stream from our primary is paused: by CLIENT PAUSE, or until a long script has
// ended, which must see the data of a single moment.
func (e *Engine) HoldsPrimary() bool {
	return e.replica && (e.pauses.client.until != 0 || e.scripts.running != nil)
}

// deadline returns when the first pause ends.
func (p *pauses) deadline() clock.Millis {
	first := Never
	for _, one := range []pause{p.client, p.failover, p.sleep} {
		if one.until != 0 {
			first = min(first, one.until)
		}
	}
	return first
}

// PauseWrites pauses writes until a time (mono), for a manual failover.
func (e *Engine) PauseWrites(until clock.Millis) { e.pauses.failover = pause{until: until} }

// ResumeWrites ends PauseWrites.
func (e *Engine) ResumeWrites() {
	e.pauses.failover = pause{}
	if e.Defects.Has(defect.FailoverEndsPause) {
		e.pauses.client = pause{}
	}
	e.resumeParked()
}

// endPauses ends the pauses that have expired.
func (e *Engine) endPauses() {
	for _, one := range []*pause{&e.pauses.client, &e.pauses.failover, &e.pauses.sleep} {
		if one.until != 0 && one.until <= e.Now.Mono {
			*one = pause{}
			e.resumeParked()
		}
	}
}

// mustWait reports whether a request has to be parked.
func (e *Engine) mustWait(c *Call, flags Flags) bool {
	if c.Session.Replica != nil || c.Session.Primary {
		return false
	}
	if e.Defects.Has(defect.ScriptsInHandover) && flags.Has(RunsScript) ||
		e.Defects.Has(defect.ExecInHandover) && c.Cmd.Name == "exec" {
		flags &^= Write | MayReplicate
	}
	stopAll := e.pauses.stopAll() || e.pauses.failover.until != 0 && e.Defects.Has(defect.ReadsWaitForHandover)
	if stopAll || e.pauses.stopWrites() && flags.Has(Write|MayReplicate) {
		return true
	}
	if !e.freezes() {
		return false
	}
	if e.Defects.Has(defect.ExecWhileMigrating) {
		flags = c.flags // of EXEC, not of the commands in the queue
	}
	return flags.Has(Write|RunsScript) && e.touchesFrozen(c)
}

// park stores a session whose request will be executed again.
func (e *Engine) park(s *Session) {
	s.held = e.pauses.failover.until != 0 && e.Defects.Has(defect.HeldWritesStay)
	remove(&e.parked, s)
	e.parked = append(e.parked, s)
}

// resumeParked executes all parked requests again. Some may be parked once more.
func (e *Engine) resumeParked() {
	parked := e.parked
	e.parked = nil
	for _, s := range parked {
		e.Host.Resume(s)
	}
}
