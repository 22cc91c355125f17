package reference

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/clusterspec/clusterspec/reference/command"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/internal/crash"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/node"
	"github.com/clusterspec/clusterspec/reference/server"
)

// Node is a node of a Cluster. Its methods may be called from any goroutine.
type Node struct {
	cluster   *Cluster
	addr      string
	port      int
	busPort   int
	announced string // announced address
	dir       string
	made      bool // dir was created for the node
	neverRan  bool // it has never run, and cluster-startup-delay is not set
	args      []string
	log       syncBuffer

	mu         sync.Mutex
	server     *server.Server // nil while the node is down
	resume     func()         // set while it is paused
	injections []*command.Injection
	relays     []*engine.Relay
	id         string // last known id
}

// startupDelay is the option for how long a starting primary waits to learn whether it was replaced.
const startupDelay = "cluster-startup-delay"

// newNode prepares a node's folder and command line. If announced is 0, the node announces its own port.
func (c *Cluster) newNode(port, busPort, announced int) (*Node, error) {
	o, dir := c.options, filepath.Join(c.dir, strconv.Itoa(port))
	options := map[string]string{
		"bind":                "127.0.0.1",
		"cluster-enabled":     "yes",
		"cluster-announce-ip": o.AnnounceIP,
		"save":                "", // clusters in a process are temporary
	}
	if o.TLS {
		maps.Copy(options, c.secured())
	}
	maps.Copy(options, o.Config)
	portOption, announceOption := "port", "cluster-announce-port"
	if o.TLS {
		options["port"] = "0"
		portOption, announceOption = "tls-port", "cluster-announce-tls-port"
	}
	options[portOption] = strconv.Itoa(port)
	if announced != 0 {
		options[announceOption] = strconv.Itoa(announced)
		options["cluster-announce-bus-port"] = strconv.Itoa(announced + cmp.Or(o.AnnounceBusOffset, BusPortOffset))
	}
	if busPort != port+BusPortOffset {
		options["cluster-port"] = strconv.Itoa(busPort)
	}
	options["dir"] = dir
	_, delayGiven := options[startupDelay]
	if !delayGiven && o.Primaries > 0 {
		options[startupDelay] = "0" // in a new cluster, no node can have been replaced
	}
	n := &Node{cluster: c, port: port, dir: dir, announced: o.AnnounceIP}
	for name, value := range options {
		n.args = append(n.args, "--"+name, value)
	}
	parsed, err := config.Parse(n.args, os.ReadFile)
	if err != nil {
		return nil, fmt.Errorf("starting a cluster: %w", err)
	}
	n.busPort = int(parsed.Int("cluster-port"))
	if n.busPort == 0 {
		n.busPort = port + BusPortOffset
	}
	n.addr = net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
	_, missing := os.Stat(dir)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fmt.Errorf("starting a cluster: %w", err)
	}
	n.made = missing != nil
	n.neverRan = n.made && !delayGiven
	return n, nil
}

// Addr returns the node's address for clients.
func (n *Node) Addr() string { return n.addr }

// CommandLine returns the arguments of `clusterspec node` that start this node in another process.
func (n *Node) CommandLine() []string { return slices.Clone(n.args) }

// BusPort returns the port of the cluster bus.
func (n *Node) BusPort() int { return n.busPort }

// Dir returns the folder with its files.
func (n *Node) Dir() string { return n.dir }

// Log returns the log, including that of earlier runs.
func (n *Node) Log() string { return n.log.String() }

// ClusterNodes returns the node's reply to CLUSTER NODES.
func (n *Node) ClusterNodes(ctx context.Context) (string, error) {
	reply, err := n.do(ctx, "CLUSTER", "NODES")
	text, _ := reply.(string)
	return text, err
}

// Start starts a stopped node with its previous ports and files.
func (n *Node) Start() error {
	// A process that is being started while the node stops inherits copies of its sockets, and closes them only when it
	// executes its own program.
	const patience, interval = 5 * time.Second, time.Millisecond
	for deadline := time.Now().Add(patience); ; time.Sleep(interval) {
		err := n.startOnce()
		if !errors.Is(err, syscall.EADDRINUSE) || time.Now().After(deadline) {
			return err
		}
	}
}

func (n *Node) startOnce() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.server != nil && !n.server.Ended() {
		return nil
	}
	n.release()
	options, err := n.configuration()
	if err != nil {
		return fmt.Errorf("starting node %s: %w", n.addr, err)
	}
	if n.neverRan { // a node that has never run cannot have been replaced
		if err := options.SetAtStart(startupDelay, "0"); err != nil {
			return fmt.Errorf("starting node %s: %w", n.addr, err)
		}
	}
	s, err := server.Start(server.Options{Config: options, Log: &n.log, Links: nodeLinks{&n.cluster.network, n}})
	if err != nil {
		n.notePanic(err)
		return fmt.Errorf("starting node %s: %w", n.addr, err)
	}
	n.server, n.resume, n.neverRan = s, nil, false
	n.onLoop(func(machine *node.Node) {
		for _, rule := range n.injections {
			machine.Inject(rule)
		}
		machine.SetRelays(n.relays)
	})
	return nil
}

// configuration returns the options of the node's file if CONFIG REWRITE has written it, and else those it was given.
func (n *Node) configuration() (*config.Config, error) {
	name := n.cluster.options.ConfigFile
	if name == "" {
		return config.Parse(n.args, os.ReadFile)
	}
	file := filepath.Join(n.dir, name)
	if _, err := os.Stat(file); err == nil {
		return config.Parse([]string{file}, os.ReadFile)
	}
	options, err := config.Parse(n.args, os.ReadFile)
	if err == nil {
		options.File = file
	}
	return options, err
}

// Stop shuts the node down like SIGTERM.
func (n *Node) Stop(ctx context.Context) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.server == nil {
		return nil
	}
	n.resumeLocked()
	err := n.server.Stop(ctx)
	n.release()
	return err
}

// Kill stops the node like SIGKILL: data that is not on disk is lost.
func (n *Node) Kill() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.server != nil {
		n.server.Kill()
		n.release()
	}
}

// release lets go of the node's server.
func (n *Node) release() {
	if n.server != nil && n.server.Ended() {
		n.notePanic(n.server.Wait())
	}
	n.server, n.resume = nil, nil
}

// notePanic keeps the reason for the end of a server for Cluster.Close, if it is a panic.
func (n *Node) notePanic(reason error) {
	if errors.As(reason, new(*crash.Panic)) {
		n.cluster.mu.Lock()
		defer n.cluster.mu.Unlock()
		n.cluster.panics = append(n.cluster.panics, fmt.Errorf("node %s: %w", n.addr, reason))
	}
}

// Pause stops the node like SIGSTOP: its connections stay open, but it does not reply.
func (n *Node) Pause() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.server != nil && n.resume == nil {
		n.resume = n.server.Pause()
	}
}

// Resume continues a paused node.
func (n *Node) Resume() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.resumeLocked()
}

func (n *Node) resumeLocked() {
	if n.resume != nil {
		n.resume()
		n.resume = nil
	}
}

// Wait blocks until the node has stopped.
func (n *Node) Wait() error {
	if s := n.running(); s != nil {
		return s.Wait()
	}
	return nil
}

// running returns the node's server, or nil.
func (n *Node) running() *server.Server {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.server
}

// answers reports whether the node is neither stopped nor paused.
func (n *Node) answers() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.server != nil && n.resume == nil && !n.server.Ended()
}

// lastID returns the last known id of the node, or an empty text.
func (n *Node) lastID() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.id
}

// syncBuffer is a bytes.Buffer with a lock.
type syncBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (s *syncBuffer) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.b.Write(p)
}

func (s *syncBuffer) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.b.String()
}
