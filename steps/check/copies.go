package check

import (
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// hasLastCopy reports whether a replica has keys that its primary lacks: that is unknown or down, or has fewer keys
// from another history, as after a restart without files.
func (p *clusterView) hasLastCopy(m *member) bool {
	if m.isPrimary() || m.keys() == 0 {
		return false
	}
	primary := p.byID[m.PrimaryID]
	if primary == nil || !primary.answers() {
		return true
	}
	return m.info("master_link_status") != "up" && (primary.keys() < m.keys() && !primary.continues(m) ||
		p.isForeign(m) && p.foreignStake(m) != "")
}

// continues reports whether a primary has all writes that a replica has. One that has restarted from a snapshot only
// shares the history up to that.
func (m *member) continues(r *member) bool {
	history := r.info("master_replid")
	return history == m.info("master_replid") ||
		history == m.info("master_replid2") && r.number("slave_repl_offset") < m.number("second_repl_offset")
}

// copiesOf returns the replicas that have keys of their shard.
func (p *clusterView) copiesOf(s *shard) []*member {
	return only(s.replicas, func(r *member) bool { return r.keys() > 0 && !p.isForeign(r) })
}

// origin returns the primary of another shard whose history a replica has, or nil. field is that of the other shard's
// nodes in INFO: their current history, or the one before their last failover.
func (p *clusterView) origin(r *member, field string) *member {
	history := r.info("master_replid")
	for _, m := range p.running() {
		primary := p.actingFor(m)
		if history != "" && m.info(field) == history && !m.isCutOff() && primary != nil && primary.isPrimary() &&
			primary.ID != r.PrimaryID {
			return primary
		}
	}
	return nil
}

// isForeign reports whether a replica has the keys of another shard, as it does until its first synchronization.
func (p *clusterView) isForeign(r *member) bool {
	primary := p.byID[r.PrimaryID]
	if !r.isCutOff() || r.keys() == 0 || p.shardOf(primary) == nil || primary.answers() && primary.continues(r) {
		return false
	}
	outside := p.keysOutside(r, primary)
	return 2*outside > r.keys() || p.origin(r, "master_replid") != nil ||
		p.origin(r, "master_replid2") != nil && (r.facts.keys == nil || outside > 0)
}

// keysOutside counts the keys of a replica in slots that its primary neither serves nor imports.
func (p *clusterView) keysOutside(r, primary *member) (sum int64) {
	if r.facts.keys == nil {
		return 0
	}
	for slot, keys := range r.facts.keys.foreign {
		if owner := p.owners[slot]; owner == nil || owner != primary && p.migratesTo(owner, slot) != primary {
			sum += keys
		}
	}
	if !p.isMoving(primary) || r.facts.keys.hidden == r.keys() {
		sum += r.facts.keys.hidden
	}
	return sum
}

// isBlank reports whether a replica has no keys, although its shard has some or it has never copied the shard.
func (p *clusterView) isBlank(r *member) bool {
	s := p.shardOf(p.byID[r.PrimaryID])
	if s == nil || !r.isCutOff() || r.keys() > 0 {
		return false
	}
	if s.primary.answers() {
		return s.primary.keys() > 0
	}
	return len(p.copiesOf(s)) > 0 || r.neverLinked() || p.origin(r, "master_replid") != nil ||
		p.origin(r, "master_replid2") != nil
}

// foreignStake is a further sentence about a replica with another shard's keys, unless that shard still has them.
func (p *clusterView) foreignStake(r *member) string {
	if slices.ContainsFunc(p.primaries(), func(m *member) bool { return m.continues(r) }) {
		return ""
	}
	return ". It discards these keys when it synchronizes, and may have their last copy: first save them with " +
		"BGSAVE and copy the file"
}

// endangered returns the replicas with a last copy whose primary runs. They discard it as soon as they reach that one.
func (p *clusterView) endangered() []*member {
	return only(p.running(), func(m *member) bool {
		primary := p.byID[m.PrimaryID]
		return primary != nil && primary.answers() && p.hasLastCopy(m)
	})
}

// lastCopyStake says what has to be done before such a replica reaches its primary.
func (p *clusterView) lastCopyStake(m *member) string {
	if p.isForeign(m) {
		return m.Addr + " has the keys of another shard" + p.foreignStake(m)
	}
	how := fmt.Sprintf("%s has %s, and its primary has fewer and other data, as after a restart. It discards them as "+
		"soon as it connects: first save them with BGSAVE and copy the file, or make it the primary with CLUSTER "+
		"FAILOVER TAKEOVER, which discards the primary's keys instead", m.Addr, count(int(m.keys()), "key"))
	if stake := p.promotionStake(m); stake != "" {
		how += "; " + stake
	}
	return how
}

// reunionStake says which keys are deleted once all running nodes reach each other, or "".
func (p *clusterView) reunionStake() string {
	if len(p.contests()) > 0 {
		return contestedStake
	}
	if endangered := p.endangered(); len(endangered) > 0 {
		return p.lastCopyStake(endangered[0])
	}
	return ""
}

// reconnect adds that to the advice to repair a link.
func (p *clusterView) reconnect(how string) string {
	if stake := p.reunionStake(); stake != "" {
		return how + ", but " + stake
	}
	return how
}

// filesMatter reports whether the files of a node that is down may have keys that no running node has. A primary
// without slots may have imported some, and a replica's primary may have restarted without its own.
func (p *clusterView) filesMatter(m *member) bool {
	primary := p.byID[m.PrimaryID]
	return primary == nil || primary.keys() == 0 || slices.Contains(p.owners[:], nil) ||
		primary.info("sync_full") == "0" && primary.info("sync_partial_ok") == "0"
}

// isMoving reports whether a slot is open from or to a primary.
func (p *clusterView) isMoving(m *member) bool {
	return len(m.Open) > 0 || m.answers() && m.facts.moves.atomic ||
		slices.ContainsFunc(p.members, func(other *member) bool { return slices.ContainsFunc(other.Open, isWith(m)) })
}

// moveStake says why the proposed moves must not take slots from a primary yet, or "". They may take each slot that is
// open or has keys elsewhere, and a primary that loses its last slot becomes a replica.
func (p *clusterView) moveStake(source *member) string {
	primaries := p.primaries()
	for slot, owner := range p.owners {
		if owner == source && !p.isOpen(slot) &&
			!slices.ContainsFunc(primaries, func(m *member) bool { return m.foreignKeys([]int{slot}) > 0 }) {
			return ""
		}
	}
	if source.facts.keys != nil && source.facts.keys.isEmpty() &&
		!slices.ContainsFunc(source.Open, func(open wire.OpenSlot) bool { return !open.Migrating }) {
		return ""
	}
	return source.Addr + " would lose its last slot, become a replica, and discard its keys in other slots. First " +
		"move those slots to it, or any other one, and check again"
}

// replicaStake says why the slots of some primaries must stay as they are for the sake of a replica, or "".
func (p *clusterView) replicaStake(primaries ...*member) string {
	for _, r := range p.endangered() {
		if slices.Contains(primaries, p.byID[r.PrimaryID]) {
			return p.lastCopyStake(r)
		}
	}
	return ""
}

// keepers returns the replicas that may have the only keys of slots without an owner. Not every server tells of which
// slots they are.
func (p *clusterView) keepers() []*member {
	return only(p.members, func(m *member) bool {
		isOrphan := !m.isPrimary() && p.shardOf(p.byID[m.PrimaryID]) == nil
		return p.hasLastCopy(m) || isOrphan && !m.answers()
	})
}
