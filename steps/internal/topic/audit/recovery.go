package audit

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) recoveryActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`the cluster recovers`, t.recovers),
		step.Define(`the cluster recovers, and nodes? `+step.Nodes+` (?:is|are) made its primar(?:y|ies)`,
			t.recoversWithRoles),
	}
}

const (
	// A cluster gets this many node timeouts to recover, and at least this long: an election with split votes is
	// repeated after four node timeouts, and never within four seconds.
	recoveryTimeouts = 20
	recoveryFloor    = 20 * time.Second
	// failoverRetry is when CLUSTER FAILOVER is repeated. A replica gives up after five seconds.
	failoverRetry = 6 * time.Second
)

// patience returns how many node timeouts a cluster gets to recover.
func (t *topic) patience() int { return max(recoveryTimeouts, int(recoveryFloor/t.NodeTimeout)) }

// recovers waits until the cluster is healthy without help.
func (t *topic) recovers() error {
	if t.audit == nil {
		return errNoAudit
	}
	for _, m := range t.Cluster.Members {
		if m.Down {
			return verdict.InvalidStep("node %s is down; restart or resume it first", m.Name)
		}
		if m.WasDown { // as when the cluster was formed; a server that refuses is only slower
			_, _ = m.Ask(t.Ctx, "CONFIG", "SET", "repl-diskless-sync-delay", "0")
		}
	}
	t.audit.hushed.Store(true)
	defer t.audit.hushed.Store(false)
	if err := t.Within(t.patience(), func() error { _, err := t.healthyView(); return err }); err != nil {
		return err
	}
	if err := t.lookAtAll(); err != nil {
		return err
	}
	t.audit.mutex.Lock()
	defer t.audit.mutex.Unlock()
	clear(t.audit.round.restarted) // every replica has the keys of its primary
	return nil
}

// recoversWithRoles then gives the nodes the roles that later steps rely on, as an operator would, since elections have
// no certain winner. Each node follows the named one with its letter.
func (t *topic) recoversWithRoles(names string) error {
	primaries, err := t.Nodes(names)
	if err != nil {
		return err
	}
	for _, m := range t.Cluster.Members {
		if primaryFor(m, primaries) == nil {
			return verdict.InvalidStep("no primary is named for node %s; name one node of each letter", m.Name)
		}
	}
	if err := t.recovers(); err != nil {
		return err
	}
	return t.Within(2*t.patience(), func() error {
		v, err := t.healthyView()
		if err != nil {
			return err
		}
		return t.assignRoles(v, primaries)
	})
}

// primaryFor returns the node of a list that has the letter of m, or nil.
func primaryFor(m *cluster.Member, primaries []*cluster.Member) *cluster.Member {
	i := slices.IndexFunc(primaries, func(p *cluster.Member) bool { return p.Name[0] == m.Name[0] })
	if i < 0 {
		return nil
	}
	return primaries[i]
}

// healthyView returns the view that all nodes share, or the first problem of the cluster.
func (t *topic) healthyView() (*cluster.View, error) {
	var views []*cluster.View
	err := t.EachView("every node", func(v *cluster.View) error {
		if id := v.Own().ID; id != v.Of.ID { // it has lost its files, or was reset
			v.Of.ID = id
			v.Of.Epochs.Renamed()
		}
		views = append(views, v)
		return nil
	})
	if err != nil {
		return nil, err
	}
	for _, holds := range []func(v, first *cluster.View) error{t.knowsAll, t.followsAPrimary, t.agrees, t.serves} {
		for _, v := range views {
			if err := holds(v, views[0]); err != nil {
				return nil, err
			}
		}
	}
	return views[0], nil
}

func (t *topic) knowsAll(v, _ *cluster.View) error {
	const want = "every node connected to every other, and to no more"
	for _, m := range t.Cluster.Members {
		if state := v.State(m.Name); state != "connected" {
			return t.Check(v.Of.Name, false, fmt.Sprintf("node %s as %q", m.Name, state), want)
		}
	}
	return t.Check(v.Of.Name, len(v.Lines) == len(t.Cluster.Members), strings.Join(v.Names(), ", "), want)
}

func (t *topic) followsAPrimary(v, _ *cluster.View) error {
	primary := t.Cluster.NameOf(v.Own().PrimaryID)
	return verdict.With(verdict.Detail{RuleID: "follows-a-primary", Value: v.Role(primary)},
		t.Check(v.Of.Name, primary == "" || v.Role(primary) == "primary",
			fmt.Sprintf("a replica of %s, which is a %s", primary, v.Role(primary)), "no replica of a replica"))
}

func (t *topic) agrees(v, first *cluster.View) error {
	if open := v.OpenSlots(); len(open) > 0 {
		return verdict.With(verdict.Detail{RuleID: "no-open-slot", Value: v.Role(v.Of.Name) + ": " + open[0]},
			t.Check(v.Of.Name, false, "slot "+strings.Join(open, ", "), "no open slot"))
	}
	for _, m := range t.Cluster.Members {
		describe := func(v *cluster.View) string {
			return fmt.Sprintf("%s with slots %q", v.Role(m.Name), v.SlotsOf(m.Name))
		}
		if own, other := describe(v), describe(first); own != other {
			return verdict.With(disagreement(v, first, m.Name), t.Check(v.Of.Name, false,
				fmt.Sprintf("%s as a %s, and on node %s as a %s", m.Name, own, first.Of.Name, other),
				"the same roles and slots on every node"))
		}
	}
	return nil
}

// disagreement describes how two views differ about a node. For slots, the value is the two owners of the first one.
func disagreement(v, other *cluster.View, node string) verdict.Detail {
	if v.Role(node) != other.Role(node) {
		return verdict.Detail{RuleID: "same-roles", Value: v.Role(node)}
	}
	slot, _ := v.Owners().FirstWhere(other.Owners(), func(a, b string) bool { return a != b })
	return verdict.Detail{RuleID: "same-slots", Value: v.Owner(slot) + " " + other.Owner(slot)}
}

func (t *topic) serves(v, _ *cluster.View) error {
	if err := t.hasField(v.Of, "cluster_state", "ok", "CLUSTER", "INFO"); err != nil || v.Own().PrimaryID == "" {
		return err
	}
	return t.hasField(v.Of, "master_link_status", "up", "INFO", "replication")
}

func (t *topic) hasField(m *cluster.Member, field, want string, request ...string) error {
	info, err := m.Info(t.Ctx, request...)
	if err != nil {
		return t.NoAnswer(m, err)
	}
	return t.CheckEqual(m.Name, field+":"+info[field], field+":"+want)
}

// assignRoles sends the request that brings the cluster closer to the roles, and fails until it has them.
func (t *topic) assignRoles(v *cluster.View, primaries []*cluster.Member) error {
	owners := map[byte]*cluster.Member{} // by letter
	for _, m := range t.Cluster.Members {
		if v.SlotsOf(m.Name) == "" {
			continue
		}
		if other := owners[m.Name[0]]; other != nil {
			return &verdict.Missed{Reason: fmt.Sprintf("nodes %s and %s both have slots now", other.Name, m.Name)}
		}
		owners[m.Name[0]] = m
	}
	for _, m := range t.Cluster.Members {
		owner := owners[m.Name[0]]
		if owner == nil {
			return &verdict.Missed{Reason: fmt.Sprintf("the shard of node %s has no slots any more", m.Name)}
		}
		if role := v.Role(m.Name); m != owner && role != "replica of "+owner.Name {
			reply, err := t.Client("operator").Do(m, "CLUSTER", "REPLICATE", owner.ID)
			if err != nil {
				return err
			}
			return t.Check(m.Name, false, fmt.Sprintf("a %s, after %s", role, reply),
				"a node that follows the primary that CLUSTER REPLICATE names")
		}
	}
	for _, m := range primaries {
		if owners[m.Name[0]] == m {
			continue
		}
		if time.Since(t.audit.requested[m.Name]) > failoverRetry {
			if _, err := t.Client("operator").Do(m, "CLUSTER", "FAILOVER"); err != nil {
				return err
			}
		}
		return t.Check(m.Name, false, "a "+v.Role(m.Name), "a replica that takes over after CLUSTER FAILOVER")
	}
	return nil
}

// isStored checks that every write is on every replica, and that no append-only file lags.
func (t *topic) isStored() error {
	return t.EachView("every running node", func(v *cluster.View) error {
		own, err := v.Of.Info(t.Ctx, "INFO")
		if err != nil {
			return t.NoAnswer(v.Of, err)
		}
		for _, field := range []string{"aof_buffer_length", "aof_rewrite_in_progress", "aof_rewrite_scheduled"} {
			if value := own[field]; value != "" && value != "0" {
				return t.Check(v.Of.Name, false, field+":"+value, "an append-only file that catches up")
			}
		}
		primary := t.Cluster.Member(t.Cluster.NameOf(v.Own().PrimaryID))
		if primary == nil || primary.Down {
			return nil
		}
		ahead, err := primary.Info(t.Ctx, "INFO", "replication")
		if err != nil {
			return t.NoAnswer(primary, err)
		}
		link, offset := own["master_link_status"], own["slave_repl_offset"]
		return t.Check(v.Of.Name, link == "up" && offset == ahead["master_repl_offset"],
			fmt.Sprintf("link %s and offset %s of %s", link, offset, ahead["master_repl_offset"]),
			"a replica that catches up")
	})
}
