package engine

import "github.com/clusterspec/clusterspec/reference/defect"

// clusterFlagCommands set the flags of a connection that affect routing.
var clusterFlagCommands = []Command{
	{
		Name: "asking", Arity: 1, Flags: Fast | Connection, Group: "cluster", Since: "3.0.0", Complexity: "O(1)",
		Summary: "Allows the next command to use a slot that this node imports, after an ASK redirection", Run: asking,
		Reply: "OK.", Errors: []Failure{{errClusterDisabled, "the node runs with cluster-enabled no"}},
	},
	{
		Name: "readonly", Arity: 1, Flags: Loading | Stale | Fast | Connection, Group: "cluster",
		Since: "3.0.0", Complexity: "O(1)",
		Summary: "Allows this connection to read from a replica", Run: readOnly,
		Reply:  "OK. It stays in effect until READWRITE.",
		Errors: []Failure{{errClusterDisabled, "the node runs with cluster-enabled no"}},
	},
	{
		Name: "readwrite", Arity: 1, Flags: Loading | Stale | Fast | Connection, Group: "cluster",
		Since: "3.0.0", Complexity: "O(1)",
		Summary: "Ends the effect of READONLY", Run: readWrite,
		Reply: "OK.", Errors: []Failure{{errClusterDisabled, "the node runs with cluster-enabled no"}},
	},
}

func asking(c *Call) {
	c.flag(&c.Session.Asking, true)
	c.sharedFlags.asking = c.Defects.Has(defect.AskingForAll)
}

func readOnly(c *Call) {
	c.flag(&c.Session.ReadOnly, true)
	c.sharedFlags.readOnly = c.Defects.Has(defect.ReadOnlyForAll)
}

func readWrite(c *Call) {
	c.flag(&c.Session.ReadOnly, c.Session.ReadOnly && c.Defects.Has(defect.ReadOnlySticks))
}

// flag sets a session flag that exists only in cluster mode.
func (c *Call) flag(flag *bool, value bool) {
	if c.Cluster == nil {
		c.Error(errClusterDisabled)
		return
	}
	*flag = value
	c.OK()
}
