package rule

import (
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// This file asks: is this still my cluster? A node is its id, never its address.

// Strangers returns the ids of those who have answered, but do not belong to the cluster that was seen before. A member
// is listed by a member, and lists one in turn, unless it knows nobody. Until a cluster has slots, any node may found
// it.
func Strangers(answers []Answer, before *topology.Cluster) map[string]bool {
	strangers := map[string]bool{}
	var views []*topology.View
	for _, answer := range answers {
		if answer.View != nil {
			views, strangers[answer.View.Self] = append(views, answer.View), true
		}
	}
	first := mostFamiliar(views, before)
	if first == nil {
		return strangers
	}
	listed := map[string]bool{}
	admit := func(view *topology.View) {
		delete(strangers, view.Self)
		for i := range view.Nodes {
			listed[view.Nodes[i].ID] = true
		}
	}
	admit(first)
	for count := -1; count != len(strangers); {
		count = len(strangers)
		for _, view := range views {
			isFellow := func(n topology.Node) bool { return n.ID != view.Self && listed[n.ID] }
			if strangers[view.Self] && listed[view.Self] &&
				(len(view.Nodes) == 1 || slices.ContainsFunc(view.Nodes, isFellow)) {
				admit(view)
			}
		}
	}
	return strangers
}

// mostFamiliar returns the view that lists most of the former members; failing that, one with slots, and most of those
// who have answered. It is nil if a cluster with slots was seen, and no view lists any of its members.
func mostFamiliar(views []*topology.View, before *topology.Cluster) (best *topology.View) {
	former, answered := map[string]bool{}, map[string]bool{}
	isFormed := false
	for i := range before.Nodes {
		former[before.Nodes[i].ID], isFormed = true, isFormed || !before.Nodes[i].Slots.Empty()
	}
	for _, view := range views {
		answered[view.Self] = true
	}
	most := []int{0, 0, 0}
	for _, view := range views {
		score := []int{0, 0, 0}
		for i := range view.Nodes {
			node := &view.Nodes[i]
			for j, counts := range []bool{former[node.ID], score[1] == 0 && !node.Slots.Empty(), answered[node.ID]} {
				if counts {
					score[j]++
				}
			}
		}
		if slices.Compare(score, most) > 0 && (score[0] > 0 || !isFormed) {
			best, most = view, score
		}
	}
	return best
}

// Addresses returns the addresses that the caller has to query for View.At.
func Addresses(step Step) (addresses []string) {
	if isAddress(step.Node) {
		addresses = append(addresses, step.Node)
	}
	for _, change := range changesOf(step.Commands) {
		if change.effect == meets {
			addresses = append(addresses, change.other)
		}
	}
	return addresses
}

func isAddress(name string) bool { return strings.Contains(name, ":") }

// sameCluster objects unless this is the cluster of the request, and its members agree on who they are.
func (c *check) sameCluster(change change) {
	isMember := func(id string) bool { return c.Node(id) != nil }
	if began := c.intent.Cluster; len(began) > 0 && !slices.ContainsFunc(began, isMember) {
		c.refuse(Members, "this is another cluster than that of the request: they have no node in common")
		return
	}
	switch change.effect {
	case unknown:
		c.refuse(Unchecked, "the controller does not know what %s does to a node", change.name)
	case meets:
		c.expected(change.other)
	}
	// An outage must not have to wait for them, and a removal may be what ends the disagreement.
	object := c.refuse
	if change.effect == promotes || c.intent.Kind == journal.Remove && len(c.intent.Moves) == 0 {
		object = c.risk
	}
	if dispute := c.dispute(); dispute != "" {
		object(Members, "the nodes do not agree on who belongs to the cluster: %s", dispute)
	}
}

// subjects returns the nodes that the operation is about.
func (c *check) subjects() []string {
	ids := []string{c.intent.Node}
	for _, founder := range c.intent.Members {
		ids = append(ids, founder.ID)
	}
	return ids
}

// dispute describes a node that only some members know, although no operation adds or removes it.
func (c *check) dispute() string {
	excused := slices.Concat(c.subjects(), c.intent.Changing)
	if subject := c.Node(c.intent.Node); subject != nil && !isUp(c.Node(subject.Primary)) {
		excused = append(excused, subject.Primary) // which a replica cannot forget
	}
	for i := range c.Nodes {
		member := &c.Nodes[i]
		view := c.Views[member.ID]
		if view == nil || len(view.Nodes) == len(c.Nodes) || slices.Contains(excused, member.ID) {
			continue
		}
		for j := range c.Nodes {
			switch other := &c.Nodes[j]; {
			case view.Node(other.ID) != nil || slices.Contains(excused, other.ID):
			case len(view.Nodes) > 1 && c.isUnannounced(other):
			case len(view.Nodes) == 1:
				return member.Address + " knows no other node; if it has left, remove it"
			default:
				return member.Address + " does not know " + c.Name(other.ID) + " (" + other.ID +
					"); if that node has left, remove it"
			}
		}
	}
	return ""
}

// isUnannounced reports whether a new member cannot learn of a node: gossip leaves out an id without an address, and a
// dead node without slots. One that only a minority lists has been forgotten.
func (v *View) isUnannounced(node *topology.Member) bool {
	listed := 0
	for _, view := range v.Views {
		if view.Node(node.ID) != nil {
			listed++
		}
	}
	return node.Address == "" || !node.Answers && node.Slots.Empty() && 2*listed > len(v.Views)
}

// receiver returns the member that gets a step, or nil if there is none or it is not to get it.
func (c *check) receiver(name string) *topology.Member {
	if isAddress(name) {
		return c.Node(c.expected(name))
	}
	if c.Node(name) == nil {
		c.refuse(Members, "the cluster has no node %s", name)
	}
	return c.Node(name)
}

// expected returns the id of the node at an address, if the operation is about it and it has joined no other cluster.
func (c *check) expected(address string) (id string) {
	answer, subjects := c.At[address], c.subjects()
	if answer.View == nil {
		c.refuse(Members, "%s", answer.Trouble)
		return ""
	}
	own := answer.View.Node(answer.View.Self)
	isForeign := func(n topology.Node) bool { return c.Node(n.ID) == nil && !slices.Contains(subjects, n.ID) }
	switch {
	case !slices.Contains(subjects, own.ID):
		c.refuse(Members, "another node than that of the request answers at %s: %s", address, own.ID)
	case slices.ContainsFunc(answer.View.Nodes, isForeign):
		c.refuse(Members, "%s knows nodes of another cluster", address)
	case c.Views[own.ID] == nil && c.intent.Kind != journal.Formation && (answer.Stats.Keys > 0 || !own.Slots.Empty()):
		c.refuse(Members, "%s is no member, and has keys or slots of its own", address)
	default:
		return own.ID
	}
	return ""
}
