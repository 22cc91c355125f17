package result

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reports/text"
)

// Lack is the missing thing that kept a case from running.
type Lack struct {
	// Of is the type of reason: server, target, leave, shape, machine or version.
	Of string `json:"of"`
	// Name is what is missing: a command ("CLUSTER MEET"), an ability as in @needs: tags, or a version.
	Name string `json:"name,omitempty"`
}

// The values of Lack.Of: why a case is unsupported.
const (
	// LackServer is a command that the server does not know. It is unexpected unless declared.
	LackServer = "server"
	// LackTarget is an ability that the target lacks because of how it is started or reached.
	LackTarget = "target"
	// LackLeave is the permission to change a running cluster.
	LackLeave = "leave"
	// LackShape means that the cluster has other nodes than the case needs.
	LackShape = "shape"
	// LackMachine is a program or library missing on the machine that runs the suite. It says nothing about the target.
	LackMachine = "machine"
	// LackVersion is a feature that servers of this version do not have.
	LackVersion = "version"
)

// OfMachine reports whether an ability, named by its @needs: tag, depends on the machine that runs the suite: a
// program, a client library, small disks, a controller.
func OfMachine(ability string) bool {
	programs := []string{"redis-cli", "exporter", "full-disk", "controller"}
	return slices.Contains(programs, ability) || strings.HasPrefix(ability, "client-")
}

// lacks reports whether the case is unsupported for this type of reason.
func (x *Result) lacks(of string) bool {
	return x.Verdict == Unsupported && x.Lacking != nil && x.Lacking.Of == of
}

// LacksCommand reports whether the case needs a command that the server does not know and that is not declared missing.
func (x *Result) LacksCommand() bool { return x.lacks(LackServer) && x.Declared == nil }

// Coverage counts the cases that ran on a target.
type Coverage struct {
	// Judged counts the cases that ran, and Asked those that apply to this version and machine.
	Judged, Asked int
	// Mostly is the most frequent reason why the others did not run; nil if there is none.
	Mostly *Lack
}

// minRanOneIn sets how much must run for a verdict on the target: one case in this many.
const minRanOneIn = 4

// insufficient reports whether too few cases ran for a verdict on the target.
func (c Coverage) insufficient() bool { return c.Judged*minRanOneIn < c.Asked }

// Coverage counts the cases that ran on a target.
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

// BarelyJudged returns the named targets without a declaration that took part, but on which too few cases ran.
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

// Words says how many cases ran, and whether the others need a permission.
func (c Coverage) Words(target string) string {
	text := fmt.Sprintf("%d of %s ran on %s", c.Judged, text.Plural(c.Asked, "case"), target)
	if c.Mostly != nil && c.Mostly.Of == LackLeave {
		text += "; the others would change a running cluster"
	}
	return text
}

// Waiting is a missing thing, and the number of cases that need it.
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

// Word returns the name as declarations and tags write it: "cluster-meet" for CLUSTER MEET.
func (l Lack) Word() string { return strings.ReplaceAll(strings.ToLower(l.Name), " ", "-") }
