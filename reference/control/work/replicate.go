package work

import (
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// follow makes a member the replica of a primary.
func (w *worker) follow() (done bool, err error) {
	seen, err := w.look()
	if err != nil || w.halted() {
		return false, err
	}
	node := seen.Node(w.op.Node)
	if node == nil {
		return false, fmt.Errorf("the cluster no longer has a node %s", w.op.Node)
	}
	if linked, err := w.replicate(seen, node, w.op.ReplicaOf); !linked {
		return false, err
	}
	for _, follower := range seen.Replicas(node.ID) { // Redis leaves them replicas of a replica
		if follower.Answers && !node.IsPrimary() {
			_, err := w.replicate(seen, follower, node.Primary)
			return false, err
		}
	}
	for _, view := range seen.Views {
		if listed := view.Node(node.ID); listed != nil && listed.Primary != node.Primary {
			return false, fmt.Errorf("%s does not know the new primary of %s yet", seen.Name(view.Self), node.Address)
		}
	}
	return true, nil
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
	if of == node.ID {
		return true, w.warn("%s has replaced %s meanwhile", node.Address, primary.Address)
	}
	if current := seen.Node(of); node.Primary == of && node.Answers && !node.Stats.LinkUp && current != nil &&
		!current.Answers {
		if err := w.withdraw(seen, node); err != nil {
			return false, err
		}
	}
	if node.Primary != of && !rule.IsLoading(node) {
		if _, err := w.sendCommands(node, []string{"CLUSTER", "REPLICATE", of}); err != nil {
			return false, err
		}
		return false, fmt.Errorf("%s is not a replica yet", node.Address)
	}
	if !node.Stats.LinkUp || node.Primary != of {
		return false, w.synchronizing(seen, node)
	}
	return true, nil
}

// withdraw takes a new replica from a primary that has died before the first synchronization, so that it is not elected
// without the keys. It waits with the primary whose data it has, or with any.
func (w *worker) withdraw(seen *topology.Cluster, replica *topology.Member) error {
	own, err := w.copyOf(replica)
	if err != nil || replica.Has("nofailover") {
		return err
	}
	factor, err := w.option(replica, "cluster-replica-validity-factor", untold)
	if err != nil || !own.WasLinked && factor > 0 {
		return err // it does not stand for election
	}
	home := ""
	for _, primary := range answering(seen) {
		theirs, err := w.copyOf(primary)
		if err == nil && (theirs.History == own.History || home == "" && !own.WasLinked && !primary.Slots.Empty()) {
			home = primary.ID
		}
	}
	if home == "" {
		return nil // it has synchronized
	}
	if _, err := w.sendCommands(replica, []string{"CLUSTER", "REPLICATE", home}); err != nil {
		return err
	}
	return w.warn("%s went down before %s had copied it, so that replica was given to %s for the time being",
		seen.Name(replica.Primary), replica.Address, seen.Name(home))
}

func (w *worker) copyOf(node *topology.Member) (rule.Copy, error) {
	replies, err := w.sendCommands(node, []string{"INFO", "replication"})
	if err != nil {
		return rule.Copy{}, err
	}
	return rule.ParseCopy(replies[0].Text), nil
}

// synchronizing returns why a replica is not linked. A synchronization may take any time, unless it keeps failing.
func (w *worker) synchronizing(seen *topology.Cluster, replica *topology.Member) error {
	const mostTries = 5
	stalled := fmt.Errorf("%s is not synchronized with its primary: see its log", replica.Address)
	isBusy := rule.IsLoading(replica)
	if !isBusy {
		own, err := w.copyOf(replica)
		if err != nil {
			return err
		}
		isBusy = own.IsSyncing
	}
	if primary := seen.Node(replica.Primary); primary != nil && primary.Answers {
		replies, err := w.sendCommands(primary, []string{"INFO", "replication"}, []string{"INFO", "stats"})
		if err != nil {
			return err
		}
		var syncs int64
		_, count, _ := strings.Cut(replies[1].Text, "sync_full:")
		_, _ = fmt.Sscan(count, &syncs) // 0 if it is no number
		if _, known := w.fullSyncs[replica.ID]; !known {
			w.fullSyncs[replica.ID] = syncs
		}
		if syncs > w.fullSyncs[replica.ID]+mostTries {
			return fmt.Errorf("%s begins its synchronization again and again: see the log of %s", replica.Address,
				primary.Address)
		}
		isBusy = isBusy || strings.Contains(replies[0].Text, "state=wait_bgsave")
	}
	if !isBusy {
		return stalled
	}
	return waiting(replica.Address + " is synchronizing with its primary")
}
