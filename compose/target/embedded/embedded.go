// Package embedded runs the reference cluster as the target `reference`: complete nodes in this process, with real
// ports, files and protocols. It is the only package of the harness that imports the reference.
package embedded

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/syserr"
	"github.com/clusterspec/clusterspec/reference"
)

// startTries is how often a cluster is started on other ports if some are taken.
const startTries = 10

// Spec is the text form of the target.
const Spec = "reference"

// Target is the reference cluster.
type Target struct {
	spec     string
	settings map[string]string // options of all nodes
}

// New makes the target.
func New() *Target { return &Target{spec: Spec} }

// With makes the target with settings for its nodes: OPTION=VALUE, separated by spaces.
func With(spec, settings string) (*Target, error) {
	t := &Target{spec: spec, settings: map[string]string{}}
	for _, setting := range strings.Fields(settings) {
		name, value, is := strings.Cut(setting, "=")
		if !is || name == "" {
			return nil, fmt.Errorf("target %q: %s is not OPTION=VALUE", spec, setting)
		}
		t.settings[name] = value
	}
	if len(t.settings) == 0 {
		return nil, fmt.Errorf("target %q: expected OPTION=VALUE after the colon", spec)
	}
	return t, nil
}

// Spec implements target.Target.
func (t *Target) Spec() string { return t.spec }

// Kind implements target.Target.
func (t *Target) Kind() string { return "reference" }

// Describe implements target.Describer.
func (t *Target) Describe(ctx context.Context) (target.Description, error) {
	return target.DescribeByStarting(ctx, t)
}

// Start implements target.Target.
func (t *Target) Start(ctx context.Context, topology target.Topology) (_ target.Cluster, err error) {
	dir, err := target.ScratchDir(topology.Dir)
	if err != nil {
		return nil, err
	}
	c := &Cluster{dir: dir}
	defer func() {
		if err != nil {
			err = errors.Join(err, c.Close())
		}
	}()
	topology.Options = target.Merge(map[string]string{target.DebugOption: "yes"}, topology.Options, t.settings)
	announced, err := c.start(ctx, topology)
	if err != nil {
		return nil, err
	}
	for i, inner := range c.cluster.Nodes() {
		n := &Node{name: topology.Name(i), inner: inner, addr: inner.Addr(), busPort: inner.BusPort()}
		if len(announced) > 0 {
			n.addr, n.busPort = net.JoinHostPort("127.0.0.1", strconv.Itoa(announced[i])),
				target.FrontBusPort(topology.Front, announced[i])
		}
		c.nodes = append(c.nodes, n)
		if err := n.awaitReady(ctx); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// start starts the nodes on reserved ports, and returns the ports that their fronts announce. Reservations do not keep
// other programs away, so it replaces ports that one of them took.
func (c *Cluster) start(ctx context.Context, topology target.Topology) (announced []int, err error) {
	for try := 1; ; try++ {
		var numbers, buses []int
		announced = nil
		for i := range topology.Nodes {
			port, err := target.ReservePort()
			if err != nil {
				return nil, err
			}
			c.ports = append(c.ports, port)
			if topology.BusElsewhere {
				if err := port.MoveBus(); err != nil {
					return nil, err
				}
			}
			numbers, buses = append(numbers, port.Number), append(buses, port.Bus())
			if topology.Front == nil {
				continue
			}
			front, err := topology.Front.Announce(topology.Name(i), port.Addr(), port.Bus())
			if err != nil {
				return nil, err
			}
			announced = append(announced, front)
		}
		dir := c.dir
		if topology.OwnDisks {
			if dir, err = c.mountDisks(numbers); err != nil {
				return nil, err
			}
		}
		c.cluster, err = reference.Start(ctx, reference.Options{
			TLS: topology.Options[target.TLSOption] == "yes", Nodes: topology.Nodes, Ports: numbers, BusPorts: buses,
			AnnouncePorts: announced, AnnounceBusOffset: target.FrontBusPort(topology.Front, 0),
			Dir: dir, Config: target.Merge(target.NodeOptions(), topology.Options), ConfigFile: target.ConfigFile,
		})
		if try == startTries || !errors.Is(err, syscall.EADDRINUSE) {
			return announced, err
		}
		if err := errors.Join(c.disks.Close(), c.releasePorts()); err != nil {
			return nil, err
		}
	}
}

// mountDisks mounts a disk over the folder of every node, which is named after its port, and returns the path of the
// folders.
func (c *Cluster) mountDisks(ports []int) (dir string, err error) {
	var dirs []string
	for _, port := range ports {
		dirs = append(dirs, filepath.Join(c.dir, strconv.Itoa(port)))
		if err := os.MkdirAll(dirs[len(dirs)-1], 0o755); err != nil {
			return "", err
		}
	}
	if c.disks, err = target.NewDisks(dirs); err != nil {
		return "", err
	}
	return c.disks.Path(c.dir), nil
}

// Cluster is a set of reference nodes in this process.
type Cluster struct {
	dir     string
	ports   []*target.Port
	cluster *reference.Cluster
	disks   *target.Disks // nil if the nodes have none of their own
	nodes   []*Node
	once    sync.Once
}

// Nodes implements target.Cluster.
func (c *Cluster) Nodes() []target.Node { return target.NodesOf(c.nodes) }

// Close implements target.Cluster.
func (c *Cluster) Close() (err error) {
	c.once.Do(func() {
		if c.cluster != nil {
			err = c.cluster.Close()
		}
		err = errors.Join(err, c.releasePorts(), c.disks.Close(), os.RemoveAll(c.dir))
	})
	return err
}

func (c *Cluster) releasePorts() (err error) {
	for _, port := range c.ports {
		err = errors.Join(err, port.Release())
	}
	c.ports = nil
	return err
}

// Node is one reference node. It implements all abilities.
type Node struct {
	name    string
	addr    string // its own address, or that of its front
	busPort int
	inner   *reference.Node
	down    atomic.Bool // killed or stopped
}

var (
	_ target.AbleNode   = (*Node)(nil)
	_ target.FileEditor = (*Node)(nil)
)

// Name implements target.Node.
func (n *Node) Name() string { return n.name }

// Addr implements target.Node.
func (n *Node) Addr() string { return n.addr }

// BusPort implements target.Node.
func (n *Node) BusPort() int { return n.busPort }

// Kill implements target.Killer. What is not on disk is lost. It does nothing if the node is down.
func (n *Node) Kill(context.Context) error {
	n.inner.Kill()
	n.down.Store(true)
	return nil
}

// Stop implements target.Stopper. It does nothing if the node is down.
func (n *Node) Stop(ctx context.Context) error {
	n.down.Store(true)
	return n.inner.Stop(ctx)
}

// Restart implements target.Restarter.
func (n *Node) Restart(ctx context.Context) error {
	if err := n.inner.Stop(ctx); err != nil {
		return fmt.Errorf("stopping node %s: %w", n.name, err)
	}
	if err := os.MkdirAll(n.inner.Dir(), 0o755); err != nil { // it may have been wiped
		return fmt.Errorf("node %s: %w", n.name, err)
	}
	if err := n.inner.Start(); err != nil {
		n.down.Store(true)
		if errors.Is(err, syscall.EADDRINUSE) {
			return err
		}
		return &target.EndedError{What: "node", How: err.Error()}
	}
	n.down.Store(false)
	return n.awaitReady(ctx)
}

// Pause implements target.Pauser by stopping the node's event loop.
func (n *Node) Pause(context.Context) error {
	n.inner.Pause()
	return nil
}

// Resume implements target.Pauser.
func (n *Node) Resume(context.Context) error {
	n.inner.Resume()
	return nil
}

// Wipe implements target.Wiper.
func (n *Node) Wipe(context.Context) error { return os.RemoveAll(n.inner.Dir()) }

// FillDisk implements target.DiskFiller.
func (n *Node) FillDisk(context.Context) error { return target.FillDisk(n.inner.Dir()) }

// FreeDisk implements target.DiskFiller.
func (n *Node) FreeDisk(context.Context) error { return target.FreeDisk(n.inner.Dir()) }

// Log implements target.LogReader: the log of all starts.
func (n *Node) Log() (string, error) { return n.inner.Log(), nil }

// NodesConf implements target.ConfReader.
func (n *Node) NodesConf() (string, error) {
	text, err := n.ReadFile(nodesConf())
	return string(text), err
}

// WriteNodesConf implements target.ConfWriter.
func (n *Node) WriteNodesConf(text string) error { return n.WriteFile(nodesConf(), []byte(text)) }

// ReadFile implements target.FileEditor. On Windows it waits while the node is replacing the file.
func (n *Node) ReadFile(name string) ([]byte, error) {
	const patience, interval = 2 * time.Second, time.Millisecond
	for deadline := time.Now().Add(patience); ; time.Sleep(interval) {
		content, err := os.ReadFile(filepath.Join(n.inner.Dir(), name))
		if !syserr.FileInUse(err) || time.Now().After(deadline) {
			return content, err
		}
	}
}

// WriteFile implements target.FileEditor.
func (n *Node) WriteFile(name string, content []byte) error {
	if !n.down.Load() && name != target.UsersFile {
		return fmt.Errorf("node %s is running and would overwrite its %s", n.name, name)
	}
	return os.WriteFile(filepath.Join(n.inner.Dir(), name), content, 0o644)
}

func nodesConf() string { return target.NodeOptions()["cluster-config-file"] }

func (n *Node) awaitReady(ctx context.Context) error {
	noOneElseCouldEndIt := func() error { return nil }
	if err := target.AwaitPong(ctx, n.inner.Addr(), noOneElseCouldEndIt); err != nil {
		return fmt.Errorf("node %s did not start: %w\n%s", n.name, err, target.LogEnds(n.inner.Log()))
	}
	return nil
}
