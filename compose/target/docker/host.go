package docker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"regexp"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
)

// In the host's network a container is like a local process: every node listens on 127.0.0.1 at its own port, no port
// has to be published, and nodes reach the harness's proxies and simulated nodes.
//
// But "host" means the machine of the engine. That is this machine if the engine runs natively on Linux, and a virtual
// machine otherwise, unless the engine connects the two networks. The first container tests this in both directions:
// some engines in a virtual machine forward our connections to the containers, but not theirs to us.

// host is what the first container has found out.
type host struct {
	unreachable error         // an *target.Unavailable with the reason if that network is not ours, or nil
	answerLimit time.Duration // time limit for its first answer; 0 once it has answered
	sharesFiles bool          // the engine sees our files
	knowsDebug  bool          // the server has target.DebugOption
	ownConfig   bool          // the image starts the server with a configuration file of its own
}

// Time limits for a busy machine. They are only reached if the engine has another network.
const (
	hostLimit = 20 * time.Second // until a running container answers
	meetLimit = 5 * time.Second  // until it connects to us
)

// tryHost tests the host's network unless that was done before. If ctx ends or a port is taken, the result stays open.
func (t *Target) tryHost(ctx context.Context) (*host, error) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if err := t.prepare(ctx); err != nil || t.host != nil {
		return t.host, err
	}
	h := &host{answerLimit: cmp.Or(t.hostLimit, hostLimit), sharesFiles: true}
	err := t.probeHost(ctx, h)
	if err != nil && !errors.Is(err, errSilent) {
		h.sharesFiles = false // the engine has no such folder, or the container may not write to it
		err = t.probeHost(ctx, h)
	}
	if err != nil && (ctx.Err() != nil || isPortTaken(err)) {
		return nil, err
	}
	if errors.Is(err, errSilent) { // drop the log of a container that is fine
		err = errSilent
	}
	if err != nil {
		h.unreachable = &target.Unavailable{Reason: fmt.Sprintf(
			"simulated nodes and proxies need connections in both directions between this machine and containers in "+
				"the host's network: %v", err)}
	}
	h.answerLimit = 0
	t.host = h
	return h, nil
}

var errSilent = fmt.Errorf("a running container did not answer on 127.0.0.1 within %v", hostLimit)

// awaitPong waits until a running node answers.
func (c *Cluster) awaitPong(ctx context.Context, addr string, alive func() error) error {
	if c.host == nil || c.host.answerLimit == 0 {
		return target.AwaitPong(ctx, addr, alive)
	}
	limited, cancel := context.WithTimeoutCause(ctx, c.host.answerLimit, errSilent)
	defer cancel()
	return target.AwaitPong(limited, addr, alive)
}

// probeHost starts a node in the host's network, checks that it and this machine reach each other, and notes what all
// other nodes need to know.
func (t *Target) probeHost(ctx context.Context, h *host) (err error) {
	c, err := t.startIn(ctx, h, nil, target.Topology{Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	n := c.nodes[0]
	if h.knowsDebug, err = n.knowsDebug(ctx); err != nil {
		return err
	}
	if h.ownConfig, err = n.hasConfigFile(ctx); err != nil {
		return err
	}
	return n.reachesUs(ctx)
}

var configFile = regexp.MustCompile(`(?m)^config_file:\S`)

func (n *Node) hasConfigFile(ctx context.Context) (bool, error) {
	reply, err := target.Ask(ctx, n.Addr(), "INFO", "server")
	return configFile.MatchString(reply.Text), err
}

// reachesUs makes the node connect to a port of this process with CLUSTER MEET.
func (n *Node) reachesUs(ctx context.Context) error {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer listener.Close()
	at := listener.Addr().(*net.TCPAddr)
	port := strconv.Itoa(at.Port)
	reply, err := target.Ask(ctx, n.Addr(), "CLUSTER", "MEET", at.IP.String(), port, port)
	if err != nil {
		return err
	}
	if reply.IsError() {
		return fmt.Errorf("CLUSTER MEET returned %s", reply)
	}
	listener.(*net.TCPListener).SetDeadline(time.Now().Add(meetLimit))
	probeHost, err := listener.Accept()
	if err != nil {
		return fmt.Errorf("a node did not connect to %s after CLUSTER MEET: %w", at, err)
	}
	return probeHost.Close()
}
