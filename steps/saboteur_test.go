//go:build unix

package steps

import (
	"context"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/process"
	"github.com/clusterspec/clusterspec/reports"
)

// saboteur is a redis-server that does harm behind the back of the harness, once, when a step resumes a node. That time
// it also writes the key "hello", and on all later times the key "bar", so that a scenario can fail exactly once.
type saboteur struct {
	target.Target
	harm    reports.Class // "": none
	size    int           // of the cluster to harm
	hasDone atomic.Bool
}

type sabotagedCluster struct {
	target.Cluster
	by *saboteur
}

type sabotagedNode struct {
	*process.Node
	of *sabotagedCluster
}

func (s *saboteur) Start(ctx context.Context, t target.Topology) (target.Cluster, error) {
	c, err := s.Target.Start(ctx, t)
	if err != nil || t.Nodes != s.size {
		return c, err
	}
	return &sabotagedCluster{c, s}, nil
}

func (c *sabotagedCluster) Nodes() (nodes []target.Node) {
	for _, n := range c.Cluster.Nodes() {
		nodes = append(nodes, sabotagedNode{n.(*process.Node), c})
	}
	return nodes
}

func (n sabotagedNode) Resume(ctx context.Context) error {
	if err := n.Node.Resume(ctx); err != nil {
		return err
	}
	if n.of.by.hasDone.Swap(true) {
		return insist(ctx, n, "SET", "bar", "1")
	}
	nodes := n.of.Cluster.Nodes()
	victim := nodes[len(nodes)-1].(*process.Node)
	if err := insist(ctx, n, "SET", "hello", "1"); err != nil {
		return err
	}
	switch n.of.by.harm {
	case reports.ClassCrash: // without a word in the log
		err := syscall.Kill(victim.PID(), syscall.SIGKILL)
		for err == nil && victim.ExitStatus() == "" {
			time.Sleep(time.Millisecond)
		}
		return err
	case reports.ClassHang:
		return victim.Pause(ctx)
	case reports.ClassWrongData:
		return insist(ctx, victim, "FLUSHALL")
	}
	return nil
}

// insist repeats a request for which a busy machine is too slow.
func insist(ctx context.Context, n target.Node, request ...string) error {
	for {
		if _, err := target.Ask(ctx, n.Addr(), request...); !target.TimedOut(err) || ctx.Err() != nil {
			return err
		}
	}
}
