package engine

import (
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// Blocked requests have started, and their replies come later. blocking_pause.go has requests that wait to start.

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
			e.recheckKeys(s)
		}
		if s.wait.deadline <= e.Now.Mono {
			s.wait.expired(s)
			e.Unblock(s)
		}
	}
}

// recheckKeys checks the keys of a blocked session as if they had changed.
func (e *Engine) recheckKeys(s *Session) {
	for _, key := range s.wait.keys.keys {
		e.waits.ready = append(e.waits.ready, readyKey{s.database, string(key)})
	}
	e.in(s.database, func() { s.wait.recheckAt = s.wait.keys.again() })
}

// dismiss ends a wait with an error, and closes the session.
func (e *Engine) dismiss(s *Session) {
	s.lateReply().Error(errUnblocked)
	e.Unblock(s)
	e.disconnect(s)
}

// disconnect closes a session after its replies were sent.
func (e *Engine) disconnect(s *Session) {
	s.closing = true
	e.endMessages(s)
	e.Host.Disconnect(s)
}

// ReplyNullArray replies to a client that timed out.
func ReplyNullArray(s *Session) { s.lateReply().NullArray() }
