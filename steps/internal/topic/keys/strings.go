package keys

import (
	"fmt"
	"strconv"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/workload"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

func (t *topic) keyActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`keys? `+step.Texts+` holds? "([^"]*)"`, t.keysHold).WritesKeys().OnAnyShape(),
		step.Define(`key "([^"]*)" holds "([^"]*)" and expires in (\d+) seconds`, t.keyExpires),
		step.Define(`a cluster client writes (\d+) keys`, t.writesKeys).
			Sends("CLUSTER SLOTS").WritesKeys().OnAnyShape(),
		step.Define(`a cluster client writes (\d+) keys tagged "([^"]*)"`, t.writesTagged).
			Sends("CLUSTER SLOTS").WritesKeys().OnAnyShape(),
		step.Define(`a cluster client writes (\d+) keys of slots (\d+)-(\d+)`, t.writesKeysOfSlots).
			Sends("CLUSTER SLOTS").WritesKeys().OnAnyShape(),
		step.Define(`a client that knows only node `+step.Node+` writes (\d+) keys and remembers every MOVED`,
			t.writesFollowingMoved).WritesKeys().OnAnyShape(),
		step.Define(`a client that asked node `+step.Node+` for CLUSTER SLOTS writes (\d+) keys`, t.writesWithSlotMap),
	}
}

func (t *topic) keyStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`CLUSTER KEYSLOT on node `+step.Node+
			` agrees with an independent CRC16 for (\d+) random binary keys of up to (\d+) bytes`, t.keySlotsOfBinary).
			Sends("CLUSTER KEYSLOT key").OnAnyShape(),
		step.Define(`CLUSTER KEYSLOT on node `+step.Node+
			` agrees with an independent CRC16 for (\d+) random keys with braces in them`, t.keySlotsOfBraces).
			Sends("CLUSTER KEYSLOT key").OnAnyShape(),
		step.Define(`each key is stored on the node that owns its slot, and nowhere else`, t.keysAreOnOwners).
			Sends("KEYS *").
			Formerly(`each of the keys lies on the node that owns its slot, and nowhere else`),
		step.Define(`a cluster client reads every one of the keys back`, t.ReadBack).
			Sends("CLUSTER SLOTS").OnAnyShape(),
		step.Define(`it was redirected at least once`, t.wasRedirected).OnAnyShape(),
		step.Define(`it was not redirected at all`, t.wasNotRedirected),
		step.Define(`when it writes the same keys again it is not redirected at all`, t.writesAgain),
	}
}

func (t *topic) keysHold(keys, value string) error {
	d := world.Dataset{Values: map[string]string{}}
	for _, key := range parse.Quoted(keys) {
		d.Values[key] = value
	}
	return t.Write(&d)
}

func (t *topic) keyExpires(key, value string, seconds int) error {
	c, err := t.ClusterClient()
	if err != nil {
		return err
	}
	defer c.Close()
	got, err := c.Do(key, "SET", key, value, "EX", strconv.Itoa(seconds))
	if err != nil {
		return t.ClientFailure(err)
	}
	return t.CheckEqual("", got.String(), `simple "OK"`)
}

func (t *topic) writesKeys(count int) error {
	t.Data.Fill(count, func(i int) string { return fmt.Sprintf("key:%d", i) })
	return t.Write(&t.Data)
}

func (t *topic) writesTagged(count int, tag string) error {
	t.Data.Fill(count, func(i int) string { return fmt.Sprintf("{%s}:%d", tag, i) })
	return t.Write(&t.Data)
}

func (t *topic) writesKeysOfSlots(count, from, to int) error {
	keys := sample.KeysOfSlots(count, wire.SlotRange{From: from, To: to}, ":{}")
	t.Data.Fill(count, func(i int) string { return keys[i] })
	return t.Write(&t.Data)
}

func (t *topic) writesFollowingMoved(name string, count int) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	t.Data.Fill(count, func(i int) string { return fmt.Sprintf("key:%d", i) })
	t.Writer = workload.NewClusterClient(t.Ctx, m.Addr(), t.Tracer())
	return t.writeOneByOne()
}

func (t *topic) writesWithSlotMap(name string, count int) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	t.Data.Fill(count, func(i int) string { return fmt.Sprintf("key:%d", i) })
	if t.Writer, err = t.ClusterClientAsking(m); err != nil {
		return err
	}
	return t.writeOneByOne()
}

// writeOneByOne writes the dataset without pipelining.
func (t *topic) writeOneByOne() error {
	for _, key := range t.Data.Keys() {
		got, err := t.Writer.Do(key, "SET", key, t.Data.Values[key])
		if err != nil {
			return t.ClientFailure(err)
		}
		if err := t.CheckEqual("", got.String()+" in answer to SET "+key,
			`simple "OK" in answer to SET `+key); err != nil {
			return err
		}
	}
	return nil
}

func (t *topic) wasRedirected() error {
	n := t.Writer.Moved
	return t.Check("", n > 0, fmt.Sprintf("%d redirections", n), "at least one redirection")
}

func (t *topic) wasNotRedirected() error {
	return t.CheckEqual("", fmt.Sprintf("%d redirections", t.Writer.Moved+t.Writer.Ask), "0 redirections")
}

func (t *topic) writesAgain() error {
	t.Writer.Moved, t.Writer.Ask = 0, 0
	if err := t.writeOneByOne(); err != nil {
		return err
	}
	return t.wasNotRedirected()
}

func (t *topic) keySlotsOfBinary(name string, count, longest int) error {
	return t.keySlotsAgree(name, sample.RandomKeys(t.Random(), count, longest, ""))
}

func (t *topic) keySlotsOfBraces(name string, count int) error {
	const shortKey = 12
	return t.keySlotsAgree(name, sample.RandomKeys(t.Random(), count, shortKey, "{}ab"))
}

func (t *topic) keySlotsAgree(name string, keys []string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	var commands [][]string
	for _, key := range keys {
		commands = append(commands, []string{"CLUSTER", "KEYSLOT", key})
	}
	values, err := t.Client("first").Pipeline(m, commands...)
	for i := 0; i < len(values) && err == nil; i++ {
		err = t.CheckEqual(name, fmt.Sprintf("%s for %q", values[i], keys[i]),
			fmt.Sprintf("integer %d for %q", wire.SlotOf(keys[i]), keys[i]))
	}
	return err
}

func (t *topic) keysAreOnOwners() error {
	primaries, err := t.CurrentPrimaries()
	if err != nil {
		return err
	}
	v, err := t.View(primaries[0])
	if err != nil {
		return err
	}
	want := map[string][]string{}
	for _, key := range t.Data.Keys() {
		owner := v.Owner(wire.SlotOf(key))
		want[owner] = append(want[owner], key)
	}
	held, err := t.KeysHeld(primaries)
	for _, m := range primaries {
		if err == nil {
			err = t.CheckKeys(m, held[m], want[m.Name])
		}
	}
	return err
}
