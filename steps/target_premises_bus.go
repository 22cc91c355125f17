package steps

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/faults"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
)

// This file finds out whether a server's bus has Redis's format, from what a node sends after CLUSTER MEET.

// greeting is how a node begins to talk to another.
type greeting struct {
	first       string // its first bytes; "" if it has sent none
	isTraceable bool   // it came to the bus port, and the operating system tells from which node
}

// busSignature begins each frame of Redis's bus.
const busSignature = "RCmb"

func (g greeting) isOfRedis() bool { return g.first == busSignature }

// whyForeign says why the bus has another format, or returns "". Silence may be a bug, and is left to the scenarios.
// TLS with certificates that the harness does not have hides the format.
func (g greeting) whyForeign() string {
	const tlsHandshake = "\x16\x03"
	if g.first == "" || g.isOfRedis() || strings.HasPrefix(g.first, tlsHandshake) {
		return ""
	}
	return fmt.Sprintf("the server's cluster bus has a format of its own: its first message begins with %q, not %q",
		g.first, busSignature)
}

// whyUncuttable says why the proxy cannot cut the links of this bus, or returns "".
func (g greeting) whyUncuttable() string {
	if g.whyForeign() == "" || g.isTraceable {
		return ""
	}
	return "the proxy cannot tell which nodes a link connects: with a bus format of their own, " +
		"they have to be processes on Linux, and use the bus port"
}

// busGreeting starts a node, and lets it meet a pair of ports of the harness. Some servers use the client port as bus.
func (c *candidate) busGreeting(ctx context.Context, options map[string]string) (_ greeting, err error) {
	started, err := cluster.StartNodes(ctx, c.target, target.Topology{Nodes: 1, Neighbours: true, Options: options})
	if err != nil {
		return greeting{}, nil // its nodes cannot reach the harness, which the abilities puppet and proxy report
	}
	defer func() { err = errors.Join(err, started.Close()) }()
	defer c.crashes.inspect(ctx, meetCommand, started)
	port, err := target.ReservePort()
	if err != nil {
		return greeting{}, err
	}
	defer port.Release()
	var hearing sync.WaitGroup
	defer hearing.Wait()
	ctx, cancel := context.WithTimeout(secure.With(ctx, secure.Of(c.target)), meetLimit)
	defer cancel()
	node, numbers := started.Nodes()[0], []int{port.Number, port.Bus()}
	heard := make(chan greeting, len(numbers))
	for _, number := range numbers {
		listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(number)))
		if err != nil {
			return greeting{}, fmt.Errorf("listening for the cluster bus: %w", err)
		}
		defer listener.Close()
		hearing.Go(func() {
			if g := hearGreeting(ctx, listener, node); g.first != "" {
				g.isTraceable = g.isTraceable && number == port.Bus()
				heard <- g
			}
		})
	}
	reply, err := target.Ask(ctx, node.Addr(), "CLUSTER", "MEET", "127.0.0.1", strconv.Itoa(port.Number))
	if err != nil || reply.IsError() {
		return greeting{}, nil // scenarios check the command
	}
	select {
	case g := <-heard:
		return g, nil
	case <-ctx.Done():
		return greeting{}, nil
	}
}

// hearGreeting returns the first greeting that arrives before the listener is closed.
func hearGreeting(ctx context.Context, listener net.Listener, from target.Node) greeting {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return greeting{}
		}
		if _, serves := secure.In(ctx).Peer(); serves != nil {
			conn = tls.Server(conn, serves)
		}
		stop := context.AfterFunc(ctx, func() { conn.SetDeadline(time.Now()) })
		first := make([]byte, len(busSignature))
		_, err = io.ReadFull(conn, first)
		stop()
		g := greeting{first: string(first)}
		if err == nil && !g.isOfRedis() {
			g.isTraceable = new(faults.Dialers).Of(conn, map[string]string{from.Name(): from.Addr()}) != ""
		}
		conn.Close()
		if err == nil {
			return g
		}
	}
}
