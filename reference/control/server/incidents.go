package server

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// A node may have incidentsAtOnce changes of its health, and as many of its role. Then it gets one in each
// incidentEvery, which tells its state at that time.
const (
	incidentsAtOnce = 10
	incidentEvery   = 5 * time.Minute
)

// incident is something that has happened to a node, in the words of its Event.
type incident struct{ what, detail string }

// chronicle finds incidents by comparing views of the cluster with what it has told of each node, by id.
type chronicle map[string]*toldNode

type toldNode struct {
	address, run, primary string
	isSilent, isFailed    bool
	health, role          allowance
}

// allowance limits a series of incidents.
type allowance struct {
	restored time.Time // when all of it is available again
	isSpent  bool      // that has been told
}

// take reports whether an incident may be told, and else whether it is the first that may not.
func (a *allowance) take(now time.Time) (granted, isFirstDenied bool) {
	if a.restored.Before(now) {
		*a = allowance{restored: now}
	}
	if a.restored.Sub(now) > (incidentsAtOnce-1)*incidentEvery {
		isFirstDenied, a.isSpent = !a.isSpent, true
		return false, isFirstDenied
	}
	a.restored = a.restored.Add(incidentEvery)
	return true, false
}

// update returns the incidents since the last view. The first view of a node has none.
func (c chronicle) update(seen *topology.Cluster, now time.Time) []incident {
	var health, roles []incident // a failure comes before the election that it causes
	for _, m := range seen.Nodes {
		if c[m.ID] == nil && (m.Answers || m.Failed()) {
			c[m.ID] = &toldNode{address: m.ID, run: m.Stats.Run, primary: m.Primary, isSilent: !m.Answers,
				isFailed: m.Failed()}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(c)) {
		told, m := c[id], seen.Node(id)
		if m == nil && len(seen.Views) > 0 {
			delete(c, id)
			continue
		}
		m = cmp.Or(m, &topology.Member{}) // no node answers
		told.address = cmp.Or(m.Address, told.address)
		tell := func(list *[]incident, a *allowance, what, detail string) bool {
			granted, isFirstDenied := a.take(now)
			if isFirstDenied {
				what, detail = "node-flapping", "changes too often: from now on it is reported every few minutes"
			}
			if granted || isFirstDenied {
				*list = append(*list, incident{what, told.address + " " + detail})
			}
			return granted
		}
		if what, detail := told.healthChange(m); what == "" || tell(&health, &told.health, what, detail) {
			told.isFailed = m.Failed() || told.isFailed && !m.Answers
			told.isSilent, told.run = !m.Answers, cmp.Or(m.Stats.Run, told.run)
		}
		if !m.Answers {
			continue
		}
		if what, detail := told.roleChange(m, seen); what == "" || tell(&roles, &told.role, what, detail) {
			told.primary = m.Primary
		}
	}
	return append(health, roles...)
}

func (told *toldNode) healthChange(m *topology.Member) (what, detail string) {
	switch {
	case m.Answers && told.run != "" && m.Stats.Run != "" && m.Stats.Run != told.run:
		return "node-restarted", "has restarted"
	case m.Failed() && !told.isFailed:
		return "node-failed", "is marked as failed"
	case !m.Answers && !told.isSilent:
		return "node-silent", "does not answer"
	case m.Answers && told.isSilent:
		return "node-returned", "answers again"
	case m.Answers && told.isFailed && !m.Failed():
		return "node-returned", "is no longer marked as failed"
	}
	return "", ""
}

func (told *toldNode) roleChange(m *topology.Member, seen *topology.Cluster) (what, detail string) {
	switch {
	case m.Primary == told.primary:
	case m.Primary != "":
		return "node-follows", "is now a replica of " + seen.Name(m.Primary)
	case !m.Slots.Empty():
		return "node-promoted", "has taken over as primary from " + seen.Name(told.primary)
	}
	return "", ""
}
