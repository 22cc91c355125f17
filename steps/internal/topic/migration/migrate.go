package migration

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) migrationActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`slot (\d+) is migrating from node `+step.Node+` to node `+step.Node, t.openSlot),
		step.Define(`slots (\d+)-(\d+) are migrating from node `+step.Node+` to node `+step.Node, t.openSlots),
		step.Define(`slot (\d+) is assigned to node `+step.Node+` on every node`, t.assignEverywhere),
		step.Define(`slots (\d+)-(\d+) are moved from node `+step.Node+` to node `+step.Node, t.moveSlots),
		step.Define(`node `+step.Node+` migrates keys? `+step.Texts+` to node `+step.Node, t.migrateKeys),
		step.Define(`node `+step.Node+` migrates a third of the keys of slot (\d+) to node `+step.Node, t.migrateThird),
		step.Define(`node `+step.Node+` migrates all keys of slot (\d+) to node `+step.Node+`, (\d+) at a time`,
			t.migrateAll),
		step.Define(`the interrupted move of slot (\d+) to the shard of node `+step.Node+` is completed`,
			t.completeMove),
		step.Define(`(\d+) keys in slot (\d+) with values from (\d+) to (\d+) bytes`, t.keysOfSizes),
	}
}

func (t *topic) migrationStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`each key is stored on node `+step.Node+` with its value`, t.keysAreOn).
			Formerly(`each of the keys lies on node ` + step.Node + ` with its value`),
		step.Define(`each key is stored on node `+step.Node+` with its value, and not on node `+step.Node,
			t.keysAreOnlyOn).
			Formerly(`each of the keys lies on node ` + step.Node + ` with its value, and not on node ` + step.Node),
		step.Define(`strings of every encoding that were dumped on node `+step.Node+` and restored on node `+step.Node+
			` are the same`,
			t.dumpsSurvive),
		step.Define(`a MIGRATE of every key of slot (\d+) from node `+step.Node+` to node `+step.Node+
			` fails with (.+)`,
			t.migrateFails),
	}
}

// openedSlot is a slot that is open between two nodes.
type openedSlot struct {
	slot     int
	from, to string
}

func (t *topic) openSlots(first, last int, from, to string) error {
	for slot := first; slot <= last; slot++ {
		if err := t.openSlot(slot, from, to); err != nil {
			return err
		}
	}
	return nil
}

func (t *topic) openSlot(slot int, from, to string) error {
	t.opened = append(t.opened, openedSlot{slot, from, to})
	if err := t.Gives(fmt.Sprintf("CLUSTER SETSLOT %d IMPORTING <%s.id>", slot, from), to, `simple "OK"`); err != nil {
		return err
	}
	return t.Gives(fmt.Sprintf("CLUSTER SETSLOT %d MIGRATING <%s.id>", slot, to), from, `simple "OK"`)
}

// closeSlots closes open slots, so that the next scenario can use the cluster.
func (t *topic) closeSlots() {
	for _, o := range t.opened {
		for _, name := range []string{o.from, o.to} {
			if m, err := t.Node(name); err == nil && !m.Down {
				m.Ask(t.Ctx, "CLUSTER", "SETSLOT", strconv.Itoa(o.slot), "STABLE")
			}
		}
	}
}

// assignEverywhere sends SETSLOT NODE to all primaries, the new owner first. Its claim decides, and the others would
// learn it from the bus anyway.
func (t *topic) assignEverywhere(slot int, owner string) error {
	primaries, err := t.primariesAfterFailovers(owner)
	if err != nil {
		return err
	}
	names := []string{owner}
	for _, m := range primaries {
		if m.Name != owner {
			names = append(names, m.Name)
		}
	}
	for _, name := range names {
		if err := t.Gives(fmt.Sprintf("CLUSTER SETSLOT %d NODE <%s.id>", slot, owner), name,
			`simple "OK"`); err != nil {
			return err
		}
	}
	return nil
}

// primariesAfterFailovers returns the primaries with which the cluster was formed, or the replicas that have taken
// their place, as one node sees them.
func (t *topic) primariesAfterFailovers(asked string) ([]*cluster.Member, error) {
	primaries := slices.Clone(t.Primaries())
	if t.Cluster.Shape.Replicas == 0 {
		return primaries, nil
	}
	return primaries, t.EachView("node "+asked, func(v *cluster.View) error {
		for i, m := range primaries {
			line, _ := v.Line(m.Name)
			if successor := t.Cluster.NameOf(line.PrimaryID); t.Cluster.Shape.PrimaryOf(successor) == m.Name {
				primaries[i] = cmp.Or(t.Cluster.Member(successor), m)
			}
		}
		return nil
	})
}

func (t *topic) moveSlots(from, to int, source, destination string) error {
	ends, err := t.Nodes(source + ", " + destination)
	if err != nil {
		return err
	}
	if o := t.Operator(target.Move); o != nil {
		return t.Operated(target.Move, o.Move(t.Ctx, wire.SlotRange{From: from, To: to}, ends[0].Node, ends[1].Node))
	}
	target.OperatorOf(t.Cluster.Cluster).NoteMoved(wire.SlotRange{From: from, To: to}, ends[1].Node)
	for slot := from; slot <= to; slot++ {
		if err := t.openSlot(slot, source, destination); err != nil {
			return err
		}
		if err := t.migrateSlotKeys(source, slot, destination, keysPerMigrate); err != nil {
			return err
		}
		if err := t.assignEverywhere(slot, destination); err != nil {
			return err
		}
		t.opened = nil
	}
	return nil
}

// keysPerMigrate is the number of keys per MIGRATE while slots are moved, as in redis-cli. migrateMillis is the timeout
// of MIGRATE.
const (
	keysPerMigrate = 10
	migrateMillis  = "5000"
)

func (t *topic) migrateKeys(from, keys, to string) error {
	return t.migrate(from, to, parse.Quoted(keys), `simple "OK"`)
}

// migrate sends one MIGRATE with KEYS and checks the reply.
func (t *topic) migrate(from, to string, keys []string, want string) error {
	members, err := t.Nodes(from + ", " + to)
	if err != nil {
		return err
	}
	value, err := t.Client("first").Do(members[0], t.migrateRequest(members[0], members[1], keys)...)
	if err != nil {
		return err
	}
	if t.Auditor != nil && value.Text == "NOKEY" { // its clients have deleted the keys, or these have expired
		return nil
	}
	return t.CheckReply(members[0], value, want)
}

// migrateRequest returns a MIGRATE that is about to be sent, and tells the Auditor of it.
func (t *topic) migrateRequest(from, to *cluster.Member, keys []string, options ...string) []string {
	if t.Auditor != nil {
		t.Auditor.BeforeMigrate(from.Name, to.Name, keys)
	}
	return slices.Concat([]string{"MIGRATE", to.Host(), to.Port(), "", strconv.Itoa(t.database), migrateMillis},
		options, []string{"KEYS"}, keys)
}

func (t *topic) migrateAll(from string, slot int, to string, atOnce int) error {
	source, err := t.Node(from)
	if err != nil {
		return err
	}
	keys, err := t.keysInSlot(source, slot, 1)
	if err != nil {
		return err
	}
	if err := t.Check(from, len(keys) > 0, "no keys in the slot", "keys in the slot"); err != nil {
		return err
	}
	return t.migrateSlotKeys(from, slot, to, atOnce)
}

// mostKeys limits how many keys of a slot are listed if the scenario does not know their number.
const mostKeys = 10_000

func (t *topic) migrateThird(from string, slot int, to string) error {
	source, err := t.Node(from)
	if err != nil {
		return err
	}
	keys, err := t.keysInSlot(source, slot, cmp.Or(len(t.Data.Values), mostKeys))
	if err != nil {
		return err
	}
	if err := t.Check(from, len(keys) > 2, fmt.Sprintf("%d keys in the slot", len(keys)),
		"keys in the slot, at least 3"); err != nil {
		return err
	}
	return t.migrate(from, to, keys[:len(keys)/3], `simple "OK"`)
}

// migrateSlotKeys migrates all keys of a slot.
func (t *topic) migrateSlotKeys(from string, slot int, to string, atOnce int) error {
	source, err := t.Node(from)
	if err != nil {
		return err
	}
	return t.drain(source, slot, atOnce, func(keys []string) error { return t.migrate(from, to, keys, `simple "OK"`) })
}

// drain passes the keys of a slot to migrate until none is left in any database. It fails if they do not leave.
func (t *topic) drain(source *cluster.Member, slot, atOnce int, migrate func(keys []string) error) error {
	err := t.drainDatabase(source, slot, atOnce, migrate)
	if err != nil || !t.Cluster.Shape.TwoDatabases {
		return err
	}
	if err := t.selectDatabase(source, 1); err != nil {
		return err
	}
	return cmp.Or(t.drainDatabase(source, slot, atOnce, migrate), t.selectDatabase(source, 0))
}

func (t *topic) selectDatabase(m *cluster.Member, number int) error {
	t.database = 0
	err := t.request(m, "SELECT", strconv.Itoa(number))
	if err == nil {
		t.database = number
	}
	return err
}

func (t *topic) drainDatabase(source *cluster.Member, slot, atOnce int, migrate func(keys []string) error) error {
	const mostTries = 10
	tries := map[string]int{}
	for {
		keys, err := t.keysInSlot(source, slot, atOnce)
		if err != nil || len(keys) == 0 {
			return err
		}
		if tries[keys[0]]++; tries[keys[0]] > mostTries {
			return t.Check(source.Name, false, fmt.Sprintf("%q after %d MIGRATEs", keys[0], mostTries),
				"keys that leave when they are migrated")
		}
		if err := migrate(keys); err != nil {
			return err
		}
	}
}

func (t *topic) keysInSlot(m *cluster.Member, slot, most int) ([]string, error) {
	value, err := t.Client("first").Do(m, "CLUSTER", "GETKEYSINSLOT", strconv.Itoa(slot), strconv.Itoa(most))
	if err != nil {
		return nil, err
	}
	items, err := m.Items(value, "CLUSTER", "GETKEYSINSLOT", strconv.Itoa(slot), strconv.Itoa(most))
	if err != nil {
		return nil, err
	}
	var keys []string
	for _, item := range items {
		keys = append(keys, item.Text)
	}
	return keys, nil
}

func (t *topic) keysOfSizes(count, slot, smallest, largest int) error {
	r := t.Random()
	tag := sample.KeyOfSlot(slot)
	t.Data.Fill(count, func(i int) string { return fmt.Sprintf("{%s}%d", tag, i) })
	for i, key := range t.Data.Keys() {
		size := smallest + (largest-smallest)*i/max(1, count-1)
		t.Data.Values[key] = sample.RandomText(r, size)
	}
	return t.Write(&t.Data)
}

func (t *topic) keysAreOn(name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	for _, key := range t.Data.Keys() {
		values, err := t.Client("first").Pipeline(m, []string{"ASKING"}, []string{"GET", key})
		if err != nil {
			return err
		}
		want := wire.Value{Kind: wire.Bulk, Text: t.Data.Values[key]}
		if err := t.Check(name, values[1].Equal(want), show.Reply(values[1])+" from "+key,
			show.Reply(want)); err != nil {
			if !values[1].IsError() {
				err = t.WrongDataOn(name, err)
			}
			return verdict.Found(values[1], err)
		}
	}
	return t.Check(name, len(t.Data.Values) > 0, "no keys", "keys")
}

func (t *topic) keysAreOnlyOn(name, other string) error {
	if err := t.keysAreOn(name); err != nil {
		return err
	}
	return t.CheckKeyCount("node "+other, 0)
}

func (t *topic) migrateFails(slot int, from, to, want string) error {
	source, err := t.Node(from)
	if err != nil {
		return err
	}
	keys, err := t.keysInSlot(source, slot, len(t.Data.Values)+1)
	if err != nil {
		return err
	}
	if err := t.Check(from, len(keys) == len(t.Data.Values), strconv.Itoa(len(keys))+" keys in the slot",
		strconv.Itoa(len(t.Data.Values))+" keys"); err != nil {
		return err
	}
	return t.migrate(from, to, keys, want)
}

// encodings returns strings that servers store and dump in different ways: integers of each width, short, long,
// compressible and binary texts.
func encodings(r *rand.Rand) []string {
	return []string{
		"", "0", "1", "-1", "127", "-128", "128", "32767", "-32768", "32768", "2147483647", "-2147483648", "2147483648",
		"9223372036854775807", "-9223372036854775808", "9223372036854775808", "007", "1.5", " 1", "short",
		"\x00\xff\r\n",
		strings.Repeat("a", 20), strings.Repeat("a", 63), strings.Repeat("ab", 32), strings.Repeat("x", 1<<14),
		strings.Repeat("abc", 1<<16),
		sample.RandomText(r, 44), sample.RandomText(r, 45), sample.RandomText(r, 64), sample.RandomText(r, 1<<14),
		sample.RandomText(r, 1<<17),
	}
}

func (t *topic) dumpsSurvive(from, to string) error {
	members, err := t.Nodes(from + ", " + to)
	if err != nil {
		return err
	}
	source, key := members[0], "hello"
	restored := "{hello}restored"
	for _, text := range encodings(t.Random()) {
		payload, err := t.dump(source, key, text)
		if err != nil {
			return err
		}
		values, err := t.Client("first").Pipeline(members[1], []string{"ASKING"},
			[]string{"RESTORE", restored, "0", payload, "REPLACE"}, []string{"ASKING"}, []string{"GET", restored})
		if err != nil {
			return err
		}
		want := wire.Value{Kind: wire.Bulk, Text: text}
		holds := values[1].Text == "OK" && values[3].Equal(want)
		if err := t.Check(to, holds, show.Reply(values[1])+", then "+show.Reply(values[3]),
			`simple "OK", then `+show.Reply(want)); err != nil {
			return err
		}
	}
	return nil
}

// dump writes a key and returns the payload of DUMP.
func (t *topic) dump(m *cluster.Member, key, text string) (string, error) {
	values, err := t.Client("first").Pipeline(m, []string{"SET", key, text}, []string{"DUMP", key})
	if err != nil {
		return "", err
	}
	return values[1].Text,
		t.Check(m.Name, values[1].Kind == wire.Bulk && !values[1].Null, values[1].String(),
			"a payload in answer to DUMP")
}
