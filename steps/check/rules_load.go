package check

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// loadRules are about load and its distribution.
func loadRules() []rule {
	return []rule{
		{"memory-full", false, "At maxmemory, writes fail with OOM or keys are evicted.", memoryFull},
		{"memory-unlimited", false,
			"Without maxmemory a node grows until the operating system kills it.", memoryUnlimited},
		{"clients-full", false, "Clients beyond maxclients are rejected.", clientsFull},
		{"uneven", false, "The fullest shard is the first to reach its limit, while the others have room.", uneven},
		{"no-slots", true, "It uses resources, but holds no keys and has no vote.", noSlots},
		{"slot-hot", false, "A slot is always served by one primary, so adding nodes does not help.",
			slotHot},
	}
}

// machineShare is how much of a machine's memory a node may use; the rest is for forks, buffers and fragmentation.
const machineShare = 0.75

// room returns how many more bytes a node can use without reaching maxmemory or its share of the machine.
func (m *member) room() float64 {
	limit := machineShare * m.number("total_system_memory")
	if most := m.number("maxmemory"); most > 0 && (limit == 0 || most < limit) {
		limit = most
	}
	return limit - m.number("used_memory")
}

// evicts reports whether a node has keys that it may evict.
func (m *member) evicts() bool {
	policy := m.info("maxmemory_policy")
	return strings.HasPrefix(policy, "allkeys") || strings.HasPrefix(policy, "volatile") && m.expiring() > 0
}

// memoryFull reports all nodes in one finding, with the numbers of the one that is worst off.
func memoryFull(p *clusterView) []Finding {
	var full []*member
	var f Finding
	wanted := 0.0
	for _, m := range p.running() {
		used, limit := m.number("used_memory")-m.number("mem_not_counted_for_evict"), m.number("maxmemory")
		if limit == 0 || used < limit*p.options.Limits.MemoryShare {
			continue
		}
		own := Finding{Severity: Risk, What: fmt.Sprintf("%s uses %s of its maxmemory of %s; the policy is %s",
			m.Addr, size(used), size(limit), m.info("maxmemory_policy"))}
		switch {
		case m.evicts():
			own.Severity, own.Sure = Advice, "this is normal for a cache"
		case used >= limit && m.isPrimary():
			own.Severity, own.What = Problem, own.What+", so it refuses writes"
		}
		if len(full) == 0 || own.Severity.rank() < f.Severity.rank() {
			f = own
		}
		full, wanted = append(full, m), max(wanted, 1.5*used, 1.5*limit)
	}
	if len(full) == 0 {
		return nil
	}
	f.Nodes = addrs(full...)
	if len(full) > 1 {
		f.What += fmt.Sprintf("; %d nodes are full: %s", len(full), names(full))
	}
	f.How = "add shards or memory: the machines are too small for a higher limit, or do not tell their size"
	if !slices.ContainsFunc(p.running(), func(m *member) bool {
		return wanted > machineShare*m.number("total_system_memory")
	}) {
		f.How = "add shards or, if the machines and containers have room, raise the limit" + inFilesToo
		f.Do = p.raise("maxmemory", wanted)
	}
	return []Finding{f}
}

func memoryUnlimited(p *clusterView) (found []Finding) {
	for _, m := range p.running() {
		used, system := m.number("used_memory"), m.number("total_system_memory")
		if m.number("maxmemory") > 0 || system == 0 || used < system*p.options.Limits.MemoryShare {
			continue
		}
		found = append(found, Finding{
			Severity: Risk, Nodes: addrs(m), What: fmt.Sprintf(
				"%s uses %s of the machine's %s, and has no maxmemory", m.Addr, size(used), size(system)),
			How: "add shards or memory before you set maxmemory: a limit below what it uses " +
				"evicts keys or stops writes",
		})
	}
	return found
}

func clientsFull(p *clusterView) []Finding {
	if closed := only(unexplained(p.members), func(m *member) bool { return m.isSilent(full) }); len(closed) > 0 {
		return []Finding{silenceFinding(closed, full)}
	}
	return p.nearlyFull()
}

// nearlyFull finds nodes that still accept a few clients.
func (p *clusterView) nearlyFull() []Finding {
	var full []*member
	most, limit := 0.0, 0.0
	for _, m := range p.running() {
		// maxclients includes the links of the bus
		clients, own := m.number("connected_clients")+m.number("cluster_connections"), m.number("maxclients")
		if own == 0 || clients < own*p.options.Limits.ClientShare {
			continue
		}
		full = append(full, m)
		if clients > most {
			most, limit = clients, own
		}
	}
	if len(full) == 0 {
		return nil
	}
	return []Finding{{
		Severity: Risk, Nodes: addrs(full...),
		What: fmt.Sprintf("%.0f of at most %.0f connections are in use on %s", most, limit, names(full)),
		How:  "look for leaked connections in CLIENT LIST, or raise the limit" + inFilesToo,
		Do:   p.raise("maxclients", 2*max(most, limit)),
	}}
}

// requests is the only measure that changes from one moment to the next.
const requests = "requests per second"

// measures lists what can be distributed unevenly.
func measures(l Limits) []struct {
	what  string
	least float64 // smaller values are ignored
	of    func(*member) float64
	text  func(float64) string
} {
	plain := func(n float64) string { return fmt.Sprintf("%.0f", n) }
	return []struct {
		what  string
		least float64
		of    func(*member) float64
		text  func(float64) string
	}{
		{"slots", 0, func(m *member) float64 { return float64(m.SlotCount()) }, plain},
		{"keys", l.EvenKeys, func(m *member) float64 { return float64(m.keys()) }, plain},
		{"of memory", l.EvenBytes, func(m *member) float64 { return m.number("used_memory") }, size},
		{requests, l.EvenOps, func(m *member) float64 { return m.rates().commands }, plain},
	}
}

func uneven(p *clusterView) (found []Finding) {
	if len(p.shards) < 2 || !p.seesAllSlots() {
		return nil
	}
	for _, measure := range measures(p.options.Limits) {
		var fullest *member
		most, sum := 0.0, 0.0
		for _, s := range p.shards {
			n := measure.of(s.primary)
			sum += n
			if n > most {
				most, fullest = n, s.primary
			}
		}
		mean := sum / float64(len(p.shards))
		if fullest == nil || most < measure.least || most < mean*p.unevenAt() {
			continue
		}
		f := Finding{
			Severity: Advice, Nodes: addrs(fullest),
			key: measure.what + fullest.ID, momentary: measure.what == requests,
			What: fmt.Sprintf("%s has %s %s, %.1f times the average per shard", fullest.Addr,
				measure.text(most), measure.what, most/mean),
			How: "move slots to the other shards", Do: []string{p.ctl("rebalance")},
		}
		if measure.what != "slots" {
			f.Do, f.How = nil, "look for large or busy keys with redis-cli --bigkeys or --hotkeys; if they are "+
				"in many slots, use clusterspec ctl rebalance with --by keys, memory or load"
		}
		found = append(found, f)
	}
	return found
}

// unevenAt returns how many times the mean is too much. With few shards, no shard can have many times the mean.
func (p *clusterView) unevenAt() float64 {
	return min(p.options.Limits.Uneven, 1+float64(len(p.shards)-1)/2)
}

func noSlots(p *clusterView) []Finding {
	idle := only(unexplained(p.primaries()), func(m *member) bool {
		return m.SlotCount() == 0 && m.keys() == 0 && !p.isMoving(m) && p.replicaStake(m) == ""
	})
	if len(idle) == 0 || len(p.shards) == 0 {
		return nil
	}
	f := Finding{
		Severity: Advice, Nodes: addrs(idle...), key: names(idle), What: "no slots are assigned to " + names(idle),
		How: "remove what you do not need, make it a replica with clusterspec ctl replicate, or spread the slots " +
			"over all",
		Do: []string{p.ctl("rebalance")},
	}
	hasReplica := func(m *member) bool {
		return slices.ContainsFunc(p.members, func(r *member) bool { return r.PrimaryID == m.ID && p.working(r) })
	}
	if slices.Contains(p.options.Accept, "no-replica") || len(only(idle, hasReplica)) == len(idle) {
		return []Finding{f}
	}
	// With slots it would be one more shard without a replica. noReplica has left out the shards whose replica is down.
	lacking := only(p.primaries(), func(m *member) bool {
		return p.shardOf(m) != nil && !hasReplica(m) && !slices.Contains(p.unprotected(), m)
	})
	f.How = "remove what you do not need, or make it a replica with clusterspec ctl replicate; or give it a replica, " +
		"and then slots with clusterspec ctl rebalance"
	if f.Do, _, _ = p.recruit(lacking); len(f.Do) > 0 {
		f.How = "make it a replica of a shard that has no working one"
	}
	return []Finding{f}
}

func slotHot(p *clusterView) (found []Finding) {
	for _, m := range p.running() {
		up := time.Duration(m.number("uptime_in_seconds")) * time.Second
		for _, s := range m.facts.Busy {
			if share := s.CPU.Seconds() / max(1, up.Seconds()); share >= p.options.Limits.SlotCPU {
				found = append(found, Finding{
					Severity: Risk, Nodes: addrs(m), key: fmt.Sprint(s.Slot),
					What: fmt.Sprintf("slot %d keeps %s busy %.0f %% of the time; it has %s", s.Slot, m.Addr,
						100*share, count(int(s.Keys), "key")),
					How: "spread the load over several keys without a common {tag}; CLUSTER GETKEYSINSLOT lists them",
				})
			}
		}
	}
	return found
}
