//go:build unix

package server

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/internal/dialer"
	"github.com/clusterspec/clusterspec/steps/check"
)

// This file takes clusterspec check at its word.

// forCheck returns the arguments with which check reaches the cluster.
func (p *play) forCheck() (ctx context.Context, seeds []string, limit time.Duration) {
	return dialer.With(p.ctx, p.site.dial), []string{p.node("C").address()}, 2 * time.Second
}

var advisedFailover = regexp.MustCompile(`CLUSTER FAILOVER (FORCE|TAKEOVER) on (\S+) keeps`)

// followCheck does what check advises for the findings of some severities.
func (p *play) followCheck(severities ...check.Severity) {
	p.endForecast() // the rule does not see the commands for redis-cli
	ctx, seeds, limit := p.forCheck()
	report, err := check.Check(ctx, seeds, limit, check.Options{})
	if err != nil {
		p.note("check: %v", err)
		return
	}
	for _, f := range report.Findings {
		if !slices.Contains(severities, f.Severity) {
			continue
		}
		p.note("check: %s: %s: %s %q", f.ID, f.What, f.How, f.Do)
		for _, line := range f.Do {
			p.changed = true
			p.typeIn(strings.Fields(strings.ReplaceAll(line, "'", "")))
		}
		if advice := advisedFailover.FindStringSubmatch(f.How); advice != nil {
			replica, now := p.node(advice[2]), p.observe()
			p.giveUpTail(now, now[replica.name])
			p.tell(replica, "CLUSTER FAILOVER %s", advice[1])
		}
	}
}

// typeIn carries out a command line of redis-cli or clusterspec ctl.
func (p *play) typeIn(words []string) {
	switch program := strings.Join(words[:3], " "); program {
	case "redis-cli -h 127.0.0.1":
		p.tell(p.node("127.0.0.1:"+words[4]), "%s", strings.Join(words[5:], " "))
		return
	case "redis-cli --cluster call":
		for _, a := range p.running() {
			p.tell(a, "%s", strings.Join(words[4:], " "))
		}
		return
	case "clusterspec ctl move":
		p.moveSlots(words[3], words[5])
	case "clusterspec ctl replicate":
		p.request("POST", "/cluster/nodes/"+words[3]+"/replicate", `{"replica_of": "`+words[5]+`"}`)
	case "clusterspec ctl failover":
		p.request("POST", "/cluster/nodes/"+words[3]+"/failover", "{}")
	case "clusterspec ctl rebalance": // the shapes are uneven on purpose
	default:
		p.Errorf("the search cannot type %q", words)
	}
	p.awaitOperations(operationTakes)
}

// askCheckToLose returns a function that checks, after the loss of a node, what check --lose has promised.
func (p *play) askCheckToLose(a *machine) (verify func()) {
	var loss *check.Loss
	facts, err := check.Look(p.forCheck())
	if err == nil {
		loss, err = check.Lose(facts, check.Options{}, "node:"+a.id, nil)
	}
	if err != nil {
		return func() { p.note("check --lose: %v", err) } // such as for a node that was removed
	}
	return func() {
		for _, gap := range loss.Shards {
			hasTakenOver := func() bool {
				return slices.ContainsFunc(slices.Collect(maps.Values(p.observe())),
					func(n *nodeState) bool { return strings.Contains(gap.By, n.Address) && !n.Slots.Empty() })
			}
			if gap.By != "" && !within(time.Minute, hasTakenOver) {
				p.fault("check --lose has promised that %s replaces %s", gap.By, gap.Primary)
			}
		}
	}
}
