package target

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// Adapter operates a server that does not use Redis's commands for that. It serves several clusters concurrently.
type Adapter interface {
	// Operations lists what it can do. For the others, the harness uses Redis's commands.
	Operations(ctx context.Context) ([]Operation, error)
	// Apply makes a change, and returns when it is complete. All nodes run meanwhile.
	Apply(ctx context.Context, c Change) error
}

// Operation is a kind of planned change.
type Operation string

// The operations of adapters.
const (
	Form    Operation = "form"    // new nodes become a cluster
	Move    Operation = "move"    // slots go to another primary, with their keys
	Promote Operation = "promote" // a replica and its primary swap roles
	Add     Operation = "add"     // a new node joins, as a primary without slots
)

// Change is one request to an adapter.
type Change struct {
	Operation Operation
	// Slots are those that move.
	Slots wire.SlotRange
	// From is the primary that gives up slots or its role, and To the node that gets them or joins.
	From, To Place
	// Plan is the cluster after the change, and Version counts the changes of that cluster, from 1.
	Plan    Plan
	Version int
}

// Adapted wraps a target, so that an adapter operates its clusters. A cluster that runs already is never adapted.
func Adapted(t Target, a Adapter) Target {
	if t.Kind() == "addr" {
		return t
	}
	if other, is := t.(*adapted); is {
		t = other.Target
	}
	return &adapted{t, a}
}

type adapted struct {
	Target
	adapter Adapter
}

// Start implements Target.
func (a *adapted) Start(ctx context.Context, t Topology) (Cluster, error) {
	operations, err := a.adapter.Operations(ctx)
	if err != nil {
		return nil, err
	}
	started, err := a.Target.Start(ctx, t)
	if err != nil || len(t.Parts) == 0 {
		return started, err
	}
	o := &Operator{adapter: a.adapter, operations: operations, plan: NewPlan(started.Nodes()[:len(t.Parts)], t.Parts)}
	if o.Can(Form) {
		if err := o.apply(ctx, Change{Operation: Form, Plan: o.plan}); err != nil {
			return nil, errors.Join(err, started.Close())
		}
	}
	return &operated{started, o}, nil
}

// Probe implements Prober.
func (a *adapted) Probe(ctx context.Context) error {
	if p, able := a.Target.(Prober); able {
		return p.Probe(ctx)
	}
	return nil
}

// Describe implements Describer.
func (a *adapted) Describe(ctx context.Context) (Description, error) {
	if d, able := a.Target.(Describer); able {
		return d.Describe(ctx)
	}
	return DescribeByStarting(ctx, a.Target)
}

// operated is a cluster with an adapter.
type operated struct {
	Cluster
	operator *Operator
}

// Given implements Given.
func (o *operated) Given() bool { return o.operator.Can(Form) || IsGiven(o.Cluster) }

// Operator returns the operator of the cluster.
func (o *operated) Operator() *Operator { return o.operator }

// OperatorOf returns the operator of a cluster, or nil if its target has no adapter.
func OperatorOf(c Cluster) *Operator {
	if o, has := c.(interface{ Operator() *Operator }); has {
		return o.Operator()
	}
	return nil
}

// Operator asks an adapter for changes of one cluster, one at a time, and follows its topology.
type Operator struct {
	adapter    Adapter
	operations []Operation
	plan       Plan
	version    int
}

// Can reports whether the adapter has an operation. A nil Operator has none.
func (o *Operator) Can(operation Operation) bool {
	return o != nil && slices.Contains(o.operations, operation)
}

// Move moves slots from one primary to another.
func (o *Operator) Move(ctx context.Context, slots wire.SlotRange, from, to Node) error {
	plan := o.plan.promoted(from.Name()).promoted(to.Name()) // there may have been an election
	plan = plan.moved(slots, to.Name())
	return o.apply(ctx, Change{Operation: Move, Slots: slots, From: plan.place(from), To: plan.place(to), Plan: plan})
}

// Promote makes a replica the primary of its shard.
func (o *Operator) Promote(ctx context.Context, primary, replica Node) error {
	plan := o.plan.promoted(replica.Name())
	return o.apply(ctx, Change{Operation: Promote, From: plan.place(primary), To: plan.place(replica), Plan: plan})
}

// Add adds a node that knows only itself.
func (o *Operator) Add(ctx context.Context, n Node) error {
	plan := slices.Concat(o.plan, NewPlan([]Node{n}, nil))
	return o.apply(ctx, Change{Operation: Add, To: plan.place(n), Plan: plan})
}

// NoteMoved tells the operator, which may be nil, of slots that were moved without it.
func (o *Operator) NoteMoved(slots wire.SlotRange, to Node) {
	if o != nil {
		o.plan = o.plan.promoted(to.Name()).moved(slots, to.Name())
	}
}

// NoteAdded is NoteMoved for a node that has joined.
func (o *Operator) NoteAdded(n Node) {
	if o != nil {
		o.plan = slices.Concat(o.plan, NewPlan([]Node{n}, nil))
	}
}

// NotePromoted is NoteMoved for a replica that has taken over.
func (o *Operator) NotePromoted(replica Node) {
	if o != nil {
		o.plan = o.plan.promoted(replica.Name())
	}
}

func (o *Operator) apply(ctx context.Context, c Change) error {
	if !o.Can(c.Operation) {
		return fmt.Errorf("the adapter cannot %s", c.Operation)
	}
	o.version++
	c.Version = o.version
	if err := o.adapter.Apply(ctx, c); err != nil {
		return err
	}
	o.plan = c.Plan
	return nil
}

// place returns the place of a node, or the zero Place.
func (all Plan) place(n Node) Place {
	if i := slices.IndexFunc(all, func(p Place) bool { return p.Name == n.Name() }); i >= 0 {
		return all[i]
	}
	return Place{}
}

// promoted returns the plan in which a node is the primary of its shard.
func (all Plan) promoted(name string) Plan {
	at := slices.IndexFunc(all, func(p Place) bool { return p.Name == name })
	if at < 0 || all[at].ReplicaOf == "" {
		return all
	}
	plan, former := slices.Clone(all), all[at].ReplicaOf
	for i, p := range all {
		if p.Name == former {
			plan[at].Slots = p.Slots
		}
		if i != at && (p.Name == former || p.ReplicaOf == former) {
			plan[i].Role, plan[i].ReplicaOf, plan[i].Slots = "replica", name, [][2]int{}
		}
	}
	plan[at].Role, plan[at].ReplicaOf = "primary", ""
	return plan
}

// moved returns the plan in which a node owns slots.
func (all Plan) moved(slots wire.SlotRange, owner string) Plan {
	plan := slices.Clone(all)
	for i, p := range all {
		plan[i].Slots = [][2]int{}
		for slot := range wire.Slots {
			owns := slices.ContainsFunc(p.Slots, func(r [2]int) bool { return r[0] <= slot && slot <= r[1] })
			if slots.From <= slot && slot <= slots.To {
				owns = p.Name == owner
			}
			switch last := len(plan[i].Slots) - 1; {
			case !owns:
			case last >= 0 && plan[i].Slots[last][1] == slot-1:
				plan[i].Slots[last][1] = slot
			default:
				plan[i].Slots = append(plan[i].Slots, [2]int{slot, slot})
			}
		}
	}
	return plan
}
