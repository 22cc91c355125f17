package controller

import (
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// This file attends operations in a damaged cluster, where they may be refused, held up or fail.

const (
	// cancelTakes is the time for an operation to end after it was cancelled: it waits 30 seconds for open slots.
	cancelTakes = time.Minute
	// A planned failover that fails holds writes for five seconds, whatever the node timeout. The rest is for the
	// imprecision of polling.
	failoverHolds = 8 * time.Second
	// probeLimit is how long a write may take before it counts as held.
	probeLimit = 500 * time.Millisecond
)

// attendance is what was seen while operations were attended.
type attendance struct {
	restarts map[string]int           // by node
	held     map[string]time.Duration // how long each node has held writes, all in all
}

// attend waits for the end of all operations. It restarts nodes that the scenario has not taken down, and cancels an
// operation that has reported an error for a time.
func (t *topic) attend(timeouts int) error {
	if _, err := t.running(); err != nil {
		return err
	}
	if t.attended == nil {
		t.attended = &attendance{restarts: map[string]int{}, held: map[string]time.Duration{}}
	}
	troubled, heldAt := map[startedOperation]time.Time{}, map[string]time.Time{}
	limit := nodeTimeoutsPerRestart*len(t.Cluster.Members) + timeouts + int(cancelTakes/t.NodeTimeout)
	return t.Within(limit, func() (unfinished error) {
		for _, op := range t.started {
			if err := t.endOrCancel(op, troubled, time.Duration(timeouts)*t.NodeTimeout); err != nil {
				unfinished = err
			}
		}
		for _, m := range t.Cluster.Running() {
			if err := t.attendNode(m, heldAt); err != nil {
				return err
			}
		}
		return unfinished
	})
}

// endOrCancel checks that an operation has ended. troubled has the time since which each one has reported an error.
func (t *topic) endOrCancel(op startedOperation, troubled map[startedOperation]time.Time, limit time.Duration) error {
	const want = "an operation that has ended"
	var p operationState
	_, data, err := op.by.ask(t.Ctx, http.MethodGet, "/operations/"+op.id, "")
	if err != nil || json.Unmarshal(data, &p) != nil {
		return t.Check("", false, fmt.Sprint(string(data), err), want)
	}
	hasEnded := p.State == "completed" || p.State == "failed" || p.State == "cancelled"
	switch since, was := troubled[op]; {
	case hasEnded, p.LastError == "":
		delete(troubled, op)
	case !was:
		troubled[op] = time.Now()
	case time.Since(since) > limit && p.State != "cancelling":
		_, _, _ = op.by.ask(t.Ctx, http.MethodPost, "/operations/"+op.id+"/cancel", "") // the next poll shows it
	}
	return t.Check("", hasEnded, string(data), want)
}

// attendNode restarts a node that has ended, and notes whether it holds writes. heldAt has the time at which the last
// poll has found that.
func (t *topic) attendNode(m *cluster.Member, heldAt map[string]time.Time) error {
	began, before := time.Now(), heldAt[m.Name]
	delete(heldAt, m.Name)
	// This write needs no slot and changes nothing.
	if _, err := m.AskWithin(t.Ctx, probeLimit, "SWAPDB", "0", "0"); err == nil || t.Ctx.Err() != nil {
		return nil
	}
	switch _, err := m.AskWithin(t.Ctx, probeLimit, "PING"); {
	case cluster.IsReset(err):
		t.attended.restarts[m.Name]++
		return t.restartNode(m)
	case err == nil: // so it is not just slow
		if !before.IsZero() {
			began = before
		}
		heldAt[m.Name] = time.Now()
		t.attended.held[m.Name] += time.Since(began)
	}
	return nil
}

// errUnattended is the error of a statement about operations that no step has attended.
var errUnattended = verdict.InvalidStep(`no step has waited for the operation; use "a supervisor restarts the nodes ` +
	`that shut down, and an operator cancels what is held up for 10 node timeouts, until every operation ends"`)

func (t *topic) heldBriefly() error {
	if t.attended == nil {
		return errUnattended
	}
	return t.Each("every node", func(m *cluster.Member) error {
		held := t.attended.held[m.Name]
		return t.Check(m.Name, held <= failoverHolds, fmt.Sprint("writes held for ", held.Round(time.Second)),
			"writes that are held for no longer than one failover may take")
	})
}
