package rig

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/internal/forming"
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
	if err := forming.Form(ctx, s.Cluster, shape.parts()); err != nil {
		return nil, fmt.Errorf("forming a cluster of %d nodes of %s: %w", s.Nodes, s.Spec, err)
	}
	return s, nil
}
