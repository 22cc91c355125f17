package cluster

import (
	"context"
	"fmt"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// Premises are the parts of Redis's design on which checks rest, by the names of their abilities. A server can be
// correct for its clients without them.
const (
	NodesConf    = "nodes-conf"
	ConfigEpochs = "epochs"
	RedisBus     = "redis-bus"
	Elections    = "elections"
	KeyCounts    = "key-counts"
)

// Has reports whether a premise holds for the cluster's server.
func (c *Cluster) Has(premise string) bool { return c.Missing[premise] == "" }

// Reading says how to read the topology commands. Only a peer of Redis has to write them exactly as Redis does.
func (c *Cluster) Reading() wire.Reading {
	if c.Has(RedisBus) {
		return wire.Strict
	}
	return wire.Lenient
}

// flushUncounted empties a cluster whose DBSIZE does not show whether keys are left.
func (c *Cluster) flushUncounted(ctx context.Context) error {
	for _, m := range c.Members[:max(1, c.Shape.Primaries)] {
		if err := m.ExpectOK(ctx, "FLUSHALL"); err != nil {
			return err
		}
	}
	return c.await(ctx, c.listsNoKeys)
}

func (c *Cluster) listsNoKeys(ctx context.Context) error {
	for _, m := range c.Members {
		reply, err := m.Ask(ctx, "KEYS", "*")
		if err != nil {
			return err
		}
		if reply.Kind == wire.Array && len(reply.Items) > 0 {
			return fmt.Errorf("%s holds %d keys", m.Name, len(reply.Items))
		}
	}
	return nil
}
