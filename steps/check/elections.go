package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// voters counts the primaries with slots that can vote, or can once they have loaded their data.
func (p *clusterView) voters() (n int) {
	for _, s := range p.shards {
		if m := s.primary; p.working(m) || m.facts != nil && m.facts.Loading {
			n++
		}
	}
	return n
}

// election says whether a replica of a primary that is down takes over by itself.
func (p *clusterView) election(s *shard) string {
	copies := p.copiesOf(s)
	switch usurpers := p.usurpers(s); {
	case p.voters() < p.quorum():
		return fmt.Sprintf("no replica can be elected: that takes the votes of %d primaries, and only %d of %d are up",
			p.quorum(), p.voters(), len(p.shards))
	case len(usurpers) > 0:
		return names(usurpers) + " may be elected without this shard's keys, and all its nodes then discard them"
	case len(copies) == 0:
		return ""
	case !slices.ContainsFunc(copies, (*member).mayStand):
		return "no replica with its keys takes over by itself, because of cluster-replica-no-failover or " +
			"cluster-replica-validity-factor"
	}
	return "an eligible replica takes over within about two node timeouts, which resolves this"
}

// usurpers returns the replicas that may be elected although they lack the keys of their shard.
func (p *clusterView) usurpers(s *shard) []*member {
	return only(s.replicas, func(r *member) bool { return r.mayStand() && (p.isForeign(r) || p.isBlank(r)) })
}

// isBarred reports whether a replica is configured to start no election.
func (m *member) isBarred() bool {
	return m.HasFlag("nofailover") || m.option("cluster-replica-no-failover") == "yes"
}

// isCutOff reports whether a replica is known to have no link to its primary.
func (m *member) isCutOff() bool { return m.info("master_link_status") == "down" }

// neverLinked reports whether a replica has had no link since its start or, on newer servers, in this shard.
func (m *member) neverLinked() bool { return m.number("master_link_down_since_seconds") < 0 }

func (m *member) mayStand() bool { return m.abstention() == "" }

// abstention says why a replica starts no election by itself, or "". Unknown options count as their defaults.
func (m *member) abstention() string {
	option := func(name, standard string) float64 { return numberIn(cmp.Or(m.option(name), standard)) }
	factor := option("cluster-replica-validity-factor", "10")
	valid := option("repl-ping-replica-period", "10") + (factor+1)*option("cluster-node-timeout", "15000")/1000
	switch {
	case m.isBarred():
		return "has cluster-replica-no-failover"
	case factor == 0:
		return ""
	case m.neverLinked():
		return "has not synchronized yet"
	case m.number("master_link_down_since_seconds") > valid:
		return "has had no link for longer than cluster-replica-validity-factor allows"
	}
	return ""
}

// doubt says why a replica cannot be relied on to take over with the keys of its shard, or "". voters are the
// primaries that are left.
func (p *clusterView) doubt(r *member, voters []*member) string {
	willing := only(voters, func(v *member) bool {
		if !v.answers() {
			return true
		}
		line := v.lineOf(r)
		return line != nil && line.PrimaryID == r.PrimaryID && !line.HasFlag("fail") && !line.HasFlag("fail?")
	})
	switch {
	case p.isForeign(r):
		return "has the keys of another shard"
	case !r.mayStand():
		return r.abstention()
	case p.isBlank(r):
		return "has no keys"
	case r.facts != nil && !r.answers():
		return "does not answer this check"
	case r.isCutOff() && p.working(p.byID[r.PrimaryID]):
		return "has no link, so it would take over with old data or not at all"
	case len(willing) < p.quorum():
		return "is not a working replica in the view of a majority"
	}
	return ""
}

// succession returns the replicas among the survivors of a shard that take over with its keys, or why none is sure to.
func (p *clusterView) succession(s *shard, survivors, voters []*member) (heirs []*member, whyNot string) {
	var doubts []string
	for _, r := range survivors {
		if slices.Contains(p.usurpers(s), r) {
			return nil, r.Addr + " " + p.doubt(r, voters) + ", and may be elected: this shard's keys are lost then"
		}
		if doubt := p.doubt(r, voters); doubt != "" {
			doubts = append(doubts, r.Addr+" "+doubt)
		} else {
			heirs = append(heirs, r)
		}
	}
	if len(heirs) > 0 {
		return heirs, ""
	}
	return nil, strings.Join(doubts, "; ")
}
