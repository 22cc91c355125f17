package check

import (
	"fmt"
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

func memoryFull(p *clusterView) (found []Finding) {
	for _, m := range p.running() {
		used, limit := m.number("used_memory"), m.number("maxmemory")
		if limit == 0 || used < limit*p.options.Limits.MemoryShare {
			continue
		}
		f := Finding{
			Severity: Risk, Nodes: addrs(m), What: fmt.Sprintf(
				"%s uses %s of its maxmemory of %s; the policy is %s",
				m.Addr, size(used), size(limit), m.info("maxmemory_policy")),
			Do: []string{"add shards, or raise the " +
				"limit: " + p.cli(m, "CONFIG SET maxmemory %.0fmb", 1.5*limit/(1<<20))},
		}
		if m.info("maxmemory_policy") != "noeviction" {
			f.Severity, f.Sure = Advice, "this is normal for a cache"
		}
		found = append(found, f)
	}
	return found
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
			Do: []string{p.cli(m, "CONFIG SET maxmemory %.0fmb", system*0.75/(1<<20))},
		})
	}
	return found
}

func clientsFull(p *clusterView) (found []Finding) {
	for _, m := range p.running() {
		// maxclients includes the links of the bus
		clients, limit := m.number("connected_clients")+m.number("cluster_connections"), m.number("maxclients")
		if limit == 0 || clients < limit*p.options.Limits.ClientShare {
			continue
		}
		found = append(found, Finding{
			Severity: Risk, Nodes: addrs(m), What: fmt.Sprintf("%s has %.0f clients of at most %.0f", m.Addr, clients,
				limit),
			Do: []string{p.cli(m, "CLIENT LIST"), p.cli(m, "CONFIG SET maxclients %.0f", 2*limit)},
		})
	}
	return found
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
		{requests, l.EvenOps, func(m *member) float64 { return m.number("instantaneous_ops_per_sec") }, plain},
	}
}

func uneven(p *clusterView) (found []Finding) {
	if len(p.shards) < 2 {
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
			Do: []string{p.manager("rebalance")},
		}
		if measure.what != "slots" {
			f.Do = []string{"look for large or busy keys: " + p.cli(fullest, "--bigkeys"),
				"or move slots away: " + p.manager("reshard")}
		}
		found = append(found, f)
	}
	return found
}

// unevenAt returns how many times the mean is too much. With few shards, no shard can have many times the mean.
func (p *clusterView) unevenAt() float64 {
	return min(p.options.Limits.Uneven, 1+float64(len(p.shards)-1)/2)
}

func noSlots(p *clusterView) (found []Finding) {
	for _, m := range p.running() {
		if m.isPrimary() && m.SlotCount() == 0 && len(p.shards) > 0 {
			found = append(found, Finding{
				Severity: Advice, Nodes: addrs(m), key: m.ID, What: m.Addr + " is a primary without slots",
				Do: []string{"give it slots: " + p.manager("rebalance") + " --cluster-use-empty-masters",
					"or make it a replica: " + p.cli(m, "CLUSTER REPLICATE %s", p.shards[0].primary.ID)},
			})
		}
	}
	return found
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
					Do: []string{p.cli(m, "CLUSTER GETKEYSINSLOT %d 10", s.Slot),
						"spread the load over several keys without a common {tag}"},
				})
			}
		}
	}
	return found
}
