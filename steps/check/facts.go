// Package check examines whether a running cluster is healthy. It only reads.
//
//	collect.go   finds all nodes; seeds.go tells their own addresses from those that only lead to them
//	ask.go       queries one node; examine.go follows up on its answers. No other file uses the network
//	facts.go     the replies of the nodes
//	view.go      combines all replies into one view of the cluster
//	findings.go  the type of a finding, and the list of all rules
//	rules_*.go   the rules, one function each
//	copies.go    finds replicas with the last copy of keys, which no advice may destroy
//	silence.go   tells why a node does not answer
//	elections.go predicts which replica takes over; failovers.go chooses the one to propose
//	commands.go  writes the commands that findings propose
//	lose.go      predicts the loss of nodes
//	report.go    the report; text.go, metrics.go and page.go render it
//
// docs/check.md explains each finding under its id.
package check

import (
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// Facts are the answers of a cluster's nodes at one moment.
type Facts struct {
	Asked string // host:port of the first node
	At    time.Time
	Took  time.Duration
	Nodes []Node

	salt      string           // for the hashes that replace secrets
	password  bool             // the nodes were asked with one
	answers   map[string]*Node // by the address that was tried
	strangers []string         // given addresses of nodes that are not in this cluster
}

// Node has the answers of one node, or why it did not answer.
type Node struct {
	Addr    string // the address used
	ID      string
	Trouble string // why it did not answer; then the rest is empty
	Loading bool   // it is still loading its data

	RoundTrip time.Duration
	View      []wire.NodeLine   // its CLUSTER NODES
	State     map[string]string // its CLUSTER INFO
	Info      map[string]string // its INFO
	Options   map[string]string // its CONFIG GET *, with salted hashes instead of secrets
	Busy      []SlotLoad        // its busiest slots in CLUSTER SLOT-STATS
	Refused   map[string]string // refused commands with their errors
	// CertificateEnds is when the first certificate in the chain of its port expires; zero without TLS.
	CertificateEnds time.Time

	// Deprecated: Links is empty. View says which links are up; CLUSTER LINKS has a very long answer in large clusters.
	Links []Link

	ip       string  // of Addr; only known if the node has lost contact with another
	replaced bool    // another node answers at its address
	silence  silence // the kind of Trouble
	nameless bool    // it does not know its own address
	detour   string  // why it has only answered at an address that is not its announced one
	balanced bool    // that address also leads to other nodes; only known like ip
	installed
	rates rates
	keys  *slotKeys // nil: they were not counted
	moves moves
}

// installed is what applications need on a node besides keys: hashes of definitions by name; nil if unknown.
type installed struct{ libraries, users, modules, commands map[string]string }

// rates are per second, at the moment.
type rates struct{ commands, written float64 }

// slotKeys says where a node has keys outside the slots of its shard, in all databases together.
type slotKeys struct {
	foreign map[int]int64 // by slot
	hidden  int64         // in slots that the node does not name: Redis 8.4 and later count only in their own
}

// moves has the signs of slots that are being moved.
type moves struct {
	operations []string // of controllers, which move slots to this node
	atomic     bool     // an atomic migration runs
	calls      string   // how often MIGRATE was called; only known while a slot is open
	advancing  bool     // that has changed since an earlier check
}

// Link is a connection of the cluster bus.
//
// Deprecated: no Node has any.
type Link struct {
	To        bool // opened by this node
	Node      string
	Allocated int64 // bytes in the send buffer
}

// SlotLoad is the load of one slot.
type SlotLoad struct {
	Slot    int           `json:"slot"`
	Addr    string        `json:"node"`
	Keys    int64         `json:"keys"`
	CPU     time.Duration `json:"-"`
	Seconds float64       `json:"cpu_seconds"`
}
