package audit

import (
	"testing"
	"time"
)

// history builds a key: what it held, and one write for each letter, with the numbers that follow. a is acknowledged,
// w also replicated, u unknown and r refused. d is an acknowledged DEL.
func history(of kind, before []int64, writes string) *key {
	k := &key{name: "k", kind: of}
	k.begin([]content{{values: before}, {values: before}})
	if len(before) > 0 {
		k.last = before[len(before)-1]
	}
	for _, letter := range writes {
		k.last++
		w := &write{number: k.last, node: "A", replicated: letter == 'w',
			outcome: map[rune]outcome{'u': unknown, 'r': refused}[letter]}
		if letter != 'd' {
			w.result.values = []int64{k.last}
		}
		k.add(w)
	}
	return k
}

func TestJudge(t *testing.T) {
	type values = []int64
	calm := allowance{mayLose: func(*write) bool { return false }}
	failover := allowance{mayLose: func(w *write) bool { return !w.replicated }}
	everything := allowance{everything: true, mayLose: failover.mayLose}
	for name, c := range map[string]struct {
		key     *key
		got     values
		allowed allowance
		lost    int
		rule    string
	}{
		"a whole list":               {history(list, values{1}, "aa"), values{1, 2, 3}, calm, 0, ""},
		"a lost element":             {history(list, values{1}, "aa"), values{1, 3}, calm, 1, ruleKept},
		"lost in a failover":         {history(list, values{1}, "wa"), values{1, 2}, failover, 1, ""},
		"lost despite WAIT":          {history(list, values{1}, "wa"), values{1, 3}, failover, 1, ruleKept},
		"lost from an earlier round": {history(list, values{1}, "a"), values{2}, failover, 1, ruleKept},
		"unknown, absent":            {history(list, nil, "ua"), values{2}, calm, 0, ""},
		"unknown, late":              {history(list, nil, "ua"), values{2, 1}, calm, 0, ""},
		"out of order":               {history(list, nil, "aa"), values{2, 1}, calm, 0, ruleOrder},
		"refused, present":           {history(list, nil, "ra"), values{1, 2}, calm, 0, ruleGone},
		"back from an earlier round": {history(list, values{2}, "a"), values{1, 2, 3}, failover, 0, ruleGone},
		"all lost":                   {history(list, values{1}, "w"), nil, everything, 2, ""},
		"twice":                      {history(list, nil, "a"), values{1, 1}, everything, 0, ruleOnce},
		"invented":                   {history(list, nil, "a"), values{7}, everything, 0, ruleWritten},

		"an exact counter":         {history(counter, values{5}, "aar"), values{7}, calm, 0, ""},
		"a counter with unknowns":  {history(counter, values{5}, "auu"), values{7}, calm, 0, ""},
		"a low counter":            {history(counter, values{5}, "aa"), values{6}, calm, 1, ruleKept},
		"a counter after failover": {history(counter, values{5}, "wa"), values{6}, failover, 1, ""},
		"a high counter":           {history(counter, values{5}, "ar"), values{7}, calm, 0, ruleOnce},

		"the last value":           {history(register, values{1}, "aar"), values{3}, calm, 0, ""},
		"an untouched register":    {history(register, values{1}, "r"), values{1}, calm, 0, ""},
		"an unknown value":         {history(register, values{1}, "au"), values{3}, calm, 0, ""},
		"an older value":           {history(register, values{1}, "aa"), values{2}, calm, 1, ruleKept},
		"older after a failover":   {history(register, values{1}, "waa"), values{2}, failover, 2, ""},
		"back from deletion":       {history(register, values{1}, "d"), values{1}, calm, 1, ruleGone},
		"a register that vanished": {history(register, values{1}, ""), nil, failover, 0, ruleKept},
	} {
		lost, b := c.key.judge([]content{{values: c.got}}, c.allowed)
		if b == nil {
			b = &breach{}
		}
		if lost != c.lost || b.rule != c.rule {
			t.Errorf("%s: %d lost and %+v, want %d and the rule %q", name, lost, b, c.lost, c.rule)
		}
	}
}

func TestJudgeTransactionsAndExpiries(t *testing.T) {
	anyLoss := allowance{mayLose: func(*write) bool { return true }}
	one := []int64{1}
	_, b := history(pair, nil, "u").judge([]content{{values: one}, {}}, anyLoss)
	if b == nil || b.rule != ruleTogether {
		t.Errorf("half a transaction gives %+v", b)
	}
	for _, c := range []struct {
		given expiry
		got   content
		rule  string
	}{
		{soon, content{}, ""}, {soon, content{values: one, expiry: soon}, ""},
		{remote, content{values: one, expiry: remote}, ""}, {soon, content{values: one}, ruleExpiry},
		{never, content{values: one, expiry: remote}, ruleExpiry}, {remote, content{}, ruleKept},
	} {
		k := history(register, nil, "")
		k.last = 1
		k.begin([]content{{values: one, expiry: c.given}})
		if _, b := k.judge([]content{c.got}, anyLoss); (b == nil) != (c.rule == "") || b != nil && b.rule != c.rule {
			t.Errorf("%v after an expiry of %v gives %+v, want the rule %q", c.got, time.Duration(c.given), b, c.rule)
		}
	}
}

func TestAllowance(t *testing.T) {
	const slot = 7
	now := time.Now()
	restart := func(kept durability, isPrimary bool) func(*round) {
		return func(r *round) {
			r.down["A"] = shutdown{now, kept}
			r.fault("kill", "A", true)
			r.restart("A", isPrimary)
		}
	}
	request := func(forced bool, faults ...string) func(*round) {
		return func(r *round) {
			r.requests["A1"] = forced
			for _, kind := range faults {
				r.fault(kind, "A", true)
			}
			r.promotion("A1", "A")
		}
	}
	moved := func(from, to string, migrated bool, dies string) func(*round) {
		return func(r *round) {
			r.holds("B", slot)
			r.fault("kill", dies, true)
			r.promotion(dies+"1", dies)
			r.cross("k", from, to, migrated)
		}
	}
	for name, c := range map[string]struct {
		happen func(*round)
		want   string // which writes may be lost
	}{
		"nothing":                   {func(*round) {}, "none"},
		"a pause without failover":  {func(r *round) { r.fault("pause", "A", true) }, "none"},
		"a failover":                {func(r *round) { r.promotion("A1", "A") }, "unreplicated"},
		"a failover elsewhere":      {func(r *round) { r.promotion("B1", "B") }, "none"},
		"two failovers":             {func(r *round) { r.promotion("A1", "A"); r.promotion("A", "A1") }, "all"},
		"a planned failover":        {request(false), "none"},
		"planned, to a late node":   {request(false, "hold"), "none"},
		"planned, but cut off":      {request(false, "cut"), "unreplicated"},
		"a forced failover":         {request(true), "unreplicated"},
		"a restart with fsync":      {restart(keepsAll, true), "none"},
		"a restart without fsync":   {restart(keepsOlder, true), "recent"},
		"a restart without files":   {restart(keepsNothing, true), "all"},
		"a replaced node restarts":  {restart(keepsNothing, false), "none"},
		"a move":                    {func(r *round) { r.holds("B", slot) }, "none"},
		"a move and a replica dies": {func(r *round) { r.holds("B", slot); r.fault("kill", "B1", false) }, "none"},
		"the target of a move dies": {func(r *round) { r.holds("B", slot); r.fault("kill", "B", true) }, "all"},

		"an empty node after a planned failover": {func(r *round) {
			r.restart("A1", false)
			request(false)(r)
		}, "all"},

		"the key has left a source that dies":    {moved("A", "B", true, "A"), "all"},
		"the key has reached a target that dies": {moved("A", "B", true, "B"), "all"},
		"the key leaves the source's successor":  {moved("A1", "B", true, "A"), "unreplicated"},
		"the key reaches the target's successor": {moved("A", "B1", true, "B"), "none"},
		"the key has moved unseen":               {moved("A1", "B", false, "A"), "all"},
		"the key was asked for before": {func(r *round) {
			r.cross("k", "A", "B", false)
			moved("A", "B1", true, "B")(r)
		}, "all"},
	} {
		r := newRound(map[string]string{"A": "A", "A1": "A", "B": "B", "B1": "B"})
		r.holds("A", slot)
		c.happen(r)
		allowed, got := r.allowance(&key{name: "k", slot: slot}), "none"
		switch {
		case allowed.everything:
			got = "all"
		case allowed.mayLose(&write{node: "A", at: now.Add(-time.Minute), replicated: true}):
			got = "old and replicated"
		case allowed.mayLose(&write{node: "A", at: now, replicated: true}):
			got = "recent"
		case allowed.mayLose(&write{node: "A", at: now}):
			got = "unreplicated"
		}
		if got != c.want {
			t.Errorf("%s: %s writes may be lost, want %s", name, got, c.want)
		}
	}
}
