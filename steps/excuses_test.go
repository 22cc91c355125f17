//go:build unix

package steps

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/internal/knownbug"
	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/declaration"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/record"
	"github.com/clusterspec/clusterspec/steps/internal/storm"
)

// stage runs a scenario or a storm that needs an excuse to be green. It returns the exit code, and the results of the
// scenario on which the saboteur has acted.
type stage func(t *testing.T, on *saboteur) (exit int, seen []reports.Result)

// The steps of all stages.
const (
	sabotage   = "node A is resumed"
	failsOnce  = `"EXISTS hello" sent to node A gives integer 0`
	missesOnce = "the keys of slots 5061-5061 that any running node has are noted"
	isRefused  = `"LLEN hello" sent to node A gives integer 0`
	passes     = `"PING" sent to node A gives simple "PONG"`
)

// stages has the ways to a green result for each kind of excuse.
var stages = map[judge.Kind]map[string]stage{
	judge.KnownBug: {
		"run":   inRun{step: failsOnce, knownBug: true}.play,
		"storm": inStorm{at: "the cluster recovers", step: failsOnce, knownBug: true}.play,
	},
	judge.Difference: {"profile": inRun{step: failsOnce, differs: "[{ids: [a/1], fault: it differs}]"}.play},
	judge.Declared: {
		"id":       inRun{step: failsOnce, declared: "deviations: [{id: a/1, reason: r}]"}.play,
		"pin":      inRun{step: failsOnce, declared: "deviations: [{id: a/1, reason: r, got: integer <n>}]"}.play,
		"baseline": inRun{step: failsOnce, baseline: true}.play,
	},
	judge.Sometimes: {"pin": inRun{step: failsOnce, repeat: 2,
		declared: "deviations: [{id: a/1, reason: r, class: wrong-reply, sometimes: true}]"}.play},
	judge.Unsupported: {
		"step":    inRun{step: `"no-such-option" is set to "1" on node A`}.play,
		"area":    inRun{step: failsOnce, declared: "unsupported: [{area: a, reason: r}]"}.play,
		"command": inRun{step: isRefused, declared: "unsupported: [{command: llen, reason: r}]"}.play,
	},
	judge.Premise: {"declared": inRun{step: passes, declared: "unsupported: [{ability: elections, reason: r}, " +
		"{ability: epochs, reason: r}, {ability: key-counts, reason: r}, {ability: nodes-conf, reason: r}]"}.play},
	judge.Stall:       {"run": inRun{step: failsOnce, stalls: true}.play},
	judge.TooLate:     {"run": inRun{step: missesOnce}.play},
	judge.NotOfClient: {"run": inRun{step: failsOnce, clients: []string{"minimal"}}.play},
	judge.FailedProbe: {"storm": inStorm{at: `"EVAL return(1) 0"`, step: isRefused}.play},
	judge.EndedEarly: {
		"premise":  inStorm{at: `as "fail"`, step: failsOnce}.play,
		"too late": inStorm{at: "the cluster recovers", step: missesOnce}.play,
	},
	judge.Dismissed: {"storm": inStorm{at: "the cluster recovers", step: failsOnce, stalls: true}.play},
}

// TestExcuses injects an unrelated crash, hang and lost write into real servers behind every kind of excuse. Each has
// to be reported with its class, and only the run without one may exit with 0.
func TestExcuses(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	server := redisServer(t)
	const atOnce = 16 // they mostly wait
	places := make(chan struct{}, atOnce)
	var running sync.WaitGroup
	defer running.Wait()
	for _, harm := range []reports.Class{reports.ClassHang, reports.ClassCrash, reports.ClassWrongData, ""} {
		for _, kind := range judge.Kinds() {
			if len(stages[kind]) == 0 {
				t.Errorf("the excuse %q has no stage", kind)
			}
			for name, play := range stages[kind] {
				places <- struct{}{}
				running.Go(func() {
					defer func() { <-places }()
					t.Run(fmt.Sprint(kind, "/", name, "/", cmp.Or(harm, "no harm")), func(t *testing.T) {
						checkStage(t, play, &saboteur{Target: server, harm: harm, size: 3})
					})
				})
			}
		}
	}
}

func checkStage(t *testing.T, play stage, on *saboteur) {
	exit, seen := play(t, on)
	var severe []reports.Class
	for _, x := range seen {
		t.Logf("%s: %s", x.Verdict, x.Reason)
		for _, f := range x.Failure.All() {
			if f.Class.IsSevere() {
				severe = append(severe, f.Class)
			}
		}
	}
	if !on.hasDone.Load() || (exit == reports.ExitExpected) != (on.harm == "") || cmp.Or(severe...) != on.harm {
		t.Errorf("exit code %d with the severe failures %v; the saboteur has acted: %t", exit, severe, on.hasDone.Load())
	}
}

// stageOptions returns the options of a stage. Its node timeout is so long that no node notices the harm.
func stageOptions(on *saboteur, knownBug, stalls bool, differs string) Options {
	const symptom = `step: '` + failsOnce + `', class: wrong-reply, got: [integer 1]`
	files := fstest.MapFS{"profiles.yaml": {Data: fmt.Appendf(nil,
		"[{profile: p, server: redis, version: '7.0', like: '7.0', differs: %s}]", cmp.Or(differs, "[]"))}}
	if knownBug {
		files[knownbug.File] = &fstest.MapFile{Data: []byte("bugs: [{bug: b, releases: [{server: redis}], " +
			"scenarios: [{ids: [a/1], " + symptom + "}], storm: [{" + symptom + "}]}]")}
	}
	lateness := func() time.Duration {
		time.Sleep(latenessInterval)
		if stalls {
			return time.Hour
		}
		return 0
	}
	return Options{Targets: []target.Target{on}, Features: files, Profile: "p", NodeTimeout: 2 * time.Minute,
		Parallel: 1, lateness: lateness}
}

// inRun is a stage of `clusterspec run`.
type inRun struct {
	step, declared, differs    string
	knownBug, stalls, baseline bool
	repeat                     int
	clients                    []string
}

func (s inRun) play(t *testing.T, on *saboteur) (int, []reports.Result) {
	known, err := declaration.Parse("known.yaml", []byte(s.declared))
	if err != nil {
		t.Fatal(err)
	}
	o := stageOptions(on, s.knownBug, s.stalls, s.differs)
	o.Repeat, o.Clients, o.AbsentPremises = s.repeat, s.clients, known.AbsentPremises
	o.Features = catalogue.OwnFeature("a.feature", `Feature: A stage
		@area:a @cmd:llen
		Scenario: It needs an excuse
			Given a cluster of 3 primaries
			And 2 clients write to and read from 12 keys, and retry after any error
			And within 1 node timeout every key is written again
			And the clients stop
			When `+sabotage+`
			Then `+s.step+`
		Scenario: It passes
			Given a cluster of 1 primary
			Then `+passes, o.Features)
	report, err := Run(t.Context(), o)
	if err != nil || len(report.Results) != 2 {
		t.Fatal(err, report)
	}
	known.Apply(report, report.Cases, time.Now())
	if s.baseline {
		earlier := *report
		earlier.Results = []reports.Result{{Case: "a/1", Target: report.Targets[0].Name, Verdict: reports.Fail,
			Failure: &reports.Failure{Class: reports.ClassWrongReply}}}
		report.HoldAgainst(&earlier, "earlier.json")
	}
	if x := report.Results[0]; x.Verdict == reports.Pass && x.Stalled == 0 && s.step != passes {
		t.Error("the scenario has needed no excuse")
	}
	return report.Exit(), report.Results[:1]
}

// inStorm is a stage of `clusterspec storm`. Its step takes the place of the first one that contains at.
type inStorm struct {
	at, step         string
	knownBug, stalls bool
}

// stagedPlayer runs the stage on real nodes, and passes all other scenarios: no repetition confirms the harm.
type stagedPlayer struct {
	*Player
	inStorm
	hasPlayed atomic.Bool
	seen      []reports.Result
}

var stepLine = regexp.MustCompile(`(?m)^ *(Given|When|Then|And) .*`)

func (p *stagedPlayer) Play(ctx context.Context, feature string, _ bool) (*Played, error) {
	at := slices.IndexFunc(stepLine.FindAllString(feature, -1),
		func(s string) bool { return strings.Contains(s, p.at) })
	if at < 0 || p.hasPlayed.Swap(true) {
		return &Played{Report: &reports.Report{Results: []reports.Result{{Verdict: reports.Pass}}},
			Observed: []record.Observation{{State: record.SlotMoved}}}, nil
	}
	const audit = "an audit finds every write, except those that the protocol allows to be lost"
	steps := []string{"a cluster of 3 primaries", "audited clients write to 200 keys in each of the slots 16000"}
	for len(steps) < at-1 {
		steps = append(steps, passes)
	}
	steps = append(steps, sabotage, p.step, audit)
	played, err := p.Player.Play(ctx, "Feature: A stage\nScenario: A stage\nGiven "+strings.Join(steps, "\nAnd "), false)
	if err == nil {
		p.seen = played.Report.Results
	}
	return played, err
}

func (s inStorm) play(t *testing.T, on *saboteur) (int, []reports.Result) {
	real, err := NewPlayer(t.Context(), stageOptions(on, s.knownBug, s.stalls, ""),
		"Feature: A stage\nScenario: A stage\nGiven a cluster of 1 primary")
	if err != nil {
		t.Fatal(err)
	}
	p := &stagedPlayer{Player: real, inStorm: s}
	summary, err := storm.Search(t.Context(), p, storm.Options{Seed: 1, Last: 2, Parallel: 1,
		Events: []string{"false-alarm"}, Ended: func(*storm.Summary, *storm.Run) {},
		Changed: func(*storm.Summary, *storm.Finding) {}})
	if err != nil || len(p.seen) == 0 || p.seen[0].Verdict == reports.Pass {
		t.Fatalf("the history has needed no excuse: %v", err)
	}
	exit, reason := summary.Verdict()
	t.Log(reason)
	return exit, p.seen
}

// TestBreakdownInAProbe expects that a crash or a hang while the target is examined fails the run, until it is
// declared.
func TestBreakdownInAProbe(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	for _, harm := range []reports.Class{reports.ClassCrash, reports.ClassHang} {
		o := stageOptions(&saboteur{Target: redisServer(t), harm: harm, size: 1}, false, false, "")
		o.Features = catalogue.OwnFeature("a.feature",
			"Feature: A\n@needs:pause\nScenario: A\nGiven a cluster of 1 primary\nThen "+passes, o.Features)
		report, err := Run(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		failed := report.Targets[0].FailedProbes()
		if len(failed) != 1 || failed[0].Class != harm || report.Exit() != reports.ExitUnexpected {
			t.Fatalf("%s: exit code %d with %+v", harm, report.Exit(), failed)
		}
		if written := declareAll(t, report, ""); report.Exit() != reports.ExitExpected {
			t.Errorf("%s: exit code %d with\n%s", harm, report.Exit(), written)
		}
	}
}

// declareAll updates a declaration for a report, applies it, and returns its text.
func declareAll(t *testing.T, report *reports.Report, text string) string {
	t.Helper()
	for range 2 {
		known, err := declaration.Parse("known.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		known.Apply(report, report.Cases, time.Now())
		update, err := known.Update(report)
		if err != nil {
			t.Fatal(err)
		}
		text = string(update.Text)
	}
	return text
}
