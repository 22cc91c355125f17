package figures

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// peak measures the most resident memory that a server ever has when it copies or loads its data, which decides
// whether it survives in a container, and how long that takes. A child process that the server forks is not counted.
var peak = group{
	name: "peak", needsCluster: true,
	figures: []result.Figure{
		{ID: "peak/primary", Title: "peak memory of the primary in a full sync: " + peakData, Unit: "bytes"},
		{ID: "peak/replica", Title: "peak memory of its replica", Unit: "bytes"},
		{ID: "peak/rdb", Title: "peak memory while loading the RDB file", Unit: "bytes"},
		{ID: "peak/aof", Title: "peak memory while loading the append-only file", Unit: "bytes"},
		{ID: "peak/sync-time", Title: "time of the full sync", Unit: "ns"},
		{ID: "peak/rdb-time", Title: "time to start with the RDB file", Unit: "ns"},
		{ID: "peak/aof-time", Title: "time to start with the append-only file", Unit: "ns"},
	},
	trials: 1, estimate: 15 * time.Second,
	open: openPeak,
}

const (
	peakKeys  = 1_000_000
	peakBytes = 100
	peakData  = "1 million 100-byte values"
	// peakLimit limits each step.
	peakLimit = 2 * time.Minute
)

// peakTrial starts new servers for each trial, since the peak of a process never falls.
type peakTrial struct{ spec, named string }

// cost is the peak memory of a process, and the time of what it did.
type cost struct{ bytes, nanos float64 }

func openPeak(ctx context.Context, spec string) (subject, error) {
	s, err := rig.StartNode(ctx, spec, false)
	if err != nil {
		return nil, err
	}
	if s.PID(0) == 0 {
		return nil, errors.Join(&unsupportedError{s.Name, "it is not a local process in /proc"}, s.Close())
	}
	return &peakTrial{spec, s.Name}, s.Close()
}

func (p *peakTrial) name() string { return p.named }
func (p *peakTrial) close() error { return nil }

// trial does not end the benchmark if it fails, since a server may have no replicas or no files.
func (p *peakTrial) trial(ctx context.Context) ([]float64, error) {
	primary, replica, err := p.sync(ctx)
	if err != nil {
		return nil, &unsupportedError{p.named, "a full sync: " + err.Error()}
	}
	rdb, err := p.restart(ctx, false)
	if err != nil {
		return nil, &unsupportedError{p.named, "loading the RDB file: " + err.Error()}
	}
	aof, err := p.restart(ctx, true)
	if err != nil {
		return nil, &unsupportedError{p.named, "loading the append-only file: " + err.Error()}
	}
	return []float64{primary.bytes, replica.bytes, rdb.bytes, aof.bytes, replica.nanos, rdb.nanos, aof.nanos}, nil
}

// sync fills a primary, and gives it a replica.
func (p *peakTrial) sync(ctx context.Context) (primary, replica cost, err error) {
	s, err := rig.StartCluster(ctx, p.spec, rig.Shape{Primaries: 1, Spares: 1, NodeTimeout: peakLimit})
	if err != nil {
		return primary, replica, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	id, err := rig.Text(ctx, s.Addrs[0], "CLUSTER", "MYID")
	if err == nil {
		err = fillRandomly(ctx, s.Addrs[0], false)
	}
	if err != nil {
		return primary, replica, err
	}
	replicate := func() error { return rig.Do(ctx, s.Addrs[1], "CLUSTER", "REPLICATE", id) }
	if replica, err = loadingCost(ctx, s, 1, peakKeys, replicate); err != nil {
		return primary, replica, err
	}
	bytes, err := rig.Peak(s.PID(0))
	return cost{bytes: float64(bytes)}, replica, err
}

// restart fills a node, and starts it again with its RDB file or its append-only file.
func (p *peakTrial) restart(ctx context.Context, appendOnly bool) (_ cost, err error) {
	var options map[string]string
	if appendOnly { // never rewritten, so that the file has commands and not a snapshot
		options = map[string]string{"appendonly": "yes", "auto-aof-rewrite-percentage": "0"}
	}
	s, err := rig.StartCluster(ctx, p.spec, rig.Shape{Primaries: 1, NodeTimeout: peakLimit, Options: options})
	if err != nil {
		return cost{}, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	node, can := s.Cluster.Nodes()[0].(interface {
		target.Stopper
		target.Restarter
	})
	if !can {
		return cost{unmeasurable, unmeasurable}, nil
	}
	if err := fillRandomly(ctx, s.Addrs[0], !appendOnly); err != nil {
		return cost{}, err
	}
	if err := node.Stop(ctx); err != nil {
		return cost{}, err
	}
	return loadingCost(ctx, s, 0, 0, func() error { return node.Restart(ctx) })
}

// loadingCost lets a node begin to load the keys. It has ended when the node counts at least so many.
func loadingCost(ctx context.Context, s *rig.Server, node int, least int64, begin func() error) (cost, error) {
	ctx, cancel := context.WithTimeout(ctx, peakLimit)
	defer cancel()
	began := time.Now()
	if err := begin(); err != nil {
		return cost{}, err
	}
	var keys int64
	err := rig.Poll(ctx, func(ctx context.Context) error {
		reply, err := target.Ask(ctx, s.Addrs[node], "DBSIZE")
		n, isCount := reply.Int()
		keys = n
		if err == nil && (!isCount || n < least) {
			err = fmt.Errorf("DBSIZE is %s", reply.Brief())
		}
		return err
	})
	if err != nil {
		return cost{}, err
	}
	if keys != peakKeys {
		return cost{}, fmt.Errorf("it has %d keys of %d", keys, peakKeys)
	}
	took := time.Since(began)
	bytes, err := rig.Peak(s.PID(node))
	return cost{float64(bytes), float64(took)}, err
}

// fillRandomly writes keys, and saves them if asked to. The values cannot be compressed, so that files are as large as
// the data.
func fillRandomly(ctx context.Context, addr string, save bool) error {
	const pipeline = 1000
	ctx, cancel := context.WithTimeout(ctx, peakLimit)
	defer cancel()
	c, err := wire.Dial(ctx, addr)
	if err != nil {
		return err
	}
	defer c.Close()
	random, value, requests := rand.NewChaCha8([32]byte{}), make([]byte, peakBytes), make([][]string, pipeline)
	for first := 0; first < peakKeys; first += pipeline {
		for i := range requests {
			random.Read(value)
			requests[i] = []string{"SET", fmt.Sprintf("key:%012d", first+i), string(value)}
		}
		replies, err := c.Pipeline(ctx, requests...)
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(replies, wire.Value.IsError); i >= 0 {
			return fmt.Errorf("SET failed with %s at %s", replies[i].Brief(), addr)
		}
	}
	if save {
		_, err = rig.DemandOn(ctx, c, "SAVE")
	}
	return err
}
