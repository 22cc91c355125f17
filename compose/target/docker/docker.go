// Package docker runs container images as targets: `docker:redis:7.4`, `docker:valkey/valkey:8`, or `docker:packed` for
// the redis-server of this machine in an image, which needs no registry. Environment variables and then options of the
// server may follow the name: `docker:bitnami/redis ALLOW_EMPTY_PASSWORD=yes --io-threads 4`.
//
// An image must run a server that takes redis-server's arguments. They replace the arguments of its CMD, and its
// ENTRYPOINT is kept. The server's files are in a folder created for it, in the image's working directory.
//
// Cluster nodes announce one address to everybody, so it has to work for the other nodes and for clients on this
// machine: it is 127.0.0.1. If the engine runs on this machine, the nodes are in the host's network, like local
// processes (host.go), and many share a container (shared.go). Otherwise, as on Docker Desktop, all containers of a
// cluster share the network namespace of a holder container, which publishes every client and bus port under its own
// number on 127.0.0.1. The same addresses then work inside the namespace and outside. The holder runs a server like the
// others, but is not part of the cluster and is never killed.
//
// If the engine publishes ports through a proxy process, the client port of a dead node accepts connections and closes
// them at once.
package docker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/shell"
)

// packedName in place of an image means the redis-server of this machine.
const packedName = "packed"

// Target starts nodes of one image.
type Target struct {
	spec      string
	image     string            // as the user wrote it
	variables map[string]string // for the environment of its containers
	options   map[string]string // for its servers
	env       target.Env

	mutex            sync.Mutex // guards the fields below, which are set by the first caller that needs them
	engine           *engine
	found            *image
	host             *host
	anchor           anchor
	sharedContainers sharedContainers
	publish          bool          // use published ports even if the host's network would work; for tests
	hostLimit        time.Duration // replaces hostLimit unless it is 0; for tests
}

// New makes the target of an image. The part of spec after "docker:" is its name, any number of NAME=VALUE, and any
// number of --option value.
func New(spec, image string, env target.Env) (*Target, error) {
	words, err := shell.Split(image)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", spec, err)
	}
	if len(words) == 0 || words[0] == "" || strings.ContainsAny(words[0], "= \t") {
		return nil, fmt.Errorf("%s: expected an image name, such as docker:redis:7.4 or docker:%s", spec, packedName)
	}
	variables, options, err := parseSettings(words[1:])
	if err != nil {
		return nil, fmt.Errorf("%s: %w", spec, err)
	}
	env.PullTimeout = cmp.Or(env.PullTimeout, target.DefaultPullTimeout)
	return &Target{spec: spec, image: words[0], variables: variables, options: options, env: env}, nil
}

// Spec implements target.Target.
func (t *Target) Spec() string { return t.spec }

// Kind implements target.Target.
func (t *Target) Kind() string { return "docker" }

// Probe implements target.Prober: it needs an engine and the image, which it may have to pull.
func (t *Target) Probe(ctx context.Context) error {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return t.prepare(ctx)
}

// prepare connects to the engine, finds the image, and removes containers that crashed runs have left. It keeps the
// connection, since opening one takes longer than starting a container.
func (t *Target) prepare(ctx context.Context) (err error) {
	if t.engine == nil {
		e, err := connect(ctx)
		if err != nil {
			return err
		}
		if err := e.removeLeftovers(ctx); err != nil {
			return errors.Join(err, e.close())
		}
		t.engine = e
	}
	if t.found == nil {
		if t.found, err = t.findImage(ctx, t.engine); err != nil {
			return err
		}
		t.found.variables, t.found.options = t.variables, t.options
	}
	return nil
}

// Describe implements target.Describer.
func (t *Target) Describe(ctx context.Context) (target.Description, error) {
	d, err := target.DescribeByStarting(ctx, t)
	if err == nil {
		d.Digest = t.found.digest
	}
	return d, err
}

// Start implements target.Target.
func (t *Target) Start(ctx context.Context, topology target.Topology) (target.Cluster, error) {
	h, err := t.tryHost(plain(ctx))
	if err == nil && topology.MeetsNeighbours() {
		err = h.unreachable
	}
	if err != nil {
		return nil, errors.Join(err, removeDir(topology.Dir))
	}
	if h.unreachable != nil || t.publish && !topology.MeetsNeighbours() {
		h = nil
	}
	if h != nil {
		c, err := t.startShared(ctx, h, topology)
		if err == nil {
			return c, nil
		}
		if !errors.Is(err, errNotShared) {
			return nil, errors.Join(err, removeDir(topology.Dir))
		}
	}
	if topology.BusElsewhere && h == nil {
		reason := "containers only publish the default bus port, the client port plus 10000"
		return nil, errors.Join(&target.Unavailable{Reason: reason}, removeDir(topology.Dir))
	}
	c, err := t.startContainers(ctx, h, topology)
	if err != nil {
		return nil, err
	}
	return c, nil
}

// startContainers starts a cluster with one container per node.
func (t *Target) startContainers(ctx context.Context, h *host, topology target.Topology) (*Cluster, error) {
	if h == nil {
		return t.startIn(ctx, nil, nil, topology)
	}
	if err := t.anchor.join(plain(ctx), t, h); err != nil {
		return nil, errors.Join(err, removeDir(topology.Dir))
	}
	return t.startIn(ctx, h, &t.anchor, topology)
}

// startIn starts a cluster in the host's network, through the anchor if there is one. If host is nil, the cluster gets
// a network of its own.
func (t *Target) startIn(ctx context.Context, h *host, a *anchor, topology target.Topology) (_ *Cluster, err error) {
	c := &Cluster{engine: t.engine, image: t.found, dir: topology.Dir, files: topology.Files, host: h, anchor: a,
		ownDisks: topology.OwnDisks}
	defer func() {
		if err != nil {
			err = errors.Join(err, c.Close())
		}
	}()
	if c.sharesFiles() {
		if c.dir, err = target.ScratchDir(c.dir); err != nil {
			return nil, err
		}
	}
	if err := c.start(ctx, topology); err != nil {
		return nil, err
	}
	return c, nil
}

// plain returns a context for servers that are not part of a secured cluster and have none of its options.
func plain(ctx context.Context) context.Context { return access.With(ctx, access.Access{}) }

func removeDir(dir string) error {
	if dir == "" {
		return nil
	}
	return os.RemoveAll(dir)
}

// findImage pulls the image if it is not there. It never uses another one instead.
func (t *Target) findImage(ctx context.Context, e *engine) (*image, error) {
	if t.image == packedName {
		return e.buildPacked(ctx)
	}
	return e.imageOrPull(ctx, t.image, t.env.PullTimeout)
}

// Cluster is a set of containers that share a network.
type Cluster struct {
	engine   *engine
	image    *image
	dir      string
	files    string         // a folder of this machine that the nodes read; empty: none
	host     *host          // nil: the containers have a network of their own
	anchor   *anchor        // whose network the nodes share; nil if they are in the host's network themselves
	ownDisks bool           // each node has a disk of its own
	ports    []*target.Port // of the holder, if there is one, then of each node
	holder   *Node
	nodes    []*Node
	once     sync.Once
}

// Nodes implements target.Cluster.
func (c *Cluster) Nodes() []target.Node { return target.NodesOf(c.nodes) }

// Close implements target.Cluster.
func (c *Cluster) Close() (err error) {
	c.once.Do(func() {
		err = errors.Join(c.emptyFolders(), c.removeContainers(), c.releasePorts(), removeDir(c.dir))
		if c.anchor != nil {
			err = errors.Join(err, c.anchor.leave())
		}
	})
	return err
}

// start starts the containers. If another program has taken a port, it tries again on others. It also tries
// again if the server asks for the waiver of package busguard.
func (c *Cluster) start(ctx context.Context, topology target.Topology) error {
	const tries = 5
	for try := 1; ; try++ {
		knewWaiver := c.image.needsWaiver.Load()
		err := c.startOnce(ctx, topology)
		if err == nil || try == tries {
			return err
		}
		if lackedWaiver := !knewWaiver && c.image.learnWaiver(err); !lackedWaiver && !isPortTaken(err) {
			return err
		}
		if err := c.removeContainers(); err != nil {
			return err // Close tries again: it finds the containers by their label
		}
		if err := c.releasePorts(); err != nil {
			return err
		}
	}
}

// startOnce reserves ports, starts the holder if one is needed, and then all nodes at the same time.
func (c *Cluster) startOnce(ctx context.Context, topology target.Topology) error {
	if err := c.reservePorts(topology.Nodes); err != nil {
		return err
	}
	options := target.Merge(target.NodeOptions(), map[string]string{
		"bind":                   c.bind(),
		"cluster-announce-ip":    "127.0.0.1",
		target.NodeTimeoutOption: target.DefaultNodeTimeoutMillis,
	})
	c.holder, c.nodes = nil, nil
	if c.hasHolder() {
		c.holder = newNode(c, "holder", c.ports[0], c.image.nodeOptions(c.host, options, nil))
		if err := c.startHolder(plain(ctx)); err != nil {
			return err
		}
	}
	if err := c.allowDebug(plain(ctx), options); err != nil {
		return err
	}
	options = c.image.nodeOptions(c.host, options, topology.Options)
	for i, port := range c.ports[len(c.ports)-topology.Nodes:] {
		n := newNode(c, topology.Name(i), port, options)
		if topology.BusElsewhere {
			if err := port.MoveBus(); err != nil {
				return err
			}
			n.options[target.BusPortOption] = strconv.Itoa(port.Bus())
		}
		if err := n.announce(topology.Front); err != nil {
			return err
		}
		c.nodes = append(c.nodes, n)
	}
	return target.AtOnce(c.nodes, func(n *Node) error { return n.create(ctx) })
}

// hasHolder reports whether the nodes need a holder, for its network or its disks.
func (c *Cluster) hasHolder() bool { return c.host == nil || c.ownDisks }

func (c *Cluster) reservePorts(nodes int) error {
	if c.hasHolder() {
		nodes++
	}
	for range nodes {
		port, err := target.ReservePort()
		if err != nil {
			return err
		}
		c.ports = append(c.ports, port)
	}
	return nil
}

// bind is the listen address: in a network namespace of their own, nodes must accept connections from the engine.
func (c *Cluster) bind() string {
	if c.host != nil {
		return "127.0.0.1"
	}
	return "0.0.0.0"
}

func (c *Cluster) startHolder(ctx context.Context) error {
	err := c.holder.create(ctx)
	if c.host == nil && errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf(
			"%w\n"+
				"(the container is running but unreachable; if clusterspec runs in a container too, use --network "+
				"host)", err)
	}
	return err
}

// isPortTaken recognizes the errors of engines that cannot publish a port, and of servers that cannot listen on one.
func isPortTaken(err error) bool {
	said := strings.ToLower(err.Error())
	return strings.Contains(said, "port is already allocated") || strings.Contains(said, "address already in use")
}

// allowDebug adds the option that allows DEBUG if the server's version needs it. It asks a running node for the
// version.
func (c *Cluster) allowDebug(ctx context.Context, options map[string]string) (err error) {
	known := c.host != nil && c.host.knowsDebug
	if c.host == nil {
		known, err = c.holder.knowsDebug(ctx)
	}
	if known {
		options[target.DebugOption] = "yes"
	}
	return err
}

func (n *Node) knowsDebug(ctx context.Context) (bool, error) {
	reply, err := target.Ask(ctx, n.port.Addr(), "CONFIG", "GET", target.DebugOption)
	_, known := reply.Get(target.DebugOption)
	return known, err
}

// removeContainers finds the containers by their label, including those whose creation was interrupted.
func (c *Cluster) removeContainers() error {
	if len(c.ports) == 0 {
		return nil
	}
	return c.engine.removeOwned(c.owner())
}

// owner is the value of ownerLabel on the cluster's containers.
func (c *Cluster) owner() string { return owner(c.ports[0].Number) }

func (c *Cluster) releasePorts() (err error) {
	for _, port := range c.ports {
		err = errors.Join(err, port.Release())
	}
	c.ports = nil
	return err
}
