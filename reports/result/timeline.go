package result

// Timeline is the traffic of a scenario, and the faults in it. All times are since the scenario's start. Pings and
// pongs that repeat their sender's last state are left out.
type Timeline struct {
	// Exchanges are the suite's requests and their replies, oldest first, without polling.
	Exchanges []Exchange `json:"exchanges,omitempty"`
	// Frames are bus frames, oldest first, as recorded by a proxy between the nodes or by a simulated node.
	Frames []Frame `json:"frames,omitempty"`
	// Faults are faults injected into nodes and links.
	Faults []Fault `json:"faults,omitempty"`
	// Dropped is the number of exchanges and frames that were left out because there were too many.
	Dropped int `json:"dropped,omitempty"`
}

// Frame is one decoded frame of the cluster bus.
type Frame struct {
	AtMillis int64 `json:"atMillis"`
	// From and To are names of nodes in the scenario.
	From string `json:"from"`
	To   string `json:"to"`
	// Type is the frame's type as in CLUSTER INFO: "ping", "auth-req".
	Type string `json:"type"`
	// Text sums up the content: "epoch 7, config epoch 3, 5461 slots".
	Text string `json:"text,omitempty"`
	// Lost means that a fault dropped it.
	Lost bool `json:"lost,omitempty"`
}

// Fault is a fault injected into a node or link: "kill", "pause", "cut".
type Fault struct {
	AtMillis int64 `json:"atMillis"`
	// Kind is kill, stop, restart, pause, resume or wipe for nodes, and cut, break, hold, lose, delay, tear or heal for
	// links. It is gate for a fault between a client library and the nodes.
	Kind string `json:"kind"`
	// Nodes are the nodes concerned; for links, both ends.
	Nodes []string `json:"nodes"`
	// Text describes it in the scenario's words.
	Text string `json:"text,omitempty"`
}
