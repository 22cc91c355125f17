package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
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
		{"node-unreachable", true, "Clients are redirected to the address that a node announces, and cannot connect.",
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
	return slices.ContainsFunc(p.running(), func(other *member) bool {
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
	if m.facts.ip == "" || isLoopback(m.facts.ip) && !isLoopback(m.Host) {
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
	if len(p.contests()) > 0 {
		f.How = "CLUSTER MEET joins them again, but " + contestedStake
		return []Finding{f}
	}
	if endangered := p.endangered(); len(endangered) > 0 {
		f.How = "CLUSTER MEET joins them again, but " + lastCopyStake(endangered[0])
		return []Finding{f}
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
		if left := p.running()[0]; p.hasLastCopy(left) {
			f.How += ". " + p.rescue(left)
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
			How:  "restart it with its existing files: no replica has its keys",
		}
		if m.isGhost() {
			f.What = fmt.Sprintf("%s of node %s are down: another node has its address", count(m.SlotCount(), "slot"),
				m.ID)
		}
		if filled := only(s.replicas, func(r *member) bool { return r.keys() > 0 }); len(filled) > 0 {
			best := slices.MaxFunc(filled, func(a, b *member) int {
				return cmp.Compare(a.number("slave_repl_offset"), b.number("slave_repl_offset"))
			})
			f.Sure, f.How = p.election(filled), p.rescue(best)
		} else if silent := only(s.replicas, func(r *member) bool { return !r.answers() }); len(silent) > 0 {
			f.How = "restart it with its existing files. If these lack its keys, bring " + names(silent) +
				" back and fail over first: a primary that returns empty makes its replicas discard their keys"
		}
		found = append(found, f)
	}
	return found
}

// voters counts the primaries with slots that can vote, or can once they have loaded their data.
func (p *clusterView) voters() (n int) {
	for _, s := range p.shards {
		if m := s.primary; p.working(m) || m.facts != nil && m.facts.Loading {
			n++
		}
	}
	return n
}

// election says whether one of these replicas of a primary that is down takes over by itself.
func (p *clusterView) election(replicas []*member) string {
	switch {
	case p.voters() < p.quorum():
		return fmt.Sprintf("no replica can be elected: that takes the votes of %d primaries, and only %d of %d are up",
			p.quorum(), p.voters(), len(p.shards))
	case !slices.ContainsFunc(replicas, (*member).mayStand):
		return "no replica with its keys takes over by itself, because of cluster-replica-no-failover or " +
			"cluster-replica-validity-factor"
	}
	return "an eligible replica takes over within about two node timeouts, which resolves this"
}

// mayStand reports whether a replica starts an election by itself, as far as its options are known.
func (m *member) mayStand() bool {
	if m.HasFlag("nofailover") {
		return false
	}
	factor, timeout := numberIn(m.option("cluster-replica-validity-factor")), numberIn(m.option("cluster-node-timeout"))
	down := m.number("master_link_down_since_seconds") // -1: it has had no link since its start
	return factor == 0 || down >= 0 && down <= numberIn(m.option("repl-ping-replica-period"))+(factor+1)*timeout/1000
}

// rescue says how a replica's keys are served again while its primary is down.
func (p *clusterView) rescue(replica *member) string {
	how := fmt.Sprintf("on %s keeps that replica's %s, and gives up the writes that it has not received%s",
		replica.Addr, count(int(replica.keys()), "key"), replica.cutOffFor())
	const restart = ". Restart the primary instead only if its files have its keys: one that returns empty makes its " +
		"replicas discard theirs"
	if p.voters() < p.quorum() {
		return "CLUSTER FAILOVER TAKEOVER " + how + ". It needs no votes, so first make sure that the primaries are " +
			"down and not only cut off" + restart
	}
	return "CLUSTER FAILOVER FORCE " + how + restart
}

// cutOffFor says how long a replica has been without its primary, as the end of a sentence.
func (m *member) cutOffFor() string {
	if seconds := m.number("master_link_down_since_seconds"); seconds > 0 {
		return fmt.Sprintf("; its link has been down for %v", time.Duration(seconds)*time.Second)
	}
	return ""
}

func nodeGhost(p *clusterView) (found []Finding) {
	for _, m := range only(unexplained(p.members), (*member).isGhost) {
		f := Finding{
			Severity: Risk, Nodes: addrs(m), key: m.ID, explains: idsOf(m),
			What: fmt.Sprintf("node %s is still listed, but another node has taken its address", m.ID),
			How:  "make all nodes forget it, within one minute",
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

func nodeUnreachable(p *clusterView) []Finding {
	silent := only(unexplained(p.members), func(m *member) bool {
		return m.facts != nil && m.facts.Trouble != "" && len(m.failing) == 0 && len(m.suspecting) == 0
	})
	if len(silent) == 0 {
		return nil
	}
	reason, _, _ := strings.Cut(silent[0].facts.Trouble, "\n")
	return []Finding{{
		Severity: Problem, Nodes: addrs(silent...), key: silent[0].ID, explains: idsOf(silent...),
		What: fmt.Sprintf("%s cannot be reached from here, although %s no failure: %s", names(silent),
			othersSee(p), reason),
		Sure: "clients may be unaffected if they use another network than this machine",
		How:  "if it runs, set cluster-announce-ip and cluster-announce-port to an address that clients can reach",
	}}
}

func othersSee(p *clusterView) string {
	if len(p.running()) == 1 {
		return "the only reachable node reports"
	}
	return "the other nodes report"
}

func nodeFailed(p *clusterView) (found []Finding) {
	for _, m := range unexplained(p.members) {
		if len(m.failing) == 0 || !m.answers() && p.shardOf(m) != nil { // slotsDown reports these
			continue
		}
		f := Finding{Severity: Problem, Nodes: addrs(m), key: m.ID, explains: idsOf(m), stops: p.shardOf(m) != nil}
		if m.answers() {
			f.What = fmt.Sprintf("%s is marked as failed by %s, but answers this check", m.Addr, names(m.failing))
			f.Sure = "possible causes: a network partition, a closed bus port, or a recent restart"
			f.How = fmt.Sprintf("make sure that %s can reach port %d of %s", m.failing[0].Addr, m.BusPort, m.Host)
		} else {
			f.Severity, f.What = Risk, m.Addr+" is down; it had no slots"
			if s := p.shardOf(p.byID[m.PrimaryID]); s != nil && len(p.workingReplicas(s)) == 0 {
				f.What += ", but " + s.primary.Addr + " has no other working replica"
			}
			f.How = "restart it with its existing files"
			if f.Do = p.forget(m); f.Do != nil {
				f.How += " or, if it will not return, make all nodes forget it within one minute"
			}
		}
		found = append(found, f)
	}
	return found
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
			What: fmt.Sprintf("%s does not answer %s", m.Addr, names(suspecting)),
			Sure: "the node timeout has passed, but no majority of the primaries has confirmed the failure yet",
			How:  "look for a closed bus port, swapping, slow commands or network saturation on that host",
		})
	}
	return found
}
