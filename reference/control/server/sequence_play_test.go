//go:build unix

package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// shape is a small cluster. A has few slots, B and C have the rest, E is a member without slots, and N is no member.
type shape struct {
	slots    int    // of A
	replicas [4]int // of A, B, C and E
	// Whether the nodes have append-only files, automatic failover and replica migration.
	files, elections, migration bool
	// eager lets a replica stand for election whatever its data. Redis also does so by default for one that has just
	// changed shards, which the reference does not.
	eager bool
}

// sequence is what happens to a cluster.
type sequence struct {
	shape
	seed   uint64
	events []event
	// isUnattended stops the controller before the last event, until the failures are over.
	isUnattended bool
}

// event is an operation or a failure. It names its nodes whatever their roles are by then, as a late request does.
type event struct {
	*action
	// haste is after how long the next event comes. With 0, it comes when the cluster is at rest.
	haste time.Duration
}

func (q sequence) String() string {
	text := fmt.Sprintf("%+v, seed %d", q.shape, q.seed)
	for _, e := range q.events {
		text += "; " + e.name
		if e.haste > 0 {
			text += fmt.Sprintf(" (%v)", e.haste)
		}
	}
	return text
}

// set is a set of keys, names or states.
type set map[string]bool

func (s set) without(other set) (rest []string) {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s)), func(key string) bool { return other[key] })
}

// outcome is how a sequence has ended.
type outcome struct {
	lost    set      // acknowledged keys that a client cannot read
	givenUp set      // keys whose loss a request has accepted
	faults  []string // what is wrong, whatever other sequences do
	states  set      // in which requests have found the cluster
	// changed says that a failure has struck or a request was accepted; wasBusy that an operation was running at the
	// last event.
	changed, wasBusy bool
	story            string
}

const (
	nodeTimeout = 2 * time.Second
	// restAfter is longer than the delay of a replica migration, and than the pause between two elections.
	restAfter = 4*nodeTimeout + time.Second
	// operationTakes is how long an operation is waited for. After that, it goes on beside the next events.
	operationTakes = 8 * time.Second
	keysPerSlotOfA = 20
)

var appUser = strings.Fields("--user app on nopass ~* +@all")

// play is one run of a sequence.
type play struct {
	*scene
	sequence
	outcome
	ctx        context.Context
	controller *controlled
	forecast   forecast

	position    int  // of the current event
	isAtRest    bool // when that began
	isRepairing bool
	written     set
	copied      map[string]byte     // by the name of a node: the shard whose data it had when it last had a link
	wiped       map[*machine]string // the former primary of each node that has lost its files
}

// run plays a sequence to its end.
func (q sequence) run(t *testing.T, at site) outcome {
	yes := map[bool]string{true: "yes", false: "no"}
	options := fmt.Sprintf("--cluster-node-timeout %d --appendonly %s --appendfsync always --repl-ping-replica-period 2 "+
		"--cluster-replica-no-failover %s --cluster-allow-replica-migration %s",
		nodeTimeout.Milliseconds(), yes[q.files], yes[!q.elections], yes[q.migration])
	if q.eager {
		options += " --cluster-replica-validity-factor 0"
	}
	p := &play{scene: newScene(t, at, slices.Concat(appUser, strings.Fields(options))...), sequence: q, isAtRest: true,
		outcome: outcome{givenUp: set{}, states: set{}}, written: set{}, wiped: map[*machine]string{},
		copied: map[string]byte{"A": 'A', "B": 'B', "C": 'C', "E": 'E'}}
	p.note("%v", q)
	p.build()

	var supervisor sync.WaitGroup
	ctx, stop := context.WithCancel(t.Context())
	supervisor.Go(func() { p.supervise(ctx) })
	defer supervisor.Wait()
	defer stop()
	p.ctx, p.controller = p.withForecast(ctx), p.newController(slices.Concat(p.third, p.second, p.first))
	p.controller.start(p.ctx)

	for i, e := range q.events {
		p.position = i + 1
		p.happen(e)
	}
	p.end()
	p.outcome.story = p.told()
	return p.outcome
}

func (p *play) build() {
	p.first, p.second = p.addShard("A", p.replicas[0]), p.addShard("B", p.replicas[1])
	p.third = p.addShard("C", p.replicas[2])
	p.must(p.first[0], "CLUSTER ADDSLOTS %s", strings.ReplaceAll(p.slotsOfA(), ",", " "))
	p.must(p.second[0], "CLUSTER ADDSLOTSRANGE %s",
		map[int]string{1: "0 3299 3301 8191", 3: "0 3167 3169 3299 3301 3563 3565 8191"}[p.slots])
	p.must(p.third[0], "CLUSTER ADDSLOTSRANGE 8192 16383")
	empty := p.addShard("E", p.replicas[3])
	for _, a := range p.all() {
		p.must(a, "CONFIG SET cluster-migration-barrier 9")
	}
	p.form(1, p.first, p.second, p.third, empty)
	for _, tag := range smallTags[:p.slots] {
		p.put(tag, keysPerSlotOfA)
	}
	p.put("{c}", 4*keysPerSlotOfA) // a count of keys must not make B's replicas look like better copies
	p.put("{a}", keysPerSlotOfA)
	for _, a := range p.all() { // not earlier, or a replica would move to a primary that has yet to get its own
		p.must(a, "CONFIG SET cluster-migration-barrier 1")
	}
	if p.migration && slices.Contains(p.replicas[:], 2) && slices.Contains(p.replicas[:3], 0) {
		p.rest() // a spare replica may migrate
	}
	for name, n := range p.observe() {
		p.until(p.node(name), p.must(p.node(cmp.Or(n.primary, name)), "DBSIZE"), "DBSIZE")
		p.until(p.node(name), "aof_rewrite_in_progress:0\r\naof_rewrite_scheduled:0", "INFO persistence")
	}
	if want := (p.slots + 5) * keysPerSlotOfA; len(p.written) != want {
		p.Fatalf("%d of %d keys were written", len(p.written), want)
	}
}

func (s shape) slotsOfA() string { return map[int]string{1: "3300", 3: smallSlots}[s.slots] }

func (p *play) happen(e event) {
	p.note("--- %s", e.name)
	p.wasBusy = p.isBusy()
	now := p.observe()
	for name, n := range now {
		if n.isLinked && n.primary != "" {
			p.copied[name] = p.copied[n.primary]
		}
	}
	stops := p.isUnattended && p.position == len(p.events)
	if stops {
		p.controller.stop()
	}
	if e.kind == requested {
		maps.Copy(p.states, now.states())
		if p.isAtRest {
			p.beginForecast()
		}
	} else {
		p.endForecast()
		p.changed = true
	}
	e.do(p)
	if p.isAtRest = e.haste == 0; !p.isAtRest {
		time.Sleep(e.haste)
		return
	}
	if !stops {
		p.awaitOperations(operationTakes)
	}
	p.rest()
}

func (p *play) fault(format string, args ...any) {
	p.note("FAULT: "+format, args...)
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.faults = append(p.faults, fmt.Sprintf(format, args...))
}

// node returns the node with a name, id or address, or nil.
func (p *play) node(name string) *machine {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, a := range p.machines {
		if a.name == name || a.id == name || a.address() == name {
			return a
		}
	}
	return nil
}

// tell sends a command to a node if that runs, and reports whether it was accepted.
func (p *play) tell(a *machine, format string, args ...any) bool {
	if !slices.Contains(p.running(), a) {
		return false
	}
	_, err := p.ask(a, format, args...)
	return err == nil
}

// route sends a command as the application's cluster client does.
func (p *play) route(command ...any) (reply any, err error) {
	running := p.running()
	at := slices.IndexFunc(running, func(a *machine) bool { return a.name[0] == 'C' })
	if at < 0 {
		return nil, errors.New("the client's seeds are down")
	}
	a, asking := running[at], "PING"
	for range 4 {
		pipeline := a.client.Pipeline()
		login := pipeline.Do(p.Context(), "AUTH", "app", "any")
		pipeline.Do(p.Context(), asking)
		result := pipeline.Do(p.Context(), command...)
		pipeline.Do(p.Context(), "AUTH", "default", "any")
		_, _ = pipeline.Exec(p.Context()) // each command has its error
		if reply, err = result.Result(); err == nil {
			return reply, login.Err()
		}
		words := strings.Fields(err.Error())
		if asking = map[string]string{"MOVED": "PING", "ASK": "ASKING"}[words[0]]; asking == "" {
			break
		} else if a = p.node(words[2]); !slices.Contains(running, a) {
			break
		}
	}
	return nil, err
}

// put writes keys, whose names are the same in each run of an event, and returns those that were acknowledged.
func (p *play) put(tag string, count int) set {
	keys := set{}
	for i := range count {
		key := fmt.Sprintf("%s%d.%d", tag, p.position, i)
		if _, err := p.route("SET", key, key); err == nil {
			keys[key], p.written[key] = true, true
		}
	}
	return keys
}

// withIDs fills in the nodes of a text, such as <A1>, and the first <slots> of A.
func (p *play) withIDs(text string) string {
	names := []string{"<slots>", p.slotsOfA()}
	for _, a := range p.all() {
		names = append(names, "<"+a.name+">", a.id)
	}
	return strings.NewReplacer(names...).Replace(text)
}

func (p *play) request(method, path, body string) (op Operation, isAccepted bool) {
	op, refusal := p.controller.request(request{method, p.withIDs(path), p.withIDs(body)}, "")
	if p.isRepairing && strings.Contains(refusal, "do not agree") && strings.Contains(refusal, "with force") {
		p.fault("a documented step needs force: %s", refusal)
	}
	p.changed = p.changed || refusal == ""
	return op, refusal == ""
}

// operations returns all operations, the latest first.
func (p *play) operations() (all []Operation) {
	if refusal := p.controller.call(request{"GET", "/operations", ""}, &all); refusal != "" {
		p.Fatal(refusal)
	}
	return all
}

func (p *play) isBusy() bool {
	return slices.ContainsFunc(p.operations(),
		func(op Operation) bool { return op.State == "running" || op.State == "cancelling" })
}

// awaitOperations waits until no operation runs, or none has changed for some time.
func (p *play) awaitOperations(patience time.Duration) {
	known := set{}
	for end := time.Now().Add(patience); time.Now().Before(end); time.Sleep(500 * time.Millisecond) {
		isBusy := p.isBusy()
		for _, op := range p.operations() {
			if line := fmt.Sprintf("%s is %s: %s %q", op.ID, op.State, op.LastError, op.Warnings); !known[line] {
				known[line], end = true, time.Now().Add(patience)
				p.note("%s", line)
			}
		}
		if !isBusy || len(known) > 100 {
			return
		}
	}
}

// rest waits until the cluster has stopped reacting.
func (p *play) rest() {
	const every = restAfter / 3
	last := p.observe().String()
	for quiet, end := time.Duration(0), time.Now().Add(time.Minute); quiet < restAfter && time.Now().Before(end); {
		time.Sleep(every)
		quiet += every
		if now := p.observe().String(); now != last {
			last, quiet = now, 0
		}
	}
	p.note("at rest: %s", last)
}
