package steps

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
)

func (w *World) dataTypeActions() []sentence {
	return []sentence{
		{`a cluster client writes (\d+) keys of every kind of slots (\d+)-(\d+), some of which expire`,
			w.writesAllTypes},
		{`(\d+) random writes of every kind go to node ` + one + ` while the link to node ` + one +
			` is cut (\d+) times`, w.writesAtRandom},
	}
}

func (w *World) dataTypeStatements() []sentence {
	return []sentence{
		{`each of the keys has the value and the expiry it had, and lies on the owner of its slot alone`,
			w.contentsAreKept},
	}
}

// writesAllTypes creates keys of all types and saves their contents. A third of them have an expiry that is longer than
// any scenario.
func (w *World) writesAllTypes(count, from, to int) error {
	c, err := w.clusterClient()
	if err != nil {
		return err
	}
	defer c.close()
	r := w.random()
	keys := keysOfSlots(count, wire.SlotRange{From: from, To: to}, "\r\n\x00\xff")
	creates, expires := map[string][]string{}, map[string][]string{}
	for i, key := range keys {
		creates[key] = typeOfKey(i).create(r, key)
		expires[key] = []string{"PERSIST", key}
		if r.IntN(3) == 0 {
			expires[key] = []string{"EXPIRE", key, itoa(1000 + r.IntN(1000))}
		}
	}
	for _, commands := range []map[string][]string{creates, expires} {
		if _, err := c.pipeline(keys, func(key string) []string { return commands[key] }); err != nil {
			return w.clientFailure(err)
		}
	}
	w.data.fill(count, func(i int) string { return keys[i] })
	w.data.contents, err = w.contents(c, keys)
	if err != nil {
		return w.clientFailure(err)
	}
	return w.check("", len(w.data.contents) == count, fmt.Sprintf("%d keys", len(w.data.contents)),
		fmt.Sprintf("%d keys", count))
}

// expirySlack is by how many milliseconds an expiry may shift during a migration: MIGRATE sends the remaining time.
const expirySlack = 1000

func (w *World) contentsAreKept() error {
	if w.data.contents == nil {
		return invalidStep("no keys of every kind were written")
	}
	if err := w.keysAreOnOwners(); err != nil {
		return err
	}
	c, err := w.clusterClient()
	if err != nil {
		return err
	}
	defer c.close()
	got, err := w.contents(c, w.data.keys())
	if err != nil {
		return w.clientFailure(err)
	}
	return w.checkContents("", got, w.data.contents, expirySlack)
}

// Random writes: commands per pipeline, number of slots, and keys in each.
const (
	writesAtOnce = 250
	randomTags   = 20
	keysOfTag    = 100
)

// writesAtRandom changes keys in the node's slots. Meanwhile it cuts the link to the replica, from each side in turn.
func (w *World) writesAtRandom(count int, name, replicaName string, cuts int) error {
	members, err := w.nodes(name + ", " + replicaName)
	if err != nil {
		return err
	}
	v, err := w.view(members[0])
	if err != nil {
		return err
	}
	line, _ := v.line(name)
	if len(line.Slots) == 0 {
		return invalidStep("node %s has no slots", name)
	}
	var tags []string
	for i := range randomTags {
		tags = append(tags, keyOfSlot(line.Slots[0].From+i))
	}
	r, done := w.random(), 0
	for written := 0; written < count || done < cuts; {
		n := writesAtOnce
		if written >= count { // continue until the link was cut often enough
			n = 1
			time.Sleep(pollInterval)
		}
		if err := w.randomWrites(r, members[0], tags, n); err != nil {
			return err
		}
		written += n
		if done < cuts && written >= (done+1)*count/(cuts+1) {
			cut, err := w.cutLink(members[0], members[1], done%2 == 0)
			if err != nil {
				return err
			}
			done += cut
		}
		if written > 2*count {
			return w.check(replicaName, false, fmt.Sprintf("a link that was up again %d times", done),
				fmt.Sprintf("a link to cut %d times", cuts))
		}
	}
	return nil
}

// cutLink makes one side close the link and returns how many links were closed.
func (w *World) cutLink(primary, replica *member, byPrimary bool) (int, error) {
	if byPrimary {
		return w.askInt(primary, "CLIENT", "KILL", "TYPE", "replica")
	}
	return w.askInt(replica, "CLIENT", "KILL", "TYPE", "master")
}

func (w *World) randomWrites(r *rand.Rand, m *member, tags []string, count int) error {
	var commands [][]string
	for range count {
		number := r.IntN(keysOfTag)
		key := fmt.Sprintf("{%s}%d", tags[r.IntN(len(tags))], number)
		commands = append(commands, randomWrite(r, key, number))
	}
	values, err := w.client("first").pipeline(m, commands...)
	for i := 0; i < len(values) && err == nil; i++ {
		err = w.checkAccepted(m, commands[i], values[i])
	}
	return err
}
