package catalogue

import (
	"regexp"
	"slices"
	"strings"
)

// This file derives from a scenario's steps on which parts of Redis's design it rests. They are not added to its needs,
// because they ask nothing of a target that shares the design: no special cluster, and no permission.

// premiseWords match the steps that rest on a premise.
var premiseWords = []struct {
	premise string
	words   *regexp.Regexp
}{
	{"redis-bus", regexp.MustCompile(`\bpuppets? [A-Z]|\ba stranger (sends|opens|asks)\b|\bon the bus\b|\bbus messages\b` +
		`|\bha(s|ve) sent node\b|\basked for votes\b|\bcluster_stats_messages_|\b(accept|reject)s? a peer\b`)},
	{"epochs", regexp.MustCompile(`\b(config|current) epochs?\b|\bthe epoch\b|\bcluster_(current|my)_epoch\b` +
		`|\bCLUSTER (BUMPEPOCH|SET-CONFIG-EPOCH)\b`)},
	{"elections", regexp.MustCompile(`\bmarks? .* as "fail\??"|\bsuspects?\b|\bhealth bulk "fail|\bvotes?\b` +
		`|\bCLUSTER COUNT-FAILURE-REPORTS\b`)},
	// Other key counts can come from KEYS, but that hides the expired keys that a node still holds.
	{"key-counts", regexp.MustCompile(`(?s)\b(PX|EX|P?EXPIRE\w*|expires?)\b.*\bkey counts?\b`)},
}

// Steps that show who replaces a primary, or stops the cluster, after a fault.
var (
	typedFrames = regexp.MustCompile(`(\S+) frames from `)
	outage      = regexp.MustCompile(`\b(is|are) (killed|stopped|paused|cut off)\b|\bare lost$|\bSHUTDOWN\b`)
	promotion   = regexp.MustCompile(`\bCLUSTER FAILOVER\b|\bpromote|\bcontroller\b|\boperator\b`)
	reaction    = regexp.MustCompile(`\blists? \S+\d as a primary\b|\bexactly one of .* is a primary\b` +
		`|\bnames? \S+\d as the owner\b|\btake[sn]? over\b|\bcluster_state "fail"` +
		`|"MOVED \d+ <[A-Z]\d\.addr>"|"CLUSTERDOWN\b`)
)

// Premises returns the parts of Redis's design that the scenario's steps rest on, by the names of their abilities.
func (s *Scenario) Premises() []string {
	var all []string
	if slices.Contains(s.Needs, "puppet") || slices.ContainsFunc(s.Steps, namesFrameType) {
		all = append(all, "redis-bus")
	}
	text := strings.Join(s.Steps, "\n")
	for _, p := range premiseWords {
		if !slices.Contains(all, p.premise) && p.words.MatchString(text) {
			all = append(all, p.premise)
		}
	}
	if !slices.Contains(all, "elections") && s.expectsReaction() {
		all = append(all, "elections")
	}
	return all
}

func namesFrameType(step string) bool {
	m := typedFrames.FindStringSubmatch(step)
	return m != nil && m[1] != "all"
}

// expectsReaction reports whether the nodes have to react to a fault, without anybody promoting a replica.
func (s *Scenario) expectsReaction() bool {
	isOut := false
	for _, step := range s.Steps {
		switch {
		case promotion.MatchString(step):
			isOut = false
		case outage.MatchString(step):
			isOut = true
		case isOut && reaction.MatchString(step):
			return true
		}
	}
	return false
}
