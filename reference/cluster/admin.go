package cluster

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
)

// Commands about nodes (docs/protocol/topology.md). Ids are passed as the client wrote them, because error replies
// quote them.

// ReplyError is an error reply. Its text follows "ERR " and equals that of redis-server byte for byte.
type ReplyError string

func (e ReplyError) Error() string { return string(e) }

// Forget removes a node and blacklists it, so that gossip cannot add it again for BlacklistTTL. The other nodes are
// told to do the same (docs/protocol/bus.md, FORGOTTEN_NODE), so forgetting a node twice is not an error.
// See FORGET-1, FORGET-2.
func (m protocol) Forget(now clock.Instant, id string) error {
	m.now = now
	p := m.lookup(id)
	switch {
	case p == nil && len(id) == bus.NodeIDBytes && m.blacklist.has(bus.NodeID([]byte(id)), now.Mono):
		return nil
	case p == nil:
		return ReplyError("Unknown node " + id)
	case p == m.self:
		return ReplyError("I tried hard but I can't forget myself...")
	case p == m.self.Primary:
		return ReplyError("Can't forget my master!")
	}
	m.blacklist.add(p.ID, now.Mono+m.options.BlacklistTTL)
	m.forget(p)
	return nil
}

// forget removes a node and has the change saved.
func (m protocol) forget(p *Peer) {
	m.note(PeerForgotten, p, 0, "")
	m.removePeer(p)
	m.save(false)
	m.wantState = true
}

// Replicate makes us a replica of node id. See REPLICA-1, REPLICA-2, ADMIN-1.
func (m protocol) Replicate(now clock.Instant, id string) error {
	m.now = now
	p := m.lookup(id)
	switch {
	case p == nil:
		return ReplyError("Unknown node " + id)
	case p == m.self:
		return ReplyError("Can't replicate myself")
	case p.IsReplica():
		return ReplyError("I can only replicate a master, not a replica.")
	case m.self.IsPrimary() && (m.self.slotCount != 0 || m.data.Keys() != 0):
		return ReplyError("To set a master the node must be empty and without assigned slots.")
	}
	m.replicate(p)
	return nil
}

// ReplicateNoOne turns a replica into an empty primary with its own shard and no slots (Valkey 9). It does nothing on a
// primary. See REPLICA-5.
func (m protocol) ReplicateNoOne(now clock.Instant) {
	m.now = now
	if m.self.IsPrimary() {
		return
	}
	m.stopReplicating()
	m.emit(FlushAll{})
	m.migrating, m.importing = nil, nil
	m.election = election{scheduledAt: never}
	m.resetManual()
	m.setShardID(m.self, m.newID())
	m.changed()
	m.save(true)
	m.wantState = true
}

// Reset forgets all other nodes and all slots; a replica becomes an empty primary in a shard of its own. A hard reset
// also assigns a new id and sets the epochs to 0 (clusterReset). See RESET-1, RESET-2.
func (m protocol) Reset(now clock.Instant, hard bool) error {
	m.now = now
	if m.self.IsPrimary() && m.data.Keys() != 0 {
		return ReplyError("CLUSTER RESET can't be called with master nodes containing keys")
	}
	if m.self.IsReplica() {
		m.stopReplicating()
		m.emit(FlushAll{})
		m.self.ShardID = m.newID()
	}
	m.blacklist = nil
	m.election = election{scheduledAt: never}
	m.resetManual()
	for _, p := range slices.Clone(m.peers) {
		if p != m.self {
			m.removePeer(p)
		}
	}
	m.unbindAll(m.self)
	if hard {
		m.currentEpoch, m.lastVoteEpoch, m.self.ConfigEpoch = 0, 0, 0
		m.rename(m.self, m.newID())
		m.self.ShardID = m.newID()
	}
	m.changed()
	m.note(WasReset, nil, 0, "")
	m.save(true)
	m.wantState = true
	return nil
}

// CountFailureReports counts the primaries that report node id as failing. See SUSPECT-3.
func (m protocol) CountFailureReports(id string) (int, error) {
	p := m.lookup(id)
	if p == nil {
		return 0, ReplyError("Unknown node " + id)
	}
	return m.countReports(p), nil
}

// Replicas lists the replicas of primary id. See NODES-2.
func (m protocol) Replicas(id string) ([]*Peer, error) {
	p := m.lookup(id)
	switch {
	case p == nil:
		return nil, ReplyError("Unknown node " + id)
	case p.IsReplica():
		return nil, ReplyError("The specified node is not a master")
	}
	return p.Replicas, nil
}
