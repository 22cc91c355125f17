package steps

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
)

// This file finds out whether a server's bus has Redis's format, from what a node sends when it is told to meet another.

// greeting is the first bytes that a node sends to another, or "" if it has sent none.
type greeting string

// busSignature begins each frame of Redis's bus.
const busSignature = "RCmb"

func (g greeting) isOfRedis() bool { return g == busSignature }

// whyForeign says why the bus has another format, or returns "". Silence may be a bug, and is left to the scenarios.
func (g greeting) whyForeign() string {
	if g == "" || g.isOfRedis() {
		return ""
	}
	return fmt.Sprintf("the server's cluster bus has a format of its own: its first message begins with %q, not %q",
		string(g), busSignature)
}

// busGreeting starts a node, and lets it meet a pair of ports of the harness. Some servers use the client port as bus.
func (c *candidate) busGreeting(ctx context.Context, options map[string]string) (_ greeting, err error) {
	started, err := cluster.StartNodes(ctx, c.target, target.Topology{Nodes: 1, Neighbours: true, Options: options})
	if err != nil {
		return "", nil // its nodes cannot reach the harness, which the abilities puppet and proxy report
	}
	defer func() { err = errors.Join(err, started.Close()) }()
	port, err := target.ReservePort()
	if err != nil {
		return "", err
	}
	defer port.Release()
	var hearing sync.WaitGroup
	defer hearing.Wait()
	ctx, cancel := context.WithTimeout(ctx, meetLimit)
	defer cancel()
	numbers := []int{port.Number, port.Number + target.BusPortOffset}
	heard := make(chan greeting, len(numbers))
	for _, number := range numbers {
		listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(number)))
		if err != nil {
			return "", fmt.Errorf("listening for the cluster bus: %w", err)
		}
		defer listener.Close()
		hearing.Go(func() { hearGreeting(ctx, listener, heard) })
	}
	reply, err := target.Ask(ctx, started.Nodes()[0].Addr(), "CLUSTER", "MEET", "127.0.0.1", strconv.Itoa(port.Number))
	if err != nil || reply.IsError() {
		return "", nil // scenarios check the command
	}
	select {
	case g := <-heard:
		return g, nil
	case <-ctx.Done():
		return "", nil
	}
}

// hearGreeting passes on the first greeting that arrives before the listener is closed.
func hearGreeting(ctx context.Context, listener net.Listener, heard chan<- greeting) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		if _, serves := secure.In(ctx).Peer(); serves != nil {
			conn = tls.Server(conn, serves)
		}
		stop := context.AfterFunc(ctx, func() { conn.SetDeadline(time.Now()) })
		first := make([]byte, len(busSignature))
		_, err = io.ReadFull(conn, first)
		stop()
		conn.Close()
		if err == nil {
			heard <- greeting(first)
			return
		}
	}
}
