// Package work carries out operations step by step. It is pure.
//
// A Course is written as straight-line code and yields each Step that it wants done. Its caller does the step and fills
// in the result: package server with real nodes, tests with a simulated cluster in which a controller can die after any
// step. A course that is started again therefore begins by looking at the nodes, and every step may be repeated. An
// operation is in the journal before its course begins.
package work

import (
	"errors"
	"fmt"
	"iter"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// Course is the steps of an operation, or of a part of it.
type Course = iter.Seq[*Step]

// Step is one thing to do. One of the first fields is the request; the others are the result.
type Step struct {
	Look bool   // query all nodes; the result is Seen
	Node string // send Commands to this node: an id, or an address while it is no member
	// sent in one pipeline; the result is Replies. The caller adds the credentials to MIGRATE
	Commands [][]string
	Record   *journal.Entry // commit this to the journal
	Wait     time.Duration  // wait, but no longer than until the operation's state changes
	Lanes    []Course       // run all of these, concurrently if possible

	Seen      *topology.Cluster
	Replies   []Reply
	Operation *journal.Operation // the journal's state after the step
	Now       time.Time          // after the step
	Took      time.Duration
	Err       error
}

// Reply is what a node answered to one command.
type Reply struct {
	Err    string // an error reply, such as "ERR Unknown node"
	Text   string
	Number int64
	List   []string
}

// Of returns the course that takes an operation from its current state to its end. The defect is for tests; empty means
// none.
func Of(op *journal.Operation, defect Defect) Course {
	kinds := map[journal.Kind]func(*worker) (done bool, err error){
		journal.Migrate:   (*worker).migrate,
		journal.Assign:    (*worker).assign,
		journal.AddNode:   (*worker).addNode,
		journal.Remove:    (*worker).remove,
		journal.Failover:  (*worker).failover,
		journal.Formation: (*worker).form,
		journal.Rolling:   (*worker).roll,
	}
	return course(op, defect, func(w *worker) error {
		return w.untilDone(func() (bool, error) { return kinds[op.Kind](w) })
	})
}

// errStopped ends a course whose caller wants no more steps: the controller stops or has lost its lease.
var errStopped = errors.New("the controller stopped")

// worker yields the steps of a course.
type worker struct {
	yield   func(*Step) bool
	stopped bool
	op      *journal.Operation
	now     time.Time
	defect  Defect
	// trusting implements the defect trustMemoryAfterRestart during the first look.
	trusting bool
}

// course makes a Course of a function. Its error needs no handling: the function records how the operation ends.
func course(op *journal.Operation, defect Defect, walk func(*worker) error) Course {
	return func(yield func(*Step) bool) {
		trusting := defect == trustMemoryAfterRestart && len(op.Origins) > 0
		_ = walk(&worker{yield: yield, op: op, defect: defect, trusting: trusting})
	}
}

// do yields a step and takes over its result.
func (w *worker) do(step *Step) error {
	if w.stopped || !w.yield(step) {
		w.stopped = true
		return errStopped
	}
	if step.Operation != nil {
		w.op = step.Operation
	}
	w.now = step.Now
	return step.Err
}

// halted reports whether nothing new may be started: the operation is paused, is being cancelled, or has ended.
func (w *worker) halted() bool { return w.op.State != journal.Running }

func (w *worker) look() (*topology.Cluster, error) {
	step := &Step{Look: true}
	err := w.do(step)
	return step.Seen, err
}

func (w *worker) wait(d time.Duration) error { return w.do(&Step{Wait: d}) }

func (w *worker) record(entry journal.Entry) error {
	entry.Operation = w.op.ID
	return w.do(&Step{Record: &entry})
}

// sendCommands sends commands to a node. An error reply is an error.
func (w *worker) sendCommands(node *topology.Member, commands ...[]string) ([]Reply, error) {
	replies, err := w.ask(node.ID, node.Address, commands...)
	if err != nil {
		return nil, err
	}
	for i, reply := range replies {
		if reply.Err != "" {
			return replies, &refusal{node: node.Address, command: commands[i], reply: reply.Err}
		}
	}
	return replies, nil
}

// ask sends commands to a node. Error replies are returned like others.
func (w *worker) ask(node, name string, commands ...[]string) ([]Reply, error) {
	if len(commands) == 0 {
		return nil, nil
	}
	step := &Step{Node: node, Commands: commands}
	if err := w.do(step); err != nil {
		if errors.Is(err, errStopped) {
			return nil, err
		}
		return nil, fmt.Errorf("%s does not answer: %w", name, err)
	}
	return step.Replies, nil
}

// refusal is a command that a node answered with an error.
type refusal struct {
	node     string
	command  []string
	reply    string
	timedOut bool // a MIGRATE timed out, and blocked the node meanwhile
}

func (r *refusal) Error() string {
	words := r.command[:min(len(r.command), 4)]
	if r.command[0] == "MIGRATE" {
		words = r.command[:3]
	}
	return fmt.Sprintf("%s refuses %s: %s", r.node, strings.Join(words, " "), r.reply)
}

// advise returns what the user should do about an error, and whether retrying is useless until then.
func advise(err error) (advice string, hopeless bool) {
	text := err.Error()
	has := func(words ...string) bool {
		for _, word := range words {
			if strings.Contains(text, word) {
				return true
			}
		}
		return false
	}
	switch {
	case has("NOPERM", "NOAUTH", "WRONGPASS"):
		return "grant this permission to the controller's user on that node (see docs/control.md), then resume the " +
			"operation", true
	case has("OOM "):
		return "the target is out of memory: raise its maxmemory or free some, then resume; or cancel, which does " +
			"not move slots back", true
	case has("NOREPLICAS") && has("MIGRATE"):
		return "the node has too few replicas to accept writes: add some or lower min-replicas-to-write, then " +
			"resume", true
	case has("NOREPLICAS"): // Valkey has handed the slot over, but its replicas have not confirmed it
		return "replicas did not confirm the new slot owner in time: check whether they are connected, then resume",
			false
	case has("refuses CONFIG SET") && !has("LOADING"):
		return "the node rejects this option or its value: start a new operation with a valid one; the nodes in " +
			"nodes_done have already changed", true
	case has("CLUSTERDOWN"):
		return "the nodes serve no keys while slots are unassigned: assign these with POST /cluster/slots/assign, or " +
			"start their owner again, then resume", false
	case errors.As(err, new(*stuckKey)):
		return "the target rejects this key, but accepts others: it may exceed proto-max-bulk-len there, or already " +
			"exist; correct this or delete the key, then resume. All other slots have moved, and this one is still " +
			"served", false
	case has("IOERR"):
		return "the source cannot send keys to the target: check whether the nodes reach each other, and whether a " +
			"key is too large to arrive in time, then resume", false
	}
	return "check the nodes that the error names, then resume the operation; no data is lost, and open slots are " +
		"still served", false
}
