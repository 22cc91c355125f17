package engine

import (
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/migration"
	"github.com/clusterspec/clusterspec/reference/replication"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// moveCommands are the commands for atomic migrations of Valkey 9, in which the source is asked and connects to the
// target.
var moveCommands = []Command{
	{
		Name: "cluster|migrateslots", Arity: -4, Flags: Admin | NoAsyncLoading | Stale,
		Group: "cluster", Since: "9.0.0",
		Complexity: "O(N) in the number of slots",
		Syntax:     "SLOTSRANGE <start slot> <end slot> [<start slot> <end slot> ...] NODE <node-id>",
		Summary:    "Moves slots of this node to another one atomically (Valkey)", Run: inCluster(migrateSlots),
		Reply: "OK as soon as the migration starts. CLUSTER GETSLOTMIGRATIONS shows how it ends.",
		Errors: []Failure{
			{"ERR Slot migration can only be used on primary nodes.", "this node is a replica"},
			{ErrSyntax, "SLOTSRANGE or NODE is missing"},
			{"ERR No slot ranges specified", "no slots follow SLOTSRANGE"},
			{"ERR No end slot for final slot range", "the last range has no end"},
			{"ERR Slots are not served by this node.", "another node owns the slots"},
			{"ERR Unknown node name: <node-id>", "no known node has this id"},
			{"ERR Target node can not be this node.", "the id belongs to this node"},
		},
	},
	{
		Name: "cluster|getslotmigrations", Arity: 2, Flags: Admin | NoAsyncLoading | Stale,
		Group: "cluster", Since: "9.0.0",
		Complexity: "O(N) in the number of migrations", Summary: "Lists atomic slot migrations, newest first (Valkey)",
		Run: inCluster(getSlotMigrations),
		Reply: "An array with a map for each migration: name, operation, slot_ranges, target_node, source_node, " +
			"create_time, last_update_time, last_ack_time, state, message, cow_size, remaining_repl_size.",
	},
	{
		Name: "cluster|cancelslotmigrations", Arity: 2, Flags: Admin | NoAsyncLoading | Stale,
		Group: "cluster", Since: "9.0.0",
		Complexity: "O(N) in the number of migrations",
		Summary:    "Cancels the atomic migrations that move slots away from this node (Valkey)",
		Run:        inCluster(cancelSlotMigrations),
		Reply:      "OK.",
		Errors:     []Failure{{"ERR No migrations ongoing", "no migration is in progress"}},
	},
	{
		Name: "cluster|syncslots", Arity: -3, Flags: Admin | NoAsyncLoading | Stale, Group: "cluster", Since: "8.4.0",
		Complexity: "O(N) in the number of slots",
		Syntax:     "<word> [<argument> ...]",
		Summary:    "Transfers slots between nodes during an atomic migration; for nodes only",
		Run:        inCluster(syncSlots),
		Reply:      "OK to ESTABLISH; no reply to the commands that follow on the same connection.",
		Errors: []Failure{{"ERR CLUSTER SYNCSLOTS <word> should only be used by slot migration clients",
			"the connection is not used for a migration"}},
	},
}

// errSeveralDatabases is the error of an atomic migration if databases other than 0 have keys: it would leave them.
const errSeveralDatabases = "ERR Slots cannot be migrated atomically with keys in several databases " +
	"(cluster-databases): use MIGRATE"

// usesDatabases reports whether databases other than 0 have keys.
func (e *Engine) usesDatabases() bool { return e.Keys() > e.databases[0].keys.Len() }

// cannotMove returns why no atomic migration can start, or an empty text.
func (e *Engine) cannotMove(m *cluster.Machine) string {
	importing, migrating := m.AnyOpen()
	switch {
	case m.Myself().IsReplica():
		return "ERR Slot migration can only be used on primary nodes."
	case e.usesDatabases():
		return errSeveralDatabases
	case importing:
		return "ERR Slots are being manually imported"
	case migrating:
		return "ERR Slots are being manually migrated"
	}
	return ""
}

func migrateSlots(c *Call, m *cluster.Machine) {
	if text := c.cannotMove(m); text != "" {
		c.Error(text)
		return
	}
	var moves []*slotMove
	var targets []*cluster.Peer
	var chosen slot.Set
	for i := 2; i < len(c.Args); {
		if !Is(CString(c.Args[i], len(c.Args[i])), "SLOTSRANGE") { // valkey-cli 9.1 appends a NUL
			c.Error(ErrSyntax)
			return
		}
		move := &slotMove{Move: migration.Move{Side: migration.Pusher, Name: replication.NewID(c.Rand).String(),
			Source: m.Myself().ID.String()}}
		next, text := readRanges(m, c.Args, i+1, move)
		if text == "" {
			text = c.maySend(m, move, &chosen)
		}
		if text != "" {
			c.Error(text)
			return
		}
		if next+1 >= len(c.Args) || !Is(c.Args[next], "NODE") {
			c.Error(ErrSyntax)
			return
		}
		target, text := targetOf(m, string(c.Args[next+1]))
		if text != "" {
			c.Error(text)
			return
		}
		move.Target = target.ID.String()
		moves, targets = append(moves, move), append(targets, target)
		i = next + 2
	}
	for i, move := range moves {
		c.addMove(move)
		move.main = c.callNode(move, targets[i], migration.Accepted, append(c.credentials(), c.establish(move))...)
	}
	c.OK()
}

// readRanges parses the slot ranges of a migration from the i-th argument on, and returns where they end. They must
// have one owner in the slot table, if there is one.
func readRanges(m *cluster.Machine, args [][]byte, i int, move *slotMove) (next int, refusal string) {
	var chosen slot.Set
	var owner *cluster.Peer
	for ; i < len(args); i += 2 {
		if _, ok := resp.ParseInt(args[i]); !ok {
			break
		}
		from, ok := slot.Parse(args[i])
		if !ok {
			return i, errInvalidSlot
		}
		if i+1 == len(args) {
			return i, "ERR No end slot for final slot range"
		}
		to, ok := slot.Parse(args[i+1])
		switch {
		case !ok:
			return i, errInvalidSlot
		case from > to:
			return i, fmt.Sprintf("ERR Start slot number %d is greater than end slot number %d.", from, to)
		}
		for n := int(from); n <= int(to); n++ {
			s := slot.Slot(n)
			if chosen.Has(s) {
				return i, fmt.Sprintf("ERR Slot range %d-%d overlaps with previous range %s.", from, to,
					rangesText(move.Ranges))
			}
			if m == nil {
				continue
			}
			switch p := m.Owner(s); {
			case p == nil:
				return i, fmt.Sprintf("ERR Slot %d has no node served.", s)
			case owner != nil && p != owner:
				return i, "ERR Requested slots span multiple shards"
			default:
				owner = p
			}
		}
		chosen.AddRange(from, to)
		move.Ranges = append(move.Ranges, slot.Range{From: from, To: to})
	}
	if len(move.Ranges) == 0 {
		return i, "ERR No slot ranges specified"
	}
	return i, ""
}

// maySend returns why slots cannot be migrated, or an empty text. chosen has the slots of the same request.
// See ATOMIC-2.
func (e *Engine) maySend(m *cluster.Machine, move *slotMove, chosen *slot.Set) string {
	for _, r := range move.Ranges {
		for n := int(r.From); n <= int(r.To); n++ {
			s := slot.Slot(n)
			switch {
			case !m.Owns(s):
				return "ERR Slots are not served by this node."
			case e.moveOf(s) != nil:
				return fmt.Sprintf("ERR I am already migrating slot %d.", s)
			case chosen.Has(s):
				return "ERR Slot ranges in migrations overlap"
			}
		}
		chosen.AddRange(r.From, r.To)
	}
	return ""
}

// targetOf finds the target node.
func targetOf(m *cluster.Machine, id string) (*cluster.Peer, string) {
	target := m.Lookup(id)
	switch {
	case len(id) != len(m.Myself().ID.String()):
		return nil, "ERR Invalid node name: " + id
	case target == nil:
		return nil, "ERR Unknown node name: " + id
	case target.IsMyself():
		return nil, "ERR Target node can not be this node."
	}
	return target, ""
}

// establish returns the first request to a target.
func (e *Engine) establish(m *slotMove) []string {
	words := []string{"CLUSTER", "SYNCSLOTS", "ESTABLISH", "SOURCE", m.Source, "NAME", m.Name, "SLOTSRANGE"}
	for _, r := range m.Ranges {
		words = append(words, fmt.Sprint(r.From), fmt.Sprint(r.To))
	}
	return words
}

func getSlotMigrations(c *Call, _ *cluster.Machine) {
	w := c.Reply
	var shown []*slotMove
	for _, m := range c.moves.all {
		if m.Side != migration.Giver && m.Side != migration.Puller {
			shown = append(shown, m)
		}
	}
	w.Array(len(shown))
	for _, m := range shown {
		fields := 12
		if m.Side == migration.Watcher {
			fields = 10
		}
		w.Map(fields)
		text := func(name, value string) { w.BulkString(name); w.BulkString(value) }
		number := func(name string, value int64) { w.BulkString(name); w.Int(value) }
		text("name", m.Name)
		if m.Side.Gives() {
			text("operation", "EXPORT")
		} else {
			text("operation", "IMPORT")
		}
		text("slot_ranges", rangesText(m.Ranges))
		if m.Side != migration.Watcher {
			text("target_node", m.Target)
			text("source_node", m.Source)
		}
		number("create_time", int64(m.Created)/1000)
		number("last_update_time", int64(m.Changed)/1000)
		number("last_ack_time", int64(m.Heard)/1000)
		text("state", string(m.State))
		text("message", m.Trouble)
		number("cow_size", 0) // no copy-on-write
		remaining := len(m.kept)
		if m.main != nil && m.Side.Gives() {
			remaining += c.host.Unwritten(m.main)
		}
		number("remaining_repl_size", int64(remaining))
	}
}

func cancelSlotMigrations(c *Call, _ *cluster.Machine) {
	cancelled := false
	for _, m := range c.activeMoves() {
		if m.Side == migration.Pusher {
			c.endMove(m, migration.Cancelled, "")
			cancelled = true
		}
	}
	if !cancelled {
		c.Error("ERR No migrations ongoing")
		return
	}
	c.OK()
}

// syncSlots handles the first request of another node, which starts a migration; later ones on the connection go to
// receiveMove. From our primary, it reports what the primary does.
func syncSlots(c *Call, m *cluster.Machine) {
	word := strings.ToUpper(string(c.Args[2]))
	switch {
	case word == "ESTABLISH":
		c.acceptEstablish(m)
	case word == "FINISH" && c.Session.Primary:
		c.finishWatched(m)
	case word == "CONF" && c.Session.Primary && len(c.Args) == 5 && Is(c.Args[3], "ASM-TASK"):
		c.WatchMove(string(c.Args[4]))
	case c.Session.Primary:
	case word == "CONF", word == "SYNC", word == "RDBCHANNEL":
		c.give(m, word)
	default:
		c.Error("ERR CLUSTER SYNCSLOTS " + word + " should only be used by slot migration clients")
	}
}

// acceptEstablish starts to receive slots, or to follow our primary's migration.
func (c *Call) acceptEstablish(m *cluster.Machine) {
	watches, table := c.Session.Primary, m
	move := &slotMove{Move: migration.Move{Side: migration.Receiver, Target: m.Myself().ID.String()}}
	if watches {
		move.Side, table = migration.Watcher, nil
	} else if text := c.cannotMove(m); text != "" {
		c.Error(text)
		return
	}
	for i := 3; i < len(c.Args); {
		switch {
		case Is(c.Args[i], "SOURCE") && i+1 < len(c.Args):
			move.Source = string(c.Args[i+1])
			i += 2
		case Is(c.Args[i], "NAME") && i+1 < len(c.Args):
			move.Name = string(c.Args[i+1])
			i += 2
		case Is(c.Args[i], "SLOTSRANGE") && len(move.Ranges) == 0:
			var text string
			if i, text = readRanges(table, c.Args, i+1, move); text != "" {
				c.Error(text)
				return
			}
		default:
			c.Error(ErrSyntax)
			return
		}
	}
	if _, ok := replication.ParseID(move.Name); !ok || len(move.Ranges) == 0 {
		c.Error(ErrSyntax)
		return
	}
	if !watches {
		if text := c.mayReceive(m, move); text != "" {
			c.Error(text)
			return
		}
	}
	c.OK()
	c.expectSlots(move)
	if !watches {
		move.main = c.Session
		c.Session.move = move
		c.Rewrite(c.Args...)
	}
}

// mayReceive returns why slots cannot be received, or an empty text.
func (e *Engine) mayReceive(m *cluster.Machine, move *slotMove) string {
	source := m.Lookup(move.Source)
	switch {
	case source == nil:
		return "ERR Target node does not know the source node"
	case source.IsMyself():
		return "ERR Source node is target node itself"
	case m.Owner(move.Ranges[0].From) != source:
		return "ERR Target node does not agree about current slot ownership"
	}
	for _, r := range move.Ranges {
		for n := int(r.From); n <= int(r.To); n++ {
			if e.moveOf(slot.Slot(n)) != nil {
				return "ERR Slot is already being imported on the target by a different migration"
			}
		}
	}
	return ""
}
