package storm

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/text"
	"github.com/clusterspec/clusterspec/steps/internal/record"
)

// timeline is the steps of a run and what was observed meanwhile, with a lane for each node.
type timeline struct {
	Nodes   []string
	Moments []moment
}

// moment is a row of a timeline.
type moment struct {
	at       time.Time
	Time     string
	Text     string
	Error    string
	Observed bool // it is no step
	Lanes    []lane
}

// lane is a node at a moment.
type lane struct {
	State string // "primary", "replica" or "down"
	Named bool   // by the moment
}

// stepTimes returns when each step began.
func stepTimes(result *reports.Result) []time.Time {
	times, at := make([]time.Time, len(result.Steps)), result.Started
	for i, step := range result.Steps {
		times[i], at = at, at.Add(time.Duration(step.DurationMillis)*time.Millisecond)
	}
	return times
}

var (
	nodeName = regexp.MustCompile(`\b[A-Z]\d?\b`)
	goesDown = regexp.MustCompile(` (is|are) (killed|stopped|paused)`)
	comesUp  = regexp.MustCompile(` is (restarted|resumed)$`)
	// promotions are the states whose text names the former primary.
	promotions = []record.State{record.AutomaticFailover, record.PlannedFailover, record.ForcedFailover}
)

func newTimeline(o *outcome) *timeline {
	result, shape := o.played.Result(), o.script.shape()
	t := &timeline{Nodes: slices.Sorted(slices.Values(shape.Names()))}
	for i, at := range stepTimes(result) {
		if step := result.Steps[i]; step.Verdict != reports.NotRun {
			t.Moments = append(t.Moments, moment{at: at, Text: step.Text, Error: step.Error})
		}
	}
	for _, seen := range o.played.Observed {
		words := string(seen.State) + text.After(": node ", seen.Node) + text.After(": ", seen.Text)
		t.Moments = append(t.Moments, moment{at: seen.At, Text: words, Observed: true})
	}
	slices.SortStableFunc(t.Moments, func(a, b moment) int { return a.at.Compare(b.at) })
	replica, down := map[string]bool{}, map[string]bool{}
	for _, name := range t.Nodes {
		replica[name] = shape.PrimaryOf(name) != ""
	}
	for i := range t.Moments {
		m := &t.Moments[i]
		named := nodeName.FindAllString(m.Text, -1)
		if strings.HasPrefix(m.Text, "every node") {
			named = t.Nodes
		}
		state, _, _ := strings.Cut(m.Text, ":")
		if slices.Contains(promotions, record.State(state)) && len(named) == 2 {
			replica[named[0]], replica[named[1]] = false, true
		}
		m.Time = text.Duration(m.at.Sub(result.Started).Milliseconds())
		for _, name := range t.Nodes {
			l := lane{State: "primary", Named: slices.Contains(named, name)}
			if l.Named && !m.Observed {
				down[name] = goesDown.MatchString(m.Text) || down[name] && !comesUp.MatchString(m.Text)
			}
			if down[name] {
				l.State = "down"
			} else if replica[name] {
				l.State = "replica"
			}
			m.Lanes = append(m.Lanes, l)
		}
	}
	return t
}
