package engine

import "github.com/clusterspec/clusterspec/reference/clock"

// waitCheckPeriod is how often to check that this node still serves the keys that clients are blocked on.
const waitCheckPeriod = clock.Millis(1000)

// waitCheckDeadline returns when the next such check is due (mono).
func (e *Engine) waitCheckDeadline() clock.Millis {
	if len(e.waits.sessions) == 0 || e.Cluster == nil {
		return Never
	}
	return e.waits.lastCheck + waitCheckPeriod
}

// redirectWaits redirects clients blocked on keys that this node no longer serves
// (clusterRedirectBlockedClientIfNeeded). See ASK-4.
func (e core) redirectWaits() {
	if e.Now.Mono < e.waitCheckDeadline() {
		return
	}
	e.waits.lastCheck = e.Now.Mono
	for _, s := range append([]*Session(nil), e.blocked...) {
		if s.wait.keys != nil {
			e.redirectWait(s)
		}
	}
}

// redirectWait redirects a blocked session if its keys are no longer served here, and reports whether it did.
func (e core) redirectWait(s *Session) bool {
	if e.Cluster == nil {
		return false
	}
	to := e.routeWait(s)
	if to.verdict == serveHere {
		return false
	}
	caller := e.caller
	e.caller = s
	defer func() { e.caller = caller }()
	e.redirect(e.newCall(s, s.wait.keys.cmd, s.wait.keys.Args), to)
	e.Unblock(s)
	return true
}

// routeWait decides whether a blocked session has to be redirected. If the cluster is down, no write will unblock it;
// an importing slot will be ours.
func (e core) routeWait(s *Session) destination {
	m, at := e.Cluster, e.SlotOf(s.wait.keys.keys[0])
	owner := m.Owner(at)
	switch {
	case !m.Up():
		return destination{verdict: clusterDown}
	case owner == m.Myself() || m.Importing(at) != nil:
		return destination{}
	case owner != nil && owner == m.Myself().Primary && s.ReadOnly && !s.wait.keys.cmd.Flags.Has(Write):
		return destination{}
	case owner == nil:
		return destination{verdict: slotUnserved}
	}
	return destination{moved, at, owner}
}

// unblockAll unblocks clients with an error, because we became a replica or follow another primary. In a cluster, those
// that wait for keys are redirected instead, and readers that we still serve go on waiting.
func (e core) unblockAll() {
	for _, s := range append([]*Session(nil), e.blocked...) {
		if s.wait.stays {
			continue
		}
		if e.Cluster != nil && s.wait.keys != nil && (e.redirectWait(s) || !s.wait.keys.cmd.Flags.Has(Write)) {
			continue
		}
		e.dismiss(s)
	}
}
