package rig

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// Shape is a cluster to be formed. The first nodes are primaries, which share the slots evenly. The first replica of
// each primary follows, then the second, and then the spares.
type Shape struct {
	Primaries   int
	Replicas    int // of each primary
	Spares      int // further nodes, without slots
	NodeTimeout time.Duration
	// Options are further settings of all nodes.
	Options map[string]string
}

// Slots returns the slots of a primary.
func (s Shape) Slots(index int) wire.SlotRange {
	return wire.SlotRange{From: index * wire.Slots / s.Primaries, To: (index+1)*wire.Slots/s.Primaries - 1}
}

func (s Shape) nodes() int { return s.Primaries*(1+s.Replicas) + s.Spares }

// parts returns the roles of the nodes, for targets that are given their topology.
func (s Shape) parts() []target.Part {
	all := make([]target.Part, s.nodes())
	for i := range s.nodes() - s.Spares {
		if i < s.Primaries {
			all[i].Slots = []wire.SlotRange{s.Slots(i)}
		} else {
			all[i].ReplicaOf = target.Name(i % s.Primaries)
		}
	}
	return all
}

// formingLimit limits the forming of a cluster. Redis waits for seconds before it serves clients and before the first
// snapshot, even on a fast machine.
const formingLimit = 90 * time.Second

// StartCluster starts the nodes of a target and forms a cluster, as an administrator would. It refuses a cluster that
// existed before.
func StartCluster(ctx context.Context, spec string, shape Shape) (_ *Server, err error) {
	nodeTimeout := strconv.FormatInt(shape.NodeTimeout.Milliseconds(), 10)
	options := target.Merge(map[string]string{target.NodeTimeoutOption: nodeTimeout}, shape.Options)
	s, err := launch(ctx, spec, target.Topology{Nodes: shape.nodes(), Parts: shape.parts(), Options: options})
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, s.Close())
		}
	}()
	if target.IsExisting(s.Cluster) {
		return nil, fmt.Errorf("%s is already running: this measurement must start its own cluster", s.Spec)
	}
	ctx, cancel := context.WithTimeout(ctx, formingLimit)
	defer cancel()
	if err := s.form(ctx, shape); err != nil {
		return nil, fmt.Errorf("forming a cluster of %d nodes of %s: %w", s.Nodes, s.Spec, err)
	}
	return s, nil
}

// form sets epochs and slots, introduces the nodes, and assigns replicas. Then it waits until all nodes are ready.
func (s *Server) form(ctx context.Context, shape Shape) error {
	isReady := func(ctx context.Context, addr string) error { return s.isReady(ctx, addr, shape) }
	if target.IsGiven(s.Cluster) {
		return s.Until(ctx, isReady)
	}
	for i, addr := range s.Addrs {
		// makes the first snapshot start at once; servers that do not know the option refuse it
		_, _ = target.Ask(ctx, addr, "CONFIG", "SET", "repl-diskless-sync-delay", "0")
		if err := Do(ctx, addr, "CLUSTER", "SET-CONFIG-EPOCH", strconv.Itoa(i+1)); err != nil {
			return err
		}
		if i < shape.Primaries {
			if err := Do(ctx, addr, addSlots(shape.Slots(i))...); err != nil {
				return err
			}
		}
	}
	for i, node := range s.Cluster.Nodes() {
		for _, other := range s.Cluster.Nodes()[:i] {
			if err := Do(ctx, node.Addr(), meet(other)...); err != nil {
				return err
			}
		}
	}
	if err := s.Until(ctx, s.knowsAll); err != nil {
		return err
	}
	for i, addr := range s.Addrs[shape.Primaries : s.Nodes-shape.Spares] {
		id, err := Text(ctx, s.Addrs[i%shape.Primaries], "CLUSTER", "MYID")
		if err != nil {
			return err
		}
		if err := Do(ctx, addr, "CLUSTER", "REPLICATE", id); err != nil {
			return err
		}
	}
	return s.Until(ctx, isReady)
}

// addSlots returns the ADDSLOTS command, which every version knows.
func addSlots(r wire.SlotRange) []string {
	args := []string{"CLUSTER", "ADDSLOTS"}
	for slot := r.From; slot <= r.To; slot++ {
		args = append(args, strconv.Itoa(slot))
	}
	return args
}

func meet(n target.Node) []string {
	host, port, _ := SplitAddr(n.Addr())
	args := []string{"CLUSTER", "MEET", host, strconv.Itoa(port)}
	if n.BusPort() != port+target.BusPortOffset {
		args = append(args, strconv.Itoa(n.BusPort()))
	}
	return args
}

// knowsAll returns an error unless a node knows all others.
func (s *Server) knowsAll(ctx context.Context, addr string) error {
	text, err := Text(ctx, addr, "CLUSTER", "NODES")
	if err != nil {
		return err
	}
	lines, err := wire.Lenient.Nodes(text)
	if err != nil {
		return err
	}
	known := 0
	for _, l := range lines {
		if !l.HasFlag("handshake") {
			known++
		}
	}
	if known != s.Nodes {
		return fmt.Errorf("%s knows %d nodes of %d", addr, known, s.Nodes)
	}
	return nil
}

// isReady returns why a node is not ready.
func (s *Server) isReady(ctx context.Context, addr string, shape Shape) error {
	info, err := Info(ctx, addr, "CLUSTER", "INFO")
	if err != nil {
		return err
	}
	if info["cluster_state"] != "ok" || info["cluster_size"] != strconv.Itoa(shape.Primaries) {
		return fmt.Errorf("%s has cluster_state %q and cluster_size %q", addr, info["cluster_state"],
			info["cluster_size"])
	}
	replication, err := Info(ctx, addr, "INFO", "replication")
	if err != nil {
		return err
	}
	if replication["role"] == "slave" && replication["master_link_status"] != "up" {
		return fmt.Errorf("the replica %s has no link to its primary", addr)
	}
	if n := replication["connected_slaves"]; replication["role"] == "master" && n != strconv.Itoa(shape.Replicas) {
		return fmt.Errorf("the primary %s has %s replicas of %d", addr, n, shape.Replicas)
	}
	return nil
}
