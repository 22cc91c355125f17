package server

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/danielgtaylor/huma/v2"

	"github.com/clusterspec/clusterspec/internal/httpguard"
	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// Assignment gives slots without an owner to a node.
type Assignment struct {
	Slots string `json:"slots" example:"0-5460" minLength:"1" doc:"Slots and ranges, separated by commas"`
	To    string `json:"to" minLength:"1" doc:"Id or address of a primary"`
}

// Migration is several moves in one operation.
type Migration struct {
	Moves         []Move `json:"moves" minItems:"1" maxItems:"16384"`
	KeysPerSecond int    `json:"keys_per_second,omitempty" minimum:"0" doc:"Limit for the whole operation; 0 means no limit"`
	Hold          bool   `json:"hold,omitempty" doc:"Wait for POST /cluster/migration/complete before slots change their owner"`
}

// Completion lists the held slots to be handed to their new owner.
type Completion struct {
	Operation string `json:"operation,omitempty" doc:"Complete all slots of this operation"`
	Slot      *int   `json:"slot,omitempty" minimum:"0" maximum:"16383" doc:"Complete only this slot"`
}

func (c *Controller) migrationAPI(api huma.API) {
	write(api, http.MethodPost, "/cluster/slots/assign", "Assign unassigned slots to a node",
		func(ctx context.Context, in *struct {
			Start
			Body Assignment
		}) (*Accepted, error) {
			seen, err := c.queryCluster(ctx)
			if err != nil {
				return nil, err
			}
			moves, err := readMoves(seen, []Move{{Slots: in.Body.Slots, To: in.Body.To}})
			if err != nil {
				return nil, err
			}
			if owned := moves[0].Slots.Without(seen.Unassigned()); !owned.Empty() && !c.repeats(in.Key) {
				for slot := range owned.All() {
					return nil, newProblem(http.StatusConflict,
						fmt.Sprintf("slot %d belongs to %s (%s): move it with POST /cluster/migration/start", slot,
							seen.Name(seen.Owner[slot]), seen.Owner[slot]))
				}
			}
			return c.start(ctx, seen, journal.Spec{Kind: journal.Assign, Moves: moves}, in.Start,
				digest("assign", in.Body))
		})
	write(api, http.MethodPost, "/cluster/migration/start", "Migrate slots with their keys",
		func(ctx context.Context, in *struct {
			Start
			Body Migration
		}) (*Accepted, error) {
			seen, err := c.queryCluster(ctx)
			if err != nil {
				return nil, err
			}
			moves, err := readMoves(seen, in.Body.Moves)
			if err != nil {
				return nil, err
			}
			for _, move := range moves {
				if free := move.Slots.And(seen.Unassigned()); !free.Empty() {
					return nil, newProblem(http.StatusConflict,
						fmt.Sprintf("slots %s have no owner: assign them with POST /cluster/slots/assign", free))
				}
				if err := c.checkOpenSlots(seen, move); err != nil {
					return nil, err
				}
			}
			spec := journal.Spec{Kind: journal.Migrate, Moves: moves, KeysPerSecond: in.Body.KeysPerSecond,
				Hold: in.Body.Hold}
			return c.start(ctx, seen, spec, in.Start, digest("migrate", in.Body))
		})
	write(api, http.MethodPost, "/cluster/migration/complete", "Hand held slots over to their new owner", c.complete)
	get(api, "/cluster/migration/{slot}", "Get the progress of a migrating slot", c.slotProgress)
}

// readMoves checks the moves of a request against the cluster.
func readMoves(seen *topology.Cluster, written []Move) ([]journal.Move, error) {
	var moves []journal.Move
	var all topology.Slots
	for i, move := range written {
		slots, err := topology.ParseSlots(move.Slots)
		if err != nil {
			return nil, newProblem(http.StatusUnprocessableEntity, fmt.Sprintf("move %d: %v", i+1, err))
		}
		if twice := all.And(slots); !twice.Empty() {
			return nil, newProblem(http.StatusUnprocessableEntity,
				fmt.Sprintf("move %d: slots %s are in an earlier move already", i+1, twice))
		}
		all = all.Or(slots)
		target, err := findNode(seen, move.To, http.StatusUnprocessableEntity)
		if err != nil {
			return nil, err
		}
		switch {
		case !target.IsPrimary():
			return nil, newProblem(http.StatusUnprocessableEntity,
				fmt.Sprintf("%s is a replica: move the slots to its primary, %s", target.Address, target.Primary))
		case !target.Answers:
			return nil, newProblem(http.StatusConflict,
				fmt.Sprintf("%s does not answer the controller: %s", target.Address, target.Trouble))
		}
		moves = append(moves, journal.Move{Slots: slots, To: target.ID, Shard: seen.Shard(target.ID)})
	}
	return moves, nil
}

// checkOpenSlots refuses slots that are open towards another node for a different reason.
func (c *Controller) checkOpenSlots(seen *topology.Cluster, move journal.Move) error {
	for _, open := range seen.OpenElsewhere(move.Slots, move.To) {
		if slices.Contains(move.Shard, open.To) {
			continue // the target has failed over
		}
		if op := c.moving(open.Slot); op == nil || op.State.Ended() {
			return newProblem(http.StatusConflict, fmt.Sprintf(
				"slot %d is open from %s to %s, by somebody else: finish that first, or move the slot there",
				open.Slot, seen.Name(open.From), seen.Name(open.To)))
		}
	}
	return nil
}

func (c *Controller) complete(ctx context.Context, in *struct {
	Once
	Body Completion
}) (*Accepted, error) {
	var op *journal.Operation
	var release topology.Slots
	switch {
	case in.Body.Operation != "" && in.Body.Slot == nil:
		if op = c.agreement.operation(in.Body.Operation); op == nil {
			return nil, newProblem(http.StatusNotFound, "there is no operation "+strconv.Quote(in.Body.Operation))
		}
		release = op.Slots()
	case in.Body.Operation == "" && in.Body.Slot != nil:
		if op = c.moving(*in.Body.Slot); op == nil {
			return nil, newProblem(http.StatusNotFound, fmt.Sprintf("no operation moves slot %d", *in.Body.Slot))
		}
		release = topology.SlotsOf(*in.Body.Slot)
	default:
		return nil, newProblem(http.StatusUnprocessableEntity, "name either an operation or a slot")
	}
	if op.Kind != journal.Migrate || !op.Hold {
		return nil, newProblem(http.StatusConflict, "operation "+op.ID+" holds no slots: it completes them by itself")
	}
	if release.Without(op.Done).Empty() {
		return accepted(op, nil) // nothing is left to do
	}
	if moving := release.Without(op.Held).Without(op.Done); !moving.Empty() {
		return nil, newProblem(http.StatusConflict,
			fmt.Sprintf("slots %s still have keys to move (%d in the operation)", moving, op.KeysLeft))
	}
	op, err := c.agreement.commit(ctx,
		journal.Entry{By: httpguard.Actor(ctx), Operation: op.ID, Ask: &journal.Ask{Release: release}})
	if err != nil {
		return nil, problemOf(err)
	}
	return accepted(op, nil)
}

// SlotProgress is the answer of GET /cluster/migration/{slot}. Keys are counted on the nodes for each request.
type SlotProgress struct {
	Slot         int      `json:"slot"`
	Phase        string   `json:"phase" enum:"queued,moving,held,done,open,stopped" doc:"open: migrating, but not by an operation of this controller"`
	Source       string   `json:"source"`
	Target       string   `json:"target"`
	KeysMigrated int64    `json:"keys_migrated" doc:"Keys on the target"`
	TotalKeys    int64    `json:"total_keys" doc:"Keys on source and target; changes while clients write"`
	Estimated    bool     `json:"estimated"`
	Rate         float64  `json:"rate" doc:"Keys per second of the whole operation"`
	SecondsLeft  *float64 `json:"seconds_left,omitempty" doc:"Estimated time left for the whole operation"`
	LastError    string   `json:"last_error,omitempty"`
	Operation    string   `json:"operation,omitempty"`
}

func (c *Controller) slotProgress(ctx context.Context, in *struct {
	Slot int `path:"slot" minimum:"0" maximum:"16383"`
}) (*Body[SlotProgress], error) {
	seen := c.nodes.last()
	answer := SlotProgress{Slot: in.Slot, Phase: "queued", Source: seen.Owner[in.Slot], Estimated: true}
	op := c.moving(in.Slot)
	for _, open := range seen.Open {
		if open.Slot == in.Slot {
			answer.Phase, answer.Source, answer.Target = "open", open.From, open.To
		}
	}
	if op != nil {
		answer.take(operationOf(op), op)
	} else if answer.Phase != "open" {
		return nil, newProblem(http.StatusNotFound,
			fmt.Sprintf("slot %d is not on its way; its owner is %s", in.Slot, seen.Name(seen.Owner[in.Slot])))
	}
	for _, side := range []struct {
		node string
		keys *int64
	}{{answer.Target, &answer.KeysMigrated}, {answer.Source, &answer.TotalKeys}} {
		if side.node == "" || side.keys == &answer.TotalKeys && answer.Source == answer.Target {
			continue
		}
		keys, err := c.keysIn(ctx, side.node, topology.SlotsOf(in.Slot))
		if err != nil {
			answer.LastError = seen.Name(side.node) + " did not return its number of keys: " + err.Error()
			continue
		}
		*side.keys = keys[in.Slot]
	}
	answer.TotalKeys += answer.KeysMigrated
	return &Body[SlotProgress]{answer}, nil
}

// take adds what the operation says about the slot.
func (p *SlotProgress) take(view Operation, op *journal.Operation) {
	p.Operation, p.Rate, p.SecondsLeft, p.LastError = op.ID, view.Rate, view.SecondsLeft, op.LastError
	for _, move := range op.Moves {
		if move.Slots.Has(p.Slot) {
			p.Target = move.To
		}
	}
	for _, moved := range op.Moved {
		if moved.Slots.Has(p.Slot) {
			p.Source, p.Target = moved.From, moved.To
		}
	}
	switch {
	case op.Done.Has(p.Slot):
		p.Phase, p.Estimated = "done", false
	case op.State.Ended():
		p.Phase = "stopped"
	case op.Held.Has(p.Slot):
		p.Phase = "held"
	case p.Phase == "open":
		p.Phase = "moving"
	}
}
