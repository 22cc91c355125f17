package steps

import (
	"fmt"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// texts matches a list of quoted keys.
const texts = `("[^"]*"(?:, "[^"]*")*)`

func (w *World) keyActions() []sentence {
	return []sentence{
		{`keys? ` + texts + ` holds? "([^"]*)"`, w.keysHold},
		{`key "([^"]*)" holds "([^"]*)" and expires in (\d+) seconds`, w.keyExpires},
		{`a cluster client writes (\d+) keys`, w.writesKeys},
		{`a cluster client writes (\d+) keys tagged "([^"]*)"`, w.writesTagged},
		{`a cluster client writes (\d+) keys of slots (\d+)-(\d+)`, w.writesKeysOfSlots},
		{`a client that knows only node ` + one + ` writes (\d+) keys and remembers every MOVED`,
			w.writesFollowingMoved},
		{`a client that asked node ` + one + ` for CLUSTER SLOTS writes (\d+) keys`, w.writesWithSlotMap},
	}
}

func (w *World) keyStatements() []sentence {
	return []sentence{
		{`CLUSTER KEYSLOT on node ` + one +
			` agrees with an independent CRC16 for (\d+) random binary keys of up to (\d+) bytes`, w.keySlotsOfBinary},
		{`CLUSTER KEYSLOT on node ` + one +
			` agrees with an independent CRC16 for (\d+) random keys with braces in them`, w.keySlotsOfBraces},
		{`each of the keys lies on the node that owns its slot, and nowhere else`, w.keysAreOnOwners},
		{`a cluster client reads every one of the keys back`, w.readsAllBack},
		{`it was redirected at least once`, w.wasRedirected},
		{`it was not redirected at all`, w.wasNotRedirected},
		{`when it writes the same keys again it is not redirected at all`, w.writesAgain},
	}
}

func (w *World) keysHold(keys, value string) error {
	d := dataset{values: map[string]string{}}
	for _, key := range quoted(keys) {
		d.values[key] = value
	}
	return w.write(&d)
}

func (w *World) keyExpires(key, value string, seconds int) error {
	c, err := w.clusterClient()
	if err != nil {
		return err
	}
	defer c.close()
	got, err := c.do(key, "SET", key, value, "EX", itoa(seconds))
	if err != nil {
		return w.clientFailure(err)
	}
	return w.checkEqual("", got.String(), `simple "OK"`)
}

func (w *World) writesKeys(count int) error {
	w.data.fill(count, func(i int) string { return fmt.Sprintf("key:%d", i) })
	return w.write(&w.data)
}

func (w *World) writesTagged(count int, tag string) error {
	w.data.fill(count, func(i int) string { return fmt.Sprintf("{%s}:%d", tag, i) })
	return w.write(&w.data)
}

func (w *World) writesKeysOfSlots(count, from, to int) error {
	keys := keysOfSlots(count, wire.SlotRange{From: from, To: to}, ":{}")
	w.data.fill(count, func(i int) string { return keys[i] })
	return w.write(&w.data)
}

func (w *World) writesFollowingMoved(name string, count int) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	w.data.fill(count, func(i int) string { return fmt.Sprintf("key:%d", i) })
	w.writer = newClusterClient(w.ctx, m.Addr(), w.traceAddr)
	return w.writeOneByOne()
}

func (w *World) writesWithSlotMap(name string, count int) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	w.data.fill(count, func(i int) string { return fmt.Sprintf("key:%d", i) })
	if w.writer, err = w.clusterClientAsking(m); err != nil {
		return err
	}
	return w.writeOneByOne()
}

// writeOneByOne writes the dataset without pipelining.
func (w *World) writeOneByOne() error {
	for _, key := range w.data.keys() {
		got, err := w.writer.do(key, "SET", key, w.data.values[key])
		if err != nil {
			return w.clientFailure(err)
		}
		if err := w.checkEqual("", got.String()+" in answer to SET "+key,
			`simple "OK" in answer to SET `+key); err != nil {
			return err
		}
	}
	return nil
}

func (w *World) wasRedirected() error {
	n := w.writer.moved
	return w.check("", n > 0, fmt.Sprintf("%d redirections", n), "at least one redirection")
}

func (w *World) wasNotRedirected() error {
	return w.checkEqual("", fmt.Sprintf("%d redirections", w.writer.moved+w.writer.ask), "0 redirections")
}

func (w *World) writesAgain() error {
	w.writer.moved, w.writer.ask = 0, 0
	if err := w.writeOneByOne(); err != nil {
		return err
	}
	return w.wasNotRedirected()
}

func (w *World) keySlotsOfBinary(name string, count, longest int) error {
	return w.keySlotsAgree(name, randomKeys(w.random(), count, longest, ""))
}

func (w *World) keySlotsOfBraces(name string, count int) error {
	const shortKey = 12
	return w.keySlotsAgree(name, randomKeys(w.random(), count, shortKey, "{}ab"))
}

func (w *World) keySlotsAgree(name string, keys []string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	var commands [][]string
	for _, key := range keys {
		commands = append(commands, []string{"CLUSTER", "KEYSLOT", key})
	}
	values, err := w.client("first").pipeline(m, commands...)
	for i := 0; i < len(values) && err == nil; i++ {
		err = w.checkEqual(name, fmt.Sprintf("%s for %q", values[i], keys[i]),
			fmt.Sprintf("integer %d for %q", wire.SlotOf(keys[i]), keys[i]))
	}
	return err
}

// primaries returns the nodes that had slots when the cluster was formed.
func (w *World) primaries() []*member { return w.cluster.members[:w.cluster.shape.Primaries] }

// currentPrimaries returns the running nodes that say they are primaries.
func (w *World) currentPrimaries() ([]*member, error) {
	var primaries []*member
	err := w.eachView("every running node", func(v *view) error {
		if v.role(v.of.name) == "primary" {
			primaries = append(primaries, v.of)
		}
		return nil
	})
	return primaries, err
}

func (w *World) keysAreOnOwners() error {
	primaries, err := w.currentPrimaries()
	if err != nil {
		return err
	}
	v, err := w.view(primaries[0])
	if err != nil {
		return err
	}
	want := map[string][]string{}
	for _, key := range w.data.keys() {
		owner := v.owner(wire.SlotOf(key))
		want[owner] = append(want[owner], key)
	}
	held, err := w.keysHeld(primaries)
	for _, m := range primaries {
		if err == nil {
			err = w.checkKeys(m, held[m], want[m.name])
		}
	}
	return err
}

// checkKeys compares two sorted lists of keys and names the first difference.
func (w *World) checkKeys(m *member, got, want []string) error {
	for i := range max(len(got), len(want)) {
		switch {
		case i >= len(want) || i < len(got) && got[i] < want[i]:
			return w.check(m.name, false, fmt.Sprintf("%d keys with %q among them", len(got), got[i]),
				fmt.Sprintf("%d keys without it", len(want)))
		case i >= len(got) || got[i] > want[i]:
			return w.check(m.name, false, fmt.Sprintf("%d keys without %q", len(got), want[i]),
				fmt.Sprintf("%d keys with it", len(want)))
		}
	}
	return w.check(m.name, true, "", "")
}

func (w *World) readsAllBack() error {
	c, err := w.clusterClient()
	if err != nil {
		return err
	}
	defer c.close()
	keys := w.data.keys()
	values, err := c.pipeline(keys, func(key string) []string { return []string{"GET", key} })
	if err != nil {
		return w.clientFailure(err)
	}
	for i, v := range values {
		if err := w.checkEqual("", v.String()+" from "+keys[i],
			fmt.Sprintf("bulk %q from %s", w.data.values[keys[i]], keys[i])); err != nil {
			return err
		}
	}
	return w.check("", len(keys) > 0, "no keys", "keys")
}
