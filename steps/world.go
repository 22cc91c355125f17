package steps

import (
	"context"
	"hash/fnv"
	"math/rand/v2"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// World has the state of one scenario: its cluster, clients, replies and checks.
type World struct {
	ctx         context.Context
	pool        *pool
	nodeTimeout time.Duration
	seed        uint64

	cluster  *cluster
	changed  []changedOption // changed options, to be restored
	opened   []openedSlot    // open slots, to be closed
	atomic   atomicMove
	reusable bool // false if the cluster must not be reused

	began  time.Time // when the scenario got its cluster
	faults []injectedFault

	clients      map[string]*client
	last         reply
	sentBGSAVE   bool // a client has sent BGSAVE
	subscribers  []*subscriber
	pending      pendingReply // the connection that waits for a reply
	namedClients []*namedClient
	follower     *follower // the client that follows the writes of a node
	followers    map[string]*namedFollower
	data         dataset
	writer       *clusterClient               // the last cluster client that wrote
	notedInfo    map[string]map[string]string // by command and node
	notedKeys    map[string]keyState          // saved state of the keys of a node
	traffic      *traffic                     // background clients
	libraries    libraries
	scrape       scrape // the last metrics of the exporter
	writes       *reports.Writes
	bus          busState
	tool         toolRun        // the last call of redis-cli
	standalone   *standalone    // a server without cluster mode
	scratch      string         // a temporary folder, created on demand
	unused       []*target.Port // reserved ports without a listener
	unusedText   string         // the value of <unused.port>
	options      givenOptions   // of the node whose options the scenario changes
	control      controlState   // controllers that the scenario has started
	certificate  []byte         // the renewed certificate of the nodes

	recorder      *recorder  // nil: no recording
	failedForming *Recording // set if the nodes did not form a cluster
	scenario      *catalogue.Scenario
	otherReplies  map[string]string // expected replies that differ in the target's version
	step          string            // the text of the current step
	stepBegan     time.Time
	checks        int
	waits         []reports.Wait
	trace         trace
}

// reply is the last reply to a client of the scenario.
type reply struct {
	from    *member
	request []string
	value   wireValue
}

func newWorld(p *pool) *World {
	return &World{pool: p, nodeTimeout: p.nodeTimeout, clients: map[string]*client{}, reusable: true}
}

// random returns a random generator that depends only on the seed and the scenario.
func (w *World) random() *rand.Rand {
	id := fnv.New64a()
	id.Write([]byte(w.scenario.ID))
	return rand.New(rand.NewPCG(w.seed, id.Sum64()))
}

// check counts a check, and returns a failure with the expected and the actual result if it does not hold. All checks
// of steps go through it.
func (w *World) check(node string, holds bool, got string, want ...string) error {
	w.checks++
	if holds {
		return nil
	}
	return &failure{Node: node, Want: want, Got: got, At: time.Now()}
}

// checkEqual checks that got equals want.
func (w *World) checkEqual(node, got, want string) error {
	return w.check(node, got == want, got, want)
}

// close releases everything the scenario has. The cluster returns to the pool.
func (w *World) close() {
	for _, s := range w.subscribers {
		s.conn.Close()
	}
	for _, c := range w.clients {
		c.close()
	}
	w.pending.close()
	for _, x := range w.namedClients {
		x.close()
	}
	if w.follower != nil {
		w.follower.conn.Close()
	}
	for _, f := range w.followers {
		f.conn.Close()
	}
	if w.writer != nil {
		w.writer.close()
	}
	w.libraries.close()
	w.bus.close()
	w.closeTools()
	w.control.close()
	for _, port := range w.unused {
		port.Release()
	}
	if w.cluster != nil {
		if w.cluster.shared != nil {
			w.cluster.shared.deleteKeys(context.Background())
		}
		w.restoreOptions()
		w.closeSlots()
		w.endAtomicMoves()
		w.pool.giveBack(w.cluster, w.reusable, w.scenario)
	}
}

// commandContext returns a context with the time limit for one command of a client.
func (w *World) commandContext() (context.Context, context.CancelFunc) {
	return context.WithTimeout(w.ctx, clientLimit)
}
