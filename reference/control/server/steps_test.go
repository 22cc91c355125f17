//go:build unix

package server

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/work"
	"github.com/clusterspec/clusterspec/reference/oracle"
)

// TestEveryStepOnRealServers moves slots between real servers, once for each step and fault, with the fault after that
// step. An application writes after every step. The move has to complete by itself, with every value in place. Each
// fault comes after every eighth step, and with `make test-all` after every step.
//
// The servers are the redis-server on PATH, so a link of that name tests another one.
func TestEveryStepOnRealServers(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	t.Run("key by key", func(t *testing.T) { everyStep(t, 1_000_000) })
	commands := oracle.Start(t).Must("COMMAND LIST FILTERBY PATTERN cluster|migrat*")
	if commands != "" {
		t.Run("atomically", func(t *testing.T) { everyStep(t, 0) })
	}
}

func everyStep(t *testing.T, rate int) {
	faults := map[string]func(*trial){
		"the source is killed":  func(x *trial) { x.unguarded = true; x.kill(source) },
		"the source fails over": func(x *trial) { x.unguarded = true; x.failOver(source) },
		"the target is killed":  func(x *trial) { x.kill(target) },
		"the target fails over": func(x *trial) { x.failOver(target) },
		"the leader is lost":    func(x *trial) { x.deposed = true },
	}
	try := func(t *testing.T, step int, fault func(*trial)) (steps int) {
		x := newTrial(t)
		x.rate = rate
		x.after = func(done *work.Step) {
			x.work()
			done.Now = time.Now() // the application does not hold up a controller, but the fault does
			if x.steps == step {
				x.trail = append(x.trail, "--- the fault")
				fault(x)
				x.work()
			}
		}
		x.run()
		x.checkCompleted()
		return x.steps
	}
	steps := try(t, 0, nil)
	if steps < 10 {
		t.Fatalf("the move has only %d steps", steps)
	}
	stride, offset := 8, 0
	if os.Getenv("CLUSTERSPEC_EXHAUSTIVE") != "" {
		stride = 1
	}
	var all sync.WaitGroup
	running := make(chan struct{}, 12) // they mostly wait
	for name, fault := range faults {
		for step := 1 + offset%stride; step <= steps; step += stride {
			all.Go(func() {
				running <- struct{}{}
				defer func() { <-running }()
				t.Run(fmt.Sprint(name, " after step ", step), func(t *testing.T) { try(t, step, fault) })
			})
		}
		offset += 3
	}
	all.Wait()
}

// isMigrate reports whether a step sends MIGRATE.
func isMigrate(step *work.Step) bool {
	return slices.ContainsFunc(step.Commands, func(command []string) bool { return command[0] == "MIGRATE" })
}

// atMigrate calls two functions around the nth step that sends MIGRATE.
func (x *trial) atMigrate(n int, before, after func(*work.Step)) {
	sent := 0
	x.before = func(step *work.Step) {
		if isMigrate(step) {
			if sent++; sent == n {
				before(step)
			}
		}
	}
	x.after = func(step *work.Step) {
		if isMigrate(step) && sent == n {
			after(step)
		}
	}
}

func nothing(*work.Step) {}

// TestUnconfirmedMigrate stalls the target until a MIGRATE has timed out, which the target then carries out.
func TestUnconfirmedMigrate(t *testing.T) {
	t.Parallel()
	stalled := func(t *testing.T, meanwhile func(x *trial, keys []string)) *trial {
		x := newTrial(t)
		x.atMigrate(2, func(*work.Step) { x.servers[target].Signal(syscall.SIGSTOP) }, func(step *work.Step) {
			migrate := step.Commands[1]
			meanwhile(x, migrate[slices.Index(migrate, "KEYS")+1:])
			x.servers[target].Signal(syscall.SIGCONT)
		})
		x.run()
		return x
	}
	t.Run("keys that are overwritten have their new value", func(t *testing.T) {
		x := stalled(t, func(x *trial, keys []string) { x.set(keys[0]) })
		x.checkCompleted()
		if warnings := x.operation().Warnings; len(warnings) > 0 {
			t.Errorf("it warns without a reason: %q", warnings)
		}
	})
	t.Run("keys that are deleted are named", func(t *testing.T) {
		var deleted, kept string
		x := stalled(t, func(x *trial, keys []string) {
			deleted, kept = keys[0], keys[1]
			x.do("DEL", deleted)
		})
		op := x.operation()
		if op.State != journal.Failed || !strings.Contains(op.LastError, `"`+deleted+`"`) ||
			strings.Contains(op.LastError, `"`+kept+`"`) {
			t.Fatalf("after DEL %s the operation is %s: %s", deleted, op.State, op.LastError)
		}
		x.ask(journal.Running)
		x.checkCompleted()
	})
}

// TestKeysOnBothNodesAreNamed writes a key at a new source, which does not know that it has moved.
func TestKeysOnBothNodesAreNamed(t *testing.T) {
	t.Parallel()
	x := newTrial(t)
	var key string
	x.atMigrate(1, nothing, func(step *work.Step) {
		key = step.Commands[1][len(step.Commands[1])-1]
		x.servers[source].Must("CLUSTER SETSLOT %s STABLE", step.Commands[0][2])
		x.set(key)
	})
	x.run()
	x.checkCompleted()
	if warnings := strings.Join(x.operation().Warnings, "\n"); !strings.Contains(warnings, `keys "`+key+`" (slot`) {
		t.Errorf("%s is not named: %s", key, warnings)
	}
}

// TestTargetFillsUp lowers the maxmemory of a target that evicts, after the first keys have moved. The move stops, and
// cancelling it closes the slots of which the target has no key.
func TestTargetFillsUp(t *testing.T) {
	t.Parallel()
	x := newTrial(t)
	x.servers[target].Must("CONFIG SET maxmemory 1gb maxmemory-policy allkeys-lru")
	x.servers[target].Must("SETRANGE {c}ballast 30000000 x") // so that a few percent are more than a client's buffers
	x.atMigrate(1, nothing, func(*work.Step) {
		used := x.look().Node(x.idOf(target)).Stats.Memory
		x.servers[target].Must("CONFIG SET maxmemory %d", used*104/100)
	})
	if op := x.run(); op.State != journal.Failed || !strings.Contains(op.Advice, "maxmemory") {
		t.Fatalf("the operation is %s: %s; %s", op.State, op.LastError, op.Advice)
	}
	x.servers[target].Must("CONFIG SET maxmemory-policy noeviction maxmemory 1")
	op := x.ask(journal.Cancelling)
	if open := x.open(); op.State != journal.Cancelled || open.Count() != 1 ||
		!strings.Contains(op.Advice, "slots "+open.String()+" ") {
		t.Errorf("the operation is %s, with slots %s open: %s", op.State, open, op.Advice)
	}
	x.checkValues()
}

// TestTargetRestartsEmpty kills a target without persistence, which is back before its replica takes over.
func TestTargetRestartsEmpty(t *testing.T) {
	t.Parallel()
	x := newTrial(t)
	x.atMigrate(2, nothing, func(*work.Step) {
		x.servers[target].Kill()
		if err := x.servers[target].Restart(); err != nil {
			t.Fatal(err)
		}
	})
	if op := x.run(); op.State != journal.Failed || !strings.Contains(op.LastError, "without an append-only file") {
		t.Errorf("the operation is %s: %s", op.State, op.LastError)
	}
}

// TestLargeKey has a key that is too large for the node timeout. It is a risk before the move, and stays behind in it.
func TestLargeKey(t *testing.T) {
	t.Parallel()
	x := newTrial(t)
	x.servers[source].Must("SETRANGE {b}large 2000000 x")
	x.after = func(step *work.Step) { // a real node timeout of 40 ms would cause failovers
		if len(step.Replies) == 1 && slices.Contains(step.Replies[0].List, "cluster-node-timeout") {
			step.Replies[0].List[1] = "40"
		}
	}
	if risks := x.risks(x.move(), x.look()); !strings.HasPrefix(risks, `large-key: the key "{b}large"`) {
		t.Errorf("the risks are %q", risks)
	}
	op := x.run()
	if op.State != journal.Failed || !strings.Contains(op.LastError, `"{b}large"`) || op.Done.Count() != len(tags)-1 {
		t.Fatalf("the operation is %s after slots %s: %s", op.State, op.Done, op.LastError)
	}
	x.checkValues()
	x.record(journal.Entry{Operation: x.id, Ask: &journal.Ask{Force: true}})
	x.ask(journal.Running)
	x.checkCompleted()
}
