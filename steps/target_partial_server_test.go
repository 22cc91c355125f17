package steps

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/record"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

// partialServer is a server under development: it has only the listed commands.
type partialServer struct {
	has []string
	id  string // the reply to CLUSTER MYID
	// isDown makes it refuse all keys.
	isDown bool
	// refusal is its error for other commands; "": that of Redis.
	refusal string
	// readsAnyway makes it answer GET without slots, but not SET.
	readsAnyway bool
}

func (y *partialServer) Spec() string { return "exec:partial" }
func (y *partialServer) Kind() string { return "exec" }

func (y *partialServer) Start(_ context.Context, t target.Topology) (target.Cluster, error) {
	c := &partialCluster{}
	for i := range t.Nodes {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		n := &partialNode{name: target.Name(i), listener: listener, has: y.has, id: y.id, isDown: y.isDown,
			refusal: y.refusal, refusesWrites: y.readsAnyway, keys: map[string]string{}}
		c.nodes = append(c.nodes, n)
		go n.serve()
	}
	return c, nil
}

type partialCluster struct{ nodes []*partialNode }

func (c *partialCluster) Nodes() []target.Node { return target.NodesOf(c.nodes) }

func (c *partialCluster) Close() error {
	for _, n := range c.nodes {
		n.listener.Close()
	}
	return nil
}

type partialNode struct {
	name     string
	listener net.Listener
	has      []string
	id       string
	isDown   bool
	refusal  string
	mutex    sync.Mutex
	keys     map[string]string

	refusesWrites bool // until it gets slots
}

func (n *partialNode) Name() string { return n.name }
func (n *partialNode) Addr() string { return n.listener.Addr().String() }
func (n *partialNode) BusPort() int { return 1 }

func (n *partialNode) serve() {
	for {
		conn, err := n.listener.Accept()
		if err != nil {
			return
		}
		go func() {
			defer conn.Close()
			in := bufio.NewReader(conn)
			for {
				args, err := readCommand(in)
				if err != nil {
					return
				}
				if _, err := io.WriteString(conn, n.answer(args)); err != nil {
					return
				}
			}
		}()
	}
}

// answer implements each command in its simplest form.
func (n *partialNode) answer(args []string) string {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	name := show.CommandName(args)
	for _, known := range n.has {
		if known != name {
			continue
		}
		switch {
		case name == "PING" && len(args) == 1:
			return "+PONG\r\n"
		case name == "PING", name == "ECHO" && len(args) == 2:
			return bulkReply(args[1])
		case name == "SET" && n.refusesWrites:
			return "-ERR this slot is not mine\r\n"
		case name == "SET" && len(args) > 2:
			n.keys[args[1]] = args[2]
			return ok
		case name == "GET" && n.isDown:
			return "-CLUSTERDOWN Hash slot not served\r\n"
		case name == "CLUSTER ADDSLOTS":
			n.refusesWrites = false
			return ok
		case name == "GET" && len(args) == 2:
			if value, found := n.keys[args[1]]; found {
				return bulkReply(value)
			}
			return "$-1\r\n"
		case name == "CLUSTER KEYSLOT" && len(args) == 3:
			return fmt.Sprintf(":%d\r\n", wire.SlotOf(args[2]))
		case name == "CLUSTER MYID":
			return bulkReply(n.id)
		case name == "CLUSTER NODES":
			return bulkReply(n.id + " " + n.Addr() + "@1 myself,master - 0 0 1 connected 0-16383")
		}
		return "-ERR wrong number of arguments for '" + args[0] + "' command\r\n"
	}
	if n.refusal != "" {
		return "-" + n.refusal + "\r\n"
	}
	return "-ERR unknown command '" + args[0] + "'\r\n"
}

// TestEachCommandMakesMorePass adds one command after another, each of which must make more scenarios pass.
func TestEachCommandMakesMorePass(t *testing.T) {
	needs.Time(t)
	all := []string{"PING", "SET", "GET", "ECHO", "CLUSTER KEYSLOT", "CLUSTER MYID"}
	before := 0
	for _, count := range []int{1, 3, 4, 5, 6} {
		o := Options{Targets: []target.Target{&partialServer{has: all[:count], id: strings.Repeat("1", 40)}},
			Features: features.FS, NodeTimeout: 100 * time.Millisecond, UpTo: 36, Once: true}
		report, err := Run(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		passed, waiting := 0, map[string]int{}
		for _, x := range report.Results {
			switch {
			case x.Verdict == reports.Pass:
				passed++
			case x.WaitsFor() != "":
				waiting[x.WaitsFor()]++
			case x.Case != "basics/inline/1" && !strings.HasPrefix(x.Case, "setup/state") &&
				!strings.HasPrefix(x.Case, "basics/addslots"):
				t.Errorf("with %s, %s: %s %s", all[:count], x.Case, x.Verdict, x.Reason)
			}
		}
		if passed <= before {
			t.Errorf("%s added nothing: %d passed before, and %d now", all[count-1], before, passed)
		}
		if waiting[all[count-1]] > 0 {
			t.Errorf("%d scenarios wait for %s, which is there", waiting[all[count-1]], all[count-1])
		}
		before = passed
	}
	if before < 25 {
		t.Errorf("%d scenarios pass on a server that knows %s", before, all)
	}
}

// TestNodeThatOnlyReadsGetsSlots has a server that answers GET without slots.
func TestNodeThatOnlyReadsGetsSlots(t *testing.T) {
	server := &partialServer{has: []string{"PING", "SET", "GET", "CLUSTER ADDSLOTS"}, readsAnyway: true}
	const feature = "Feature: Slots\nScenario: A write\nGiven a node that serves every slot\n" +
		`Then "SET a 1" sent to node A gives simple "OK"`
	report, err := Run(t.Context(), Options{Targets: []target.Target{server}, Once: true,
		Features: catalogue.OwnFeature("own.feature", feature, features.FS)})
	if err != nil {
		t.Fatal(err)
	}
	if x := report.Results[0]; x.Verdict != reports.Pass {
		t.Errorf("%s: %s", x.Verdict, x.Reason)
	}
}

// TestWrongIDIsOneFault expects that an id of the wrong form fails only the scenario about it.
func TestWrongIDIsOneFault(t *testing.T) {
	server := &partialServer{has: []string{"PING", "SET", "GET", "CLUSTER MYID"}, id: "A"}
	o := Options{Targets: []target.Target{server}, Features: features.FS,
		IDs: []string{"basics/ping/1", "basics/get/2", "basics/id/1"}, Once: true}
	report, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range report.Results {
		if isAsked := x.Case == "basics/id/1"; (x.Verdict == reports.Pass) == isAsked {
			t.Errorf("%s: %s %s", x.Case, x.Verdict, x.Reason)
		}
	}
}

// TestClusterWithoutMyID uses a running server that tells its id only in CLUSTER NODES, as miniredis does.
func TestClusterWithoutMyID(t *testing.T) {
	server := &partialServer{has: []string{"PING", "SET", "GET", "CLUSTER NODES"}, id: strings.Repeat("1", 40)}
	p := cluster.NewPool(cluster.PoolOptions{Target: server, Exists: true}, nil)
	defer p.Close()
	alone := catalogue.Shape{Primaries: 1}
	if c, err := p.Share(t.Context(), alone, true); err != nil || c.Members[0].ID != server.id {
		t.Errorf("shared: %v", err)
	}
	if c, err := p.Take(t.Context(), alone); err == nil || !strings.Contains(err.Error(), "CLUSTER INFO") {
		t.Errorf("as its owner: %v, %v", c, err)
	}
}

// TestRecordingOfNodesThatDoNotForm expects the requests and replies of a cluster that does not form.
func TestRecordingOfNodesThatDoNotForm(t *testing.T) {
	server := &partialServer{has: []string{"PING", "SET", "GET", "CLUSTER MYID", "CLUSTER ADDSLOTS"},
		id: strings.Repeat("1", 40), isDown: true}
	var kept *record.Recording
	o := Options{
		Targets: []target.Target{server}, Features: features.FS, IDs: []string{"basics/get/2"}, Once: true,
		formLimit: 200 * time.Millisecond, NodeTimeout: 100 * time.Millisecond,
		Record: func(r *record.Recording) { kept = r },
	}
	if _, err := Run(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	if kept == nil || len(kept.Nodes) != 1 || kept.Nodes[0].Addr == "" {
		t.Fatalf("%+v", kept)
	}
	if !slices.ContainsFunc(kept.Wire, func(s record.RecordedExchange) bool {
		return strings.HasPrefix(s.Reply.Text, "CLUSTERDOWN")
	}) {
		t.Errorf("the reply that kept it from forming is not among %d", len(kept.Wire))
	}
}
