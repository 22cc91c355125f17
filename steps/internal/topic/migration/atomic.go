package migration

import (
	"fmt"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/workload"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// Steps for atomic slot migration. Redis and Valkey have different commands for it; Redis sends them to the target,
// Valkey to the source. The steps are the same for both.

// slotRanges matches one or more ranges of slots: 0-9, 20-29.
const slotRanges = `(\d+-\d+(?:, \d+-\d+)*)`

func (t *topic) atomicMigrationActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`slots `+slotRanges+` are moved atomically from node `+step.Node+` to node `+step.Node,
			t.moveAtomically),
		step.Define(`an atomic move of slots `+slotRanges+` from node `+step.Node+` to node `+step.Node+` begins`,
			t.beginAtomicMove),
		step.Define(`the atomic move is cancelled`, t.cancelAtomicMove),
		step.Define(`the atomic move is cancelled at node `+step.Node, t.cancelAtomicMoveAt),
	}
}

func (t *topic) atomicMigrationStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`an atomic move of slots `+slotRanges+` from node `+step.Node+` to node `+step.Node+` is refused`,
			t.atomicMoveIsRefused),
		step.Define(`node `+step.Node+` says that the atomic move (is under way|has succeeded|has failed)`,
			t.atomicMoveIs),
		step.Define(`the atomic move has ended`, t.atomicMoveHasEnded),
		step.Define(`the clients saw MOVED, and neither ASK nor TRYAGAIN`, t.clientsSawOnlyMoved),
		step.Define(`no client has waited longer than half a node timeout`, t.noClientWaitedLong),
	}
}

// atomicMove is the last migration that a scenario has requested.
type atomicMove struct {
	*cluster.AtomicDialect
	from, to *cluster.Member
	slots    string // as servers format them
	started  bool
}

// commandNode returns the node that gets the commands.
func (a *atomicMove) commandNode() *cluster.Member {
	if a.AtTarget {
		return a.to
	}
	return a.from
}

// planAtomicMove returns the request for a migration, with a command that both nodes know.
func (t *topic) planAtomicMove(slots, from, to string) ([]string, error) {
	members, err := t.Nodes(from + ", " + to)
	if err != nil {
		return nil, err
	}
	for i := range cluster.AtomicDialects {
		d := &cluster.AtomicDialects[i]
		speaks := true
		for _, m := range members {
			reply, err := m.Ask(t.Ctx, d.List...)
			if err != nil {
				return nil, t.NoAnswer(m, err)
			}
			speaks = speaks && !reply.IsError()
		}
		if speaks {
			t.atomic = atomicMove{AtomicDialect: d, from: members[0], to: members[1],
				slots: strings.ReplaceAll(slots, ",", "")}
			ranges := strings.FieldsFunc(slots, func(r rune) bool { return strings.ContainsRune("-, ", r) })
			return d.Begin(ranges, members[1]), nil
		}
	}
	return nil,
		&verdict.Unsupported{Reason: fmt.Sprintf("nodes %s and %s have no atomic slot migration in common", from, to)}
}

func (t *topic) beginAtomicMove(slots, from, to string) error {
	request, err := t.planAtomicMove(slots, from, to)
	if err != nil {
		return err
	}
	asked := t.atomic.commandNode()
	reply, err := t.Client("operator").Do(asked, request...)
	if err != nil {
		return err
	}
	t.atomic.started = true
	return t.Check(asked.Name, !reply.IsError(), reply.String()+" in answer to "+show.Command(request),
		"an atomic migration that begins")
}

func (t *topic) moveAtomically(slots, from, to string) error {
	if err := t.beginAtomicMove(slots, from, to); err != nil {
		return err
	}
	return t.Within(world.AtomicTimeouts, func() error {
		for _, name := range []string{from, to} {
			if err := t.atomicMoveIs(name, "has succeeded"); err != nil {
				return err
			}
		}
		return nil
	})
}

func (t *topic) atomicMoveIsRefused(slots, from, to string) error {
	before := t.atomic
	request, err := t.planAtomicMove(slots, from, to)
	if err != nil {
		return err
	}
	asked := t.atomic.commandNode()
	if before.started {
		t.atomic = before
	}
	reply, err := t.Client("operator").Do(asked, request...)
	if err != nil {
		return err
	}
	return t.Check(asked.Name, reply.ErrorCode() == "ERR", reply.String()+" in answer to "+show.Command(request),
		`an error that begins with "ERR"`)
}

func (t *topic) cancelAtomicMove() error {
	if !t.atomic.started {
		return verdict.InvalidStep("no atomic move has begun")
	}
	return t.cancelAtomicMoveAt(t.atomic.commandNode().Name)
}

func (t *topic) cancelAtomicMoveAt(name string) error {
	if !t.atomic.started {
		return verdict.InvalidStep("no atomic move has begun")
	}
	asked, err := t.Node(name)
	if err != nil {
		return err
	}
	reply, err := t.Client("operator").Do(asked, t.atomic.Cancel...)
	if err != nil {
		return err
	}
	return t.Check(asked.Name, !reply.IsError() && reply.String() != "integer 0", reply.String(),
		"a migration that was cancelled")
}

// atomicMoveIs checks the state of the last migration of the slots in a node's list.
func (t *topic) atomicMoveIs(name, want string) error {
	if !t.atomic.started {
		return verdict.InvalidStep("no atomic move has begun")
	}
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	reply, err := t.Ask(m, t.atomic.List...)
	if err != nil {
		return err
	}
	for _, entry := range reply.Items {
		slots, _ := entry.Get(t.atomic.AtomicDialect.Slots)
		if slots.Text != t.atomic.slots {
			continue
		}
		state, _ := entry.Get("state")
		got, over := t.atomic.States[state.Text]
		if !over {
			got = "is under way"
		}
		return verdict.Found(entry,
			t.Check(name, got == want, fmt.Sprintf("a migration that %s: %s", got, entry), "one that "+want))
	}
	return t.Check(name, false, "no migration of slots "+t.atomic.slots+" in "+reply.String(), "one that "+want)
}

// atomicMoveHasEnded checks that the node that was asked for the last migration says that it has succeeded or failed.
func (t *topic) atomicMoveHasEnded() error {
	if !t.atomic.started {
		return verdict.InvalidStep("no atomic move has begun")
	}
	name := t.atomic.commandNode().Name
	if t.atomicMoveIs(name, "has failed") == nil {
		return nil
	}
	return t.atomicMoveIs(name, "has succeeded")
}

// endAtomicMoves cancels unfinished migrations, so that the next scenario can use the cluster.
func (t *topic) endAtomicMoves() {
	if !t.atomic.started {
		return
	}
	for _, m := range []*cluster.Member{t.atomic.from, t.atomic.to} {
		if !m.Down {
			m.Ask(t.Ctx, t.atomic.Cancel...)
		}
	}
}

func (t *topic) clientsSawOnlyMoved() error {
	moved, others := 0, 0
	for _, c := range t.Traffic.Clients {
		if own, ok := c.Client.(*workload.ClusterClient); ok {
			moved += own.Moved
			others += own.Ask + own.TryAgain
		}
	}
	return t.Check("", moved > 0 && others == 0, fmt.Sprintf("%d times MOVED, %d times ASK or TRYAGAIN", moved, others),
		"MOVED alone")
}

// noClientWaitedLong checks the longest command of all clients. The limit is wide, because the time includes stalls of
// the machine.
func (t *topic) noClientWaitedLong() error {
	longest := time.Duration(0)
	for _, c := range t.Traffic.Clients {
		longest = max(longest, c.Longest)
	}
	return t.Check("", longest > 0 && longest <= t.NodeTimeout/2, longest.String(),
		"an answer to every command within "+(t.NodeTimeout/2).String())
}
