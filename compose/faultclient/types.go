package faultclient

import "time"

// The kinds of Fault. Only with the first two is the request executed.
const (
	LostReply   = "lost-reply"
	LateReply   = "late-reply"
	LostRequest = "lost-request"
	Moved       = "moved"
	Ask         = "ask"
	TryAgain    = "tryagain"
	ClusterDown = "clusterdown"
	Loading     = "loading"
	ErrorReply  = "error"
)

// UntilHeal is the value of Fault.Times for every matching request.
const UntilHeal = -1

// Fault is something that happens to matching requests.
type Fault struct {
	Kind string
	// Nodes, Command and Key select requests. Without Command, those that libraries send for themselves are spared.
	Nodes        []string
	Command, Key string
	// Times is the number of requests that are hit; 0: one.
	Times int

	Delay time.Duration // for LateReply
	To    string        // for Moved and Ask: the node that the error names
	Error string        // for ErrorReply
}

// Injection is a Fault that was injected.
type Injection struct {
	ID    int      `json:"id"`
	Fault string   `json:"fault"`
	Nodes []string `json:"nodes,omitempty"` // none: all
	// Hits counts the requests that it has hit, and Active says whether it can hit more.
	Hits   int  `json:"hits"`
	Active bool `json:"active"`
}

// The roles of a Node.
const (
	Primary = "primary"
	Replica = "replica"
	Paused  = "paused"
	Down    = "down"
)

// Node is the state of a node.
type Node struct {
	Name string `json:"name"`
	// Address is one that the sender of the request can reach.
	Address   string `json:"address"`
	Role      string `json:"role"`
	ReplicaOf string `json:"replicaOf,omitempty"`
	Slots     int    `json:"slots"`
}

// Findings is what the traffic of all clients has shown.
type Findings struct {
	Connections      int `json:"connections"`
	Requests         int `json:"requests"`
	TopologyRequests int `json:"topologyRequests"`
	// WrongNode counts requests that were answered by MOVED. A few are normal after each change of the cluster.
	WrongNode Finding `json:"wrongNode"`
	// MissingAsking counts requests that followed ASK without ASKING.
	MissingAsking Finding `json:"missingAsking"`
	// RepeatedWrites counts writes that were executed again after their reply was lost or late.
	RepeatedWrites Finding `json:"repeatedWrites"`
	// Spinning counts the seconds in which a request was repeated without a pause.
	Spinning Finding `json:"spinning"`
}

// Finding is how often something has happened, with a description of the first time.
type Finding struct {
	Count int    `json:"count"`
	First string `json:"first,omitempty"`
}
