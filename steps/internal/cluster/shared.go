package cluster

import (
	"context"
	"crypto/rand"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// SharedPrefix begins every key that the harness writes to a shared cluster.
const SharedPrefix = "clusterspec:"

// sharedExpiry is the time to live of these keys in seconds, in case the run ends before it deletes them.
const sharedExpiry = "300"

// Shared runs a scenario on a cluster of any shape that others use too. Some of its primaries take the roles of
// the scenario's nodes. Each slot of the scenario is mapped to a real slot of the same node, and each key to a prefixed
// key in that slot, so that the steps hold unchanged.
type Shared struct {
	c       *Cluster
	id      string // part of the scenario's keys
	allowed Permission
	trusted bool // the scenario is tagged as harmless: its requests are refused or change nothing

	realSlots  [][]int // the real slots of each primary of the scenario
	mutex      sync.Mutex
	toReal     map[int]int // scenario slot to real slot
	toScenario map[int]int // real slot to scenario slot
	written    map[string]bool
}

// Share returns the existing cluster for a scenario that leaves its configuration and the keys of others alone.
func (p *Pool) Share(ctx context.Context, s catalogue.Shape, trusted bool) (*Cluster, error) {
	ctx = verdict.WithWording(ctx, p.Wording)
	started, err := p.find(ctx, s)
	if err != nil {
		return nil, err
	}
	c, err := adoptShared(wire.Through(ctx, nil), started, s, p.Allowed, trusted)
	if err == nil {
		c.Missing = p.Missing
	}
	return c, err
}

// adoptShared assigns the scenario's names to nodes of the cluster. It fails if the cluster has too few.
func adoptShared(
	ctx context.Context, started target.Cluster, s catalogue.Shape, allowed Permission, trusted bool,
) (*Cluster, error) {
	c := &Cluster{Cluster: started, Shape: s}
	byID := map[string]*Member{}
	var lines []wire.NodeLine
	for _, n := range started.Nodes() {
		m := &Member{Node: n, Name: n.Name(), Access: access.Of(ctx)}
		if err := m.identify(ctx, c.Reading()); err != nil {
			return nil, err
		}
		if lines == nil || m.ID == "" {
			v, err := c.View(ctx, m)
			if err != nil {
				return nil, err
			}
			lines = v.Lines
		}
		byID[m.ID] = m
	}
	var shards [][]wire.NodeLine // primaries with their replicas
	for _, l := range lines {
		if l.HasFlag("master") && l.SlotCount() > 0 && byID[l.ID] != nil {
			shard := []wire.NodeLine{l}
			for _, r := range lines {
				if r.PrimaryID == l.ID && byID[r.ID] != nil {
					shard = append(shard, r)
				}
			}
			shards = append(shards, shard)
		}
	}
	most := 0
	for _, shard := range shards {
		most = max(most, len(shard)-1)
	}
	fitting := slices.DeleteFunc(slices.Clone(shards),
		func(shard []wire.NodeLine) bool { return len(shard) <= s.Replicas })
	if len(fitting) < s.Primaries {
		return nil, &verdict.LackError{Lack: otherShape,
			Err: &verdict.Unsupported{Reason: fmt.Sprintf(
				"the scenario needs %d primaries with slots and %d replicas each; the cluster has %d primaries with "+
					"slots, and %d of them have enough replicas",
				s.Primaries, s.Replicas, len(shards), len(fitting))}}
	}
	slices.SortFunc(fitting, func(a, b []wire.NodeLine) int { return a[0].Slots[0].From - b[0].Slots[0].From })
	for r := range 1 + s.Replicas {
		for i := range s.Primaries {
			m := byID[fitting[i][r].ID]
			m.Name = s.Names()[len(c.Members)]
			c.Members = append(c.Members, m)
		}
	}
	c.Shared = &Shared{c: c, id: strings.ToLower(rand.Text()[:8]), allowed: allowed, trusted: trusted,
		toReal: map[int]int{}, toScenario: map[int]int{}, written: map[string]bool{}}
	for i := range s.Primaries {
		c.Shared.realSlots = append(c.Shared.realSlots, slotsIn(fitting[i][0].Slots))
	}
	return c, nil
}

func slotsIn(ranges []wire.SlotRange) (all []int) {
	for _, r := range ranges {
		for slot := r.From; slot <= r.To; slot++ {
			all = append(all, slot)
		}
	}
	slices.Sort(all)
	return all
}

// slot returns the real slot for a slot of the scenario. Different slots stay different as long as the node has enough.
func (g *Shared) slot(of int) int {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if mapped, known := g.toReal[of]; known {
		return mapped
	}
	primary := 0
	for i := range g.c.Shape.Primaries {
		if r := g.c.Shape.Slots(i); r.From <= of && of <= r.To {
			primary = i
		}
	}
	own := g.realSlots[primary]
	first := of % len(own)
	mapped := own[first]
	for i := range own {
		if next := own[(first+i)%len(own)]; !g.taken(next) {
			mapped = next
			break
		}
	}
	g.toReal[of], g.toScenario[mapped] = mapped, of
	return mapped
}

func (g *Shared) taken(mapped int) bool { _, is := g.toScenario[mapped]; return is }

// key returns the real key for a key of the scenario.
func (g *Shared) key(name string) string {
	return SharedPrefix + g.id + ":{" + slotTags()[g.slot(wire.SlotOf(name))] + "}" + name
}

// realKeyPrefix matches the prefix that key adds.
var realKeyPrefix = regexp.MustCompile(regexp.QuoteMeta(SharedPrefix) + `[a-z0-9]{8}:(\{\w+\})?`)

// slotTags has a short hash tag for each slot.
var slotTags = sync.OnceValue(func() *[wire.Slots]string {
	var all [wire.Slots]string
	for i, left := 0, wire.Slots; left > 0; i++ {
		tag := strconv.FormatInt(int64(i), 36)
		if slot := wire.SlotOf(tag); all[slot] == "" {
			all[slot] = tag
			left--
		}
	}
	return &all
})

// DeleteKeys deletes the scenario's keys. Those that it cannot delete expire.
func (g *Shared) DeleteKeys(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	byPrimary := map[*Member][][]string{}
	for key := range g.written {
		for i, own := range g.realSlots {
			if _, is := slices.BinarySearch(own, wire.SlotOf(key)); is {
				byPrimary[g.c.Members[i]] = append(byPrimary[g.c.Members[i]], []string{"DEL", key})
			}
		}
	}
	for m, commands := range byPrimary {
		if conn, err := wire.Dial(access.With(wire.Through(ctx, nil), m.Access), m.Addr()); err == nil {
			conn.Pipeline(ctx, commands...)
			conn.Close()
		}
	}
}
