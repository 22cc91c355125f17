package steps

import (
	"encoding/binary"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
)

// dataset has the keys that the scenario has written, with the values it expects.
type dataset struct {
	values       map[string]string  // "" for missing keys
	contents     map[string]content // instead of values, for keys of all types
	redirectedTo []string
}

// keys returns the keys, sorted.
func (d *dataset) keys() []string { return slices.Sorted(maps.Keys(d.values)) }

// fill makes count keys, each with its own value.
func (d *dataset) fill(count int, key func(i int) string) {
	d.values = map[string]string{}
	for i := range count {
		d.values[key(i)] = fmt.Sprintf("value %d", i)
	}
}

// clusterClient returns a client that knows the slot map.
func (w *World) clusterClient() (*clusterClient, error) {
	return w.clusterClientAsking(w.cluster.running()[0])
}

// clusterClientAsking returns a client with the slot map that one node gives in CLUSTER SLOTS.
func (w *World) clusterClientAsking(m *member) (*clusterClient, error) {
	c := newClusterClient(w.ctx, m.Addr(), w.traceAddr)
	if w.cluster.shared != nil { // the scenario's slots are mapped to others
		for i, primary := range w.cluster.members[:w.cluster.shape.Primaries] {
			slots := w.cluster.shape.Slots(i)
			c.learn([]wire.SlotEntry{{From: slots.From, To: slots.To, Nodes: []wire.SlotNode{{ID: primary.id}}}},
				func(wire.SlotNode) string { return primary.Addr() })
		}
		return c, nil
	}
	entries, err := w.clusterSlots(m)
	if err != nil {
		return nil, err
	}
	c.learn(entries, func(n wire.SlotNode) string {
		if named := w.cluster.member(w.cluster.nameOf(n.ID)); named != nil {
			return named.Addr()
		}
		return n.Endpoint + ":" + itoa(n.Port)
	})
	return c, nil
}

// traceAddr records an exchange of a client that knows nodes by address.
func (w *World) traceAddr(addr string, e wire.Exchange) {
	if w.cluster != nil {
		for _, m := range w.cluster.members {
			if m.Addr() == addr {
				addr = m.name
			}
		}
	}
	w.trace.add(addr, e)
}

// write writes the dataset to the cluster.
func (w *World) write(d *dataset) error {
	c, err := w.clusterClient()
	if err != nil {
		return err
	}
	w.writer = c
	keys := d.keys()
	values, err := c.pipeline(keys, func(key string) []string { return []string{"SET", key, d.values[key]} })
	if err != nil {
		return w.clientFailure(err)
	}
	for i, v := range values {
		if v.Kind != wire.Simple || v.Text != "OK" {
			return w.check("", false, v.String()+" in answer to SET "+keys[i], `simple "OK"`)
		}
	}
	if c.ask > 0 {
		return invalidStep("keys were written to the target of a migrating slot; write them before the migration")
	}
	return nil
}

// clientFailure turns an error of a cluster client into a failure of the cluster.
func (w *World) clientFailure(err error) error {
	if verdictOf(err) == reports.Fail {
		return err
	}
	if w.ctx.Err() != nil {
		return errInterrupted
	}
	return w.check("", false, err.Error(), "an answer")
}

// randomKeys makes random keys of the alphabet, or of any bytes if it is empty.
func randomKeys(r *rand.Rand, count, longest int, alphabet string) []string {
	keys := make([]string, count)
	for i := range keys {
		key := make([]byte, 1+r.IntN(longest))
		for j := range key {
			key[j] = byte(r.IntN(256))
			if alphabet != "" {
				key[j] = alphabet[r.IntN(len(alphabet))]
			}
		}
		keys[i] = string(key)
	}
	return keys
}

// keysOfSlots returns the first count keys whose slots are in the range. A quarter have a hash tag, and a quarter end
// with ending.
func keysOfSlots(count int, slots wire.SlotRange, ending string) []string {
	var keys []string
	text := []byte("key:")
	for i := 0; len(keys) < count; i++ {
		text = strconv.AppendInt(text[:len("key:")], int64(i), 10)
		hashed, before, after := text, "", ""
		switch len(keys) % 4 {
		case 1:
			before, after = "{", "}:tagged"
		case 3:
			hashed, after = append(text, ending...), ending
		}
		// Few keys match a small range, so only those become strings.
		if slot := int(wire.CRC16(hashed)) % wire.Slots; slots.From <= slot && slot <= slots.To {
			keys = append(keys, before+string(text)+after)
		}
	}
	return keys
}

// keyOfSlot returns the first of the keys k0, k1, ... in a slot.
func keyOfSlot(slot int) string {
	for i := 0; ; i++ {
		if key := "k" + itoa(i); wire.SlotOf(key) == slot {
			return key
		}
	}
}

// randomText returns random bytes.
func randomText(r *rand.Rand, bytes int) string {
	text := make([]byte, 0, bytes+8)
	for len(text) < bytes {
		text = binary.LittleEndian.AppendUint64(text, r.Uint64())
	}
	return string(text[:bytes])
}

// keysHeld returns the keys that each node holds, sorted.
func (w *World) keysHeld(members []*member) (map[*member][]string, error) {
	all := map[*member][]string{}
	for _, m := range members {
		value, err := w.client("first").do(m, "KEYS", "*")
		if err != nil {
			return nil, err
		}
		keys, err := m.items(value, "KEYS", "*")
		if err != nil {
			return nil, err
		}
		for _, item := range keys {
			all[m] = append(all[m], item.Text)
		}
		slices.Sort(all[m])
	}
	return all, nil
}
