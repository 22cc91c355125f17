package figures

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/bench/load"
	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/rig"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// migrations measures how fast slots move between two primaries, back and forth: with redis-cli as administrators do,
// and with the simplest possible client, which moves up to 1000 keys at a time and checks nothing.
var migrations = group{
	name: "migration", needsCluster: true,
	figures: []result.Figure{
		{ID: "migration/reshard", Title: "keys moved by redis-cli --cluster reshard", Unit: "keys/s",
			MoreIsBetter: true, Floor: 1000, FloorSource: floorSource},
		{ID: "migration/migrate", Title: "keys moved by MIGRATE of up to 1000 keys", Unit: "keys/s", MoreIsBetter: true,
			Floor: 1000, FloorSource: floorSource},
	},
	trials: 6, estimate: 25 * time.Second,
	thorough: 8, // single trials vary by a third, because redis-cli and both nodes compete for the processor
	open: func(ctx context.Context, spec string) (subject, error) {
		return openMigration(ctx, spec, migrationKeys)
	},
}

const (
	migrationKeys  = 200_000 // 12 per slot
	migrationBytes = 64
	movedSlots     = 200 // at a time
)

// migration is a cluster of two primaries with keys.
type migration struct {
	server *rig.Server
	ids    [2]string
	from   int // index of the node that has the moving slots
}

func openMigration(ctx context.Context, spec string, keys int) (_ *migration, err error) {
	s, err := rig.StartCluster(ctx, spec, rig.Shape{Primaries: 2, NodeTimeout: 15 * time.Second})
	if err != nil {
		return nil, err
	}
	m := &migration{server: s}
	defer func() {
		if err != nil {
			err = errors.Join(err, s.Close())
		}
	}()
	for i, addr := range s.Addrs {
		if m.ids[i], err = rig.Text(ctx, addr, "CLUSTER", "MYID"); err != nil {
			return nil, err
		}
	}
	return m, fill(ctx, s.Addrs, keys, migrationBytes)
}

// fill writes keys in batches.
func fill(ctx context.Context, addrs []string, keys, valueBytes int) error {
	g, err := load.Open(ctx, load.Config{
		Addrs: addrs, Connections: 4, Pipeline: 100,
		Workload: load.Workload{Keys: keys, ValueBytes: valueBytes, Distribution: load.DistributionUniform},
	})
	if err != nil {
		return err
	}
	return errors.Join(g.Fill(ctx), g.Close())
}

func (m *migration) name() string { return m.server.Name }
func (m *migration) close() error { return m.server.Close() }

func (m *migration) trial(ctx context.Context) ([]float64, error) {
	byTool, err := m.timed(ctx, m.reshard)
	if errors.Is(err, exec.ErrNotFound) {
		byTool, err = unmeasurable, nil // redis-cli is not installed
	}
	if err != nil {
		return nil, err
	}
	if m.hasMovedAtomically(ctx) {
		byTool = unmeasurable // the figure is about MIGRATE; the atomic migration has figures of its own
	}
	byHand, err := m.timed(ctx, m.move)
	return []float64{byTool, byHand}, err
}

// hasMovedAtomically reports whether a node lists an atomic migration, which redis-cli 8.10 uses from Redis 8.4 on.
func (m *migration) hasMovedAtomically(ctx context.Context) bool {
	tasks, err := target.Ask(ctx, m.server.Addrs[m.from], "CLUSTER", "MIGRATION", "STATUS", "ALL")
	return err == nil && len(tasks.Items) > 0
}

// timed moves the slots to the other primary, and returns the keys moved per second.
func (m *migration) timed(ctx context.Context, move func(ctx context.Context, from, to int) error) (float64, error) {
	from, to := m.from, 1-m.from
	before, err := m.keysAt(ctx, to)
	if err != nil {
		return 0, err
	}
	begun := time.Now()
	if err := move(ctx, from, to); err != nil {
		return 0, err
	}
	took := time.Since(begun)
	m.from = to
	const timeout = 20 * time.Second
	waiting, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := rig.Poll(waiting, m.agree); err != nil {
		return 0, err
	}
	after, err := m.keysAt(ctx, to)
	if err == nil && after <= before {
		err = fmt.Errorf("after a migration %s has %d keys, and had %d before", m.server.Addrs[to], after, before)
	}
	return float64(after-before) / took.Seconds(), err
}

// agree returns an error while the two nodes disagree about the slots. This is normal for a moment: Redis 7 gives up a
// slot if the last PING of the new owner, sent before the move, does not claim it yet.
func (m *migration) agree(ctx context.Context) error {
	var views [2]string
	for i, addr := range m.server.Addrs {
		text, err := rig.Text(ctx, addr, "CLUSTER", "NODES")
		if err != nil {
			return err
		}
		lines, err := wire.ParseNodes(text)
		if err != nil {
			return err
		}
		slices.SortFunc(lines, func(a, b wire.NodeLine) int { return strings.Compare(a.ID, b.ID) })
		total := 0
		for _, l := range lines {
			total += l.SlotCount()
			views[i] += fmt.Sprintln(l.ID, l.Slots, l.Open)
		}
		if total != wire.Slots {
			return fmt.Errorf("%s reports only %d assigned slots", addr, total)
		}
	}
	if views[0] != views[1] {
		return fmt.Errorf("the nodes do not agree:\n%s%s", views[0], views[1])
	}
	return nil
}

func (m *migration) keysAt(ctx context.Context, node int) (int, error) {
	text, err := rig.Text(ctx, m.server.Addrs[node], "DBSIZE")
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(text)
}

// reshard moves slots with redis-cli and its default batch size.
func (m *migration) reshard(ctx context.Context, from, to int) error {
	return rig.Reshard(ctx, m.server.Addrs[0], m.ids[from], m.ids[to], movedSlots)
}

// move moves the slots one by one, with as few round trips as possible.
func (m *migration) move(ctx context.Context, from, to int) (err error) {
	mover, err := rig.NewMover(ctx, m.server.Addrs[from], m.server.Addrs[to])
	if err != nil {
		return err
	}
	defer mover.Close()
	slots, err := m.slotsOf(ctx, from)
	if err != nil {
		return err
	}
	for _, slot := range slots {
		if _, err := mover.Move(ctx, slot); err != nil {
			return err
		}
	}
	return nil
}

// slotsOf returns the first slots of a node.
func (m *migration) slotsOf(ctx context.Context, node int) (slots []int, err error) {
	text, err := rig.Text(ctx, m.server.Addrs[node], "CLUSTER", "NODES")
	if err != nil {
		return nil, err
	}
	lines, err := wire.ParseNodes(text)
	if err != nil {
		return nil, err
	}
	for _, l := range lines {
		for slot := 0; slot < wire.Slots && l.HasFlag("myself") && len(slots) < movedSlots; slot++ {
			if l.Owns(slot) {
				slots = append(slots, slot)
			}
		}
	}
	return slots, nil
}
