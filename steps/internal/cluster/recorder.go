package cluster

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/record"
)

// Recorder records one scenario. A nil recorder records nothing.
type Recorder struct {
	mutex sync.Mutex
	wire  []record.RecordedExchange
	nodes []record.NodeRecord
}

// Add records a request of the harness or of a client of the scenario.
func (r *Recorder) Add(node string, ofHarness bool, e wire.Exchange) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.wire = append(r.wire, record.RecordedExchange{Node: node, Judge: ofHarness, Exchange: e})
}

// followForming records the harness's requests to nodes while they form a cluster.
func (r *Recorder) followForming(c *Cluster) {
	for _, m := range c.started() {
		r.nodes = append(r.nodes, record.NodeRecord{Name: m.Name, ID: m.ID, Addr: m.Addr()})
		m.setListener(func(e wire.Exchange) { r.Add(m.Name, true, e) })
	}
}

// failedForming returns the recording of nodes that did not form a cluster.
func (r *Recorder) failedForming(c *Cluster) *record.Recording {
	if r == nil {
		return nil
	}
	r.Snapshot(c, "at")
	r.readLogs(c)
	return &record.Recording{Wire: r.wire, Nodes: r.nodes}
}

// readLogs stops recording the nodes and reads their logs.
func (r *Recorder) readLogs(c *Cluster) {
	for i, m := range c.started() {
		m.setListener(nil)
		if reader, ok := m.Node.(target.LogReader); ok {
			r.nodes[i].Log, _ = reader.Log()
		}
	}
}

// Follow records the state of the nodes, and from then on the harness's requests to them.
func (r *Recorder) Follow(c *Cluster) {
	for _, m := range c.started() {
		r.nodes = append(r.nodes, record.NodeRecord{Name: m.Name, ID: m.ID, Addr: m.Addr()})
	}
	r.Snapshot(c, "before")
	for _, m := range c.started() {
		m.setListener(func(e wire.Exchange) { r.Add(m.Name, true, e) })
	}
}

// Finish records the last state of the nodes and their logs, and returns all requests in order.
func (r *Recorder) Finish(c *Cluster) ([]record.RecordedExchange, []record.NodeRecord) {
	r.Snapshot(c, "after")
	r.readLogs(c)
	r.mutex.Lock()
	defer r.mutex.Unlock()
	slices.SortStableFunc(r.wire, func(a, b record.RecordedExchange) int {
		return cmp.Compare(a.At.UnixNano(), b.At.UnixNano())
	})
	return r.wire, r.nodes
}

func (m *Member) setListener(f func(wire.Exchange)) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.listener = f
}

// Snapshot reads the state of every node.
func (r *Recorder) Snapshot(c *Cluster, when string) {
	if r == nil || c == nil {
		return
	}
	for i, m := range c.started() {
		var now record.NodeState
		if !m.Down {
			now.ClusterNodes, _ = m.AskText(context.Background(), "CLUSTER", "NODES")
		}
		if reader, ok := m.Node.(target.ConfReader); ok {
			now.NodesConf, _ = reader.NodesConf()
		}
		n := &r.nodes[i]
		*map[string]*record.NodeState{"before": &n.Before, "at": &n.At, "after": &n.After}[when] = now
	}
}
