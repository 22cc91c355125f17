package engine

import (
	"bytes"
	"fmt"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/migration"
	"github.com/clusterspec/clusterspec/reference/rdb"
	"github.com/clusterspec/clusterspec/reference/replication"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// pullCommands are the commands for atomic migrations of Redis 8.4, in which the target is asked and connects to the
// source.
var pullCommands = []Command{
	{
		Name: "cluster|migration", Arity: -4, Flags: Admin | Stale | NoAsyncLoading, Group: "cluster", Since: "8.4.0",
		Complexity: "O(N) in the number of slots",
		Syntax: "(IMPORT <start slot> <end slot> [<start slot> <end slot> ...]|STATUS (ID <id>|ALL)|CANCEL (ID " +
			"<id>|ALL))",
		Summary: "Imports slots from another node atomically, and shows or cancels such migrations (Redis)",
		Run:     inCluster(migrationOrder),
		Reply: "IMPORT: the id of the migration, which runs in the background. STATUS: an array with a map for each " +
			"migration: id, slots, source, dest, operation, state, last_error, retries, create_time, start_time, " +
			"end_time, write_pause_ms. CANCEL: the number of cancelled migrations.",
		Errors: []Failure{
			{"ERR unknown argument", "an option is not one of these"},
			{"ERR slot migration not allowed on replica.", "this node is a replica"},
			{"ERR this node is already the owner of the slot range", "this node already owns the slots"},
			{"ERR wrong number of arguments for 'cluster|migration' command",
				"the end of a range or an id is missing"},
			invalidSlot,
		},
	},
	{
		Name: "trimslots", Arity: -5, Flags: Write | Keyspace | Dangerous, Group: "server",
		Since: "8.4.0", Complexity: "O(N) in the number of keys in the slots",
		Summary: "Deletes the keys in slots that this node does not own; Redis primaries send it to their replicas",
		Run:     trimSlots,
	},
}

const (
	// ackPeriod is how often a target reports its offset, retryPeriod the time before a failed migration is retried.
	ackPeriod   = clock.Millis(10)
	retryPeriod = clock.Millis(1000) // as in Redis
	// applyBytes limits the changes that are applied per turn after the snapshot.
	applyBytes = 256 << 10
)

func migrationOrder(c *Call, m *cluster.Machine) {
	order, word := c.Args[2], c.Args[3]
	switch {
	case Is(order, "IMPORT"):
		c.importSlots(m)
	case !Is(order, "STATUS") && !Is(order, "CANCEL"), !Is(word, "ID") && !Is(word, "ALL"):
		c.Error("ERR unknown argument")
	case len(c.Args) != 4 && !Is(word, "ID"), len(c.Args) != 5 && Is(word, "ID"):
		c.Error(ErrWrongArity(c.Cmd.Name))
	case Is(order, "STATUS"):
		c.pullStatus()
	default:
		c.cancelPulls()
	}
}

// importSlots starts a migration to us.
func (c *Call) importSlots(m *cluster.Machine) {
	slots, text := readSlots(c.Args[3:], c.Cmd.Name)
	if text == "" {
		text = c.mayPull(m, slots)
	}
	switch {
	case text != "":
	case m.OwnerOf(slots).IsMyself():
		text = "ERR this node is already the owner of the slot range"
	case c.pulling() != nil:
		text = "ERR another ASM task is already in progress"
	}
	if text != "" {
		c.Error(text)
		return
	}
	c.moves.again = nil
	move := &slotMove{Move: migration.Move{Side: migration.Puller, Name: replication.NewID(c.Rand).String(),
		Target: m.Myself().ID.String()}}
	for r := range slots.Ranges() {
		move.Ranges = append(move.Ranges, r)
	}
	c.pull(move, m.OwnerOf(slots))
	c.Reply.BulkString(move.Name)
}

// readSlots parses pairs of slots, or returns an error.
func readSlots(words [][]byte, command string) (*slot.Set, string) {
	slots := new(slot.Set)
	if len(words) == 0 || len(words)%2 == 1 {
		return nil, ErrWrongArity(command)
	}
	for i := 0; i < len(words); i += 2 {
		from, fromOK := slot.Parse(words[i])
		to, toOK := slot.Parse(words[i+1])
		switch {
		case !fromOK || !toOK:
			return nil, errInvalidSlot
		case from > to:
			return nil, fmt.Sprintf("ERR start slot number %d is greater than end slot number %d", from, to)
		}
		for n := int(from); n <= int(to); n++ {
			if slots.Has(slot.Slot(n)) {
				return nil, fmt.Sprintf("ERR Slot %d specified multiple times", n)
			}
		}
		slots.AddRange(from, to)
	}
	return slots, ""
}

// mayPull returns why slots cannot be migrated, or an empty text. Both sides check it. See ATOMIC-2.
func (e *Engine) mayPull(m *cluster.Machine, slots *slot.Set) string {
	importing, migrating := m.AnyOpen()
	switch {
	case m.Myself().IsReplica():
		return "ERR slot migration not allowed on replica."
	case e.usesDatabases():
		return errSeveralDatabases
	case importing || migrating:
		return "ERR all slot states must be STABLE to start a slot migration task."
	}
	for s := range slots.All() {
		if move := e.moveOf(s); move != nil && !move.Side.Gives() {
			return "ERR overlapping import exists for slot range: " + rangesText(move.Ranges)
		}
		if m.Owner(s) == nil {
			return fmt.Sprintf("ERR slot has no owner: %d", s)
		}
	}
	if m.OwnerOf(slots) == nil {
		return "ERR slots belong to different source nodes"
	}
	return ""
}

// pulling returns the active migration of Redis, or nil.
func (e *Engine) pulling() *slotMove {
	for _, m := range e.activeMoves() {
		if m.Side == migration.Puller || m.Side == migration.Giver {
			return m
		}
	}
	return nil
}

// pull starts an attempt.
func (e *Engine) pull(m *slotMove, source *cluster.Peer) {
	m.Source, m.sent = source.ID.String(), 0
	e.addMove(m)
	e.beginReceiving(m)
	e.Propagate(m.stateCommand()...)
	sync := []string{"CLUSTER", "SYNCSLOTS", "SYNC", m.Name}
	for _, r := range m.Ranges {
		sync = append(sync, strconv.Itoa(int(r.From)), strconv.Itoa(int(r.To)))
	}
	m.main = e.callNode(m, source, migration.Accepted,
		append(e.internalCredentials(source), []string{"CLUSTER", "SYNCSLOTS", "CONF", "NODE-ID", m.Target}, sync)...)
}

// pullAgain retries a failed migration, from the current owner of the slots.
func (e *Engine) pullAgain() {
	m := e.moves.again
	if m == nil || e.Now.Mono < e.moves.againAt || e.pauses.stopWrites() {
		return
	}
	e.moves.again = nil
	owner := e.Cluster.OwnerOf(&m.Slots)
	if owner == nil || owner.IsMyself() || e.mayPull(e.Cluster, &m.Slots) != "" {
		m.State = migration.Canceled
		return
	}
	e.moves.all = without(e.moves.all, m)
	m.Retries++
	e.pull(m, owner)
}

// without returns a list without one migration.
func without(all []*slotMove, m *slotMove) (others []*slotMove) {
	for _, other := range all {
		if other != m {
			others = append(others, other)
		}
	}
	return others
}

// join opens the connection for the snapshot.
func (e *Engine) join(m *slotMove) {
	source := e.Cluster.Lookup(m.Source)
	if source == nil {
		e.failMove(m, "Source node was not found")
		return
	}
	m.second = e.callNode(m, source, migration.Joined,
		append(e.internalCredentials(source), []string{"CLUSTER", "SYNCSLOTS", "RDBCHANNEL", m.Name})...)
}

// applyKept applies changes after the snapshot.
func (e *Engine) applyKept(m *slotMove) {
	if m.State != "streaming-buffer" && m.State != "wait-stream-eof" {
		return
	}
	if m.second != nil { // the snapshot is complete
		m.second.move = nil
		e.disconnect(m.second)
		m.second = nil
	}
	done := 0
	for done < applyBytes && !m.State.Over() {
		n := e.handleCommand(m.main, m.links[m.main], m.kept[done:])
		if n == 0 {
			break
		}
		done += n
	}
	if m.State.Over() {
		return
	}
	m.sent += int64(done)
	m.kept = append(m.kept[:0], m.kept[done:]...)
	if done < applyBytes && m.State == "streaming-buffer" {
		e.applyEvent(m, migration.Applied)
		e.acknowledge(m)
	}
}

// acknowledge reports our offset in the changes.
func (e *Engine) acknowledge(m *slotMove) {
	if m.State == "wait-stream-eof" {
		e.sendCommand(m.main, "ACK", string(m.State), strconv.FormatInt(m.sent, 10))
	}
}

// pullStatus lists migrations, newest first.
func (c *Call) pullStatus() {
	var shown []*slotMove
	for _, m := range c.moves.all {
		if (m.Side == migration.Giver || m.Side == migration.Puller) &&
			(Is(c.Args[3], "ALL") || m.Name == string(c.Args[4])) {
			shown = append(shown, m)
		}
	}
	w := c.Reply
	w.Array(len(shown))
	for _, m := range shown {
		operation := "import"
		if m.Side.Gives() {
			operation = "migrate"
		}
		w.Map(12)
		for _, field := range [][2]string{
			{"id", m.Name}, {"slots", rangesText(m.Ranges)}, {"source", m.Source}, {"dest", m.Target},
			{"operation", operation}, {"state", string(m.State)}, {"last_error", m.Trouble},
		} {
			w.BulkString(field[0])
			w.BulkString(field[1])
		}
		end := m.Ended
		if end == 0 {
			end = -1
		}
		for _, field := range []struct {
			name  string
			value int64
		}{
			{"retries", int64(m.Retries)}, {"create_time", int64(m.Created)}, {"start_time", int64(m.Created)},
			{"end_time", int64(end)}, {"write_pause_ms", int64(m.Paused())},
		} {
			w.BulkString(field.name)
			w.Int(field.value)
		}
	}
}

// appendMigrationInfo appends the fields of CLUSTER INFO about atomic migrations. One that will be retried is active.
func (e *Engine) appendMigrationInfo(dst []byte) []byte {
	for _, field := range []struct {
		name  string
		value int
	}{
		{"active_tasks", flag(e.pulling() != nil) + flag(e.moves.again != nil)},
		{"active_trim_running", flag(e.drops)},
		{"active_trim_current_job_keys", e.trims.keys},
		{"active_trim_current_job_trimmed", e.trims.deleted},
		{"stats_active_trim_started", e.trims.started},
		{"stats_active_trim_completed", e.trims.started - flag(e.drops)},
		{"stats_active_trim_cancelled", 0},
	} {
		dst = fmt.Appendf(dst, "cluster_slot_migration_%s:%d\r\n", field.name, field.value)
	}
	return dst
}

func (c *Call) cancelPulls() {
	cancelled := 0
	cancel := func(m *slotMove) {
		if m != nil && (Is(c.Args[3], "ALL") || m.Name == string(c.Args[4])) {
			cancelled++
			c.endMove(m, migration.Canceled, "Cancelled due to user request")
			m.State = migration.Canceled
			c.moves.again = nil
		}
	}
	if m := c.pulling(); m != nil {
		cancel(m)
	} else {
		cancel(c.moves.again)
	}
	c.Reply.Int(int64(cancelled))
}

// trimSlots is TRIMSLOTS RANGES count start end ...
func trimSlots(c *Call) {
	if c.Cluster == nil {
		c.Error(errClusterDisabled)
		return
	}
	count, ok := c.IntArg(2)
	if !ok {
		return
	}
	if !Is(c.Args[1], "RANGES") || count != int64(len(c.Args)-3)/2 {
		c.Error(ErrSyntax)
		return
	}
	slots, text := readSlots(c.Args[3:], c.Cmd.Name)
	if text == "" && !c.Session.Primary {
		for s := range slots.All() {
			if c.Cluster.Owns(s) {
				text = fmt.Sprintf("ERR the slot %d is served by this node", s)
			}
		}
	}
	if text != "" {
		c.Error(text)
		return
	}
	c.DropSlots(slots)
	c.OK()
}

// give handles the first requests of a target: its identity and the slots it wants.
func (c *Call) give(m *cluster.Machine, word string) {
	switch {
	case word == "CONF" && len(c.Args) == 5 && Is(c.Args[3], "NODE-ID"):
		if m.Lookup(string(c.Args[4])) == nil {
			c.Error(fmt.Sprintf("ERR Node %s not found in cluster", CString(c.Args[4], len(c.Args[4]))))
			return
		}
		c.Session.peerID = string(c.Args[4])
		c.OK()
	case word == "SYNC" && len(c.Args) >= 6:
		c.giveSlots(m)
	case word == "RDBCHANNEL" && len(c.Args) == 4:
		move := c.pulling()
		if move == nil || move.Name != string(c.Args[3]) || move.State != "wait-rdbchannel" {
			c.Error("ERR No slot migration task in progress")
			return
		}
		move.second, c.Session.move = c.Session, move
		c.Reply.Simple("SLOTSSNAPSHOT")
		c.applyEvent(move, migration.Joined)
	default:
		c.Error(ErrSyntax)
	}
}

func (c *Call) giveSlots(m *cluster.Machine) {
	slots, text := readSlots(c.Args[4:], c.Cmd.Name)
	if text == "" {
		text = c.mayPull(m, slots)
	}
	switch {
	case text != "":
	case !m.OwnerOf(slots).IsMyself():
		text = "ERR This node is not the owner of the slots"
	case m.Lookup(c.Session.peerID) == nil || !m.Lookup(c.Session.peerID).IsPrimary():
		text = fmt.Sprintf("ERR Destination node %s is not a master", c.Session.peerID)
	case c.pulling() != nil:
		text = "ERR Another ASM task is already in progress"
	}
	if text != "" {
		c.Error(text)
		return
	}
	move := &slotMove{main: c.Session, Move: migration.Move{
		Side: migration.Giver, Name: string(c.Args[3]), Source: m.Myself().ID.String(), Target: c.Session.peerID,
	}}
	for r := range slots.Ranges() {
		move.Ranges = append(move.Ranges, r)
	}
	c.addMove(move)
	c.Session.move = move
	c.Reply.Simple("RDBCHANNELSYNCSLOTS")
}

// receiveAck handles ACK state offset. Writes are paused as soon as the target has little left to apply or, if writes
// are too fast for that, after nearTimeout.
func (e *Engine) receiveAck(m *slotMove, args [][]byte) {
	if len(args) != 5 || m.State != "send-stream" {
		return
	}
	offset, ok := resp.ParseInt(args[4])
	most := e.Config.Int("cluster-slot-migration-handoff-max-lag-bytes")
	if e.Now.Wall-m.Changed < nearTimeout {
		most = min(most, nearBytes)
	}
	if ok && m.sent-offset <= most {
		e.applyEvent(m, migration.Applied)
	}
}

// sendLibraries sends the function libraries, which all nodes of a cluster should have.
func (e *Engine) sendLibraries(to *Session) {
	if sources := e.libraries.sources(); len(sources) > 0 {
		to.Reply.Buf = resp.AppendCommand(to.Reply.Buf, []byte("FUNCTION"), wordRestore,
			rdb.AppendLibraries(nil, sources), []byte("REPLACE"))
	}
}

// stateCommand returns the command that tells our replicas the state of a migration of Redis.
func (m *slotMove) stateCommand() [][]byte {
	note := rdb.SlotImport{Name: m.Name, Source: m.Source, Target: m.Target, State: string(m.State), Ranges: m.Ranges}
	return append(bytes.Fields([]byte("CLUSTER SYNCSLOTS CONF ASM-TASK")), []byte(note.Text()))
}

// isInternal reports whether a client authenticates as a Redis node, with the secret of one. Such a client may only
// fetch slots.
func (e *Engine) isInternal(user, password []byte) bool {
	return e.Cluster != nil && string(user) == internalUser && e.Cluster.AcceptsSecret(password)
}
