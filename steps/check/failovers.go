package check

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// rescue says how the keys of a shard are served again while its primary is down.
func (p *clusterView) rescue(s *shard) string {
	copies := p.copiesOf(s)
	silent := only(s.replicas, func(r *member) bool { return !r.answers() })
	var how string
	switch {
	case len(copies) > 0:
		how = p.forcedFailover(copies) + ". The primary and all other replicas then discard their data, so copy " +
			"their files before they return"
		if len(silent) > 0 {
			how += "; " + names(silent) + " may have newer data"
		}
		how += ". Restart the primary instead only if its files have its keys: one that returns empty or with an " +
			"old snapshot makes its replicas discard theirs"
	case len(silent) > 0:
		how = "restart it with its existing files. If these lack its keys, bring " + names(silent) +
			" back and fail over first: a primary that returns empty makes its replicas discard their keys"
	default:
		how = "restart it with its existing files: no replica has its keys"
	}
	for _, r := range only(s.replicas, p.isForeign) {
		how += ". Do not fail over to " + r.Addr + ", which has the keys of another shard" + p.foreignStake(r)
	}
	if s.primary.showsLife() {
		_, first := s.primary.facts.silence.explain()
		how = first + ". If it does not recover: " + how
	}
	return how
}

// forcedFailover names the failover to the most recent of some replicas, or leaves the choice to the reader.
func (p *clusterView) forcedFailover(copies []*member) string {
	command, caution := "CLUSTER FAILOVER FORCE", ""
	forgetful := only(p.running(), func(m *member) bool { // they cannot vote for a replica of an unknown primary
		primary := p.byID[copies[0].PrimaryID]
		return m.isPrimary() && m.SlotCount() > 0 && primary != nil && m.lineOf(primary) == nil
	})
	if p.voters()-len(forgetful) < p.quorum() {
		command = "CLUSTER FAILOVER TAKEOVER"
		caution = ". It needs no votes, so first make sure that the primaries are down and not only cut off"
	}
	var all []string
	for _, r := range copies {
		all = append(all, fmt.Sprintf("%s has %s%s", r.Addr, count(int(r.keys()), "key"), r.cutOffFor()))
	}
	best := mostRecent(copies)
	if best == nil {
		return "the offsets of the replicas cannot be compared, as after a restart: " + list(all) + ". Save each " +
			"with BGSAVE and copy the files, then send " + command + " to the one with the right data" + caution
	}
	if stake := p.promotionStake(best); stake != "" {
		return list(all) + ", but " + stake + ". Only then send it " + command + ", which gives up the writes that " +
			"it has not received" + caution
	}
	how := fmt.Sprintf("%s on %s keeps that replica's %s, and gives up the writes that it has not received%s", command,
		best.Addr, count(int(best.keys()), "key"), best.cutOffFor())
	if i := slices.Index(copies, best); len(copies) > 1 {
		how += "; " + list(slices.Delete(all, i, i+1))
	}
	return how + caution
}

// mostRecent returns the replica that has all writes of the others, or nil if that is not known of any.
func mostRecent(copies []*member) *member {
	recent := only(copies, func(r *member) bool {
		return !slices.ContainsFunc(copies, func(other *member) bool { return other != r && !r.covers(other) })
	})
	if len(recent) == 0 {
		return nil
	}
	return recent[max(0, slices.IndexFunc(recent, func(r *member) bool { return !r.isOverfull() }))]
}

// covers reports whether a replica is at least as recent as another. Offsets only count within one history, which a
// restart from an append-only file ends.
func (m *member) covers(other *member) bool {
	offset := other.number("slave_repl_offset")
	switch history := other.info("master_replid"); {
	case (m.neverLinked() || other.neverLinked()) && m.keys() < other.keys():
		return false
	case history == m.info("master_replid"):
		return m.number("slave_repl_offset") >= offset
	case history == m.info("master_replid2"):
		return m.number("second_repl_offset") > offset
	}
	// it still had its link when the other one started
	return other.neverLinked() && !m.neverLinked() &&
		m.number("master_link_down_since_seconds") < other.number("uptime_in_seconds")
}

// cutOffFor says how long a replica has been without its primary, in parentheses.
func (m *member) cutOffFor() string {
	if m.neverLinked() {
		return " (it has not synchronized since its start, so its data may be old)"
	}
	if seconds := m.number("master_link_down_since_seconds"); seconds > 0 {
		return fmt.Sprintf(" (its link has been down for %v)", time.Duration(seconds)*time.Second)
	}
	return ""
}

// isOverfull reports whether a replica, which ignores maxmemory, would evict keys as a primary.
func (m *member) isOverfull() bool {
	limit := m.number("maxmemory")
	return limit > 0 && m.evicts() && m.number("used_memory")-m.number("mem_not_counted_for_evict") > limit
}

// hasMoved reports whether a replica has got its primary while it ran, and has not synchronized since. Redis only shows
// that of a former primary.
func (m *member) hasMoved() bool {
	if m.neverLinked() {
		return m.number("sync_full") > 0 || m.number("total_net_repl_input_bytes") > 0
	}
	return m.isCutOff() && m.number("slave_repl_offset") == 1
}

// promotionStake says what has to be done before a replica can become a primary without deleting keys, or "".
func (p *clusterView) promotionStake(r *member) string {
	isFormerPrimary := func(m *member) bool {
		return m.neverLinked() && m.hasMoved() && m.info("master_replid") == r.info("master_replid")
	}
	if r.hasMoved() || r.isCutOff() && slices.ContainsFunc(p.running(), isFormerPrimary) {
		return r.Addr + " has not synchronized with this primary, and may only have the keys of a drained shard: " +
			"first make sure that it has the right ones"
	}
	if r.isOverfull() {
		return r.Addr + " would evict keys as a primary: first raise its maxmemory"
	}
	if primary := p.byID[r.PrimaryID]; primary != nil && r.lineOf(primary) != nil {
		line := r.lineOf(primary)
		for slot, owner := range p.owners {
			if owner != nil && owner != primary && line.Owns(slot) {
				return fmt.Sprintf("%s would also claim slot %d, whose keys %s would delete: first let the two "+
					"reach each other", r.Addr, slot, owner.Addr)
			}
		}
	}
	return ""
}

// shortcomings lists what a replica lacks to replace its running primary.
func (m *member) shortcomings(primary *member) (all []string) {
	limit, needed := m.number("maxmemory"), primary.number("maxmemory")
	if limit > 0 && (needed == 0 || limit < needed) {
		all = append(all, "a smaller maxmemory")
	}
	if m.info("maxmemory_policy") != primary.info("maxmemory_policy") {
		all = append(all, "another maxmemory-policy")
	}
	for user, rules := range primary.facts.users {
		if m.facts.users[user] != rules {
			all = append(all, "other users")
			break
		}
	}
	if m.durability() < primary.durability() {
		all = append(all, "less persistence")
	}
	return all
}

// durability ranks how much of its data a node has after a crash.
func (m *member) durability() int {
	switch {
	case m.info("aof_enabled") == "1":
		return 3 + slices.Index([]string{"no", "everysec", "always"}, m.option("appendfsync"))
	case strings.TrimSpace(m.option("save")) != "":
		return 1
	}
	return 0
}
