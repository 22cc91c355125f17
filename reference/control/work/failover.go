package work

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// takeoverTime is how long a failover may take. The nodes give up after 5 s.
const takeoverTime = 6 * time.Second

// failover makes a replica take over from its primary.
func (w *worker) failover() (done bool, err error) {
	if w.halted() {
		return false, nil
	}
	return w.takeOver(w.op.Node, w.op.ReplicaOf, w.op.Mode)
}

// takeOver sends CLUSTER FAILOVER and waits until the replica has replaced the former primary. A planned failover loses
// no write: the primary pauses clients until the replica has caught up.
func (w *worker) takeOver(id, former, mode string) (done bool, err error) {
	for asked := (time.Time{}); ; {
		seen, err := w.look()
		if err != nil {
			return false, err
		}
		node := seen.Node(id)
		if node == nil {
			return false, fmt.Errorf("the cluster no longer has a node %s", id)
		}
		pending := tookOver(seen, node, former)
		switch isLate := w.now.Sub(asked) > takeoverTime; {
		case pending == nil:
			return true, nil
		case node.IsPrimary() && isLate:
			return false, pending
		case asked.IsZero() && node.Primary != former && former != "" && !seen.SlotsOf(former).Empty():
			return false, needsUser{fmt.Errorf("%s has got another primary since the request", node.Address),
				"if it is to replace that one, ask for a new failover"}
		case asked.IsZero():
			if err := w.askToTakeOver(seen, node, mode); err != nil {
				return false, err
			}
			asked = w.now
		case isLate && mode == "":
			return false, needsUser{pending,
				"each try pauses the writes of its shard: check the logs of both nodes, then resume the operation"}
		case isLate:
			return false, pending
		}
		if err := w.wait(minRetryWait); err != nil {
			return false, err
		}
	}
}

func (w *worker) askToTakeOver(seen *topology.Cluster, replica *topology.Member, mode string) error {
	if err := rule.Electable(seen, replica); err != nil && mode != "takeover" {
		return err
	}
	if ofPrimary := seen.Views[replica.Primary]; ofPrimary != nil && mode == "" {
		if n := ofPrimary.Node(replica.ID); n == nil || n.Primary != replica.Primary { // it would ignore the request
			return fmt.Errorf("%s does not know yet that %s is its replica", seen.Name(replica.Primary), replica.Address)
		}
	}
	command := []string{"CLUSTER", "FAILOVER"}
	if mode != "" {
		command = append(command, strings.ToUpper(mode))
	}
	_, err := w.sendCommands(replica, command)
	return err
}

// tookOver returns an error unless a node is a primary, and all nodes give it the slots that it claims. A replica that
// has won without a new epoch claims them too, but is a replica again a moment later.
func tookOver(seen *topology.Cluster, node *topology.Member, former string) error {
	predecessor := seen.Node(former)
	switch {
	case !node.IsPrimary():
		return fmt.Errorf("%s has not taken over", node.Address)
	case !node.Answers:
		return errors.New(node.Trouble)
	case node.Slots != seen.SlotsOf(node.ID), predecessor != nil && !seen.SlotsOf(former).Empty():
		return fmt.Errorf("%s acts as a primary, but the others do not give it the slots of its shard", node.Address)
	}
	return agreed(seen, node.Slots)
}
