package change

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/bench/internal/usage"
	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// One cluster loses a zone.

var errNoFailover = errors.New("its nodes cannot be killed, or hold no elections")

// loss is a cluster whose first primaries are killed. Their ids are random, so it does not matter which.
type loss struct {
	server *rig.Server
	shape  rig.Shape
	lost   int
	// owners are connections to the nodes that will serve the shards afterwards, and keys has a key of each shard.
	owners []*wire.Conn
	keys   []string
}

// loseZone forms a cluster, kills the primaries of a zone after a pause, and waits until every slot is served.
func loseZone(
	ctx context.Context, z *result.Zone, spec string, pause time.Duration,
) (name string, trial result.ZoneTrial, err error) {
	l := &loss{lost: z.Lost, shape: rig.Shape{Primaries: z.Shards, Replicas: 1,
		NodeTimeout: time.Duration(z.NodeTimeoutMillis) * time.Millisecond}}
	if l.server, err = rig.StartCluster(ctx, spec, l.shape); err != nil {
		return "", trial, err
	}
	defer func() { err = errors.Join(err, l.close()) }()
	if _, can := l.server.Cluster.Nodes()[0].(target.Killer); !can || !hasElections(ctx, l.server) {
		return l.server.Name, trial, errNoFailover
	}
	if err := l.prepare(ctx); err != nil {
		return l.server.Name, trial, fmt.Errorf("before the kill: %w", err)
	}
	select {
	case <-ctx.Done():
		return l.server.Name, trial, context.Cause(ctx)
	case <-time.After(pause):
	}
	trial, err = l.measure(ctx, time.Duration(z.LimitMillis)*time.Millisecond)
	return l.server.Name, trial, err
}

func (l *loss) close() error {
	for _, conn := range l.owners {
		conn.Close()
	}
	return l.server.Close()
}

func (l *loss) survives(node int) bool { return node >= l.lost }

// owner is the node that serves a shard after the loss.
func (l *loss) owner(shard int) int {
	if l.survives(shard) {
		return shard
	}
	return l.shape.Primaries + shard
}

// prepare writes a key to each shard, and waits until its replica has it and every node knows all replicas.
func (l *loss) prepare(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, phaseTimeout)
	defer cancel()
	for shard := range l.shape.Primaries {
		l.keys = append(l.keys, keyIn(l.shape.Slots(shard)))
		err := rig.Poll(ctx, func(ctx context.Context) error {
			return rig.Do(ctx, l.server.Addrs[shard], "SET", l.keys[shard], "x")
		})
		if err != nil {
			return err
		}
		conn, err := wire.Dial(ctx, l.server.Addrs[l.owner(shard)])
		if err != nil {
			return err
		}
		l.owners = append(l.owners, conn)
	}
	return l.server.Until(ctx, l.isSettled)
}

func (l *loss) isSettled(ctx context.Context, addr string) error {
	keys, err := target.Ask(ctx, addr, "DBSIZE")
	if err != nil || keys.Text != "1" {
		return errors.Join(err, fmt.Errorf("%s does not have the key of its shard", addr))
	}
	text, err := rig.Text(ctx, addr, "CLUSTER", "NODES")
	if err != nil {
		return err
	}
	lines, err := wire.ParseNodes(text)
	replicas := 0
	for _, line := range lines {
		if line.HasFlag("fail") || line.HasFlag("fail?") {
			return fmt.Errorf("%s suspects a node", addr)
		}
		if line.PrimaryID != "" {
			replicas++
		}
	}
	if err == nil && replicas != l.shape.Primaries {
		err = fmt.Errorf("%s knows %d replicas of %d", addr, replicas, l.shape.Primaries)
	}
	return err
}

func (l *loss) measure(ctx context.Context, limit time.Duration) (t result.ZoneTrial, err error) {
	asked, err := l.voteRequests(ctx)
	if err != nil {
		return t, err
	}
	before, unknown := usage.Read(l.server, l.survives)
	begun := time.Now()
	if err := l.kill(ctx); err != nil {
		return t, err
	}
	waiting, cancel := context.WithDeadline(ctx, begun.Add(limit))
	defer cancel()
	t.Recovered = rig.Poll(waiting, l.servesAll) == nil
	t.Millis = time.Since(begun).Milliseconds()
	if after, err := usage.Read(l.server, l.survives); unknown == nil && err == nil {
		bytes, cpu := after.Since(before)
		t.BusBytes, t.CPUNanos = bytes, int64(cpu)
	}
	// From here on, a node that does not answer has failed by itself. That is a result, and must not hide the trial.
	if now, err := l.voteRequests(ctx); err == nil {
		t.Elections = now - asked
	}
	for shard := range l.lost {
		if info, _ := rig.Info(ctx, l.server.Addrs[l.owner(shard)], "INFO", "replication"); info["role"] == "master" {
			t.Replaced++
		}
	}
	return t, nil
}

func (l *loss) kill(ctx context.Context) error {
	failed := make([]error, l.lost)
	var killing sync.WaitGroup
	for i, n := range l.server.Cluster.Nodes()[:l.lost] {
		killing.Go(func() { failed[i] = n.(target.Killer).Kill(ctx) })
	}
	killing.Wait()
	return errors.Join(failed...)
}

// servesAll writes to one shard after the other, and stops at the first that refuses.
func (l *loss) servesAll(ctx context.Context) error {
	for shard, conn := range l.owners {
		if _, err := rig.DemandOn(ctx, conn, "SET", l.keys[shard], "y"); err != nil {
			return err
		}
	}
	return nil
}

// voteRequests is the number of requests that a surviving primary has received: each election sends it one.
func (l *loss) voteRequests(ctx context.Context) (int, error) {
	info, err := rig.Info(ctx, l.server.Addrs[l.lost], "CLUSTER", "INFO")
	count, _ := strconv.Atoi(info["cluster_stats_messages_auth-req_received"]) // missing while 0
	return count, err
}
