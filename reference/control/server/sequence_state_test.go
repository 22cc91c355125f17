//go:build unix

package server

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/control/topology"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// state is what the running nodes say of themselves, by their names.
type state map[string]*nodeState

type nodeState struct {
	*topology.Node
	view               *topology.View
	primary            string // its name; empty for a primary
	keys               set
	isLinked, isServed bool
}

func (p *play) observe() state {
	now := state{}
	for _, a := range p.running() {
		pipeline, ctx := a.client.Pipeline(), p.Context()
		nodes, keys := pipeline.ClusterNodes(ctx), pipeline.Keys(ctx, "*")
		link, info := pipeline.Info(ctx, "replication"), pipeline.ClusterInfo(ctx)
		if _, err := pipeline.Exec(ctx); err != nil {
			continue // it is stopping or loading
		}
		view, err := topology.ParseView(nodes.Val(), a.address())
		if err != nil {
			p.Error(err)
			continue
		}
		n := &nodeState{Node: view.Node(view.Self), view: view, keys: set{},
			isLinked: !strings.Contains(link.Val(), "link_status:down"),
			isServed: strings.Contains(info.Val(), "cluster_state:ok")}
		if n.primary = n.Primary; p.node(n.Primary) != nil {
			n.primary = p.node(n.Primary).name
		}
		for _, key := range keys.Val() {
			n.keys[key] = true
		}
		now[a.name] = n
	}
	return now
}

func (s state) String() string {
	var nodes []string
	for _, name := range slices.Sorted(maps.Keys(s)) {
		n := s[name]
		role := fmt.Sprint(n.Slots.Count(), " slots")
		if !n.IsPrimary() {
			role = map[bool]string{true: "follows ", false: "cut off from "}[n.isLinked] + n.primary
		} else if n.hasOpenSlots() {
			role += fmt.Sprintf(" +%d -%d", len(n.Importing), len(n.Migrating))
		}
		nodes = append(nodes, fmt.Sprintf("%s (%s, %d keys%s)", name, role, len(n.keys),
			map[bool]string{false: ", down"}[n.isServed]))
	}
	return strings.Join(nodes, " ")
}

// keys returns the keys of all running nodes.
func (s state) keys() set {
	all := set{}
	for _, n := range s {
		maps.Copy(all, n.keys)
	}
	return all
}

// withID returns the running node with an id, or nil.
func (s state) withID(id string) *nodeState {
	for _, n := range s {
		if n.ID == id {
			return n
		}
	}
	return nil
}

func (n *nodeState) hasOpenSlots() bool {
	return n.IsPrimary() && len(n.Importing)+len(n.Migrating) > 0
}

// hasKeysOfItsShard reports whether a replica has a key in its primary's slots.
func (n *nodeState) hasKeysOfItsShard() bool {
	for key := range n.keys {
		if n.view.Owner(int(slot.OfString(key))) == n.Primary {
			return true
		}
	}
	return false
}

// states names what is unusual about a cluster.
func (s state) states() set {
	found := set{}
	note := func(name string, holds bool) {
		if holds {
			found[name] = true
		}
	}
	for _, n := range s {
		owners, down := 0, 0
		for _, other := range n.view.Nodes {
			isDown := s.withID(other.ID) == nil
			if !other.Slots.Empty() {
				owners++
				down += map[bool]int{true: 1}[isDown]
			}
			note("a primary is down, but not yet flagged", isDown && !other.Slots.Empty() && !other.Failed())
			note("a primary has failed and is not replaced", !other.Slots.Empty() && other.Failed())
			note("a node without slots is down", isDown && other.Slots.Empty())
			note("an id has lost its address", other.Has("noaddr"))
		}
		note("there is no majority", down > 0 && 2*down >= owners)
		note("a slot is open", n.hasOpenSlots())
		note("a primary with at most one slot imports", n.IsPrimary() && n.Slots.Count() <= 1 && len(n.Importing) > 0)
		for _, target := range n.Migrating {
			note("the target of an open slot is down", s.withID(target) == nil)
		}
		note("a replica without a link has its shard's keys", !n.isLinked && n.hasKeysOfItsShard())
		note("a replica without a link has other keys", !n.isLinked && len(n.keys) > 0 && !n.hasKeysOfItsShard())
		note("a replica without a link is empty", !n.isLinked && len(n.keys) == 0)
	}
	for name, n := range s {
		note("a former replica is a primary", len(name) > 1 && !n.Slots.Empty())
		note("a node has changed shards", n.primary != "" && n.primary[0] != name[0])
	}
	return found
}

// trouble says why the cluster is not healthy. C is always a member.
func (s state) trouble() string {
	if s["C"] == nil {
		return "C does not answer"
	}
	members := s["C"].view.Nodes
	for _, member := range members {
		switch n := s.withID(member.ID); {
		case n == nil:
			return member.ID + " is listed, and does not run"
		case !n.isServed || !n.isLinked:
			return member.ID + " does not serve, or has no link"
		case n.hasOpenSlots():
			return member.ID + " has open slots"
		case len(n.view.Nodes) != len(members):
			return member.ID + " knows other nodes than C"
		}
	}
	return ""
}
