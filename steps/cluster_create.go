package steps

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/clusterspec/clusterspec/compose/faults"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// create starts nodes, or finds existing ones, and forms the cluster.
func (p *pool) create(ctx context.Context, s catalogue.Shape) (*cluster, error) {
	kit, err := p.ownKit(s)
	if err != nil {
		return nil, err
	}
	ctx = secure.With(secure.With(ctx, secure.Of(p.target)), kit)
	start := p.start
	if p.exists {
		start = p.find
	}
	started, err := start(ctx, s)
	if err != nil {
		return nil, errors.Join(err, kit.Close())
	}
	c, err := p.build(ctx, started, s)
	if err != nil {
		return nil, errors.Join(err, started.Close(), kit.Close())
	}
	c.ownKit = kit
	return c, nil
}

// ownKit makes certificates and a password for a cluster that must be secured, unless the target secures all clusters.
// It returns nil if none are needed.
func (p *pool) ownKit(s catalogue.Shape) (*secure.Kit, error) {
	all := secure.Means{TLS: true, Auth: true}
	if of := secure.Of(p.target); !s.Secured || of != nil && of.Means == all {
		return nil, nil
	}
	return secure.NewKit(all)
}

// securedTarget wraps the target with the TLS and password settings in ctx.
func (p *pool) securedTarget(ctx context.Context) target.Target {
	if kit := secure.In(ctx); kit != nil {
		return kit.Target(secure.Bare(p.target))
	}
	return p.target
}

// start starts the nodes of a shape.
func (p *pool) start(ctx context.Context, s catalogue.Shape) (target.Cluster, error) {
	topology := target.Topology{
		Nodes: s.Nodes(), Parts: s.Parts(), Options: nodeOptions(p.nodeTimeout),
		Neighbours: s.Neighbours, OwnDisks: s.OwnDisks, BusElsewhere: s.BusElsewhere,
	}
	if s.AppendOnly {
		topology.Options = mergeOptions(topology.Options, appendOnly)
	}
	if !s.Proxied {
		return startNodes(ctx, p.securedTarget(ctx), topology)
	}
	proxy := faults.Secured(secure.In(ctx).Peer())
	topology.Names, topology.Front = s.Names(), proxy
	started, err := startNodes(ctx, p.securedTarget(ctx), topology)
	if err == nil {
		err = checkAnnouncesProxy(ctx, started)
	}
	if err != nil {
		return nil, errors.Join(err, proxy.Close())
	}
	return &proxied{started, proxy}, nil
}

// proxied is a cluster with a proxy in front of its nodes.
type proxied struct {
	target.Cluster
	proxy *faults.Proxy
}

// Close stops the nodes and then the proxy.
func (p *proxied) Close() error { return errors.Join(p.Cluster.Close(), p.proxy.Close()) }

// Given implements target.Given.
func (p *proxied) Given() bool { return target.IsGiven(p.Cluster) }

// checkAnnouncesProxy checks that the nodes announce the proxy's ports. Servers without the cluster-announce options
// would bypass the proxy. It closes the cluster if they do not.
func checkAnnouncesProxy(ctx context.Context, started target.Cluster) error {
	for _, n := range started.Nodes() {
		reply, err := target.Ask(ctx, n.Addr(), "CLUSTER", "NODES")
		if err != nil {
			return errors.Join(err, started.Close())
		}
		lines, err := wire.ParseNodes(reply.Text)
		_, port, _ := net.SplitHostPort(n.Addr())
		if err != nil || len(lines) != 1 || itoa(lines[0].Port) != port || lines[0].BusPort != n.BusPort() {
			reason := fmt.Sprintf(
				"the proxy needs the node to announce the ports %s and %d, but CLUSTER NODES says %q",
				port, n.BusPort(), reply.Text)
			return errors.Join(&target.Unavailable{Reason: reason}, started.Close())
		}
	}
	return nil
}

// find returns the nodes of a running cluster. It discovers them only once, since after a reset they no longer know
// each other.
func (p *pool) find(ctx context.Context, _ catalogue.Shape) (target.Cluster, error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.found == nil {
		found, err := startNodes(ctx, p.target, target.Topology{Nodes: 1})
		if err != nil {
			return nil, err
		}
		p.found = found
	}
	return keptOpen{p.found}, nil
}

// keptOpen is a cluster that outlives its scenarios.
type keptOpen struct{ target.Cluster }

// Close does nothing.
func (keptOpen) Close() error { return nil }

// build forms a cluster of the shape from running nodes.
func (p *pool) build(ctx context.Context, started target.Cluster, s catalogue.Shape) (*cluster, error) {
	if p.exists && !p.destructive {
		return adopt(ctx, started, s)
	}
	if p.exists {
		if err := reset(ctx, started, p.nodeTimeout); err != nil {
			return nil, err
		}
	}
	c, err := newCluster(ctx, started, s)
	if err != nil {
		return nil, err
	}
	var forming *recorder
	if p.records {
		forming = &recorder{}
		forming.followForming(c)
	}
	if err := c.disableSyncDelay(ctx); err != nil || s.Strangers > 1 {
		return c, err
	}
	if s.Strangers == 1 {
		c.formedConfig = c.singleNodeConfig(ctx)
		return c, nil
	}
	ctx, cancel := context.WithTimeout(ctx, p.formLimit)
	defer cancel()
	if err := c.form(ctx); isMissingCommand(err) {
		return nil, err
	} else if err != nil {
		return nil, &formError{err, c.logTails(), forming.failedForming(c)}
	}
	return c, nil
}

// startNodes starts the nodes of a target. Another process may take a port at the wrong moment, so a start that fails
// early is tried again.
func startNodes(ctx context.Context, t target.Target, topology target.Topology) (target.Cluster, error) {
	const soon = 30 * time.Second
	began := time.Now()
	started, err := t.Start(ctx, topology)
	var unavailable *target.Unavailable
	if err != nil && !errors.As(err, &unavailable) && time.Since(began) < soon {
		started, err = t.Start(ctx, topology)
	}
	if err != nil {
		return nil, &startError{err}
	}
	return started, nil
}
