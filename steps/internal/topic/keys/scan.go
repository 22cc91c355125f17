package keys

import (
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
)

func (t *topic) scanStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`SCAN of every primary finds each of the keys`, t.scansAddUp).Sends("SCAN 0"),
		step.Define(`CLUSTERSCAN finds each of the keys`, t.clusterScanFinds),
		step.Define(`SCAN of node `+step.Node+
			` finds each of the keys, though those of slots (\d+)-(\d+) are deleted meanwhile`,
			t.scanFindsTheRest).Sends("SCAN 0"),
	}
}

// scansAddUp checks that SCAN of all primaries finds exactly the scenario's keys.
func (t *topic) scansAddUp() error {
	var found []string
	for _, m := range t.Primaries() {
		keys, err := t.scan(m, func(string) error { return nil })
		if err != nil {
			return err
		}
		found = append(found, keys...)
	}
	slices.Sort(found)
	return t.CheckKeys(t.Primaries()[0], slices.Compact(found), t.Data.Keys())
}

// scanFindsTheRest deletes the keys of some slots as soon as a scan has reached one of them, since its cursor may name
// that slot. SCAN may return the deleted keys or not, and must return all others.
func (t *topic) scanFindsTheRest(name string, from, to int) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	gone := func(key string) bool { return from <= wire.SlotOf(key) && wire.SlotOf(key) <= to }
	deleted := false
	found, err := t.scan(m, func(last string) error {
		if deleted || !gone(last) {
			return nil
		}
		deleted = true
		for _, key := range t.Data.Keys() {
			if gone(key) {
				delete(t.Data.Values, key)
				if _, err := t.AskInt(m, "DEL", key); err != nil {
					return err
				}
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := t.Check(m.Name, deleted, "no reply that ends with a key of these slots", "one"); err != nil {
		return err
	}
	return t.CheckKeys(m, slices.DeleteFunc(found, gone), t.Data.Keys())
}

// clusterScanFinds follows the cursors of CLUSTERSCAN from node to node. A cursor is routed like a key of the same
// name.
func (t *topic) clusterScanFinds() error {
	first := t.Cluster.Members[0]
	v, err := t.View(first)
	if err != nil {
		return err
	}
	owner := func(cursor string) (*cluster.Member, error) { return t.Node(v.Owner(wire.SlotOf(cursor))) }
	found, err := t.scanWith("CLUSTERSCAN", owner, func(string) error { return nil })
	if err != nil {
		return err
	}
	return t.CheckKeys(first, found, t.Data.Keys())
}

// scan returns the sorted, distinct keys that SCAN finds on a node. It calls between after each reply, with the last
// key.
func (t *topic) scan(m *cluster.Member, between func(last string) error) ([]string, error) {
	return t.scanWith("SCAN", func(string) (*cluster.Member, error) { return m, nil }, between)
}

// scanWith scans with a command whose cursor selects the node.
func (t *topic) scanWith(
	command string, at func(cursor string) (*cluster.Member, error), between func(last string) error,
) ([]string, error) {
	var found []string
	cursor, calls, most := "0", 0, len(t.Data.Values)+100
	for calls == 0 || cursor != "0" {
		m, err := at(cursor)
		if err != nil {
			return nil, err
		}
		reply, err := t.Ask(m, command, cursor, "COUNT", "50")
		if err != nil {
			return nil, err
		}
		calls++
		if len(reply.Items) != 2 || calls > most {
			return nil, t.Check(m.Name, false, reply.String(),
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
