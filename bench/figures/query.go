package figures

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
	"github.com/clusterspec/clusterspec/bench/stats"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// queries measures the commands with which clients and tools ask for the topology, on a node that knows many others.
var queries = []group{queriesAt(6), queriesAt(50), queriesAt(500)}

var queryWords = []string{"INFO", "NODES", "SLOTS", "SHARDS"}

func queriesAt(nodes int) group {
	g := group{
		name: fmt.Sprintf("queries-%d", nodes), needsCluster: true, trials: 12, estimate: 6 * time.Second,
		open: func(ctx context.Context, spec string) (subject, error) { return openQueries(ctx, spec, nodes) },
	}
	for _, word := range queryWords {
		name := strings.ToLower(word)
		g.figures = append(g.figures,
			result.Figure{ID: fmt.Sprintf("queries/%s-%d", name, nodes),
				Title: fmt.Sprintf("CLUSTER %s of %d nodes, round trip", word, nodes),
				Unit:  "ns", Floor: 10e6, FloorSource: floorSource},
			result.Figure{ID: fmt.Sprintf("queries/%s-%d-cpu", name, nodes), Title: fmt.Sprintf(
				"CLUSTER %s of %d nodes, processor time of the server", word, nodes),
				Unit: "ns"},
		)
	}
	return g
}

// query is a node that knows many others from a nodes.conf that we write. A single listener plays all of them: it
// accepts links and never answers. The node timeout is so long that no node is suspected and hardly any ping is sent.
type query struct {
	server *rig.Server
	others net.Listener
	conn   *wire.Conn
	cpu    func() (time.Duration, error)
}

func openQueries(ctx context.Context, spec string, nodes int) (_ subject, err error) {
	const hour = time.Hour
	s, err := rig.StartCluster(ctx, spec, rig.Shape{Primaries: 1, NodeTimeout: hour})
	if err != nil {
		return nil, err
	}
	q := &query{server: s, cpu: s.CPU()}
	defer func() {
		if err != nil {
			err = errors.Join(err, q.close())
		}
	}()
	if q.others, err = listen(secure.In(ctx), 0); err != nil {
		return nil, err
	}
	if err := q.introduce(ctx, nodes, nodes); err != nil {
		return nil, err
	}
	q.conn, err = wire.Dial(ctx, s.Addrs[0])
	return q, err
}

// listen accepts all connections, reads from them, and answers nothing. It closes each after life, unless that is 0.
func listen(kit *secure.Kit, life time.Duration) (net.Listener, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("listening as the fake peers: %w", err)
	}
	if _, serves := kit.Peer(); serves != nil {
		l = tls.NewListener(l, serves)
	}
	go func() {
		var conns []net.Conn
		for {
			c, err := l.Accept()
			if err != nil {
				for _, c := range conns {
					c.Close()
				}
				return
			}
			conns = append(conns, c)
			if life > 0 {
				c.SetReadDeadline(time.Now().Add(life))
			}
			go discard(c)
		}
	}()
	return l, nil
}

func discard(c net.Conn) {
	defer c.Close()
	buf := make([]byte, 4<<10)
	for {
		if _, err := c.Read(buf); err != nil {
			return
		}
	}
}

// introduce restarts the node with a nodes.conf that has all nodes: first the primaries, which share the slots,
// beginning with the node itself, then one replica for each.
func (q *query) introduce(ctx context.Context, nodes, primaries int) error {
	node := q.server.Cluster.Nodes()[0]
	writer, canWrite := node.(target.ConfWriter)
	stopper, canStop := node.(target.Stopper)
	starter, canStart := node.(target.Restarter)
	if !canWrite || !canStop || !canStart {
		return &unsupportedError{q.server.Name, "it cannot be started with a generated nodes.conf"}
	}
	id, err := rig.Text(ctx, node.Addr(), "CLUSTER", "MYID")
	if err != nil {
		return err
	}
	shape := rig.Shape{Primaries: primaries}
	_, port, err := rig.SplitAddr(q.others.Addr().String())
	if err != nil {
		return err
	}
	var text strings.Builder
	ids := []string{id}
	for i := range nodes {
		if i > 0 {
			ids = append(ids, fmt.Sprintf("%040x", i))
		}
		where, role, slots := fmt.Sprintf("127.0.0.1:%d@%d", port, port), "master -", ""
		switch {
		case i == 0:
			where, role = fmt.Sprintf("%s@%d", node.Addr(), node.BusPort()), "myself,master -"
		case i >= primaries:
			role = "slave " + ids[i-primaries]
		}
		if i < primaries {
			slots = " " + shape.Slots(i).String()
		}
		fmt.Fprintf(&text, "%s %s %s 0 0 %d connected%s\n", ids[i], where, role, i+1, slots)
	}
	fmt.Fprintf(&text, "vars currentEpoch %d lastVoteEpoch 0\n", nodes)
	if err := stopper.Stop(ctx); err != nil {
		return err
	}
	if err := writer.WriteNodesConf(text.String()); err != nil {
		return err
	}
	if err := starter.Restart(ctx); err != nil {
		return err
	}
	q.cpu = q.server.CPU()
	return rig.Poll(ctx, func(ctx context.Context) error {
		info, err := rig.Info(ctx, node.Addr(), "CLUSTER", "INFO")
		if err == nil && (info["cluster_known_nodes"] != fmt.Sprint(nodes) || info["cluster_state"] != "ok") {
			err = fmt.Errorf("%s knows %s nodes and has cluster_state %s; its nodes.conf lists %d nodes", q.server.Spec,
				info["cluster_known_nodes"], info["cluster_state"], nodes)
		}
		return err
	})
}

func (q *query) name() string { return q.server.Name }

func (q *query) trial(ctx context.Context) (values []float64, err error) {
	for _, word := range queryWords {
		roundTrip, cpu, err := q.ask(ctx, word)
		if err != nil {
			return nil, err
		}
		values = append(values, roundTrip, cpu)
	}
	return values, nil
}

// ask sends a query several times in sequence.
func (q *query) ask(ctx context.Context, word string) (roundTrip, cpu float64, err error) {
	const times = 40
	cpu = unmeasurable
	var before, after time.Duration
	if q.cpu != nil {
		if before, err = q.cpu(); err != nil {
			return 0, 0, err
		}
	}
	var trips []float64
	for range times {
		begun := time.Now()
		if _, err := rig.DemandOn(ctx, q.conn, "CLUSTER", word); err != nil {
			return 0, 0, err
		}
		trips = append(trips, float64(time.Since(begun)))
	}
	if q.cpu != nil {
		if after, err = q.cpu(); err != nil {
			return 0, 0, err
		}
		cpu = float64(after-before) / times
	}
	return stats.Median(trips), cpu, nil
}

func (q *query) close() error {
	if q.conn != nil {
		q.conn.Close()
	}
	if q.others != nil {
		q.others.Close()
	}
	return q.server.Close()
}
