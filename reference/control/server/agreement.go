package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/clusterspec/clusterspec/reference/control/group"
	"github.com/clusterspec/clusterspec/reference/control/journal"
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

// envelope marks an entry, so that its proposer recognizes it when it is applied.
type envelope struct {
	Mark  uint64        `json:"mark"`
	Entry journal.Entry `json:"entry"`
}

type applied struct {
	op  *journal.Operation
	err error
}

// agreement drives a group.Member: it stores, sends and applies what the member returns, and holds the journal.
type agreement struct {
	store  *store.Store
	member *group.Member // used by run only
	send   func(to uint64, messages []*raftpb.Message)

	inbox chan *raftpb.Message
	calls chan func(now time.Time)

	until  atomic.Int64 // when this controller's right to act ends, in ns since start
	leader atomic.Uint64
	lost   atomic.Bool // see group.Member.Lost
	start  time.Time
	keep   uint64 // how many entries to keep when compacting

	mu      sync.Mutex
	journal *journal.Journal
	members *raftpb.ConfState
	waiting map[uint64]chan applied
	changed chan struct{} // closed and replaced at each change
	failure error         // why the journal cannot be written
}

func newAgreement(
	s *store.Store, id uint64, members []uint64, send func(uint64, []*raftpb.Message),
) (*agreement, error) {
	saved, err := s.Snapshot()
	if err != nil {
		return nil, err
	}
	a := &agreement{
		store: s, send: send, inbox: make(chan *raftpb.Message, 1024), calls: make(chan func(time.Time)),
		start: time.Now(), keep: keepEntries,
		journal: journal.New(), members: saved.GetMetadata().GetConfState(),
		waiting: map[uint64]chan applied{}, changed: make(chan struct{}),
	}
	if !raft.IsEmptySnap(saved) {
		if a.journal, err = journal.Load(saved.GetData()); err != nil {
			return nil, err
		}
	}
	a.member, err = group.New(group.Config{
		ID: id, Members: members, Storage: s, Applied: saved.GetMetadata().GetIndex(),
		Seed: rand.Uint64(), Now: a.start,
	})
	return a, err
}

// run is the event loop. It ends with the context.
func (a *agreement) run(ctx context.Context) {
	timer := time.NewTimer(0)
	for {
		select {
		case <-ctx.Done():
			return
		case message := <-a.inbox:
			a.member.Receive(time.Now(), message)
		case call := <-a.calls:
			call(time.Now())
		case <-timer.C:
		}
		now := time.Now()
		if !now.Before(a.member.Deadline()) {
			a.member.Wake(now)
		}
		for ready, some := a.member.Ready(now); some; ready, some = a.member.Ready(now) {
			if !a.write(ctx, ready) {
				return
			}
			a.deliver(ready.Messages)
			a.apply(ready)
			now = time.Now()
			a.member.Advance(now, ready)
		}
		a.publish(now)
		timer.Reset(time.Until(a.member.Deadline()))
	}
}

// write stores a Ready, and retries while the disk is full: no message may be sent before it is stored.
func (a *agreement) write(ctx context.Context, ready raft.Ready) bool {
	for {
		err := a.store.Save(ready)
		a.mu.Lock()
		a.failure = err
		a.mu.Unlock()
		if err == nil {
			return true
		}
		a.until.Store(0)
		select {
		case <-ctx.Done():
			return false
		case <-time.After(time.Second):
		}
	}
}

func (a *agreement) deliver(messages []*raftpb.Message) {
	byMember := map[uint64][]*raftpb.Message{}
	for _, message := range messages {
		byMember[message.GetTo()] = append(byMember[message.GetTo()], message)
	}
	for to, batch := range byMember {
		a.send(to, batch)
	}
}

func (a *agreement) apply(ready raft.Ready) {
	if raft.IsEmptySnap(ready.Snapshot) && len(ready.CommittedEntries) == 0 {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if !raft.IsEmptySnap(ready.Snapshot) {
		if loaded, err := journal.Load(ready.Snapshot.GetData()); err == nil {
			a.journal = loaded
		}
		a.members = ready.Snapshot.GetMetadata().GetConfState()
	}
	for _, entry := range ready.CommittedEntries {
		a.applyEntry(entry)
	}
	close(a.changed)
	a.changed = make(chan struct{})
	a.compact()
}

func (a *agreement) applyEntry(entry *raftpb.Entry) {
	if entry.GetType() == raftpb.EntryConfChange {
		change := &raftpb.ConfChange{}
		if err := proto.Unmarshal(entry.GetData(), change); err == nil {
			a.members = a.member.Changed(time.Now(), change)
		}
		return
	}
	if len(entry.GetData()) == 0 {
		return // the empty entry that begins a leader's term
	}
	var sealed envelope
	if err := json.Unmarshal(entry.GetData(), &sealed); err != nil {
		return // written by a newer release; ignored
	}
	op, err := a.journal.Apply(entry.GetIndex(), sealed.Entry)
	if waiter := a.waiting[sealed.Mark]; waiter != nil {
		waiter <- applied{op, err}
		delete(a.waiting, sealed.Mark)
	}
}

// compact replaces old entries by a snapshot once there are enough of them.
func (a *agreement) compact() {
	first, err := a.store.FirstIndex()
	if err != nil || a.journal.Index < first+a.keep {
		return
	}
	if state, err := a.journal.Save(); err == nil {
		// if it fails, the entries remain and the next entry tries again
		_ = a.store.Compact(a.journal.Index, a.members, state)
	}
}

// unsent tells the member that messages did not reach a peer.
func (a *agreement) unsent(ctx context.Context, to uint64, messages []*raftpb.Message) {
	snapshot := slices.ContainsFunc(messages, func(m *raftpb.Message) bool { return m.GetType() == raftpb.MsgSnap })
	select {
	case a.calls <- func(time.Time) { a.member.Unsent(to, snapshot) }:
	case <-ctx.Done():
	}
}

func (a *agreement) publish(now time.Time) {
	a.lost.Store(a.member.Lost())
	until := a.member.Until(now)
	if until.IsZero() {
		a.until.Store(0)
	} else {
		a.until.Store(int64(until.Sub(a.start)))
	}
	if leader := a.member.Leader(); a.leader.Swap(leader) != leader {
		a.mu.Lock()
		close(a.changed)
		a.changed = make(chan struct{})
		a.mu.Unlock()
	}
}

// leads reports whether this controller may act now.
func (a *agreement) leads() bool { return int64(time.Since(a.start)) < a.until.Load() }

// commit proposes an entry and waits until it is applied here.
func (a *agreement) commit(ctx context.Context, entry journal.Entry) (*journal.Operation, error) {
	if entry.Time.IsZero() {
		entry.Time = time.Now().UTC()
	}
	mark := rand.Uint64()
	data, err := json.Marshal(envelope{Mark: mark, Entry: entry})
	if err != nil {
		return nil, err
	}
	waiter := make(chan applied, 1)
	a.mu.Lock()
	failure := a.failure
	a.waiting[mark] = waiter
	a.mu.Unlock()
	defer func() {
		a.mu.Lock()
		delete(a.waiting, mark)
		a.mu.Unlock()
	}()
	if failure != nil {
		return nil, fmt.Errorf("the journal cannot be written: %w", failure)
	}
	ctx, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()
	refused := make(chan error, 1)
	propose := func(time.Time) {
		if err := a.member.Propose(data); err != nil {
			refused <- errors.New("the controllers have no leader at the moment: nothing was changed")
		}
	}
	select {
	case a.calls <- propose:
	case <-ctx.Done():
		return nil, errNoMajority
	}
	select {
	case result := <-waiter:
		return result.op, result.err
	case err := <-refused:
		return nil, err
	case <-ctx.Done():
		return nil, errNoMajority
	}
}

// operation returns the current state of an operation, or nil.
func (a *agreement) operation(id string) *journal.Operation {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.journal.Operations[id]
}

// operations returns all operations, oldest first, and a channel that is closed at the next change.
func (a *agreement) operations() ([]*journal.Operation, <-chan struct{}) {
	a.mu.Lock()
	defer a.mu.Unlock()
	all := make([]*journal.Operation, 0, len(a.journal.Order))
	for _, id := range a.journal.Order {
		all = append(all, a.journal.Operations[id])
	}
	return all, a.changed
}

// read passes the journal to a function under the lock. The function may keep only what never changes.
func (a *agreement) read(use func(*journal.Journal)) {
	a.mu.Lock()
	defer a.mu.Unlock()
	use(a.journal)
}

func memberID(id string) (uint64, error) {
	number, err := strconv.ParseUint(id, 10, 32)
	if err != nil || number == 0 {
		return 0, fmt.Errorf("%q is not the id of a controller: ids are numbers from 1", id)
	}
	return number, nil
}
