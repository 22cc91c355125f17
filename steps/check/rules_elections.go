package check

import "fmt"

// electionRules are about replicas that do not take over, or must not.
func electionRules() []rule {
	return []rule{
		{"replica-wrong-data", true,
			"If it takes over, the other nodes of the shard copy it and discard the shard's keys.", replicaWrongData},
		{"no-failover", true, "If the primary fails, its slots are down until somebody fails over.", noFailover},
	}
}

func replicaWrongData(p *clusterView) (found []Finding) {
	for _, s := range p.shards {
		for _, r := range s.replicas {
			f := Finding{Severity: Problem, Nodes: addrs(r), key: r.ID, explains: idsOf(r),
				What: fmt.Sprintf("%s is a replica of %s, but has ", r.Addr, s.primary.Addr),
				How:  "do not fail over to it before it has synchronized"}
			switch {
			case p.isForeign(r):
				f.What += count(int(r.keys()), "key") + " of another shard"
				f.How += p.foreignStake(r)
			case p.isBlank(r) && r.mayStand():
				f.What += "no keys"
			default:
				continue
			}
			if r.mayStand() {
				f.What += ", and can be elected by itself"
				f.How += ". Keep it out of elections with cluster-replica-no-failover, and undo that once its link is up"
			}
			if p.working(s.primary) {
				f.Sure = "this is normal while a new replica synchronizes"
				f.How += ". If it does not synchronize, " + linkHelp
			} else if r.mayStand() {
				f.Do = p.configure([]*member{r}, "cluster-replica-no-failover", "yes")
			}
			found = append(found, f)
		}
	}
	return found
}

// noFailover finds shards whose replicas are configured not to take over. replicaCutOff reports the other reasons.
func noFailover(p *clusterView) []Finding {
	var primaries, ready []*member
	for _, s := range p.shards {
		replicas := p.workingReplicas(s)
		if s.primary.explained || len(replicas) == 0 || len(only(replicas, (*member).isBarred)) < len(replicas) {
			continue
		}
		primaries = append(primaries, s.primary)
		ready = append(ready, only(replicas, func(r *member) bool {
			return r.follows() && s.primary.answers() && len(r.shortcomings(s.primary)) == 0
		})...)
	}
	if len(primaries) == 0 {
		return nil
	}
	return []Finding{{
		Severity: Risk, Nodes: addrs(primaries...),
		What: "every working replica of " + names(primaries) + " has cluster-replica-no-failover",
		Sure: "accept this finding if you fail over by other means",
		How:  "allow elections on the replicas that have their primary's data and settings" + inFilesToo,
		Do:   p.configure(ready, "cluster-replica-no-failover", "no"),
	}}
}
