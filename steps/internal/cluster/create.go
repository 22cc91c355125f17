package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/compose/faults"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// silentStart is how long targets wait for the first answer of a node.
const silentStart = time.Minute

// create starts nodes, or finds existing ones, and forms the cluster.
func (p *Pool) create(ctx context.Context, s catalogue.Shape) (*Cluster, error) {
	kit, err := p.ownKit(s)
	if err != nil {
		return nil, err
	}
	ctx = secure.With(secure.With(ctx, secure.Of(p.Target)), kit)
	ctx = verdict.WithWording(ctx, p.Wording)
	start := p.start
	if p.Exists {
		start = p.find
	}
	began := time.Now()
	started, err := start(ctx, s)
	// No stall keeps a process silent for so long, while a container may wait for its engine.
	if errors.Is(err, context.DeadlineExceeded) && time.Since(began) >= silentStart && p.Target.Kind() == "exec" {
		hang := hung("", "a node hangs while it starts: "+err.Error())
		err = &verdict.BrokenNodes{Err: err, Breakdowns: []error{hang}}
	}
	if err != nil {
		return nil, errors.Join(err, kit.Close())
	}
	c, err := p.build(ctx, started, s)
	if err != nil {
		err = &verdict.BrokenNodes{Err: err, Breakdowns: BreakdownsOf(ctx, started)}
		return nil, errors.Join(err, started.Close(), kit.Close())
	}
	c.ownKit = kit
	return c, nil
}

// ownKit makes certificates and a password for a cluster that must be secured, unless the target secures all clusters.
// It returns nil if none are needed.
func (p *Pool) ownKit(s catalogue.Shape) (*secure.Kit, error) {
	all := secure.Means{TLS: true, Auth: true}
	if of := secure.Of(p.Target); !s.Secured || of != nil && of.Means == all {
		return nil, nil
	}
	return secure.NewKit(all)
}

// securedTarget wraps the target with the TLS and password settings in ctx.
func (p *Pool) securedTarget(ctx context.Context) target.Target {
	if kit := secure.In(ctx); kit != nil {
		return kit.Target(secure.Bare(p.Target))
	}
	return p.Target
}

// start starts the nodes of a shape.
func (p *Pool) start(ctx context.Context, s catalogue.Shape) (target.Cluster, error) {
	topology := target.Topology{
		Nodes: s.Nodes(), Parts: s.Parts(), Options: NodeOptions(p.NodeTimeout),
		Neighbours: s.Neighbours, OwnDisks: s.OwnDisks, BusElsewhere: s.BusElsewhere,
	}
	if s.AppendOnly {
		topology.Options = MergeOptions(topology.Options, AppendOnly)
	}
	if s.IOThreads {
		topology.Options = MergeOptions(topology.Options, IOThreads)
	}
	if s.TwoDatabases {
		topology.Options["cluster-databases"] = "2"
	}
	if !s.Proxied {
		return StartNodes(ctx, p.securedTarget(ctx), topology)
	}
	proxy := faults.Secured(secure.In(ctx).Peer())
	topology.Names, topology.Front = s.Names(), proxy
	started, err := StartNodes(ctx, p.securedTarget(ctx), topology)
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

// Operator returns the operator of the cluster, or nil.
func (p *proxied) Operator() *target.Operator { return target.OperatorOf(p.Cluster) }

// checkAnnouncesProxy checks that the nodes announce the proxy's ports. Servers without the cluster-announce options
// would bypass the proxy. It closes the cluster if they do not.
func checkAnnouncesProxy(ctx context.Context, started target.Cluster) error {
	for _, n := range started.Nodes() {
		reply, err := target.Ask(ctx, n.Addr(), "CLUSTER", "NODES")
		if err != nil {
			err = &verdict.BrokenNodes{Err: err, Breakdowns: BreakdownsOf(ctx, started)}
			return errors.Join(err, started.Close())
		}
		lines, err := wire.ParseNodes(reply.Text)
		_, port, _ := net.SplitHostPort(n.Addr())
		if err != nil || len(lines) != 1 || strconv.Itoa(lines[0].Port) != port || lines[0].BusPort != n.BusPort() {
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
func (p *Pool) find(ctx context.Context, _ catalogue.Shape) (target.Cluster, error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.found == nil {
		found, err := StartNodes(ctx, p.Target, target.Topology{Nodes: 1})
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
func (p *Pool) build(ctx context.Context, started target.Cluster, s catalogue.Shape) (*Cluster, error) {
	if p.IsOfOthers() {
		return adopt(ctx, started, s, p.Missing)
	}
	if p.Exists {
		if err := reset(ctx, started, p.NodeTimeout); err != nil {
			return nil, err
		}
	}
	c, err := newCluster(ctx, started, s, p.Missing)
	if err != nil {
		return nil, err
	}
	var forming *Recorder
	if p.Records {
		forming = &Recorder{}
		forming.followForming(c)
	}
	if err := c.disableSyncDelay(ctx); err != nil {
		return nil, c.notFormed(err)
	}
	if s.Strangers > 1 {
		return c, nil
	}
	if s.Strangers == 1 {
		c.formedConfig = c.singleNodeConfig(ctx)
		return c, nil
	}
	ctx, cancel := context.WithTimeout(ctx, p.FormLimit)
	defer cancel()
	c.progress.patience = p.patience(s)
	defer func() { c.progress = formProgress{} }()
	if err := c.form(ctx); verdict.IsMissingCommand(err) {
		return nil, err
	} else if err != nil {
		return nil, &verdict.FormError{Err: err, Logs: c.logTails(), Recording: forming.failedForming(c)}
	}
	return c, nil
}

// notFormed blames the server for an error of a request that prepares its nodes.
func (c *Cluster) notFormed(err error) error {
	return &verdict.FormError{Err: fmt.Errorf("%w: %w", verdict.ErrNotFormed, err), Logs: c.logTails()}
}

// StartNodes starts the nodes of a target. Another process may take a port at the wrong moment, so a start that fails
// early is tried again, unless a node has crashed.
func StartNodes(ctx context.Context, t target.Target, topology target.Topology) (target.Cluster, error) {
	const soon = 30 * time.Second
	began := time.Now()
	started, err := t.Start(ctx, topology)
	var unavailable *target.Unavailable
	if err != nil && !errors.As(err, &unavailable) && crashAtStart(err) == nil && time.Since(began) < soon {
		started, err = t.Start(ctx, topology)
	}
	if crash := crashAtStart(err); crash != nil {
		err = &verdict.BrokenNodes{Err: err, Breakdowns: []error{crash}}
	}
	if err != nil {
		return nil, &verdict.StartError{Err: err}
	}
	return started, nil
}

// NodeOptions returns the options of nodes that the harness starts.
func NodeOptions(nodeTimeout time.Duration) map[string]string {
	return map[string]string{target.NodeTimeoutOption: strconv.FormatInt(nodeTimeout.Milliseconds(), 10)}
}

// MergeOptions returns a copy of options with others added.
func MergeOptions(options, others map[string]string) map[string]string {
	all := maps.Clone(options)
	maps.Copy(all, others)
	return all
}

// AppendOnly is the option of nodes that need an append-only file.
var AppendOnly = map[string]string{"appendonly": "yes"}

// IOThreads is the option of nodes that need several threads for their connections.
var IOThreads = map[string]string{"io-threads": "2"}
