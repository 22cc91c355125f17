package audit

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/record"
)

// looksPerTimeout is how often each node is asked in a node timeout. No node wins and loses an election in between.
const looksPerTimeout = 8

// watcher asks one node for CLUSTER NODES, again and again. So a loss is judged by the failovers that have happened,
// not by those that the scenario expects.
type watcher struct {
	*audit
	node    node
	looking sync.Mutex
	conn    *wire.Conn
}

func (w *watcher) run() {
	for {
		select {
		case <-w.ctx.Done():
			w.looking.Lock()
			defer w.looking.Unlock()
			w.disconnect()
			return
		case <-time.After(w.nodeTimeout / looksPerTimeout):
			w.look()
		}
	}
}

func (w *watcher) disconnect() {
	if w.conn != nil {
		w.conn.Close()
		w.conn = nil
	}
}

// look asks the node once, and reports whether it has answered.
func (w *watcher) look() bool {
	w.looking.Lock()
	defer w.looking.Unlock()
	ctx, cancel := context.WithTimeout(w.ctx, w.nodeTimeout)
	defer cancel()
	if w.conn == nil {
		conn, err := wire.Dial(ctx, w.node.addr)
		if err != nil {
			return false
		}
		w.conn = conn
	}
	reply, err := w.conn.Do(ctx, "CLUSTER", "NODES")
	if err != nil {
		w.disconnect()
		return false
	}
	lines, err := wire.Lenient.Nodes(reply.Text)
	own := slices.IndexFunc(lines, func(l wire.NodeLine) bool { return l.HasFlag("myself") })
	if err != nil || own < 0 {
		return false
	}
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.noteRole(w.node.name, lines[own])
	for _, line := range lines { // a node may have died before it was seen with a slot
		if name := w.names[line.ID]; name != "" {
			w.noteSlots(name, line)
		}
	}
	return true
}

// noteRole compares what a node says of itself with what it said before. The caller holds the mutex.
func (a *audit) noteRole(name string, now wire.NodeLine) {
	before, known := a.lines[name]
	a.lines[name], a.names[now.ID] = now, name
	primary := a.names[before.PrimaryID]
	switch {
	case !known:
	case now.ID != before.ID:
		a.round.shardOf(name).regrouped = true
	case now.PrimaryID != "":
		delete(a.replaced, name)
		next := a.names[now.PrimaryID]
		if now.PrimaryID != before.PrimaryID && next != "" && a.round.shardOf(next) != a.round.shardOf(name) {
			a.round.shardOf(next).regrouped, a.round.shardOf(name).regrouped = true, true
			a.observe(record.Observation{State: record.ReplicaMoved, Node: name, Text: "it follows " + next})
		}
	case before.PrimaryID != "" && now.SlotCount() > 0:
		a.notePromotion(name, primary)
	default:
		a.noteClaims(name, before, now)
	}
}

func (a *audit) notePromotion(name, primary string) {
	o := record.Observation{State: record.AutomaticFailover, Node: name, Text: "it replaces " + primary}
	if planned, forced := a.round.promotion(name, primary); planned {
		o.State = record.PlannedFailover
	} else if forced {
		o.State = record.ForcedFailover
	}
	a.observe(o)
	delete(a.replaced, name)
	a.replaced[primary] = a.lines[primary].PrimaryID == ""
	if len(a.lines[primary].Open) > 0 {
		o.State = record.OpenSlotFailover
		a.observe(o)
	}
}

// noteClaims looks for slots of the clients that a primary has got, or should have given up.
func (a *audit) noteClaims(name string, before, now wire.NodeLine) {
	if a.replaced[name] && now.SlotCount() > 0 && !a.seen[record.TwoClaims] {
		a.observe(record.Observation{State: record.TwoClaims, Node: name, Text: "it has been replaced"})
	}
	for _, c := range a.clients {
		if c.database == 0 && now.Owns(c.slot) && !before.Owns(c.slot) {
			a.receivers[name] = true
			a.observe(record.Observation{State: record.SlotMoved, Node: name, Text: fmt.Sprint("slot ", c.slot)})
		}
	}
}

// noteSlots records which slots of the clients a node owns or has open. The caller holds the mutex.
func (a *audit) noteSlots(name string, line wire.NodeLine) {
	for _, c := range a.clients {
		if holds(line, c.slot) {
			a.round.holds(name, c.slot)
		}
	}
}

// holds reports whether a node owns a slot or has it open.
func holds(line wire.NodeLine, slot int) bool {
	return line.Owns(slot) || slices.ContainsFunc(line.Open, func(o wire.OpenSlot) bool { return o.Slot == slot })
}
