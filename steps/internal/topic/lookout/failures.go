package lookout

import (
	"fmt"
	"time"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// failure is what a node has last said of a primary with slots.
type failure struct {
	well   time.Time // when it was asked and did not mark it
	marked bool      // it has marked it since
	epoch  uint64    // the primary's config epoch then; with another one, it may have been a replica in between
}

const ruleUndo = "a primary with slots stays marked as failed for two node timeouts, so that a replica can take over"

// keepsFailures checks that a node does not take back a FAIL too soon. It was asked for its view at a time.
func (l *lookout) keepsFailures(v *cluster.View, asked time.Time) error {
	for _, line := range v.Lines {
		name := l.Cluster.NameOf(line.ID)
		pair := [2]string{v.Of.Name, name}
		before := l.failures[pair]
		switch {
		case line.SlotCount() == 0 || !hasCandidate(v, line.ID):
			delete(l.failures, pair)
		case line.HasFlag("fail"):
			if before != nil {
				before.marked = true
			}
		case before != nil && before.marked && before.epoch == line.ConfigEpoch &&
			time.Since(before.well) < 2*l.NodeTimeout:
			detail := verdict.Detail{Class: reports.ClassTiming, RuleID: "fail-lasts"}
			return &verdict.Violation{Node: v.Of.Name, Rule: ruleUndo, Detail: detail, Text: fmt.Sprintf(
				"node %s has marked %s as failed and taken that back, both within %s", v.Of.Name, name,
				time.Since(before.well).Round(time.Millisecond))}
		default:
			l.failures[pair] = &failure{well: asked, epoch: line.ConfigEpoch}
		}
	}
	return nil
}

// hasCandidate reports whether a primary has a replica that may take over.
func hasCandidate(v *cluster.View, id string) bool {
	for _, l := range v.Lines {
		if l.PrimaryID == id && !l.HasFlag("nofailover") {
			return true
		}
	}
	return false
}
