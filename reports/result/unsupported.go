package result

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reports/text"
)

// Lack is what kept a case from being judged.
type Lack struct {
	// Of is what lacks it: server, target, leave, shape, machine or version.
	Of string `json:"of"`
	// Name is what is missing: a command ("CLUSTER MEET"), an ability as in @needs: tags, or a version.
	Name string `json:"name,omitempty"`
}

// What may lack something.
const (
	// LackServer is a command that the server does not know. It is unexpected unless declared.
	LackServer = "server"
	// LackTarget is an ability that the target does not have the way it was started or is reached.
	LackTarget = "target"
	// LackLeave is the permission to change a cluster that existed before the run.
	LackLeave = "leave"
	// LackShape means that the cluster has other nodes than the case needs.
	LackShape = "shape"
	// LackMachine is a program or library missing on the machine that runs the suite. It says nothing about the target.
	LackMachine = "machine"
	// LackVersion is something that servers of this version do not promise.
	LackVersion = "version"
)

// OfMachine reports whether an ability, named by its @needs: tag, depends on the machine that runs the suite: a
// program, a client library, small disks, a controller.
func OfMachine(ability string) bool {
	programs := []string{"redis-cli", "exporter", "full-disk", "controller"}
	return slices.Contains(programs, ability) || strings.HasPrefix(ability, "client-")
}

// lacks reports whether the case could not be judged because this kind of thing was missing.
func (x *Result) lacks(of string) bool {
	return x.Verdict == Unsupported && x.Lacking != nil && x.Lacking.Of == of
}

// LacksCommand reports whether the case needs a command that the server does not know and that is not declared missing.
func (x *Result) LacksCommand() bool { return x.lacks(LackServer) && x.Declared == nil }

// Coverage is how much of a target could be judged.
type Coverage struct {
	// Judged is how many cases ran, and Asked how many should have: those that the target's version promises and this
	// machine can run.
	Judged, Asked int
	// Mostly is what most of the other cases lack; nil if there is none.
	Mostly *Lack
}

// minJudged is the fraction of cases that must be judged for a verdict on the target: one in this many.
const minJudged = 4

// insufficient reports whether too little was judged to call the target good.
func (c Coverage) insufficient() bool { return c.Judged*minJudged < c.Asked }

// Coverage returns how much of a target was judged.
func (r *Report) Coverage(target string) Coverage {
	var c Coverage
	missing, grid := map[Lack]int{}, r.Grid()
	for i := range r.Cases {
		x, ok := grid[cell{r.Cases[i].ID, target}]
		if !ok || x.lacks(LackMachine) || x.lacks(LackVersion) || x.Verdict == Unsupported && x.Declared != nil {
			continue
		}
		c.Asked++
		if x.Verdict.Ran() {
			c.Judged++
		} else if x.Lacking != nil {
			missing[*x.Lacking]++
		}
	}
	for lack, n := range missing {
		if c.Mostly == nil || cmp.Or(cmp.Compare(n, missing[*c.Mostly]), cmp.Compare(c.Mostly.Name, lack.Name)) > 0 {
			c.Mostly = &lack
		}
	}
	return c
}

// BarelyJudged returns the named targets that took part, but of which hardly anything could be judged. It excludes
// targets with a declaration, whose author knows.
func (r *Report) BarelyJudged() []Target {
	return slices.DeleteFunc(slices.Clone(r.Targets), func(t Target) bool {
		declared := r.Declaration != nil && slices.Contains(r.Declaration.Targets, t.Name)
		return !t.Named || !t.Joined || declared || !r.Coverage(t.Name).insufficient()
	})
}

// absent returns the named targets that did not take part.
func (r *Report) absent() []Target {
	return slices.DeleteFunc(slices.Clone(r.Targets), func(t Target) bool { return !t.Named || t.Joined })
}

// Words says how much was judged, and what would make it more.
func (c Coverage) Words(target string) string {
	text := fmt.Sprintf("%d of %s could be judged on %s", c.Judged, text.Plural(c.Asked, "case"), target)
	if c.Mostly != nil && c.Mostly.Of == LackLeave {
		text += "; the others would change a cluster that was there before"
	}
	return text
}

// Waiting is something missing, and the number of cases that cannot be judged without it.
type Waiting struct {
	Lack
	Target string
	Cases  int
	// Reason is that of the first of these cases.
	Reason string
}

// Waiting lists what is missing, with the most frequent first. It excludes what is declared missing.
func (r *Report) Waiting(of string) []Waiting {
	var all []Waiting
	for _, x := range r.Having(func(x *Result) bool { return x.lacks(of) && x.Declared == nil }) {
		at := slices.IndexFunc(all, func(w Waiting) bool { return w.Target == x.Target && w.Lack == *x.Lacking })
		if at < 0 {
			at = len(all)
			all = append(all, Waiting{Lack: *x.Lacking, Target: x.Target, Reason: x.Reason})
		}
		all[at].Cases++
	}
	slices.SortStableFunc(all, func(a, b Waiting) int { return b.Cases - a.Cases })
	return all
}

// Word is the name in the form of declarations and tags: "cluster-meet" for CLUSTER MEET.
func (l Lack) Word() string { return strings.ReplaceAll(strings.ToLower(l.Name), " ", "-") }
