package engine

import (
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/rdb"
	"github.com/clusterspec/clusterspec/reference/replication"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Full synchronization: a snapshot of all keys, then the stream from that moment on. The snapshot is written in chunks
// as fast as the replicas read (keyspace.Snapshot), so it never has to be in memory as a whole. What cannot be sent yet
// waits in a spool: keys that were written early because their slot changed, or the whole file if its length has to be
// sent first. Replicas that ask within repl-diskless-sync-delay share a snapshot. The stream is held back until a
// replica has loaded the snapshot.

// fullSync is a snapshot that is being sent to replicas.
type fullSync struct {
	replicas []*Session
	snapshot *snapshot
	writer   *spoolingWriter
	spool    replication.Spool
	mark     string // end-of-file mark, as the length is not known in advance; empty: the length is sent
	written  bool   // the snapshot is complete
	total    int    // number of keys

	pace pace
}

// spoolingWriter moves keys that are written early to a spool. Under writes to all slots, that is all keys at once.
type spoolingWriter struct {
	*rdb.Writer
	spool  replication.Spool
	inStep bool // the keys are being written in their turn, and will be sent at once
}

func (w *spoolingWriter) Key(key []byte, v keyspace.Value) {
	w.Writer.Key(key, v)
	if !w.inStep && w.Len() >= dumpChunkBytes {
		w.spool.Append(w.Lend())
	}
}

// askFullSync makes the session the link of a replica that waits for a snapshot. A client that only needs a part of the
// data set, or no stream, gets it immediately. See REPL-2, REPL-15.
func (c coreCall) askFullSync() {
	c.Source.Open(replication.NewID(c.Rand)) // before the replication id is sent, as the first replica changes it
	c.stats.fullSyncs++
	announced := &c.Session.following.announced
	if announced.SnapshotOnly || announced.Parts != allParts {
		c.announceFullSync(c.Session)
		c.saver.beside++
		file := c.snapshotFile(announced)
		if announced.Parts != allParts || c.marksEnd(announced) {
			mark := replication.NewID(c.Rand).String()
			c.Reply.Buf = fmt.Appendf(c.Reply.Buf, "$EOF:%s\r\n%s%s", mark, file, mark)
		} else {
			c.Reply.Buf = fmt.Appendf(c.Reply.Buf, "$%d\r\n%s", len(file), file)
		}
		if announced.SnapshotOnly {
			c.Close()
			return
		}
		c.becomeLink(true)
		return
	}
	c.becomeLink(true)
	c.Session.Replica.Online, c.Session.Replica.waits = false, max(c.Now.Mono, 1)
	c.startFullSyncs()
}

// announceFullSync sends the reply to PSYNC. SYNC has none.
func (e core) announceFullSync(s *Session) {
	if !s.following.announced.Silent {
		s.Reply.Simple(fmt.Sprintf("FULLRESYNC %s %d", e.Source.ID(), e.Source.Offset()))
	}
}

// marksEnd reports whether a snapshot for this replica ends with a mark. Otherwise, its length is sent first.
func (e *Engine) marksEnd(l *ReplicaLink) bool {
	return l.CapaEOF && e.Config.Bool("repl-diskless-sync")
}

// startFullSyncs starts a snapshot for the replicas that have waited long enough, and for those that can share it.
func (e *Engine) startFullSyncs() {
	for _, s := range e.replicas {
		if s.Replica.waits != 0 && e.Now.Mono >= e.fullSyncAt(s.Replica) {
			e.startFullSync(s)
		}
	}
}

// fullSyncDeadline returns when startFullSyncs has something to do (mono).
func (e *Engine) fullSyncDeadline() clock.Millis {
	first := Never
	for _, s := range e.replicas {
		if s.Replica.waits != 0 {
			first = min(first, e.fullSyncAt(s.Replica))
		}
	}
	return first
}

// fullSyncAt returns until when a replica waits for others with which it can share a snapshot.
func (e *Engine) fullSyncAt(l *ReplicaLink) clock.Millis {
	if !e.marksEnd(l) {
		return l.waits
	}
	waiting := 0
	for _, s := range e.replicas {
		waiting += CountTrue(s.Replica.waits != 0)
	}
	if enough := int(e.Config.Int("repl-diskless-sync-max-replicas")); enough > 0 && waiting >= enough {
		return l.waits
	}
	return l.waits + 1000*e.Config.Millis("repl-diskless-sync-delay")
}

// startFullSync starts a snapshot for a replica, and for all others that wait for the same one.
func (e *Engine) startFullSync(first *Session) {
	e.finishDropping()
	e.saver.beside++
	marked, reads := e.marksEnd(first.Replica), first.Replica.Reads
	w := &spoolingWriter{Writer: rdb.NewWriter(rdb.WriterOptions{Reader: reads}), spool: e.newSpool()}
	e.describeKeys(w.Writer)
	f := &fullSync{writer: w, spool: w.spool, snapshot: e.newSnapshot(w), total: e.Keys()}
	if marked {
		f.mark = replication.NewID(e.Rand).String()
	}
	for _, s := range e.replicas {
		link := s.Replica
		if link.waits == 0 || link.Reads != reads || e.marksEnd(link) != marked {
			continue
		}
		f.replicas = append(f.replicas, s)
		link.waits, link.full, link.next = 0, f, e.Source.Offset()+1
		e.announceFullSync(s)
		if marked {
			s.Reply.Buf = fmt.Appendf(s.Reply.Buf, "$EOF:%s\r\n", f.mark)
		}
		e.sends(s)
	}
	if !marked && len(e.saver.points) > 0 && !e.saver.saving() {
		e.saver.due = true // without repl-diskless-sync, a full synchronization also saves the data set, as in Redis
	}
	e.outgoing.selected = noDatabase
	e.keepStream()
	e.Host.Notice(fmt.Sprintf("Background RDB transfer started by pid %d", e.Process.ID))
}

func (e *Engine) newSpool() replication.Spool {
	if e.NewSpool == nil {
		return new(replication.MemorySpool)
	}
	return e.NewSpool()
}

// forget removes a replica, and ends its snapshot if no other replica needs it.
func (f *fullSync) forget(s *Session) {
	remove(&f.replicas, s)
	if len(f.replicas) == 0 {
		f.snapshot.Stop()
		f.spool.Reset()
	}
}

// wholeSnapshot returns the data set as an RDB file.
func (e *Engine) wholeSnapshot() []byte { return e.snapshotFile(&ReplicaLink{}) }

// snapshotFile returns the parts of the data set that a replica wants as an RDB file.
func (e *Engine) snapshotFile(wants *ReplicaLink) []byte {
	e.finishDropping()
	w := rdb.NewWriter(rdb.WriterOptions{Reader: wants.Reads})
	switch wants.Parts {
	case functionsOnly:
		e.writeLibraries(w)
	case allParts:
		e.describeKeys(w)
		for number := range e.each {
			if e.DB.Len() > 0 {
				w.Database(number, e.DB.Len(), e.DB.LenExpiring())
			}
			e.DB.Each(func(_ slot.Slot, key []byte, v keyspace.Value) bool {
				w.Key(key, v)
				return true
			})
		}
	}
	return w.Finish()
}

// describeKeys writes the beginning of a snapshot for a replica.
func (e core) describeKeys(w *rdb.Writer) {
	e.describeHistory(w)
	e.describeOpenSlots(w)
	e.describeImports(w)
	e.writeLibraries(w)
}

// WantsSnapshot reports whether a part of the snapshot is still to be written.
func (l *ReplicaLink) WantsSnapshot() bool {
	return l.full != nil && (!l.full.written || l.taken < l.full.spool.Len())
}

// Sharing returns the replicas that get the same data by SendSnapshot; nil: only this one.
func (l *ReplicaLink) Sharing() []*Session {
	if l.full == nil || l.full.written {
		return nil
	}
	return l.full.replicas
}

// ChunkAt returns when SendSnapshot has the next chunk (mono).
func (l *ReplicaLink) ChunkAt() clock.Millis {
	if l.full == nil || l.full.written {
		return 0
	}
	return l.full.pace.next()
}

// SendSnapshot writes the next chunk for a replica, and for those that share its snapshot, and returns its size. The
// node calls it until the snapshot is complete, whenever the replicas have read most of the data.
func (e *Engine) SendSnapshot(s *Session) int {
	f := s.Replica.full
	if f.written {
		return e.sendFile(s)
	}
	if f.pace.isEarly(e, f.total-f.snapshot.Left()) {
		return 0
	}
	if f.mark != "" && f.spool.Len() > 0 {
		return e.sendEarlyKeys(f)
	}
	chunk := f.step()
	if f.mark == "" {
		f.spool.Append(chunk)
		return 0
	}
	if f.written {
		// Redis's message; there is no pipe
		e.Host.Notice(fmt.Sprintf("Diskless rdb transfer, done reading from pipe, %d replicas still up.",
			len(f.replicas)))
	}
	for _, s := range f.replicas {
		s.Reply.Buf = append(s.Reply.Buf, chunk...)
	}
	return len(chunk)
}

// step writes the next chunk, which is valid until keys are written again.
func (f *fullSync) step() []byte {
	f.writer.inStep = true
	f.written = f.snapshot.Continue(func() bool {
		return f.writer.Len() >= dumpChunkBytes || f.pace.endsStep(f.total-f.snapshot.Left())
	})
	f.writer.inStep = false
	f.pace.keys = f.total - f.snapshot.Left()
	if !f.written {
		return f.writer.Lend()
	}
	last := append(f.writer.Finish(), f.mark...)
	f.writer = nil
	return last
}

// sendEarlyKeys writes the next part of the spool for all replicas, and empties it at its end.
func (e *Engine) sendEarlyKeys(f *fullSync) (size int) {
	for _, s := range f.replicas {
		size = e.sendSpooled(s)
	}
	if f.replicas[0].Replica.taken == f.spool.Len() {
		f.spool.Reset()
		for _, s := range f.replicas {
			s.Replica.taken = 0
		}
	}
	return size
}

// sendSpooled writes the next part of the spool for a replica, and returns its size. A replica that cannot get it is
// disconnected.
func (e *Engine) sendSpooled(s *Session) int {
	link, before := s.Replica, len(s.Reply.Buf)
	size := min(link.full.spool.Len()-link.taken, dumpChunkBytes)
	part := slices.Grow(s.Reply.Buf, size)[:before+size]
	if _, err := link.full.spool.ReadAt(part[before:], int64(link.taken)); err != nil {
		e.Host.Warn(fmt.Sprintf("Sending the snapshot to a replica: %v", err))
		e.disconnect(s)
		return 0
	}
	s.Reply.Buf = part
	link.taken += size
	return size
}

// sendFile writes the next part of a complete file, which begins with its length. The stream follows at once.
func (e *Engine) sendFile(s *Session) int {
	link, before := s.Replica, len(s.Reply.Buf)
	if link.taken == 0 {
		s.Reply.Buf = fmt.Appendf(s.Reply.Buf, "$%d\r\n", link.full.spool.Len())
	}
	e.sendSpooled(s)
	size := len(s.Reply.Buf) - before
	if !link.WantsSnapshot() {
		e.endFullSync(s)
	}
	return size
}

// endFullSync sends the stream that was held back.
func (e core) endFullSync(s *Session) {
	link := s.Replica
	link.full.forget(s)
	link.full, link.taken, link.Online = nil, 0, true
	e.FeedReplica(s, e.Source.Offset())
	e.sends(s)
}

// awaitsSnapshot reports whether the replica gets nothing yet, because its snapshot has not begun or is not complete.
func (l *ReplicaLink) awaitsSnapshot() bool {
	return l.waits != 0 || l.full != nil && l.full.mark == "" && !l.full.written
}

// KeepWaiting sends empty lines to the replicas whose snapshot has not begun, so that they do not give up.
func (e *Engine) KeepWaiting() {
	for _, s := range e.replicas {
		if s.Replica.awaitsSnapshot() {
			s.Reply.Buf = append(s.Reply.Buf, '\n')
			e.sends(s)
		}
	}
}

// restartFullSyncs disconnects the replicas in a full sync, after a command has deleted the keys of their snapshot.
func (e *Engine) restartFullSyncs() {
	for _, s := range append([]*Session(nil), e.replicas...) {
		if s.Replica.WantsSnapshot() {
			e.disconnect(s)
		}
	}
}
