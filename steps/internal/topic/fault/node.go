package fault

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/text"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/invariant"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) nodeFaultActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`node `+step.Node+` is killed`, func(name string) error { return t.kill(name) }),
		step.Define(`nodes `+step.Nodes+` are killed together`, t.kill),
		step.Define(`the one of `+step.Nodes+` with the greatest id is killed`, t.killGreatest),
		step.Define(`node `+step.Node+` is restarted`, t.restart),
		step.Define(`node `+step.Node+` is restarted with the program of node `+step.Node, t.upgrade),
		step.Define(`node `+step.Node+` is stopped`, t.stop),
		step.Define(`every node is restarted`, t.restartAll),
		step.Define(`node `+step.Node+` is paused`, t.pause),
		step.Define(`node `+step.Node+` is resumed`, t.resume),
		step.Define(`node `+step.Node+` is paused for half a node timeout`, t.pauseBriefly).
			Formerly(`node ` + step.Node + ` stands still for half a node timeout`),
	}
}

func (t *topic) nodeFaultStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`node `+step.Node+` does not answer`, t.doesNotAnswer),
		step.Define(`node `+step.Node+` refuses to start`, t.refusesToStart),
		step.Define(`node `+step.Node+` refuses to start, perhaps by a failed assertion`, t.refusesByAssertion),
	}
}

// kill ends several nodes at the same moment, without a shutdown.
func (t *topic) kill(names string) error {
	members, err := t.Nodes(names)
	if err != nil {
		return err
	}
	errs := make([]error, len(members))
	var killing sync.WaitGroup
	t.RecordFault("kill", strings.Split(names, ", ")...)
	for i, m := range members {
		killer, ok := m.Node.(target.Killer)
		if !ok {
			return &verdict.Unsupported{Reason: "the target cannot kill a node"}
		}
		killing.Go(func() { errs[i] = killer.Kill(t.Ctx) })
	}
	killing.Wait()
	t.markDown(members)
	return firstError(errs)
}

// stop asks a node to end (SIGTERM), and waits until it has.
func (t *topic) stop(name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	t.RecordFault("stop", name)
	err = m.Stop(t.Ctx)
	t.markDown([]*cluster.Member{m})
	return err
}

// killGreatest kills the node with the greatest id. If one of several replicas has to act, Redis picks the one with the
// least id, even if it has failed.
func (t *topic) killGreatest(names string) error {
	members, err := t.Nodes(names)
	if err != nil {
		return err
	}
	greatest := slices.MaxFunc(members, func(a, b *cluster.Member) int { return strings.Compare(a.ID, b.ID) })
	return t.kill(greatest.Name)
}

// markDown marks nodes as down and closes all connections to them.
func (t *topic) markDown(members []*cluster.Member) {
	for _, m := range members {
		m.Down, m.WasDown = true, true
		t.Disconnect(m)
	}
}

func (t *topic) restart(name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	t.RecordFault("restart", name)
	return t.restartMember(m)
}

// upgrade restarts a node of a mix as one of another kind, with its files and ports.
func (t *topic) upgrade(name, other string) error {
	members, err := t.Nodes(name + ", " + other)
	if err != nil {
		return err
	}
	upgrader, ok := members[0].Node.(target.Upgrader)
	if !ok || !upgrader.UseProgramOf(members[1].Node) {
		return &verdict.Unsupported{Reason: "that takes two processes that get their options in the same way"}
	}
	t.Reusable = false
	return t.restart(name)
}

// refusalLines is how many lines at the end of its log may say why a node does not start.
const refusalLines = 3

func (t *topic) restartMember(m *cluster.Member) error {
	restarter, ok := m.Node.(target.Restarter)
	if !ok {
		return &verdict.Unsupported{Reason: "the target cannot restart a node"}
	}
	t.Disconnect(m)
	if err := m.Stop(t.Ctx); verdict.Of(err) == reports.Fail { // Restart would wait without a limit
		return err
	}
	err := restarter.Restart(t.Ctx)
	if ended := (*target.EndedError)(nil); errors.As(err, &ended) {
		m.Down = true
		return verdict.Found(m.LogEnd(refusalLines), t.Check(m.Name, false,
			"it does not start: "+ended.Error()+text.After(": ", m.LogEnd(1)),
			"a node that starts with its files"))
	}
	if err != nil {
		return err
	}
	m.Down, m.WasDown, m.Unwritable, m.Allowed.Silence = false, true, false, false
	m.Epochs.Restarted()
	return nil
}

func (t *topic) restartAll() error {
	errs := make([]error, len(t.Cluster.Members))
	var starting sync.WaitGroup
	var names []string
	for _, m := range t.Cluster.Members {
		names = append(names, m.Name)
		t.Disconnect(m)
	}
	t.RecordFault("restart", names...)
	for i, m := range t.Cluster.Members {
		starting.Go(func() { errs[i] = t.restartMember(m) })
	}
	starting.Wait()
	return firstError(errs)
}

func (t *topic) pause(name string) error {
	return t.pauseOrResume("pause", name, true, func(p target.Pauser, ctx context.Context) error {
		return p.Pause(ctx)
	})
}

func (t *topic) resume(name string) error {
	return t.pauseOrResume("resume", name, false, func(p target.Pauser, ctx context.Context) error {
		return p.Resume(ctx)
	})
}

func (t *topic) doesNotAnswer(name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	reply, err := m.Ask(t.Ctx, "PING")
	if err != nil && !m.Down { // the scenario has made it end or block
		m.Allowed.Abort, m.Allowed.Silence = true, true
	}
	return t.Check(name, err != nil, "PING was answered by "+reply.String(), "no answer")
}

// refusesToStart tries to start a node that is down. If it does start, it is killed again, so that the check can be
// repeated.
func (t *topic) refusesToStart(name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	if err := t.restartMember(m); err != nil {
		m.Down = true
		return t.Check(name, true, "", "")
	}
	return errors.Join(t.kill(name), verdict.Found("started", t.Check(name, false, "it started", "a refusal")))
}

// pauseBriefly pauses a node for half a node timeout, too short for its peers to suspect it.
func (t *topic) pauseBriefly(name string) error {
	if err := t.pause(name); err != nil {
		return err
	}
	select {
	case <-t.Ctx.Done():
		return verdict.ErrInterrupted
	case <-time.After(t.NodeTimeout / 2):
	}
	return t.resume(name)
}

func (t *topic) pauseOrResume(kind, name string, down bool, do func(target.Pauser, context.Context) error) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	pauser, ok := m.Node.(target.Pauser)
	if !ok {
		return &verdict.Unsupported{Reason: "the target cannot pause a node"}
	}
	t.Disconnect(m)
	t.RecordFault(kind, name)
	began := time.Now()
	if err := do(pauser, t.Ctx); err != nil {
		return err
	}
	m.Down = down // not WasDown: it keeps its memory
	// The next steps count on the time before the other nodes notice.
	if took := time.Since(began); down && took > max(t.NodeTimeout/2, time.Second) {
		return &verdict.Missed{Reason: fmt.Sprintf("pausing node %s took %s", name, took.Round(time.Millisecond))}
	}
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
func (t *topic) refusesByAssertion(name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	reader, ok := m.Node.(target.LogReader)
	if !ok {
		return t.refusesToStart(name)
	}
	if err := invariant.NoCrash(t.World); err != nil {
		return err
	}
	if err := t.refusesToStart(name); err != nil {
		return err
	}
	log, err := reader.Log()
	if err != nil {
		return fmt.Errorf("reading the log of node %s: %w", name, err)
	}
	if strings.Contains(log, "ASSERTION FAILED") || strings.Contains(log, "Guru Meditation") {
		m.ExcuseCrash()
		t.Reusable = false
	}
	return nil
}
