package engine

import "github.com/clusterspec/clusterspec/reference/replication"

// The stream is stored once, in the backlog, which keeps what the slowest replica still needs. A replica only has the
// next part of it in its own buffer.

// feedBytes is the size of that part. It is smaller than the size at which the node puts a reply buffer aside.
const feedBytes = 128 << 10

// Follow starts to send the stream to s, whose Replica is set. After a full synchronization, the stream starts with
// SELECT.
func (e *Engine) Follow(s *Session, full bool) {
	remove(&e.replicas, s)
	e.replicas = append(e.replicas, s)
	s.Replica.source, s.Replica.next = e.Source, e.Source.Offset()+1
	if full {
		e.outgoing.selected = noDatabase
	}
}

// forgetReplica ends Follow.
func (e *Engine) forgetReplica(s *Session) {
	if s.Replica == nil {
		return
	}
	remove(&e.replicas, s)
	if f := s.Replica.full; f != nil {
		f.forget(s)
		if f.mark != "" && !f.written && len(f.replicas) == 0 {
			// Redis's message; there is no child process
			e.Host.Notice("Diskless rdb transfer, last replica dropped, killing fork child.")
		}
	}
	e.keepStream()
}

// send writes to the backlog and to all replicas.
func (e core) send(stream []byte) {
	before := e.Source.Offset()
	e.Source.Append(stream)
	if len(e.replicas) == 0 {
		return
	}
	for _, s := range e.replicas {
		link := s.Replica
		switch {
		case link.waits != 0 || link.full != nil: // it gets the stream after its snapshot
		case link.next == before+1 && len(s.Reply.Buf)+len(stream) <= feedBytes:
			s.Reply.Buf = append(s.Reply.Buf, stream...)
			link.next += int64(len(stream))
			e.sends(s)
		default:
			e.feed(s, e.Source.Offset())
			e.sends(s)
		}
	}
	e.keepStream()
}

// feed puts the next part of the stream, up to an offset, into the buffer of a replica.
func (e *Engine) feed(s *Session, until int64) {
	link := s.Replica
	for len(s.Reply.Buf) < feedBytes && link.next <= until {
		part := e.Source.At(link.next)
		if len(part) == 0 {
			break
		}
		part = part[:min(int64(len(part)), int64(feedBytes-len(s.Reply.Buf)), until+1-link.next)]
		s.Reply.Buf = append(s.Reply.Buf, part...)
		link.next += int64(len(part))
	}
}

// keepStream has the backlog keep what the slowest replica needs.
func (e *Engine) keepStream() {
	if e.Source == nil {
		return
	}
	from := int64(replication.NoReader)
	for _, s := range e.replicas {
		if s.Replica.waits == 0 {
			from = min(from, s.Replica.next)
		}
	}
	e.Source.KeepFrom(from)
}

// HeldBack returns the size of the stream that the replica still needs and that is not in its buffer.
func (l *ReplicaLink) HeldBack() int {
	if l.source == nil || l.waits != 0 {
		return 0
	}
	return max(int(l.source.Offset()+1-l.next), 0)
}

// WantsStream reports whether FeedReplica has something to do.
func (l *ReplicaLink) WantsStream() bool { return l.full == nil && l.HeldBack() > 0 }

// FeedReplica puts the next part of the stream, up to an offset, into the buffer of a replica, which has read most of
// the last one.
func (e *Engine) FeedReplica(s *Session, until int64) {
	e.feed(s, until)
	e.keepStream()
}

// bufferOf returns the size of a client's unread data.
func (e *Engine) bufferOf(s *Session) int {
	b := e.Host.Buffers(s)
	return b.Reply + b.BlockBytes
}
