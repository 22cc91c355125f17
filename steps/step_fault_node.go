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

func (w *World) failureActions() []sentence {
	return []sentence{
		{`node ` + one + ` is killed`, func(name string) error { return w.kill(name) }},
		{`nodes ` + list + ` are killed together`, w.kill},
		{`the one of ` + list + ` with the greatest id is killed`, w.killGreatest},
		{`node ` + one + ` is restarted`, w.restart},
		{`node ` + one + ` is stopped`, w.stop},
		{`every node is restarted`, w.restartAll},
		{`node ` + one + ` is paused`, w.pause},
		{`node ` + one + ` is resumed`, w.resume},
		{`the folder of node ` + one + ` is taken away`, w.wipe},
		{`the disk of node ` + one + ` is full`, w.fillDisk},
		{`the disk of node ` + one + ` has room again`, w.freeDisk},
		{`the append-only file of node ` + one + ` ends (\d+) bytes earlier`, w.cutAppendOnlyFile},
		{`in nodes\.conf of node ` + one + ` "([^"]*)" is replaced by "([^"]*)"`, w.replaceInConf},
		{`nodes\.conf of node ` + one + ` is (damaged|emptied|followed by zeros|that of an older version)`,
			w.editConf},
		{`nodes\.conf of node ` + one + ` puts it into (?:a shard of its own|the shard of node ` + one + `)`,
			w.editShard},
		{`node ` + one + ` stands still for half a node timeout`, w.standStill},
	}
}

func (w *World) failureStatements() []sentence {
	return []sentence{
		{`node ` + one + ` does not answer`, w.doesNotAnswer},
		{`node ` + one + ` refuses to start`, w.refusesToStart},
		{`exactly one of ` + list + ` is a primary on ` + who, w.exactlyOneIsPrimary},
		{`the one of ` + list + ` with the least id is a replica of ` + one, w.leastFollows},
		{`the other of ` + list + ` is its replica on ` + who, w.otherIsItsReplica},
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
		killer, able := m.Node.(target.Killer)
		if !able {
			return &unsupported{"the target cannot kill a node"}
		}
		killing.Go(func() { errs[i] = killer.Kill(w.ctx) })
	}
	killing.Wait()
	w.takenDown(members)
	return firstError(errs)
}

// stop asks a node to end (SIGTERM), and waits until it has.
func (w *World) stop(name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	stopper, able := m.Node.(target.Stopper)
	if !able {
		return &unsupported{"the target cannot stop a node"}
	}
	w.recordFault("stop", name)
	err = stopper.Stop(w.ctx)
	w.takenDown([]*member{m})
	return err
}

// killGreatest kills the node with the greatest id: where one of several replicas has to act, Redis leaves that to the
// one with the smallest id, even if that one has failed.
func (w *World) killGreatest(names string) error {
	members, err := w.nodes(names)
	if err != nil {
		return err
	}
	greatest := slices.MaxFunc(members, func(a, b *member) int { return strings.Compare(a.id, b.id) })
	return w.kill(greatest.name)
}

func (w *World) leastFollows(names, primary string) error {
	members, err := w.nodes(names)
	if err != nil {
		return err
	}
	least := slices.MinFunc(members, func(a, b *member) int { return strings.Compare(a.id, b.id) })
	v, err := w.view(least)
	if err != nil {
		return err
	}
	return w.checkEqual(least.name, v.role(least.name), "replica of "+primary)
}

// takenDown marks nodes as down and closes all connections to them.
func (w *World) takenDown(members []*member) {
	for _, m := range members {
		m.down, m.wasDown = true, true
		w.disconnect(m)
	}
}

func (w *World) disconnect(m *member) {
	m.hangUp()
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

// lastLineOf returns the last line of a node's log, after a colon, or "".
func (w *World) lastLineOf(m *member) string {
	if reader, can := m.Node.(target.LogReader); can {
		if log, err := reader.Log(); err == nil && strings.TrimSpace(log) != "" {
			lines := strings.Split(strings.TrimSpace(log), "\n")
			return ": " + lines[len(lines)-1]
		}
	}
	return ""
}

func (w *World) restartMember(m *member) error {
	restarter, able := m.Node.(target.Restarter)
	if !able {
		return &unsupported{"the target cannot restart a node"}
	}
	w.disconnect(m)
	err := restarter.Restart(w.ctx)
	if ended := (*target.EndedError)(nil); errors.As(err, &ended) {
		return w.check(m.name, false, "it does not start: "+ended.Error()+w.lastLineOf(m),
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
	return w.pausing("pause", name, true, func(p target.Pauser, ctx context.Context) error { return p.Pause(ctx) })
}

func (w *World) resume(name string) error {
	return w.pausing("resume", name, false, func(p target.Pauser, ctx context.Context) error { return p.Resume(ctx) })
}

// wipe deletes all files of a node, running or not.
func (w *World) wipe(name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	wiper, able := m.Node.(target.Wiper)
	if !able {
		return &unsupported{"the target cannot take away a node's files"}
	}
	m.wasDown, m.unwritable = true, true
	w.restored = false // it may keep running but cannot save nodes.conf, so the cluster is not reused
	w.recordFault("wipe", name)
	return wiper.Wipe(w.ctx)
}

// fillDisk fills the node's disk.
func (w *World) fillDisk(name string) error {
	return w.onDisk("fill disk", name, func(m *member, f target.DiskFiller) error {
		m.wasDown, m.unwritable = true, true
		return f.FillDisk(w.ctx)
	})
}

// freeDisk frees the disk. A running node writes nodes.conf again with its next change.
func (w *World) freeDisk(name string) error {
	return w.onDisk("free disk", name, func(_ *member, f target.DiskFiller) error { return f.FreeDisk(w.ctx) })
}

func (w *World) onDisk(kind, name string, do func(*member, target.DiskFiller) error) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	filler, able := m.Node.(target.DiskFiller)
	if !able {
		return &unsupported{"the target cannot fill a node's disk"}
	}
	w.recordFault(kind, name)
	return do(m, filler)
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

// standStill pauses a node for a shorter time than its peers need to suspect it.
func (w *World) standStill(name string) error {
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

func (w *World) pausing(kind, name string, down bool, do func(target.Pauser, context.Context) error) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	pauser, able := m.Node.(target.Pauser)
	if !able {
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

func (w *World) exactlyOneIsPrimary(names, subject string) error {
	return w.eachView(subject, func(v *view) error {
		primaries := v.primariesAmong(names)
		return w.check(v.of.name, len(primaries) == 1, "primaries: "+strings.Join(primaries, ", "),
			"one primary among "+names)
	})
}

func (w *World) otherIsItsReplica(names, subject string) error {
	return w.eachView(subject, func(v *view) error {
		primaries := v.primariesAmong(names)
		if len(primaries) != 1 {
			return w.check(v.of.name, false, "primaries: "+strings.Join(primaries, ", "), "one primary among "+names)
		}
		for _, name := range strings.Split(names, ", ") {
			if name != primaries[0] {
				return w.checkEqual(v.of.name, fmt.Sprintf("%s is %s", name, v.role(name)),
					fmt.Sprintf("%s is replica of %s", name, primaries[0]))
			}
		}
		return nonsense("%s is only one node", names)
	})
}

// primariesAmong returns the nodes of a list that are primaries in this view.
func (v *view) primariesAmong(names string) []string {
	var primaries []string
	for _, name := range strings.Split(names, ", ") {
		if v.role(name) == "primary" {
			primaries = append(primaries, name)
		}
	}
	return primaries
}

func firstError(errs []error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}
