// Package process tests programs on this machine: `redis-server`, or `exec:` and a command line.
//
//	exec:/opt/valkey/bin/valkey-server
//	exec:./my-server --port {port} --data {dir} --node-timeout {timeout}
//	exec:python3 server.py --config {conf}
//
// The program is started once for each node, without a shell, in a folder of its own. docs/running.md describes the
// placeholders.
//
// The program has to
//   - accept redis-server's options, if the command line has no placeholder;
//   - answer PING with PONG once it is ready, in cluster mode, without keys and without knowing other nodes;
//   - print its log;
//   - stay in the foreground, so that signals reach all of its processes.
//
// If it writes nodes.conf to {dir} in Redis's format, the scenarios about that file apply to it. Without {options} and
// {conf}, further options of a scenario are set by CONFIG SET; if the program refuses that, the scenario is
// unsupported.
package process

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
)

// Target starts a program once for each node.
type Target struct {
	spec    string
	command *command

	asking     sync.Once
	needsDebug bool // the program needs an option to allow DEBUG
}

// New makes the target of a command line, the part of spec after "exec:".
func New(spec, line string) (*Target, error) {
	command, err := parseCommand(line)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", spec, err)
	}
	return &Target{spec: spec, command: command}, nil
}

// Spec implements target.Target.
func (t *Target) Spec() string { return t.spec }

// Kind implements target.Target.
func (t *Target) Kind() string { return "exec" }

// Probe implements target.Prober: the program has to exist.
func (t *Target) Probe(context.Context) error {
	_, err := t.program()
	return err
}

// Describe implements target.Describer.
func (t *Target) Describe(ctx context.Context) (target.Description, error) {
	d, err := target.DescribeByStarting(ctx, t)
	if err != nil {
		return d, err
	}
	d.Digest, err = t.Digest()
	return d, err
}

// Digest implements target.Digester by the hash of the program's file. For a script that is its interpreter.
func (t *Target) Digest() (string, error) {
	program, err := t.program()
	if err != nil {
		return "", err
	}
	file, err := os.Open(program)
	if err != nil {
		return "", fmt.Errorf("hashing the program: %w", err)
	}
	defer file.Close()
	hash := sha256.New()
	if _, err := io.Copy(hash, file); err != nil {
		return "", fmt.Errorf("hashing the program: %w", err)
	}
	return fmt.Sprintf("sha256:%x", hash.Sum(nil)), nil
}

// Start implements target.Target.
func (t *Target) Start(ctx context.Context, topology target.Topology) (target.Cluster, error) {
	program, err := t.program()
	if err != nil {
		return nil, err
	}
	if topology.Options[target.TLSOption] == "yes" {
		if err := t.command.securable(); err != nil {
			return nil, err
		}
	}
	if topology.BusElsewhere && !t.command.choosesBus() {
		return nil, &target.Unavailable{Reason: "cannot pass a bus port to the program: use {busport}, {options} or " +
			"{conf} in its command line"}
	}
	options := standardOptions(ctx, program)
	t.asking.Do(func() { t.needsDebug = t.forbidsDebug(ctx, program, options) })
	if t.needsDebug {
		options[target.DebugOption] = "yes"
	}
	return t.start(ctx, program, options, topology)
}

// forbidsDebug starts a node to find out whether a program that is not named like Redis has enable-debug-command.
func (t *Target) forbidsDebug(ctx context.Context, program string, options map[string]string) bool {
	if isRedis(program) || !t.command.takesOptions() {
		return false
	}
	ctx = access.With(ctx, access.Access{})
	c, err := t.start(ctx, program, options, target.Topology{Nodes: 1})
	if err != nil {
		return false // the caller's start fails too, and reports the error
	}
	defer c.Close()
	return target.ForbidsDebug(ctx, c.Nodes()[0])
}

func (t *Target) start(
	ctx context.Context, program string, options map[string]string, topology target.Topology,
) (target.Cluster, error) {
	dir, err := target.ScratchDir(topology.Dir)
	if err != nil {
		return nil, err
	}
	c := &Cluster{dir: dir, host: NewHost()}
	return c.startOrClose(ctx, t.command, program, options, topology)
}

// StartOn starts a program that takes redis-server's arguments on another host, and closes the host with the cluster.
// The topology's folder must exist on both. options are the settings of every node.
func StartOn(
	ctx context.Context, h Host, program []string, options map[string]string, topology target.Topology,
) (target.Cluster, error) {
	command := &command{words: append(program, "{options}"), uses: map[string]bool{"{options}": true}, inImage: true}
	c := &Cluster{dir: topology.Dir, host: h}
	if err := h.MakeFolder(c.dir); err != nil { // the logs are there
		return nil, errors.Join(err, c.Close())
	}
	return c.startOrClose(ctx, command, program[0], target.Merge(target.NodeOptions(), options), topology)
}

// startOrClose starts the nodes of a cluster. If that fails, it closes the cluster.
func (c *Cluster) startOrClose(
	ctx context.Context, command *command, program string, standard map[string]string, topology target.Topology,
) (target.Cluster, error) {
	if err := c.start(ctx, command, program, standard, topology); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

func (c *Cluster) start(
	ctx context.Context, command *command, program string, standard map[string]string, topology target.Topology,
) error {
	for i := range topology.Nodes {
		node, err := newNode(topology.Name(i), c, command, program, target.Merge(standard, topology.Options))
		if err != nil {
			return err
		}
		node.late, node.front = command.late(topology.Options), topology.Front
		node.busElsewhere = topology.BusElsewhere
		c.nodes = append(c.nodes, node)
	}
	if topology.OwnDisks {
		if err := c.mountDisks(); err != nil {
			return err
		}
	}
	start := func(n *Node) error { return n.startAnywhere(ctx) }
	if command.isGiven() {
		if err := c.giveTopology(topology.Parts); err != nil {
			return err
		}
		start = func(n *Node) error { return n.startHere(ctx) }
	}
	err := target.AtOnce(c.nodes, func(n *Node) error {
		if err := start(n); err == nil || !n.learnWaiver() {
			return err
		}
		return n.startHere(ctx)
	})
	if err != nil && !(command.isGiven() && c.startAgain(ctx)) {
		return err
	}
	return nil
}

// startAgain restarts nodes that have exited, and reports whether all are running. Some programs exit if their peers
// are not up yet.
func (c *Cluster) startAgain(ctx context.Context) bool {
	var down []*Node
	for _, n := range c.nodes {
		if !n.isRunning() {
			down = append(down, n)
		}
	}
	return len(down) < len(c.nodes) && target.AtOnce(down, func(n *Node) error { return n.startHere(ctx) }) == nil
}

// giveTopology passes the addresses and slots of the cluster to each node.
func (c *Cluster) giveTopology(parts []target.Part) error {
	c.given = len(parts) > 0
	for _, n := range c.nodes {
		if err := n.reserve(); err != nil {
			return err
		}
	}
	plan := target.NewPlan(c.Nodes(), parts)
	for i, n := range c.nodes {
		known := plan[:len(parts)]
		if i >= len(parts) {
			known = plan[i : i+1] // the node itself
		}
		if err := n.sendTopology(known, plan[i]); err != nil {
			return err
		}
	}
	return nil
}

// program is the program's absolute path, since nodes run in other folders.
func (t *Target) program() (string, error) {
	path, err := exec.LookPath(t.command.words[0])
	if err != nil {
		return "", &target.Unavailable{Reason: err.Error()}
	}
	return filepath.Abs(path)
}

// Cluster is a set of processes.
type Cluster struct {
	dir   string
	host  Host // where they run
	nodes []*Node
	given bool          // the nodes were given the topology
	disks *target.Disks // nil if the nodes have none of their own
	once  sync.Once
}

// mountDisks mounts a disk over the folder of every node.
func (c *Cluster) mountDisks() (err error) {
	var dirs []string
	for _, n := range c.nodes {
		dirs = append(dirs, n.dir)
	}
	if c.disks, err = target.NewDisks(dirs); err != nil {
		return err
	}
	for _, n := range c.nodes {
		n.setDir(c.disks.Path(n.dir))
	}
	return nil
}

// Given implements target.Given.
func (c *Cluster) Given() bool { return c.given }

// Nodes implements target.Cluster.
func (c *Cluster) Nodes() []target.Node { return target.NodesOf(c.nodes) }

// Close implements target.Cluster.
func (c *Cluster) Close() (err error) {
	c.once.Do(func() {
		for _, n := range c.nodes {
			err = errors.Join(err, n.close())
		}
		err = errors.Join(err, c.disks.Close(), c.host.Remove(c.dir), c.host.Close())
	})
	return err
}
