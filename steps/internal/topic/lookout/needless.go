package lookout

import (
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/monitor"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// This file has the statements about work and time that a cluster had no reason for. "Since the last audit" is since
// the lookout began, before the first one.

func (t *topic) needlessWorkStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(step.Who+` (?:has|have) held (no|an) election since the last audit`, t.heldElection),
		step.Define(step.Who+` (?:has|have) served no full synchronization since the last audit`, t.servedNoFullSync),
		step.Define(`no role, slot, epoch or address has changed since the last audit`, t.nothingHasChanged),
		step.Define(`node `+step.Node+` was replaced as soon as the protocol allows`, t.wasReplacedInTime),
	}
}

// state is what a node has and has done. A server without the counters has done nothing.
type state struct {
	configuration       string
	requests, fullSyncs int
}

func (l *lookout) stateOf(m *cluster.Member) (state, error) {
	v, err := l.View(m)
	if err != nil {
		return state{}, err
	}
	own := v.Own()
	s := state{configuration: fmt.Sprintf("a %s at %s with slots %q", v.Role(m.Name), own.Addr, v.SlotsOf(m.Name))}
	if own.PrimaryID == "" {
		s.configuration += fmt.Sprint(" and config epoch ", own.ConfigEpoch)
	}
	if open := v.OpenSlots(); len(open) > 0 {
		s.configuration += ", and slot " + strings.Join(open, ", ")
	}
	info, _ := m.Info(l.Ctx, "CLUSTER", "INFO")
	stats, _ := m.Info(l.Ctx, "INFO", "stats")
	s.requests = parse.Number(info["cluster_stats_messages_auth-req_sent"])
	s.fullSyncs = parse.Number(stats["sync_full"])
	return s, nil
}

// compare calls check with the states of some nodes at the last audit and now.
func (t *topic) compare(subject string, check func(name string, before, now state) error) error {
	if t.lookout == nil {
		return errNoLookout
	}
	return t.Each(subject, func(m *cluster.Member) error {
		now, err := t.lookout.stateOf(m)
		if err != nil {
			return err
		}
		return check(m.Name, t.lookout.settled[m.Name], now)
	})
}

func (t *topic) heldElection(subject, article string) error {
	want := map[string]string{"no": "no needless election", "an": "an election"}[article]
	return t.compare(subject, func(name string, before, now state) error {
		requests := max(0, now.requests-before.requests)
		return t.Check(name, (requests > 0) == (article == "an"), fmt.Sprint(requests, " requests for votes"), want)
	})
}

func (t *topic) servedNoFullSync(subject string) error {
	return t.compare(subject, func(name string, before, now state) error {
		return t.Check(name, now.fullSyncs <= before.fullSyncs,
			fmt.Sprint("sync_full has risen by ", now.fullSyncs-before.fullSyncs), "no needless full synchronization")
	})
}

func (t *topic) nothingHasChanged() error {
	return t.compare("every node", func(name string, before, now state) error {
		return t.CheckEqual(name, now.configuration, before.configuration)
	})
}

// wasReplacedInTime judges the failover of a primary that was killed, stopped or paused, by the frames on the bus.
func (t *topic) wasReplacedInTime(name string) error {
	switch l := t.lookout; {
	case l == nil:
		return errNoLookout
	case l.history == nil:
		return &verdict.Unsupported{Reason: "the lookout sees no frames: that takes @needs:proxy and Redis's bus"}
	case l.ended[name].IsZero():
		return verdict.InvalidStep("node %s was not killed, stopped or paused", name)
	}
	outage := monitor.Outage{Primary: name, Began: t.lookout.ended[name], Replicas: t.Cluster.Shape.Replicas}
	t.Checks++
	return t.lookout.judgeFrames(func(h *monitor.History) *monitor.Breach { return h.Failover(outage) })
}
