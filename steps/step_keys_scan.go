package steps

import (
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/compose/wire"
)

func (w *World) scanStatements() []sentence {
	return []sentence{
		{`SCAN of every primary finds each of the keys`, w.scansAddUp},
		{`CLUSTERSCAN finds each of the keys`, w.clusterScanFinds},
		{`SCAN of node ` + one + ` finds each of the keys, though those of slots (\d+)-(\d+) are deleted meanwhile`,
			w.scanFindsTheRest},
	}
}

// scansAddUp checks that SCAN of all primaries finds exactly the scenario's keys.
func (w *World) scansAddUp() error {
	var found []string
	for _, m := range w.primaries() {
		keys, err := w.scan(m, func(string) error { return nil })
		if err != nil {
			return err
		}
		found = append(found, keys...)
	}
	slices.Sort(found)
	return w.checkKeys(w.primaries()[0], slices.Compact(found), w.data.keys())
}

// scanFindsTheRest deletes the keys of some slots as soon as a scan has reached one of them, since its cursor may name
// that slot. SCAN may return the deleted keys or not, and must return all others.
func (w *World) scanFindsTheRest(name string, from, to int) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	gone := func(key string) bool { return from <= wire.SlotOf(key) && wire.SlotOf(key) <= to }
	deleted := false
	found, err := w.scan(m, func(last string) error {
		if deleted || !gone(last) {
			return nil
		}
		deleted = true
		for _, key := range w.data.keys() {
			if gone(key) {
				delete(w.data.values, key)
				if _, err := w.askInt(m, "DEL", key); err != nil {
					return err
				}
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := w.check(m.name, deleted, "no reply that ends with a key of these slots", "one"); err != nil {
		return err
	}
	return w.checkKeys(m, slices.DeleteFunc(found, gone), w.data.keys())
}

// clusterScanFinds follows the cursors of CLUSTERSCAN from node to node. A cursor is routed like a key of the same
// name.
func (w *World) clusterScanFinds() error {
	first := w.cluster.members[0]
	v, err := w.view(first)
	if err != nil {
		return err
	}
	owner := func(cursor string) (*member, error) { return w.node(v.owner(wire.SlotOf(cursor))) }
	found, err := w.scanWith("CLUSTERSCAN", owner, func(string) error { return nil })
	if err != nil {
		return err
	}
	return w.checkKeys(first, found, w.data.keys())
}

// scan returns the sorted, distinct keys that SCAN finds on a node. It calls between after each reply, with the last
// key.
func (w *World) scan(m *member, between func(last string) error) ([]string, error) {
	return w.scanWith("SCAN", func(string) (*member, error) { return m, nil }, between)
}

// scanWith scans with a command whose cursor selects the node.
func (w *World) scanWith(
	command string, at func(cursor string) (*member, error), between func(last string) error,
) ([]string, error) {
	var found []string
	cursor, calls, most := "0", 0, len(w.data.values)+100
	for calls == 0 || cursor != "0" {
		m, err := at(cursor)
		if err != nil {
			return nil, err
		}
		reply, err := w.ask(m, command, cursor, "COUNT", "50")
		if err != nil {
			return nil, err
		}
		calls++
		if len(reply.Items) != 2 || calls > most {
			return nil, w.check(m.name, false, reply.String(),
				fmt.Sprintf("a cursor and keys, and cursor 0 within %d calls", most))
		}
		cursor = reply.Items[0].Text
		for _, key := range reply.Items[1].Items {
			found = append(found, key.Text)
		}
		if len(found) > 0 {
			if err := between(found[len(found)-1]); err != nil {
				return nil, err
			}
		}
	}
	slices.Sort(found)
	return slices.Compact(found), nil
}
