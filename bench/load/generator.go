package load

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/clusterspec/clusterspec/bench/pace"
	"github.com/clusterspec/clusterspec/compose/access"
)

// Generator drives a set of connections to a cluster. It must be used from one goroutine.
type Generator struct {
	config  Config
	way     access.Access // for all connections
	render  *renderer
	expect  *expectations
	network network
	entries []entry
	slots   []uint16 // slot of each key; only set if there are several nodes
	random  *rand.Rand
	epoch   time.Time // zero of the generator's clock, in nanoseconds
	scratch []byte

	nodes  []*node
	byAddr map[string]*node
	conns  []*conn
	dirty  []*conn // connections with data in out since the last flush
	serves *slotMap

	learned  atomic.Pointer[slotMap] // a newer slot map, to be adopted by the loop
	learning atomic.Bool
	learnAt  int64 // when it may be refreshed again
	dials    dials
	received []byte // TLS data before decryption
	refused  error  // the last error of an attempt to connect

	run
}

// run is the state of one Run.
type run struct {
	sample   *Sample
	refusal  string         // the first error reply
	schedule *pace.Schedule // nil: closed loop
	begun    int64
	heldAt   int64 // when so many requests were last unanswered that no more could be sent
	stopAt   int64
	running  bool // requests are still being sent
	inFlight int
	tickAt   int64

	every     time.Duration // length of an interval; 0: a single sample
	intervals []*Sample
}

// Open gets the slot map and connects, as the context says (access.With, WithPortable).
func Open(ctx context.Context, config Config) (_ *Generator, err error) {
	if err := config.Validate(); err != nil {
		return nil, err
	}
	if config.Timeout == 0 {
		config.Timeout = DefaultTimeout
	}
	serves, err := loadSlots(ctx, config.Addrs)
	if err != nil {
		return nil, err
	}
	g := &Generator{
		config: config, way: access.Of(ctx), serves: serves, epoch: time.Now(), byAddr: make(map[string]*node),
		render:  newRenderer(config.Workload),
		expect:  newExpectations(config.Workload, config.Pipeline),
		entries: config.Workload.draw(config.Seed),
		random:  rand.New(rand.NewPCG(config.Seed, 1)), received: make([]byte, receivedMax),
	}
	if g.network, err = newNetwork(ctx); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			g.Close()
		}
	}()
	g.sample = NewSample()
	g.assign(g.entries, false)
	return g, g.awaitConnections(ctx)
}

// Close closes all connections.
func (g *Generator) Close() error {
	g.dials.close()
	for _, c := range g.conns {
		c.reset()
	}
	g.network.close()
	return nil
}

// awaitConnections runs the loop until all connections are up.
func (g *Generator) awaitConnections(ctx context.Context) error {
	deadline := g.now() + int64(g.config.Timeout)
	for {
		waiting := g.firstDown()
		if waiting == nil {
			return nil
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		if g.now() > deadline {
			err := fmt.Errorf("connecting %d times to %s: not done within %v", len(waiting.node.conns),
				waiting.node.addr, g.config.Timeout)
			if g.refused != nil {
				err = fmt.Errorf("%w: %w", err, g.refused)
			}
			return err
		}
		g.turn()
	}
}

func (g *Generator) firstDown() *conn {
	for _, c := range g.conns {
		if c.state != up {
			return c
		}
	}
	return nil
}

// now is the time on the generator's clock.
func (g *Generator) now() int64 { return int64(time.Since(g.epoch)) }

// assign distributes connections and entries over the primaries.
func (g *Generator) assign(entries []entry, once bool) {
	primaries := g.serves.primaries()
	each := max(1, g.config.Connections/len(primaries))
	spare := g.config.Connections - each*len(primaries)
	for i, addr := range primaries {
		n := g.nodeAt(addr)
		wanted := each
		if i < spare {
			wanted++
		}
		for len(n.conns) < wanted {
			g.addConn(n)
		}
	}
	parts := map[*node][]entry{g.byAddr[primaries[0]]: entries}
	if len(primaries) > 1 {
		parts = g.split(entries, g.byAddr[primaries[0]])
	}
	for _, n := range g.nodes {
		n.load(parts[n], g.config.Pipeline, once)
	}
}

// split groups entries by the node that serves their key.
func (g *Generator) split(entries []entry, fallback *node) map[*node][]entry {
	parts := make(map[*node][]entry)
	for _, e := range entries {
		n := g.owner(e, fallback)
		parts[n] = append(parts[n], e)
	}
	return parts
}

// owner is the node that serves the key of a request. For an unassigned slot it is fallback, which will reply with an
// error.
func (g *Generator) owner(e entry, fallback *node) *node {
	if g.slots == nil {
		g.slots = slotsOfKeys(g.config.Workload.Keys)
	}
	if n := g.byAddr[g.serves[g.slots[e.key()]]]; n != nil {
		return n
	}
	return fallback
}

// nodeAt returns the node at an address, and adds it if it is new.
func (g *Generator) nodeAt(addr string) *node {
	n := g.byAddr[addr]
	if n == nil {
		n = &node{addr: addr}
		g.byAddr[addr] = n
		g.nodes = append(g.nodes, n)
	}
	return n
}

func (g *Generator) addConn(n *node) {
	c := newConn(int32(len(g.conns)), n, g.config.Workload)
	n.conns = append(n.conns, c)
	g.conns = append(g.conns, c)
	g.connect(c)
}

// refreshSlots gets the slot map again in the background. The loop adopts it later.
func (g *Generator) refreshSlots(now int64) {
	const (
		interval = 100 * time.Millisecond
		limit    = 5 * time.Second
	)
	if now < g.learnAt || !g.learning.CompareAndSwap(false, true) {
		return
	}
	g.learnAt = now + int64(interval)
	addrs := append(g.serves.primaries(), g.config.Addrs...)
	go func() {
		defer g.learning.Store(false)
		ctx, cancel := context.WithTimeout(access.With(context.Background(), g.way), limit)
		defer cancel()
		if m, err := loadSlots(ctx, addrs); err == nil { // after an error, the next redirection or failure tries again
			g.learned.Store(m)
		}
	}()
}

// adoptSlots switches to a new slot map. Requests that wait for a node that is down go to the new owners.
func (g *Generator) adoptSlots() {
	m := g.learned.Swap(nil)
	if m == nil || *m == *g.serves {
		return
	}
	g.serves = m
	g.assign(g.entries, false)
	for _, c := range g.conns {
		if c.state != up && c.inFlight.count > 0 {
			g.reroute(c)
		}
	}
}
