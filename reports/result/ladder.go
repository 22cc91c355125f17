package result

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Rung is one step of the ladder, the order in which a server is best built.
type Rung struct {
	// Number is its id in tags and stored results. Position counts from 1, and is what people see.
	Number   int    `json:"number"`
	Name     string `json:"name"`
	Position int    `json:"position,omitempty"`
}

// Shown is the position, or the id in a report that has none.
func (r Rung) Shown() int { return cmp.Or(r.Position, r.Number) }

func (r Rung) String() string { return fmt.Sprintf("%d %s", r.Shown(), r.Name) }

// notThere separates the command from the rest of a reason. Reports of the first release store only the reason, so
// WaitsFor finds the command in it.
const notThere = " is not there: "

// commandForm matches a command with an optional subcommand.
var commandForm = regexp.MustCompile(`^[A-Z0-9._-]+( [A-Z0-9._-]+)?$`)

// NotThere is the reason of a result that failed because the server lacks a command.
func NotThere(command, detail string) string { return command + notThere + detail }

// WaitsFor is the missing command because of which the case did not pass, such as "CLUSTER MEET", or "".
func (x *Result) WaitsFor() string {
	if x.Lacking != nil && x.Lacking.Of == LackServer {
		return x.Lacking.Name
	}
	command, _, found := strings.Cut(x.Reason, notThere)
	if !found || x.Verdict == Pass || !commandForm.MatchString(command) {
		return ""
	}
	return command
}

// Climb is a target's position on the ladder.
type Climb struct {
	// Reached is the highest rung up to which every must-case passed; its Number is 0 if there is none.
	Reached Rung
	// Next is the first rung that is not reached; its Number is 0 at the top.
	Next Rung
	// Passed, Cases and Unseen count the must-cases of Next: those that passed, those that ran or need a missing
	// command, and those that could not run.
	Passed, Cases, Unseen int
	// Faults counts those of Passed that only fail because of a known bug of the server's release.
	Faults int
	// NotRun counts those of Unseen that the run did not get to.
	NotRun int
	// First is the first of Cases that did not pass, or nil.
	First *Case
}

// Climb returns a target's position by the must-cases of the core, or by all if the report has none of the core or only
// SuiteCompat. A case that needs a missing command has not passed. Cases that could not run prove nothing, so a rung on
// which too few ran is not reached. The second result is false if no case on the ladder ran.
func (r *Report) Climb(target string) (c Climb, climbed bool) {
	results := r.ResultsOn(target)
	for _, rung := range r.Ladder {
		at := r.OnRung(rung, results)
		if at.Cases+at.Unseen == 0 {
			continue
		}
		climbed = climbed || at.Cases > 0
		if at.First != nil || at.insufficient() {
			at.Reached = c.Reached
			return at, climbed
		}
		c.Reached = rung
	}
	return c, climbed
}

// insufficient reports whether too few cases of the rung ran.
func (c Climb) insufficient() bool {
	return c.NotRun > 0 || Coverage{Judged: c.Cases, Asked: c.Cases + c.Unseen}.insufficient()
}

// ResultsOn returns a target's results by case id.
func (r *Report) ResultsOn(target string) map[string]*Result {
	results := map[string]*Result{}
	for i := range r.Results {
		if x := &r.Results[i]; x.Target == target {
			results[x.Case] = x
		}
	}
	return results
}

// OnRung counts the must-cases of a rung that decide whether it is reached. It excludes those that the machine cannot
// run, that do not apply to the version, or that are declared missing.
func (r *Report) OnRung(rung Rung, results map[string]*Result) Climb {
	decides := r.decides()
	c := r.count(results, func(k *Case) bool {
		x := results[k.ID]
		return k.Phase == rung.Number && decides(k) && (x.Verdict != Unsupported || x.Declared == nil)
	})
	c.Next = rung
	return c
}

// decides returns whether a case counts for the ladder.
func (r *Report) decides() func(*Case) bool {
	hasCore := slices.ContainsFunc(r.Cases, func(k Case) bool { return k.Suite() == SuiteCore })
	onlyCompat := !slices.ContainsFunc(r.Cases, func(k Case) bool { return !k.IsIn(SuiteCompat) })
	return func(k *Case) bool { return !hasCore || onlyCompat || k.Suite() == SuiteCore }
}

// count counts some of the must-cases that apply to the target's version and can run on this machine.
func (r *Report) count(results map[string]*Result, counts func(*Case) bool) (c Climb) {
	for i := range r.Cases {
		k := &r.Cases[i]
		x := results[k.ID]
		if k.Level != Must || x == nil || x.lacks(LackMachine) || x.lacks(LackVersion) || !counts(k) {
			continue
		}
		switch {
		case x.WaitsFor() == "" && (x.Verdict == Unsupported || x.Verdict == NotRun):
			c.Unseen++
			if x.Verdict == NotRun {
				c.NotRun++
			}
			continue
		case x.Verdict == Pass || x.Wording:
			c.Passed++
		case x.IsKnownFault():
			c.Passed++
			c.Faults++
		case c.First == nil:
			c.First = k
		}
		c.Cases++
	}
	return c
}

// ToBuild is a missing command, and the number of cases that need it.
type ToBuild struct {
	Command string
	Cases   int
	rung    int // the lowest with a case that needs it
}

// ToBuild lists the missing commands, by rung and then by the number of cases that need them. While the core lacks
// some, it lists only those.
func (r *Report) ToBuild(target string) []ToBuild {
	results := r.ResultsOn(target)
	if core := r.toBuild(results, r.decides()); len(core) > 0 {
		return core
	}
	return r.toBuild(results, func(*Case) bool { return true })
}

func (r *Report) toBuild(results map[string]*Result, counts func(*Case) bool) (all []ToBuild) {
	for _, rung := range r.Ladder {
		for i := range r.Cases {
			x := results[r.Cases[i].ID]
			if r.Cases[i].Phase != rung.Number || x == nil || x.Declared != nil || x.WaitsFor() == "" ||
				!counts(&r.Cases[i]) {
				continue
			}
			at := slices.IndexFunc(all, func(b ToBuild) bool { return b.Command == x.WaitsFor() })
			if at < 0 {
				at = len(all)
				all = append(all, ToBuild{Command: x.WaitsFor(), rung: rung.Number})
			}
			all[at].Cases++
		}
	}
	slices.SortStableFunc(all, func(a, b ToBuild) int { return cmp.Or(a.rung-b.rung, b.Cases-a.Cases) })
	return all
}

// Outline returns the first commands of a list, and the one that most cases need.
func Outline(all []ToBuild) []ToBuild {
	next := slices.Clone(all[:min(nextToBuild, len(all))])
	if len(all) > len(next) {
		most := slices.MaxFunc(all[len(next):], func(a, b ToBuild) int { return a.Cases - b.Cases })
		next = append(next, most)
	}
	return next
}

func (b ToBuild) Words() string {
	if b.Cases == 1 {
		return b.Command + notThere + "1 scenario waits for it"
	}
	return fmt.Sprintf("%s%s%d scenarios wait for it", b.Command, notThere, b.Cases)
}

// nextToBuild is how many missing commands are suggested.
const nextToBuild = 3

func (c Climb) Words() string {
	reached := "on no rung yet"
	if c.Reached.Number != 0 {
		reached = "up to " + c.Reached.String()
	}
	switch {
	case c.Next.Number == 0:
		return reached + ", all that ran"
	case c.First == nil:
		return fmt.Sprintf("%s; %s: unknown, only %d of %d ran", reached, c.Next, c.Cases, c.Cases+c.Unseen)
	}
	return fmt.Sprintf("%s; %s: %d of %d; next: %s · %s", reached, c.Next, c.Passed, c.Cases, c.First.ID, c.First.Title)
}
