package page

import (
	"path"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reports/result"
	"github.com/clusterspec/clusterspec/reports/text"
)

// role is what a target is in a comparison: a real server defines what is right, the reference shows what the suite
// expects, and a candidate is under test.
type role int

const (
	candidate role = iota
	reference
	realServer
)

// roleOf decides by how the target was started, not by what the server reports: many servers call themselves Redis.
func roleOf(t result.Target) role {
	if t.Client != nil {
		return candidate
	}
	if t.Kind == "reference" {
		return reference
	}
	spec, image := strings.CutPrefix(t.Spec, "docker:")
	if image {
		spec, _, _ = strings.Cut(spec, " ") // environment variables follow
		name, _, _ := strings.Cut(path.Base(spec), ":")
		return realIf(name == "redis" || name == "valkey" || name == "packed")
	}
	program, _, _ := strings.Cut(strings.TrimPrefix(spec, "exec:"), " ")
	return realIf(path.Base(program) == "redis-server" || path.Base(program) == "valkey-server")
}

func realIf(known bool) role {
	if known {
		return realServer
	}
	return candidate
}

// difference is a disagreement between targets about a scenario, in a few words and in a sentence.
type difference struct {
	Short, Text string
	// IsKnown means that a known bug explains it.
	IsKnown bool
}

// differences compares scenario, reference, real servers and candidates. Real servers are right, except for their known
// bugs. If the reference differs from all of them, it is wrong; if they differ from each other, the scenario needs a
// version tag; if none of them passes, the scenario itself is in doubt.
func differences(outcomes []*outcome) []difference {
	var does, doesNot [realServer + 1][]string
	var list []difference
	for _, o := range outcomes {
		if o.IsKnownFault() {
			if known := knownBug(o); !slices.Contains(list, known) {
				list = append(list, known)
			}
			continue
		}
		switch p := roleOf(o.Column.Target); o.Verdict {
		case result.Pass:
			does[p] = append(does[p], o.Column.Name)
		case result.Fail, result.Deviation:
			doesNot[p] = append(doesNot[p], o.Column.Name)
		}
	}
	add := func(short, text string) { list = append(list, difference{Short: short, Text: text}) }
	realDoes, realDoesNot := len(does[realServer]) > 0, len(doesNot[realServer]) > 0
	switch {
	case realDoes && realDoesNot:
		add("real servers differ",
			"Real servers differ: "+text.List(does[realServer])+" passed, "+text.List(doesNot[realServer])+
				" failed.")
	case realDoes && len(doesNot[reference]) > 0:
		add("the reference deviates", "The reference deviates: it failed, and every real server that ran it passed.")
	case realDoesNot && len(does[reference]) > 0:
		add("the reference deviates", "The reference deviates: it passed, and every real server that ran it failed.")
	case realDoesNot:
		add("the scenario may be wrong", "The scenario may be wrong: every real server that ran it failed.")
	}
	trusted := slices.Concat(does[realServer], does[reference])
	if !realDoesNot && len(trusted) > 0 && len(doesNot[candidate]) > 0 {
		who := deviates(doesNot[candidate])
		add(who, who+": "+text.List(trusted)+" passed.")
	}
	return list
}

// knownBug describes the bug for which an outcome is excused.
func knownBug(o *outcome) difference {
	short := "known bug in " + o.Column.Name
	if o.KnownBug != nil {
		short = o.KnownBug.String()
	}
	return difference{Short: short, Text: sentence(o.Declared.Reason), IsKnown: true}
}

// deviates names the targets that deviate.
func deviates(who []string) string {
	if len(who) == 1 {
		return who[0] + " deviates"
	}
	return text.List(who) + " deviate"
}
