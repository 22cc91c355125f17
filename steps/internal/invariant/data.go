package invariant

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// This file compares the keys and functions of replicas and primaries after a scenario. All clients have stopped by
// then, so each replica must catch up with its primary, and no node may keep keys of slots that it does not serve.
// Nodes that refuse to be read are skipped, and so are clusters with the data of others.

// comparedValues limits how many values are compared. Names are compared for all keys.
const comparedValues = 300

// nodeData is a node's keys and replication state.
type nodeData struct {
	inspector
	from    sample.Pipeliner // reads the values
	v       *cluster.View
	count   int      // DBSIZE
	keys    []string // sorted
	replica bool
	synced  bool   // the link to its primary is up
	offset  string // replication id and offset; "": it has no replication id

	libraries []string // source of each function library, sorted; nil: the node has no functions, or hides them
}

// inspector is a connection of the harness that reads the keys of one node, which may be a replica.
type inspector struct {
	m    *cluster.Member
	conn *wire.Conn
	ctx  context.Context
}

// inspect connects to a node. The scenario may have left it unable to answer.
func inspect(w *world.World, m *cluster.Member) (inspector, error) {
	ctx, cancel := context.WithTimeout(w.Ctx, cluster.AskLimit)
	defer cancel()
	conn, err := wire.Dial(access.With(wire.Through(ctx, nil), m.Access), m.Addr())
	if err != nil {
		return inspector{}, err
	}
	p := inspector{m, conn, w.Ctx}
	if _, err := p.all([]string{"READONLY"}); err != nil {
		conn.Close()
		return inspector{}, err
	}
	return p, nil
}

// all sends commands in one write.
func (p inspector) all(commands ...[]string) ([]wire.Value, error) {
	ctx, cancel := context.WithTimeout(p.ctx, cluster.AskLimit)
	defer cancel()
	sent := make([][]string, len(commands))
	for i, args := range commands {
		sent[i] = p.m.AdaptRequest(args)
	}
	return p.conn.Pipeline(ctx, sent...)
}

// Pipeline implements pipeliner.
func (p inspector) Pipeline(keys []string, command func(string) []string) ([]wire.Value, error) {
	commands := make([][]string, len(keys))
	for i, key := range keys {
		commands[i] = command(key)
	}
	return p.all(commands...)
}

// dataAgrees waits until the keys of all running nodes are correct.
func dataAgrees(w *world.World) error {
	if w.Cluster.Shape.Nodes() == 1 || w.Pool.IsOfOthers() {
		return nil
	}
	var inspectors []inspector
	defer func() {
		for _, p := range inspectors {
			p.conn.Close()
		}
	}()
	for _, m := range w.Cluster.Running() {
		if p, err := inspect(w, m); err == nil {
			inspectors = append(inspectors, p)
		}
	}
	return w.WrongData(w.Eventually(func() error {
		err := dataProblem(w, inspectors)
		if err != nil {
			deleteExpired(inspectors)
		}
		return err
	}))
}

// deleteExpired scans all keys, which makes primaries delete the expired ones. Until then, they count in DBSIZE but are
// not listed.
func deleteExpired(inspectors []inspector) {
	for _, p := range inspectors {
		_, _ = p.all([]string{"SCAN", "0", "COUNT", "1000000"}) // the next comparison shows the effect
	}
}

// dataProblem returns an error about the keys of the nodes.
func dataProblem(w *world.World, inspectors []inspector) error {
	all := map[string]*nodeData{}
	for _, p := range inspectors {
		if d := readData(w, p); d != nil {
			all[p.m.Name] = d
		}
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		d := all[name]
		if err := d.countsMatch(); err != nil {
			return err
		}
		if !d.replica {
			if err := d.ownsItsKeys(); err != nil {
				return err
			}
			continue
		}
		if primary := all[w.Cluster.NameOf(d.v.Own().PrimaryID)]; primary != nil && !primary.replica && d.synced {
			if err := matchesPrimary(readTogether(w, d, primary)); err != nil {
				return err
			}
		}
	}
	return nil
}

// readTogether reads a replica and its primary again if their offsets differ. Reading a whole cluster can take longer
// than the time between two pings of a primary, each of which moves the offset.
func readTogether(w *world.World, replica, primary *nodeData) (_, _ *nodeData) {
	const tries = 3
	for try := 0; try < tries && replica.offset != primary.offset; try++ {
		if p, r := readData(w, primary.inspector), readData(w, replica.inspector); p != nil && r != nil {
			replica, primary = r, p
		}
	}
	return replica, primary
}

// readData reads a node's keys and replication state, or returns nil if it refuses.
func readData(w *world.World, p inspector) *nodeData {
	v, err := w.Cluster.View(w.Ctx, p.m)
	if err != nil {
		return nil
	}
	replies, err := p.all([]string{"DBSIZE"}, []string{"KEYS", "*"}, []string{"INFO", "replication"},
		[]string{"FUNCTION", "LIST", "WITHCODE"})
	if err != nil || slices.ContainsFunc(replies[:3], wire.Value.IsError) {
		return nil
	}
	d := &nodeData{inspector: p, from: p, v: v}
	count, _ := replies[0].Int()
	d.count = int(count)
	for _, item := range replies[1].Items {
		d.keys = append(d.keys, item.Text)
	}
	slices.Sort(d.keys)
	info := wire.ParseInfo(replies[2].Text)
	d.replica = info["role"] == "slave" || info["role"] == "replica"
	d.synced = info["master_link_status"] == "up"
	if id := info["master_replid"]; id != "" { // without it, offsets need not be positions in the same stream
		d.offset = id + " " + info["master_repl_offset"]
	}
	for _, library := range replies[3].Items {
		code, _ := library.Get("library_code")
		d.libraries = append(d.libraries, code.Text)
	}
	slices.Sort(d.libraries)
	return d
}

// countsMatch compares the keys with DBSIZE and with COUNTKEYSINSLOT of their slots.
func (d *nodeData) countsMatch() error {
	if !d.v.Cluster.Has(cluster.KeyCounts) {
		return nil
	}
	if d.count != len(d.keys) {
		return verdict.Violated(d.m.Name, "node %s lists %d keys, but its DBSIZE is %d", d.m.Name, len(d.keys), d.count)
	}
	inSlot := map[int]int{}
	for _, key := range d.keys[:min(len(d.keys), comparedValues)] {
		inSlot[wire.SlotOf(key)] = 0
	}
	for _, key := range d.keys {
		if slot := wire.SlotOf(key); len(d.keys) <= comparedValues || hasKey(inSlot, slot) {
			inSlot[slot]++
		}
	}
	slots := slices.Sorted(maps.Keys(inSlot))
	commands := make([][]string, len(slots))
	for i, slot := range slots {
		commands[i] = []string{"CLUSTER", "COUNTKEYSINSLOT", strconv.Itoa(slot)}
	}
	replies, err := d.all(commands...)
	if err != nil {
		return nil // no answer, nothing to compare
	}
	for i, slot := range slots {
		if n, counts := replies[i].Int(); counts && int(n) != inSlot[slot] {
			return verdict.Violated(d.m.Name, "node %s has %d keys in slot %d, but its COUNTKEYSINSLOT is %d", d.m.Name,
				inSlot[slot], slot, n)
		}
	}
	return nil
}

func hasKey(in map[int]int, slot int) bool { _, has := in[slot]; return has }

// ownsItsKeys looks for keys in slots that another node owns. Keys of open and of unassigned slots may stay.
func (d *nodeData) ownsItsKeys() error {
	for _, key := range d.keys {
		slot := wire.SlotOf(key)
		if owner := d.v.Owner(slot); !d.serves(slot) && owner != "nobody" {
			return verdict.Violated(d.m.Name, "node %s holds key %q of slot %d, which %s owns",
				d.m.Name, show.Text(key), slot, owner)
		}
	}
	return nil
}

// serves reports whether the node owns the slot or has it open.
func (d *nodeData) serves(slot int) bool {
	own := d.v.Own()
	return own.Owns(slot) || slices.ContainsFunc(own.Open, func(o wire.OpenSlot) bool { return o.Slot == slot })
}

// owned returns the keys in the node's own slots. Only these are compared: replicas of Redis 7.0 keep keys of slots
// that their primary has lost, and replicas of Redis 8.4 hide the keys of slots being imported.
func (d *nodeData) owned(keys []string) []string {
	own := d.v.Own()
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return !own.Owns(wire.SlotOf(key)) })
}

// matchesPrimary compares a replica with its primary.
func matchesPrimary(d, primary *nodeData) error {
	if d.offset != primary.offset {
		return verdict.With(verdict.Detail{Class: reports.ClassTiming}, verdict.Violated(d.m.Name,
			"replica %s is at offset %q, and its primary %s at %q", d.m.Name, d.offset, primary.m.Name, primary.offset))
	}
	if !slices.Equal(d.libraries, primary.libraries) {
		return verdict.Violated(d.m.Name, "replica %s has the function libraries %q, and its primary %s %q", d.m.Name,
			d.libraries, primary.m.Name, primary.libraries)
	}
	keys, others := primary.owned(primary.keys), primary.owned(d.keys)
	if !slices.Equal(keys, others) {
		return verdict.Violated(d.m.Name, "replica %s holds %s, and its primary %s %s", d.m.Name,
			describeKeys(others, keys),
			primary.m.Name, describeKeys(keys, others))
	}
	if len(keys) == 0 {
		return nil
	}
	keys = keys[:min(len(keys), comparedValues)]
	want, err := sample.ReadContents(primary.from, keys)
	if err != nil {
		return nil
	}
	got, err := sample.ReadContents(d.from, keys)
	if err != nil {
		return nil
	}
	for _, key := range keys {
		if g, x := got[key], want[key]; !g.HasValueOf(x) || g.Expires != x.Expires {
			onReplica, onPrimary := g.Difference(x)
			return verdict.Violated(d.m.Name, "key %q on replica %s is %s, and on its primary %s %s", show.Text(key),
				d.m.Name, onReplica, primary.m.Name, onPrimary)
		}
	}
	return nil
}

// describeKeys counts keys and names one that others does not have.
func describeKeys(keys, others []string) string {
	for _, key := range keys {
		if _, has := slices.BinarySearch(others, key); !has {
			return fmt.Sprintf("%d keys with %q among them", len(keys), show.Text(key))
		}
	}
	return fmt.Sprintf("%d keys", len(keys))
}
