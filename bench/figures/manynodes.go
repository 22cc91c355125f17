package figures

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
	"github.com/clusterspec/clusterspec/bench/stats"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// serverTimes measures how long servers take for queries about the cluster, according to INFO commandstats. In the last
// group about 20 links break and reconnect in every 100 ms.
var serverTimes = []group{serverTimesAt("6", 6, 0), serverTimesAt("200", 200, 0), serverTimesAt("1000", 1000, 0),
	serverTimesAt("1000-breaking", 1000, 5*time.Second)}

var timedQueries = []string{"SLOTS", "NODES", "SHARDS"}

func serverTimesAt(name string, nodes int, linkLife time.Duration) group {
	g := group{
		name: "server-time-" + name, optional: true, needsCluster: true,
		trials: 4 * stats.MinPairs, estimate: 5 * time.Second,
		open: func(ctx context.Context, spec string) (subject, error) {
			q, err := openWithFakePeers(ctx, spec, nodes, linkLife)
			return &serverTime{q}, err
		},
	}
	links := ""
	if linkLife > 0 {
		links = " whose links break"
	}
	for _, word := range timedQueries {
		g.figures = append(g.figures, result.Figure{ID: "server-time/" + strings.ToLower(word) + "-" + name,
			Title: fmt.Sprintf("CLUSTER %s of %d nodes%s, time in the server", word, nodes, links), Unit: "ns"})
	}
	return g
}

// openWithFakePeers starts a node with many peers that never reply. Half of them are replicas.
func openWithFakePeers(ctx context.Context, spec string, nodes int, linkLife time.Duration) (_ *query, err error) {
	s, err := rig.StartCluster(ctx, spec, rig.Shape{Primaries: 1, NodeTimeout: time.Hour})
	if err != nil {
		return nil, err
	}
	q := &query{server: s}
	defer func() {
		if err != nil {
			err = errors.Join(err, q.close())
		}
	}()
	if q.others, err = listen(secure.In(ctx), linkLife); err != nil {
		return nil, err
	}
	if err := q.introduce(ctx, nodes, (nodes+1)/2); err != nil {
		return nil, err
	}
	q.conn, err = wire.Dial(ctx, s.Addrs[0])
	return q, err
}

// serverTime is a node in a large cluster.
type serverTime struct{ *query }

func (s *serverTime) trial(ctx context.Context) (values []float64, err error) {
	for _, word := range timedQueries {
		took, err := s.ask(ctx, word)
		if err != nil {
			return nil, err
		}
		values = append(values, took)
	}
	return values, nil
}

var microsPerCall = regexp.MustCompile(`usec_per_call=([0-9.]+)`)

// ask returns the server's own average time for a query.
func (s *serverTime) ask(ctx context.Context, word string) (nanos float64, err error) {
	const times = 20
	if _, err := rig.DemandOn(ctx, s.conn, "CONFIG", "RESETSTAT"); err != nil {
		return 0, err
	}
	for range times {
		if _, err := rig.DemandOn(ctx, s.conn, "CLUSTER", word); err != nil {
			return 0, err
		}
	}
	info, err := rig.DemandOn(ctx, s.conn, "INFO", "commandstats")
	if err != nil {
		return 0, err
	}
	found := microsPerCall.FindStringSubmatch(wire.ParseInfo(info.Text)["cmdstat_cluster|"+strings.ToLower(word)])
	if found == nil {
		return unmeasurable, nil
	}
	micros, err := strconv.ParseFloat(found[1], 64)
	return 1000 * max(micros, 1.0/(2*times)), err // below the resolution of the server's clock
}

// movedReplies is a GET with a pipeline of 16 that is answered by MOVED.
var movedReplies = group{
	name: "moved-replies", optional: true, needsCluster: true, thorough: 4,
	figures: loadFigures("moved/replies-p16", "MOVED replies, pipeline 16"),
	load: &closedLoop{
		start: func(ctx context.Context, spec string) (*rig.Server, func() error, error) {
			q, err := openWithFakePeers(ctx, spec, 6, 0)
			if err != nil {
				return nil, nil, err
			}
			return q.server, q.close, nil
		},
		open: func(ctx context.Context, s *rig.Server, seed uint64) (*ring, error) {
			elsewhere := commandLoad{request: "GET foo", pipeline: 16} // slot 12182 belongs to the third primary
			r, err := openRing(ctx, s.Addrs[0], loadConnections, elsewhere.batches(rand.New(rand.NewPCG(seed, 4))))
			if err == nil {
				r.refused = true
			}
			return r, err
		},
	},
}
