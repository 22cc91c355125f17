package work

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// settleFor is how long a handshake takes at most on a node that is not busy: two runs of its cluster timer.
const settleFor = 200 * time.Millisecond

// remove moves a node's slots away if asked to, gives its replicas to other primaries, and has all nodes forget it.
func (w *worker) remove() (done bool, err error) {
	seen, err := w.look()
	if err != nil {
		return false, err
	}
	node := seen.Node(w.op.Node)
	left := node == nil || node.Answers && len(seen.Views[node.ID].Nodes) == 1
	// Until the node has left, a failover can still take a slot from its target.
	if slots := w.op.Slots(); !slots.Empty() && (!left || !slots.Without(w.op.Done).Empty()) {
		if done, err := w.advanceSlots(seen); !done || err != nil {
			return false, err
		}
	}
	if w.halted() {
		return false, nil
	}
	if node == nil {
		if done, err := w.staysAway(); !done {
			return false, err
		}
		return true, w.noteNotTold(seen)
	}
	if slots := seen.SlotsOf(node.ID); !slots.Empty() && (node.Answers || w.op.Mode != journal.Lost) {
		return false, fmt.Errorf("%s still owns slots %s", seen.Name(node.ID), slots)
	}
	if !left {
		if err := agreed(seen, w.op.Slots()); err != nil {
			return false, err // a node that still sees it as the owner redirects clients there
		}
		if moved, err := w.moveReplicas(seen, node); moved || err != nil {
			return false, err
		}
		if left, err := w.resetNode(node); !left || err != nil {
			return false, err
		}
	}
	for _, id := range slices.Sorted(maps.Keys(seen.Views)) {
		view := seen.Views[id]
		if view.Self == node.ID || view.Node(node.ID) == nil {
			continue
		}
		replies, err := w.ask(view.Self, seen.Name(view.Self), []string{"CLUSTER", "FORGET", node.ID})
		if err != nil {
			return false, err
		}
		if refused := replies[0].Err; refused != "" && !strings.Contains(refused, "Unknown node") {
			return false, &refusal{node: seen.Name(view.Self), command: []string{"CLUSTER", "FORGET", node.ID},
				reply: refused}
		}
	}
	return false, nil
}

// staysAway reports whether a node that all have forgotten is gone for good. A handshake that was under way brings it
// back, and from Valkey 8.1 on it introduces itself to the nodes that it has learned of since it was reset.
func (w *worker) staysAway() (done bool, err error) {
	if w.op.Address == "" {
		return true, nil
	}
	removed := &topology.Member{Node: topology.Node{ID: w.op.Address, Address: w.op.Address}}
	for range 2 {
		if err := w.wait(settleFor); err != nil {
			return false, err
		}
		seen, err := w.look()
		if err != nil {
			return false, err
		}
		// It may be stopped as soon as it has left, or join another cluster.
		isMember := func(n topology.Node) bool { return n.ID != w.op.Node && seen.Node(n.ID) != nil }
		view, err := w.view(removed)
		if err == nil && view.Self == w.op.Node && slices.ContainsFunc(view.Nodes, isMember) {
			_, err := w.sendCommands(removed, []string{"CLUSTER", "RESET", "SOFT"})
			return false, err
		}
		if seen.Node(w.op.Node) != nil {
			return false, nil
		}
		for i := range seen.Nodes {
			if node := &seen.Nodes[i]; node.Answers {
				if shaking, err := w.inHandshake(node, w.op.Address); shaking || err != nil {
					return false, cmp.Or(err, fmt.Errorf("%s is still in a handshake with %s", node.Address, w.op.Address))
				}
			}
		}
	}
	return true, nil
}

// noteNotTold names the nodes that have missed CLUSTER FORGET.
func (w *worker) noteNotTold(seen *topology.Cluster) error {
	var silent []string
	for i := range seen.Nodes {
		if node := &seen.Nodes[i]; !node.Answers && node.Address != "" {
			silent = append(silent, node.Address)
		}
	}
	if len(silent) == 0 {
		return nil
	}
	return w.warn("%s did not answer, and may still know the removed node: if %s is listed again, remove it once more",
		strings.Join(silent, ", "), w.op.Node)
}

// resetNode resets a node that is being removed, before the others forget it: an unreachable node would otherwise stay
// behind as a replica that nobody knows of. A failed node is not reset; the others ignore it.
func (w *worker) resetNode(node *topology.Member) (left bool, err error) {
	switch {
	case node.Answers:
		_, err := w.sendCommands(node, []string{"CLUSTER", "RESET", "SOFT"})
		return err == nil, err
	case isGone(node) || w.op.Mode == journal.Lost:
		return true, nil
	case rule.IsLoading(node):
		return false, waiting(node.Address + " is loading its data and will leave the cluster afterwards")
	}
	return false, fmt.Errorf(
		"%s does not answer, but the other nodes do not report it as failed: start it again, so that it can leave the "+
			"cluster; if it is lost, cancel this operation and remove the node with ?lost=true", node.Address)
}

// isGone reports whether a node has failed, or another one has its address.
func isGone(node *topology.Member) bool { return node.Failed() || node.Address == "" }

// moveReplicas gives the replicas of a removed primary to the primaries that have the fewest.
func (w *worker) moveReplicas(seen *topology.Cluster, node *topology.Member) (moved bool, err error) {
	counts := map[string]int{}
	for _, primary := range answering(seen) {
		if slots := seen.SlotsOf(primary.ID); primary.ID != node.ID && !slots.Empty() {
			counts[primary.ID] = len(seen.Replicas(primary.ID))
		}
	}
	for _, replica := range seen.Replicas(node.ID) {
		if !replica.Answers {
			continue
		}
		homes := slices.Sorted(maps.Keys(counts))
		if len(homes) == 0 {
			return false, fmt.Errorf("%s has replicas, and there is no other primary for them", node.Address)
		}
		home := slices.MinFunc(homes, func(a, b string) int { return counts[a] - counts[b] })
		if _, err := w.sendCommands(replica, []string{"CLUSTER", "REPLICATE", home}); err != nil {
			return false, err
		}
		counts[home]++
		moved = true
	}
	return moved, nil
}
