package world

import (
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// This file has planned changes that every server makes in its own way: through its adapter, or with Redis's commands.

// changeTimeouts is how many node timeouts the nodes may take to agree on a planned change.
const changeTimeouts = 20

// Operator returns the cluster's operator if its adapter has an operation and all nodes run, otherwise nil.
func (w *World) Operator(operation target.Operation) *target.Operator {
	o := target.OperatorOf(w.Cluster.Cluster)
	if !o.Can(operation) || len(w.Cluster.Running()) < len(w.Cluster.Members) {
		return nil
	}
	return o
}

// Operated checks the result of an adapter's operation.
func (w *World) Operated(operation target.Operation, err error) error {
	w.Reusable = false
	if w.Ctx.Err() != nil {
		return verdict.ErrInterrupted
	}
	got := ""
	if err != nil {
		got = err.Error()
	}
	return w.Check("", err == nil, got, "an adapter that completes the operation "+string(operation))
}

// requestPromotion asks that a replica and its primary swap roles, without losing a write.
func (w *World) requestPromotion(replica, primary *cluster.Member) error {
	o := w.Operator(target.Promote)
	if o == nil {
		target.OperatorOf(w.Cluster.Cluster).NotePromoted(replica.Node)
		return w.Gives("CLUSTER FAILOVER", replica.Name, `simple "OK"`)
	}
	if w.Auditor != nil {
		w.Auditor.BeforeFailover(replica.Name, false)
	}
	return w.Operated(target.Promote, o.Promote(w.Ctx, primary.Node, replica.Node))
}

// Promote makes a replica the primary of its shard, and waits until all running nodes say so.
func (w *World) Promote(name string) error {
	replica, err := w.Node(name)
	if err != nil {
		return err
	}
	v, err := w.View(replica)
	if err != nil {
		return err
	}
	primary := w.Cluster.Member(strings.TrimPrefix(v.Role(name), "replica of "))
	if err := w.Check(name, primary != nil, "a "+v.Role(name), "a replica"); err != nil {
		return err
	}
	if err := w.requestPromotion(replica, primary); err != nil {
		return err
	}
	return w.Within(changeTimeouts, func() error {
		return w.EachView("every running node", func(v *cluster.View) error {
			return w.CheckEqual(v.Of.Name, primary.Name+" is a "+v.Role(primary.Name)+", "+name+" a "+v.Role(name),
				primary.Name+" is a replica of "+name+", "+name+" a primary")
		})
	})
}

// Join adds the next new node to the cluster, and waits until all nodes know each other.
func (w *World) Join(name string) error {
	if w.Cluster == nil || len(w.Cluster.Newcomers) == 0 || w.Cluster.Newcomers[0].Name != name {
		return verdict.InvalidStep(`node %s is not the next new node; begin with "a cluster of ... and 1 new node"`, name)
	}
	m := w.Cluster.Newcomers[0]
	w.Reusable = false
	w.Cluster.Members, w.Cluster.Newcomers = append(w.Cluster.Members, m), w.Cluster.Newcomers[1:]
	var err error
	if o := w.Operator(target.Add); o != nil {
		err = w.Operated(target.Add, o.Add(w.Ctx, m.Node))
	} else {
		target.OperatorOf(w.Cluster.Cluster).NoteAdded(m.Node)
		err = w.NoAnswer(m, m.ExpectOK(w.Ctx, w.Cluster.Members[0].MeetArgs()...))
	}
	if err != nil {
		return err
	}
	if _, err := w.View(m); err != nil { // reads its id
		return err
	}
	return w.Within(changeTimeouts, func() error {
		err := w.Cluster.IsConnected(w.Ctx)
		if err != nil {
			return w.Check("", false, err.Error(), "nodes that know each other and serve")
		}
		return w.Check("", true, "", "")
	})
}
