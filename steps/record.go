package steps

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/reports"
)

// Recording is the complete record of one scenario, from which package bundle writes a bug report.
type Recording struct {
	Case string
	// Began is when the scenario got its cluster.
	Began time.Time
	// Wire has every request and reply in order, complete and with all polling.
	Wire []RecordedExchange
	// Frames has all bus frames that a proxy or a puppet saw, including those while the cluster formed. From and To are
	// names.
	Frames []bus.Seen
	Faults []reports.Fault
	Nodes  []NodeRecord
}

// RecordedExchange is one request and its reply on a client port.
type RecordedExchange struct {
	Node string // a node's name, or the address or tool outside the cluster
	// Judge is true for requests of the harness itself, and false for those of the scenario's clients.
	Judge bool
	wire.Exchange
}

// NodeRecord has a node's state at three moments: when the scenario began, when it ended or failed, and after the
// cluster had time to settle.
type NodeRecord struct {
	Name, ID, Addr    string
	Before, At, After NodeState
	// Log is the complete log, or "" if it cannot be read.
	Log string
}

// NodeState is a node's CLUSTER NODES and nodes.conf. Each is "" if it could not be read.
type NodeState struct{ ClusterNodes, NodesConf string }

// settleTimeouts is how many node timeouts a cluster gets to settle after a failure.
const settleTimeouts = 2

// recorder records one scenario. A nil recorder records nothing.
type recorder struct {
	mutex sync.Mutex
	wire  []RecordedExchange
	nodes []NodeRecord
}

func (r *recorder) add(node string, judge bool, e wire.Exchange) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.wire = append(r.wire, RecordedExchange{node, judge, e})
}

// followForming records the harness's requests to nodes while they form a cluster.
func (r *recorder) followForming(c *cluster) {
	for _, m := range c.members {
		r.nodes = append(r.nodes, NodeRecord{Name: m.name, ID: m.id, Addr: m.Addr()})
		m.setListener(func(e wire.Exchange) { r.add(m.name, true, e) })
	}
}

// failedForming returns the recording of nodes that did not form a cluster.
func (r *recorder) failedForming(c *cluster) *Recording {
	if r == nil {
		return nil
	}
	r.snapshot(c, "at")
	r.readLogs(c)
	return &Recording{Wire: r.wire, Nodes: r.nodes}
}

// readLogs stops recording the nodes and reads their logs.
func (r *recorder) readLogs(c *cluster) {
	for i, m := range c.members {
		m.setListener(nil)
		if reader, ok := m.Node.(target.LogReader); ok {
			r.nodes[i].Log, _ = reader.Log()
		}
	}
}

// start records a scenario from the moment it gets its cluster.
func (r *recorder) start(w *World) {
	w.trace.all = func(node string, e wire.Exchange) { r.add(node, false, e) }
	for _, m := range w.cluster.members {
		r.nodes = append(r.nodes, NodeRecord{Name: m.name, ID: m.id, Addr: m.Addr()})
	}
	r.snapshot(w.cluster, "before")
	for _, m := range w.cluster.members {
		m.setListener(func(e wire.Exchange) { r.add(m.name, true, e) })
	}
}

func (m *member) setListener(f func(wire.Exchange)) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.listener = f
}

// snapshot reads the state of every node.
func (r *recorder) snapshot(c *cluster, when string) {
	if r == nil || c == nil {
		return
	}
	for i, m := range c.members {
		var now NodeState
		if !m.down {
			now.ClusterNodes, _ = m.askText(context.Background(), "CLUSTER", "NODES")
		}
		if reader, ok := m.Node.(target.ConfReader); ok {
			now.NodesConf, _ = reader.NodesConf()
		}
		n := &r.nodes[i]
		*map[string]*NodeState{"before": &n.Before, "at": &n.At, "after": &n.After}[when] = now
	}
}

// finish returns the recording. After a failure it first lets the cluster settle.
func (r *recorder) finish(w *World, failed bool) *Recording {
	if failed {
		select {
		case <-w.ctx.Done():
		case <-time.After(settleTimeouts * w.nodeTimeout):
		}
	}
	all := &Recording{Case: w.scenario.ID, Began: w.began}
	if w.cluster == nil {
		if w.failedForming != nil {
			all.Wire, all.Nodes = w.failedForming.Wire, w.failedForming.Nodes
		}
		return all
	}
	r.snapshot(w.cluster, "after")
	r.readLogs(w.cluster)
	for _, s := range w.busFrames() {
		s.From, s.To = w.nameOfNode(s.From), w.nameOfNode(s.To)
		all.Frames = append(all.Frames, s)
	}
	for _, d := range w.faults {
		d.fault.AtMillis = millisSince(w.began, d.at)
		all.Faults = append(all.Faults, d.fault)
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	slices.SortStableFunc(r.wire, func(a, b RecordedExchange) int {
		return cmp.Compare(a.At.UnixNano(), b.At.UnixNano())
	})
	all.Wire, all.Nodes = r.wire, r.nodes
	return all
}
