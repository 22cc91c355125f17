package audit

import (
	"cmp"
	"testing"
	"time"
)

func TestJudgeTakings(t *testing.T) {
	type values = []int64
	failover := allowance{mayLose: func(w *write) bool { return !w.replicated }}
	for name, c := range map[string]struct {
		key        *key
		taken      values
		unanswered int
		allowed    allowance
		rule       string
	}{
		"each once":                    {history(listQueue, nil, "aua"), values{1, 3}, 0, noLoss, ""},
		"an unknown write":             {history(listQueue, nil, "ua"), values{2, 1}, 0, noLoss, ""},
		"one is missing":               {history(listQueue, nil, "aa"), values{2}, 0, noLoss, ruleKept},
		"lost with its connection":     {history(zsetQueue, nil, "aa"), values{2}, 1, noLoss, ""},
		"two lost with one connection": {history(groupStream, nil, "aaa"), values{3}, 1, noLoss, ruleKept},
		"lost in a failover":           {history(listQueue, nil, "aw"), values{2}, 0, failover, ""},
		"lost despite WAIT":            {history(listQueue, nil, "wa"), values{2}, 0, failover, ruleKept},
		"twice":                        {history(listQueue, nil, "a"), values{1, 1}, 1, noLoss, ruleOnce},
		"again after a failover":       {history(listQueue, nil, "w"), values{1, 1}, 0, failover, ""},
		"refused":                      {history(listQueue, nil, "ra"), values{1, 2}, 0, noLoss, ruleGone},
		"from an earlier round":        {history(groupStream, values{1}, "a"), values{1, 2}, 0, failover, ruleGone},
		"invented":                     {history(listQueue, nil, "a"), values{1, 9}, 0, failover, ruleWritten},
		"a reader loses nothing":       {history(tailedStream, nil, "aa"), values{2}, 1, noLoss, ruleKept},
	} {
		got := takings{unanswered: c.unanswered}
		for _, n := range c.taken {
			got.elements = append(got.elements, &write{number: n, node: "A"})
		}
		if _, b := c.key.judgeTakings(got, nil, c.allowed); cmp.Or(b, &breach{}).rule != c.rule {
			t.Errorf("%s: %+v, want the rule %q", name, b, c.rule)
		}
	}
}

func TestJudgeMessages(t *testing.T) {
	type values = []int64
	published := history(list, nil, "aaar").writes // by node A
	for i, w := range published {
		w.sent = time.Unix(int64(2*i+1), 0)
	}
	for name, c := range map[string]struct {
		node  string
		since int64
		heard values
		quiet bool
		rule  string
	}{
		"all":                       {"B", 0, values{1, 2, 3}, true, ""},
		"subscribed later":          {"A", 2, values{2, 3}, true, ""},
		"ended earlier":             {"A", 0, values{1}, true, ""},
		"a gap at the same node":    {"A", 0, values{1, 3}, false, ruleHeard},
		"a gap after a fault":       {"B", 0, values{1, 3}, false, ""},
		"a gap in a quiet round":    {"B", 0, values{1, 3}, true, ruleHeard},
		"twice":                     {"B", 0, values{1, 1}, false, ruleOnce},
		"refused":                   {"B", 0, values{4}, false, ruleGone},
		"one that nobody published": {"B", 0, values{5}, false, ruleWritten},
	} {
		b := judgeMessages("c", 4, published, []*subscription{{c.node, time.Unix(c.since, 0), c.heard}}, c.quiet)
		if cmp.Or(b, &breach{}).rule != c.rule {
			t.Errorf("%s: %+v, want the rule %q", name, b, c.rule)
		}
	}
}
