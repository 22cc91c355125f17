package check

import (
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// servingRules are about problems that clients notice: slots without an owner, nodes that are down, nodes that
// disagree.
func servingRules() []rule {
	return []rule{
		{"slots-unserved", false,
			"Commands on keys of these slots fail with CLUSTERDOWN; with cluster-require-full-coverage, all commands " +
				"do.", slotsUnserved},
		{"slots-down", true, "No node serves these slots until their primary is back or a replica has taken over.",
			slotsDown},
		{"state-fail", true, "A node in this state answers every command on keys with CLUSTERDOWN.", stateFail},
		{"node-unreachable", true, "Clients are redirected to the address that a node announces, and cannot connect.",
			nodeUnreachable},
		{"node-failed", true, "The cluster treats it as down: it neither serves slots nor takes over.", nodeFailed},
		{"node-suspected", true,
			"A node that does not answer within the node timeout is failed over, even if it is only slow or cut off.",
			nodeSuspected},
		{"node-loading", true, "It rejects nearly all commands until it has loaded its data.", nodeLoading},
		{"slots-contested", true,
			"Both accept writes for the same keys. When the conflict is resolved, the writes of one are lost.",
			slotsContested},
		{"nodes-disagree", true,
			"Clients are redirected back and forth between nodes, and elections may not get a majority.",
			nodesDisagree},
		{"epochs-collide", true,
			"The config epoch decides which claim on a slot wins. With equal epochs, a conflict cannot be resolved.",
			epochsCollide},
		{"slots-open", true,
			"Requests for migrated keys need an ASK redirection, and multi-key commands may fail with TRYAGAIN. The " +
				"slot stays open until it is fixed.", slotsOpen},
		{"bus-link-down", true, "Nodes without a link cannot exchange gossip or votes.",
			busLinkDown},
	}
}

func slotsUnserved(p *clusterView) []Finding {
	var unserved []int
	for s, owner := range p.owners {
		if owner == nil {
			unserved = append(unserved, s)
		}
	}
	if len(unserved) == 0 {
		return nil
	}
	return []Finding{{
		Severity: Problem, What: fmt.Sprintf("%s not served by any node: %s", isOrAre(len(unserved), "slot"),
			slotList(unserved)),
		Do: []string{p.manager("fix")},
	}}
}

func isOrAre(n int, what string) string {
	if n == 1 {
		return count(n, what) + " is"
	}
	return count(n, what) + " are"
}

func slotsDown(p *clusterView) (found []Finding) {
	for _, s := range p.shards {
		if p.working(s.primary) || s.primary.answers() {
			continue
		}
		f := Finding{
			Severity: Problem, Nodes: addrs(s.primary), key: s.primary.ID,
			What: fmt.Sprintf(
				"%s of %s are down because it does not answer", count(s.primary.SlotCount(), "slot"), s.primary.Addr),
		}
		replicas := slices.DeleteFunc(slices.Clone(s.replicas), func(m *member) bool { return !m.answers() })
		switch {
		case len(replicas) > 0:
			f.Sure = "an eligible replica takes over within about two node timeouts, which resolves this"
			f.Do = []string{p.cli(replicas[0], "CLUSTER FAILOVER FORCE")}
		default:
			f.Do = []string{"restart " + s.primary.Addr + " with its existing files: no replica can take over"}
		}
		found = append(found, f)
	}
	return found
}

func stateFail(p *clusterView) []Finding {
	var failed []*member
	for _, m := range p.running() {
		if m.facts.State["cluster_state"] == "fail" {
			failed = append(failed, m)
		}
	}
	if len(failed) == 0 {
		return nil
	}
	return []Finding{{
		Severity: Problem, Nodes: addrs(failed...), Do: []string{p.manager("check")},
		What: fmt.Sprintf("cluster_state is fail on %d of %d nodes: %s", len(failed), len(p.running()), names(failed)),
		Sure: "this is normal for a few seconds after a node starts",
	}}
}

func nodeUnreachable(p *clusterView) (found []Finding) {
	var silent []*member
	for _, m := range p.members {
		if m.facts != nil && m.facts.Trouble != "" && !m.facts.Loading && len(m.failing) == 0 &&
			len(m.suspecting) == 0 {
			silent = append(silent, m)
		}
	}
	if len(silent) == 0 {
		return nil
	}
	return []Finding{{
		Severity: Problem, Nodes: addrs(silent...), key: names(silent),
		What: fmt.Sprintf("%s cannot be reached from here, although %s no failure: %s", names(silent),
			othersSee(p), firstLine(silent[0].facts.Trouble)),
		Sure: "clients may be unaffected if they use another network than this machine",
		Do: []string{
			"announce an address that clients can reach: " +
				p.cli(silent[0], "CONFIG SET cluster-announce-ip ADDRESS"),
		},
	}}
}

func othersSee(p *clusterView) string {
	if len(p.running()) == 1 {
		return "the only reachable node reports"
	}
	return "the other nodes report"
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	return line
}

func nodeFailed(p *clusterView) (found []Finding) {
	for _, m := range p.members {
		if len(m.failing) == 0 || !m.answers() && m.SlotCount() > 0 { // slotsDown reports these
			continue
		}
		f := Finding{Severity: Problem, Nodes: addrs(m), key: m.ID}
		switch {
		case m.answers():
			f.What = fmt.Sprintf("%s is marked as failed by %s, but answers this check", m.Addr, names(m.failing))
			f.Sure = "possible causes: a network partition, a closed bus port, or a recent restart"
			f.Do = []string{fmt.Sprintf(
				"make sure that %s can reach port %d of %s", m.failing[0].Addr, m.BusPort, m.Host)}
		default:
			f.Severity = Risk
			f.What = fmt.Sprintf("%s is down; it had no slots", m.Addr)
			f.Do = []string{"restart it with its existing files, or make all nodes forget it: " +
				p.call("CLUSTER FORGET %s", m.ID)}
		}
		found = append(found, f)
	}
	return found
}

func nodeSuspected(p *clusterView) (found []Finding) {
	for _, m := range p.members {
		if len(m.suspecting) == 0 || len(m.failing) > 0 {
			continue
		}
		found = append(found, Finding{
			Severity: Risk, Nodes: addrs(m),
			key: m.ID, What: fmt.Sprintf("%s does not answer %s", m.Addr, names(m.suspecting)),
			Sure: "the node timeout has passed, but no majority of the primaries has confirmed the failure yet",
			Do:   []string{p.cli(m, "PING"), "look for swapping, slow commands or network saturation on that host"},
		})
	}
	return found
}

func nodeLoading(p *clusterView) []Finding {
	var loading []*member
	for _, m := range p.members {
		if m.facts != nil && m.facts.Loading {
			loading = append(loading, m)
		}
	}
	if len(loading) == 0 {
		return nil
	}
	return []Finding{{
		Severity: Risk, Nodes: addrs(loading...), key: names(loading), What: names(loading) + " is loading its data",
		Do: []string{p.cli(loading[0], "INFO persistence")},
	}}
}

// slotsContested finds running primaries that claim the same slot.
func slotsContested(p *clusterView) (found []Finding) {
	claims := make([]*member, wire.Slots)
	contested := map[[2]*member][]int{}
	for _, m := range p.running() {
		for _, r := range m.Slots {
			for s := r.From; s <= min(r.To, wire.Slots-1) && m.isPrimary(); s++ {
				if claims[s] != nil {
					pair := [2]*member{claims[s], m}
					contested[pair] = append(contested[pair], s)
				}
				claims[s] = m
			}
		}
	}
	for _, a := range p.members {
		for _, b := range p.members {
			if slots := contested[[2]*member{a, b}]; len(slots) > 0 {
				found = append(found, Finding{
					Severity: Problem, Nodes: addrs(a, b), key: a.ID + b.ID,
					What: fmt.Sprintf("%s and %s both serve %s: %s", a.Addr, b.Addr, count(len(slots), "slot"),
						slotList(slots)),
					Sure: "this is normal for a moment during a slot migration or a failover",
					Do:   []string{p.manager("fix")},
				})
			}
		}
	}
	return found
}

// nodesDisagree compares the nodes' views: known nodes, roles and slot owners.
func nodesDisagree(p *clusterView) []Finding {
	running := p.running()
	if len(running) < 2 {
		return nil
	}
	return append(p.membersDisputed(running), p.slotsDisputed(running)...)
}

// membersDisputed finds nodes that do not know another, and nodes that name another primary for a replica.
func (p *clusterView) membersDisputed(running []*member) (found []Finding) {
	var unaware, missing []*member // nodes, and those that they do not know
	var odd, about []*member       // nodes, and those whose role they have wrong
	for _, m := range running {
		knows := map[string]*wire.NodeLine{}
		for i := range m.facts.View {
			knows[m.facts.View[i].ID] = &m.facts.View[i]
		}
		for _, other := range running {
			line := knows[other.ID]
			switch {
			case line == nil || line.HasFlag("handshake"):
				unaware, missing = append(unaware, m), append(missing, other)
			case line.PrimaryID != other.PrimaryID:
				odd, about = append(odd, m), append(about, other)
			}
		}
	}
	if len(missing) > 0 {
		found = append(found, Finding{
			Severity: Problem, key: "members",
			Nodes: addrs(unique(unaware)...), What: fmt.Sprintf("%s does not know %s", names(unique(unaware)),
				names(unique(missing))),
			Do: []string{p.cli(unaware[0], "CLUSTER MEET %s %d", missing[0].Host, missing[0].Port)},
		})
	}
	if len(odd) > 0 {
		found = append(found, Finding{
			Severity: Problem, key: "roles", Nodes: addrs(unique(odd)...),
			What: fmt.Sprintf("%s has the wrong role or primary for %s", names(unique(odd)),
				names(unique(about))),
			Sure: "this is normal for a moment after a failover", Do: []string{p.cli(odd[0], "CLUSTER NODES")},
		})
	}
	return found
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
					if owner == nil || owner.ID == line.ID {
						continue
					}
					if disputed[s] = true; example == "" {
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
		Severity: Problem,
		key:      "slots", What: fmt.Sprintf("the nodes do not agree on %s (%s): %s", count(len(slots), "slot"),
			slotList(slots), example),
		Sure: "this is normal for a moment while slots move", Do: []string{p.manager("fix")},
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
	for _, m := range p.running() {
		if !m.isPrimary() || m.SlotCount() == 0 {
			continue
		}
		if other := byEpoch[m.ConfigEpoch]; other != nil {
			found = append(found, Finding{
				Severity: Risk, Nodes: addrs(other, m), key: other.ID + m.ID,
				What: fmt.Sprintf("%s and %s have the same config epoch, %d", other.Addr, m.Addr, m.ConfigEpoch),
				Sure: "connected nodes resolve this within seconds; if it persists, they cannot reach each other",
				Do:   []string{p.cli(m, "CLUSTER BUMPEPOCH")},
			})
		}
		byEpoch[m.ConfigEpoch] = m
	}
	return found
}

func slotsOpen(p *clusterView) (found []Finding) {
	for _, m := range p.running() {
		var migrating, importing, alone []int // alone: importing from a node that does not migrate
		for _, open := range m.Open {
			switch other := p.byID[open.Node]; {
			case open.Migrating:
				migrating = append(migrating, open.Slot)
			case other != nil && other.answers() &&
				!slices.ContainsFunc(other.Open,
					func(o wire.OpenSlot) bool { return o.Slot == open.Slot && o.Migrating }):
				alone = append(alone, open.Slot)
			default:
				importing = append(importing, open.Slot)
			}
		}
		for _, part := range []struct {
			slots []int
			what  string
		}{{migrating, "migrating"}, {importing, "importing"}, {alone, "importing without a migrating source"}} {
			if len(part.slots) == 0 {
				continue
			}
			f := Finding{
				Severity: Risk, Nodes: addrs(m), key: fmt.Sprint(m.ID, part.what, part.slots[0]),
				What: fmt.Sprintf("%s %s on %s: %s", isOrAre(len(part.slots), "slot"), part.what, m.Addr,
					slotList(part.slots)),
				Sure: "this is normal while a migration is in progress", Do: []string{p.manager("fix")},
			}
			if len(alone) > 0 && part.slots[0] == alone[0] {
				f.Sure = ""
				f.Do = []string{p.cli(m, "CLUSTER SETSLOT %d STABLE", alone[0])}
			}
			found = append(found, f)
		}
	}
	return found
}

func busLinkDown(p *clusterView) (found []Finding) {
	for _, m := range p.running() {
		var lost []*member
		for _, line := range m.facts.View {
			if other := p.byID[line.ID]; !line.Connected && !line.HasFlag("myself") && other != nil &&
				other.answers() && len(other.failing) == 0 {
				lost = append(lost, other)
			}
		}
		if len(lost) > 0 {
			found = append(found, Finding{
				Severity: Risk, Nodes: addrs(m),
				key: m.ID, What: fmt.Sprintf("%s has no link to %s", m.Addr, names(lost)),
				Do: []string{fmt.Sprintf(
					"make sure that %s can reach port %d of %s", m.Host, lost[0].BusPort, lost[0].Host)},
			})
		}
	}
	return found
}
