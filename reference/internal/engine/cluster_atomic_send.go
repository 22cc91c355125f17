package engine

import (
	"strconv"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/migration"
	"github.com/clusterspec/clusterspec/reference/rdb"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// The source's part of an atomic migration: a snapshot of the slots as commands, and all changes after it.

// slotCopy is a snapshot that is written as fast as the target reads.
type slotCopy struct {
	snapshot *keyspace.Snapshot
	writer   commandWriter
	since    clock.Millis // start (mono)
	paced    int          // keys whose delay is over
}

const (
	// copyAhead is how much unsent snapshot data may be queued: enough to keep the connection busy.
	copyAhead = 512 << 10
	// holdBytes is how much data may be unsent when writes are paused. It is sent within moments.
	holdBytes = 64 << 10
)

// beginCopy starts to send the slots and their changes.
func (e core) beginCopy(m *slotMove) {
	m.copying, m.followed = &slotCopy{since: e.Now.Mono}, true
	m.copying.writer.family = rdb.Valkey
	if m.Side == migration.Giver {
		m.copying.writer.family = rdb.Redis
	}
	m.copying.snapshot = e.databases[0].keys.SnapshotOf(&m.Slots, &m.copying.writer)
	if m.Side == migration.Giver {
		e.sendLibraries(m.second)
	}
	e.followLeaving()
}

// followLeaving updates the sets of slots whose changes are sent, and whose writes are paused.
func (e core) followLeaving() {
	v := &e.moves
	v.leaving.Clear()
	v.held.Clear()
	for _, m := range e.activeMoves() {
		if !m.followed {
			continue
		}
		v.leaving.Union(&m.Slots)
		if m.Held != 0 {
			v.held.Union(&m.Slots)
		}
	}
	v.follows, v.holds = !v.leaving.Empty(), !v.held.Empty()
}

// sendCopy queues the next part of the snapshot, if there is room.
func (e core) sendCopy(m *slotMove) {
	c := m.copying
	if c == nil || e.Now.Mono < e.copyDeadline(m) {
		return
	}
	delay := e.Config.Int("rdb-key-save-delay")
	m.Heard = e.Now.Wall // the target reads, so it is alive
	c.paced++
	// Keys that clients change are copied early. They are sent now, and their delays pass afterwards.
	complete := (delay <= 0 || c.paced > c.writer.keys) &&
		c.snapshot.Continue(func() bool { return c.writer.Len() >= dumpChunkBytes || delay > 0 })
	channel := m.copyChannel()
	channel.Reply.Buf = append(channel.Reply.Buf, c.writer.Take()...)
	e.sends(channel)
	if !complete {
		return
	}
	m.copying = nil
	e.applyEvent(m, migration.Copied)
	if m.main != nil {
		m.main.Reply.Buf = append(m.main.Reply.Buf, m.kept...)
		m.kept = nil
	}
}

// copyChannel returns the connection for the snapshot.
func (m *slotMove) copyChannel() *Session {
	if m.second != nil {
		return m.second
	}
	return m.main
}

// copyDeadline returns when the next part of the snapshot is due (mono). If the send buffer is full, writing to the
// connection triggers it instead. rdb-key-save-delay slows it down for tests, by microseconds per key.
func (e core) copyDeadline(m *slotMove) clock.Millis {
	switch {
	case m.copying == nil || e.host.Unwritten(m.copyChannel()) >= copyAhead:
		return Never
	case e.Config.Int("rdb-key-save-delay") > 0:
		return m.copying.since + clock.Millis(int64(m.copying.paced+1)*e.Config.Int("rdb-key-save-delay")/1000)
	}
	return e.Now.Mono
}

// followChange sends a change to the target of its slot. Commands without keys are not sent. See ATOMIC-5, ATOMIC-7.
func (e core) followChange(args [][]byte) {
	cmd, _ := table.lookup(args)
	if cmd == nil {
		return
	}
	var keys keyWalk
	keys.enter(cmd, args)
	key, ok := keys.next()
	if !ok {
		return
	}
	at := e.SlotOf(key)
	if !e.moves.leaving.Has(at) {
		return
	}
	m := e.moveOf(at)
	if m != nil && e.selected != 0 {
		e.failMove(m, "A key in another database than 0 was changed")
		return
	}
	limit := e.Config.OutputLimits().Replica.HardBytes
	switch {
	case m == nil || m.main == nil:
		return
	case m.copying != nil && m.second == nil:
		m.kept = resp.AppendCommand(m.kept, args...)
	default:
		before := len(m.main.Reply.Buf)
		m.main.Reply.Buf = resp.AppendCommand(m.main.Reply.Buf, args...)
		m.sent += int64(len(m.main.Reply.Buf) - before)
		e.sends(m.main)
	}
	if unread := int64(len(m.kept) + e.host.Unwritten(m.main)); limit > 0 && unread > limit {
		e.failMove(m, "The target has left too many changes unread (client-output-buffer-limit replica)")
	}
}

// holdIfReady pauses writes to the slots, once the target has asked for it and little is left to send.
func (e core) holdIfReady(m *slotMove) {
	if !m.asked || m.main == nil || e.host.Unwritten(m.main) > holdBytes {
		return
	}
	m.asked = false
	e.applyEvent(m, migration.Holding)
	e.followLeaving()
}

// stopSending ends the pause and the sending of changes. Paused clients are redirected.
func (e core) stopSending(m *slotMove) {
	if m.copying != nil {
		m.copying.snapshot.Stop()
		m.copying = nil
	}
	held := m.Held != 0
	e.followLeaving()
	if held {
		e.allKeysChanged()
		e.serveWaits()
		e.resumeParked()
	}
}

// commandWriter writes keys as commands that create them. It is a keyspace.Visitor.
type commandWriter struct {
	buf    []byte
	keys   int
	family rdb.Family
	words  [][]byte
	text   []byte
}

// Len is the length of what Take would return.
func (w *commandWriter) Len() int { return len(w.buf) }

// Take returns the data since the last Take, valid until more is written.
func (w *commandWriter) Take() []byte {
	taken := w.buf
	w.buf = w.buf[:0]
	return taken
}

// Names and options of commands.
var (
	wordRestore = []byte("RESTORE")
	wordAbsTTL  = []byte("ABSTTL")
)

// Key writes a string as SET and other values as RESTORE.
func (w *commandWriter) Key(key []byte, v keyspace.Value) {
	w.keys++
	var digits [20]byte
	at := strconv.AppendInt(digits[:0], int64(v.ExpireAt), 10)
	switch {
	case v.Kind != keyspace.String:
		w.text = rdb.AppendDumpFor(w.text[:0], v, w.family)
		w.buf = resp.AppendCommand(w.buf, wordRestore, key, at, w.text, wordAbsTTL)
	case v.ExpireAt != 0:
		w.buf = resp.AppendCommand(w.buf, WordSet, key, v.Str, WordPXAT, at)
	default:
		w.buf = resp.AppendCommand(w.buf, WordSet, key, v.Str)
	}
}

// adds are the commands that add elements.
var adds = map[keyspace.Type][]byte{
	keyspace.ListType: []byte("RPUSH"), keyspace.SetType: []byte("SADD"),
	keyspace.HashType: []byte("HSET"), keyspace.ZSetType: []byte("ZADD"),
}

// partElements is the number of elements per command for a large collection.
const partElements = 512

// Part writes elements of a large collection.
func (w *commandWriter) Part(r *keyspace.Reading, enough func() bool) (complete bool) {
	for r.Done < r.Len {
		w.words = append(w.words[:0], adds[r.Kind], r.Key)
		for n := 0; n < partElements && r.Done < r.Len; n++ {
			switch element := r.Next(); r.Kind {
			case keyspace.HashType:
				w.words = append(w.words, element.Text, element.Value)
			case keyspace.ZSetType:
				w.words = append(w.words, strconv.AppendFloat(nil, element.Score, 'g', -1, 64), element.Text)
			default:
				w.words = append(w.words, element.Text)
			}
		}
		w.buf = resp.AppendCommand(w.buf, w.words...)
		if enough() {
			break
		}
	}
	if r.Done < r.Len {
		return false
	}
	w.keys++
	if r.ExpireAt != 0 {
		w.buf = resp.AppendCommand(w.buf, WordPExpireAt, r.Key, strconv.AppendInt(nil, int64(r.ExpireAt), 10))
	}
	return true
}
