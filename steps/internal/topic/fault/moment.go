package fault

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/record"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// This file kills nodes at moments that are too short for a step. One step says when, further steps bring the moment
// about, and a last one waits for it.

const doomed = step.Who + ` will be killed as soon as `

func (t *topic) observedMomentActions() []step.Sentence {
	return []step.Sentence{
		step.Define(doomed+`it (sends|is sent) an? `+step.Frame, t.killAtFrame),
		step.Define(doomed+`it announces a new config epoch`, t.killAtClaim),
		step.Define(doomed+`its nodes\.conf has been written (\d+) times?`, t.killAtSave),
		step.Define(doomed+`its nodes\.conf has node `+step.Node+` as a replica`, t.killAtSavedReplica),
		step.Define(`that moment comes, or else the kill comes after (\d+) node timeouts?`, t.awaitKills),
	}
}

// doom is a kill that waits for its moment.
type doom struct {
	member *cluster.Member
	killer target.Killer
	stop   func() // ends the watch for the moment
	once   sync.Once
	at     atomic.Pointer[time.Time] // when the moment came
	err    error                     // of the kill
}

// strike kills the node once. Every caller waits until it is dead.
func (d *doom) strike(ctx context.Context, atMoment bool) {
	d.once.Do(func() {
		now := time.Now()
		d.err = d.killer.Kill(ctx)
		if atMoment {
			d.at.Store(&now)
		}
	})
}

// doom has each node of a subject killed when watch calls strike. watch returns the function that ends it.
func (t *topic) doom(subject string, watch func(m *cluster.Member, strike func()) (stop func(), err error)) error {
	return t.Each(subject, func(m *cluster.Member) error {
		killer, ok := m.Node.(target.Killer)
		if !ok {
			return &verdict.Unsupported{Reason: "the target cannot kill a node"}
		}
		t.RecordFault("kill", m.Name)
		d, ctx := &doom{member: m, killer: killer}, t.Ctx
		stop, err := watch(m, func() { d.strike(ctx, true) })
		if err == nil {
			d.stop, t.dooms, t.Reusable = stop, append(t.dooms, d), false
			t.OnClose(stop)
		}
		return err
	})
}

// onFrame strikes before the proxy forwards a frame for which isMoment holds.
func (t *topic) onFrame(isMoment func(bus.Seen) bool, strike func()) (stop func(), err error) {
	p, err := t.proxy()
	if err != nil {
		return nil, err
	}
	return p.Watch(func(s bus.Seen) {
		if isMoment(s) {
			strike()
		}
	}), nil
}

func (t *topic) killAtFrame(subject, verb, kind string) error {
	wanted, _ := bus.TypeOf(kind)
	return t.doom(subject, func(m *cluster.Member, strike func()) (func(), error) {
		return t.onFrame(func(s bus.Seen) bool {
			return s.Frame.Type == wanted && (verb == "sends" && s.From == m.Name || verb != "sends" && s.To == m.Name)
		}, strike)
	})
}

func (t *topic) killAtClaim(subject string) error {
	return t.doom(subject, func(m *cluster.Member, strike func()) (func(), error) {
		v, err := t.View(m)
		if err != nil {
			return nil, err
		}
		primary, _ := v.Line(t.Cluster.NameOf(v.Own().PrimaryID))
		epoch := max(primary.ConfigEpoch, v.Own().ConfigEpoch)
		return t.onFrame(func(s bus.Seen) bool {
			return s.From == m.Name && s.Frame.Flags&bus.FlagPrimary != 0 && s.Frame.ConfigEpoch > epoch
		}, strike)
	})
}

// confPoll is the time between two readings of a nodes.conf.
const confPoll = 2 * time.Millisecond

// onSave strikes when a node has written a nodes.conf for which isMoment holds.
func (t *topic) onSave(m *cluster.Member, isMoment func(text string) bool, strike func()) (stop func(), err error) {
	reader, ok := m.Node.(target.ConfReader)
	if !ok {
		return nil, &verdict.Unsupported{Reason: "the target cannot read a node's nodes.conf"}
	}
	last, _ := reader.NodesConf() // a missing file is one that changes when it is written
	ctx, cancel := context.WithCancel(t.Ctx)
	var reading sync.WaitGroup
	reading.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(confPoll) {
			if text, err := reader.NodesConf(); err == nil && text != last {
				last = text
				if isMoment(text) {
					strike()
					return
				}
			}
		}
	})
	return func() { cancel(); reading.Wait() }, nil
}

func (t *topic) killAtSave(subject string, times int) error {
	return t.doom(subject, func(m *cluster.Member, strike func()) (func(), error) {
		saves := 0
		return t.onSave(m, func(string) bool { saves++; return saves >= times }, strike)
	})
}

func (t *topic) killAtSavedReplica(subject, name string) error {
	replica, err := t.Node(name)
	if err != nil {
		return err
	}
	v, err := t.View(replica) // it may have a new id
	if err != nil {
		return err
	}
	id := v.Own().ID
	return t.doom(subject, func(m *cluster.Member, strike func()) (func(), error) {
		return t.onSave(m, func(text string) bool {
			lines, _, _ := wire.ParseNodesConf(text)
			return slices.ContainsFunc(lines, func(l wire.NodeLine) bool { return l.ID == id && l.HasFlag("slave") })
		}, strike)
	})
}

// awaitKills waits for the moments of all doomed nodes. Whether these come is up to the server, so it is no check.
func (t *topic) awaitKills(timeouts int) error {
	dooms := t.dooms
	t.dooms = nil
	if len(dooms) == 0 {
		return verdict.InvalidStep(`no node waits for a moment; begin with "node A will be killed as soon as ..."`)
	}
	isWaiting := func(d *doom) bool { return d.at.Load() == nil }
	deadline := time.Now().Add(time.Duration(timeouts) * t.NodeTimeout)
	for ; slices.ContainsFunc(dooms, isWaiting) && time.Now().Before(deadline); time.Sleep(confPoll) {
		if t.Ctx.Err() != nil {
			return verdict.ErrInterrupted
		}
	}
	var errs []error
	for _, d := range dooms {
		d.strike(t.Ctx, false)
		d.stop()
		t.markDown([]*cluster.Member{d.member})
		errs = append(errs, d.err)
		if !isWaiting(d) {
			t.Observed = append(t.Observed, record.Observation{At: *d.at.Load(), State: record.KilledAtMoment,
				Node: d.member.Name})
		}
	}
	return errors.Join(errs...)
}
