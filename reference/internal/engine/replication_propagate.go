package engine

import (
	"strconv"

	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// changes are the commands that one request propagates. Several are sent as a transaction, so that a replica never
// shows a part of them (propagatePendingCommands).
type changes struct {
	buf         []byte
	commands    int
	first, last int // databases of the first and the last command
}

// add appends a command, after a SELECT if its database differs from the previous one.
func (c *changes) add(database int, args [][]byte) {
	switch {
	case c.commands == 0:
		c.first = database
	case c.last != database:
		c.buf = appendSelect(c.buf, database)
	}
	c.last = database
	c.buf = resp.AppendCommand(c.buf, args...)
	c.commands++
}

// outgoing collects the changes of one request for replicas and the append-only file.
type outgoing struct {
	changes
	forFile   *changes        // changes for the append-only file; nil: the same
	selected  int             // selected database of the stream; noDatabase: SELECT has to come first
	apart     bool            // the commands are independent: no MULTI
	muted     bool            // changes are not propagated
	excluded  excludedTargets // from redis.set_repl
	relayed   bool            // the primary's stream is being applied, which is relayed unchanged
	isMessage bool            // the command is a message to replicas, not a change
	sent      int64           // total bytes sent to replicas
}

// excludedTargets has the targets that a script excludes from propagation (redis.set_repl).
type excludedTargets struct{ fromReplicas, fromFile bool }

// Commands in the stream.
var (
	streamMulti = resp.AppendCommandStrings(nil, "MULTI")
	streamExec  = resp.AppendCommandStrings(nil, "EXEC")
)

// noDatabase means that no database is selected.
const noDatabase = -1

// appendSelect appends a SELECT.
func appendSelect(dst []byte, database int) []byte {
	return resp.AppendCommandStrings(dst, "SELECT", strconv.Itoa(database))
}

// Propagate sends a command to replicas and the append-only file: at once, or with the other changes of the running
// request. See REPL-1, REPL-16.
func (e *Engine) Propagate(args ...[]byte) {
	e.propagate(args...)
	if e.depth == 0 {
		e.flushOutgoing()
	}
}

// propagateAfterSave is Propagate for a command that the append-only file gets in the next turn, after the nodes.conf
// of this one.
func (e *Engine) propagateAfterSave(args [][]byte) {
	e.file.nextTurn = resp.AppendCommand(e.file.nextTurn, args...)
	e.outgoing.excluded.fromFile = true
	e.Propagate(args...)
	e.outgoing.excluded.fromFile = false
}

// tellReplicas sends a command that changes nothing, such as PING or REPLCONF GETACK.
func (e *Engine) tellReplicas(args ...[]byte) {
	if e.follows() {
		e.outgoing.isMessage = true
		e.Propagate(args...)
	}
}

// follows reports whether there is a replication stream.
func (e *Engine) follows() bool { return e.Source != nil && e.Source.Active() }

// Propagates reports whether changes have to be propagated: to replicas, the append-only file, or the target of an
// atomic migration.
func (e *Engine) Propagates() bool { return e.follows() || e.file.recording || e.moves.follows }

// propagate adds a command to the changes of the running request.
func (e *Engine) propagate(args ...[]byte) {
	if e.moves.follows {
		e.followChange(args)
	}
	if !e.Propagates() || e.outgoing.relayed || e.outgoing.muted {
		return
	}
	o := &e.outgoing
	if o.excluded != (excludedTargets{}) && o.forFile == nil { // replicas and the file differ from here on
		o.forFile = new(changes)
		*o.forFile = o.changes
		o.forFile.buf = append([]byte(nil), o.buf...)
	}
	database := e.selected
	if o.isMessage && o.commands == 0 {
		database = o.selected // PING and the like need no SELECT
	}
	if o.forFile != nil && !o.excluded.fromFile {
		o.forFile.add(database, args)
	}
	if !o.excluded.fromReplicas {
		o.add(database, args)
	}
}

// flushOutgoing sends the changes of a finished request. See REPL-13.
func (e core) flushOutgoing() {
	o := &e.outgoing
	if o.commands == 0 && o.forFile == nil {
		return
	}
	forFile := &o.changes
	if o.forFile != nil {
		forFile, o.forFile = o.forFile, nil
	}
	if e.file.recording && !o.isMessage && forFile.commands > 0 {
		e.record(forFile, forFile.commands > 1 && !o.apart)
	}
	// a replica relays its primary's stream instead
	if o.commands > 0 && e.follows() && !e.replica {
		e.sendOutgoing(o.commands > 1 && !o.apart)
	}
	o.buf, o.commands, o.apart, o.isMessage = o.buf[:0], 0, false, false
}

// sendOutgoing writes the collected changes to the stream.
func (e core) sendOutgoing(together bool) {
	o := &e.outgoing
	before := e.Source.Offset()
	if head := e.appendHead(nil, o.selected != o.first, o.first, together); len(head) > 0 {
		e.send(head)
	}
	if o.selected != o.first {
		before += int64(len(appendSelect(nil, o.first))) // SELECT belongs to no slot
	}
	o.selected = o.last
	e.send(o.buf)
	if together {
		e.send(streamExec)
	}
	o.sent += int64(e.Source.Offset()-before) * int64(len(e.replicas))
}

// appendHead appends SELECT, if needed, and MULTI, in the order of the emulated release.
func (e *Engine) appendHead(dst []byte, choose bool, database int, together bool) []byte {
	late := e.Differs(release.SelectInMulti)
	if choose && !(together && late) {
		dst = appendSelect(dst, database)
	}
	if together {
		dst = append(dst, streamMulti...)
	}
	if choose && together && late {
		dst = appendSelect(dst, database)
	}
	return dst
}

// Arguments of propagated commands.
var (
	WordDel       = []byte("DEL")
	WordSet       = []byte("SET")
	WordPXAT      = []byte("PXAT")
	WordPExpireAt = []byte("PEXPIREAT")
	WordHDel      = []byte("HDEL")
)
