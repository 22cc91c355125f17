package node

import (
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/command"
)

// Replicas get snapshots and the stream in parts, as fast as they read.

const (
	// snapshotAhead is how much of its snapshot is queued for a replica: enough to keep the connection busy.
	snapshotAhead = 512 << 10
	// snapshotSlack is by how much parts of a snapshot usually exceed their size.
	snapshotSlack = 32 << 10
	// streamAhead is how much of the stream is queued when the next part follows.
	streamAhead = 64 << 10
)

// feedReplicas queues the next part for each replica that has room for it.
func (n *Node) feedReplicas() {
	for _, s := range n.engine.Replicas() {
		switch {
		case n.feedAt(s) > n.now.Mono:
		case s.Replica.WantsStream():
			n.engine.FeedReplica(s, n.source.Offset())
			n.write(n.clients[s])
		default:
			n.sendSnapshot(s)
		}
	}
}

// sendSnapshot queues the next part of a snapshot for all replicas that share it.
func (n *Node) sendSnapshot(s *command.Session) {
	sharing := s.Replica.Sharing()
	if sharing == nil {
		sharing = []*command.Session{s}
	}
	for _, other := range sharing { // in used buffers, or the whole snapshot would become garbage
		other.Reply.Buf = n.spares.grow(other.Reply.Buf, setAsideBytes+snapshotSlack-len(other.Reply.Buf))
	}
	size := n.engine.SendSnapshot(s)
	for _, other := range sharing {
		n.queued(n.clients[other], size)
	}
}

// queued counts a part of a snapshot, to which the limit of a replica's buffer does not apply.
func (n *Node) queued(c *Conn, size int) {
	c.client.exemptBytes += size
	n.write(c)
}

// feedDeadline returns when feedReplicas has something to do (mono).
func (n *Node) feedDeadline() clock.Millis {
	first := command.Never
	for _, s := range n.engine.Replicas() {
		first = min(first, n.feedAt(s))
	}
	return first
}

// feedAt returns when a replica can get more (mono).
func (n *Node) feedAt(s *command.Session) clock.Millis {
	link := s.Replica
	switch {
	case link.WantsStream():
		if n.hasRoom(s, streamAhead) {
			return n.now.Mono
		}
	case link.WantsSnapshot():
		if !n.hasRoom(s, snapshotAhead) {
			return command.Never
		}
		for _, other := range link.Sharing() {
			if !n.hasRoom(other, snapshotAhead) {
				return command.Never
			}
		}
		return max(n.now.Mono, link.ChunkAt())
	}
	return command.Never
}

// hasRoom reports whether a replica has read most of what was queued for it.
func (n *Node) hasRoom(s *command.Session, ahead int) bool {
	c := n.clients[s]
	return c != nil && !c.client.closing && c.client.isLink && c.unwritten() < ahead
}
