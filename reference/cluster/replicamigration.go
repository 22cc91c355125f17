package cluster

import (
	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
)

// Replica migration (docs/protocol/joining.md): a primary without replicas gets one from a primary that has several.

// orphanedFor is how long a primary must be without replicas before one migrates: during a failover it briefly has
// none.
const orphanedFor clock.Millis = 5000

// replicaCounts has the numbers of working replicas that decide about replica migration.
type replicaCounts struct {
	orphaned bool // some primary has lost all its replicas
	most     int  // the most that any primary has
	ours     int  // those of our primary
}

// count adds a node.
func (m protocol) count(c *replicaCounts, p *Peer) {
	if !p.IsPrimary() {
		return
	}
	working := p.workingReplicas()
	c.orphaned = c.orphaned || working == 0 && m.servesSlots(p) && m.wantsReplicas(p)
	if p.Failed() {
		return
	}
	c.most = max(c.most, working)
	if p == m.self.Primary {
		c.ours = working
	}
}

// wantsReplicas reports whether a primary should have replicas: it had one, or was added when other primaries had.
func (m protocol) wantsReplicas(p *Peer) bool {
	return !p.IsReplica() && !p.Failed() && p.Flags.Has(bus.FlagMigrateTo)
}

// servesSlots reports whether a replica of the node would have slots to take over.
func (m protocol) servesSlots(p *Peer) bool {
	return p.slotCount > 0
}

// migrateReplica makes us a replica of an orphaned primary if we are the one to move: the replica with the smallest id
// among those of the primaries with the most replicas, so that all nodes choose the same (clusterHandleSlaveMigration).
// See REPLICA-4, REPLICA-6.
func (m protocol) migrateReplica(c replicaCounts) {
	primary := m.self.Primary
	allowed := m.options.AllowReplicaMigration
	if !c.orphaned || c.most < 2 || c.ours != c.most || !allowed || !m.up {
		return
	}
	if primary == nil || primary.reliableReplicas() <= m.options.MigrationBarrier {
		return // no primary: we have just won an election
	}
	var target *Peer
	candidate := m.self
	for _, p := range m.peers {
		working := 0
		if p.IsPrimary() {
			working = p.workingReplicas()
		}
		m.watchOrphan(p, working)
		if target == nil && p.orphanedAt != never && m.servesSlots(p) {
			target = p
		}
		if working != c.most {
			continue
		}
		for _, r := range p.Replicas {
			if r.ID.Compare(candidate.ID) < 0 {
				candidate = r
			}
		}
	}
	if target != nil && candidate == m.self && m.now.Mono-target.orphanedAt > orphanedFor {
		m.note(OrphanAdopted, target, 0, "")
		m.replicate(target)
	}
}

// watchOrphan stores since when a primary has no working replica.
func (m protocol) watchOrphan(p *Peer, working int) {
	orphan := working == 0 && m.wantsReplicas(p)
	switch {
	case !orphan:
		p.orphanedAt = never
	case p.orphanedAt == never:
		p.orphanedAt = m.now.Mono
	}
}

// reliableReplicas counts the replicas that are not in PFAIL or FAIL.
func (p *Peer) reliableReplicas() int {
	n := 0
	for _, r := range p.Replicas {
		if !r.down() {
			n++
		}
	}
	return n
}
