package server

import (
	"context"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
	"github.com/clusterspec/clusterspec/reference/control/work"
)

// lanesAtOnce is how many pairs of nodes migrate slots at the same time.
const lanesAtOnce = 8

// runner carries out the operations in the journal while this controller leads.
type runner struct {
	agreement *agreement
	nodes     *nodes
	lanes     chan struct{}
	alone     chan struct{} // for work.Step.Alone
	transfers transfers
	defect    work.Defect

	mu      sync.Mutex
	running map[string]bool // by operation id
	all     sync.WaitGroup

	whileLeading sync.Map // see ignoreSuccessor
}

func newRunner(a *agreement, n *nodes, defect work.Defect) *runner {
	return &runner{agreement: a, nodes: n, lanes: make(chan struct{}, lanesAtOnce), defect: defect,
		alone: make(chan struct{}, 1), running: map[string]bool{}}
}

// run starts a goroutine for each active operation that has none. It returns when all of them have stopped.
func (r *runner) run(ctx context.Context) {
	defer r.all.Wait()
	for {
		operations, changed := r.agreement.operations()
		var again <-chan time.Time // nil: wait for the journal to change
		for _, op := range operations {
			startReverse := op.State.Ended() && op.TakeBack
			if !startReverse && !op.State.Active() {
				continue
			}
			if again == nil {
				// a lease can begin, and a goroutine end, without a change of the journal
				again = time.After(100 * time.Millisecond)
			}
			if leads := r.agreement.leads(); leads && startReverse {
				r.startReverse(ctx, op)
			} else if leads {
				r.take(ctx, op)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-changed:
		case <-again:
		}
	}
}

func (r *runner) take(ctx context.Context, op *journal.Operation) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.running[op.ID] {
		return
	}
	r.running[op.ID] = true
	r.all.Go(func() {
		r.carryOut(ctx, op)
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.running, op.ID)
	})
}

// carryOut follows the course of an operation in its turn. It returns when the operation gives up its turn or needs
// one, and is then called again.
func (r *runner) carryOut(ctx context.Context, op *journal.Operation) {
	hasTurn := needsTurn(op)
	if hasTurn {
		t := &turn{runner: r, op: op, names: map[string]*named{}}
		defer t.release(ctx)
		if !t.await(ctx) {
			return
		}
		var keeper sync.WaitGroup
		keeping, stop := context.WithCancel(ctx)
		keeper.Go(func() { t.keep(keeping) })
		defer keeper.Wait()
		defer stop()
	}
	r.follow(ctx, op.ID, func(yield func(*work.Step) bool) {
		for step := range work.Of(r.agreement.operation(op.ID), r.defect) {
			if !yield(step) || step.Look && needsTurn(step.Operation) != hasTurn {
				return
			}
		}
	})
}

// mayAct reports whether this controller may change nodes now.
func (r *runner) mayAct() bool { return r.agreement.leads() || r.defect == work.ActAfterLease }

// intent returns what the rule has to know of an operation, and of those beside it.
func (a *agreement) intent(spec journal.Spec) rule.Intent {
	intent := rule.Intent{Spec: spec}
	operations, _ := a.operations()
	for _, other := range operations {
		if (other.Kind == journal.AddNode || other.Kind == journal.Remove) && !other.State.Ended() {
			intent.Changing = append(intent.Changing, other.Node)
		}
		isHeld := other.Hold && other.Released.Empty() && other.State != journal.Cancelling
		if other.State.Active() && !isHeld && other.Slots() != spec.Slots() {
			intent.Moving = append(intent.Moving, other.Moves...)
		}
	}
	return intent
}

// follow carries out the steps of a course, and stops when this controller may no longer act.
func (r *runner) follow(ctx context.Context, id string, course work.Course) {
	for step := range course {
		end := r.transfers.begin(ctx, step, r.nodes.last())
		if ctx.Err() != nil || !r.mayAct() {
			end()
			return
		}
		begin := time.Now()
		step.Err = r.do(ctx, id, step)
		end()
		step.Now = time.Now()
		step.Took = step.Now.Sub(begin)
		step.Operation = r.agreement.operation(id)
		if r.defect == work.ActAfterLease {
			r.ignoreSuccessor(id, step)
		}
	}
}

// ignoreSuccessor implements the defect ActAfterLease: all courses of an operation go on with what was known of it
// while this controller led.
func (r *runner) ignoreSuccessor(id string, step *work.Step) {
	if r.agreement.leads() {
		r.whileLeading.Store(id, step.Operation)
	} else if last, known := r.whileLeading.Load(id); known {
		step.Operation = last.(*journal.Operation)
	}
}

func (r *runner) do(ctx context.Context, id string, step *work.Step) (err error) {
	switch {
	case step.Look:
		step.Seen, err = r.nodes.queryAll(ctx)
	case step.Record != nil && r.defect == work.ActAfterLease && !r.agreement.leads():
		// It involves no node.
	case step.Record != nil:
		_, err = r.agreement.commit(ctx, *step.Record)
	case step.Commands != nil:
		step.Replies, err = r.nodes.change(ctx, r.agreement.intent(r.agreement.operation(id).Spec), step, r.mayAct)
	case step.Lanes != nil:
		r.runParallel(ctx, id, step.Lanes)
	case step.Alone != nil:
		r.alone <- struct{}{}
		defer func() { <-r.alone }()
		r.follow(ctx, id, step.Alone)
	default:
		r.pause(ctx, id, step.Wait)
	}
	return err
}

// runParallel runs the courses of several pairs of nodes at the same time.
func (r *runner) runParallel(ctx context.Context, id string, courses []work.Course) {
	var all sync.WaitGroup
	for _, course := range courses {
		all.Go(func() {
			r.lanes <- struct{}{}
			defer func() { <-r.lanes }()
			r.follow(ctx, id, course)
		})
	}
	all.Wait()
}

// pause waits, but no longer than until the operation's state changes.
func (r *runner) pause(ctx context.Context, id string, d time.Duration) {
	before := r.agreement.operation(id).State
	end := time.After(d)
	for {
		_, changed := r.agreement.operations()
		if r.agreement.operation(id).State != before {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-end:
			return
		case <-changed:
		}
	}
}
