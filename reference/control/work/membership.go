package work

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// takeoverTime is how long a planned failover may take. The nodes give up after 5 s.
const takeoverTime = 6 * time.Second

// addNode adds a node to the cluster with CLUSTER MEET, and makes it a replica if asked to.
func (w *worker) addNode() (done bool, err error) {
	seen, err := w.look()
	if err != nil || w.halted() {
		return false, err
	}
	host, port := splitAddress(w.op.Address)
	meet := []string{"CLUSTER", "MEET", host, port, w.op.Bus}
	node := seen.Node(w.op.Node)
	if node == nil || !node.Answers {
		if _, err := w.ask(w.op.Address, w.op.Address, []string{"PING"}); err != nil {
			return false, err
		}
		member := anyOther(seen, w.op.Node)
		if member == nil {
			return false, fmt.Errorf("no node of the cluster answers")
		}
		if _, err := w.sendCommands(member, meet); err != nil {
			return false, err
		}
		return false, fmt.Errorf(
			"the cluster does not know %s yet; a node that was removed can only join again after a minute",
			w.op.Address)
	}
	if err := w.introduce(seen, node.ID, meet); err != nil {
		return false, err
	}
	if w.op.ReplicaOf == "" {
		return true, w.copyFunctions(seen, node)
	}
	return w.replicate(seen, node, w.op.ReplicaOf)
}

// introduce sends CLUSTER MEET to the nodes that do not know the new one. Gossip would tell them too, except for those
// that were told to forget the node in the last minute.
func (w *worker) introduce(seen *topology.Cluster, id string, meet []string) error {
	err := checkKnownByAll(seen, id)
	if err == nil {
		return nil
	}
	for _, view := range seen.Views {
		if view.Node(id) == nil {
			if _, err := w.ask(view.Self, seen.Name(view.Self), meet); err != nil {
				return err
			}
		}
	}
	return err
}

// anyOther returns a node that answers and is not the given one.
func anyOther(seen *topology.Cluster, id string) *topology.Member {
	for i := range seen.Nodes {
		if seen.Nodes[i].Answers && seen.Nodes[i].ID != id {
			return &seen.Nodes[i]
		}
	}
	return nil
}

func checkKnownByAll(seen *topology.Cluster, id string) error {
	for _, view := range seen.Views {
		if view.Node(id) == nil {
			return fmt.Errorf("%s does not know %s yet", seen.Name(view.Self), seen.Name(id))
		}
	}
	return nil
}

// replicate makes a node a replica and waits until its link is up.
func (w *worker) replicate(seen *topology.Cluster, node *topology.Member, of string) (done bool, err error) {
	primary := seen.Node(of)
	if primary == nil {
		return false, fmt.Errorf("the cluster no longer has a node %s", of)
	}
	if primary.Primary != "" {
		of = primary.Primary // the given primary has failed over: use its successor
	}
	if node.Primary != of {
		if _, err := w.sendCommands(node, []string{"CLUSTER", "REPLICATE", of}); err != nil {
			return false, err
		}
		return false, fmt.Errorf("%s is not a replica yet", node.Address)
	}
	if !node.Stats.LinkUp {
		return false, fmt.Errorf("%s is still synchronizing with its primary", node.Address)
	}
	return true, nil
}

// copyFunctions copies the function libraries of the cluster to a new primary. Servers before Redis 7 have none.
func (w *worker) copyFunctions(seen *topology.Cluster, node *topology.Member) error {
	for _, primary := range answering(seen) {
		if primary.ID == node.ID {
			continue
		}
		dumped, err := w.ask(primary.ID, primary.Address, []string{"FUNCTION", "DUMP"})
		if err != nil || dumped[0].Err != "" || dumped[0].Text == "" {
			return err
		}
		_, err = w.sendCommands(node, []string{"FUNCTION", "RESTORE", dumped[0].Text, "REPLACE"})
		return err
	}
	return nil
}

// remove moves a node's slots away if asked to, gives its replicas to other primaries, and has all nodes forget it.
func (w *worker) remove() (done bool, err error) {
	if slots := w.op.Slots(); !slots.Without(w.op.Done).Empty() {
		if done, err := w.migrate(); !done || err != nil {
			return false, err
		}
	}
	seen, err := w.look()
	if err != nil || w.halted() {
		return false, err
	}
	node := seen.Node(w.op.Node)
	if node == nil {
		return true, nil
	}
	if slots := seen.SlotsOf(node.ID); !slots.Empty() && (node.Answers || w.op.Mode != journal.Lost) {
		return false, fmt.Errorf("%s still owns slots %s", seen.Name(node.ID), slots)
	}
	if left := node.Answers && len(seen.Views[node.ID].Nodes) == 1; !left {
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
	for _, view := range seen.Views {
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
	if !node.Answers {
		return true, nil
	}
	// From Valkey 8.1 on, a node whose link is gone reconnects by itself, so the removed node may have learned of the
	// others again before they forgot it.
	return w.resetNode(node)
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
	case strings.Contains(node.Trouble, "LOADING"):
		return false, w.waitFor(node.Address + " is loading its data and will leave the cluster afterwards")
	}
	return false, fmt.Errorf(
		"%s does not answer, but the other nodes do not report it as failed: start it again, so that it can leave the "+
			"cluster; if it is lost, cancel this operation and remove the node with ?lost=true", node.Address)
}

// isGone reports whether a node has failed, or another one has its address.
func isGone(node *topology.Member) bool { return node.Failed() || node.Address == "" }

// waitFor waits for something without a time limit, and records the reason.
func (w *worker) waitFor(reason string) error {
	if w.op.LastError != reason {
		if err := w.record(journal.Entry{Trouble: &journal.Trouble{Error: reason}}); err != nil {
			return err
		}
	}
	return w.wait(maxRetryWait)
}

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
		homes := sortedKeys(counts)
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

// failover makes a replica take over from its primary.
func (w *worker) failover() (done bool, err error) {
	if w.halted() {
		return false, nil
	}
	return w.takeOver(w.op.Node, w.op.Mode)
}

// takeOver sends CLUSTER FAILOVER and waits until the replica is a primary. A planned failover loses no write: the
// primary pauses clients until the replica has caught up.
func (w *worker) takeOver(id, mode string) (done bool, err error) {
	command := []string{"CLUSTER", "FAILOVER"}
	if mode != "" {
		command = append(command, strings.ToUpper(mode))
	}
	for asked := (time.Time{}); ; {
		seen, err := w.look()
		if err != nil {
			return false, err
		}
		node := seen.Node(id)
		switch {
		case node == nil:
			return false, fmt.Errorf("the cluster no longer has a node %s", id)
		case node.IsPrimary():
			return true, agreed(seen, seen.SlotsOf(id))
		case asked.IsZero():
			if err := electable(seen, node); err != nil && mode != "takeover" {
				return false, err
			}
			if _, err := w.sendCommands(node, command); err != nil {
				return false, err
			}
			asked = w.now
		case w.now.Sub(asked) > takeoverTime:
			return false, fmt.Errorf("%s has not taken over: check its connection to its primary", node.Address)
		}
		if err := w.wait(minRetryWait); err != nil {
			return false, err
		}
	}
}

// electable returns an error unless a majority of the primaries can vote for the replica. A primary votes on its own
// link to the replica, which it lacks for a moment after the replica has restarted. A replica that has lost an election
// starts no other for four node timeouts, while each further CLUSTER FAILOVER pauses the clients in vain.
func electable(seen *topology.Cluster, replica *topology.Member) error {
	voters, ready := 0, 0
	for _, primary := range seen.Nodes {
		if slots := seen.SlotsOf(primary.ID); slots.Empty() {
			continue
		}
		voters++
		if !primary.Answers {
			continue
		}
		if n := seen.Views[primary.ID].Node(replica.ID); n != nil && n.Connected && !n.IsPrimary() {
			ready++
		}
	}
	if ready <= voters/2 {
		return fmt.Errorf("%s needs the votes of a majority, but only %d of %d primaries reach it as a replica",
			replica.Address, ready, voters)
	}
	return nil
}
