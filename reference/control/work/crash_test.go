package work_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/group"
	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/plan"
	"github.com/clusterspec/clusterspec/reference/control/topology"
	"github.com/clusterspec/clusterspec/reference/control/work"
)

// application reads and writes keys of moving slots after every step.
type application struct {
	slots   []int
	written map[string]string
	count   int
	patient bool // it tolerates errors, as applications must during a failover, but never a wrong value
}

func (a *application) work(t testing.TB, r *redis) {
	t.Helper()
	for range 3 {
		a.count++
		slot := a.slots[a.count%len(a.slots)]
		key := fmt.Sprintf("%d:%d", slot, a.count%7)
		old, err := r.client(a.count, slot, key, "")
		if err != nil && a.patient {
			continue
		}
		if old == "" && a.patient {
			// a new primary that was not told of the open slot does not redirect for keys that have moved
			old = a.written[key]
		}
		if err != nil || old != a.written[key] {
			t.Fatalf("key %s is %q (%v), and %q was acknowledged", key, old, err, a.written[key])
		}
		value := fmt.Sprint("v", a.count)
		if _, err := r.client(a.count+1, slot, key, value); err != nil && !a.patient {
			t.Fatalf("writing key %s: %v", key, err)
		} else if err != nil {
			continue
		}
		a.written[key] = value
	}
	a.create(t, r, a.slots[a.count%len(a.slots)])
}

// create writes a new key: while its slot is open, the source redirects it to the target.
func (a *application) create(t testing.TB, r *redis, slot int) {
	t.Helper()
	a.count++
	key := fmt.Sprintf("%d:new%d", slot, a.count)
	if _, err := r.client(a.count, slot, key, "v"); err == nil {
		a.written[key] = "v"
	} else if !a.patient {
		t.Fatalf("writing the new key %s: %v", key, err)
	}
}

// all checks that every acknowledged write exists on exactly one primary.
func (a *application) all(t testing.TB, r *redis) {
	t.Helper()
	for key, value := range a.written {
		var slot int
		fmt.Sscanf(key, "%d:", &slot)
		if now, err := r.client(0, slot, key, ""); err != nil || now != value {
			t.Errorf("key %s is %q (%v), and %q was acknowledged", key, now, err, value)
		}
		places := 0
		for _, n := range r.nodes {
			if _, here := n.keys[slot][key]; here && n.primary == "" && !n.dead {
				places++
			}
		}
		if places != 1 {
			t.Errorf("key %s is on %d primaries", key, places)
		}
	}
}

// interruption is an event that is injected after a step.
type interruption struct {
	name   string
	do     func(w *world, by *controller)
	ofNode bool // it affects nodes, so clients may see errors
}

var interruptions = []interruption{
	{name: "the leader is killed", do: func(w *world, by *controller) { w.kill(by) }},
	{name: "the leader stands still for longer than its lease",
		do: func(w *world, by *controller) { by.frozen = w.now.Add(5 * time.Second) }},
	{name: "all controllers are killed and start again", do: func(w *world, _ *controller) {
		for _, c := range w.controllers {
			w.kill(c)
		}
		for _, c := range w.controllers {
			w.start(c, 99)
		}
	}},
	{name: "a person pauses it, and resumes it later", do: func(w *world, by *controller) {
		w.ask(by, journal.Paused)
		w.later, w.laterAt = func() { w.ask(w.leader(), journal.Running) }, w.now.Add(5*time.Second)
	}},
	{name: "the source fails over", do: func(w *world, _ *controller) { w.redis.fail(w.redis.nodes[0]) }, ofNode: true},
	{name: "the target fails over", do: func(w *world, _ *controller) { w.redis.fail(w.redis.nodes[1]) }, ofNode: true},
}

// crashCase is an operation on three shards with one replica each and an empty node.
type crashCase struct {
	name  string
	spec  func(r *redis, seen *topology.Cluster) journal.Spec
	check func(t testing.TB, r *redis, seen *topology.Cluster)
	steps int  // the least number of steps it takes
	fresh bool // its nodes are empty and do not serve yet
	// stride tries only every so many steps; 1 unless most steps are waits.
	stride int
}

var migration = crashCase{
	name: "migrate",
	spec: func(r *redis, seen *topology.Cluster) journal.Spec {
		slots, _ := topology.ParseSlots("0-149")
		target := r.nodes[1].id
		return journal.Spec{Kind: journal.Migrate,
			Moves: []journal.Move{{Slots: slots, To: target, Shard: seen.Shard(target)}}}
	},
	check: func(t testing.TB, r *redis, seen *topology.Cluster) {
		for slot := range 150 {
			if owner := r.find(seen.Owner[slot]); owner != r.nodes[1] && owner != r.nodes[4] {
				t.Fatalf("slot %d belongs to %s", slot, owner.address)
			}
		}
	},
	steps: 15, stride: 1,
}

var crashCases = []crashCase{
	migration,
	{
		name: "add a replica",
		spec: func(r *redis, _ *topology.Cluster) journal.Spec {
			return journal.Spec{Kind: journal.AddNode, Node: r.nodes[6].id, Address: r.nodes[6].address, Bus: "1",
				ReplicaOf: r.nodes[2].id}
		},
		check: func(t testing.TB, r *redis, seen *topology.Cluster) {
			if len(seen.Replicas(r.nodes[2].id)) != 2 {
				t.Error("the primary has no second replica")
			}
		},
		steps: 5, stride: 1,
	},
	{
		name: "drain and remove a primary",
		spec: func(r *redis, seen *topology.Cluster) journal.Spec {
			gone, successor := r.nodes[0].id, r.nodes[2].id
			return journal.Spec{Kind: journal.Remove, Node: gone,
				Moves: []journal.Move{{Slots: seen.SlotsOf(gone), To: successor, Shard: seen.Shard(successor)}}}
		},
		check: func(t testing.TB, r *redis, seen *topology.Cluster) {
			if seen.Node(r.nodes[0].id) != nil || len(seen.Nodes) != 5 {
				t.Errorf("the cluster has %d nodes", len(seen.Nodes))
			}
			if seen.Node(r.nodes[3].id).Primary == r.nodes[0].id {
				t.Error("its replica has no other primary")
			}
			if gone := r.nodes[0]; len(gone.known) != 1 || gone.primary != "" {
				t.Errorf("it goes on by itself, as a node that knows %d others", len(gone.known)-1)
			}
		},
		steps: 30, stride: 1,
	},
	{
		name: "fail over",
		spec: func(r *redis, _ *topology.Cluster) journal.Spec {
			return journal.Spec{Kind: journal.Failover, Node: r.nodes[3].id}
		},
		check: func(t testing.TB, r *redis, seen *topology.Cluster) {
			if !seen.Node(r.nodes[3].id).IsPrimary() || seen.Node(r.nodes[0].id).IsPrimary() {
				t.Error("the replica has not taken over")
			}
		},
		steps: 3, stride: 1,
	},
	{
		name: "restart all",
		spec: func(*redis, *topology.Cluster) journal.Spec { return journal.Spec{Kind: journal.Rolling} },
		check: func(t testing.TB, r *redis, _ *topology.Cluster) {
			for _, n := range r.nodes[:6] {
				if n.run != 1 {
					t.Errorf("%s was restarted %d times", n.address, n.run)
				}
			}
		},
		steps: 20, stride: 13,
	},
	{
		name: "form", fresh: true,
		spec: func(r *redis, _ *topology.Cluster) journal.Spec {
			spec := journal.Spec{Kind: journal.Formation}
			for _, n := range r.nodes {
				spec.Members = append(spec.Members, journal.Founder{ID: n.id, Address: n.address, Bus: "1"})
			}
			plan.Found(spec.Members, 3)
			return spec
		},
		check: func(t testing.TB, r *redis, seen *topology.Cluster) {
			epochs := map[uint64]bool{}
			for _, n := range r.nodes[:3] {
				epochs[n.epoch] = true
				if slots := seen.SlotsOf(n.id); slots.Count() < 5461 || len(seen.Replicas(n.id)) != 1 {
					t.Errorf("%s has %d slots and %d replicas", n.address, slots.Count(), len(seen.Replicas(n.id)))
				}
			}
			if len(epochs) != 3 {
				t.Errorf("the config epochs are %v", epochs)
			}
		},
		steps: 15, stride: 1,
	},
}

// TestEveryCrashPoint interrupts operations after each of their steps, one run per step, in virtual time. The operation
// must complete exactly once, without clients noticing.
func TestEveryCrashPoint(t *testing.T) {
	for _, interruption := range interruptions {
		t.Run(interruption.name, func(t *testing.T) { everyStep(t, migration, interruption, 1) })
	}
	for _, c := range crashCases[1:] {
		t.Run(c.name, func(t *testing.T) { everyStep(t, c, interruptions[0], c.stride) })
	}
}

// everyStep does a run for each step, or for every stride-th one.
func everyStep(t *testing.T, c crashCase, interruption interruption, stride int) {
	if testing.Short() {
		stride *= 5
	}
	k := 1
	for ; interrupted(t, c, interruption, k, ""); k += stride {
	}
	if k <= c.steps {
		t.Errorf("it has only %d steps", k-1)
	}
}

// interrupted runs an operation and interrupts it after step k. It reports whether there was such a step.
func interrupted(t testing.TB, c crashCase, interruption interruption, k int, defect work.Defect) bool {
	t.Helper()
	r := newRedis(3, 1)
	if c.fresh {
		r = newRedis(0, 0)
		for range 5 {
			r.add()
		}
	}
	for _, n := range r.nodes {
		for slot := 150; !c.fresh && n.owner[slot] == r.nodes[0].id; slot++ {
			n.owner[slot] = r.nodes[2].id // a small primary, to drain it quickly
		}
	}
	r.add()
	app := &application{written: map[string]string{}}
	for slot := range 12 {
		app.slots = append(app.slots, slot*12)
	}
	for range 50 {
		if !c.fresh {
			app.work(t, r)
			app.create(t, r, 0)
			app.create(t, r, 0) // more keys than one MIGRATE takes
		}
	}
	w := newWorld(t, r, 3, uint64(k))
	w.defect = defect
	happened := false
	var trail []string
	w.after = func(step int, by *controller, what *work.Step) {
		trail = append(trail, describe(by, what))
		if step == k {
			happened = true
			trail = append(trail, "--- "+interruption.name)
			interruption.do(w, by)
			app.patient = app.patient || interruption.ofNode
		}
		if !c.fresh {
			app.work(t, r)
		}
	}
	defer func() {
		if t.Failed() {
			t.Logf("after step %d:\n%s", k, strings.Join(trail, "\n"))
		}
	}()
	spec := c.spec(r, r.look())
	app.patient = spec.Kind == journal.Rolling // restarting nodes are unavailable for a while
	id := w.accept(spec)
	w.until("the operation ends", 2*time.Minute, func() bool {
		leader := w.leader()
		return leader != nil && leader.journal.Operations[id] != nil && leader.journal.Operations[id].State.Ended()
	})
	if op := w.leader().journal.Operations[id]; op.State != journal.Completed {
		t.Fatalf("the operation is %s: %s", op.State, op.LastError)
	}
	w.until("all nodes agree", 5*time.Second, func() bool { return len(r.orphans) == 0 && r.look().Agree() })
	for _, moved := range w.leader().journal.Operations[id].Moved {
		if moved.From == "" && spec.Kind != journal.Formation {
			t.Errorf("nobody knows where slots %s came from, so they cannot be taken back", moved.Slots)
		}
	}
	if op := w.leader().journal.Operations[id]; op.KeysMigrated > r.moved {
		t.Errorf("%d keys are said to have moved, and %d have", op.KeysMigrated, r.moved)
	}
	seen := r.look()
	if len(seen.Open) > 0 {
		t.Errorf("slots are left open: %v", seen.Open)
	}
	c.check(t, r, seen)
	app.all(t, r)
	if t.Failed() {
		t.FailNow()
	}
	return happened
}

func describe(by *controller, step *work.Step) string {
	text := fmt.Sprintf("controller %d: ", by.id)
	switch {
	case step.Look:
		text += "look"
	case step.Record != nil:
		text += "record"
	case step.Commands != nil:
		text += fmt.Sprintf("%s %.80v (%d)", step.Node[:1], step.Commands[0], len(step.Commands))
	default:
		text += "wait " + step.Wait.String()
	}
	if step.Err != nil {
		text += ": " + step.Err.Error()
	}
	return text
}

// TestSuccessorContinuesSoon kills the leader during an operation. Another controller continues within two election
// timeouts of up to two seconds each.
func TestSuccessorContinuesSoon(t *testing.T) {
	for seed := range uint64(100) {
		r := newRedis(3, 0)
		w := newWorld(t, r, 3, seed)
		var killed, wentOn time.Time
		w.after = func(step int, by *controller, _ *work.Step) {
			if step == 6 {
				killed = w.now
				w.kill(by)
			} else if step > 6 && wentOn.IsZero() {
				wentOn = w.now
			}
		}
		w.accept(migration.spec(r, r.look()))
		w.until("another goes on", time.Minute, func() bool { return !wentOn.IsZero() })
		if took := wentOn.Sub(killed); took > 4*group.Election {
			t.Errorf("with seed %d it took %v", seed, took)
		}
	}
}

// TestNodeLoadsWhileItIsRemoved has a node start loading while it is being removed, as one does that gave its last slot
// away. It is reset all the same.
func TestNodeLoadsWhileItIsRemoved(t *testing.T) {
	loads := interruption{name: "the node reads its data", do: func(w *world, _ *controller) {
		w.redis.nodes[0].loading = 10
	}}
	everyStep(t, crashCases[2], loads, 1)
}

// TestPauseAtEveryStep pauses and resumes an operation at every step, also before it has opened a slot. It must still
// do all of its work.
func TestPauseAtEveryStep(t *testing.T) {
	const moments = 60
	for moment := range moments {
		r := newRedis(3, 1)
		w := newWorld(t, r, 1, 1)
		id := w.accept(migration.spec(r, r.look()))
		for range moment {
			w.pass()
		}
		w.ask(w.leader(), journal.Paused)
		for range moments {
			w.pass()
		}
		if op := w.leader().journal.Operations[id]; op.State == journal.Completed &&
			!op.Slots().Without(op.Done).Empty() {
			t.Fatalf("paused after %d ticks it is completed, and slots %s have not moved", moment,
				op.Slots().Without(op.Done))
		} else if op.State == journal.Completed {
			return // it completed before the pause
		}
		w.ask(w.leader(), journal.Running)
		w.until("the operation ends", time.Minute,
			func() bool { return w.leader().journal.Operations[id].State.Ended() })
		migration.check(t, r, r.look())
	}
}
