package result

import (
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reports/text"
)

// Headline sums up the run in one sentence that agrees with Exit.
func (r *Report) Headline() string {
	return strings.TrimPrefix(r.claimsText()+"; "+r.outcomeText(), "; ") + text.After("; ", r.retriesText())
}

// retriesText says how many results needed a retry, or "".
func (r *Report) retriesText() string {
	if retried := r.Having(func(x *Result) bool { return x.Stalled > 0 }); len(retried) > 0 {
		return text.Plural(len(retried), "result") + " needed a retry"
	}
	return ""
}

// outcomeText gives the reason for the exit code.
func (r *Report) outcomeText() string {
	counts := r.Counts()
	switch r.Exit() {
	case ExitUnexpected:
		return r.unexpectedText()
	case ExitHarness:
		if counts[HarnessError] == 0 {
			return r.untestedText()
		}
		return fmt.Sprintf("nothing failed, but the harness broke %s on %s", text.Times(counts[HarnessError]),
			r.targetsWith((*Result).IsBroken))
	case ExitNothing:
		return "no case ran" + text.After(": ", r.untestedText())
	case ExitInconclusive:
		if r.countUndecided() == 0 {
			return "nothing failed, but only " + r.coverageText(r.BarelyJudged())
		}
		return fmt.Sprintf("nothing failed, but %s undecided", text.Plural(r.countUndecided(), "result")+" stayed")
	}
	headline := "all results are as declared"
	if known := len(r.Having((*Result).IsExcused)); known > 0 {
		headline = fmt.Sprintf("nothing fails that did not before; %s as before", text.Plural(known, "failure"))
	}
	return headline + text.After("; ", r.coverageText(r.mostlyUntested()))
}

// UnequippedWords says which cases did not run because this machine lacks something, or "".
func (r *Report) UnequippedWords() string {
	cases, missing := map[string]bool{}, []string{}
	for _, x := range r.Having(func(x *Result) bool { return x.lacks(LackMachine) }) {
		cases[x.Case] = true
		if !slices.Contains(missing, x.Lacking.Name) {
			missing = append(missing, x.Lacking.Name)
		}
	}
	if len(cases) == 0 {
		return ""
	}
	return fmt.Sprintf("%s did not run on every target: this machine lacks %s", text.Plural(len(cases), "case"),
		text.List(missing))
}

// untestedText says which targets could not be tested, or "".
func (r *Report) untestedText() string {
	if out := r.NotJudged(); len(out) > 0 {
		return names(out) + " could not be tested"
	}
	return ""
}

// NotJudged returns the targets that could not be tested: they failed to start, or were named but are missing.
func (r *Report) NotJudged() []Target {
	return slices.DeleteFunc(slices.Clone(r.Targets), func(t Target) bool { return t.Joined || !t.Broken && !t.Named })
}

// mostlyUntested returns the targets on which less than half of the cases ran.
func (r *Report) mostlyUntested() []Target {
	return slices.DeleteFunc(slices.Clone(r.Targets), func(t Target) bool {
		c := r.Coverage(t.Name)
		return !t.Joined || c.Judged*2 >= c.Asked
	})
}

// coverageText says how many cases ran on each target.
func (r *Report) coverageText(targets []Target) string {
	var parts []string
	for _, t := range targets {
		parts = append(parts, r.Coverage(t.Name).Words(t.Name))
	}
	return strings.Join(parts, "; ")
}

// unexpectedText describes the worst of the unexpected results.
func (r *Report) unexpectedText() string {
	failed := func(x *Result) bool { return x.Verdict == Fail && x.IsUnexpected() }
	stale := func(x *Result) bool { return x.Verdict != Fail && !x.LacksCommand() && x.IsUnexpected() }
	waiting := ""
	if n := len(r.Having((*Result).LacksCommand)); n > 0 {
		lacking := r.targetsWithVerb((*Result).LacksCommand)
		if slices.ContainsFunc(r.Targets, func(t Target) bool { return t.Client != nil }) {
			lacking = "the server does" // the columns have the names of libraries
		}
		waiting = fmt.Sprintf("%s for commands that %s not have", text.Verb(n, "case", "waits", "wait"), lacking)
	}
	if n := len(r.Having(failed)); n > 0 {
		return fmt.Sprintf("%s on %s", text.Plural(n, "unexpected result"), r.targetsWith(failed)) +
			text.After("; ", waiting)
	}
	if crashed := r.withFailedProbes(); len(crashed) > 0 {
		return names(crashed) + " crashed or hung on a probe" + text.After("; ", waiting)
	}
	if waiting != "" {
		return waiting
	}
	if n := len(r.Having(stale)); n > 0 {
		return fmt.Sprintf("%s on %s", text.Plural(n, "stale deviation"), r.targetsWith(stale))
	}
	if n := len(r.StaleEntries()); n > 0 {
		return text.Plural(n, "stale line") + " in " + r.Declaration.File
	}
	if missing := r.Missing(); len(missing) > 1 {
		return "required targets did not join: " + names(missing)
	}
	return "a required target did not join: " + names(r.Missing())
}

// Absence says in a word why a target did not take part, and the verdict whose colour it gets.
func (t Target) Absence() (string, Verdict) {
	if t.Broken {
		return "broken", HarnessError
	}
	return "absent", Unsupported
}

func (x *Result) IsBroken() bool { return x.Verdict == HarnessError }

// targetsWith names the targets with results that match a condition.
func (r *Report) targetsWith(what func(*Result) bool) string {
	var on []Target
	for _, t := range r.Targets {
		if slices.ContainsFunc(r.Having(what), func(x Result) bool { return x.Target == t.Name }) {
			on = append(on, t)
		}
	}
	return names(on)
}

// targetsWithVerb is targetsWith followed by the matching verb form.
func (r *Report) targetsWithVerb(what func(*Result) bool) string {
	on := map[string]bool{}
	for _, x := range r.Having(what) {
		on[x.Target] = true
	}
	if len(on) == 1 {
		return r.targetsWith(what) + " does"
	}
	return r.targetsWith(what) + " do"
}

// Identity is the target's server and version, "redis 7.0.15", or "" if its name says the same.
func (t Target) Identity() string {
	text := strings.TrimSpace(t.Server + " " + t.Version)
	if text == t.Name {
		text = ""
	}
	if c := t.Client; c != nil && t.Joined {
		text = "on " + text
		if t.Name != strings.TrimSpace(c.Library+" "+c.Version) {
			text = strings.TrimSpace(c.Library+" "+c.Version) + " " + text
		}
	}
	if t.Leave != "" {
		text = strings.TrimPrefix(text+", "+t.Leave, ", ")
	}
	if caveat, _, _ := strings.Cut(t.Reason, "\n"); t.Joined && caveat != "" {
		return strings.TrimPrefix(text+", "+caveat, ", ")
	}
	return text
}

// maxNames is how many targets a sentence names before it counts them instead.
const maxNames = 3

func names(targets []Target) string {
	if len(targets) > maxNames {
		return text.Plural(len(targets), "target")
	}
	list := make([]string, len(targets))
	for i, t := range targets {
		list[i] = t.Name
	}
	return text.List(list)
}
