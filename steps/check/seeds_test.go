package check

import (
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
)

// balancer returns an address that leads to each node in turn.
func (c *testCluster) balancer() string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	c.must(err)
	c.Cleanup(func() { listener.Close() })
	pump := func(to, from net.Conn) { io.Copy(to, from); to.Close() }
	go func() {
		for turn := 0; ; turn++ {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			node, err := net.Dial("tcp", c.nodes[turn%len(c.nodes)].Addr())
			if err != nil {
				client.Close()
				continue
			}
			go pump(client, node)
			go pump(node, client)
		}
	}()
	return listener.Addr().String()
}

// endpointStory checks a cluster through a load balancer, while more and more announced addresses do not work.
func endpointStory(t *testing.T) {
	c := startCluster(t, t.Context(), server(""), 3)
	c.form("no-replica", "full-coverage")
	c.all("CONFIG", "SET", "cluster-node-timeout", "10000")
	endpoint := c.balancer()
	_, port, _ := net.SplitHostPort(endpoint)
	for wrong := range len(c.nodes) + 1 {
		if wrong > 0 {
			node := wrong - 1
			c.do(node, "CONFIG", "SET", "cluster-announce-bus-port", fmt.Sprint(c.nodes[node].BusPort()),
				"cluster-announce-port", fmt.Sprint(wrong))
			for i := range c.nodes {
				c.until("the port is known", func() bool {
					view := c.do(i, "CLUSTER", "NODES").Text
					return strings.Contains(view, fmt.Sprintf(":%d@", wrong)) && !strings.Contains(view, "disconnected")
				})
			}
		}
		for range c.nodes {
			report, err := Check(c.ctx, []string{endpoint}, patience, Options{})
			c.must(err)
			var unreachable, commands []string
			for _, f := range report.Findings {
				if commands = append(commands, f.Do...); f.ID == "node-unreachable" {
					unreachable = f.Nodes
				}
			}
			if len(unreachable) != wrong || wrong == 0 && len(commands) == 0 ||
				slices.ContainsFunc(commands, func(do string) bool { return do == "" || strings.Contains(do, port) }) {
				t.Fatalf("with %d wrong addresses: %+v", wrong, report.Findings)
			}
			c.send(endpoint, []string{"PING"}) // the next check begins at another node
		}
	}
}
