package engine

import (
	"fmt"
	"math"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// clusterAdminCommands are the subcommands of CLUSTER that change something. Package cluster implements them, with
// their error texts.
var clusterAdminCommands = []Command{
	{
		Name: "cluster|addslots", Arity: -3, Flags: Admin | Stale | NoAsyncLoading, Group: "cluster", Since: "3.0.0",
		Complexity: "O(N) in the number of slots", Syntax: "<slot> [<slot> ...]",
		Summary: "Assigns slots to this node", Run: inCluster(addSlots),
		Reply: "OK. If one slot is rejected, none is assigned.",
		Errors: []Failure{
			invalidSlot, {"ERR Slot <slot> is already busy", "a slot is already assigned"}, slotTwice,
		},
	},
	{
		Name: "cluster|addslotsrange", Arity: -4, Flags: Admin | Stale | NoAsyncLoading,
		Group: "cluster", Since: "7.0.0",
		Complexity: "O(N) in the number of slots", Syntax: "<start slot> <end slot> [<start slot> <end slot> ...]",
		Summary: "Assigns ranges of slots to this node", Run: inCluster(addSlotsRange),
		Reply: "OK. If one slot is rejected, none is assigned.",
		Errors: []Failure{
			invalidSlot, {"ERR Slot <slot> is already busy", "a slot is already assigned"}, slotTwice, rangeBackwards,
		},
	},
	{
		Name: "cluster|bumpepoch", Arity: 2, Flags: Admin | Stale | NoAsyncLoading, Group: "cluster", Since: "3.0.0",
		Complexity: "O(1)", Tips: []string{"nondeterministic_output"},
		Summary: "Gives this node a new configuration epoch, unless it has the greatest one", Run: inCluster(bumpEpoch),
		Reply: "BUMPED and the new epoch, or STILL and the current one if it is the greatest already.",
	},
	{
		Name: "cluster|delslots", Arity: -3, Flags: Admin | Stale | NoAsyncLoading, Group: "cluster", Since: "3.0.0",
		Complexity: "O(N) in the number of slots", Syntax: "<slot> [<slot> ...]",
		Summary: "Marks slots as unassigned, on this node only", Run: inCluster(delSlots),
		Reply: "OK. If one slot is rejected, none is changed.",
		Errors: []Failure{
			invalidSlot, {"ERR Slot <slot> is already unassigned", "a slot is not assigned"}, slotTwice,
		},
	},
	{
		Name: "cluster|delslotsrange", Arity: -4, Flags: Admin | Stale | NoAsyncLoading,
		Group: "cluster", Since: "7.0.0",
		Complexity: "O(N) in the number of slots", Syntax: "<start slot> <end slot> [<start slot> <end slot> ...]",
		Summary: "Marks ranges of slots as unassigned, on this node only", Run: inCluster((*Call).delSlotsRange),
		Reply: "OK. If one slot is rejected, none is changed.",
		Errors: []Failure{
			invalidSlot, {"ERR Slot <slot> is already unassigned", "a slot is not assigned"}, slotTwice, rangeBackwards,
		},
	},
	{
		Name: "cluster|failover", Arity: -2, Flags: Admin | Stale | NoAsyncLoading, Group: "cluster", Since: "3.0.0",
		Complexity: "O(1)", Syntax: "[FORCE|TAKEOVER]",
		Summary: "Starts a manual failover, in which this replica replaces its primary", Run: inCluster(failover),
		Reply: "OK as soon as the failover starts. ROLE shows when it is complete.",
		Errors: []Failure{
			{"ERR You should send CLUSTER FAILOVER to a replica", "this node is a primary"},
			{"ERR Master is down or failed, please use CLUSTER FAILOVER FORCE",
				"the primary has failed or is not connected, and neither FORCE nor TAKEOVER is given"},
			{"ERR I'm a replica but my master is unknown to me", "this replica does not know its primary"},
			badWord, badForm,
		},
	},
	{
		Name: "cluster|flushslots", Arity: 2, Flags: Admin | Stale | NoAsyncLoading, Group: "cluster", Since: "3.0.0",
		Complexity: "O(1)", Summary: "Marks all slots of this node as unassigned", Run: inCluster(flushSlots),
		Reply: "OK.",
		Errors: []Failure{
			{"ERR DB must be empty to perform CLUSTER FLUSHSLOTS.", "this node has keys"},
		},
	},
	{
		Name: "cluster|forget", Arity: 3, Flags: Admin | Stale | NoAsyncLoading, Group: "cluster", Since: "3.0.0",
		Complexity: "O(1)", Syntax: "<node-id>",
		Summary: "Removes another node from this node's view of the cluster", Run: inCluster(forget),
		Reply: "OK. Gossip cannot add the node again for one minute.",
		Errors: []Failure{
			{"ERR Unknown node <node-id>", "no known node has this id"},
			{"ERR I tried hard but I can't forget myself...", "the id belongs to this node"},
			{"ERR Can't forget my master!", "the id belongs to the primary of this replica"},
		},
	},
	{
		Name: "cluster|meet", Arity: -4, Flags: Admin | Stale | NoAsyncLoading, Group: "cluster", Since: "3.0.0",
		Complexity: "O(1)", Syntax: "<ip> <port> [<bus-port>]",
		Summary: "Connects this node with another one, which joins their clusters", Run: inCluster((*Call).meet),
		Reply: "OK as soon as the handshake starts.",
		Errors: []Failure{
			{"ERR Invalid base port specified: <port>", "the port is not a number"},
			{"ERR Invalid bus port specified: <bus-port>", "the bus port is not a number"},
			{"ERR Invalid node address specified: <ip>:<port>",
				"the address is not an IP address, or a port (including the bus port) is not in the range from 1 to " +
					"65535"},
			badForm,
		},
	},
	{
		Name: "cluster|replicate", Arity: -3, Flags: Admin | Stale | NoAsyncLoading, Group: "cluster", Since: "3.0.0",
		Complexity: "O(1)", Syntax: "<node-id>",
		Summary: "Makes this node a replica of a primary, or with NO ONE an empty primary (Valkey)",
		Run:     inCluster(replicate),
		Reply:   "OK at once. The data is copied in the background.",
		Errors: []Failure{
			{"ERR Unknown node <node-id>", "no known node has this id"},
			{"ERR Can't replicate myself", "the id belongs to this node"},
			{"ERR I can only replicate a master, not a replica.", "the id belongs to a replica"},
			{"ERR To set a master the node must be empty and without assigned slots.",
				"this node is a primary with slots or keys"},
		},
	},
	{
		Name: "cluster|reset", Arity: -2, Flags: Admin | Stale | NoScript, Group: "cluster", Since: "3.0.0",
		Complexity: "O(N) in the number of nodes", Syntax: "[HARD|SOFT]",
		Summary: "Removes this node from the cluster and makes it an empty primary", Run: inCluster((*Call).resetCluster),
		Reply: "OK. HARD also gives the node a new id and sets its epochs to 0.",
		Errors: []Failure{
			{"ERR CLUSTER RESET can't be called with master nodes containing keys",
				"this node is a primary with keys"},
			badWord, badForm,
		},
	},
	{
		Name: "cluster|saveconfig", Arity: 2, Flags: Admin | Stale | NoAsyncLoading, Group: "cluster", Since: "3.0.0",
		Complexity: "O(1)",
		Summary:    "Saves the cluster configuration file of this node to disk", Run: inCluster((*Call).saveConfig),
		Reply: "OK once the file is on disk.",
		Errors: []Failure{
			{"ERR error saving the cluster node config: <reason>", "the file cannot be written"},
		},
	},
	{
		Name: "cluster|set-config-epoch", Arity: 3, Flags: Admin | Stale | NoAsyncLoading,
		Group: "cluster", Since: "3.0.0",
		Complexity: "O(1)", Syntax: "<epoch>",
		Summary: "Sets the configuration epoch of a new node", Run: inCluster(setConfigEpoch),
		Reply: "OK.",
		Errors: []Failure{
			{"ERR Invalid config epoch specified: <epoch>", "the epoch is negative"},
			{"ERR The user can assign a config epoch only when the node does not know any other node.",
				"this node knows other nodes"},
			{"ERR Node config epoch is already non-zero", "this node already has an epoch"},
			notInteger,
		},
	},
	{
		Name: "cluster|setslot", Arity: -4, Flags: Admin | Stale | NoAsyncLoading, Group: "cluster", Since: "3.0.0",
		Complexity: "O(1)", Syntax: "<slot> (IMPORTING <node-id>|MIGRATING <node-id>|STABLE|NODE <node-id>)",
		Summary: "Marks a slot as importing or migrating, removes this mark, or assigns the slot to a node",
		Run:     inCluster((*Call).setSlot),
		Reply:   "OK.",
		Errors: []Failure{
			{"ERR Please use SETSLOT only with masters.", "this node is a replica"}, invalidSlot,
			{"ERR I'm not the owner of hash slot <slot>", "MIGRATING: this node does not own the slot"},
			{"ERR I'm already the owner of hash slot <slot>", "IMPORTING: this node already owns the slot"},
			{"ERR I don't know about node <node-id>", "MIGRATING, IMPORTING: no known node has this id"},
			{"ERR Unknown node <node-id>", "NODE: no known node has this id"},
			{"ERR Target node is not a master", "the id belongs to a replica"},
			{"ERR Can't assign hashslot <slot> to a different node while I still hold keys for this hash slot.",
				"NODE: the id belongs to another node, but this node owns the slot and has keys in it"},
			{"ERR Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP",
				"the option after the slot is not one of these, or the number of arguments is wrong"},
		},
	},
}

// errInvalidSlot is the error for an invalid slot number.
const errInvalidSlot = "ERR Invalid or out of range slot"

func addSlots(c *Call, m *cluster.Machine) {
	if ranges, ok := c.slotArgs(); ok {
		c.done(m.AddSlots(c.Now, ranges))
	}
}

func delSlots(c *Call, m *cluster.Machine) {
	if ranges, ok := c.slotArgs(); ok {
		c.done(m.DelSlots(c.Now, ranges))
	}
}

// slotArgs parses slots as ranges of one slot, or replies with an error.
func (c coreCall) slotArgs() ([]slot.Range, bool) {
	ranges := make([]slot.Range, 0, len(c.Args)-2)
	for _, word := range c.Args[2:] {
		s, ok := slot.Parse(word)
		if !ok {
			c.Error(errInvalidSlot)
			return nil, false
		}
		ranges = append(ranges, slot.Range{From: s, To: s})
	}
	return ranges, true
}

func addSlotsRange(c *Call, m *cluster.Machine) {
	if ranges, ok := c.slotRangeArgs(); ok {
		c.done(m.AddSlots(c.Now, ranges))
	}
}

func (c coreCall) delSlotsRange(m *cluster.Machine) {
	if ranges, ok := c.slotRangeArgs(); ok {
		c.done(m.DelSlots(c.Now, ranges))
	}
}

// slotRangeArgs parses pairs of slots, or replies with an error. An invalid slot ends the list with an invalid range,
// because Redis checks the ranges before it first.
func (c coreCall) slotRangeArgs() ([]slot.Range, bool) {
	if len(c.Args)%2 == 1 {
		c.Error(ErrWrongArity(c.Cmd.Name))
		return nil, false
	}
	var ranges []slot.Range
	for i := 2; i < len(c.Args); i += 2 {
		from, fromOK := slot.Parse(c.Args[i])
		to, toOK := slot.Parse(c.Args[i+1])
		if !fromOK || !toOK {
			return append(ranges, slot.Range{From: slot.Count, To: slot.Count}), true
		}
		ranges = append(ranges, slot.Range{From: from, To: to})
	}
	return ranges, true
}

func flushSlots(c *Call, m *cluster.Machine) { c.done(m.FlushSlots(c.Now)) }

func bumpEpoch(c *Call, m *cluster.Machine) {
	epoch, bumped := m.BumpEpoch()
	word := "STILL "
	if bumped {
		word = "BUMPED "
	}
	c.Reply.Simple(word + strconv.FormatUint(epoch, 10))
}

func setConfigEpoch(c *Call, m *cluster.Machine) {
	if epoch, ok := c.IntArg(2); ok {
		c.done(m.SetConfigEpoch(c.Now, epoch))
	}
}

func (c coreCall) setSlot(m *cluster.Machine) {
	if err := m.CheckSetSlot(); err != nil {
		c.done(err)
		return
	}
	s, ok := slot.Parse(c.Args[2])
	if !ok {
		c.Error(errInvalidSlot)
		return
	}
	if move := c.moveOf(s); move != nil {
		c.Error(move.setSlotError())
		return
	}
	change, ok := c.slotChange(s)
	if !ok {
		c.Error("ERR Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP")
		return
	}
	if ShardSlots(c.Config) {
		c.changeSlotOnReplicas(m, change)
		return
	}
	err := change.carryOut(m, c.Now)
	if err == nil {
		c.propagateSetSlot()
	}
	c.done(err)
}

// busPortOffset is the distance of the default bus port from the client port.
const busPortOffset = 10000

func (c coreCall) meet(m *cluster.Machine) {
	if len(c.Args) > 5 {
		c.BadSubcommand()
		return
	}
	port, ok := resp.ParseInt(c.Args[3])
	if !ok {
		c.Error(fmt.Sprintf("ERR Invalid base port specified: %s", CString(c.Args[3], math.MaxInt)))
		return
	}
	if !isPort(port) && c.Differs(release.MeetPortError) {
		c.Error("ERR Port number is out of range")
		return
	}
	busPort := port + busPortOffset
	if len(c.Args) == 5 {
		if busPort, ok = resp.ParseInt(c.Args[4]); !ok {
			c.Error(fmt.Sprintf("ERR Invalid bus port specified: %s", CString(c.Args[4], math.MaxInt)))
			return
		}
	}
	if !isPort(busPort) && c.Differs(release.MeetPortError) {
		c.Error("ERR Cluster bus port number is out of range")
		return
	}
	c.done(m.Meet(c.Now, string(c.Args[2]), int(port), int(busPort)))
}

func isPort(n int64) bool { return n > 0 && n <= math.MaxUint16 }

func forget(c *Call, m *cluster.Machine) { c.done(m.Forget(c.Now, string(c.Args[2]))) }

func replicate(c *Call, m *cluster.Machine) {
	switch {
	case len(c.Args) == 3:
		c.done(m.Replicate(c.Now, string(c.Args[2])))
	case len(c.Args) == 4 && Is(c.Args[2], "NO") && Is(c.Args[3], "ONE"):
		m.ReplicateNoOne(c.Now)
		c.OK()
	default:
		c.Error(ErrWrongArity(c.Cmd.Name))
	}
}

func (c coreCall) resetCluster(m *cluster.Machine) {
	hard := false
	switch {
	case len(c.Args) > 3:
		c.BadSubcommand()
		return
	case len(c.Args) == 3 && Is(c.Args[2], "HARD"):
		hard = true
	case len(c.Args) == 3 && !Is(c.Args[2], "SOFT"):
		c.Error(ErrSyntax)
		return
	}
	c.done(m.Reset(c.Now, hard))
}

func failover(c *Call, m *cluster.Machine) {
	mode := cluster.FailoverAgreed
	switch {
	case len(c.Args) > 3:
		c.BadSubcommand()
		return
	case len(c.Args) == 3 && Is(c.Args[2], "FORCE"):
		mode = cluster.FailoverForce
	case len(c.Args) == 3 && Is(c.Args[2], "TAKEOVER"):
		mode = cluster.FailoverTakeover
	case len(c.Args) == 3:
		c.Error(ErrSyntax)
		return
	}
	c.done(m.Failover(c.Now, mode))
}

// saveConfig replies when nodes.conf is durable. In a transaction it cannot block, and need not: the node writes the
// file before it sends the replies. See CONF-4.
func (c coreCall) saveConfig(_ *cluster.Machine) {
	c.Host.SaveClusterConfig(c.Session)
	if c.InTransaction {
		c.OK()
		return
	}
	c.Block(0, nil)
}

// ConfigSaved replies to CLUSTER SAVECONFIG.
func (e core) ConfigSaved(s *Session, err error) {
	if !s.wait.blocked {
		return
	}
	if err != nil {
		s.lateReply().Error("ERR error saving the cluster node config: " + err.Error())
	} else {
		s.lateReply().Simple("OK")
	}
	e.Unblock(s)
}
