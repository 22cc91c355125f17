package engine

import (
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// clusterCommands are the subcommands of CLUSTER that change nothing. cluster_topology.go has SLOTS and SHARDS,
// cluster_admin.go the subcommands that change something.
var clusterCommands = []Command{
	{
		Name: "cluster", Arity: -2, Group: "cluster", Since: "3.0.0",
		Complexity: "Depends on the subcommand", Summary: "Shows and manages the cluster",
		Errors: []Failure{
			{errClusterDisabled, "the node runs with cluster-enabled no"},
			{"ERR wrong number of arguments for 'cluster|<subcommand>' command",
				"there are too few or too many arguments"},
			{"ERR unknown subcommand '<word>'. Try CLUSTER HELP.", "the subcommand does not exist"},
			{errNoAuth, "a password is set and this connection has not authenticated"},
		},
	},
	{
		Name: "cluster|count-failure-reports", Arity: 3, Flags: Admin | Stale, Group: "cluster", Since: "3.0.0",
		Complexity: "O(N) in the number of reports", Tips: []string{"nondeterministic_output"}, Syntax: "<node-id>",
		Summary: "Counts the nodes that report a node as failing", Run: inCluster(countFailureReports),
		Reply:  "The number of reports, as an integer.",
		Errors: []Failure{{"ERR Unknown node <node-id>", "no known node has this id"}},
	},
	{
		Name: "cluster|countkeysinslot", Arity: 3, Flags: Stale, Group: "cluster", Since: "3.0.0",
		Complexity: "O(1)", Syntax: "<slot>", Summary: "Counts the keys in a slot",
		Run:   inCluster((*Call).countKeysInSlot),
		Reply: "The number of keys on this node, as an integer. Replicas count their copies.",
		Errors: []Failure{
			{"ERR Invalid slot", "the slot is not in the range from 0 to 16383"}, notInteger,
		},
	},
	{
		Name: "cluster|getkeysinslot", Arity: 4, Flags: Stale, Group: "cluster", Since: "3.0.0",
		Complexity: "O(N) in the number of keys returned",
		Tips:       []string{"nondeterministic_output"}, Syntax: "<slot> <count>",
		Summary: "Returns keys in a slot", Run: inCluster((*Call).getKeysInSlot),
		Reply: "An array of at most <count> keys, in any order.",
		Errors: []Failure{
			{"ERR Invalid slot or number of keys",
				"the slot is not in the range from 0 to 16383, or the count is negative"},
			notInteger,
		},
	},
	{
		Name: "cluster|help", Arity: 2, Flags: Loading | Stale, Group: "cluster", Since: "5.0.0",
		Complexity: "O(1)",
		Summary:    "Lists the subcommands", Run: inCluster(func(c *Call, _ *cluster.Machine) { Help(c) }),
		Reply: "An array of lines.",
	},
	{
		Name: "cluster|info", Arity: 2, Flags: Stale, Group: "cluster", Since: "3.0.0",
		Complexity: "O(1)", Tips: []string{"nondeterministic_output"},
		Summary: "Returns the state of the cluster, as seen by this node", Run: inCluster(clusterInfo),
		Reply: "A string with lines of the form field:value.",
	},
	{
		Name: "cluster|keyslot", Arity: 3, Flags: Stale, Group: "cluster", Since: "3.0.0",
		Complexity: "O(N) in the length of the key", Syntax: "<key>",
		Summary: "Returns the slot of a key", Run: inCluster(keySlot),
		Reply: "The slot, as an integer, whether or not this node serves it.",
	},
	{
		Name: "cluster|links", Arity: 2, Flags: Stale, Group: "cluster", Since: "7.0.0",
		Complexity: "O(N) in the number of nodes", Tips: []string{"nondeterministic_output"},
		Summary: "Lists the cluster bus links of this node", Run: inCluster((*Call).links),
		Reply: "An array with a map for each link: direction, node, create-time, events, send-buffer-allocated, " +
			"send-buffer-used.",
	},
	{
		Name: "cluster|myid", Arity: 2, Flags: Stale, Group: "cluster", Since: "3.0.0",
		Complexity: "O(1)", Summary: "Returns the id of this node", Run: inCluster(myID),
		Reply: "The id: 40 hexadecimal digits.",
	},
	{
		Name: "cluster|myshardid", Arity: 2, Flags: Stale, Group: "cluster", Since: "7.2.0",
		Complexity: "O(1)", Tips: []string{"nondeterministic_output"},
		Summary: "Returns the id of this node's shard", Run: inCluster(myShardID),
		Reply: "The id: 40 hexadecimal digits, the same for all nodes of a shard.",
	},
	{
		Name: "cluster|nodes", Arity: 2, Flags: Stale, Group: "cluster", Since: "3.0.0",
		Complexity: "O(N) in the number of nodes", Tips: []string{"nondeterministic_output"},
		Summary: "Lists all nodes that this node knows, one per line", Run: inCluster(clusterNodes),
		Reply: "A string with a line for each node: id, ip:port@bus-port[,hostname], flags, primary or -, last ping " +
			"sent, last pong received (Unix milliseconds), configuration epoch, link state, slots.",
	},
	{
		Name: "cluster|replicas", Arity: 3, Flags: Admin | Stale, Group: "cluster", Since: "5.0.0",
		Complexity: "O(N) in the number of replicas", Tips: []string{"nondeterministic_output"}, Syntax: "<node-id>",
		Summary: "Lists the replicas of a primary", Run: inCluster(replicas),
		Reply:  "An array with a line for each replica, as in CLUSTER NODES.",
		Errors: replicasErrors,
	},
	{
		Name: "cluster|shards", Arity: 2, Flags: Stale, Group: "cluster", Since: "7.0.0",
		Complexity: "O(N) in the number of nodes", Tips: []string{"nondeterministic_output"},
		Summary: "Lists the shards with their slots and nodes", Run: inCluster((*Call).shards),
		Reply: "An array with a map for each shard: slots (first and last of each range) and nodes (maps with id, " +
			"port, ip, endpoint, hostname, role, replication-offset, health).",
	},
	{
		Name: "cluster|slaves", Arity: 3, Flags: Admin | Stale, Group: "cluster", Since: "3.0.0",
		Complexity: "O(N) in the number of replicas", Tips: []string{"nondeterministic_output"}, Syntax: "<node-id>",
		Summary: "Lists the replicas of a primary; the old name of CLUSTER REPLICAS", Run: inCluster(replicas),
		Reply:  "The same as for CLUSTER REPLICAS.",
		Errors: replicasErrors,
	},
	{
		Name: "cluster|slots", Arity: 2, Flags: Stale, Group: "cluster", Since: "3.0.0",
		Complexity: "O(N) in the number of nodes", Tips: []string{"nondeterministic_output"},
		Summary: "Lists the ranges of slots with their nodes", Run: inCluster((*Call).slots),
		Reply: "An array with an array for each range: first slot, last slot, the primary, then its replicas. Each " +
			"node is an array of endpoint, port, id, and a map of its other addresses.",
	},
}

// replicasErrors are the errors of REPLICAS and SLAVES.
var replicasErrors = []Failure{
	{"ERR Unknown node <node-id>", "no known node has this id"},
	{"ERR The specified node is not a master", "the id belongs to a replica"},
}

// inCluster wraps a function that needs the cluster protocol, and replies with an error in standalone mode.
func inCluster(run func(*Call, *cluster.Machine)) func(*Call) {
	return func(c *Call) {
		if c.Cluster == nil {
			c.Error(errClusterDisabled)
			return
		}
		if c.drops && c.Cmd.Flags.Has(Admin) {
			c.finishDropping() // slots that were given up must be empty
		}
		run(c, c.Cluster)
	}
}

// done replies OK, or with the error.
func (c coreCall) done(err error) {
	if err != nil {
		c.Error("ERR " + err.Error())
		return
	}
	c.OK()
}

func countFailureReports(c *Call, m *cluster.Machine) {
	n, err := m.CountFailureReports(string(c.Args[2]))
	if err != nil {
		c.done(err)
		return
	}
	c.Reply.Int(int64(n))
}

func (c coreCall) countKeysInSlot(_ *cluster.Machine) {
	n, ok := c.IntArg(2)
	if !ok {
		return
	}
	if n < 0 || n >= slot.Count {
		c.Error("ERR Invalid slot")
		return
	}
	keys := c.DB.LenSlot(slot.Slot(n))
	if c.DB.Hidden(slot.Slot(n)) {
		keys = 0
	}
	c.Reply.Int(int64(keys))
}

func (c coreCall) getKeysInSlot(_ *cluster.Machine) {
	n, ok := c.IntArg(2)
	if !ok {
		return
	}
	limit, ok := c.IntArg(3)
	if !ok {
		return
	}
	if n < 0 || n >= slot.Count || limit < 0 {
		c.Error("ERR Invalid slot or number of keys")
		return
	}
	s := slot.Slot(n)
	if c.DB.Hidden(s) {
		limit = 0
	}
	keys := c.DB.AppendKeysInSlot(nil, s, int(min(limit, int64(c.DB.LenSlot(s)))))
	c.Reply.Array(len(keys))
	for _, key := range keys {
		c.Reply.Bulk(key)
	}
}

func keySlot(c *Call, _ *cluster.Machine) { c.Reply.Int(int64(c.SlotOf(c.Args[2]))) }

func myID(c *Call, m *cluster.Machine) { c.Reply.BulkString(m.Myself().ID.String()) }

func myShardID(c *Call, m *cluster.Machine) { c.Reply.BulkString(m.Myself().ShardID.String()) }

func clusterInfo(c *Call, m *cluster.Machine) {
	text := m.AppendInfo(nil)
	if c.Differs(release.ClusterMigration) {
		text = c.appendMigrationInfo(text)
	}
	c.Reply.Verbatim("txt", text)
}

func clusterNodes(c *Call, m *cluster.Machine) {
	c.Reply.Verbatim("txt", c.nodeLines(m))
}

func replicas(c *Call, m *cluster.Machine) {
	found, err := m.Replicas(string(c.Args[2]))
	if err != nil {
		c.done(err)
		return
	}
	c.Reply.Array(len(found))
	for _, p := range found {
		c.Reply.Bulk(m.AppendNodeAt(nil, p, c.clientView().ip(p), c.port(p)))
	}
}

// linkBytes returns the size of the send buffers of the cluster bus.
func (e core) linkBytes() (bytes int) {
	if e.Cluster == nil {
		return 0
	}
	for _, l := range e.Cluster.Links() {
		allocated, _ := e.Host.LinkBuffer(l.Link)
		bytes += allocated
	}
	return bytes
}

func (c coreCall) links(m *cluster.Machine) {
	all := m.Links()
	c.Reply.Array(len(all))
	for _, l := range all {
		direction, events := "to", "r"
		if l.Inbound {
			direction = "from"
		}
		allocated, used := c.Host.LinkBuffer(l.Link)
		if used > 0 {
			events = "rw"
		}
		c.Reply.Map(6)
		c.Reply.BulkString("direction")
		c.Reply.BulkString(direction)
		c.Reply.BulkString("node")
		c.Reply.BulkString(l.Peer.ID.String())
		c.Reply.BulkString("create-time")
		c.Reply.Int(int64(l.Created))
		c.Reply.BulkString("events")
		c.Reply.BulkString(events)
		c.Reply.BulkString("send-buffer-allocated")
		c.Reply.Int(int64(allocated))
		c.Reply.BulkString("send-buffer-used")
		c.Reply.Int(int64(used))
	}
}
