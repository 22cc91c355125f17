package check

import (
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// servingRules are about running nodes that disagree, or that refuse to serve.
func servingRules() []rule {
	return []rule{
		{"bus-link-down", true, "Nodes without a link cannot exchange gossip or votes.", busLinkDown},
		{"nodes-disagree", true,
			"Clients are redirected back and forth between nodes, and elections may not get a majority.",
			nodesDisagree},
		{"epochs-collide", true,
			"The config epoch decides which claim on a slot wins. With equal epochs, a conflict cannot be resolved.",
			epochsCollide},
		{"state-fail", true, "A node in this state answers every command on keys with CLUSTERDOWN.", stateFail},
		{"writes-refused", true, "Clients can read the keys of its slots, but not change them.", writesRefused},
	}
}

// busLinkDown reports each node to which others cannot connect.
func busLinkDown(p *clusterView) (found []Finding) {
	running := unexplained(p.running())
	for _, m := range running {
		cut := only(running, func(other *member) bool {
			line := other.lineOf(m)
			return other != m && line != nil && !line.Connected
		})
		if len(cut) > 0 && len(m.failing) == 0 {
			found = append(found, Finding{
				Severity: Risk, Nodes: addrs(cut...), key: m.ID, explains: idsOf(m),
				What: fmt.Sprintf("%s%s no link to %s", names(cut), has(len(cut)), m.Addr),
				How: p.reconnect(
					fmt.Sprintf("make sure that %s can reach port %d of %s", cut[0].Host, m.BusPort, m.Host)),
			})
		}
	}
	return found
}

// nodesDisagree compares the nodes' views: known nodes, then roles and slot owners, which depend on them.
func nodesDisagree(p *clusterView) []Finding {
	running := unexplained(p.running())
	if found := p.membersDisputed(running); len(found) > 0 {
		return found
	}
	return append(p.rolesDisputed(running), p.slotsDisputed(running)...)
}

// membersDisputed finds nodes that do not know another.
func (p *clusterView) membersDisputed(running []*member) []Finding {
	var unaware, missing []*member
	var commands []string
	for _, m := range running {
		for _, other := range running {
			if m.lineOf(other) != nil {
				continue
			}
			if !slices.Contains(unaware, m) { // it learns of the others by gossip
				commands = append(commands, p.meet(m, other, other.Host)...)
			}
			unaware, missing = unique(append(unaware, m)), unique(append(missing, other))
		}
	}
	if len(missing) == 0 {
		return nil
	}
	f := Finding{
		Severity: Problem, key: "members", Nodes: addrs(unaware...), explains: idsOf(unaware...),
		What: fmt.Sprintf("%s%s no entry for %s", names(unaware), has(len(unaware)), names(missing)),
		How: "if the node was not meant to be removed, " +
			"introduce it again, a minute after CLUSTER FORGET at the earliest",
		Do: commands,
	}
	if !p.mayClaim() {
		f.How, f.Do = "CLUSTER MEET introduces them, but "+contestedStake, nil
	} else if p.reunionStake() != "" {
		f.How, f.Do = p.reconnect("CLUSTER MEET introduces them"), nil
	} else if orphans := only(unaware, p.hasLastCopy); len(orphans) > 0 {
		f.How, f.Do = "CLUSTER MEET introduces them, but "+names(orphans)+" may then discard the last copy of some "+
			"keys: first save them with BGSAVE and copy the file", nil
	}
	return []Finding{f}
}

// rolesDisputed finds nodes that name another primary for a replica.
func (p *clusterView) rolesDisputed(running []*member) []Finding {
	var odd, about []*member
	for _, m := range running {
		for _, line := range m.facts.View {
			other := p.byID[line.ID]
			if other != nil && other.answers() && !other.explained && line.PrimaryID != other.PrimaryID {
				odd, about = unique(append(odd, m)), unique(append(about, other))
			}
		}
	}
	if len(odd) == 0 {
		return nil
	}
	return []Finding{{
		Severity: Problem, key: "roles", Nodes: addrs(odd...),
		What: fmt.Sprintf("%s%s the wrong role or primary for %s", names(odd), has(len(odd)), names(about)),
		Sure: "this is normal for a moment after a failover",
		How:  p.reconnect("make sure that they can reach each other's bus ports"),
	}}
}

// slotsDisputed finds slots for which a node names another owner than the one that serves them.
func (p *clusterView) slotsDisputed(running []*member) []Finding {
	var disputed [wire.Slots]bool
	example := ""
	for _, m := range running {
		for _, line := range m.facts.View {
			for _, r := range line.Slots {
				for s := r.From; s <= min(r.To, wire.Slots-1); s++ {
					owner := p.owners[s]
					if owner == nil || owner.ID == line.ID || owner.explained || p.isOpen(s) {
						continue
					}
					disputed[s] = true
					if example == "" {
						example = fmt.Sprintf("%s assigns slot %d to %s, but %s serves it", m.Addr, s,
							p.addrOf(line.ID), owner.Addr)
					}
				}
			}
		}
	}
	var slots []int
	for s, is := range disputed {
		if is {
			slots = append(slots, s)
		}
	}
	if len(slots) == 0 {
		return nil
	}
	return []Finding{{
		Severity: Problem, key: fmt.Sprint("slots", slots[0]),
		What: fmt.Sprintf("the nodes do not agree on %s (%s): %s", count(len(slots), "slot"), slotList(slots), example),
		Sure: "this is normal for a moment while slots move",
		How: "make sure that they can reach each other's bus ports. Send CLUSTER SETSLOT NODE only to the node " +
			"that is wrong: a primary deletes its keys in a slot that it loses, and all keys with its last slot",
	}}
}

func (p *clusterView) addrOf(id string) string {
	if m := p.byID[id]; m != nil {
		return m.Addr
	}
	return id
}

func unique(members []*member) (all []*member) {
	for _, m := range members {
		if !slices.Contains(all, m) {
			all = append(all, m)
		}
	}
	return all
}

func epochsCollide(p *clusterView) (found []Finding) {
	byEpoch := map[uint64]*member{}
	for _, m := range unexplained(p.primaries()) {
		if m.SlotCount() == 0 {
			continue
		}
		if other := byEpoch[m.ConfigEpoch]; other != nil {
			found = append(found, Finding{
				Severity: Risk, Nodes: addrs(other, m), key: other.ID + m.ID,
				What: fmt.Sprintf("%s and %s have the same config epoch, %d", other.Addr, m.Addr, m.ConfigEpoch),
				How:  "make sure that they can reach each other's bus ports: they then resolve this within seconds",
			})
		}
		byEpoch[m.ConfigEpoch] = m
	}
	return found
}

func stateFail(p *clusterView) []Finding {
	failed := only(p.running(), func(m *member) bool { return m.facts.State["cluster_state"] == "fail" })
	if len(failed) == 0 || p.stopped {
		return nil
	}
	return []Finding{{
		Severity: Problem, Nodes: addrs(failed...),
		What: fmt.Sprintf("cluster_state is fail on %d of %d nodes: %s", len(failed), len(p.running()), names(failed)),
		Sure: "this is normal for a few seconds after a node starts",
		How:  "look for slots without an owner and for failed primaries in CLUSTER NODES on these nodes",
	}}
}

// writesRefused finds primaries that wait for replicas or are paused. memory-full and save-failed are the other causes.
func writesRefused(p *clusterView) (found []Finding) {
	var lacking, paused []*member
	for _, s := range p.shards {
		m := s.primary
		// the field is only there while replicas are required
		if good := m.info("min_slaves_good_slaves"); good != "" &&
			numberIn(good) < max(1, numberIn(m.option("min-replicas-to-write"))) {
			lacking = append(lacking, m)
		}
		if actions := m.info("paused_actions"); actions != "" && actions != "none" {
			paused = append(paused, m)
		}
	}
	if len(lacking) > 0 {
		found = append(found, Finding{
			Severity: Problem, Nodes: addrs(lacking...), key: "replicas",
			What: names(lacking) + has(len(lacking)) +
				" fewer good replicas than min-replicas-to-write: writes get NOREPLICAS",
			How: "add or repair replicas; with a lower min-replicas-to-write, a failover can lose more writes",
		})
	}
	if len(paused) > 0 {
		found = append(found, Finding{
			Severity: Problem, Nodes: addrs(paused...), key: "paused", What: "writes are paused on " + names(paused),
			How: "wait for the failover or migration that paused them; CLIENT UNPAUSE during one can lose writes",
		})
	}
	return found
}
