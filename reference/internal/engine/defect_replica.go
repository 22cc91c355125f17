package engine

import "github.com/clusterspec/clusterspec/reference/defect"

// takeHeldWrite reports whether a replica executes a write that was paused while it was a primary, and resets that.
func (e *Engine) takeHeldWrite(s *Session) bool {
	held := s.held
	s.held = false
	return held
}

// dropsWrite reports whether a defect applies min-replicas-to-write to a command from our primary.
func (e *Engine) dropsWrite(args [][]byte) bool {
	if !e.Defects.Has(defect.ReplicaNeedsReplicas) {
		return false
	}
	cmd, _ := e.names.lookup(args)
	return cmd != nil && cmd.Flags.Has(Write) && e.goodReplicas() < e.minReplicas.replicas
}

// wrongOffsets are the offsets of a session's replication that only defects use.
type wrongOffsets struct {
	lastPlainWrite int64 // after its last write outside of scripts and transactions
	askedAt        int64 // when it asked for a snapshot
	lostAt         int64 // where the stream that is held back for it stops; 0: nowhere
}

// loseHeldStream sends a replica the stream that was held back up to lostAt, and skips the rest.
func (e *Engine) loseHeldStream(s *Session) {
	link, lostAt := s.Replica, s.following.wrong.lostAt
	if lostAt == 0 {
		return
	}
	for link.next < lostAt {
		part := e.Source.At(link.next)
		part = part[:min(int64(len(part)), lostAt-link.next)]
		s.Reply.Buf = append(s.Reply.Buf, part...)
		link.next += int64(len(part))
	}
	link.next, s.following.wrong.lostAt = e.Source.Offset()+1, 0
}
