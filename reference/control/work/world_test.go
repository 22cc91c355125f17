package work_test

import (
	"encoding/json"
	"errors"
	"iter"
	"testing"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/clusterspec/clusterspec/reference/control/group"
	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/work"
)

const tick = 10 * time.Millisecond

// world simulates a group of controllers and a Redis Cluster deterministically in virtual time.
type world struct {
	t           testing.TB
	now         time.Time
	redis       *redis
	defect      work.Defect
	controllers []*controller
	inFlight    []*raftpb.Message
	steps       int                                             // done so far by all controllers
	after       func(step int, by *controller, what *work.Step) // called after each step
	later       func()                                          // called once, at laterAt
	laterAt     time.Time
}

// controller is one of the group: its disk, and its memory while it runs.
type controller struct {
	id     uint64
	disk   *raft.MemoryStorage
	dead   bool
	frozen time.Time // it does nothing until then, as a paused process would

	member  *group.Member
	journal *journal.Journal
	marks   map[uint64]bool
	threads map[string]*thread // by operation id
	mark    uint64
}

// thread is a running course, with the lanes that it waits for.
type thread struct {
	next  func() (*work.Step, bool)
	stop  func()
	step  *work.Step
	begun time.Time
	mark  uint64
	lanes []*thread
}

type marked struct {
	Mark  uint64
	Entry journal.Entry
}

func newWorld(t testing.TB, r *redis, controllers int, seed uint64) *world {
	w := &world{t: t, now: time.Unix(1_800_000_000, 0), redis: r, after: func(int, *controller, *work.Step) {}}
	for i := range controllers {
		w.controllers = append(w.controllers, &controller{id: uint64(i + 1), disk: raft.NewMemoryStorage()})
	}
	for _, c := range w.controllers {
		w.start(c, seed)
	}
	return w
}

// start starts a controller with its disk.
func (w *world) start(c *controller, seed uint64) {
	var members []uint64
	for _, other := range w.controllers {
		members = append(members, other.id)
	}
	member, err := group.New(group.Config{ID: c.id, Members: members, Storage: c.disk, Seed: seed + c.id, Now: w.now})
	if err != nil {
		w.t.Fatal(err)
	}
	c.dead, c.member, c.journal, c.marks, c.threads = false, member, journal.New(), map[uint64]bool{},
		map[string]*thread{}
	c.mark += 1 << 32
}

// kill ends a controller, which keeps its disk.
func (w *world) kill(c *controller) {
	c.dead = true
	for id := range c.threads {
		c.drop(id)
	}
}

func (c *controller) drop(id string) {
	c.threads[id].end()
	delete(c.threads, id)
}

func (t *thread) end() {
	for _, lane := range t.lanes {
		lane.end()
	}
	t.stop()
}

// pass advances the time by one tick.
func (w *world) pass() {
	w.now = w.now.Add(tick)
	if later := w.later; later != nil && !w.now.Before(w.laterAt) {
		w.later = nil
		later()
	}
	messages := w.inFlight
	w.inFlight = nil
	for _, message := range messages {
		if to := w.controllers[message.GetTo()-1]; w.lives(to) {
			to.member.Receive(w.now, message)
		}
	}
	for _, c := range w.controllers {
		if w.lives(c) {
			w.turn(c)
		}
	}
	if w.now.UnixMilli()%1000 == 0 {
		w.redis.gossip()
		w.redis.elect()
	}
}

func (w *world) lives(c *controller) bool { return !c.dead && !w.now.Before(c.frozen) }

func (w *world) turn(c *controller) {
	if !w.now.Before(c.member.Deadline()) {
		c.member.Wake(w.now)
	}
	w.settle(c)
	leads := c.member.Until(w.now).After(w.now)
	for id, thread := range c.threads {
		if !leads {
			c.drop(id)
		} else if !w.advance(c, id, thread) {
			delete(c.threads, id)
		}
		if c.dead {
			return
		}
	}
	if !leads {
		return
	}
	for _, id := range c.journal.Order {
		op := c.journal.Operations[id]
		if c.threads[id] == nil && op.State.Active() {
			c.threads[id] = begin(work.Of(op, w.defect))
		}
	}
}

func begin(course work.Course) *thread {
	next, stop := iter.Pull(course)
	return &thread{next: next, stop: stop}
}

// settle does what the driver of a group.Member has to do.
func (w *world) settle(c *controller) {
	for ready, some := c.member.Ready(w.now); some; ready, some = c.member.Ready(w.now) {
		if !raft.IsEmptyHardState(ready.HardState) {
			_ = c.disk.SetHardState(ready.HardState)
		}
		if err := c.disk.Append(ready.Entries); err != nil {
			w.t.Fatal(err)
		}
		w.inFlight = append(w.inFlight, ready.Messages...)
		for _, entry := range ready.CommittedEntries {
			switch {
			case entry.GetType() == raftpb.EntryConfChange:
				change := &raftpb.ConfChange{}
				if err := proto.Unmarshal(entry.GetData(), change); err != nil {
					w.t.Fatal(err)
				}
				c.member.Changed(w.now, change)
			case len(entry.GetData()) > 0:
				var sealed marked
				if err := json.Unmarshal(entry.GetData(), &sealed); err != nil {
					w.t.Fatal(err)
				}
				_, _ = c.journal.Apply(entry.GetIndex(), sealed.Entry)
				c.marks[sealed.Mark] = true
			}
		}
		c.member.Advance(w.now, ready)
	}
}

// advance does the next step of a course, and reports whether there are more.
func (w *world) advance(c *controller, id string, t *thread) bool {
	if t.step == nil {
		step, more := t.next()
		if !more {
			return false
		}
		t.step, t.begun = step, w.now
		if step.Alone != nil {
			step.Lanes = []work.Course{step.Alone}
		}
		for _, lane := range step.Lanes {
			t.lanes = append(t.lanes, begin(lane))
		}
		if step.Record != nil {
			c.mark++
			t.mark = c.mark<<8 | c.id
			entry := *step.Record
			entry.Time = w.now
			data, _ := json.Marshal(marked{t.mark, entry})
			_ = c.member.Propose(data)
			w.settle(c)
		}
	}
	if !w.done(c, id, t) {
		return true
	}
	step := t.step
	t.step = nil
	step.Now, step.Took, step.Operation = w.now, w.now.Sub(t.begun), c.journal.Operations[id]
	if step.Lanes == nil {
		w.steps++
		w.after(w.steps, c, step)
	}
	return !c.dead
}

func (w *world) done(c *controller, id string, t *thread) bool {
	step := t.step
	switch {
	case step.Look:
		step.Seen = w.redis.look()
	case step.Commands != nil:
		step.Replies, step.Err = w.redis.tell(step.Node, step.Commands)
	case step.Record != nil:
		if !c.marks[t.mark] && w.now.Sub(t.begun) < 5*time.Second {
			return false
		}
		if !c.marks[t.mark] {
			step.Err = errors.New("no majority")
		}
	case step.Lanes != nil:
		var left []*thread
		for _, lane := range t.lanes {
			if w.advance(c, id, lane) {
				left = append(left, lane)
			}
			if c.dead {
				return false
			}
		}
		t.lanes = left
		return len(left) == 0
	default:
		return w.now.Sub(t.begun) >= step.Wait
	}
	return true
}

// leader returns the controller that may act, or nil.
func (w *world) leader() *controller {
	for _, c := range w.controllers {
		if w.lives(c) && c.member.Until(w.now).After(w.now) {
			return c
		}
	}
	return nil
}

// until advances the time until a condition holds.
func (w *world) until(what string, limit time.Duration, so func() bool) {
	w.t.Helper()
	for end := w.now.Add(limit); !so(); w.pass() {
		if w.now.After(end) {
			w.t.Fatalf("not within %v of virtual time: %s", limit, what)
		}
	}
}

// ask requests another state of the only operation.
func (w *world) ask(by *controller, state journal.State) {
	data, _ := json.Marshal(marked{1,
		journal.Entry{Time: w.now, Operation: by.journal.Order[0], Ask: &journal.Ask{State: state}}})
	if err := by.member.Propose(data); err != nil {
		w.t.Fatal(err)
	}
}

// accept starts an operation and returns its id.
func (w *world) accept(spec journal.Spec) string {
	w.t.Helper()
	w.until("a leader", 10*time.Second, func() bool { return w.leader() != nil })
	leader := w.leader()
	data, _ := json.Marshal(marked{1, journal.Entry{Time: w.now, Accept: &journal.Accept{Spec: spec}}})
	if err := leader.member.Propose(data); err != nil {
		w.t.Fatal(err)
	}
	w.until("the operation is accepted", time.Second, func() bool { return len(leader.journal.Order) > 0 })
	return leader.journal.Order[0]
}
