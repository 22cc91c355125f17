package consensus

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
)

// disk survives a kill.
type disk struct{ *raft.MemoryStorage }

func (d disk) Compact(index uint64, members *raftpb.ConfState, state []byte) error {
	if _, err := d.CreateSnapshot(index, members, state); err != nil {
		return err
	}
	return d.MemoryStorage.Compact(index)
}

func (d disk) save(ready raft.Ready) (err error) {
	if !raft.IsEmptySnap(ready.Snapshot) {
		err = d.ApplySnapshot(ready.Snapshot)
	}
	if !raft.IsEmptyHardState(ready.HardState) {
		err = errors.Join(err, d.SetHardState(ready.HardState))
	}
	return errors.Join(err, d.Append(ready.Entries))
}

// controller is a command line with its folder, and its machine while it runs.
type controller struct {
	*Machine
	config Config
	disk   disk
	cut    bool // from the network
	doomed bool // it dies before it saves what it receives next
}

// flight is a packet on its way.
type flight struct {
	Packet
	sender  *Machine
	arrives time.Time
}

// world is a group with its network, in virtual time.
type world struct {
	*testing.T
	rng     *rand.Rand
	now     time.Time
	keep    uint64
	loss    float64
	all     []*controller // by id, from 1; nil once it is gone for good
	flights []flight
	marks   uint64
	written []uint64 // the marks of writes
	results map[uint64]Result
}

const tick = 20 * time.Millisecond

func address(id uint64) string { return fmt.Sprint("127.0.0.1:", 7000+id) }

// found starts a group, and waits until it takes writes.
func found(t *testing.T, seed uint64, size int, keep uint64) *world {
	w := &world{T: t, rng: rand.New(rand.NewPCG(seed, 0)), now: time.Unix(1e9, 0), keep: keep,
		results: map[uint64]Result{}}
	var founders []uint64
	for id := range uint64(size) {
		founders = append(founders, id+1)
	}
	for _, id := range founders {
		w.install(address(id), founders)
	}
	for _, c := range w.all {
		c.config.Peers = w.peers()
		w.start(c)
	}
	w.settle()
	return w
}

// peers is --peers for a controller that is installed now.
func (w *world) peers() map[string]string {
	peers := map[string]string{}
	for _, c := range w.installed() {
		peers[c.config.Own.ID] = c.config.Own.Raft
	}
	return peers
}

// install prepares a controller with the next id and an empty folder.
func (w *world) install(at string, founders []uint64) *controller {
	id := uint64(len(w.all) + 1)
	c := &controller{config: Config{ID: id, Founders: founders, Keep: w.keep,
		Own: journal.Controller{ID: name(id), Raft: at}}}
	w.all = append(w.all, c)
	c.config.Peers = w.peers()
	w.wipe(c)
	return c
}

func (w *world) wipe(c *controller) {
	c.Machine, c.disk = nil, disk{raft.NewMemoryStorage()}
	c.config.Storage, c.config.Own.Folder = c.disk, fmt.Sprint("folder-", w.rng.Uint64())
}

func (w *world) start(c *controller) {
	c.config.Seed, c.config.Now = w.rng.Uint64(), w.now
	var err error
	if c.Machine, err = New(c.config); err != nil {
		w.Fatal(err)
	}
	w.drive(c)
}

func (w *world) installed() []*controller {
	return slices.DeleteFunc(slices.Clone(w.all), func(c *controller) bool { return c == nil })
}

func (w *world) running() []*controller {
	return slices.DeleteFunc(w.installed(), func(c *controller) bool { return c.Machine == nil })
}

// drive does what the driver of a machine has to.
func (w *world) drive(c *controller) {
	for ready, some := c.Ready(w.now); some; ready, some = c.Ready(w.now) {
		if err := c.disk.save(ready); err != nil {
			w.Fatal(err)
		}
		out, err := c.Saved(w.now, ready)
		if err != nil {
			w.Fatal(err)
		}
		for _, result := range out.Results {
			w.results[result.Mark] = result
		}
		for _, p := range out.Packets {
			delay := time.Duration(w.rng.Int64N(int64(3 * tick)))
			if w.rng.Float64() < w.loss {
				delay += time.Duration(w.rng.Int64N(int64(2 * time.Second)))
			}
			w.flights = append(w.flights, flight{p, c.Machine, w.now.Add(delay)})
		}
	}
}

// land delivers a packet to whoever has its address, and tells the sender the result.
func (w *world) land(f flight) {
	sender, err := w.all[f.From-1], errors.New("connection refused")
	for _, c := range w.running() {
		if c.config.Own.Raft != f.Address || c.cut || sender == nil || sender.cut || w.rng.Float64() < w.loss {
			continue
		}
		err = c.Receive(w.now, f.Packet)
		if c.doomed {
			c.Machine, c.doomed = nil, false
		} else {
			w.drive(c)
		}
	}
	if sender != nil && sender.Machine == f.sender {
		sender.Delivered(w.now, f.Packet, err)
		w.drive(sender)
	}
}

// pass lets time pass, in which never two controllers may act.
func (w *world) pass(d time.Duration) {
	for end := w.now.Add(d); w.now.Before(end); {
		w.now = w.now.Add(tick)
		flights := w.flights
		w.flights = nil
		for _, f := range flights {
			if f.arrives.After(w.now) {
				w.flights = append(w.flights, f)
			} else {
				w.land(f)
			}
		}
		acting := 0
		for _, c := range w.running() {
			c.Wake(w.now)
			w.drive(c)
			if w.now.Before(c.Until(w.now)) {
				acting++
			}
		}
		if acting > 1 {
			w.Fatalf("%d controllers may act at the same time%s", acting, w)
		}
	}
}

// until lets time pass until a condition holds.
func (w *world) until(what string, holds func() bool) {
	w.Helper()
	for end := w.now.Add(time.Minute); !holds(); w.pass(10 * tick) {
		if w.now.After(end) {
			w.Fatalf("not within a minute: %s%s", what, w)
		}
	}
}

func (w *world) String() (text string) {
	for _, c := range w.running() {
		text += fmt.Sprintf("\n%d: leader %d, applied %d, members %v: %v", c.config.ID, c.Leader(), c.applied,
			c.members, c.Problem(w.now))
	}
	return text
}

// settle waits until all controllers that run are ready, have introduced themselves, and have the same journal.
func (w *world) settle() {
	w.Helper()
	w.until("all are ready", func() bool {
		all := w.running()
		return !slices.ContainsFunc(all, func(c *controller) bool {
			return c.Problem(w.now) != nil || c.applied != all[0].applied ||
				c.journal.Controllers[c.config.Own.ID] != c.config.Own
		})
	})
	first, _ := w.running()[0].journal.Save()
	for _, c := range w.running() {
		if own, _ := c.journal.Save(); string(own) != string(first) {
			w.Fatalf("the journals differ:\n%s\n%s", first, own)
		}
	}
}

func (w *world) leader() *controller { return w.all[w.running()[0].Leader()-1] }

func (w *world) mark() uint64 { w.marks++; return w.marks }

// write proposes an entry that has its mark in it.
func (w *world) write(c *controller) uint64 {
	mark := w.mark()
	w.written = append(w.written, mark)
	_ = c.Propose(mark, journal.Entry{Plan: &journal.Plan{ID: name(mark)}}) // then it has no result
	w.drive(c)
	return mark
}

// takesWrites expects a write through each controller that runs to be committed.
func (w *world) takesWrites() {
	w.Helper()
	for _, c := range w.running() {
		var marks []uint64
		w.until("a write is committed", func() bool {
			marks = append(marks, w.write(c))
			return slices.ContainsFunc(marks, func(mark uint64) bool { return w.results[mark].Mark != 0 })
		})
	}
	w.pass(time.Second)
	w.settle()
}

// try makes one try of a change, as the API does.
func (w *world) try(c *controller, change Change) (done bool, err error) {
	if done, err = c.Change(w.now, change); errors.Is(err, ErrNoLeader) {
		err = nil
	}
	w.drive(c)
	return done, errors.Join(err, w.results[change.Mark].Err)
}

// change repeats a change until it is done or refused.
func (w *world) change(c *controller, change Change) (err error) {
	w.Helper()
	change.Mark = w.mark()
	w.until("the members change", func() (done bool) {
		done, err = w.try(c, change)
		return done || err != nil
	})
	return err
}
