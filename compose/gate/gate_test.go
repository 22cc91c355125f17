package gate_test

import (
	"context"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/clusterspec/clusterspec/compose/gate"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reference"
)

// The key "auk" is on the first node, and "bear" on the second.
func start(t *testing.T, config map[string]string) (*reference.Cluster, *gate.Gates) {
	t.Parallel()
	cluster := reference.StartCluster(t, reference.Options{Primaries: 3, Config: config})
	gates, err := gate.Open(cluster.Addrs(), gate.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(gates.Close)
	return cluster, gates
}

func dial(t *testing.T, addr string) *wire.Conn {
	t.Helper()
	conn, err := wire.Dial(t.Context(), addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn
}

// talk sends requests in one write, and returns the replies or the error.
func talk(t *testing.T, conn *wire.Conn, requests ...string) string {
	var commands [][]string
	for _, request := range requests {
		commands = append(commands, strings.Fields(request))
	}
	replies, err := conn.Pipeline(t.Context(), commands...)
	if err != nil {
		return "closed"
	}
	return fmt.Sprint(replies)
}

func expect(t *testing.T, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for began := time.Now(); !holds(); time.Sleep(5 * time.Millisecond) {
		if time.Since(began) > time.Minute {
			t.Fatal("it never came true that ", what)
		}
	}
}

func portOf(addr string) string { return addr[strings.LastIndexByte(addr, ':')+1:] }

func TestRepliesNameOnlyGates(t *testing.T) {
	cluster, gates := start(t, nil)
	for _, protocol := range []string{"2", "3"} {
		conn := dial(t, gates.Addrs()[0])
		talk(t, conn, "HELLO "+protocol)
		for request, form := range map[string]string{"CLUSTER SLOTS": "integer %s,", "CLUSTER SHARDS": "integer %s,",
			"CLUSTER NODES": ":%s@", "GET bear": ":%s\""} {
			got := talk(t, conn, request)
			own, ofGate := fmt.Sprintf(form, portOf(cluster.Addrs()[1])), fmt.Sprintf(form, portOf(gates.Addrs()[1]))
			if strings.Contains(got, own) || !strings.Contains(got, ofGate) {
				t.Errorf("RESP%s, %s: %s", protocol, request, got)
			}
		}
	}
}

func TestMissingHostStaysMissing(t *testing.T) {
	_, gates := start(t, map[string]string{"cluster-preferred-endpoint-type": "unknown-endpoint"})
	conn := dial(t, gates.Addrs()[0])
	expect(t, talk(t, conn, "GET bear"), `[error "MOVED 8943 :`+portOf(gates.Addrs()[1])+`"]`)
	if got := talk(t, conn, "CLUSTER SLOTS"); !strings.Contains(got, "null bulk, integer "+portOf(gates.Addrs()[1])) {
		t.Error(got)
	}
}

func TestValuesAreNotTranslated(t *testing.T) {
	cluster, gates := start(t, nil)
	conn, value := dial(t, gates.Addrs()[0]), "MOVED 1 "+cluster.Addrs()[1]
	if _, err := conn.Do(t.Context(), "SET", "auk", value); err != nil {
		t.Fatal(err)
	}
	expect(t, talk(t, conn, "GET auk"), fmt.Sprintf("[bulk %q]", value))
}

func TestFaults(t *testing.T) {
	transaction := []string{"MULTI", "INCR auk", "EXEC"}
	for name, c := range map[string]struct {
		fault         gate.Fault
		requests      []string
		replies, left string
	}{
		"lost reply": {gate.Fault{LoseReply: true}, []string{"INCR auk"}, "closed", `[bulk "1"]`},
		"lost EXEC":  {gate.Fault{LoseReply: true}, transaction, "closed", `[bulk "1"]`},
		"dropped":    {gate.Fault{Drop: true}, []string{"INCR auk"}, "closed", "[null bulk]"},
		"refused": {gate.Fault{Error: "LOADING\r\n+OK"}, []string{"PING", "INCR auk", "INCR auk"},
			`[simple "PONG" error "LOADING +OK" integer 1]`, `[bulk "1"]`},
		"refused in a transaction": {gate.Fault{Error: "TRYAGAIN"}, transaction,
			`[simple "OK" error "TRYAGAIN" error "EXECABORT Transaction discarded because of previous errors."]`,
			"[null bulk]"},
		"another key": {gate.Fault{Drop: true, Key: "bear"}, []string{"INCR auk"}, "[integer 1]", `[bulk "1"]`},
	} {
		t.Run(name, func(t *testing.T) {
			_, gates := start(t, nil)
			c.fault.Times = 1
			gates.Inject(c.fault)
			expect(t, talk(t, dial(t, gates.Addrs()[0]), c.requests...), c.replies)
			expect(t, talk(t, dial(t, gates.Addrs()[0]), "GET auk"), c.left)
		})
	}
}

func TestLateReplyHasBeenExecuted(t *testing.T) {
	_, gates := start(t, nil)
	gates.Inject(gate.Fault{Command: "incr", Delay: time.Hour, Times: 1})
	slow, other := dial(t, gates.Addrs()[0]), dial(t, gates.Addrs()[0])
	if err := slow.Send("INCR", "auk"); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the write is recorded", func() bool { return gates.Findings().Requests > 0 })
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if reply, err := slow.Receive(ctx); err == nil {
		t.Error("the reply has come:", reply)
	}
	expect(t, talk(t, other, "INCR auk"), "[integer 2]")
	expect(t, fmt.Sprint(gates.Findings().RepeatedWrites.Count), "1")
}

// TestMessagesAreNoReplies would pair a message with the PING, and so refuse the wrong request.
func TestMessagesAreNoReplies(t *testing.T) {
	for _, protocol := range []string{"2", "3"} {
		t.Run(protocol, func(t *testing.T) {
			_, gates := start(t, nil)
			conn := dial(t, gates.Addrs()[0])
			talk(t, conn, "HELLO "+protocol)
			gates.Inject(gate.Fault{Command: "ping", Error: "ERR injected"})
			conn.Send("SUBSCRIBE", "a", "b")
			conn.Receive(t.Context())
			conn.Receive(t.Context())
			talk(t, dial(t, gates.Addrs()[0]), "PUBLISH a hello")
			conn.Send("PING")
			message, _ := conn.Receive(t.Context())
			reply, _ := conn.Receive(t.Context())
			if len(message.Items) != 3 || reply.Text != "ERR injected" {
				t.Errorf("%s, then %s", message, reply)
			}
		})
	}
}

func TestGateFollowsItsNode(t *testing.T) {
	cluster, gates := start(t, nil)
	accepts := func(addr string) bool {
		conn, err := net.Dial("tcp", addr)
		if err == nil {
			conn.Close()
		}
		return err == nil
	}
	node, before := cluster.Nodes()[0], gates.Addrs()[0]
	conn := dial(t, before)
	talk(t, conn, "PING")
	after, err := gates.Readdress(node.Addr(), 0)
	if err != nil || after == before || talk(t, conn, "PING") != "closed" {
		t.Errorf("from %s to %s: %v", before, after, err)
	}
	expect(t, talk(t, dial(t, gates.Addrs()[1]), "GET auk"), `[error "MOVED 1594 `+after+`"]`)
	node.Kill()
	eventually(t, "the gate refuses connections", func() bool { return !accepts(after) })
	if err := node.Start(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the gate accepts connections", func() bool { return accepts(after) })
}

func TestFindings(t *testing.T) {
	cluster, gates := start(t, nil)
	if _, err := cluster.BeginMove(t.Context(), cluster.Nodes()[1], 1594, 1594); err != nil {
		t.Fatal(err)
	}
	source, target := dial(t, gates.Addrs()[0]), dial(t, gates.Addrs()[1])
	talk(t, source, "GET auk")
	talk(t, target, "ASKING", "GET auk")
	talk(t, source, "GET auk")
	talk(t, target, "GET auk")
	for _, request := range []string{"GET bear", "SET bear secret"} { // only the write counts
		gates.Inject(gate.Fault{LoseReply: true, Times: 1})
		talk(t, dial(t, gates.Addrs()[1]), request)
		talk(t, target, request)
	}
	talk(t, source, "GET bear")
	found := gates.Findings()
	counts := fmt.Sprint(found.MissingAsking.Count, found.RepeatedWrites.Count, found.WrongNode.Count,
		found.Spinning.Count)
	if counts != "1 1 1 0" || strings.Contains(found.String(), "secret") {
		t.Error(found)
	}
	burst := strings.Split(strings.Repeat("GET bear,", 2*gate.SpinningRate)+"PING", ",")
	eventually(t, "it counts as spinning", func() bool {
		talk(t, source, burst...)
		return gates.Findings().Spinning.Count > 0
	})
}

func Example() {
	ctx := context.Background()
	cluster, err := reference.Start(ctx, reference.Options{})
	if err != nil {
		panic(err)
	}
	defer cluster.Close()
	gates, err := gate.Open(cluster.Addrs(), gate.Options{})
	if err != nil {
		panic(err)
	}
	defer gates.Close()
	client := redis.NewClusterClient(&redis.ClusterOptions{Addrs: gates.Addrs()})
	defer client.Close()

	gates.Inject(gate.Fault{Key: "visits", LoseReply: true, Times: 1})
	fmt.Println(client.Incr(ctx, "visits").Val(), gates.Findings().RepeatedWrites.First)
	// Output: 2 "incr visits" was executed again, after its reply was lost or late
}
