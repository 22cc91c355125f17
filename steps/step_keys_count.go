package steps

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// How many keys nodes hold, by the different commands that count or list them.

func (w *World) keyCounts(subject string, count int) error {
	return w.each(subject, func(m *member) error {
		n, err := w.askInt(m, "DBSIZE")
		if err != nil {
			return err
		}
		return w.checkEqual(m.name, fmt.Sprintf("%d keys", n), fmt.Sprintf("%d keys", count))
	})
}

func (w *World) keyCountsAddUp(count int) error {
	sum := 0
	for _, m := range w.primaries() {
		n, err := w.askInt(m, "DBSIZE")
		if err != nil {
			return err
		}
		sum += n
	}
	return w.checkEqual("", fmt.Sprintf("%d keys", sum), fmt.Sprintf("%d keys", count))
}

// sharesAreFair treats the number of keys on a node as binomially distributed: with a share p of the slots, a node gets
// np of n keys with a standard deviation of sqrt(np(1-p)).
func (w *World) sharesAreFair(deviations int) error {
	for i, m := range w.primaries() {
		held, err := w.askInt(m, "DBSIZE")
		if err != nil {
			return err
		}
		r := w.cluster.shape.Slots(i)
		n, p := float64(len(w.data.values)), float64(r.To-r.From+1)/wire.Slots
		slack := float64(deviations) * math.Sqrt(n*p*(1-p))
		if err := w.check(m.name, math.Abs(float64(held)-n*p) <= slack, fmt.Sprintf("%d keys", held),
			fmt.Sprintf("%.0f keys, give or take %.0f", n*p, slack)); err != nil {
			return err
		}
	}
	return nil
}

// overSlots sends a node one command for every slot.
func (w *World) overSlots(m *member, command func(slot string) []string) ([]wireValue, error) {
	var commands [][]string
	for slot := range wire.Slots {
		commands = append(commands, command(itoa(slot)))
	}
	return w.client("first").pipeline(m, commands...)
}

func (w *World) slotCountsAddUp() error {
	return w.each("every node", func(m *member) error {
		held, err := w.askInt(m, "DBSIZE")
		if err != nil {
			return err
		}
		values, err := w.overSlots(m,
			func(slot string) []string { return []string{"CLUSTER", "COUNTKEYSINSLOT", slot} })
		if err != nil {
			return err
		}
		sum := int64(0)
		for _, v := range values {
			n, counts := v.Int()
			if !counts {
				return &failure{
					Node: m.name, Absent: missingCommandIn([]string{"CLUSTER", "COUNTKEYSINSLOT"}, v),
					Want: []string{"an integer in answer to CLUSTER COUNTKEYSINSLOT"}, Got: v.String(),
				}
			}
			sum += n
		}
		return w.checkEqual(m.name, fmt.Sprintf("%d keys over all slots", sum),
			fmt.Sprintf("%d keys over all slots", held))
	})
}

func (w *World) slotListsAddUp() error {
	var listed []string
	for _, m := range w.primaries() {
		values, err := w.overSlots(m,
			func(slot string) []string { return []string{"CLUSTER", "GETKEYSINSLOT", slot, "1000"} })
		if err != nil {
			return err
		}
		for _, v := range values {
			keys, err := m.items(v, "CLUSTER", "GETKEYSINSLOT")
			if err != nil {
				return err
			}
			for _, item := range keys {
				listed = append(listed, item.Text)
			}
		}
	}
	slices.Sort(listed)
	return w.checkKeys(w.primaries()[0], listed, w.data.keys())
}

// scansAddUp scans every primary.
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

// clusterScanFinds follows the cursors of CLUSTERSCAN from node to node: clients send a cursor where they would send a
// key of this name.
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

// scan returns what SCAN gives on a node, sorted and once each. It calls between after each reply, with the last key.
func (w *World) scan(m *member, between func(last string) error) ([]string, error) {
	return w.scanWith("SCAN", func(string) (*member, error) { return m, nil }, between)
}

// scanWith is scan for a command whose cursor selects the node.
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

func (w *World) slotCountIs(key string, count int) error {
	v, err := w.view(w.cluster.members[0])
	if err != nil {
		return err
	}
	slot := wire.SlotOf(key)
	return w.gives("CLUSTER COUNTKEYSINSLOT "+itoa(slot), v.owner(slot), "integer "+itoa(count))
}

// eachReplica calls do for each replica and its primary. These are the nodes that were formed as replicas, and those
// that have become some since.
func (w *World) eachReplica(do func(replica, primary *member) error) error {
	found := false
	for _, m := range w.cluster.members {
		name := w.cluster.shape.PrimaryOf(m.name)
		if !m.down {
			v, err := w.view(m)
			if err != nil {
				return err
			}
			if now, is := strings.CutPrefix(v.role(m.name), "replica of "); is {
				name = now
			}
		}
		if primary := w.cluster.member(name); primary != nil {
			found = true
			if err := do(m, primary); err != nil {
				return err
			}
		}
	}
	return w.check("", found, "no node is a replica", "a replica")
}

func (w *World) replicasHoldAsMany() error {
	return w.eachReplica(func(replica, primary *member) error {
		want, err := w.askInt(primary, "DBSIZE")
		if err != nil {
			return err
		}
		got, err := w.askInt(replica, "DBSIZE")
		if err != nil {
			return err
		}
		return w.checkEqual(replica.name, fmt.Sprintf("%d keys", got), fmt.Sprintf("%d keys", want))
	})
}

func (w *World) replicasHoldTheSame() error {
	return w.eachReplica(func(replica, primary *member) error {
		held, err := w.held([]*member{primary})
		if err != nil {
			return err
		}
		commands := [][]string{{"READONLY"}}
		for _, key := range held[primary] {
			commands = append(commands, []string{"GET", key})
		}
		values, err := w.client("read-only").pipeline(replica, commands...)
		for i := 1; i < len(values) && err == nil; i++ {
			key := commands[i][1]
			err = w.checkEqual(replica.name, values[i].String()+" from "+key,
				fmt.Sprintf("bulk %q from %s", w.data.values[key], key))
		}
		return err
	})
}
