package work

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// addNode adds a node to the cluster with CLUSTER MEET, and makes it a replica if asked to.
func (w *worker) addNode() (done bool, err error) {
	seen, err := w.look()
	if err != nil || w.halted() {
		return false, err
	}
	host, port := splitAddress(w.op.Address)
	meet := []string{"CLUSTER", "MEET", host, port, w.op.Bus}
	node := seen.Node(w.op.Node)
	if node != nil && rule.IsLoading(node) {
		return false, w.synchronizing(seen, node)
	}
	if node == nil || !node.Answers {
		if _, err := w.ask(w.op.Address, w.op.Address, []string{"PING"}); err != nil {
			return false, err
		}
		member := anyOther(seen, w.op.Node)
		if member == nil {
			return false, fmt.Errorf("no node of the cluster answers")
		}
		if err := w.copyFunctions(seen); err != nil {
			return false, err
		}
		if err := w.meet(member, meet); err != nil {
			return false, err
		}
		return false, fmt.Errorf(
			"the cluster does not know %s yet; a node that was removed can only join again after a minute",
			w.op.Address)
	}
	if err := w.introduce(seen, node.ID, meet); err != nil {
		return false, err
	}
	if w.op.ReplicaOf != "" {
		if linked, err := w.replicate(seen, node, w.op.ReplicaOf); !linked {
			return false, err
		}
	}
	err = w.joined(seen, node)
	return err == nil, err
}

// meet sends CLUSTER MEET, unless the node is in that handshake already.
func (w *worker) meet(node *topology.Member, meet []string) error {
	shaking, err := w.inHandshake(node, w.op.Address)
	if err == nil && !shaking {
		_, err = w.sendCommands(node, meet)
	}
	return err
}

// inHandshake reports whether a node is in a handshake with an address, which CLUSTER FORGET does not end.
func (w *worker) inHandshake(node *topology.Member, address string) (bool, error) {
	replies, err := w.sendCommands(node, []string{"CLUSTER", "NODES"})
	if err != nil {
		return false, err
	}
	host, port := splitAddress(address)
	for line := range strings.Lines(replies[0].Text) {
		if strings.Contains(line, "handshake") && strings.Contains(line, " "+host+":"+port+"@") {
			return true, nil
		}
	}
	return false, nil
}

// joined returns an error unless a new node knows all nodes and the owners of all slots, and serves like the others.
func (w *worker) joined(seen *topology.Cluster, node *topology.Member) error {
	for _, other := range answering(seen) {
		if err := known(seen, node, []*topology.Member{other}); err != nil {
			return err
		}
		if own := seen.Views[node.ID].Node(other.ID); !other.Slots.Without(own.Slots).Empty() {
			return fmt.Errorf("%s does not know the slots of %s yet", node.Address, other.Address)
		}
	}
	member := anyOther(seen, node.ID)
	if member == nil {
		return fmt.Errorf("no other node of the cluster answers")
	}
	others, err := w.serves(member)
	if err != nil || !others {
		return err
	}
	if ok, err := w.serves(node); !ok {
		return cmp.Or(err, fmt.Errorf("%s does not serve clients yet", node.Address))
	}
	return nil
}

// introduce sends CLUSTER MEET to the nodes that do not know the new one. Gossip would tell them too, except for those
// that were told to forget the node in the last minute.
func (w *worker) introduce(seen *topology.Cluster, id string, meet []string) error {
	for i := range seen.Nodes {
		if node := &seen.Nodes[i]; node.Answers && seen.Views[node.ID].Node(id) == nil {
			if err := w.meet(node, meet); err != nil {
				return err
			}
		}
	}
	return checkKnownByAll(seen, id)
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

// copyFunctions copies the function libraries of the cluster to a new primary, before it joins.
func (w *worker) copyFunctions(seen *topology.Cluster) error {
	primaries := answering(seen)
	if w.op.ReplicaOf != "" || len(primaries) == 0 {
		return nil
	}
	most := slices.MaxFunc(primaries,
		func(a, b *topology.Member) int { return cmp.Compare(a.Stats.Libraries, b.Stats.Libraries) })
	dumped, err := w.sendCommands(most, []string{"FUNCTION", "DUMP"})
	if errors.As(err, new(*refusal)) && most.Stats.Libraries == 0 {
		return nil // INFO says that there are none, as before Redis 7
	} else if err != nil || len(dumped[0].Text) <= emptyPayload {
		return err
	}
	_, err = w.sendCommands(&topology.Member{Node: topology.Node{ID: w.op.Address, Address: w.op.Address}},
		[]string{"FUNCTION", "RESTORE", dumped[0].Text, "REPLACE"})
	return err
}

// emptyPayload is the length of a FUNCTION DUMP without libraries: its version and checksum.
const emptyPayload = 10
