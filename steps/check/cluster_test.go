package check

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reference/control"
	"github.com/clusterspec/clusterspec/reports"
)

// TestMain also makes the test program the clusterspec that findings name.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "ctl" {
		root := &cobra.Command{SilenceUsage: true}
		root.AddCommand(control.CtlWith(access.Lend))
		if root.Execute() != nil {
			os.Exit(1)
		}
		return
	}
	pauses = []time.Duration{100 * time.Millisecond, 200 * time.Millisecond}
	os.Exit(m.Run())
}

// program is the real server of these tests. CLUSTERSPEC_TEST_SERVER may name another one, such as valkey-server.
var program = cmp.Or(os.Getenv("CLUSTERSPEC_TEST_SERVER"), "redis-server")

// server is that program on three addresses of this machine.
func server(options string) string {
	if strings.Contains(program, "valkey") {
		options += " --cluster-databases 2"
	}
	return "exec:" + program + " --port {port} --bind 127.0.0.1 127.0.0.2 127.0.0.3 --cluster-enabled yes " +
		"--cluster-node-timeout {timeout} --dir {dir} --repl-diskless-sync-delay 0 --repl-ping-replica-period 1 " +
		// no failovers on a busy machine: each finding depends on the current primaries
		"--cluster-allow-replica-migration no --cluster-replica-no-failover yes " +
		strings.Join(needs.BusWaiver(program), " ") + " " + options
}

const (
	nodeTimeout = "1000" // ms
	patience    = 30 * time.Second
)

// testCluster is a real cluster with keys, in which tests cause findings.
type testCluster struct {
	*testing.T
	ctx     context.Context
	nodes   []target.Node
	ids     []string
	ask     []int   // the nodes whose addresses a check is given
	options Options // of every check
	before  func()  // is called before each check, if set
	values  map[place]string
	// uptime, if set, replaces that of the nodes, so that their average rate of writes does not depend on this machine.
	uptime string
	// elections makes a check report that the replicas start none.
	elections bool
}

// place is a key in a database.
type place struct{ db, key string }

// Keys with these tags are in the slots 3300, 7365 and 15495, one of each primary.
const first, second, third = "{b}", "{c}", "{a}"

func startCluster(t *testing.T, ctx context.Context, spec string, nodes int) *testCluster {
	t.Helper()
	needs.Program(t, program)
	needs.Program(t, "redis-cli") // for the commands of findings
	server, err := catalog.Parse(spec, target.Env{})
	if err != nil {
		t.Fatal(err)
	}
	started, err := server.Start(ctx,
		target.Topology{Nodes: nodes, Options: map[string]string{target.NodeTimeoutOption: nodeTimeout}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { started.Close() })
	c := &testCluster{T: t, ctx: ctx, nodes: slices.Clone(started.Nodes()), ask: []int{0}, values: map[place]string{}}
	for i := range c.nodes {
		c.ids = append(c.ids, c.do(i, "CLUSTER", "MYID").Text)
	}
	return c
}

// form makes the first three nodes primaries with keys, and the others their replicas in turn.
func (c *testCluster) form(accept ...string) {
	c.Helper()
	for i := range c.nodes {
		c.do(i, "CLUSTER", "SET-CONFIG-EPOCH", strconv.Itoa(i+1))
		for j := range i {
			c.meet(i, j)
		}
	}
	for i, slots := range [][]string{{"0", "5460"}, {"5461", "10922"}, {"10923", "16383"}} {
		c.do(i, "CLUSTER", "ADDSLOTSRANGE", slots[0], slots[1])
	}
	for i := 3; i < len(c.nodes); i++ {
		c.until("a replica follows", func() bool { return !c.try(i, "CLUSTER", "REPLICATE", c.ids[i%3]).IsError() })
	}
	c.options.Accept = accept
	c.await("")
	for _, db := range []string{"0", "1"} {
		for i := 0; i < 20 && !c.try(0, "SELECT", db).IsError(); i++ {
			for _, tag := range []string{first, second, third} {
				c.set(place{db, tag + strconv.Itoa(i)}, fmt.Sprint("value ", db, tag, i))
			}
		}
	}
}

func (c *testCluster) meet(a, b int) {
	host, port, _ := net.SplitHostPort(c.nodes[b].Addr())
	c.do(a, "CLUSTER", "MEET", host, port, strconv.Itoa(c.nodes[b].BusPort()))
}

// send sends commands on a new connection, and returns the last reply.
func (c *testCluster) send(addr string, commands ...[]string) wire.Value {
	c.Helper()
	conn, err := wire.Dial(c.ctx, addr)
	if err != nil {
		c.Fatal(err)
	}
	defer conn.Close()
	replies, err := conn.Pipeline(c.ctx, commands...)
	if err != nil {
		c.Fatalf("%.80q on %s: %v", commands, addr, err)
	}
	return replies[len(replies)-1]
}

func (c *testCluster) try(node int, args ...string) wire.Value {
	c.Helper()
	return c.send(c.nodes[node].Addr(), args)
}

// do sends a command that must succeed.
func (c *testCluster) do(node int, args ...string) wire.Value {
	c.Helper()
	reply := c.try(node, args...)
	if reply.IsError() {
		c.Fatalf("%.80q on node %d: %s", args, node, reply)
	}
	return reply
}

func (c *testCluster) all(args ...string) {
	c.Helper()
	for i := range c.nodes {
		c.do(i, args...)
	}
}

func (c *testCluster) info(node int, field string) string {
	return wire.ParseInfo(c.do(node, "INFO").Text)[field]
}

// asClient sends a command about a key, and follows redirections.
func (c *testCluster) asClient(db string, command ...string) (reply wire.Value) {
	addr, before := c.nodes[c.ask[0]].Addr(), "PING"
	for range 4 {
		reply = c.send(addr, []string{"SELECT", db}, []string{before}, command)
		switch words := strings.Fields(reply.Text); reply.ErrorCode() {
		case "MOVED":
			addr, before = words[2], "PING"
		case "ASK":
			addr, before = words[2], "ASKING"
		default:
			return reply
		}
	}
	return reply
}

func (c *testCluster) set(at place, value string) {
	c.Helper()
	c.until("a key is written", func() bool { return !c.asClient(at.db, "SET", at.key, value).IsError() })
	c.values[at] = value
}

// verify reads all values as a client.
func (c *testCluster) verify() {
	c.Helper()
	for at, want := range c.values {
		var got wire.Value
		c.until("a key is served", func() bool { got = c.asClient(at.db, "GET", at.key); return !got.IsError() })
		if got.Text != want {
			c.Fatalf("%s in database %s is %s, want %q", at.key, at.db, got, want)
		}
	}
}

func (c *testCluster) until(what string, holds func() bool) {
	c.Helper()
	for end := time.Now().Add(patience); !holds(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			c.Fatal("waited in vain until ", what)
		}
	}
}

func (c *testCluster) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

func (c *testCluster) node(i int) target.AbleNode { return c.nodes[i].(target.AbleNode) }

func (c *testCluster) check() (report *Report) {
	c.Helper()
	var addrs []string
	for _, i := range c.ask {
		addrs = append(addrs, c.nodes[i].Addr())
	}
	o := c.options
	if !c.elections {
		o.Accept = append(slices.Clone(o.Accept), "no-failover")
	}
	o.Program, o.CLI = os.Args[0], reports.CommandLine(access.Of(c.ctx).Flags())
	c.until("a node answers", func() bool { // on a busy machine it may not do so in time
		if c.before != nil {
			c.before()
		}
		if c.uptime == "" {
			report, _ = Check(c.ctx, addrs, time.Second, o)
		} else if facts, err := Look(c.ctx, addrs, time.Second); err == nil {
			for _, node := range facts.Nodes {
				if node.Info != nil {
					node.Info["uptime_in_seconds"] = c.uptime
				}
			}
			report = Judge(facts, o)
		}
		return report != nil && !strings.Contains(fmt.Sprint(report.Unjudged), "no answer in time")
	})
	return report
}

// caused has the ids of the findings that tests have caused.
var caused sync.Map

// await checks the cluster until it has exactly these findings, given as ids with spaces between them.
func (c *testCluster) await(want string) *Report {
	c.Helper()
	for end := time.Now().Add(patience); ; time.Sleep(50 * time.Millisecond) {
		report := c.check()
		var got []string
		for _, f := range report.Findings {
			got = append(got, f.ID)
		}
		if strings.Join(got, " ") == want {
			for _, f := range report.Findings {
				caused.Store(f.ID, true)
				if f.What == "" || f.Why == "" || f.How == "" {
					c.Errorf("a finding says too little: %+v", f)
				}
			}
			return report
		}
		if time.Now().After(end) {
			var text strings.Builder
			report.WriteText(&text, false)
			c.Fatalf("found %q, want %q\n%s", got, want, text.String())
		}
	}
}

// story is a cause, the findings that it has, and how they are resolved.
type story struct {
	name    string
	cause   func()
	want    string
	says    string // a part of the report
	typed   bool   // the findings have commands
	byHand  func() // what the findings say in words; it is done before their commands
	restore func() // leaves the cluster as the next story expects it
}

// tell causes the findings of each story, follows their advice, and expects no finding and every value as it was.
func (c *testCluster) tell(stories ...story) {
	whole := c.T
	for _, s := range stories {
		passed := whole.Run(s.name, func(t *testing.T) {
			options := c.options
			c.T = t
			s.cause()
			report := c.await(s.want)
			var text strings.Builder
			report.WriteText(&text, false)
			if !strings.Contains(text.String(), s.says) {
				t.Errorf("the report does not say %q:\n%s", s.says, &text)
			}
			var commands []string
			for _, f := range report.Findings {
				commands = append(commands, f.Do...)
			}
			if len(commands) > 0 != s.typed {
				t.Fatalf("commands are expected: %v\n%s", s.typed, &text)
			}
			if s.byHand != nil {
				s.byHand()
			}
			for _, command := range commands {
				c.shell(command)
			}
			c.await("")
			c.verify()
			c.options = options
			if s.restore != nil {
				s.restore()
			}
		})
		c.T = whole
		if !passed {
			whole.FailNow()
		}
	}
}

// shell types a command.
func (c *testCluster) shell(command string) {
	c.Helper()
	cmd := exec.CommandContext(c.ctx, "sh", "-c", command)
	cmd.Env = append(os.Environ(), access.Of(c.ctx).Environment()...)
	out, err := cmd.CombinedOutput()
	c.Logf("%s\n%s", command, out)
	if err != nil || strings.HasPrefix(command, "redis-cli") && strings.Contains(string(out), "ERR") {
		c.Fatal("the command fails: ", err)
	}
}

// accept leaves findings out until the end of a story.
func (c *testCluster) accept(ids ...string) { c.options.Accept = slices.Concat(c.options.Accept, ids) }

// limit changes thresholds until the end of a story.
func (c *testCluster) limit(change func(*Limits)) {
	c.options.Limits = DefaultLimits()
	change(&c.options.Limits)
}
