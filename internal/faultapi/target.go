package faultapi

import (
	"context"
	"errors"
	"fmt"
	"slices"

	linkfaults "github.com/clusterspec/clusterspec/compose/faults"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/internal/forming"
	"github.com/clusterspec/clusterspec/reference"
)

// targetServers is a cluster of any target, with a proxy in its links if the target allows that.
type targetServers struct {
	target   target.Target
	topology target.Topology

	cluster target.Cluster // nil before the first start, and after one that has failed
	proxy   *linkfaults.Proxy
	noProxy error // why there is none
}

// newTargetServers gives the nodes the names, roles and slots that those of the reference would have.
func newTargetServers(t target.Target, o reference.Options) *targetServers {
	topology := target.Topology{Nodes: o.Primaries * (1 + o.Replicas), Options: o.Config}
	firstSlot := func(shard int) int { return (shard*wire.Slots + o.Primaries/2) / o.Primaries }
	for i := range topology.Nodes {
		part := target.Part{ReplicaOf: nameOf(i%o.Primaries, o.Primaries)}
		if i < o.Primaries {
			part = target.Part{Slots: []wire.SlotRange{{From: firstSlot(i), To: firstSlot(i+1) - 1}}}
		}
		topology.Names, topology.Parts = append(topology.Names, nameOf(i, o.Primaries)), append(topology.Parts, part)
	}
	return &targetServers{target: t, topology: topology}
}

// renew replaces the nodes by new ones, which is the only way to undo everything on any server.
func (c *targetServers) renew(ctx context.Context) error {
	if err := c.Close(); err != nil {
		return err
	}
	started, err := c.start(ctx)
	if err != nil {
		return fmt.Errorf("starting %s: %w", c.target.Spec(), err)
	}
	c.cluster = started
	if err := forming.Form(ctx, started, c.topology.Parts); err != nil {
		return fmt.Errorf("forming a cluster of %s: %w", c.target.Spec(), err)
	}
	return nil
}

func (c *targetServers) start(ctx context.Context) (target.Cluster, error) {
	if c.noProxy != nil {
		return c.target.Start(ctx, c.topology)
	}
	proxy, proxied := linkfaults.New(), c.topology
	proxied.Front = proxy
	started, err := c.target.Start(ctx, proxied)
	if err == nil {
		c.proxy = proxy
		return started, nil
	}
	proxy.Close()
	if unavailable := (*target.Unavailable)(nil); errors.As(err, &unavailable) {
		c.noProxy = errors.New("the links of this target cannot be cut: " + unavailable.Reason)
		return c.start(ctx)
	}
	return nil, err
}

// Nodes implements target.Cluster.
func (c *targetServers) Nodes() []target.Node { return c.cluster.Nodes() }

// Operator returns the operator of the cluster, or nil.
func (c *targetServers) Operator() *target.Operator { return target.OperatorOf(c.cluster) }

// Close implements target.Cluster.
func (c *targetServers) Close() (err error) {
	if c.cluster != nil {
		err = c.cluster.Close()
	}
	if c.proxy != nil {
		err = errors.Join(err, c.proxy.Close())
	}
	c.cluster, c.proxy = nil, nil
	return err
}

func (c *targetServers) partition(apart []int) error {
	if c.proxy == nil {
		return c.noProxy
	}
	var one, other []string
	for i, name := range c.topology.Names {
		if slices.Contains(apart, i) {
			one = append(one, name)
		} else {
			other = append(other, name)
		}
	}
	c.proxy.Change(func(r *linkfaults.Rules) { r.Cut(one, other) })
	return nil
}

func (c *targetServers) heal() {
	if c.proxy != nil {
		c.proxy.Change((*linkfaults.Rules).Heal)
	}
}
