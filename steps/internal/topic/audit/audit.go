package audit

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterspec/clusterspec/compose/faults"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/record"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

// node is what the goroutines of an audit know of a member. The steps change members while these run.
type node struct{ name, addr string }

// audit is the clients and watchers of a scenario, and what they have seen. It implements world.Auditor.
type audit struct {
	ctx         context.Context
	stop        context.CancelFunc
	running     sync.WaitGroup
	cluster     *cluster.Cluster // only for the goroutine of the steps
	proxy       *faults.Proxy    // knows the nodes that have other ports now; may be nil
	nodes       []node
	nodeTimeout time.Duration
	load        load
	// movesByAdapter says that the server moves slots in its own way, and may ask any client to try again meanwhile.
	movesByAdapter bool
	trace          func(node string, e wire.Exchange) // nil: requests are not recorded
	clients        []*client
	watchers       []*watcher
	gate           sync.RWMutex // clients hold it for each turn; locking it pauses them
	// hushed stops publishing while a cluster recovers. The proxy can lose a ping, which TCP cannot, and a node repeats
	// it only when the other has been silent.
	hushed atomic.Bool

	mutex      sync.Mutex
	round      *round
	lines      map[string]wire.NodeLine // what each node has last said of itself
	names      map[string]string        // by id
	replaced   map[string]bool          // nodes that say they are primaries, although a replica has taken over
	receivers  map[string]bool          // primaries that have got a slot since they started
	requested  map[string]time.Time     // when each replica was last asked to take over
	observed   []record.Observation
	seen       map[record.State]bool // in this round
	unexpected string                // the first error that a cluster has no reason to give
	unblocked  string                // the first UNBLOCKED that a blocked client has got in place of a redirection
	breach     *breach               // the first reply that no fault excuses
}

// End implements world.Auditor.
func (a *audit) End() []record.Observation {
	a.stop()
	a.running.Wait()
	return a.observed
}

// BeforeFailover implements world.Auditor.
func (a *audit) BeforeFailover(replica string, forced bool) {
	a.mutex.Lock()
	primary := a.names[a.lines[replica].PrimaryID]
	a.mutex.Unlock()
	a.lookAt(primary)
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.round.requests[replica], a.requested[replica] = forced || a.round.requests[replica], time.Now()
}

// BeforeMigrate implements world.Auditor.
func (a *audit) BeforeMigrate(from, to string, keys []string) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	for _, key := range keys {
		a.round.cross(key, from, to, true)
	}
}

// BeforeFault implements world.Auditor.
func (a *audit) BeforeFault(kind string, nodes []string) {
	for _, name := range nodes {
		m := a.cluster.Member(name)
		if m == nil {
			continue
		}
		ends := kind == "kill" || kind == "stop" || kind == "restart"
		kept := keepsNothing
		if ends && !m.Down {
			a.lookAt(name)
			kept = durabilityOf(a.ctx, m, kind != "kill")
		}
		a.mutex.Lock()
		if _, isDown := a.round.down[name]; ends && !isDown || kind == "wipe" {
			a.round.down[name] = shutdown{time.Now(), kept}
		}
		isPrimary := a.lines[name].SlotCount() > 0 && !a.replaced[name]
		a.round.fault(kind, name, isPrimary)
		if kind == "restart" {
			a.restart(name, isPrimary)
		}
		a.mutex.Unlock()
	}
}

// lookAt asks a running node at once, since the last step may have opened a slot.
func (a *audit) lookAt(name string) {
	i := slices.IndexFunc(a.nodes, func(n node) bool { return n.name == name })
	if i >= 0 && !a.cluster.Members[i].Down {
		a.watchers[i].look()
	}
}

func (a *audit) restart(name string, isPrimary bool) {
	if isPrimary && a.round.down[name].kept != keepsNothing {
		a.observe(record.Observation{State: record.PrimaryRestarted, Node: name})
		if a.receivers[name] {
			a.observe(record.Observation{State: record.RestartAfterMove, Node: name})
		}
	}
	delete(a.receivers, name)
	a.round.restart(name, isPrimary)
}

// durabilityOf asks a node what it would keep if it ended now, after a shutdown or without one.
func durabilityOf(ctx context.Context, m *cluster.Member, orderly bool) durability {
	option := func(name string) string {
		reply, _ := m.Ask(ctx, "CONFIG", "GET", name) // without an answer, nothing is expected of its files
		value, _ := reply.Get(name)
		return value.Text
	}
	switch appends := option("appendonly") == "yes"; {
	case appends && (orderly || option("appendfsync") == "always"), orderly && option("save") != "":
		return keepsAll
	case appends:
		return keepsOlder
	}
	return keepsNothing
}

// observe records a state. The caller holds the mutex.
func (a *audit) observe(o record.Observation) {
	o.At, a.seen[o.State] = time.Now(), true
	a.observed = append(a.observed, o)
}

// observeOnce records a state unless the round has reached it before.
func (a *audit) observeOnce(state record.State, node string) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if !a.seen[state] && a.ctx.Err() == nil {
		a.observe(record.Observation{State: state, Node: node})
	}
}

// noteRefusal records an error that a client does not follow.
func (a *audit) noteRefusal(node string, reply wire.Value, command []string) {
	// With cluster-allow-reads-when-down a script starts, and is refused at its write, with the code ERR.
	if reply.ErrorCode() == "CLUSTERDOWN" || strings.Contains(reply.Text, "while the cluster is down") {
		a.observeOnce(record.ClusterDown, node)
		return
	}
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if a.unexpected == "" && !slices.Contains(expectedErrors, reply.ErrorCode()) {
		a.unexpected = fmt.Sprintf("%s from node %s in answer to %s", reply, node, show.Command(command))
	}
}

func (a *audit) noteAsk(key, from, to string) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.round.cross(key, from, to, false)
}

func (a *audit) noteUnblocked(text string) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.unblocked = cmp.Or(a.unblocked, text)
}

func (a *audit) noteBreach(b *breach) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.breach = cmp.Or(a.breach, b)
}

// someReplica returns a node that has last said that it follows a primary, or -1.
func (a *audit) someReplica(primary string, r *rand.Rand) int {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	for _, i := range r.Perm(len(a.nodes)) {
		if a.names[a.lines[a.nodes[i].name].PrimaryID] == primary {
			return i
		}
	}
	return -1
}

// replicasOf returns how many replicas the shard of a node had when the round began.
func (a *audit) replicasOf(node string) int {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	return a.round.shardOf(node).replicas
}

// beginRound starts a round with the roles that the nodes have reported last. The caller holds the mutex.
func (a *audit) beginRound() {
	primaries := map[string]string{}
	for name, line := range a.lines {
		primaries[name] = name
		if a.names[line.PrimaryID] != "" {
			primaries[name] = a.names[line.PrimaryID]
		}
	}
	requests := a.round.requests // one may still be under way
	a.round, a.seen = newRound(primaries), map[record.State]bool{}
	a.round.requests = requests
	for name, line := range a.lines {
		a.noteSlots(name, line)
	}
}
