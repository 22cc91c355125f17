package server

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
)

// Controllers that share no journal, such as two `ctl --cluster`, take turns. An operation names a connection to some
// nodes, and then looks for the names of others. Of two that see each other, the younger one takes its name back. A
// name goes with its process, so nothing is left behind.

const (
	turnPrefix    = "clusterspec-turn:" // and the time when the operation was created
	turnNodes     = 3                   // that get the name
	checkTurnEach = 200 * time.Millisecond
	showTurnEach  = time.Second // a node may restart
)

var turnName = regexp.MustCompile(` addr=(\S+) .* name=` + turnPrefix + `(\d+) `)

// turn is the place of an operation among those of other controllers.
type turn struct {
	*runner
	op    *journal.Operation
	names map[string]*named // by node id
}

// needsTurn reports whether an operation waits for other controllers. A failover may be what ends an outage, and held
// slots may wait for a user for days.
func needsTurn(op *journal.Operation) bool {
	return op.Kind != journal.Failover && op.State != journal.Holding
}

// await waits until no other controller changes the cluster. It reports whether the operation is to go on.
func (t *turn) await(ctx context.Context) bool {
	if len(t.places()) == 0 { // the controller has just started
		_, _ = t.nodes.look(ctx) // the operation reports what is wrong
	}
	for ; ctx.Err() == nil && t.agreement.leads(); t.pause(ctx, t.op.ID, checkTurnEach) {
		op := t.agreement.operation(t.op.ID)
		if !op.State.Active() {
			return false
		}
		rival, isOlder := t.rival(ctx)
		if rival == "" {
			t.show(ctx)
			if rival, isOlder = t.rival(ctx); rival == "" {
				return true
			}
		}
		if isOlder {
			t.release(ctx)
		}
		reason := "waiting for another controller, which changes the cluster from " + rival
		if op.State == journal.Cancelling && len(op.Origins) == 0 {
			t.record(ctx, journal.Entry{End: &journal.End{State: journal.Cancelled}})
		} else if op.LastError != reason {
			t.record(ctx, journal.Entry{Trouble: &journal.Trouble{Error: reason, Waiting: true}})
		}
	}
	return false
}

func (t *turn) record(ctx context.Context, entry journal.Entry) {
	entry.Operation = t.op.ID
	_, _ = t.agreement.commit(ctx, entry) // it is repeated as long as it is due
}

// places returns the nodes that get the name. All controllers choose the same ones, or nearly.
func (t *turn) places() []string {
	ids := slices.Sorted(maps.Keys(t.nodes.last().Views))
	return ids[:min(len(ids), turnNodes)]
}

// rival returns the address of the oldest operation of another controller that shows its name, or "".
func (t *turn) rival(ctx context.Context) (address string, isOlder bool) {
	own := map[string]bool{}
	operations, _ := t.agreement.operations()
	for _, op := range operations {
		own[createdAt(op)] = true
	}
	oldest := ""
	for _, id := range t.places() {
		replies, err := t.nodes.ask(ctx, id, []string{"CLIENT", "LIST", "TYPE", "normal"})
		if err != nil {
			continue // the others have the name too
		} else if replies[0].Err != "" {
			t.warnUnseen(ctx, replies[0].Err)
		}
		for _, match := range turnName.FindAllStringSubmatch(replies[0].Text, -1) {
			if !own[match[2]] && (oldest == "" || match[2] < oldest) {
				address, oldest = match[1], match[2]
			}
		}
	}
	return address, oldest < createdAt(t.op)
}

func (t *turn) warnUnseen(ctx context.Context, refusal string) {
	const unseen = "whether another controller changes the cluster could not be checked: CLIENT LIST is refused"
	if !strings.HasPrefix(refusal, "LOADING") && !slices.Contains(t.agreement.operation(t.op.ID).Warnings, unseen) {
		t.record(ctx, journal.Entry{Note: &journal.Note{Warning: unseen}})
	}
}

// createdAt is a text that sorts like the time.
func createdAt(op *journal.Operation) string { return fmt.Sprintf("%020d", op.Created.UnixNano()) }

// show sets the name on the nodes that are to have it.
func (t *turn) show(ctx context.Context) {
	for _, id := range t.places() {
		if t.names[id] == nil {
			t.names[id] = t.nodes.newNamed(t.nodes.endpointOf(id), turnPrefix+createdAt(t.op))
		}
		_ = t.names[id].show(ctx) // a user who may not do this may not see the names either
	}
}

// keep shows the name until the context ends.
func (t *turn) keep(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(showTurnEach):
			t.show(ctx)
		}
	}
}

func (t *turn) release(ctx context.Context) {
	for id, name := range t.names {
		name.close(ctx)
		delete(t.names, id)
	}
}
