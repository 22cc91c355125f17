package storm

import (
	"encoding/binary"
	"fmt"
	"hash"
	"hash/fnv"
	"math"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/reference/internal/virtual"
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
	*virtual.Network            // its chance is also that of clients and disks
	choice           *rand.Rand // of an event: it picks the same nodes when shrinking has removed another
	machines         []*machine
	ports            int // that machines have had
	clients          []*client
	operator         *caller
	round            round
	result           *Result
	digest           hash.Hash64 // of all traffic and its times
}

// failure is the panic that ends a history.
type failure struct{ rule, text string }

// fail ends the history. rule is the same for all failures of a kind.
func fail(rule, format string, args ...any) { panic(failure{rule, fmt.Sprintf(format, args...)}) }

func newWorld(c cluster, seed uint64, result *Result) *world {
	w := &world{cluster: c, Network: virtual.New(rand.New(rand.NewPCG(seed, 1))), result: result, digest: fnv.New64a()}
	w.operator, w.Sent = newCaller(w), w.sent
	for i := range c.primaries * (1 + c.replicas) {
		m := w.addMachine(string(rune('A' + i%c.primaries)))
		if i >= c.primaries {
			m.name += strconv.Itoa(i / c.primaries)
		}
	}
	return w
}

func (w *world) addMachine(name string) *machine {
	m := &machine{world: w, name: name}
	m.Host = w.Add(w.freePort(), m)
	m.Virtual = server.NewVirtual(w.clock, w.Chance, m)
	w.machines = append(w.machines, m)
	return m
}

// clock is the wall clock of all machines.
func (w *world) clock() time.Time { return time.UnixMilli(1_800_000_000_000).Add(w.Now) }

// freePort returns a port that no machine has had.
func (w *world) freePort() int {
	w.ports++
	return firstPort + w.ports - 1
}

func (w *world) withPort(port int) *machine {
	for _, m := range w.machines {
		if m.Port == port {
			return m
		}
	}
	return nil
}

func (w *world) sent(from *virtual.End, data []byte) {
	w.digest.Write(binary.LittleEndian.AppendUint64(nil, uint64(w.Now)))
	w.digest.Write(data)
	if w.round.trap != nil && from.IsBus {
		w.round.trap.sent(from.Host, data)
	}
}

// heal ends all faults of the network, and all pauses.
func (w *world) heal() {
	for _, m := range w.machines {
		if m.Paused {
			m.plan(0)
		}
	}
	w.Heal()
}

// note adds a line to the story of the history.
func (w *world) note(format string, args ...any) {
	w.result.Story = append(w.result.Story, fmt.Sprintf("%9.3f s  ", w.Now.Seconds())+fmt.Sprintf(format, args...))
}

// runUntil runs tasks until one of them has set done.
func (w *world) runUntil(done *bool) {
	for !*done && w.Step(math.MaxInt64) {
	}
}

// demand passes time until there is no problem, and ends the history if that takes too long.
func (w *world) demand(rule string, problem func() string) {
	for began, pause := w.Now, 20*time.Millisecond; ; pause = min(2*pause, time.Second) {
		text := problem()
		if text == "" {
			return
		} else if w.Now-began > patience {
			fail(rule, "after %v, %s", patience, text)
		}
		w.Pass(pause)
	}
}
