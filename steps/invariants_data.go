package steps

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// This file compares the keys and functions of replicas and primaries after a scenario. All clients have stopped by
// then, so each replica must catch up with its primary, and no node may keep keys of slots that it does not serve.
// Nodes that refuse to be read are skipped, and so are clusters with the data of others.

// comparedValues limits how many values are compared. Names are compared for all keys.
const comparedValues = 300

// nodeData is a node's keys and replication state.
type nodeData struct {
	inspector
	from    pipeliner // reads the values
	v       *view
	count   int      // DBSIZE
	keys    []string // sorted
	replica bool
	synced  bool   // the link to its primary is up
	offset  string // replication id and offset

	libraries []string // source of each function library, sorted; nil: the node has no functions, or hides them
}

// inspector is a connection of the harness that reads the keys of one node, which may be a replica.
type inspector struct {
	m    *member
	conn *wire.Conn
	ctx  context.Context
}

// inspect connects to a node. The scenario may have left it unable to answer.
func (w *World) inspect(m *member) (inspector, error) {
	ctx, cancel := context.WithTimeout(w.ctx, askLimit)
	defer cancel()
	conn, err := wire.Dial(access.With(wire.Through(ctx, nil), m.access), m.Addr())
	if err != nil {
		return inspector{}, err
	}
	p := inspector{m, conn, w.ctx}
	if _, err := p.all([]string{"READONLY"}); err != nil {
		conn.Close()
		return inspector{}, err
	}
	return p, nil
}

// all sends commands in one write.
func (p inspector) all(commands ...[]string) ([]wireValue, error) {
	ctx, cancel := context.WithTimeout(p.ctx, askLimit)
	defer cancel()
	sent := make([][]string, len(commands))
	for i, args := range commands {
		sent[i] = p.m.adaptRequest(args)
	}
	return p.conn.Pipeline(ctx, sent...)
}

// pipeline implements pipeliner.
func (p inspector) pipeline(keys []string, command func(string) []string) ([]wireValue, error) {
	commands := make([][]string, len(keys))
	for i, key := range keys {
		commands[i] = command(key)
	}
	return p.all(commands...)
}

// dataAgrees waits until the keys of all running nodes are correct.
func (w *World) dataAgrees() error {
	if w.cluster.shape.Nodes() == 1 || w.pool.exists && !w.pool.destructive {
		return nil
	}
	var inspectors []inspector
	defer func() {
		for _, p := range inspectors {
			p.conn.Close()
		}
	}()
	for _, m := range w.cluster.running() {
		if p, err := w.inspect(m); err == nil {
			inspectors = append(inspectors, p)
		}
	}
	return w.eventually(func() error {
		err := w.dataProblem(inspectors)
		if err != nil {
			deleteExpired(inspectors)
		}
		return err
	})
}

// deleteExpired scans all keys, which makes primaries delete the expired ones. Until then, they count in DBSIZE but are
// not listed.
func deleteExpired(inspectors []inspector) {
	for _, p := range inspectors {
		_, _ = p.all([]string{"SCAN", "0", "COUNT", "1000000"}) // the next comparison shows the effect
	}
}

// dataProblem returns an error about the keys of the nodes.
func (w *World) dataProblem(inspectors []inspector) error {
	all := map[string]*nodeData{}
	for _, p := range inspectors {
		if d := w.readData(p); d != nil {
			all[p.m.name] = d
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
		if primary := all[w.cluster.nameOf(d.v.own().PrimaryID)]; primary != nil && !primary.replica && d.synced {
			if err := w.matchesPrimary(d, primary); err != nil {
				return err
			}
		}
	}
	return nil
}

// readData reads a node's keys and replication state, or returns nil if it refuses.
func (w *World) readData(p inspector) *nodeData {
	v, err := w.cluster.view(w.ctx, p.m)
	if err != nil {
		return nil
	}
	replies, err := p.all([]string{"DBSIZE"}, []string{"KEYS", "*"}, []string{"INFO", "replication"},
		[]string{"FUNCTION", "LIST", "WITHCODE"})
	if err != nil || slices.ContainsFunc(replies[:3], wireValue.IsError) {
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
	d.replica = info["role"] == "slave"
	d.synced = info["master_link_status"] == "up"
	d.offset = info["master_replid"] + " " + info["master_repl_offset"]
	for _, library := range replies[3].Items {
		code, _ := library.Get("library_code")
		d.libraries = append(d.libraries, code.Text)
	}
	slices.Sort(d.libraries)
	return d
}

// countsMatch compares the keys with DBSIZE and with COUNTKEYSINSLOT of their slots.
func (d *nodeData) countsMatch() error {
	if d.count != len(d.keys) {
		return violated(d.m.name, "node %s lists %d keys, but its DBSIZE is %d", d.m.name, len(d.keys), d.count)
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
		commands[i] = []string{"CLUSTER", "COUNTKEYSINSLOT", itoa(slot)}
	}
	replies, err := d.all(commands...)
	if err != nil {
		return nil // no answer, nothing to compare
	}
	for i, slot := range slots {
		if n, counts := replies[i].Int(); counts && int(n) != inSlot[slot] {
			return violated(d.m.name, "node %s has %d keys in slot %d, but its COUNTKEYSINSLOT is %d", d.m.name,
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
		if owner := d.v.owner(slot); !d.serves(slot) && owner != "nobody" {
			return violated(d.m.name, "node %s holds key %q of slot %d, which %s owns",
				d.m.name, truncate(key), slot, owner)
		}
	}
	return nil
}

// serves reports whether the node owns the slot or has it open.
func (d *nodeData) serves(slot int) bool {
	own := d.v.own()
	return own.Owns(slot) || slices.ContainsFunc(own.Open, func(o wire.OpenSlot) bool { return o.Slot == slot })
}

// owned returns the keys in the node's own slots. Only these are compared: replicas of Redis 7.0 keep keys of slots
// that their primary has lost, and replicas of Redis 8.4 hide the keys of slots being imported.
func (d *nodeData) owned(keys []string) []string {
	own := d.v.own()
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return !own.Owns(wire.SlotOf(key)) })
}

// matchesPrimary compares a replica with its primary.
func (w *World) matchesPrimary(d, primary *nodeData) error {
	if d.offset != primary.offset {
		return violated(d.m.name, "replica %s is at offset %q, and its primary %s at %q", d.m.name, d.offset,
			primary.m.name, primary.offset)
	}
	if !slices.Equal(d.libraries, primary.libraries) {
		return violated(d.m.name, "replica %s has the function libraries %q, and its primary %s %q", d.m.name,
			d.libraries, primary.m.name, primary.libraries)
	}
	keys, others := primary.owned(primary.keys), primary.owned(d.keys)
	if !slices.Equal(keys, others) {
		return violated(d.m.name, "replica %s holds %s, and its primary %s %s", d.m.name, describeKeys(others, keys),
			primary.m.name, describeKeys(keys, others))
	}
	if len(keys) == 0 {
		return nil
	}
	keys = keys[:min(len(keys), comparedValues)]
	want, err := w.contents(primary.from, keys)
	if err != nil {
		return nil
	}
	got, err := w.contents(d.from, keys)
	if err != nil {
		return nil
	}
	for _, key := range keys {
		if g, x := got[key], want[key]; !g.hasValueOf(x) || g.expires != x.expires {
			return violated(d.m.name, "key %q on replica %s is %s, and on its primary %s %s", truncate(key), d.m.name,
				truncate(g.String()), primary.m.name, truncate(x.String()))
		}
	}
	return nil
}

// describeKeys counts keys and names one that others does not have.
func describeKeys(keys, others []string) string {
	for _, key := range keys {
		if _, has := slices.BinarySearch(others, key); !has {
			return fmt.Sprintf("%d keys with %q among them", len(keys), truncate(key))
		}
	}
	return fmt.Sprintf("%d keys", len(keys))
}
