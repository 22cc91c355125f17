package keys

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Steps that look for copies of keys on all nodes, in a cluster that may not serve them.

func (t *topic) copyActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`the keys of slots (\d+)-(\d+) that any running node has are noted`, t.noteCopies),
	}
}

func (t *topic) copyStatements() []step.Sentence {
	return []step.Sentence{step.Define(`every noted key still has a copy`, t.copiesRemain)}
}

// copies is what the nodes had when the keys were noted.
type copies struct {
	keys      map[string]bool
	holders   map[string][]string // the keys of each node
	primaries map[string]string   // the id of each node's primary, or ""
}

// holdings returns the keys of a node and the id of its primary. A node that is loading, or does not answer, shows
// neither.
func (t *topic) holdings(m *cluster.Member) (keys []wire.Value, primary string) {
	reply, err := m.Ask(t.Ctx, "KEYS", "*")
	if err != nil {
		return nil, ""
	}
	v, err := t.Cluster.View(t.Ctx, m)
	if err != nil {
		return nil, ""
	}
	return reply.Items, v.Own().PrimaryID
}

// isReplacedByStranger reports whether a node with another id answers at the address of this one.
func (t *topic) isReplacedByStranger(id string) bool {
	m := t.Cluster.Member(t.Cluster.NameOf(id))
	if m == nil || m.Down {
		return false
	}
	answers, err := m.AskText(t.Ctx, "CLUSTER", "MYID")
	return err == nil && answers != id
}

func (t *topic) noteCopies(first, last int) error {
	t.noted = copies{keys: map[string]bool{}, holders: map[string][]string{}, primaries: map[string]string{}}
	err := t.Each("every running node", func(m *cluster.Member) error {
		keys, primary := t.holdings(m)
		t.noted.primaries[m.Name] = primary
		if t.isReplacedByStranger(primary) {
			return nil // the replica drops its keys as soon as the stranger sends a snapshot, whatever anyone does
		}
		for _, key := range keys {
			if slot := wire.SlotOf(key.Text); first <= slot && slot <= last {
				t.noted.keys[key.Text] = true
				t.noted.holders[m.Name] = append(t.noted.holders[m.Name], key.Text)
			}
		}
		return nil
	})
	if err == nil && len(t.noted.keys) == 0 {
		return &verdict.Missed{Reason: fmt.Sprintf("no running node has a key of slots %d-%d", first, last)}
	}
	return err
}

// copiesRemain does not count the keys of a node that has got another primary: it drops them when it synchronizes.
func (t *topic) copiesRemain() error {
	if len(t.noted.keys) == 0 {
		return verdict.InvalidStep(`no keys are noted; use "the keys of slots 0-9 that any running node has are noted"`)
	}
	missing := maps.Clone(t.noted.keys)
	// A key that moves can escape one pass, and so can those of a node that is busy.
	for _, m := range slices.Repeat(t.Cluster.Running(), 2) {
		keys, primary := t.holdings(m)
		followed := t.Cluster.Member(t.Cluster.NameOf(primary))
		if followed != nil && !followed.Down && primary != t.noted.primaries[m.Name] {
			continue
		}
		for _, key := range keys {
			delete(missing, key.Text)
		}
		if len(missing) > 0 {
			for _, key := range t.hiddenAmong(missing, m, len(keys)) {
				delete(missing, key)
			}
		}
		if len(missing) == 0 {
			return t.Check("", true, "", "")
		}
	}
	return verdict.With(verdict.Detail{Class: reports.ClassWrongData},
		t.Check("", false, fmt.Sprintf("none of %d of the %d keys, such as %q", len(missing), len(t.noted.keys),
			show.Text(slices.Min(slices.Collect(maps.Keys(missing))))), "a copy of every noted key"))
}

// hiddenAmong returns the keys that a node has kept but does not list. Since Redis 8.4, KEYS leaves out the slots that
// a node's shard does not own, and only INFO still counts their keys. They are taken to be those that the node had when
// they were noted, if there are enough.
func (t *topic) hiddenAmong(keys map[string]bool, m *cluster.Member, listed int) []string {
	v, err := t.Cluster.View(t.Ctx, m)
	if err != nil {
		return nil
	}
	shard, _ := v.Line(t.Cluster.NameOf(cmp.Or(v.Own().PrimaryID, v.Own().ID)))
	hidden := slices.DeleteFunc(slices.Clone(t.noted.holders[m.Name]),
		func(key string) bool { return !keys[key] || shard.Owns(wire.SlotOf(key)) })
	info, _ := m.Info(t.Ctx, "INFO", "keyspace")
	var count int
	if _, err := fmt.Sscanf(info["db0"], "keys=%d", &count); err != nil || count-listed < len(hidden) {
		return nil
	}
	return hidden
}
