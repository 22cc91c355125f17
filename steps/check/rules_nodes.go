package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// nodeRules are about nodes that are down, or that others cannot reach.
func nodeRules() []rule {
	return []rule{
		{"node-loading", true, "It rejects nearly all commands until it has loaded its data.", nodeLoading},
		{"addresses-changed", true, "Nodes find one that has moved only if it can reach them at their old addresses.",
			addressesChanged},
		{"slots-down", true, "No node serves these slots until their primary is back or a replica has taken over.",
			slotsDown},
		{"node-ghost", true, "It stays in the lists of nodes for good, and some clients try to connect to it.",
			nodeGhost},
		{"node-unreachable", true, "Clients are redirected to the address that a node announces, and get no service.",
			nodeUnreachable},
		{"node-failed", true, "The cluster treats it as down: it neither serves slots nor takes over.", nodeFailed},
		{"node-suspected", true,
			"A node that does not answer within the node timeout is failed over, even if it is only slow or cut off.",
			nodeSuspected},
	}
}

func nodeLoading(p *clusterView) []Finding {
	f := Finding{Severity: Risk, How: "wait, and do not restart it: loading_eta_seconds in INFO says how long"}
	if p.isBlind() {
		f.Severity, f.Nodes, f.What = Problem, []string{p.Asked}, p.Asked+" is loading its data"
		return []Finding{f}
	}
	loading := only(p.members, func(m *member) bool { return m.facts != nil && m.facts.Loading })
	if len(loading) == 0 {
		return nil
	}
	f.Nodes, f.key, f.explains = addrs(loading...), "loading", idsOf(loading...)
	f.What = names(loading) + " is loading its data"
	if len(loading) > 1 {
		f.What = names(loading) + " are loading their data"
	}
	slots := 0
	for _, m := range loading {
		if p.shardOf(m) != nil {
			slots += m.SlotCount()
		}
	}
	if slots > 0 {
		f.Severity, f.stops, f.What = Problem, true, f.What+", so "+isOrAre(slots, "slot")+" down"
	}
	return []Finding{f}
}

// hasMoved reports whether another node looks for a node at an address where it is not.
func (p *clusterView) hasMoved(m *member) bool {
	return !m.facts.balanced && slices.ContainsFunc(p.running(), func(other *member) bool {
		line := other.lineOf(m)
		if line == nil || !isLost(*line) {
			return false
		}
		there := p.answers[line.Addr]
		// a node that still has this address is only out of this machine's reach
		return line.HasFlag("noaddr") || there != nil && there.ID != m.ID && m.facts.Addr != line.Addr &&
			(line.Port != m.Port || line.Host != m.currentIP())
	})
}

// currentIP returns the address at which others can meet a node. Its own line may still have the one of its last run.
func (m *member) currentIP() string {
	if m.facts.ip == "" || m.facts.balanced || isLoopback(m.facts.ip) && !isLoopback(m.Host) {
		return m.Host
	}
	return cmp.Or(m.option("cluster-announce-ip"), m.facts.ip)
}

func addressesChanged(p *clusterView) []Finding {
	running := p.running()
	moved := only(running, p.hasMoved)
	if len(moved) == 0 {
		return nil
	}
	var where []string
	for _, m := range moved {
		where = append(where, m.facts.Addr)
	}
	f := Finding{
		Severity: Problem, Nodes: where, explains: idsOf(p.members...), stops: true,
		What: fmt.Sprintf("%s of %s a new address that other nodes do not know: %s", fmt.Sprint(len(moved)),
			count(len(p.members), "node")+has(len(moved)), firstOf(where)),
		How: "introduce the nodes to each other with CLUSTER MEET",
	}
	if silent := len(p.members) - len(running); silent > 0 {
		f.Sure = fmt.Sprintf("%s missing: give this check all addresses, separated by commas", isOrAre(silent, "node"))
	}
	if p.reunionStake() != "" {
		f.How = p.reconnect("CLUSTER MEET joins them again")
		return []Finding{f}
	}
	if slices.ContainsFunc(running, (*member).isCutOff) {
		f.How += "; replicas then replace their data with that of their primaries"
	}
	dropped := func(by, m *member) bool { return by.lineOf(m) != nil && by.lineOf(m).HasFlag("noaddr") }
	for i, from := range running {
		for _, to := range running[i+1:] {
			// the first node tells the others by gossip, which does not restore an address that a node has dropped
			if i == 0 || dropped(from, to) || dropped(to, from) {
				f.Do = append(f.Do, p.meet(from, to, to.currentIP())...)
			}
		}
	}
	// a node learns its own address from a MEET
	f.Do = append(f.Do, p.meet(running[len(running)-1], running[0], running[0].currentIP())...)
	return []Finding{f}
}

// isAlone reports whether a single node answers, and has no contact with any of the others either.
func (p *clusterView) isAlone() bool {
	running := p.running()
	return len(running) == 1 && len(p.members) > 2 && !slices.ContainsFunc(p.members, func(m *member) bool {
		line := running[0].lineOf(m)
		return m.explained || m != running[0] && line != nil && !isLost(*line)
	})
}

func slotsDown(p *clusterView) (found []Finding) {
	if p.isAlone() {
		others := only(p.members, func(m *member) bool { return !m.answers() })
		f := Finding{
			Severity: Problem, Nodes: addrs(others...), explains: idsOf(p.members...), stops: true,
			What: fmt.Sprintf("only %s answers; neither it nor this check can reach %s", p.Asked, names(others)),
			How: "if they are down, restart them with their files. If they have restarted at new addresses, they " +
				"need CLUSTER MEET: give this check all addresses, separated by commas, and it prints the commands",
		}
		if left := p.running()[0]; p.hasLastCopy(left) && p.shardOf(p.actingFor(left)) != nil {
			f.How += ". As for " + p.addrOf(left.PrimaryID) + ": " + p.rescue(p.shardOf(p.actingFor(left)))
		} else {
			f.How += ". Copy the files of replicas first: they discard their keys if their primary returns without them"
		}
		return []Finding{f}
	}
	for _, s := range p.shards {
		m := s.primary
		if m.explained || p.working(m) {
			continue
		}
		f := Finding{
			Severity: Problem, Nodes: addrs(m), key: m.ID, explains: idsOf(m), stops: true,
			What: fmt.Sprintf("%s of %s are down because it does not answer", count(m.SlotCount(), "slot"), m.Addr),
			Sure: p.election(s), How: p.rescue(s),
		}
		f.What += p.condition(m)
		if m.isGhost() {
			f.What = fmt.Sprintf("%s of node %s are down: another node has its address", count(m.SlotCount(), "slot"),
				m.ID)
		}
		found = append(found, f)
	}
	return found
}

// condition says what else is known of a node that is down, as the end of a sentence.
func (p *clusterView) condition(m *member) string {
	if m.showsLife() {
		state, _ := m.facts.silence.explain()
		return "; it is " + state
	}
	if len(m.failing) == 0 && p.hasCrashed(m) {
		return "; the other nodes have lost their links to it too, as after a crash"
	}
	return ""
}

func nodeGhost(p *clusterView) (found []Finding) {
	for _, m := range only(unexplained(p.members), (*member).isGhost) {
		f := Finding{
			Severity: Risk, Nodes: addrs(m), key: m.ID, explains: idsOf(m),
			What: fmt.Sprintf("node %s is still listed, but another node has taken its address", m.ID),
			How:  "make all nodes forget it, within one minute; if its files still exist, keep a copy",
		}
		if f.Do = p.forget(m); f.Do == nil {
			f.How = "it may have the only copy of some keys, or still has replicas: resolve that before CLUSTER FORGET"
		}
		found = append(found, f)
	}
	return found
}

// forget returns the commands that remove a node without slots that is down; none if it may have keys that no other
// node has, or if a replica would refuse.
func (p *clusterView) forget(m *member) []string {
	if primary := p.byID[m.PrimaryID]; primary != nil && !primary.answers() || p.shardOf(m) != nil {
		return nil
	}
	for _, other := range p.running() {
		if other.PrimaryID == m.ID || slices.ContainsFunc(other.Open, isWith(m)) {
			return nil
		}
	}
	return p.cliEach(only(p.running(), func(other *member) bool { return other.lineOf(m) != nil }),
		"CLUSTER", "FORGET", m.ID)
}

// nodeUnreachable reports the nodes that only clients have trouble with, in one finding for each reason.
func nodeUnreachable(p *clusterView) (found []Finding) {
	trusted := only(unexplained(p.members), func(m *member) bool {
		return m.facts != nil && len(m.failing) == 0 && len(m.suspecting) == 0 && !p.hasCrashed(m)
	})
	for _, kind := range []silence{absent, blocked, busy, full, locked} {
		silent := only(trusted, func(m *member) bool {
			return m.isSilent(kind) || kind == absent && m.facts.detour != ""
		})
		if len(silent) == 0 || kind == full && !slices.Contains(p.options.Accept, "clients-full") {
			continue
		}
		f := silenceFinding(silent, kind)
		if kind == absent {
			f.What = fmt.Sprintf("%s cannot be reached from here, although %s no failure: %s", names(silent),
				othersSee(p), silent[0].trouble())
			f.Sure = "clients may be unaffected if they use another network than this machine; a host that has " +
				"just failed looks the same until the node timeout has passed"
			f.How = "if it runs, set cluster-announce-ip and cluster-announce-port to an address that clients can reach"
		}
		found = append(found, f)
	}
	return found
}

// silenceFinding describes nodes that do not answer for the same reason.
func silenceFinding(silent []*member, kind silence) Finding {
	state, how := kind.explain()
	verb := " is "
	if len(silent) > 1 {
		verb = " are "
	}
	return Finding{Severity: Problem, Nodes: addrs(silent...), key: silent[0].ID, explains: idsOf(silent...),
		What: names(silent) + verb + state + ": " + silent[0].trouble(), How: how}
}

// trouble returns the first line of the error at a node's announced address.
func (m *member) trouble() string {
	line, _, _ := strings.Cut(cmp.Or(m.facts.Trouble, m.facts.detour), "\n")
	return line
}

func othersSee(p *clusterView) string {
	if len(p.running()) == 1 {
		return "the only reachable node reports"
	}
	return "the other nodes report"
}

func nodeFailed(p *clusterView) (found []Finding) {
	for _, m := range unexplained(p.members) {
		if len(m.failing) == 0 && !p.hasCrashed(m) || !m.answers() && p.shardOf(m) != nil { // slotsDown reports these
			continue
		}
		f := Finding{Severity: Problem, Nodes: addrs(m), key: m.ID, explains: idsOf(m), stops: p.shardOf(m) != nil}
		if m.answers() {
			f.What = fmt.Sprintf("%s is marked as failed by %s, but answers this check", m.Addr, names(m.failing))
			f.Sure = "possible causes: a network partition, a closed bus port, or a recent restart"
			f.How = p.reconnect(
				fmt.Sprintf("make sure that %s can reach port %d of %s", m.failing[0].Addr, m.BusPort, m.Host))
		} else {
			f.Severity, f.What = Risk, m.Addr+" is down; it had no slots"
			if s := p.shardOf(p.byID[m.PrimaryID]); s != nil && len(p.workingReplicas(s)) == 0 {
				f.What += ", but " + s.primary.Addr + " has no other working replica"
			}
			f.What += p.condition(m)
			f.How, f.Do = p.revival(m)
		}
		found = append(found, f)
	}
	return found
}

// revival says what to do about a node without slots that is down.
func (p *clusterView) revival(m *member) (how string, commands []string) {
	if m.showsLife() {
		_, how = m.facts.silence.explain()
		return how, nil
	}
	if p.filesMatter(m) {
		how = "copy its files, then restart it with them: they may have the only copy of some keys, which it may " +
			"discard when it returns. If it will not return, clusterspec ctl remove says what is at stake"
		last := only(p.running(), func(r *member) bool { return r.PrimaryID == m.ID && r.keys() > 0 })
		if len(last) > 0 {
			how += ". Before either, save the keys of " + names(last) + " with BGSAVE and copy the file"
		}
		return how, nil
	}
	how = "restart it with its existing files, whose data it replaces with that of its primary"
	if commands = p.forget(m); commands != nil {
		how += "; or, if it will not return, make all nodes forget it within one minute"
	}
	return how, commands
}

func nodeSuspected(p *clusterView) (found []Finding) {
	for _, m := range unexplained(p.members) {
		// a node that is cut off suspects all others
		suspecting := unexplained(m.suspecting)
		if len(suspecting) == 0 || len(m.failing) > 0 {
			continue
		}
		found = append(found, Finding{
			Severity: Risk, Nodes: addrs(m), key: m.ID, explains: idsOf(m),
			What: fmt.Sprintf("%s does not answer %s", m.Addr, names(suspecting)) + p.condition(m),
			Sure: "the node timeout has passed, but no majority of the primaries has confirmed the failure yet",
			How:  p.reconnect("look for a closed bus port, swapping, slow commands or network saturation on that host"),
		})
	}
	return found
}
