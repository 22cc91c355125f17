package steps

import (
	"context"
	"regexp"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/storm"
)

// reader is a storm.Player that only reads the scenarios, and passes all of them.
type reader struct {
	t     *testing.T
	mutex sync.Mutex
	known map[string]bool // steps, without their names and numbers
	used  map[string]bool // definitions
}

func (*reader) Target() reports.Target              { return reports.Target{Kind: "mix", Joined: true} }
func (*reader) Lacks(string) string                 { return "" }
func (*reader) KnownFault(string) *reports.Declared { return nil }

var namesAndNumbers = regexp.MustCompile(`\b[A-L]\d?\b|\d\d+`)

func (r *reader) Play(_ context.Context, feature string, _ bool) (*Played, error) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	cases, err := List(Options{Features: catalogue.OwnFeature(playedFile, feature, fstest.MapFS{})})
	if err != nil || len(cases) != 1 {
		r.t.Errorf("%d scenarios and %v in\n%s", len(cases), err, feature)
		return nil, err
	}
	for _, step := range cases[0].Steps {
		form := namesAndNumbers.ReplaceAllString(step, "")
		if !r.known[form] {
			if found := definitionsOf(keyword.ReplaceAllString(step, "")); len(found) != 1 || found[0].IsDeprecated {
				r.t.Errorf("%q has %d definitions, or a deprecated one", step, len(found))
			} else {
				r.used[found[0].Expr] = true
			}
		}
		r.known[form] = true
	}
	return &Played{Report: &reports.Report{Results: []reports.Result{{Verdict: reports.Pass}}}}, nil
}

var keyword = regexp.MustCompile(`^\w+ `)

// stepsOfStorms returns the definitions that histories use. It notices a step that was reworded without its events.
func stepsOfStorms(t *testing.T) map[string]bool {
	r := &reader{t: t, known: map[string]bool{}, used: map[string]bool{}}
	for _, control := range []bool{false, true} {
		s, err := storm.Search(t.Context(), r, storm.Options{Last: 250, Parallel: 1, Control: control,
			ShrinkFor: time.Minute, Ended: func(*storm.Summary, *storm.Run) {}})
		if err != nil || len(s.Runs) != 250 {
			t.Fatalf("%v, %v", s, err)
		}
	}
	return r.used
}
