package page

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reports/result"
)

// cause groups results that failed in the same way: by the same invariant, or by the same difference from the expected
// reply.
type cause struct {
	Verdict result.Verdict
	// Expected and Got are those of the first result; if there are none, Message is set.
	Expected []diffText
	Got      []span
	Message  string
	// Step is the failed step of the first result. Known means that all of them failed in the baseline too.
	Step  string
	Known bool
	// Members are the cases, with the targets on which they failed in this way.
	Members []causeMember
	// Cells is the number of results.
	Cells int
}

type causeMember struct {
	Case *caseView
	Keys []int
}

// causesOf groups unexpected results, so that many failures with one origin appear as one. Worse verdicts come first,
// then larger groups.
func causesOf(cases []*caseView) []*cause {
	var list []*cause
	known := map[string]*cause{}
	for _, c := range cases {
		for _, o := range c.Outcomes {
			if !slices.Contains(needAttention, o.Verdict) {
				continue
			}
			key := fmt.Sprint(o.Verdict, o.IsExcused(), "\n", signature(&o.Result))
			found := known[key]
			if found == nil {
				found = newCause(o)
				known[key] = found
				list = append(list, found)
			}
			found.add(c, o.Column.Key)
		}
	}
	slices.SortStableFunc(list, func(a, b *cause) int {
		return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(b.Cells, a.Cells))
	})
	return list
}

// MainCause returns the cause of most results that need attention, if these are at least three, or nil.
func (v *runView) MainCause() *cause {
	all := 0
	for _, c := range v.Causes {
		if !c.Known {
			all += c.Cells
		}
	}
	for _, c := range v.Causes {
		if !c.Known && c.Cells >= 3 && 2*c.Cells > all {
			return c
		}
	}
	return nil
}

// rank sorts causes by urgency. Those known from the baseline come last.
func (c *cause) rank() int {
	if c.Known {
		return len(needAttention)
	}
	return slices.Index(needAttention, c.Verdict)
}

// needAttention are the verdicts that need attention, the worst first.
var needAttention = []result.Verdict{result.Fail, result.HarnessError, result.Flaky, result.Inconclusive}

func newCause(o *outcome) *cause {
	c := &cause{Verdict: o.Verdict, Message: withoutNode(o.Summary()), Known: o.IsExcused()}
	if f := o.Failure; f != nil {
		c.Step = f.Step
		if len(f.Expected) == 1 && f.Got != "" && quotable(f.Expected[0]) && quotable(f.Got) {
			c.Expected, c.Got = o.Expected, o.Got
		}
	}
	return c
}

func (c *cause) add(of *caseView, key int) {
	c.Cells++
	if last := len(c.Members) - 1; last >= 0 && c.Members[last].Case == of {
		c.Members[last].Keys = append(c.Members[last].Keys, key)
		return
	}
	c.Members = append(c.Members, causeMember{of, []int{key}})
}

// signature is equal for results with the same cause. It contains the expected and the actual reply without names,
// numbers and addresses. If replies differ only in a number, it also contains the command.
func signature(x *result.Result) string {
	f := x.Failure
	if f == nil {
		return shape(x.Summary())
	}
	if len(f.Expected) == 0 || f.Got == "" {
		return shape(withoutNode(f.Message))
	}
	expected, got := shape(f.Expected[0]), shape(f.Got)
	if expected != got && strings.HasPrefix(expected, "error") && strings.HasPrefix(got, "error") {
		return expected + "\n" + got
	}
	if n := len(f.Exchanges); n > 0 {
		return expected + "\n" + got + "\n" + command(unquote(f.Exchanges[n-1].Request))
	}
	return expected + "\n" + got + "\n" + shape(f.Step)
}

var shapes = []struct {
	of *regexp.Regexp
	as string
}{
	{regexp.MustCompile(`\b[0-9a-f]{40}\b`), "ID"},
	{regexp.MustCompile(`\b\d+\.\d+\.\d+\.\d+:\d+(@\d+)?`), "ADDRESS"},
	{regexp.MustCompile(`\b\d+\.\d+\.\d+\.\d+\b`), "HOST"},
	{regexp.MustCompile(`-?\b\d+(\.\d+)?(ms|s|m)?\b`), "N"},
	{regexp.MustCompile(`\b[A-Z][0-9]*((, | and )[A-Z][0-9]*\b)+`), "X"},
	{regexp.MustCompile(`\b(node|puppet|nodes|for) [A-Z][0-9]*\b`), "$1 X"},
}

// shape removes what changes between runs and scenarios from a text.
func shape(text string) string {
	for _, s := range shapes {
		text = s.of.ReplaceAllString(text, s.as)
	}
	return text
}

var nodePrefix = regexp.MustCompile(`^node \S+: `)

// withoutNode removes the node's name from a message.
func withoutNode(message string) string { return nodePrefix.ReplaceAllString(message, "") }
