package steps

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
)

func (w *World) nodeFaultActions() []sentence {
	return []sentence{
		{`node ` + one + ` is killed`, func(name string) error { return w.kill(name) }},
		{`nodes ` + list + ` are killed together`, w.kill},
		{`the one of ` + list + ` with the greatest id is killed`, w.killGreatest},
		{`node ` + one + ` is restarted`, w.restart},
		{`node ` + one + ` is stopped`, w.stop},
		{`every node is restarted`, w.restartAll},
		{`node ` + one + ` is paused`, w.pause},
		{`node ` + one + ` is resumed`, w.resume},
		{`node ` + one + ` stands still for half a node timeout`, w.pauseBriefly},
	}
}

func (w *World) nodeFaultStatements() []sentence {
	return []sentence{
		{`node ` + one + ` does not answer`, w.doesNotAnswer},
		{`node ` + one + ` refuses to start`, w.refusesToStart},
		{`node ` + one + ` refuses to start, perhaps by a failed assertion`, w.refusesByAssertion},
	}
}

// kill ends several nodes at the same moment, without a shutdown.
func (w *World) kill(names string) error {
	members, err := w.nodes(names)
	if err != nil {
		return err
	}
	errs := make([]error, len(members))
	var killing sync.WaitGroup
	w.recordFault("kill", strings.Split(names, ", ")...)
	for i, m := range members {
		killer, ok := m.Node.(target.Killer)
		if !ok {
			return &unsupported{"the target cannot kill a node"}
		}
		killing.Go(func() { errs[i] = killer.Kill(w.ctx) })
	}
	killing.Wait()
	w.markDown(members)
	return firstError(errs)
}

// stop asks a node to end (SIGTERM), and waits until it has.
func (w *World) stop(name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	stopper, ok := m.Node.(target.Stopper)
	if !ok {
		return &unsupported{"the target cannot stop a node"}
	}
	w.recordFault("stop", name)
	err = stopper.Stop(w.ctx)
	w.markDown([]*member{m})
	return err
}

// killGreatest kills the node with the greatest id. If one of several replicas has to act, Redis picks the one with the
// least id, even if it has failed.
func (w *World) killGreatest(names string) error {
	members, err := w.nodes(names)
	if err != nil {
		return err
	}
	greatest := slices.MaxFunc(members, func(a, b *member) int { return strings.Compare(a.id, b.id) })
	return w.kill(greatest.name)
}

// markDown marks nodes as down and closes all connections to them.
func (w *World) markDown(members []*member) {
	for _, m := range members {
		m.down, m.wasDown = true, true
		w.disconnect(m)
	}
}

func (w *World) disconnect(m *member) {
	m.disconnect()
	for _, c := range w.clients {
		c.drop(m)
	}
}

func (w *World) restart(name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	w.recordFault("restart", name)
	return w.restartMember(m)
}

// lastLogLine returns the last line of a node's log, after a colon, or "".
func (w *World) lastLogLine(m *member) string {
	if reader, ok := m.Node.(target.LogReader); ok {
		if log, err := reader.Log(); err == nil && strings.TrimSpace(log) != "" {
			lines := strings.Split(strings.TrimSpace(log), "\n")
			return ": " + lines[len(lines)-1]
		}
	}
	return ""
}

func (w *World) restartMember(m *member) error {
	restarter, ok := m.Node.(target.Restarter)
	if !ok {
		return &unsupported{"the target cannot restart a node"}
	}
	w.disconnect(m)
	err := restarter.Restart(w.ctx)
	if ended := (*target.EndedError)(nil); errors.As(err, &ended) {
		return w.check(m.name, false, "it does not start: "+ended.Error()+w.lastLogLine(m),
			"a node that starts with its files")
	}
	if err != nil {
		return err
	}
	m.down, m.wasDown, m.unwritable = false, true, false
	m.epochs.restarted()
	return nil
}

func (w *World) restartAll() error {
	errs := make([]error, len(w.cluster.members))
	var starting sync.WaitGroup
	var names []string
	for _, m := range w.cluster.members {
		names = append(names, m.name)
		w.disconnect(m)
	}
	w.recordFault("restart", names...)
	for i, m := range w.cluster.members {
		starting.Go(func() { errs[i] = w.restartMember(m) })
	}
	starting.Wait()
	return firstError(errs)
}

func (w *World) pause(name string) error {
	return w.pauseOrResume("pause", name, true, func(p target.Pauser, ctx context.Context) error {
		return p.Pause(ctx)
	})
}

func (w *World) resume(name string) error {
	return w.pauseOrResume("resume", name, false, func(p target.Pauser, ctx context.Context) error {
		return p.Resume(ctx)
	})
}

func (w *World) doesNotAnswer(name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	reply, err := m.ask(w.ctx, "PING")
	return w.check(name, err != nil, "PING was answered by "+reply.String(), "no answer")
}

// refusesToStart tries to start a node that is down. If it does start, it is killed again, so that the check can be
// repeated.
func (w *World) refusesToStart(name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	if err := w.restartMember(m); err != nil {
		m.down = true
		return w.check(name, true, "", "")
	}
	return errors.Join(w.kill(name), w.check(name, false, "it started", "a refusal"))
}

// pauseBriefly pauses a node for half a node timeout, too short for its peers to suspect it.
func (w *World) pauseBriefly(name string) error {
	if err := w.pause(name); err != nil {
		return err
	}
	select {
	case <-w.ctx.Done():
		return errInterrupted
	case <-time.After(w.nodeTimeout / 2):
	}
	return w.resume(name)
}

func (w *World) pauseOrResume(kind, name string, down bool, do func(target.Pauser, context.Context) error) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	pauser, ok := m.Node.(target.Pauser)
	if !ok {
		return &unsupported{"the target cannot pause a node"}
	}
	w.disconnect(m)
	w.recordFault(kind, name)
	if err := do(pauser, w.ctx); err != nil {
		return err
	}
	m.down = down // not wasDown: it keeps its memory
	return nil
}

func firstError(errs []error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

// refusesByAssertion is like refusesToStart, but accepts a failed assertion, with which redis-server rejects some
// files. Any other crash still violates the invariants.
func (w *World) refusesByAssertion(name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	reader, ok := m.Node.(target.LogReader)
	if !ok {
		return w.refusesToStart(name)
	}
	if err := w.noCrash(); err != nil {
		return err
	}
	if err := w.refusesToStart(name); err != nil {
		return err
	}
	log, err := reader.Log()
	if err != nil {
		return fmt.Errorf("reading the log of node %s: %w", name, err)
	}
	if strings.Contains(log, "ASSERTION FAILED") || strings.Contains(log, "Guru Meditation") {
		m.excusedLog, w.reusable = log, false
	}
	return nil
}
