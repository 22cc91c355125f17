package storm

import (
	"container/heap"
	"fmt"
	"hash"
	"hash/fnv"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/reference/server"
)

const (
	nodeTimeout = 5 * time.Second
	// patience is how long a cluster gets for what a history demands. It allows for four elections.
	patience  = 20 * nodeTimeout
	firstPort = 7001
)

// world is a cluster with its clients, in virtual time.
type world struct {
	cluster
	now      time.Duration
	agenda   agenda
	chance   *rand.Rand // of times, clients and disks
	choice   *rand.Rand // of an event: it picks the same nodes when shrinking has removed another
	machines []*machine
	network  network
	clients  []*client
	operator *caller
	round    round
	result   *Result
	digest   hash.Hash64 // of all traffic and its times
}

// failure is the panic that ends a history.
type failure struct{ rule, text string }

// fail ends the history. rule is the same for all failures of a kind.
func fail(rule, format string, args ...any) { panic(failure{rule, fmt.Sprintf(format, args...)}) }

func newWorld(c cluster, seed uint64, result *Result) *world {
	w := &world{cluster: c, chance: rand.New(rand.NewPCG(seed, 1)), result: result, digest: fnv.New64a()}
	w.operator = &caller{w, map[*machine]*end{}}
	w.network.heal()
	for i := range c.primaries * (1 + c.replicas) {
		m := w.addMachine(string(rune('A' + i%c.primaries)))
		if i >= c.primaries {
			m.name += strconv.Itoa(i / c.primaries)
		}
	}
	return w
}

func (w *world) addMachine(name string) *machine {
	epoch := time.UnixMilli(1_800_000_000_000)
	m := &machine{world: w, port: firstPort + len(w.machines), name: name}
	m.Virtual = server.NewVirtual(func() time.Time { return epoch.Add(w.now) }, w.chance, m)
	w.machines = append(w.machines, m)
	return m
}

// note adds a line to the story of the history.
func (w *world) note(format string, args ...any) {
	w.result.Story = append(w.result.Story, fmt.Sprintf("%9.3f s  ", w.now.Seconds())+fmt.Sprintf(format, args...))
}

// task is something that happens at a time. Those of the same time keep their order.
type task struct {
	at     time.Duration
	number int
	do     func()
}

// agenda implements heap.Interface.
type agenda struct {
	tasks []*task
	added int
}

func (a *agenda) Len() int      { return len(a.tasks) }
func (a *agenda) Swap(i, j int) { a.tasks[i], a.tasks[j] = a.tasks[j], a.tasks[i] }
func (a *agenda) Push(t any)    { a.tasks = append(a.tasks, t.(*task)) }

func (a *agenda) Less(i, j int) bool {
	x, y := a.tasks[i], a.tasks[j]
	return x.at < y.at || x.at == y.at && x.number < y.number
}

func (a *agenda) Pop() any {
	last := a.tasks[len(a.tasks)-1]
	a.tasks = a.tasks[:len(a.tasks)-1]
	return last
}

func (w *world) after(delay time.Duration, do func()) {
	w.agenda.added++
	heap.Push(&w.agenda, &task{w.now + delay, w.agenda.added, do})
}

// runUntil runs tasks until one of them has set done.
func (w *world) runUntil(done *bool) {
	for !*done {
		next := heap.Pop(&w.agenda).(*task)
		w.now = next.at
		next.do()
	}
}

func (w *world) pass(d time.Duration) {
	over := false
	w.after(d, func() { over = true })
	w.runUntil(&over)
}

// upTo returns a random time below a limit.
func (w *world) upTo(limit time.Duration) time.Duration {
	return time.Duration(w.chance.Int64N(int64(limit)))
}

// demand passes time until there is no problem, and ends the history if that takes too long.
func (w *world) demand(rule string, problem func() string) {
	for began, pause := w.now, 20*time.Millisecond; ; pause = min(2*pause, time.Second) {
		text := problem()
		if text == "" {
			return
		} else if w.now-began > patience {
			fail(rule, "after %v, %s", patience, text)
		}
		w.pass(pause)
	}
}

// machine runs one node after the other. It implements server.VirtualNetwork.
type machine struct {
	*server.Virtual
	world *world
	name  string
	port  int
	id    string

	isUp, isPaused, isReplica bool
	turnAt                    time.Duration // of the next turn
	turns                     int           // that were planned; only the last one takes place
}

func (m *machine) start(options ...string) {
	if err := m.Start(append(m.world.arguments(m.port), options...)); err != nil {
		fail("a node starts with its files", "node %s: %v", m.name, err)
	}
	n, _ := m.Node()
	m.isUp, m.isPaused, m.isReplica = true, false, n.IsReplica()
	m.plan(0)
}

func (m *machine) plan(delay time.Duration) {
	m.turns++
	number := m.turns
	m.turnAt = m.world.now + delay
	m.world.after(delay, func() {
		if number == m.turns && m.isUp && !m.isPaused {
			m.turn()
		}
	})
}

// wake plans a turn after an input. Inputs that arrive until then share it.
func (m *machine) wake() {
	const soon = 50 * time.Microsecond
	if m.turnAt > m.world.now+soon {
		m.plan(soon)
	}
}

func (m *machine) turn() {
	const least = 200 * time.Microsecond // work takes time, or a busy node would stop the clock
	sleep := m.Turn()
	if m.checkEnded() {
		return
	}
	n, _ := m.Node()
	if m.isReplica && !n.IsReplica() && m.world.round.shards != nil { // a Stage has no rounds
		m.world.promoted(m)
	}
	m.isReplica = n.IsReplica()
	m.plan(max(sleep, least))
}

// checkEnded closes the connections of a node that has ended, and reports whether it has.
func (m *machine) checkEnded() bool {
	ended, err := m.Ended()
	if err != nil {
		fail("no node crashes", "node %s: %v", m.name, err)
	}
	if ended {
		m.isUp = false
		m.world.network.reset(func(e *end) bool { return e.owner == m })
	}
	return ended
}

func (m *machine) resume() {
	m.isPaused = false
	m.plan(0)
	m.world.network.release()
}
