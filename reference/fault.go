package reference

import (
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/reference/command"
	"github.com/clusterspec/clusterspec/reference/node"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Error replies for Fault. Moved and Ask return those that name a node.
const (
	TryAgain    = "TRYAGAIN Multiple keys request during rehashing of slot"
	ClusterDown = "CLUSTERDOWN The cluster is down"
	Loading     = "LOADING Redis is loading the dataset in memory"
)

// Moved returns a MOVED error for the slot of a key.
func Moved(key string, to *Node) string { return redirect("MOVED", key, to) }

// Ask returns an ASK error for the slot of a key. While it is injected, the node that it names serves the slot after
// ASKING, with the keys of the node that has the fault. No key moves.
func Ask(key string, to *Node) string { return redirect("ASK", key, to) }

func redirect(word, key string, to *Node) string {
	return fmt.Sprintf("%s %d %s", word, slot.Of([]byte(key)), to.addr)
}

// Slot returns the hash slot of a key.
func Slot(key string) int { return int(slot.Of([]byte(key))) }

// Fault is an error reply that replaces the execution of matching requests.
type Fault struct {
	// Error is the reply without "-": Moved, Ask, TryAgain, ClusterDown, Loading, or any other.
	Error string
	// Command is a command name in any case ("get", "cluster|slots"); empty: all commands with keys.
	Command string
	// Key must be among the keys of the request; empty: any.
	Key string
	// Times limits the number of errors; 0: until Remove.
	Times int
}

// Injection is an active Fault.
type Injection struct {
	node  *Node
	rule  *command.Injection
	relay *relay // nil unless the error is ASK
}

// Inject makes the node reply to matching requests with an error, also after restarts. Requests from other nodes are
// not affected.
func (n *Node) Inject(f Fault) *Injection {
	i := &Injection{node: n, relay: n.relayFor(f.Error),
		rule: &command.Injection{Error: f.Error, Command: f.Command, Key: f.Key, Times: f.Times}}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.injections = append(n.injections, i.rule)
	n.onLoop(func(machine *node.Node) { machine.Inject(i.rule) })
	return i
}

// Hits returns the number of errors so far.
func (i *Injection) Hits() (hits int) {
	i.node.mu.Lock()
	defer i.node.mu.Unlock()
	if !i.node.onLoop(func(*node.Node) { hits = i.rule.Hits }) {
		hits = i.rule.Hits
	}
	return hits
}

// Remove ends the fault.
func (i *Injection) Remove() {
	if i.relay != nil {
		i.relay.stop()
	}
	i.node.mu.Lock()
	defer i.node.mu.Unlock()
	i.node.injections = slices.DeleteFunc(i.node.injections, func(r *command.Injection) bool { return r == i.rule })
	i.node.onLoop(func(machine *node.Node) { machine.Withdraw(i.rule) })
}

// onLoop calls f between two turns of the node. It returns false if the node is down. The caller holds n.mu.
func (n *Node) onLoop(f func(*node.Node)) bool { return n.server != nil && n.server.Do(f) }
