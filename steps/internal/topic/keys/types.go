package keys

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) dataTypeActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`a cluster client writes (\d+) keys of every kind of slots (\d+)-(\d+), some of which expire`,
			t.writesAllTypes).Sends("CLUSTER SLOTS"),
		step.Define(`(\d+) random writes of every kind go to node `+step.Node+` while the link to node `+step.Node+
			` is cut (\d+) times`, t.writesAtRandom),
	}
}

func (t *topic) dataTypeStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`each key has the value and the expiry it had, and is stored only on the owner of its slot`,
			t.contentsAreKept).
			Formerly(`each of the keys has the value and the expiry it had, and lies on the owner of its slot alone`),
	}
}

// writesAllTypes creates keys of all types and saves their contents. A third of them have an expiry that is longer than
// any scenario.
func (t *topic) writesAllTypes(count, from, to int) error {
	c, err := t.ClusterClient()
	if err != nil {
		return err
	}
	defer c.Close()
	r := t.Random()
	keys := sample.KeysOfSlots(count, wire.SlotRange{From: from, To: to}, "\r\n\x00\xff")
	creates, expires := map[string][]string{}, map[string][]string{}
	for i, key := range keys {
		creates[key] = sample.TypeOfKey(i).Create(r, key)
		expires[key] = []string{"PERSIST", key}
		if r.IntN(3) == 0 {
			expires[key] = []string{"EXPIRE", key, strconv.Itoa(1000 + r.IntN(1000))}
		}
	}
	for _, commands := range []map[string][]string{creates, expires} {
		if _, err := c.Pipeline(keys, func(key string) []string { return commands[key] }); err != nil {
			return t.ClientFailure(err)
		}
	}
	t.Data.Fill(count, func(i int) string { return keys[i] })
	t.Data.Contents, err = sample.ReadContents(c, keys)
	if err != nil {
		return t.ClientFailure(err)
	}
	return t.Check("", len(t.Data.Contents) == count, fmt.Sprintf("%d keys", len(t.Data.Contents)),
		fmt.Sprintf("%d keys", count))
}

func (t *topic) contentsAreKept() error {
	if t.Data.Contents == nil {
		return verdict.InvalidStep("no keys of every kind were written")
	}
	if err := t.keysAreOnOwners(); err != nil {
		return err
	}
	c, err := t.ClusterClient()
	if err != nil {
		return err
	}
	defer c.Close()
	got, err := sample.ReadContents(c, t.Data.Keys())
	if err != nil {
		return t.ClientFailure(err)
	}
	return t.CheckContents("", got, t.Data.Contents, sample.ExpirySlack)
}

// Random writes: commands per pipeline, number of slots, and keys in each.
const (
	writesAtOnce = 250
	randomTags   = 20
	keysOfTag    = 100
)

// writesAtRandom changes keys in the node's slots. Meanwhile it cuts the link to the replica, from each side in turn.
func (t *topic) writesAtRandom(count int, name, replicaName string, cuts int) error {
	members, err := t.Nodes(name + ", " + replicaName)
	if err != nil {
		return err
	}
	v, err := t.View(members[0])
	if err != nil {
		return err
	}
	line, _ := v.Line(name)
	if len(line.Slots) == 0 {
		return verdict.InvalidStep("node %s has no slots", name)
	}
	var tags []string
	for i := range randomTags {
		tags = append(tags, sample.KeyOfSlot(line.Slots[0].From+i))
	}
	r, done := t.Random(), 0
	for written := 0; written < count || done < cuts; {
		n := writesAtOnce
		if written >= count { // continue until the link was cut often enough
			n = 1
			time.Sleep(cluster.PollInterval)
		}
		if err := t.randomWrites(r, members[0], tags, n); err != nil {
			return err
		}
		written += n
		if done < cuts && written >= (done+1)*count/(cuts+1) {
			cut, err := t.cutLink(members[0], members[1], done%2 == 0)
			if err != nil {
				return err
			}
			done += cut
		}
		if written > 2*count {
			return t.Check(replicaName, false, fmt.Sprintf("a link that was up again %d times", done),
				fmt.Sprintf("a link to cut %d times", cuts))
		}
	}
	return nil
}

// cutLink makes one side close the link and returns how many links were closed.
func (t *topic) cutLink(primary, replica *cluster.Member, byPrimary bool) (int, error) {
	if byPrimary {
		return t.AskInt(primary, "CLIENT", "KILL", "TYPE", "replica")
	}
	return t.AskInt(replica, "CLIENT", "KILL", "TYPE", "master")
}

func (t *topic) randomWrites(r *rand.Rand, m *cluster.Member, tags []string, count int) error {
	var commands [][]string
	for range count {
		number := r.IntN(keysOfTag)
		key := fmt.Sprintf("{%s}%d", tags[r.IntN(len(tags))], number)
		commands = append(commands, sample.RandomWrite(r, key, number))
	}
	values, err := t.Client("first").Pipeline(m, commands...)
	for i := 0; i < len(values) && err == nil; i++ {
		err = t.CheckAccepted(m, commands[i], values[i])
	}
	return err
}
