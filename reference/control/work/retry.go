package work

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
)

const (
	giveUpAfter      = 2 * time.Minute       // without any success, before the operation fails
	cancelAfter      = 30 * time.Second      // the same while it is cancelled: enough for a failover by default
	minRetryWait     = 50 * time.Millisecond // between two tries
	maxRetryWait     = 500 * time.Millisecond
	restAfterTimeout = 3 * time.Second // for the clients of a source that a MIGRATE has blocked
	checkHeldEvery   = time.Second     // between two looks at held slots
	// keyTries is how often a key is tried that the target refuses while it accepts others, before the operation fails.
	keyTries = 5
)

// untilDone retries until nothing is left to do, the user asks for something else, or only the user can help.
func (w *worker) untilDone(try func() (done bool, err error)) error {
	failedKeys, migrated := 0, int64(-1) // tries since a stuck key and no other one moved, and the key count then
	for pause := minRetryWait; ; {
		done, err := try()
		switch {
		case w.stopped:
			return errStopped
		case err == nil && done:
			return w.complete()
		case err == nil && w.op.State == journal.Cancelling:
			return w.end(journal.End{State: journal.Cancelled})
		case err == nil && w.op.State == journal.Holding:
			if err := w.wait(checkHeldEvery); err != nil { // a restart or failover loses open slots
				return err
			}
			continue
		case err == nil && w.halted():
			return nil
		case err == nil:
			pause = minRetryWait
			continue
		}
		if isWaiting(err) && !w.halted() {
			if err := w.waitFor(err.Error()); err != nil {
				return err
			}
			continue
		}
		advice, hopeless := advise(err)
		if errors.As(err, new(*stuckKey)) {
			failedKeys++
			if migrated != w.op.KeysMigrated {
				failedKeys, migrated = 1, w.op.KeysMigrated
			}
			hopeless = hopeless || failedKeys >= keyTries
		}
		if ended, err := w.giveUp(err, advice, hopeless); ended || err != nil {
			return err
		}
		if err := w.trouble(err.Error()); err != nil {
			return err
		}
		if err := w.wait(restAfter(err, pause)); err != nil {
			return err
		}
		pause = min(2*pause, maxRetryWait)
	}
}

// waiting is the error of an operation that is held up by something healthy, for however long that takes.
type waiting string

func (w waiting) Error() string { return string(w) }

func isWaiting(err error) bool {
	var refusal rule.Refusal
	return errors.As(err, new(waiting)) || errors.As(err, &refusal) && refusal.Only(rule.RecentElection)
}

// waitFor waits for a moment, and records the reason.
func (w *worker) waitFor(reason string) error {
	if reason != w.op.LastError || w.op.Since != nil {
		if err := w.record(journal.Entry{Trouble: &journal.Trouble{Error: reason, Waiting: true}}); err != nil {
			return err
		}
	}
	return w.wait(maxRetryWait)
}

// restAfter is the time between a try that has failed and the next.
func restAfter(err error, usual time.Duration) time.Duration {
	if refused := (*refusal)(nil); errors.As(err, &refused) && refused.timedOut {
		return restAfterTimeout
	}
	if errors.As(err, new(watched)) {
		return 0
	}
	return usual
}

// complete ends an operation that has done all of its work.
func (w *worker) complete() error {
	if w.op.Alarm != "" {
		return w.end(journal.End{State: journal.Failed, Error: w.op.Alarm,
			Advice: "all slots have moved: check these keys, then resume the operation to complete it"})
	}
	return w.end(journal.End{State: journal.Completed})
}

// giveUp ends an operation after an error if waiting is of no use. It leaves no slot open that can be closed. One that
// is being cancelled only waits for slots with keys on both nodes, which have to move on.
func (w *worker) giveUp(cause error, advice string, hopeless bool) (ended bool, err error) {
	end, patience := journal.End{State: journal.Failed, Error: cause.Error(), Advice: advice}, giveUpAfter
	cancelling := w.op.State == journal.Cancelling
	if cancelling {
		end.State, patience = journal.Cancelled, cancelAfter
	}
	hopeless = hopeless || w.op.Since != nil && w.now.Sub(*w.op.Since) > patience
	if !hopeless && !cancelling {
		return false, nil
	}
	open, err := w.closeSlots()
	switch {
	case w.stopped:
		return false, errStopped
	case cancelling && err == nil && open.Empty():
		end = journal.End{State: journal.Cancelled}
	case !hopeless:
		return false, nil
	case cancelling:
		end.Advice = fmt.Sprintf("slots %s may have keys on two nodes, and stay open: correct the error, then move "+
			"them to the same node again", cmp.Or(open, w.op.Slots().Without(w.op.Done)))
	case !open.Empty():
		end.Advice += fmt.Sprintf("; slots %s stay open until then", open)
	}
	return true, w.end(end)
}

// trouble records what holds the operation up.
func (w *worker) trouble(reason string) error {
	if reason == w.op.LastError && w.op.Since != nil {
		return nil
	}
	return w.record(journal.Entry{Trouble: &journal.Trouble{Error: reason}})
}

func (w *worker) end(end journal.End) error { return w.record(journal.Entry{End: &end}) }

// needsUser is an error that no further try resolves.
type needsUser struct {
	error
	advice string
}

// advise returns what the user should do about an error, and whether retrying is useless until then.
func advise(err error) (advice string, hopeless bool) {
	has := func(words ...string) bool { return containsAny(err.Error(), words...) }
	stuck, refusal, final := (*stuckKey)(nil), rule.Refusal(nil), needsUser{}
	switch {
	case errors.As(err, &refusal):
		return refusal.Advice() + ", then resume the operation", false
	case errors.As(err, &final):
		return final.advice, true
	case errors.As(err, &stuck) && stuck.tooLarge:
		return "make this key smaller and resume, or resume with force. All other slots have moved, and this one is " +
			"still served", true
	case stuck != nil && !has("NOPERM", "OOM "):
		return "the target rejects this key, but accepts others: it may exceed proto-max-bulk-len there, or already " +
			"exist; correct this or delete the key, then resume. All other slots have moved, and this one is still " +
			"served", false
	case isUnknown(err.Error()):
		return "this command is renamed or disabled on that node: make it available, then resume the operation", true
	case isDenied(err.Error()):
		return "grant this permission to the controller's user on that node (see docs/control.md), then resume the " +
			"operation", true
	case errors.As(err, new(*noRoom)), has("OOM "):
		return "the target is out of memory: raise its maxmemory or free some, then resume; or cancel, which does " +
			"not move slots back", true
	case has("payload version"):
		return "the target cannot read what this version of the source sends: upgrade it, then resume", true
	case errors.As(err, new(*noDatabase)):
		return "give the target as many cluster-databases as the source, then resume", true
	case has("NOREPLICAS") && !has("SETSLOT"):
		return "the node has too few replicas to accept writes: add some or lower min-replicas-to-write, then " +
			"resume", false // after a failover, replicas take a moment to connect
	case has("NOREPLICAS"): // Valkey has handed the slot over, but its replicas have not confirmed it
		return "replicas did not confirm the new slot owner in time: check whether they are connected, then resume",
			false
	case has("refuses CONFIG SET") && !has("LOADING"):
		return "the node rejects this option or its value: start a new operation with a valid one; the nodes in " +
			"nodes_done have already changed", true
	case has("has no primary that answers"):
		return "start that shard's primary again, then resume; if a node that has joined the shard since has replaced " +
			"it, move the slots to that node", false
	case has("CLUSTERDOWN"):
		return "the nodes serve no keys while slots are unassigned: assign these with POST /cluster/slots/assign, or " +
			"start their owner again, then resume", false
	case has("IOERR"):
		return "the source cannot send keys to the target: check whether the nodes reach each other, and whether a " +
			"key is too large to arrive in time, then resume", false
	}
	return "check the nodes that the error names, then resume the operation", false
}
