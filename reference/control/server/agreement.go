package server

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/raft/v3"

	"github.com/clusterspec/clusterspec/reference/control/internal/consensus"
	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/store"
)

const (
	commitTimeout = 5 * time.Second
	keepEntries   = 5000 // kept before a snapshot replaces them
)

// errNoMajority is returned for an entry that may or may not be committed.
var errNoMajority = errors.New(
	"no majority of the controllers confirmed this within 5 s, but it may still happen: check GET /operations before " +
		"you repeat it, or repeat it with the same Idempotency-Key")

// agreement drives a consensus.Machine with the clock, the disk and the network.
type agreement struct {
	store *store.Store
	send  func(consensus.Packet) error // returns an error at once if it cannot take the packet
	calls chan func(now time.Time)

	replayed  chan struct{} // closed when the journal on disk has been applied, or cannot be written
	endReplay func()        // closes it once

	until  atomic.Int64 // when this controller's right to act ends, in ns since start
	leader atomic.Uint64
	start  time.Time

	mu      sync.Mutex
	machine *consensus.Machine // only run changes it
	waiting map[uint64]chan consensus.Result
	changed chan struct{} // closed and replaced at each change
	failure error         // why the journal cannot be written
}

func newAgreement(s *store.Store, config *Config, send func(consensus.Packet) error) (*agreement, error) {
	id, founders, err := config.members()
	if err != nil {
		return nil, err
	}
	a := &agreement{store: s, send: send, calls: make(chan func(time.Time)), start: time.Now(),
		waiting: map[uint64]chan consensus.Result{}, changed: make(chan struct{})}
	a.replayed = make(chan struct{})
	a.endReplay = sync.OnceFunc(func() { close(a.replayed) })
	a.machine, err = consensus.New(consensus.Config{
		ID: id, Founders: founders, Peers: config.Peers, Storage: s, Keep: keepEntries,
		Seed: rand.Uint64(), Now: a.start,
		Own: journal.Controller{ID: config.ID, Address: config.publicAddress(), Raft: config.Peers[config.ID],
			Folder: s.Folder},
	})
	return a, err
}

// run is the event loop. It ends with the context, or when the journal cannot be read.
func (a *agreement) run(ctx context.Context) error {
	defer a.endReplay()
	timer := time.NewTimer(0)
	for call := func(time.Time) {}; ; {
		if err := a.turn(ctx, call); err != nil {
			return err
		}
		a.endReplay()
		timer.Reset(time.Until(a.machine.Deadline()))
		select {
		case <-ctx.Done():
			return nil
		case call = <-a.calls:
		case <-timer.C:
			call = a.machine.Wake
		}
	}
}

// turn makes a call on the machine, and does all that follows from it.
func (a *agreement) turn(ctx context.Context, call func(time.Time)) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	call(time.Now())
	for ready, some := a.machine.Ready(time.Now()); some; ready, some = a.machine.Ready(time.Now()) {
		if !a.write(ctx, ready) {
			return ctx.Err()
		}
		out, err := a.machine.Saved(time.Now(), ready)
		if err != nil {
			return err
		}
		for _, packet := range out.Packets {
			if err := a.send(packet); err != nil {
				a.machine.Delivered(time.Now(), packet, err)
			}
		}
		for _, result := range out.Results {
			if waiter := a.waiting[result.Mark]; waiter != nil {
				waiter <- result
				delete(a.waiting, result.Mark)
			}
		}
		a.publish(out.Changed)
	}
	a.publish(false)
	return nil
}

// write stores a Ready, and retries while the disk is full: no message may be sent before it is stored. Others can read
// the journal meanwhile.
func (a *agreement) write(ctx context.Context, ready raft.Ready) bool {
	for ctx.Err() == nil {
		failed := a.failure != nil
		a.mu.Unlock()
		if failed {
			select {
			case <-ctx.Done():
			case <-time.After(time.Second):
			}
		}
		err := a.store.Save(ready)
		a.mu.Lock()
		a.failure = err
		if err == nil {
			return true
		}
		a.endReplay() // so that /readyz can tell the reason
		a.until.Store(0)
	}
	return false
}

// publish tells other goroutines who leads, and wakes them if that or the journal has changed.
func (a *agreement) publish(changed bool) {
	if until := a.machine.Until(time.Now()); until.IsZero() {
		a.until.Store(0)
	} else {
		a.until.Store(int64(until.Sub(a.start)))
	}
	if leader := a.machine.Leader(); a.leader.Swap(leader) != leader || changed {
		close(a.changed)
		a.changed = make(chan struct{})
	}
}

// call runs a function that changes the machine in the event loop, and returns its error.
func (a *agreement) call(ctx context.Context, change func(now time.Time) error) error {
	done := make(chan error, 1)
	select {
	case a.calls <- func(now time.Time) { done <- change(now) }:
		return <-done
	case <-ctx.Done():
		return errNoMajority
	}
}

// leads reports whether this controller may act now.
func (a *agreement) leads() bool { return int64(time.Since(a.start)) < a.until.Load() }

// expect returns a mark for a proposal, and where its result arrives until forget is called.
func (a *agreement) expect() (mark uint64, result <-chan consensus.Result, forget func()) {
	mark, waiter := rand.Uint64(), make(chan consensus.Result, 1)
	a.mu.Lock()
	defer a.mu.Unlock()
	a.waiting[mark] = waiter
	if a.failure != nil {
		waiter <- consensus.Result{Err: fmt.Errorf("the journal cannot be written: %w", a.failure)}
		delete(a.waiting, mark)
	}
	return mark, waiter, func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		delete(a.waiting, mark)
	}
}

// commit proposes an entry and waits until it is applied here.
func (a *agreement) commit(ctx context.Context, entry journal.Entry) (*journal.Operation, error) {
	if entry.Time.IsZero() {
		entry.Time = time.Now().UTC()
	}
	mark, applied, forget := a.expect()
	defer forget()
	ctx, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()
	if len(applied) == 0 {
		if err := a.call(ctx, func(time.Time) error { return a.machine.Propose(mark, entry) }); err != nil {
			return nil, err
		}
	}
	select {
	case result := <-applied:
		return result.Operation, result.Err
	case <-ctx.Done():
		return nil, errNoMajority
	}
}

// change adds or removes a member, and waits until that is applied here.
func (a *agreement) change(ctx context.Context, change consensus.Change) error {
	const again = 300 * time.Millisecond
	ctx, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()
	for done := false; ; {
		mark, applied, forget := a.expect()
		defer forget()
		change.Mark = mark
		err := a.call(ctx, func(now time.Time) (err error) {
			done, err = a.machine.Change(now, change)
			return err
		})
		if done || err != nil && !errors.Is(err, consensus.ErrNoLeader) {
			return err
		}
		select {
		case result := <-applied:
			if result.Err != nil {
				return result.Err
			}
		case <-time.After(again):
		case <-ctx.Done():
			return errNoMajority
		}
	}
}

// problems lists why this controller cannot take writes.
func (a *agreement) problems() (all []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if err := a.machine.Problem(time.Now()); err != nil {
		all = append(all, err.Error())
	}
	if a.failure != nil {
		all = append(all, "the journal cannot be written: "+a.failure.Error())
	}
	return all
}

// members lists the voters, then the learners.
func (a *agreement) members() []consensus.Member {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.machine.Members(time.Now())
}

// operation returns the current state of an operation, or nil.
func (a *agreement) operation(id string) *journal.Operation {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.machine.Journal().Operations[id]
}

// operations returns all operations, oldest first, and a channel that is closed at the next change.
func (a *agreement) operations() ([]*journal.Operation, <-chan struct{}) {
	a.mu.Lock()
	defer a.mu.Unlock()
	j := a.machine.Journal()
	all := make([]*journal.Operation, 0, len(j.Order))
	for _, id := range j.Order {
		all = append(all, j.Operations[id])
	}
	return all, a.changed
}

// read passes the journal to a function under the lock. The function may keep only what never changes.
func (a *agreement) read(use func(*journal.Journal)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	use(a.machine.Journal())
}

func memberID(id string) (uint64, error) {
	number, err := strconv.ParseUint(id, 10, 32)
	if err != nil || number == 0 {
		return 0, fmt.Errorf("%q is not the id of a controller: ids are numbers from 1", id)
	}
	return number, nil
}
