package engine

import "github.com/clusterspec/clusterspec/reference/defect"

// CrashWith stops the node if it has the defect.
func (e *Engine) CrashWith(d defect.Defect) {
	if e.Defects.Has(d) {
		e.host.Crash(d.Crash())
	}
}

// crashAtRedirect implements the defect that crashes on an expired key of a migrating slot.
func (e *Engine) crashAtRedirect(c *Call, to destination) {
	if to.verdict == ask && e.Defects.Has(defect.ExpiredAskCrashes) && e.Propagates() {
		if _, expired := e.DB.Get(to.slot, c.first); expired {
			e.CrashWith(defect.ExpiredAskCrashes)
		}
	}
}

// crashAtObject implements the defect that crashes on OBJECT without a key.
func (e *Engine) crashAtObject(args [][]byte) {
	if len(args) == 2 && Is(args[0], "OBJECT") {
		e.CrashWith(defect.ObjectCrashes)
	}
}

// crashAtKill implements the defect that crashes on a killed subscriber of another slot.
func (c *Call) crashAtKill(killed *Session) {
	for name := range killed.subscriptions.shard {
		if c.outsideTransaction([]byte(name)) {
			c.CrashWith(defect.KilledSubscriberCrashes)
		}
	}
}

// outsideTransaction reports whether the command is part of a transaction whose keys are in another slot than key.
func (c *Call) outsideTransaction(key []byte) bool {
	exec := &c.call[0]
	return c.InTransaction && exec.first != nil && exec.firstSlot != c.SlotOf(key)
}
