package change

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// director carries out the changes and records when they happen.
type director struct {
	server  *rig.Server
	options Options
	begun   time.Time
	marks   []result.Mark
	phases  []result.Phase
}

// phaseTimeout limits the duration of a change.
const phaseTimeout = 2 * time.Minute

// play goes through all phases. If one fails, the phases before it still count.
func (d *director) play(ctx context.Context) error {
	for _, phase := range []struct {
		name   string
		play   func(context.Context) error
		elects bool
	}{
		{"steady", d.rest, false},
		{"slots moving", d.moveSlots, false},
		{"primary killed", d.killPrimary, true},
		{"primary back", d.restartKilled, true},
		{"rolling restart", d.restartAll, false},
		{"steady again", d.rest, false},
	} {
		if phase.elects && !hasElections(ctx, d.server) {
			continue
		}
		d.phases = append(d.phases, result.Phase{Name: phase.name, FromMillis: d.now()})
		bounded, cancel := context.WithTimeout(ctx, phaseTimeout)
		err := phase.play(bounded)
		cancel()
		d.phase().ToMillis = d.now()
		if err != nil {
			return fmt.Errorf("%s: %w", phase.name, err)
		}
	}
	return nil
}

// hasElections reports whether a replica can take over by itself, which needs Redis's cluster bus or one like it.
func hasElections(ctx context.Context, s *rig.Server) bool {
	if !target.IsGiven(s.Cluster) {
		return true
	}
	info, _ := rig.Info(ctx, s.Addrs[0], "CLUSTER", "INFO") // the next request reports an error
	sent := info["cluster_stats_messages_sent"]
	return sent != "" && sent != "0"
}

func (d *director) now() int64             { return time.Since(d.begun).Milliseconds() }
func (d *director) phase() *result.Phase   { return &d.phases[len(d.phases)-1] }
func (d *director) node(i int) target.Node { return d.server.Cluster.Nodes()[i] }

func (d *director) mark(fault bool, format string, args ...any) {
	d.marks = append(d.marks, result.Mark{AtMillis: d.now(), What: fmt.Sprintf(format, args...), Fault: fault})
}

func (d *director) fact(name string, value float64, unit string) {
	d.phase().Facts = append(d.phase().Facts, result.Fact{Name: name, Value: value, Unit: unit})
}

// rest pauses between changes.
func (d *director) rest(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(d.options.Steady):
		return nil
	}
}

// moveSlots moves slots from the first primary to the second, one at a time, for a while.
func (d *director) moveSlots(ctx context.Context) error {
	move := d.moveByAdapter
	if !target.OperatorOf(d.server.Cluster).Can(target.Move) {
		mover, err := rig.NewMover(ctx, d.server.Addrs[0], d.server.Addrs[1])
		if err != nil {
			return err
		}
		defer mover.Close()
		move = mover.Move
	}
	d.mark(false, "slots move from %s to %s", d.node(0).Name(), d.node(1).Name())
	begun, moved, slot := time.Now(), 0, 0
	const half = wire.Slots / primaries / 2
	for ; time.Since(begun) < d.options.Steady && slot < half; slot++ {
		keys, err := move(ctx, slot)
		if err != nil {
			return err
		}
		moved += keys
	}
	d.mark(false, "%d slots with %d keys have moved", slot, moved)
	d.fact("keys moved under load", float64(moved)/time.Since(begun).Seconds(), "keys/s")
	return d.rest(ctx)
}

// moveByAdapter moves a slot, and returns how many keys of the load it has.
func (d *director) moveByAdapter(ctx context.Context, slot int) (keys int, err error) {
	slots := wire.SlotRange{From: slot, To: slot}
	return keysBySlot()[slot], target.OperatorOf(d.server.Cluster).Move(ctx, slots, d.node(0), d.node(1))
}

// keysBySlot counts the keys of the load.
var keysBySlot = sync.OnceValue(func() *[wire.Slots]int {
	var counts [wire.Slots]int
	for i := range keys {
		counts[wire.SlotOf(fmt.Sprintf("key:%012d", i))]++
	}
	return &counts
})

// promote lets a replica take over from its primary.
func (d *director) promote(ctx context.Context, primary, replica int) error {
	if o := target.OperatorOf(d.server.Cluster); o.Can(target.Promote) {
		return o.Promote(ctx, d.node(primary), d.node(replica))
	}
	return rig.Do(ctx, d.server.Addrs[replica], "CLUSTER", "FAILOVER")
}

// victim is the primary to kill. It has no part in moving slots.
const victim = primaries - 1

// killPrimary kills a primary and waits until its replica has taken over.
func (d *director) killPrimary(ctx context.Context) error {
	killer, can := d.node(victim).(target.Killer)
	if !can {
		return fmt.Errorf("%s cannot be killed", d.server.Spec)
	}
	successor := victim + primaries
	d.mark(true, "%s is killed", d.node(victim).Name())
	begun := time.Now()
	if err := killer.Kill(ctx); err != nil {
		return err
	}
	if err := rig.Poll(ctx, d.isPrimary(successor)); err != nil {
		return err
	}
	d.mark(false, "%s is a primary", d.node(successor).Name())
	d.fact("from the kill to the promotion, in node timeouts", inTimeouts(time.Since(begun), d.options.NodeTimeout),
		"1")
	return d.rest(ctx)
}

// restartKilled restarts the killed node and waits until it has synchronized with its successor.
func (d *director) restartKilled(ctx context.Context) error {
	starter, can := d.node(victim).(target.Restarter)
	if !can {
		return fmt.Errorf("%s cannot be restarted", d.server.Spec)
	}
	d.mark(false, "%s is started again", d.node(victim).Name())
	if err := starter.Restart(ctx); err != nil {
		return err
	}
	if err := rig.Poll(ctx, d.isReplica(victim)); err != nil {
		return err
	}
	d.mark(false, "%s is a healthy replica", d.node(victim).Name())
	return d.rest(ctx)
}

// restartAll restarts the nodes one by one as an administrator would: a primary fails over to its replica first.
func (d *director) restartAll(ctx context.Context) error {
	for i := range d.server.Addrs {
		if err := d.restart(ctx, i); err != nil {
			return fmt.Errorf("restarting %s: %w", d.node(i).Name(), err)
		}
	}
	return nil
}

func (d *director) restart(ctx context.Context, i int) error {
	starter, can := d.node(i).(target.Restarter)
	if !can {
		return fmt.Errorf("%s cannot be restarted", d.server.Spec)
	}
	if partner := (i + primaries) % len(d.server.Addrs); d.isPrimary(i)(ctx) == nil {
		d.mark(false, "%s fails over to %s", d.node(i).Name(), d.node(partner).Name())
		if err := d.promote(ctx, i, partner); err != nil {
			return err
		}
		if err := rig.Poll(ctx, d.isPrimary(partner)); err != nil {
			return err
		}
		if err := rig.Poll(ctx, d.isReplica(i)); err != nil {
			return err
		}
	}
	d.mark(false, "%s is restarted", d.node(i).Name())
	if err := starter.Restart(ctx); err != nil {
		return err
	}
	return rig.Poll(ctx, d.isReplica(i))
}

// isPrimary returns a check that a node is a primary with slots.
func (d *director) isPrimary(i int) func(context.Context) error {
	return func(ctx context.Context) error {
		text, err := rig.Text(ctx, d.server.Addrs[i], "CLUSTER", "NODES")
		if err != nil {
			return err
		}
		lines, err := wire.Lenient.Nodes(text)
		if err != nil {
			return err
		}
		for _, l := range lines {
			if l.HasFlag("myself") && l.HasFlag("master") && l.SlotCount() > 0 {
				return nil
			}
		}
		return fmt.Errorf("%s is not a primary with slots: %s", d.node(i).Name(), strings.TrimSpace(text))
	}
}

// isReplica returns a check that a node is a replica whose link is up, in a cluster whose state is ok.
func (d *director) isReplica(i int) func(context.Context) error {
	return func(ctx context.Context) error {
		replication, err := rig.Info(ctx, d.server.Addrs[i], "INFO", "replication")
		if err != nil {
			return err
		}
		cluster, err := rig.Info(ctx, d.server.Addrs[i], "CLUSTER", "INFO")
		if err == nil &&
			(replication["role"] != "slave" || replication["master_link_status"] != "up" ||
				cluster["cluster_state"] != "ok") {
			err = fmt.Errorf("%s is not a healthy replica: role %s, link %s, cluster %s", d.node(i).Name(),
				replication["role"], replication["master_link_status"], cluster["cluster_state"])
		}
		return err
	}
}
