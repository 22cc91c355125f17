package consensus

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
)

// operator changes the members of a group, one request at a time, and repeats each until it is done.
type operator struct {
	*world
	members []*controller // as they will be after the requests
	todo    []Change
}

func (o *operator) pick(all []*controller) *controller { return all[o.rng.IntN(len(all))] }

func (o *operator) add(at string) {
	c := o.install(at, nil)
	o.members, o.todo = append(o.members, c), append(o.todo, Change{ID: c.config.ID, Raft: at})
}

func (o *operator) remove(c *controller) {
	o.members = slices.DeleteFunc(o.members, func(member *controller) bool { return member == c })
	o.todo = append(o.todo, Change{ID: c.config.ID, Remove: true})
}

// plan decides on the next requests.
func (o *operator) plan() {
	c := o.pick(o.members)
	// A controller is only lost for good while the others know that they are a majority without it.
	sturdy := len(o.members) >= 3 && !slices.ContainsFunc(o.members, func(c *controller) bool {
		return c.Machine == nil || len(c.members.GetVoters()) != len(o.members) || c.applied != o.members[0].applied
	})
	switch choice := o.rng.IntN(3); {
	case choice == 0 && len(o.members) < 5:
		o.add(address(uint64(len(o.all) + 1)))
	case choice == 1 && len(o.members) > 1:
		o.remove(c)
	case choice == 2 && sturdy:
		o.all[c.config.ID-1] = nil
		o.add(c.config.Own.Raft)
		o.remove(c)
	}
}

// work sends the next request to any controller that knows of the earlier ones.
func (o *operator) work() {
	if len(o.todo) == 0 || len(o.running()) == 0 {
		return
	}
	c, change := o.pick(o.running()), o.todo[0]
	unheardOf := !c.isMember(change.ID) && !c.journal.Controllers[name(change.ID)].Gone
	if !c.isMember(c.config.ID) || change.Remove && unheardOf {
		return
	}
	change.Mark = o.mark()
	if done, _ := o.try(c, change); done {
		o.todo = o.todo[1:]
		if change.Remove && o.rng.IntN(2) == 0 { // or it is left running
			o.all[change.ID-1] = nil
		}
	}
}

// TestRandomHistories adds, removes, replaces, kills and cuts off controllers, whose logs are compacted often. Once the
// faults end, all members must have the same journal, with every committed write, and take writes.
func TestRandomHistories(t *testing.T) {
	for seed := range uint64(60) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			w := found(t, seed, 1+int(seed%3), []uint64{3, 20, 60, 1000}[seed%4])
			o := &operator{world: w, members: w.installed()}
			w.loss = 0.03
			for range 250 {
				o.step()
				o.work()
				w.pass(time.Duration(w.rng.IntN(20)) * tick)
			}
			w.loss = 0
			for _, c := range w.installed() {
				c.cut, c.doomed = false, false
				if c.Machine == nil {
					w.start(c)
				}
			}
			w.until("all requests are done", func() bool { o.work(); return len(o.todo) == 0 })
			w.pass(5 * time.Second)
			for _, c := range w.installed() {
				if !slices.Contains(o.members, c) {
					if c.Problem(w.now) == nil {
						t.Fatalf("controller %d was removed, and is ready%s", c.config.ID, w)
					}
					w.all[c.config.ID-1] = nil
				}
			}
			w.takesWrites()
			if voters := w.leader().members.GetVoters(); len(voters) != len(o.members) {
				t.Errorf("there should be %d voters%s", len(o.members), w)
			}
			w.keepsWrites()
		})
	}
}

// step does one random thing.
func (o *operator) step() {
	switch c, choice := o.pick(o.installed()), o.rng.IntN(100); {
	case c.Machine == nil:
		if choice < 40 {
			o.start(c)
		}
	case c.cut && choice < 30:
		c.cut = false
	case choice < 3:
		c.Machine = nil
	case choice < 5:
		c.doomed = true
	case choice < 9:
		c.cut = true
	case choice < 30 && len(o.todo) == 0:
		o.plan()
	default:
		o.write(c)
	}
}

// keepsWrites expects every write that any controller has applied in the journal.
func (w *world) keepsWrites() {
	kept := map[string]bool{}
	for _, event := range w.leader().journal.Recent {
		if plan := event.Entry.Plan; plan != nil {
			kept[plan.ID] = true
		}
	}
	for _, mark := range w.written {
		if w.results[mark].Mark != 0 && !kept[name(mark)] {
			w.Errorf("write %d was committed, and is lost", mark)
		}
	}
}

// expect checks that an error has some words in it.
func (w *world) expect(err error, words string) {
	w.Helper()
	if err == nil || !strings.Contains(err.Error(), words) {
		w.Fatalf("got %v, want %q%s", err, words, w)
	}
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (w *world) followers() []*controller {
	leader := w.leader()
	return slices.DeleteFunc(w.running(), func(c *controller) bool { return c == leader })
}

func TestLeaderWithoutMajorityIsNotReady(t *testing.T) {
	w := found(t, 1, 3, 1000)
	leader := w.leader()
	for _, c := range w.followers() {
		c.Machine = nil
	}
	w.pass(1500 * time.Millisecond)
	w.expect(leader.Problem(w.now), "connection refused")
	w.pass(3 * time.Second)
	if leader.Leader() != 0 {
		t.Error("it has not stepped down")
	}
}

func TestNewcomerIsReadyOnceItVotes(t *testing.T) {
	w := found(t, 1, 1, 3)
	w.takesWrites()
	c := w.install(address(2), nil)
	w.must(w.change(w.all[0], Change{ID: 2, Raft: address(2)}))
	for w.start(c); c.Problem(w.now) != nil; w.pass(tick) {
		if w.now.Sub(c.config.Now) > time.Minute {
			t.Fatal("it does not join", w)
		}
	}
	if len(c.members.GetVoters()) != 2 || len(c.journal.Plans) == 0 {
		t.Error("it is ready too early", w)
	}
}

func TestRemovalKeepsMajority(t *testing.T) {
	w := found(t, 1, 3, 1000)
	dead, alive := w.followers()[0], w.followers()[1]
	dead.Machine = nil
	w.pass(2 * time.Second)
	w.expect(w.change(alive, Change{ID: alive.config.ID, Remove: true}), "the group would stop")
	w.must(w.change(alive, Change{ID: dead.config.ID, Remove: true}))
	w.expect(w.change(alive, Change{ID: dead.config.ID, Raft: address(9)}), "cannot be used again")
	w.start(dead)
	w.pass(3 * time.Second)
	w.expect(dead.Problem(w.now), "was removed")
}

func TestLastTwoRemoveEachOther(t *testing.T) {
	w := found(t, 1, 2, 1000)
	for range 50 {
		for i, c := range w.all {
			_, _ = w.try(c, Change{ID: uint64(2 - i), Remove: true, Mark: w.mark()}) // one of them is refused
		}
		w.pass(5 * tick)
	}
	for i, c := range w.all {
		if c.Problem(w.now) != nil {
			w.all[i] = nil
		}
	}
	if len(w.running()) != 1 {
		t.Fatal("one has to be left", w)
	}
	w.takesWrites()
}

func TestWrongFolderIsExcluded(t *testing.T) {
	w := found(t, 1, 3, 1000)
	leader, c := w.leader(), w.followers()[0]
	w.wipe(c)
	w.start(c)
	w.pass(3 * time.Second)
	w.expect(c.Problem(w.now), "another folder")

	c = w.install(address(4), []uint64{1, 2, 3, 4}) // without --join
	w.must(w.change(leader, Change{ID: 4, Raft: address(4)}))
	w.start(c)
	w.pass(3 * time.Second)
	w.expect(c.Problem(w.now), "--join")
}

func TestUnreadableSnapshotIsRefused(t *testing.T) {
	w := found(t, 1, 2, 1000)
	leader, c := w.leader(), w.followers()[0]
	w.expect(c.Receive(w.now, Packet{From: leader.config.ID, Sender: leader.config.Own, Messages: []*raftpb.Message{{
		Type: raftpb.MsgSnap.Enum(), From: &leader.config.ID, To: &c.config.ID, Term: &leader.term,
		Snapshot: &raftpb.Snapshot{Data: []byte("{"),
			Metadata: &raftpb.SnapshotMetadata{Index: new(uint64(99)), Term: &leader.term, ConfState: leader.members}},
	}}}), "cannot be read")
	w.takesWrites()
}

func TestControllerMoves(t *testing.T) {
	w := found(t, 1, 3, 1000)
	c := w.followers()[0]
	c.config.Own = journal.Controller{ID: c.config.Own.ID, Folder: c.config.Own.Folder, Raft: address(9)}
	w.start(c)
	w.takesWrites()
}
