//go:build unix

package server

import (
	"fmt"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
	"github.com/clusterspec/clusterspec/reference/control/topology"
	"github.com/clusterspec/clusterspec/reference/control/work"
	"github.com/clusterspec/clusterspec/reference/oracle"
)

// The servers of a trial: three primaries, and replicas of the first two.
const (
	source = iota
	target
	bystander
	replicaOf // plus the primary
	servers   = replicaOf + 2
)

// tags hash to slots of the source.
var tags = map[string]int{"b": 3300, "f": 3168, "j": 3564}

// keysPerSlot is more than the first MIGRATE takes.
const keysPerSlot = 140

// trial is one move, with the test in the place of the runner and the Raft group.
type trial struct {
	t       *testing.T
	servers []*oracle.Server
	dead    *oracle.Server
	nodes   *nodes
	journal *journal.Journal
	id      string
	rate    int // keys per second; with a limit, newer servers move keys one by one too

	steps   int
	before  func(*work.Step) // for each step that involves a node
	after   func(*work.Step)
	deposed bool // the course is dropped, and started again from the journal
	trail   []string

	values map[string]string // as acknowledged; empty for a deleted key
	writes int
	// unguarded: a new source may not know that keys have moved, so clients may miss them and cannot delete them.
	unguarded bool
}

func newTrial(t *testing.T) *trial {
	x := &trial{t: t, journal: journal.New(), rate: 1_000_000, values: map[string]string{},
		before: func(*work.Step) {}, after: func(*work.Step) {}}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(strings.Join(x.trail[:min(len(x.trail), 150)], "\n"))
		}
	})
	for i := range servers {
		// A busy machine must not cause failovers.
		s := oracle.Start(t, "--cluster-enabled", "yes", "--cluster-node-timeout", "15000",
			"--cluster-replica-validity-factor", "0", "--repl-diskless-sync-delay", "0", "--repl-ping-replica-period", "1")
		s.Must("CLUSTER SET-CONFIG-EPOCH %d", i+1)
		if i < replicaOf {
			s.Must("CLUSTER ADDSLOTSRANGE %d %d", i*topology.SlotCount/3, (i+1)*topology.SlotCount/3-1)
		}
		for _, other := range x.servers {
			s.Must("CLUSTER MEET 127.0.0.1 %d", other.Port)
		}
		x.servers = append(x.servers, s)
	}
	x.nodes = newNodes([]string{x.servers[bystander].Addr()}, Credentials{})
	t.Cleanup(x.nodes.close)
	for _, primary := range []int{source, target} {
		id := x.idOf(primary)
		x.until("a replica follows its primary", func() bool {
			reply, _ := x.servers[replicaOf+primary].Do("CLUSTER REPLICATE " + id)
			return reply == "+OK"
		})
	}
	x.untilAll("CLUSTER INFO", "cluster_state:ok")
	for _, primary := range []int{source, target} {
		x.untilAll("CLUSTER NODES", "slave "+x.idOf(primary))
		x.untilReplicated(primary)
	}
	for tag := range tags {
		for i := range keysPerSlot {
			x.set(fmt.Sprintf("{%s}%d", tag, i))
		}
	}
	return x
}

func (x *trial) idOf(server int) string { return x.servers[server].Must("CLUSTER MYID") }

func (x *trial) until(what string, so func() bool) {
	x.t.Helper()
	for end := time.Now().Add(3 * time.Minute); !so(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			x.t.Fatalf("in vain waited until %s", what)
		}
	}
}

// untilAll waits until a reply of every running server has a text.
func (x *trial) untilAll(command, text string) {
	x.t.Helper()
	for _, s := range x.servers {
		x.until(s.Addr()+" says "+text,
			func() bool { return s == x.dead || strings.Contains(s.Must("%s", command), text) })
	}
}

// untilReplicated waits until a replica has all writes, so that a failover by itself loses none.
func (x *trial) untilReplicated(primary int) {
	stats := func(server int) topology.Stats {
		return topology.ParseStats(x.servers[server].Must("INFO replication"))
	}
	x.until("a replica has caught up", func() bool {
		ahead, behind := stats(primary), stats(replicaOf+primary)
		return behind.LinkUp && ahead.Offset > 0 && behind.Offset >= ahead.Offset
	})
}

// kill kills a primary, and waits until the others have elected its replica.
func (x *trial) kill(primary int) {
	x.untilReplicated(primary)
	x.dead = x.servers[primary]
	x.dead.Kill()
	x.occupy(x.dead.BusPort)
	timeout := func(milliseconds int) {
		for _, s := range x.servers {
			if s != x.dead {
				s.Must("CONFIG SET cluster-node-timeout %d", milliseconds)
			}
		}
	}
	timeout(1500)
	x.untilPromoted(primary)
	timeout(15000)
}

// occupy keeps the server of another trial from the port of a dead one. Nodes never count a peer as failed at whose
// address another one answers.
func (x *trial) occupy(port int) {
	listener, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port))
	if err != nil {
		x.t.Fatal(err)
	}
	x.t.Cleanup(func() { listener.Close() }) // it accepts nobody, like a host that hangs
}

func (x *trial) failOver(primary int) {
	x.servers[replicaOf+primary].Must("CLUSTER FAILOVER")
	x.untilPromoted(primary)
	x.until("the old primary follows", func() bool {
		reply, _ := x.servers[primary].Do("ROLE")
		return strings.HasPrefix(reply, "slave")
	})
	time.Sleep(100 * time.Millisecond) // a controller that stands still for less than this does not notice it
}

func (x *trial) untilPromoted(primary int) {
	x.until("the replica has taken over",
		func() bool { return strings.HasPrefix(x.servers[replicaOf+primary].Must("ROLE"), "master") })
}

// move is the migration of the tags' slots to the target.
func (x *trial) move() journal.Spec {
	move := journal.Move{To: x.idOf(target), Shard: []string{x.idOf(target), x.idOf(replicaOf + target)}}
	for _, slot := range tags {
		move.Slots.Add(slot)
	}
	return journal.Spec{Kind: journal.Migrate, Moves: []journal.Move{move}, KeysPerSecond: x.rate}
}

// run starts the move, and returns the operation when it has ended.
func (x *trial) run() *journal.Operation {
	x.id = x.record(journal.Entry{Accept: &journal.Accept{Spec: x.move()}}).ID
	return x.ask(journal.Running)
}

// ask changes the state of the operation, and returns it when it has ended.
func (x *trial) ask(state journal.State) *journal.Operation {
	x.record(journal.Entry{Operation: x.id, Ask: &journal.Ask{State: state}})
	for x.operation().State.Active() {
		x.deposed = false
		x.follow(work.Of(x.operation(), ""))
	}
	return x.operation()
}

func (x *trial) operation() *journal.Operation { return x.journal.Operations[x.id] }

func (x *trial) intent() (intent rule.Intent) {
	if op := x.operation(); op != nil {
		intent.Spec = op.Spec
	}
	return intent
}

func (x *trial) record(entry journal.Entry) *journal.Operation {
	entry.Time = time.Now()
	op, err := x.journal.Apply(x.journal.Index+1, entry)
	if err != nil {
		x.t.Fatal(err)
	}
	return op
}

func (x *trial) follow(course work.Course) {
	for step := range course {
		if x.deposed {
			return
		}
		involves := step.Look || step.Commands != nil
		if involves {
			x.before(step)
		}
		begin := time.Now()
		switch {
		case step.Look:
			step.Seen, step.Err = x.nodes.queryAll(x.t.Context())
			x.trail = append(x.trail, "look")
		case step.Record != nil:
			x.trail = append(x.trail, "record "+x.record(*step.Record).LastError)
		case step.Commands != nil:
			step.Replies, step.Err = x.nodes.change(x.t.Context(), x.intent(), step, func() bool { return true })
			x.trail = append(x.trail, fmt.Sprintf("%.4s %.80s: %.100q %v", step.Node,
				fmt.Sprint(step.Commands[len(step.Commands)/2]), fmt.Sprint(step.Replies), step.Err))
		case step.Alone != nil:
			x.follow(step.Alone)
		case step.Lanes != nil:
			for _, lane := range step.Lanes {
				x.follow(lane)
			}
		default:
			time.Sleep(step.Wait)
		}
		step.Now, step.Took, step.Operation = time.Now(), time.Since(begin), x.operation()
		if involves {
			x.steps++
			x.after(step)
		}
	}
}

// do sends a command as a client would, and reports whether the cluster served it.
func (x *trial) do(command ...string) (reply work.Reply, served bool) {
	address, commands := x.servers[bystander].Addr(), [][]string{command}
	for range 5 {
		replies, err := x.nodes.sendTo(x.t.Context(), endpoint{address: address}, commandTimeout, commands)
		if err != nil {
			return reply, false
		}
		reply = replies[len(replies)-1]
		switch words := strings.Fields(reply.Err); {
		case reply.Err == "":
			return reply, true
		case words[0] == "MOVED":
			address, commands = words[2], [][]string{command}
		case words[0] == "ASK":
			address, commands = words[2], [][]string{{"ASKING"}, command}
		default:
			return reply, false
		}
	}
	return reply, false
}

func (x *trial) set(key string) {
	x.writes++
	if _, served := x.do("SET", key, strconv.Itoa(x.writes)); served {
		x.values[key] = strconv.Itoa(x.writes)
	}
}

// work reads, overwrites, creates and deletes a key of each slot.
func (x *trial) work() {
	for tag := range tags {
		key := func(n int) string { return fmt.Sprintf("{%s}%d", tag, n) }
		old := key(x.steps * 7 % keysPerSlot)
		if got, served := x.do("GET", old); served && got.Text != x.values[old] && (got.Text != "" || !x.unguarded) {
			x.t.Errorf("after step %d, %s is %q, and %q was acknowledged", x.steps, old, got.Text, x.values[old])
		}
		x.set(old)
		if !x.unguarded || x.steps%8 == 0 { // fewer than the move takes away
			x.set(key(keysPerSlot + x.steps))
		}
		if unwanted := key((x.steps*7 + 3) % keysPerSlot); !x.unguarded {
			if _, served := x.do("DEL", unwanted); served {
				x.values[unwanted] = ""
			}
		}
	}
}

// checkCompleted expects the slots at the target's shard, closed and with all values, and every node serving.
func (x *trial) checkCompleted() {
	x.t.Helper()
	op := x.operation()
	if op.State != journal.Completed {
		x.t.Fatalf("the operation is %s: %s", op.State, op.LastError)
	}
	x.untilAll("CLUSTER INFO", "cluster_state:ok")
	if owner := x.look().Acting(op.Moves[0].Shard); !op.Slots().Without(owner.Slots).Empty() {
		x.t.Errorf("the target owns %s", owner.Slots)
	}
	if open := x.open(); !open.Empty() {
		x.t.Errorf("slots %s are open", open)
	}
	x.checkValues()
}

func (x *trial) look() *topology.Cluster {
	seen, err := x.nodes.queryAll(x.t.Context())
	if err != nil {
		x.t.Fatal(err)
	}
	return seen
}

// open returns the slots that are open on a primary.
func (x *trial) open() (slots topology.Slots) {
	seen := x.look()
	for _, open := range seen.Open {
		if seen.Node(open.At).IsPrimary() {
			slots.Add(open.Slot)
		}
	}
	return slots
}

func (x *trial) checkValues() {
	x.t.Helper()
	if len(x.values) < 3*keysPerSlot {
		x.t.Errorf("only %d keys were written", len(x.values))
	}
	for key, value := range x.values {
		if got, _ := x.do("GET", key); got.Text != value || got.Err != "" {
			x.t.Errorf("%s is %q %s, and %q was acknowledged", key, got.Text, got.Err, value)
		}
	}
}
