package check

import (
	"fmt"
	"slices"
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
	histories := []string{primary.info("master_replid"), primary.info("master_replid2")}
	return m.info("master_link_status") != "up" && primary.keys() < m.keys() &&
		!slices.Contains(histories, m.info("master_replid"))
}

// endangered returns the replicas with a last copy whose primary runs. They discard it as soon as they reach that one.
func (p *clusterView) endangered() []*member {
	return only(p.running(), func(m *member) bool {
		primary := p.byID[m.PrimaryID]
		return primary != nil && primary.answers() && p.hasLastCopy(m)
	})
}

// lastCopyStake says what has to be done before such a replica reaches its primary.
func lastCopyStake(m *member) string {
	return fmt.Sprintf("%s has %s, and its primary has fewer and other data, as after a restart. It discards them as "+
		"soon as it connects: first save them with BGSAVE and copy the file, or make it the primary with CLUSTER "+
		"FAILOVER TAKEOVER, which discards the primary's keys instead", m.Addr, count(int(m.keys()), "key"))
}

// keepers returns the replicas that may have the only keys of slots without an owner. A replica does not tell of which
// slots its keys are.
func (p *clusterView) keepers() []*member {
	return only(p.members, func(m *member) bool {
		isOrphan := !m.isPrimary() && p.shardOf(p.byID[m.PrimaryID]) == nil
		return p.hasLastCopy(m) || isOrphan && !m.answers()
	})
}
