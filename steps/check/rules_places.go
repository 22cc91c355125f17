package check

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

// placeRules are about losing a host or a zone.
func placeRules() []rule {
	return []rule{
		{"same-host", false, "If that host fails, the primary and all of its replicas are lost.", sameHost},
		{"same-zone", false, "If that zone fails, the primary and all of its replicas are lost.", sameZone},
		{"majority-host", false,
			"A failover needs a majority of the primaries. Without one, no replica takes over and the whole cluster " +
				"stops.", majorityHost},
		{"majority-zone", false,
			"A failover needs a majority of the primaries. Without one, no replica takes over and the whole cluster " +
				"stops.", majorityZone},
		{"few-primaries", false,
			"A failover needs votes from a majority of all primaries, counting the failed one. That takes at least " +
				"three.", fewPrimaries},
	}
}

// onOneHost reports whether all nodes have the same address, as in a test cluster on one machine.
func (p *clusterView) onOneHost() bool {
	return len(p.hosts()) < 2
}

// hosts returns the hosts of the nodes that have an address.
func (p *clusterView) hosts() (all []string) {
	for _, m := range p.members {
		if m.place() != "" && !slices.Contains(all, m.place()) {
			all = append(all, m.place())
		}
	}
	return all
}

func (m *member) hostPlace() string { return m.place() }

func (m *member) zonePlace() string { return m.zone }

func sameHost(p *clusterView) []Finding {
	return p.together((*member).hostPlace, "host", p.onOneHost())
}

func sameZone(p *clusterView) []Finding { return p.together((*member).zonePlace, "zone", false) }

// together finds shards whose nodes are all in the same place.
func (p *clusterView) together(place func(*member) string, what string, skip bool) []Finding {
	if skip {
		return nil
	}
	var where []string
	var all []*member
	for _, s := range p.shards {
		here := place(s.primary)
		if here == "" || len(s.replicas) == 0 ||
			slices.ContainsFunc(s.replicas, func(m *member) bool { return place(m) != here }) {
			continue
		}
		where = append(where, fmt.Sprintf("%s with %s in %s", s.primary.Addr, names(s.replicas), here))
		all = append(append(all, s.primary), s.replicas...)
	}
	if len(all) == 0 {
		return nil
	}
	return []Finding{{
		Severity: Risk, Nodes: addrs(all...), What: fmt.Sprintf(
			"%s entirely in one %s: %s", isOrAre(len(where), "shard"), what,
			strings.Join(where[:min(3, len(where))], "; ")),
		How: "add a replica in another " + what + ", or swap replicas of two shards with clusterspec ctl replicate; " +
			"a replica discards its data then, so its primary has the only copy until the other is synchronized" +
			switchStake,
	}}
}

func majorityHost(p *clusterView) []Finding {
	return p.majority((*member).hostPlace, "host", p.onOneHost())
}

func majorityZone(p *clusterView) []Finding { return p.majority((*member).zonePlace, "zone", false) }

// majority finds places whose loss leaves no majority of primaries.
func (p *clusterView) majority(place func(*member) string, what string, skip bool) (found []Finding) {
	if skip || len(p.shards) < 3 {
		return nil
	}
	in := map[string][]*member{}
	var places []string
	for _, s := range p.shards {
		here := place(s.primary)
		if here != "" && in[here] == nil {
			places = append(places, here)
		}
		in[here] = append(in[here], s.primary)
	}
	for _, here := range places {
		if left := len(p.shards) - len(in[here]); left < p.quorum() {
			f := Finding{
				Severity: Risk, Nodes: addrs(in[here]...), key: here,
				What: fmt.Sprintf("%d of %d primaries are in %s %s: losing it leaves %d, but a majority is %d",
					len(in[here]), len(p.shards), what, here, left, p.quorum()),
				How: "spread the primaries over at least three " + what + "s",
			}
			for _, r := range p.successors(place, here, in) {
				f.How, f.Do = "fail over to replicas elsewhere", append(f.Do, p.ctl("failover", r.ID))
			}
			for _, m := range only(in[here], (*member).answers) {
				for _, r := range only(p.shardOf(m).replicas, (*member).answers) {
					if lacks := r.shortcomings(m); len(lacks) > 0 {
						f.How += "; do not fail over to " + r.Addr + " while it has " + list(lacks)
					}
				}
			}
			found = append(found, f)
		}
	}
	return found
}

// successors returns replicas that, as primaries, leave a majority after the loss of any one place; nil if there are
// not enough. in has the primaries by place.
func (p *clusterView) successors(place func(*member) string, crowded string, in map[string][]*member) (all []*member) {
	most, primaries := len(p.shards)-p.quorum(), map[string]int{}
	for here := range in {
		primaries[here] = len(in[here])
	}
	for _, s := range p.shards {
		i := slices.IndexFunc(s.replicas, func(r *member) bool {
			return r.follows() && place(r) != "" && primaries[place(r)] < most && s.primary.answers() &&
				len(r.shortcomings(s.primary)) == 0
		})
		// a failover would lose the state of open slots
		if i >= 0 && place(s.primary) == crowded && primaries[crowded] > most && !p.isMoving(s.primary) {
			all = append(all, s.replicas[i])
			primaries[crowded]--
			primaries[place(s.replicas[i])]++
		}
	}
	if primaries[crowded] > most {
		return nil
	}
	return all
}

// quorum returns how many primaries must agree.
func (p *clusterView) quorum() int { return len(p.shards)/2 + 1 }

func fewPrimaries(p *clusterView) []Finding {
	if len(p.shards) == 0 || len(p.shards) > 2 {
		return nil
	}
	return []Finding{{
		Severity: Risk, What: fmt.Sprintf(
			"the cluster has only %s: no replica can take over if a primary fails", count(len(p.shards), "shard")),
		How: "start empty nodes, add them with clusterspec ctl add, and give them slots with clusterspec ctl rebalance",
	}}
}

// isLoopback reports whether host is a loopback address.
func isLoopback(host string) bool {
	addr, err := netip.ParseAddr(host)
	return err == nil && addr.IsLoopback()
}
