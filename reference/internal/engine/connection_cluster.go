package engine

// clusterFlagCommands set the flags of a connection that affect routing.
var clusterFlagCommands = []Command{
	{
		Name: "asking", Arity: 1, Flags: Fast | Connection, Group: "cluster", Since: "3.0.0", Complexity: "O(1)",
		Summary: "Allows the next command to use a slot that this node imports, after an ASK redirection", Run: (*Call).asking,
		Reply: "OK.", Errors: []Failure{{errClusterDisabled, "the node runs with cluster-enabled no"}},
	},
	{
		Name: "readonly", Arity: 1, Flags: Loading | Stale | Fast | Connection, Group: "cluster",
		Since: "3.0.0", Complexity: "O(1)",
		Summary: "Allows this connection to read from a replica", Run: (*Call).readOnly,
		Reply:  "OK. It stays in effect until READWRITE.",
		Errors: []Failure{{errClusterDisabled, "the node runs with cluster-enabled no"}},
	},
	{
		Name: "readwrite", Arity: 1, Flags: Loading | Stale | Fast | Connection, Group: "cluster",
		Since: "3.0.0", Complexity: "O(1)",
		Summary: "Ends the effect of READONLY", Run: (*Call).readWrite,
		Reply: "OK.", Errors: []Failure{{errClusterDisabled, "the node runs with cluster-enabled no"}},
	},
}

func (c coreCall) asking() {
	c.flag(&c.Session.Asking, true)
}

func (c coreCall) readOnly() {
	c.flag(&c.Session.ReadOnly, true)
}

func (c coreCall) readWrite() {
	c.flag(&c.Session.ReadOnly, false)
}

// flag sets a session flag that exists only in cluster mode.
func (c coreCall) flag(flag *bool, value bool) {
	if c.Cluster == nil {
		c.Error(errClusterDisabled)
		return
	}
	*flag = value
	c.OK()
}
