package engine

import (
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// WAITAOF blocks until the client's writes are fsynced, here and on replicas. Local positions count bytes recorded for
// the append-only file since the start; those of replicas are replication offsets.

var waitaofCommands = []Command{
	{
		Name: "waitaof", Arity: 4, Flags: Blocking | Connection, Group: "generic", Since: "7.2.0", Complexity: "O(1)",
		Summary: "Waits until the writes of this connection are in the append-only files on disk, here and on enough " +
			"replicas",
		Tips: []string{"request_policy:all_shards", "response_policy:agg_min"}, Run: waitForFile,
	},
}

const errNoFileToWaitFor = "ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled."

// onDisk is how much was fsynced: a local position, and a replication offset.
type onDisk struct {
	recorded int64
	offset   int64
}

// reached returns the current positions, which are durable after the next fsync.
func (e *Engine) reached() onDisk {
	return onDisk{e.file.written + int64(len(e.file.buf)), e.Source.Offset()}
}

// noteOnDisk updates the fsynced positions.
func (e *Engine) noteOnDisk(now onDisk) {
	if now.recorded >= e.file.durable.recorded { // otherwise an older fsync has ended after a newer one
		e.file.durable = now
		e.endWaits()
	}
}

// OffsetOnDisk returns the fsynced replication offset, for the ACK of a replica; -1 without an append-only file.
func (e *Engine) OffsetOnDisk() int64 {
	f := &e.file
	switch {
	case f.phase == fileOff:
		return -1
	case f.phase == fileOn && !f.unsynced && !f.flushing && len(f.buf) == 0 && !e.Defects.Has(defect.SyncedIsForgotten):
		return e.Source.Offset() // everything since was not a change
	}
	return f.durable.offset
}

func waitForFile(c *Call) {
	local, ok := c.RangeArg(1, 0, 1, "")
	if !ok {
		return
	}
	replicas, ok := c.CountArg(2)
	if !ok {
		return
	}
	deadline, ok := c.TimeoutArg(3)
	if !ok {
		return
	}
	f := &c.Session.following
	switch {
	case c.replica:
		c.Error("ERR WAITAOF cannot be used with replica instances. Please also note that writes to replicas are " +
			"just local and are not propagated.")
		return
	case local > 0 && c.file.phase == fileOff:
		c.Error(errNoFileToWaitFor)
		return
	}
	f.wants, f.upTo, f.wantsLocal, f.upToLocal = int(replicas), f.written, local > 0, f.recorded
	if c.InTransaction || c.fileHasReached(f) {
		c.answerFileWait(c.Reply, c.Session)
		return
	}
	f.waiting, f.forFile = true, true
	if !c.pauses.stopWrites() {
		c.tellReplicas([]byte("REPLCONF"), []byte("GETACK"), []byte("*"))
	}
	c.Block(deadline, c.endWait)
}

// fileHasReached reports whether the conditions of a WAITAOF hold.
func (e *Engine) fileHasReached(f *replicationState) bool {
	return (!f.wantsLocal || e.isOnDisk(f)) && e.replicasWithFile(f.upTo) >= f.wants
}

// isOnDisk reports whether the session's writes are fsynced here.
func (e *Engine) isOnDisk(f *replicationState) bool {
	if e.Defects.Has(defect.OwnWritesSynced) {
		return e.file.phase == fileOn && e.file.written >= f.upToLocal
	}
	return e.file.phase == fileOn && e.file.durable.recorded >= f.upToLocal
}

// replicasWithFile counts the replicas that have fsynced up to offset.
func (e *Engine) replicasWithFile(offset int64) (n int) {
	for _, s := range e.replicas {
		if s.Replica.Online && s.Replica.FileOffset >= offset {
			n++
		}
	}
	return n
}

// answerFileWait writes the reply of WAITAOF.
func (e *Engine) answerFileWait(w *resp.Writer, s *Session) {
	w.Array(2)
	w.Int(int64(flag(e.isOnDisk(&s.following))))
	w.Int(int64(e.replicasWithFile(s.following.upTo)))
}
