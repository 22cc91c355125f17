package declaration

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/reports"
)

// Judge applies the declaration to one result. It does not need the other results, so it also works during a run.
//
//	a deviation that fails                    deviation
//	a deviation that passes, or has expired   stale; one that fails sometimes may pass
//	an unsupported feature whose case fails   unsupported
//
// Nothing excuses a case that could not be tested, because it did not run or the harness failed. Package judge decides
// whether an entry covers a failure.
func (f *File) Judge(x *reports.Result, c reports.Case, t reports.Target, today time.Time) {
	if !f.Concerns(t) {
		return
	}
	if command := f.commandOf(x); command != nil && isExcused(x, judge.Unsupported) {
		x.Lacking = &reports.Lack{Of: reports.LackServer, Name: x.WaitsFor()}
		declare(x, &command.Entry, reports.Unsupported, today)
		return
	}
	if premise := f.premiseOf(x, t); premise != nil && isExcused(x, judge.Premise) {
		declare(x, &premise.Entry, reports.Unsupported, today)
		return
	}
	at := slices.IndexFunc(f.Deviations, func(d Deviation) bool { return d.ID == c.ID })
	isPinned := at >= 0 && f.Deviations[at].Pin != Pin{} && len(x.Steps) > 0 // says more than an entry for a feature
	if feature := f.featureOf(x, c, t); feature != nil && !isPinned && isExcused(x, judge.Unsupported) {
		declare(x, &feature.Entry, reports.Unsupported, today)
		return
	}
	if at < 0 {
		return
	}
	f.Deviations[at].judge(x, today)
}

// isExcused reports whether an entry without a pin covers a result.
func isExcused(x *reports.Result, kind judge.Kind) bool {
	return judge.Decide(x, judge.Excuse{Kind: kind}).IsExcused()
}

func (d *Deviation) judge(x *reports.Result, today time.Time) {
	switch {
	case x.Verdict == reports.Pass && d.Sometimes:
		declare(x, &d.Entry, reports.Pass, today)
	case x.Verdict == reports.Pass:
		x.Declared = d.declared()
		x.Declared.Stale = "it passes; the entry can go"
	case x.Verdict == reports.Fail || d.Sometimes && failsSometimes(x):
		if other := d.otherWay(x); other != "" {
			x.Declared = d.declared()
			x.Declared.Stale = "it fails in another way: " + other
			return
		}
		declare(x, &d.Entry, reports.Deviation, today)
	case x.Verdict == reports.Flaky:
		x.Declared = d.declared() // declared, but still undecided
	}
}

// otherWay says how a failure of any run differs from the declared one, or returns "".
func (d *Deviation) otherWay(x *reports.Result) string {
	excuse := judge.Excuse{Kind: judge.Declared, Only: pattern{d}}
	if d.Sometimes {
		excuse.Kind = judge.Sometimes
	}
	for _, run := range failedRuns(x) {
		switch decision := judge.Decide(&run, excuse); {
		case decision.IsExcused():
		case d.Pin.class == "" && excuse.Only.Mismatch(&run) == "":
			return decision.Objection + "; if that is known, --update-declaration adds the class"
		default:
			return decision.Objection
		}
	}
	return ""
}

// failedRuns returns the runs in which a scenario has failed, of one that has not passed.
func failedRuns(x *reports.Result) []reports.Result {
	if len(x.Unpassed) == 0 {
		return []reports.Result{*x}
	}
	return slices.DeleteFunc(slices.Clone(x.Unpassed),
		func(run reports.Result) bool { return run.Verdict != reports.Fail })
}

// failsSometimes reports whether a scenario has passed in some runs, and failed in all others.
func failsSometimes(x *reports.Result) bool {
	return x.Verdict == reports.Flaky && len(failedRuns(x)) == len(x.Unpassed)
}

// declare replaces a failure by the verdict of the entry that declares it, unless the entry has expired.
func declare(x *reports.Result, e *Entry, v reports.Verdict, today time.Time) {
	x.Declared = e.declared()
	if x.Declared.Stale = e.expired(today); x.Declared.Stale != "" {
		return
	}
	x.Verdict = v
	if v == reports.Unsupported {
		x.Reason = "declared: " + e.Reason + "; otherwise: " + x.Reason
	}
}

// commandOf returns the entry for the missing command because of which the case failed.
func (f *File) commandOf(x *reports.Result) *Feature {
	command := reports.Lack{Name: x.WaitsFor()}.Word()
	at := slices.IndexFunc(f.Unsupported, func(u Feature) bool { return u.Kind == "command" && u.Name == command })
	if at < 0 {
		return nil
	}
	return &f.Unsupported[at]
}

// featureOf returns the entry for a feature that the case needs, and that its result shows to be missing. Abilities
// come first.
func (f *File) featureOf(x *reports.Result, c reports.Case, t reports.Target) *Feature {
	var found *Feature
	for i := range f.Unsupported {
		u := &f.Unsupported[i]
		if !slices.Contains(c.Tags, u.tag()) || !lacks(x, t, u) {
			continue
		}
		if found == nil || u.Kind == "ability" {
			found = u
		}
	}
	return found
}

// lacks reports whether a result shows that the feature is missing. For an ability the probe decides, otherwise the
// failure. A command does not excuse a failure before it was sent, nor a wrong result of it.
func lacks(x *reports.Result, t reports.Target, u *Feature) bool {
	if u.Kind == "ability" {
		notBegun := len(x.Steps) == 0
		return t.Lacks[u.Name] != "" && notBegun && (x.Verdict == reports.Unsupported || x.Verdict == reports.Fail)
	}
	return x.Verdict == reports.Fail && (u.Kind == "area" || len(x.Steps) == 0 || isRefused(x.Failure, u.Name))
}

// isRefused reports whether the server has answered a command, as tags write it, with an error in a failed scenario.
func isRefused(f *reports.Failure, command string) bool {
	if f == nil {
		return false
	}
	refuses := func(e reports.Exchange) bool { return hasCommand(e, command) && strings.HasPrefix(e.Reply, "error") }
	return refuses(reports.Exchange{Request: f.Request, Reply: f.Got}) || slices.ContainsFunc(f.Exchanges, refuses)
}

// hasCommand reports whether the request of an exchange has a command, as tags write it.
func hasCommand(e reports.Exchange, command string) bool {
	request := reports.Lack{Name: strings.Trim(e.Request, `"`)}.Word()
	return strings.HasPrefix(request+"-", command+"-")
}

// Apply calls Judge for all results of a report, and notes stale entries. all contains every case of the suite, so
// an id that was not selected is still known.
func (f *File) Apply(r *reports.Report, all []reports.Case, today time.Time) {
	cases, targets := map[string]reports.Case{}, map[string]reports.Target{}
	for _, c := range r.Cases {
		cases[c.ID] = c
	}
	for _, t := range r.Targets {
		targets[t.Name] = t
	}
	for i := range r.Results {
		x := &r.Results[i]
		f.Judge(x, cases[x.Case], targets[x.Target], today)
	}
	if several := count(r.Targets, func(t reports.Target) bool { return t.Joined }) > 1; several && f.Target == "" {
		for _, x := range r.Results {
			if x.IsStale() && x.Verdict == reports.Pass {
				x.Declared.Stale += ", or limit the file to one target with the line target: NAME"
			}
		}
	}
	r.Declaration = &reports.Declaration{File: f.Name, Stale: f.stale(r, all)}
	for _, t := range r.Targets {
		if f.Concerns(t) {
			f.expectProbes(r, t, today)
			r.Declaration.Targets = append(r.Declaration.Targets, t.Name)
		}
	}
}

// stale lists the entries that match no result.
func (f *File) stale(r *reports.Report, all []reports.Case) []reports.StaleEntry {
	var stale []reports.StaleEntry
	for _, d := range f.Deviations {
		if !slices.ContainsFunc(all, func(c reports.Case) bool { return c.ID == d.ID }) {
			stale = append(stale,
				reports.StaleEntry{Entry: d.ID, Line: d.Line, Why: "no scenario has this id" + withPrefix(d.ID, all)})
		}
	}
	if f.Target != "" && !slices.ContainsFunc(r.Targets, f.Concerns) {
		stale = append(stale,
			reports.StaleEntry{Entry: "target " + f.Target, Line: f.lineOf("target"),
				Why: "it matches no target of this run"})
	}
	for i := range f.Unsupported {
		u := &f.Unsupported[i]
		for _, t := range r.Targets {
			if why := f.whyNotMissing(u, r, t, all); t.Joined && f.Concerns(t) && why != "" {
				stale = append(stale, reports.StaleEntry{Entry: u.String(), Line: u.Line, Why: why})
				break
			}
		}
	}
	slices.SortFunc(stale, func(a, b reports.StaleEntry) int { return a.Line - b.Line })
	return stale
}

// withPrefix explains an id that matches several scenarios, which a deviation must not.
func withPrefix(id string, all []reports.Case) string {
	for _, c := range all {
		if strings.HasPrefix(c.ID, strings.TrimSuffix(id, "/")+"/") {
			return "; use the full id of one scenario, such as " + c.ID
		}
	}
	return ""
}

// whyNotMissing says why a target has a feature that is declared missing. It returns "" if the feature is missing or
// this run cannot tell.
func (f *File) whyNotMissing(u *Feature, r *reports.Report, t reports.Target, all []reports.Case) string {
	needs := func(c reports.Case) bool {
		return slices.Contains(c.Tags, u.tag()) || u.Kind == "ability" && slices.Contains(c.Needs, u.Name)
	}
	waits := func(x reports.Result) bool {
		return x.Target == t.Name && x.Lacking != nil && x.Lacking.Of == reports.LackServer &&
			x.Lacking.Word() == u.Name
	}
	if u.isPremise() || u.Kind == probeKind || u.Kind == "command" && slices.ContainsFunc(r.Results, waits) {
		return ""
	}
	if !slices.ContainsFunc(all, needs) {
		return "no scenario has this tag" + u.known(all)
	}
	if u.Kind == "ability" {
		begun := func(x reports.Result) bool {
			return x.Target == t.Name && x.Verdict.Ran() && needs(*r.CaseOf(x.Case))
		}
		// Another machine may lack it, and some abilities are only probed for scenarios that can use them.
		if t.Lacks[u.Name] == "" && !reports.OfMachine(u.Name) && slices.ContainsFunc(r.Results, begun) {
			return t.Name + " has this ability"
		}
		return ""
	}
	passed := 0
	for _, c := range all {
		if !needs(c) {
			continue
		}
		at := slices.IndexFunc(r.Results, func(x reports.Result) bool { return x.Case == c.ID && x.Target == t.Name })
		switch {
		case at >= 0 && r.Results[at].Verdict == reports.Pass:
			passed++
		// unsupported for another reason
		case at >= 0 && r.Results[at].Verdict == reports.Unsupported && r.Results[at].Declared == nil:
		default:
			return ""
		}
	}
	if passed == 0 {
		return ""
	}
	return fmt.Sprintf("all %d scenarios about it pass on %s; the entry can go", passed, t.Name)
}

func count[T any](all []T, what func(T) bool) (n int) {
	for _, one := range all {
		if what(one) {
			n++
		}
	}
	return n
}

// known lists the names that are valid for this kind of entry.
func (f *Feature) known(all []reports.Case) string {
	prefix := strings.TrimSuffix(f.tag(), f.Name)
	names := map[string]bool{}
	for _, c := range all {
		for _, tag := range c.Tags {
			if name, is := strings.CutPrefix(tag, prefix); is {
				names[name] = true
			}
		}
	}
	const few = 20
	if len(names) == 0 || len(names) > few {
		return ""
	}
	return "; there are " + strings.Join(slices.Sorted(maps.Keys(names)), ", ")
}

// lineOf is the line of a key in the file.
func (f *File) lineOf(key string) int {
	if f.root != nil {
		for i := 0; i+1 < len(f.root.Content); i += 2 {
			if f.root.Content[i].Value == key {
				return f.root.Content[i].Line
			}
		}
	}
	return 0
}
