package cluster

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/bus"
)

// The tables of nodes and replicas. All changes go through these functions.

// newID creates a random id: 40 hexadecimal digits. See ID-1.
func (m protocol) newID() bus.NodeID {
	const digits = "0123456789abcdef"
	var id bus.NodeID
	for i := range id {
		id[i] = digits[m.rand.IntN(len(digits))]
	}
	return id
}

func (m protocol) addPeer(p *Peer) {
	m.peers = append(m.peers, p)
	m.byID.add(p)
	m.changed()
}

// removePeer removes a node and all references to it: its slots have no owner and its replicas no known primary
// (clusterDelNode).
func (m protocol) removePeer(p *Peer) {
	m.migrating.removePeer(p)
	m.importing.removePeer(p)
	m.unbindAll(p)
	for _, other := range m.peers {
		other.removeReport(p)
	}
	for len(p.Replicas) > 0 {
		m.detach(p.Replicas[0])
	}
	m.detach(p)
	if m.manual.replica == p {
		m.resetManual()
	}
	m.hangUp(p.outbound)
	m.hangUp(p.inbound)
	m.byID.remove(p.ID)
	m.peers = slices.DeleteFunc(m.peers, func(q *Peer) bool { return q == p })
	m.changed()
}

// rename sets the real id of a node at the end of a handshake (clusterRenameNode).
func (m protocol) rename(p *Peer, id bus.NodeID) {
	m.byID.remove(p.ID)
	p.ID = id
	m.byID.add(p)
	m.changed()
}

func (m protocol) setFlags(p *Peer, set, clear bus.Flags) {
	flags := p.Flags&^clear | set
	switch p.Flags ^ flags {
	case 0:
	case bus.FlagPFail:
		m.lineChanged(p)
	default:
		m.changed()
	}
	p.Flags = flags
}

// attach makes r a replica of primary (clusterNodeAddSlave). A primary that had a replica may get others by replica
// migration.
func (m protocol) attach(primary, r *Peer) {
	m.detach(r)
	r.Primary = primary
	at, _ := slices.BinarySearchFunc(primary.Replicas, r, func(a, b *Peer) int { return a.ID.Compare(b.ID) })
	// sorted by id, so that all nodes list them in the same order
	primary.Replicas = slices.Insert(primary.Replicas, at, r)
	m.setFlags(primary, bus.FlagMigrateTo, 0)
	m.changed()
}

// detach removes r from the replicas of its primary, if it has one (clusterNodeRemoveSlave).
func (m protocol) detach(r *Peer) {
	primary := r.Primary
	if primary == nil {
		return
	}
	r.Primary = nil
	primary.Replicas = slices.DeleteFunc(primary.Replicas, func(q *Peer) bool { return q == r })
	if len(primary.Replicas) == 0 {
		m.setFlags(primary, 0, bus.FlagMigrateTo)
	}
	m.changed()
}

// setShardID sets the shard id of a node and its replicas: 7.2 does not load a nodes.conf in which they differ
// (updateShardId). It does not recurse, as two nodes can briefly be each other's replica. See SHARDS-2.
func (m protocol) setShardID(p *Peer, id bus.NodeID) {
	m.moveToShard(p, id)
	for _, r := range p.Replicas {
		if r == m.self && r.ShardID != id && p.IsReplica() {
			m.changedShard = true // our primary has joined another shard, and we will follow it there
		}
		m.moveToShard(r, id)
	}
}

func (m protocol) moveToShard(p *Peer, id bus.NodeID) {
	if p.ShardID != id {
		p.ShardID = id
		m.changed()
		m.save(p == m.self)
	}
}
