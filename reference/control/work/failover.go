package work

import (
	"fmt"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// takeoverTime is how long a planned failover may take. The nodes give up after 5 s.
const takeoverTime = 6 * time.Second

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
