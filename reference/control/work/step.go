// Package work carries out operations step by step. It is pure.
//
// A Course is written as straight-line code and yields each Step that it wants done. Its caller does the step and fills
// in the result: package server with real nodes, tests with a simulated cluster in which a controller can die after any
// step. A course that is started again therefore begins by looking at the nodes, and every step may be repeated. An
// operation is in the journal before its course begins.
package work

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/step"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// Course is the steps of an operation, or of a part of it.
type Course = iter.Seq[*Step]

// Step is one thing to do, with its result.
type Step = step.Step

// NotSent is the error reply of a command that was left out because of Step.Apart.
const NotSent = "not sent"

// commandTimeout is how long a node may take for ordinary commands. Valkey waits two seconds for its replicas.
const commandTimeout = 5 * time.Second

// Reply is what a node answered to one command.
type Reply = step.Reply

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
		journal.Replicate: (*worker).follow,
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
	// byKey has the targets to which an atomic migration has failed.
	byKey map[string]bool
	// taken has the slots that their targets have claimed, which the journal may not know yet.
	taken topology.Slots
	// fullSyncs has for each replica that was waited for how many its primary had begun at first.
	fullSyncs map[string]int64
	// roundTrip is how long a node takes for a command that gives it little to do.
	roundTrip time.Duration
}

// course makes a Course of a function. Its error needs no handling: the function records how the operation ends.
func course(op *journal.Operation, defect Defect, walk func(*worker) error) Course {
	return func(yield func(*Step) bool) {
		trusting := defect == trustMemoryAfterRestart && len(op.Origins) > 0
		_ = walk(&worker{yield: yield, op: op, defect: defect, trusting: trusting, byKey: map[string]bool{},
			fullSyncs: map[string]int64{}})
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

// alone runs a function as Step.Alone.
func (w *worker) alone(walk func(*worker) error) error {
	failure := errStopped
	inner := course(w.op, w.defect, func(inner *worker) error {
		inner.now = w.now
		failure = walk(inner)
		return nil
	})
	return cmp.Or(w.do(&Step{Alone: inner}), failure)
}

// warn tells the user what could not be made safe.
func (w *worker) warn(format string, args ...any) error {
	return w.note(journal.Note{Warning: fmt.Sprintf(format, args...)})
}

// alarm is a warning that keeps the operation from being completed until the user has resumed it.
func (w *worker) alarm(format string, args ...any) error {
	return w.note(journal.Note{Warning: fmt.Sprintf(format, args...), Alarm: true})
}

func (w *worker) note(note journal.Note) error {
	if note.Warning != "" && slices.Contains(w.op.Warnings, note.Warning) {
		return nil
	}
	return w.record(journal.Entry{Note: &note})
}

func (w *worker) record(entry journal.Entry) error {
	entry.Operation = w.op.ID
	return w.do(&Step{Record: &entry})
}

// sendCommands sends commands to a node. An error reply is an error.
func (w *worker) sendCommands(node *topology.Member, commands ...[]string) ([]Reply, error) {
	return w.send(node, &Step{Commands: commands})
}

// send is sendCommands for a step that says how to send them.
func (w *worker) send(node *topology.Member, step *Step) ([]Reply, error) {
	replies, err := w.askBy(node.ID, node.Address, step)
	if err != nil {
		return nil, err
	}
	for i, reply := range replies {
		if reply.Err != "" {
			return replies, &refusal{node: node.Address, command: step.Commands[i], reply: reply.Err}
		}
	}
	return replies, nil
}

// ask sends commands to a node. Error replies are returned like others.
func (w *worker) ask(node, name string, commands ...[]string) ([]Reply, error) {
	return w.askBy(node, name, &Step{Commands: commands})
}

// askBy is ask for a step that says how to send the commands.
func (w *worker) askBy(node, name string, step *Step) ([]Reply, error) {
	if len(step.Commands) == 0 {
		return nil, nil
	}
	step.Node, step.Timeout = node, cmp.Or(step.Timeout, commandTimeout)
	if err := w.do(step); err != nil {
		if errors.Is(err, errStopped) || errors.As(err, new(rule.Refusal)) {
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
	switch r.command[0] {
	case "MIGRATE":
		words = r.command[:3]
	case "FUNCTION":
		words = r.command[:2]
	}
	return fmt.Sprintf("%s refuses %s: %s", r.node, strings.Join(words, " "), r.reply)
}

// isDenied reports whether an error reply says that the user lacks a permission, or the node a command.
func isDenied(reply string) bool {
	return containsAny(reply, "NOPERM", "NOAUTH", "WRONGPASS") || isUnknown(reply)
}

// isUnknown reports whether an error reply says that a command does not exist, or has been renamed.
func isUnknown(reply string) bool {
	return containsAny(strings.ToLower(reply), "unknown command", "unknown subcommand")
}

func containsAny(text string, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
}
