package cluster

import (
	"github.com/clusterspec/clusterspec/reference/bus"
)

// Changes of role.

// setAsPrimary marks a node, perhaps our own, as a primary (clusterSetNodeAsMaster).
func (m protocol) setAsPrimary(p *Peer) {
	if p.IsPrimary() {
		return
	}
	if p.Primary != nil {
		m.detach(p)
		if p != m.self {
			m.setFlags(p, bus.FlagMigrateTo, 0) // it replaces a primary that had replicas
		}
	}
	m.setFlags(p, bus.FlagPrimary, bus.FlagReplica)
	m.save(false)
	m.wantState = true
}

// replicate makes us a replica of p (clusterSetMaster), and tells all nodes. A running election is cancelled, as it was
// for another primary. See ELECT-16, ELECT-12, ELECT-13.
func (m protocol) replicate(p *Peer) {
	if m.self.IsPrimary() && !m.keepsOpenSlots(p) {
		m.migrating, m.importing = nil, nil
	}
	m.unbindAll(m.self)
	m.setFlags(m.self, bus.FlagReplica, bus.FlagPrimary|bus.FlagMigrateTo)
	m.attach(p, m.self)
	m.changedShard = m.changedShard || m.self.ShardID != p.ShardID
	m.setShardID(m.self, p.ShardID)
	m.election = election{scheduledAt: never}
	m.resetManual()
	m.note(BecameReplica, p, 0, "")
	m.follow()
	m.save(true)
	m.wantState = true
	m.broadcastPong(toAll)
}

// follow starts replication from our primary, or moves it to the primary's new address. If the address is unknown, the
// cron tries again.
func (m protocol) follow() {
	p := m.self.Primary
	m.replicating = p.HasAddress()
	if m.replicating {
		m.emit(Follow{p.ID, p.IP, m.ClientPort(p, m.options.TLSReplication), m.changedShard})
		m.changedShard = false
	}
}

// takeOver binds all slots of our primary to us (clusterFailoverReplaceYourMaster). Our configEpoch must be high enough
// already for other nodes to accept it. See WRITES-1.
func (m protocol) takeOver() {
	old := m.self.Primary
	m.stopReplicating()
	slots := *old.Slots
	for s := range slots.All() {
		m.bind(s, m.self)
	}
	m.election = election{scheduledAt: never}
	m.resetManual()
	m.note(BecamePrimary, nil, m.self.ConfigEpoch, "")
	m.updateState()
	m.save(true)
	m.broadcastPong(toAll)
}

// stopReplicating turns us into a primary without slots.
func (m protocol) stopReplicating() {
	m.setAsPrimary(m.self)
	m.replicating = false
	m.emit(Promoted{})
}
