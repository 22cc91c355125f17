package audit

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// auditor implements world.Auditor.
type auditor struct {
	*audit
	topic *topic
}

// Review implements world.Auditor. If the cluster is not healthy, it checks only the slots that nothing has disturbed.
// It leaves out keys with blocked clients, whose values may be on their way.
func (a auditor) Review() error {
	t := a.topic
	if !slices.ContainsFunc(t.RemainingSteps(), func(s string) bool { return strings.HasSuffix(s, auditSentence) }) {
		return nil // the scenario may have destroyed keys on purpose
	}
	a.gate.Lock()
	defer a.gate.Unlock()
	wasHealthy := t.isHealthy()
	contents := map[*key][]content{}
	for _, c := range a.clients {
		if wasHealthy || a.isSteady(c.slot) {
			read, _ := t.readKeys([]*client{c}) // a slot that is down shows nothing
			maps.Copy(contents, read)
		}
	}
	if len(contents) > 0 && t.lookAtAll() != nil {
		clear(contents) // a failover may have gone unnoticed
	}
	isHealthy := wasHealthy && t.isHealthy()

	a.mutex.Lock()
	defer a.mutex.Unlock()
	broken := a.breach
	for _, c := range a.clients {
		for _, k := range c.keys {
			if got, isRead := contents[k]; isRead && c.waiters[k] == nil && (isHealthy || a.round.isSteady(c.slot)) {
				_, b := c.judge(k, got)
				broken = cmp.Or(broken, b)
			}
		}
	}
	if broken == nil {
		return nil
	}
	return t.failure(broken)
}

func (a *audit) isSteady(slot int) bool {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	return a.round.isSteady(slot)
}

func (t *topic) isHealthy() bool {
	if len(t.Cluster.Running()) < len(t.Cluster.Members) {
		return false
	}
	_, err := t.healthyView()
	return err == nil
}

// failure returns the error for a breach. The audit goes by the failovers that it has seen, whatever has caused them,
// so no stall explains wrong keys. Replies and messages are only demanded while nothing fails, which a stall can hide.
func (t *topic) failure(b *breach) error {
	detail := verdict.Detail{Class: reports.ClassWrongData, RuleID: "audit", Certain: true}
	if b.rule == ruleReply || b.rule == ruleHeard {
		detail.Class, detail.Certain = reports.ClassWrongReply, false
	}
	return verdict.With(detail, t.Check("", false, b.text, b.rule))
}
