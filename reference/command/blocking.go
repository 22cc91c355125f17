package command

import (
	"bytes"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// Requests without an immediate reply. A parked request has not started, because of a pause or because its key is being
// migrated. A blocked request has started, and its reply comes later.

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

// Freeze pauses writes to keys during MIGRATE. Reads continue.
func (e *Engine) Freeze(keys [][]byte) {
	names := string(bytes.Join(keys, nil)) // one allocation for all
	for _, key := range keys {
		e.frozen[names[:len(key)]]++
		names = names[len(key):]
	}
}

// Thaw ends Freeze for the same keys.
func (e *Engine) Thaw(keys [][]byte) {
	for _, key := range keys {
		if jobs := e.frozen[string(key)]; jobs > 1 {
			e.frozen[string(key)] = jobs - 1
		} else {
			delete(e.frozen, string(key))
		}
	}
	e.allKeysChanged()
	e.serveWaits()
	e.resumeParked()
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

// touchesFrozen reports whether a write concerns a frozen key. A write without keys, such as FLUSHALL or a script
// without declared keys, concerns all.
func (e *Engine) touchesFrozen(c *Call) bool {
	var keys keyWalk
	keys.begin(c)
	key, ok := keys.next()
	if !ok {
		return c.flags.Has(Write | RunsScript)
	}
	for ; ok; key, ok = keys.next() {
		if e.frozen[string(key)] > 0 || e.moves.holds && e.moves.held.Has(e.SlotOf(key)) {
			return true
		}
	}
	return false
}

// freezes reports whether any key is frozen.
func (e *Engine) freezes() bool { return len(e.frozen) > 0 || e.moves.holds }

// isMigrating reports whether expiry and eviction must not delete a key, because it is being migrated.
func (e *Engine) isMigrating(key []byte) bool {
	return e.frozen[string(key)] > 0 ||
		e.moves.active > 0 && (e.moves.held.Has(e.SlotOf(key)) || e.DB.Hidden(e.SlotOf(key)))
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

// wait is the state of a blocked session.
type wait struct {
	blocked   bool
	deadline  clock.Millis // mono; Never: none
	expired   func(*Session)
	keys      *keyWait // nil: not blocked on keys
	measured  *measuredWait
	costs     waitCosts
	stays     bool           // a change of role does not unblock it
	recheckAt clock.Millis   // mono; when to check its keys even if they have not changed; 0: never
	reload    *reloadOptions // blocked by DEBUG RELOAD: read all keys from the snapshot when it is saved; nil: no
}

// Block blocks the client until Engine.Unblock. At the deadline (mono; 0: none) expired is called, which writes the
// reply, and the client continues.
func (c *Call) Block(deadline clock.Millis, expired func(*Session)) {
	if deadline == 0 {
		deadline = Never
	}
	c.status = Blocked
	c.Session.wait = wait{blocked: true, deadline: deadline, expired: expired}
	c.blocked = append(c.blocked, c.Session)
}

// Unblock ends the wait of a session whose reply was written. It does nothing if the session is not blocked.
func (e *Engine) Unblock(s *Session) {
	if !s.wait.blocked {
		return
	}
	e.endKeyWait(s)
	e.countWait(s.wait.costs, e.measureWait(s.wait.measured))
	s.wait = wait{}
	if s.silence == skipThis {
		s.silence = answerAll
	}
	remove(&e.blocked, s)
	e.sends(s)
	e.Host.Resume(s)
}

// lateReply returns the writer for the reply to a request that has waited. CLIENT REPLY suppresses that reply too.
func (s *Session) lateReply() *resp.Writer {
	if s.silence != answerAll {
		return new(resp.Writer)
	}
	return &s.Reply
}

// blockedDeadline returns when the first blocked client times out.
func (e *Engine) blockedDeadline() clock.Millis {
	first := Never
	for _, s := range e.blocked {
		first = min(first, s.wait.deadline)
		if s.wait.recheckAt != 0 {
			first = min(first, s.wait.recheckAt)
		}
	}
	return first
}

// expireBlocked replies to blocked clients that have timed out.
func (e *Engine) expireBlocked() {
	for _, s := range append([]*Session(nil), e.blocked...) {
		if s.wait.recheckAt != 0 && s.wait.recheckAt <= e.Now.Mono {
			e.lookAgain(s)
		}
		if s.wait.deadline <= e.Now.Mono {
			s.wait.expired(s)
			e.Unblock(s)
		}
	}
}

// lookAgain checks the keys of a blocked session as if they had changed.
func (e *Engine) lookAgain(s *Session) {
	for _, key := range s.wait.keys.keys {
		e.waits.ready = append(e.waits.ready, readyKey{s.database, string(key)})
	}
	e.in(s.database, func() { s.wait.recheckAt = s.wait.keys.again() })
}

// unblockAll unblocks all clients with an error, because we became a replica or follow another primary
// (disconnectAllBlockedClients).
func (e *Engine) unblockAll() {
	for _, s := range append([]*Session(nil), e.blocked...) {
		if s.wait.stays || e.Defects.Has(defect.WaitOutlivesRole) && s.wait.keys == nil ||
			e.Defects.Has(defect.WaitersOutliveRole) && s.wait.keys != nil {
			continue
		}
		if e.Cluster != nil && e.differs("blocked clients redirected") {
			if s.wait.keys != nil {
				e.redirectWait(s)
			}
			continue
		}
		s.lateReply().Error(errUnblocked)
		e.Unblock(s)
		e.disconnect(s)
	}
}

// disconnect closes a session after its replies were sent.
func (e *Engine) disconnect(s *Session) {
	s.closing = true
	e.endMessages(s)
	e.Host.Disconnect(s)
}
