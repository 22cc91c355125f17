package server

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/clusterspec/clusterspec/internal/httpguard"
	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// OperationPath is the operation's id in a URL.
type OperationPath struct {
	ID string `path:"id" maxLength:"40"`
}

func (c *Controller) operationsAPI(api huma.API) {
	get(api, "/operations", "List all operations, newest first", func(_ context.Context, in *struct {
		State string `query:"state" enum:"running,holding,paused,cancelling,cancelled,completed,failed"`
	}) (*Body[[]Operation], error) {
		all, _ := c.agreement.operations()
		views := []Operation{}
		for _, op := range slices.Backward(all) {
			if in.State == "" || in.State == string(op.State) {
				views = append(views, operationOf(op))
			}
		}
		return &Body[[]Operation]{views}, nil
	})
	get(api, "/operations/{id}", "Get an operation with its progress",
		func(_ context.Context, in *OperationPath) (*Body[Operation], error) {
			op, err := c.find(in.ID)
			if err != nil {
				return nil, err
			}
			return &Body[Operation]{operationOf(op)}, nil
		})
	for _, ask := range []struct {
		verb, summary string
		state         journal.State
	}{
		{"cancel", "Cancel an operation after the slots in progress", journal.Cancelling},
		{"pause", "Pause an operation after the slots in progress", journal.Paused},
	} {
		write(api, http.MethodPost, "/operations/{id}/"+ask.verb, ask.summary,
			func(ctx context.Context, in *OperationPath) (*Accepted, error) {
				return c.ask(ctx, in.ID, journal.Ask{State: ask.state, Alone: true})
			})
	}
	write(api, http.MethodPost, "/operations/{id}/resume", "Resume a paused or failed operation", c.resume)
	write(api, http.MethodPost, "/operations/{id}/rollback",
		"Move the slots of an operation back, as a new operation", c.rollback)
}

func (c *Controller) find(id string) (*journal.Operation, error) {
	op := c.agreement.operation(id)
	if op == nil {
		return nil, newProblem(http.StatusNotFound, "there is no operation "+id+": see GET /operations")
	}
	return op, nil
}

func (c *Controller) ask(ctx context.Context, id string, ask journal.Ask) (*Accepted, error) {
	if _, err := c.find(id); err != nil {
		return nil, err
	}
	op, err := c.agreement.commit(ctx, journal.Entry{By: httpguard.Actor(ctx), Operation: id, Ask: &ask})
	if err != nil {
		return nil, problemOf(err)
	}
	return accepted(op, nil)
}

// resume asks the rule again, since the cluster may have changed in any way.
func (c *Controller) resume(ctx context.Context, in *struct {
	OperationPath
	Force      bool   `query:"force" doc:"Go on in spite of risks"`
	DropKeysOf string `query:"drop_keys_of" doc:"Ids or addresses of nodes, separated by commas, whose keys may be lost although no other node has them"`
}) (*Accepted, error) {
	op, err := c.find(in.ID)
	if err != nil {
		return nil, err
	}
	seen, err := c.queryCluster(ctx)
	if err != nil {
		return nil, err
	}
	dropped, err := nodesIn(seen, in.DropKeysOf)
	if err != nil {
		return nil, err
	}
	if resumed := *op; op.State == journal.Paused || op.State == journal.Failed {
		resumed.Force, resumed.DropKeysOf = op.Force || in.Force, slices.Concat(op.DropKeysOf, dropped)
		if err := refuse(c.nodes.foresee(ctx, c.agreement, &resumed), resumed.Spec); err != nil {
			return nil, err
		}
	}
	return c.ask(ctx, in.ID,
		journal.Ask{State: journal.Running, Force: in.Force, DropKeysOf: strings.Join(dropped, ","), Alone: true})
}

// rollback moves back what an operation has moved. A running operation is cancelled first, since a slot whose keys are
// on two nodes can only go forward; the leader moves the slots back when it has ended.
func (c *Controller) rollback(ctx context.Context, in *struct {
	OperationPath
	Start
}) (*Accepted, error) {
	op, err := c.find(in.ID)
	if err != nil {
		return nil, err
	}
	if op.Kind != journal.Migrate {
		return nil, newProblem(http.StatusConflict,
			"operation "+op.ID+" is not a migration: only migrations can be rolled back")
	}
	if !op.State.Ended() && in.DryRun {
		return nil, newProblem(http.StatusConflict,
			"operation "+op.ID+" has not ended, so what would move back is not known yet")
	} else if !op.State.Ended() {
		yes := true
		op, err := c.agreement.commit(ctx,
			journal.Entry{By: httpguard.Actor(ctx), Operation: op.ID,
				Ask: &journal.Ask{State: journal.Cancelling, TakeBack: &yes, Force: in.Force}})
		if err != nil {
			return nil, problemOf(err)
		}
		return accepted(op, nil)
	}
	seen, err := c.queryCluster(ctx)
	if err != nil {
		return nil, err
	}
	spec, err := reverse(seen, op)
	if err != nil {
		return nil, newProblem(http.StatusConflict, err.Error())
	}
	return c.start(ctx, seen, spec, in.Start, digest("rollback", op.ID))
}

// reverse is the operation that undoes another one. A primary that gave its last slot away has become a replica, and
// must be made a primary again first.
func reverse(seen *topology.Cluster, op *journal.Operation) (journal.Spec, error) {
	spec := journal.Spec{Kind: journal.Migrate, RollbackOf: op.ID, KeysPerSecond: op.KeysPerSecond, Force: op.Force,
		Cluster: op.Cluster}
	for _, moved := range op.Moved {
		away := topology.Slots{}
		for slot := range moved.Slots.All() {
			if moved.From != "" && seen.Owner[slot] != moved.From {
				away.Add(slot)
			}
		}
		if away.Empty() {
			continue
		}
		if home := seen.Node(moved.From); home == nil || home.Primary == moved.To {
			return spec, fmt.Errorf("slots %s cannot move back: %s is no longer a primary", away, seen.Name(moved.From))
		}
		spec.Moves = append(spec.Moves, journal.Move{Slots: away, To: moved.From, Shard: seen.Shard(moved.From)})
	}
	if len(spec.Moves) == 0 {
		return spec, fmt.Errorf("operation %s has no slots to move back", op.ID)
	}
	return spec, nil
}

// startReverse starts the reverse of an ended operation, if a user asked for it while it ran.
func (r *runner) startReverse(ctx context.Context, op *journal.Operation) {
	seen, err := r.nodes.queryAll(ctx)
	if err != nil {
		return // tried again at the next turn
	}
	spec, err := reverse(seen, op)
	if err == nil {
		spec.Anchor(seen)
		refusal := rule.Standing(r.nodes.foresee(ctx, r.agreement, &journal.Operation{Spec: spec}), spec)
		if !refusal.Only(rule.Members, rule.NotReady) { // the operation waits for these
			err = fmt.Errorf("the slots have not moved back: %w", refusal)
		}
	}
	entry := journal.Entry{Accept: &journal.Accept{Spec: spec, Key: "take back " + op.ID}}
	if err != nil {
		no := false
		entry = journal.Entry{Operation: op.ID, Ask: &journal.Ask{TakeBack: &no, Advice: err.Error()}}
	}
	_, _ = r.agreement.commit(ctx, entry) // likewise
}
