package server

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/clusterspec/clusterspec/internal/httpguard"
	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/plan"
	"github.com/clusterspec/clusterspec/reference/control/topology"
	"github.com/clusterspec/clusterspec/reference/control/work"
)

// mostWeight is the largest weight: beside a weight of 1 it gets every slot.
const mostWeight = 1_000_000

// Wish is the goal of a plan.
type Wish struct {
	Balance string             `json:"balance,omitempty" enum:"slots,keys,memory,load" doc:"What to distribute among the primaries; the default is slots"`
	Weights map[string]float64 `json:"weights,omitempty" doc:"Weights by id or address of a node; the default is 1, and 0 moves all slots away"`
	Drain   string             `json:"drain,omitempty" doc:"Id or address of a node whose slots move to the others"`
}

// Plan is a list of moves to review before they are carried out.
type Plan struct {
	ID      string     `json:"id"`
	Tag     string     `json:"tag" doc:"Version of the topology that the plan is for; also the ETag"`
	Created time.Time  `json:"created"`
	Slots   int        `json:"slots" doc:"Number of slots that move"`
	Moves   []PlanMove `json:"moves"`

	Risks []journal.Risk `json:"risks,omitempty" doc:"Why applying it needs force, as of its creation"`
}

// PlanMove is slots that move from one node to another.
type PlanMove struct {
	Slots string `json:"slots"`
	From  string `json:"from"`
	To    string `json:"to"`
}

// PlanAnswer carries the ETag for If-Match.
type PlanAnswer struct {
	ETag string `header:"ETag"`
	Body Plan
}

func (c *Controller) plansAPI(api huma.API) {
	huma.Register(api, huma.Operation{
		Method: http.MethodPost, Path: "/cluster/plans", OperationID: "post-cluster-plans",
		DefaultStatus: http.StatusCreated, Errors: []int{400, 401, 403, 409, 422, 503},
		Summary: "Plan how to balance the cluster or drain a node, without moving anything",
	}, c.makePlan)
	get(api, "/cluster/plans/{id}", "Get a plan", func(_ context.Context, in *OperationPath) (*PlanAnswer, error) {
		found := c.findPlan(in.ID)
		if found == nil {
			return nil, newProblem(http.StatusNotFound, "there is no plan "+in.ID+": make one with POST /cluster/plans")
		}
		return planAnswer(c.nodes.last(), found), nil
	})
	write(api, http.MethodPost, "/cluster/plans/{id}/apply",
		"Apply a plan, unless the topology has changed since", func(ctx context.Context, in *struct {
			OperationPath
			Start
			Match string `header:"If-Match" doc:"ETag of the plan"`
		}) (*Accepted, error) {
			found := c.findPlan(in.ID)
			if found == nil {
				return nil, newProblem(http.StatusNotFound,
					"there is no plan "+in.ID+": make one with POST /cluster/plans")
			}
			spec := journal.Spec{Kind: journal.Migrate, Moves: found.Moves}
			sum := digest("apply", in.ID)
			if c.repeats(in.Key) {
				return c.repeated(in.Key, sum)
			}
			seen, err := c.queryCluster(ctx)
			if err != nil {
				return nil, err
			}
			tag := seen.Tag()
			if match := strings.Trim(strings.TrimPrefix(in.Match, "W/"), `"`); tag != found.Tag ||
				match != "" && match != "*" && match != tag {
				return nil, newProblem(http.StatusPreconditionFailed,
					"the cluster has changed since this plan was made: make a new one")
			}
			if len(found.Moves) == 0 {
				return nil, newProblem(http.StatusConflict,
					"this plan moves nothing: the slots are already distributed this way")
			}
			return c.start(ctx, seen, spec, in.Start, sum)
		})
}

func (c *Controller) findPlan(id string) (found *journal.Plan) {
	c.agreement.read(func(j *journal.Journal) { found = j.FindPlan(id) })
	return found
}

func planAnswer(seen *topology.Cluster, p *journal.Plan) *PlanAnswer {
	view := Plan{ID: p.ID, Tag: p.Tag, Created: p.Created, Moves: []PlanMove{}, Risks: p.Risks}
	for _, move := range p.Moves {
		view.Moves = append(view.Moves, PlanMove{Slots: move.Slots.String(), From: move.From, To: move.To})
		view.Slots += move.Slots.Count()
	}
	return &PlanAnswer{ETag: `"` + p.Tag + `"`, Body: view}
}

func (c *Controller) makePlan(ctx context.Context, in *struct{ Body Wish }) (*PlanAnswer, error) {
	seen, err := c.queryCluster(ctx)
	if err != nil {
		return nil, err
	}
	weights := map[string]float64{}
	for name, weight := range in.Body.Weights {
		node, err := findNode(seen, name, http.StatusUnprocessableEntity)
		if err != nil {
			return nil, err
		}
		if weight < 0 || weight > mostWeight {
			return nil, newProblem(http.StatusUnprocessableEntity,
				fmt.Sprintf("the weight of %.80s is %v: weights go from 0 to %d", name, weight, mostWeight))
		}
		weights[node.ID] = weight
	}
	nodes := weightedNodes(seen, weights)
	if len(nodes) > 0 && !slices.ContainsFunc(nodes, func(n plan.Node) bool { return n.Weight > 0 }) {
		return nil, newProblem(http.StatusUnprocessableEntity,
			"all primaries have the weight 0: nobody would have the slots")
	}
	var moves []plan.Move
	if in.Body.Drain != "" {
		node, err := findNode(seen, in.Body.Drain, http.StatusUnprocessableEntity)
		if err != nil {
			return nil, err
		}
		if moves = c.drain(nodes, node.ID); len(moves) == 0 && !seen.SlotsOf(node.ID).Empty() {
			return nil, newProblem(http.StatusConflict,
				"there is no other primary that could take the slots of "+node.Address)
		}
	}
	switch in.Body.Balance {
	case "slots", "":
		if in.Body.Drain == "" {
			moves = plan.Balance(nodes)
		}
	default:
		if in.Body.Drain != "" {
			return nil, newProblem(http.StatusUnprocessableEntity,
				"drain only considers the number of slots: leave out balance, and balance afterwards")
		}
		cost, err := c.cost(ctx, seen, in.Body.Balance)
		if err != nil {
			return nil, err
		}
		moves = plan.Level(nodes, cost)
	}
	now := time.Now().UTC()
	made := &journal.Plan{ID: "plan-" + strconv.FormatInt(now.UnixNano(), 36), Tag: seen.Tag(), Created: now,
		Moves: movesOf(seen, moves)}
	made.Risks, _, err = c.examine(ctx, seen, journal.Spec{Kind: journal.Migrate, Moves: made.Moves})
	if err != nil {
		return nil, err
	}
	if _, err := c.agreement.commit(ctx, journal.Entry{By: httpguard.Actor(ctx), Plan: made}); err != nil {
		return nil, problemOf(err)
	}
	return planAnswer(seen, made), nil
}

// drain plans the moves that empty a node. Nodes that were drained before get nothing, unless there are no others.
func (c *Controller) drain(nodes []plan.Node, id string) []plan.Move {
	operations, _ := c.agreement.operations()
	wasDrained := func(node plan.Node) bool {
		return node.Slots.Empty() && slices.ContainsFunc(operations, func(op *journal.Operation) bool {
			return op.RollbackOf == "" &&
				slices.ContainsFunc(op.Moved, func(moved journal.Moved) bool { return moved.From == node.ID })
		})
	}
	if moves := plan.Drain(slices.DeleteFunc(slices.Clone(nodes), wasDrained), id); len(moves) > 0 {
		return moves
	}
	return plan.Drain(nodes, id)
}

// weightedNodes lists the primaries that answer, with their slots and weights; the default weight is 1.
func weightedNodes(seen *topology.Cluster, weights map[string]float64) []plan.Node {
	var nodes []plan.Node
	for _, primary := range seen.Primaries() {
		weight, given := weights[primary.ID]
		if !given {
			weight = 1
		}
		if primary.Answers {
			nodes = append(nodes, plan.Node{ID: primary.ID, Weight: weight, Slots: seen.SlotsOf(primary.ID)})
		}
	}
	return nodes
}

func movesOf(seen *topology.Cluster, moves []plan.Move) []journal.Move {
	all := []journal.Move{}
	for _, move := range moves {
		all = append(all, journal.Move{Slots: move.Slots, From: move.From, To: move.To, Shard: seen.Shard(move.To)})
	}
	return all
}

// cost asks the nodes for the cost of each slot: its number of keys; its share of the memory, estimated by keys; or the
// CPU time of its commands, which only some servers record.
func (c *Controller) cost(
	ctx context.Context, seen *topology.Cluster, of string,
) (*[topology.SlotCount]float64, error) {
	cost := &[topology.SlotCount]float64{}
	for _, primary := range seen.Primaries() {
		slots := seen.SlotsOf(primary.ID)
		if slots.Empty() || !primary.Answers {
			continue
		}
		if of == "load" {
			if err := c.loadOf(ctx, primary, cost); err != nil {
				return nil, err
			}
			continue
		}
		each := 1.0
		if of == "memory" && primary.Stats.Keys > 0 {
			each = float64(primary.Stats.Memory) / float64(primary.Stats.Keys)
		}
		keys, err := c.keysIn(ctx, primary.ID, slots)
		if err != nil {
			return nil, newProblem(http.StatusServiceUnavailable,
				fmt.Sprintf("%s did not return the number of keys in its slots: %v", primary.Address, err))
		}
		for slot, count := range keys {
			cost[slot] = each * float64(count)
		}
	}
	return cost, nil
}

// keysIn counts the keys of slots on a node, in all databases.
func (c *Controller) keysIn(ctx context.Context, node string, slots topology.Slots) (map[int]int64, error) {
	info, err := c.nodes.ask(ctx, node, []string{"INFO", "keyspace"})
	if err != nil {
		return nil, err
	}
	keys := map[int]int64{}
	for _, database := range topology.Databases(info[0].Text) {
		step := &work.Step{Node: node, Database: database}
		for slot := range slots.All() {
			step.Commands = append(step.Commands, []string{"CLUSTER", "COUNTKEYSINSLOT", strconv.Itoa(slot)})
		}
		replies, err := c.nodes.read(ctx, step)
		if err != nil {
			return nil, err
		}
		for i, slot := range slices.Collect(slots.All()) {
			keys[slot] += replies[i].Number
		}
	}
	return keys, nil
}

// loadOf reads CLUSTER SLOT-STATS: for each slot, names and figures in turn.
func (c *Controller) loadOf(ctx context.Context, primary *topology.Member, cost *[topology.SlotCount]float64) error {
	replies, err := c.nodes.ask(ctx, primary.ID,
		[]string{"CLUSTER", "SLOT-STATS", "SLOTSRANGE", "0", strconv.Itoa(topology.SlotCount - 1)})
	if err != nil || replies[0].Err != "" {
		return newProblem(http.StatusConflict,
			primary.Address+
				" does not measure the load of its slots (CLUSTER SLOT-STATS): balance by slots, keys or memory")
	}
	for _, line := range replies[0].List {
		words := strings.Fields(strings.NewReplacer("[", " ", "]", " ").Replace(line))
		for i := 1; i+1 < len(words); i++ {
			slot, err := strconv.Atoi(words[0])
			if usec, bad := strconv.ParseFloat(words[i+1], 64); words[i] == "cpu-usec" && err == nil && bad == nil &&
				slot < topology.SlotCount {
				cost[slot] = usec
			}
		}
	}
	return nil
}
