package steps

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reports"
)

// Steps for atomic slot migration. Redis and Valkey have different commands for it; Redis sends them to the target,
// Valkey to the source. The steps are the same for both.

// slotRanges matches one or more ranges of slots: 0-9, 20-29.
const slotRanges = `(\d+-\d+(?:, \d+-\d+)*)`

func (w *World) atomicMigrationActions() []sentence {
	return []sentence{
		{`slots ` + slotRanges + ` are moved atomically from node ` + one + ` to node ` + one, w.moveAtomically},
		{`an atomic move of slots ` + slotRanges + ` from node ` + one + ` to node ` + one + ` begins`,
			w.beginAtomicMove},
		{`the atomic move is cancelled`, w.cancelAtomicMove},
		{`the atomic move is cancelled at node ` + one, w.cancelAtomicMoveAt},
	}
}

func (w *World) atomicMigrationStatements() []sentence {
	return []sentence{
		{`an atomic move of slots ` + slotRanges + ` from node ` + one + ` to node ` + one + ` is refused`,
			w.atomicMoveIsRefused},
		{`node ` + one + ` says that the atomic move (is under way|has succeeded|has failed)`, w.atomicMoveIs},
		{`the clients saw MOVED, and neither ASK nor TRYAGAIN`, w.clientsSawOnlyMoved},
		{`no client has waited longer than half a node timeout`, w.noClientWaitedLong},
	}
}

// atomicDialect has the commands of one family of servers.
type atomicDialect struct {
	list     []string // lists the migrations, the last one first
	slots    string   // the field of an entry that names the slots
	states   map[string]string
	atTarget bool // the commands go to the target, not to the source
	begin    func(ranges []string, to *member) []string
	cancel   []string
}

// atomicDialects lists the commands of Valkey and of Redis. A migration in none of the states is under way.
var atomicDialects = []atomicDialect{
	{
		list: []string{"CLUSTER", "GETSLOTMIGRATIONS"}, slots: "slot_ranges",
		states: map[string]string{"success": "has succeeded", "failed": "has failed", "cancelled": "has failed"},
		begin: func(ranges []string, to *member) []string {
			return append(append([]string{"CLUSTER", "MIGRATESLOTS", "SLOTSRANGE"}, ranges...), "NODE", to.id)
		},
		cancel: []string{"CLUSTER", "CANCELSLOTMIGRATIONS"},
	},
	{
		list: []string{"CLUSTER", "MIGRATION", "STATUS", "ALL"}, slots: "slots",
		states:   map[string]string{"completed": "has succeeded", "failed": "has failed", "canceled": "has failed"},
		atTarget: true,
		begin: func(ranges []string, _ *member) []string {
			return append([]string{"CLUSTER", "MIGRATION", "IMPORT"}, ranges...)
		},
		cancel: []string{"CLUSTER", "MIGRATION", "CANCEL", "ALL"},
	},
}

// atomicMove is the last migration that a scenario has requested.
type atomicMove struct {
	*atomicDialect
	from, to *member
	slots    string // as servers format them
	started  bool
}

// commandNode returns the node that gets the commands.
func (a *atomicMove) commandNode() *member {
	if a.atTarget {
		return a.to
	}
	return a.from
}

// atomicMissing says that a node has no atomic migration, or returns "".
func atomicMissing(ctx context.Context, n target.Node) string {
	for _, d := range atomicDialects {
		if reply, err := target.Ask(ctx, n.Addr(), d.list...); err == nil && !reply.IsError() {
			return ""
		}
	}
	return "the server has no atomic slot migration: neither CLUSTER MIGRATION (Redis 8.4) nor CLUSTER MIGRATESLOTS " +
		"(Valkey 9.0)"
}

// requireAtomicOnAllNodes checks every node of a mixed cluster if a controller chooses the nodes of an atomic
// migration. Scenarios that name the two nodes check only those.
func (w *World) requireAtomicOnAllNodes() error {
	if w.pool.target.Kind() != "mix" || !slices.Contains(w.scenario.Needs, atomicMoves) ||
		!slices.Contains(w.scenario.Needs, "controller") {
		return nil
	}
	for _, m := range w.cluster.members {
		if reason := atomicMissing(w.ctx, m); reason != "" {
			return &lackError{reports.Lack{Of: reports.LackVersion, Name: atomicSince},
				&unsupported{"node " + m.name + ": " + reason}}
		}
	}
	return nil
}

// awaitSecret waits until all nodes that have an internal secret have the same one. Nodes of Redis 8 use it to
// authenticate to each other, and agree on it over the bus shortly after the cluster has formed.
func (w *World) awaitSecret() error {
	if !slices.Contains(w.scenario.Needs, atomicMoves) {
		return nil
	}
	return w.within(atomicTimeouts, func() error {
		secrets := map[string]string{}
		for _, m := range w.cluster.members {
			if reply, err := m.ask(w.ctx, "DEBUG", "INTERNAL_SECRET"); err == nil && !reply.IsError() {
				secrets[reply.String()] = m.name
			}
		}
		if len(secrets) > 1 {
			return &failure{Got: fmt.Sprint(secrets), Want: []string{"the same internal secret on all nodes"}}
		}
		return nil
	})
}

// planAtomicMove returns the request for a migration, with a command that both nodes know.
func (w *World) planAtomicMove(slots, from, to string) ([]string, error) {
	members, err := w.nodes(from + ", " + to)
	if err != nil {
		return nil, err
	}
	for i := range atomicDialects {
		d := &atomicDialects[i]
		speaks := true
		for _, m := range members {
			reply, err := m.ask(w.ctx, d.list...)
			if err != nil {
				return nil, w.noAnswer(m, err)
			}
			speaks = speaks && !reply.IsError()
		}
		if speaks {
			w.atomic = atomicMove{atomicDialect: d, from: members[0], to: members[1],
				slots: strings.ReplaceAll(slots, ",", "")}
			ranges := strings.FieldsFunc(slots, func(r rune) bool { return strings.ContainsRune("-, ", r) })
			return d.begin(ranges, members[1]), nil
		}
	}
	return nil, &unsupported{fmt.Sprintf("nodes %s and %s have no atomic slot migration in common", from, to)}
}

func (w *World) beginAtomicMove(slots, from, to string) error {
	request, err := w.planAtomicMove(slots, from, to)
	if err != nil {
		return err
	}
	asked := w.atomic.commandNode()
	reply, err := w.client("operator").do(asked, request...)
	if err != nil {
		return err
	}
	w.atomic.started = true
	return w.check(asked.name, !reply.IsError(), reply.String()+" in answer to "+commandText(request),
		"an atomic migration that begins")
}

// atomicTimeouts is how many node timeouts an undisturbed atomic migration may take.
const atomicTimeouts = 10

func (w *World) moveAtomically(slots, from, to string) error {
	if err := w.beginAtomicMove(slots, from, to); err != nil {
		return err
	}
	return w.within(atomicTimeouts, func() error {
		for _, name := range []string{from, to} {
			if err := w.atomicMoveIs(name, "has succeeded"); err != nil {
				return err
			}
		}
		return nil
	})
}

func (w *World) atomicMoveIsRefused(slots, from, to string) error {
	before := w.atomic
	request, err := w.planAtomicMove(slots, from, to)
	if err != nil {
		return err
	}
	asked := w.atomic.commandNode()
	if before.started {
		w.atomic = before
	}
	reply, err := w.client("operator").do(asked, request...)
	if err != nil {
		return err
	}
	return w.check(asked.name, reply.ErrorCode() == "ERR", reply.String()+" in answer to "+commandText(request),
		`an error that begins with "ERR"`)
}

func (w *World) cancelAtomicMove() error {
	if !w.atomic.started {
		return invalidStep("no atomic move has begun")
	}
	return w.cancelAtomicMoveAt(w.atomic.commandNode().name)
}

func (w *World) cancelAtomicMoveAt(name string) error {
	if !w.atomic.started {
		return invalidStep("no atomic move has begun")
	}
	asked, err := w.node(name)
	if err != nil {
		return err
	}
	reply, err := w.client("operator").do(asked, w.atomic.cancel...)
	if err != nil {
		return err
	}
	return w.check(asked.name, !reply.IsError() && reply.String() != "integer 0", reply.String(),
		"a migration that was cancelled")
}

// atomicMoveIs checks the state of the last migration of the slots in a node's list.
func (w *World) atomicMoveIs(name, want string) error {
	if !w.atomic.started {
		return invalidStep("no atomic move has begun")
	}
	m, err := w.node(name)
	if err != nil {
		return err
	}
	reply, err := w.ask(m, w.atomic.list...)
	if err != nil {
		return err
	}
	for _, entry := range reply.Items {
		slots, _ := entry.Get(w.atomic.atomicDialect.slots)
		if slots.Text != w.atomic.slots {
			continue
		}
		state, _ := entry.Get("state")
		got, over := w.atomic.states[state.Text]
		if !over {
			got = "is under way"
		}
		return w.check(name, got == want, fmt.Sprintf("a migration that %s: %s", got, entry), "one that "+want)
	}
	return w.check(name, false, "no migration of slots "+w.atomic.slots+" in "+reply.String(), "one that "+want)
}

// endAtomicMoves cancels unfinished migrations, so that the next scenario can use the cluster.
func (w *World) endAtomicMoves() {
	if !w.atomic.started {
		return
	}
	for _, m := range []*member{w.atomic.from, w.atomic.to} {
		if !m.down {
			m.ask(w.ctx, w.atomic.cancel...)
		}
	}
}

func (w *World) clientsSawOnlyMoved() error {
	moved, others := 0, 0
	for _, c := range w.traffic.clients {
		if own, ok := c.client.(*clusterClient); ok {
			moved += own.moved
			others += own.ask + own.tryAgain
		}
	}
	return w.check("", moved > 0 && others == 0, fmt.Sprintf("%d times MOVED, %d times ASK or TRYAGAIN", moved, others),
		"MOVED alone")
}

// noClientWaitedLong checks the longest command of all clients. The limit is wide, because the time includes stalls of
// the machine.
func (w *World) noClientWaitedLong() error {
	longest := time.Duration(0)
	for _, c := range w.traffic.clients {
		longest = max(longest, c.longest)
	}
	return w.check("", longest > 0 && longest <= w.nodeTimeout/2, longest.String(),
		"an answer to every command within "+(w.nodeTimeout/2).String())
}
