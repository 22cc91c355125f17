package storm

import (
	"bytes"
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/internal/knownbug"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/record"
)

// fakePlayer has every ability, and decides by the text of a scenario at which step it fails.
type fakePlayer struct {
	// fails returns the text of the step that fails, or "", and whether the machine stalled meanwhile.
	fails     func(feature string) (step string, stalled bool)
	expected  string
	known     bool
	losesData bool
	lacks     []string
	idle      bool // no state is reached

	mutex sync.Mutex
}

func (p *fakePlayer) Target() reports.Target { return reports.Target{Name: "fake", Joined: true} }

func (p *fakePlayer) Lacks(ability string) string {
	if slices.Contains(p.lacks, ability) {
		return "the target has no " + ability
	}
	return ""
}

func (p *fakePlayer) KnownFault(string) *reports.Declared {
	if p.known {
		return &reports.Declared{Reason: "it is old"}
	}
	return nil
}

var stepLine = regexp.MustCompile(`(?m)^ *(?:Given|When|Then|And) (.*)$`)

func (p *fakePlayer) Play(_ context.Context, feature string, _ bool) (*record.Played, error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	played, result, failing := &record.Played{}, reports.Result{Verdict: reports.Pass}, ""
	if p.fails != nil && !strings.Contains(feature, "A probe") {
		failing, played.Stalled = p.fails(feature)
	}
	for _, m := range stepLine.FindAllStringSubmatch(feature, -1) {
		result.Steps = append(result.Steps, reports.Step{Text: m[1], Verdict: reports.Pass})
	}
	for i, step := range slices.Backward(result.Steps) {
		if failing != "" && strings.Contains(step.Text, failing) {
			result.Verdict, result.Reason = reports.Fail, "expected "+p.expected+", got <b>less</b>"
			result.Failure, result.Steps[i].Error = &reports.Failure{Expected: []string{p.expected}}, result.Reason
			result.Failure.Value, result.Failure.DependsOnTime = p.expected, !p.losesData
			if p.losesData {
				result.Failure.Class = reports.ClassWrongData
			}
			break
		}
	}
	if p.known {
		played.KnownBugs = knownbug.Set{{Bug: &knownbug.Bug{Scenarios: []knownbug.Sighting{{IDs: []string{"a/1"}}},
			Storm: []judge.Symptom{{Got: []string{"no replica of a replica"}}}}}}
	}
	if !p.idle {
		played.Observed = []record.Observation{{State: record.SlotMoved}}
	}
	played.Report = &reports.Report{Results: []reports.Result{result}}
	return played, nil
}

func searchWith(t *testing.T, p *fakePlayer, histories int) *Summary {
	t.Helper()
	s, err := Search(t.Context(), p, Options{Seed: 1, First: 1, Last: histories, Parallel: 1, ShrinkFor: time.Hour,
		Ended: func(*Summary, *Run) {}, Changed: func(*Summary, *Finding) {}})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestShrinksToWhatMatters(t *testing.T) {
	importThenRestart := regexp.MustCompile(`(?s)append-only.*MIGRATION IMPORT.*every node is restarted`)
	fails := func(feature string) (string, bool) {
		if importThenRestart.MatchString(feature) {
			return "an audit", true // a stall does not excuse a loss
		}
		return "", false
	}
	s := searchWith(t, &fakePlayer{expected: "every acknowledged write", losesData: true, fails: fails}, 300)
	if code, _ := s.Verdict(); code != reports.ExitUnexpected || len(s.Findings) != 1 {
		t.Fatalf("exit code %d with %d findings", code, len(s.Findings))
	}
	f := s.Findings[0]
	if f.Title != "expected every acknowledged write" || f.Events != "atomic-move, then all-restart" || f.Steps != 12 ||
		f.Failures != finalTries || len(f.Histories) < 2 ||
		!strings.Contains(f.Feature(), "Given a cluster of 3 primaries\n    And audited clients write to 1 key in") {
		t.Errorf("the finding is %+v:\n%s", f, f.Feature())
	}
	var page bytes.Buffer
	if err := s.WritePage(&page); err != nil || !strings.Contains(page.String(), "got &lt;b&gt;less") ||
		!strings.Contains(page.String(), `class="lane primary"`) {
		t.Errorf("the page lacks the escaped reason or the timeline: %v", err)
	}
}

func TestVerdicts(t *testing.T) {
	const recovery = "the cluster recovers"
	always := func(step string, stalled bool) func(string) (string, bool) {
		return func(string) (string, bool) { return step, stalled }
	}
	once := func(stalled bool) func(string) (string, bool) {
		step := recovery
		return func(string) (failing string, _ bool) {
			failing, step = step, ""
			return failing, stalled
		}
	}
	for name, c := range map[string]struct {
		player *fakePlayer
		code   int
		status Status
	}{
		"all pass":                 {&fakePlayer{}, reports.ExitExpected, ""},
		"no state is reached":      {&fakePlayer{idle: true}, reports.ExitInconclusive, ""},
		"it always fails":          {&fakePlayer{fails: always(recovery, false)}, reports.ExitUnexpected, Confirmed},
		"it fails once":            {&fakePlayer{fails: once(false)}, reports.ExitInconclusive, Unconfirmed},
		"it fails once in a stall": {&fakePlayer{fails: once(true)}, reports.ExitExpected, Dismissed},
		"the machine always stalls": {&fakePlayer{fails: always(recovery, true)}, reports.ExitInconclusive,
			Unconfirmed},
		"one event always fails in a stall": {&fakePlayer{fails: always("the interrupted move", true)},
			reports.ExitUnexpected, Confirmed},
		"a premise fails": {&fakePlayer{fails: always("the atomic move is cancelled", false)}, reports.ExitExpected,
			""},
		"a known bug": {&fakePlayer{fails: once(false), expected: "no replica of a replica", known: true},
			reports.ExitExpected, KnownFault},
		"another failure of that release": {&fakePlayer{fails: always(recovery, false), known: true},
			reports.ExitUnexpected, Confirmed},
		"the same in another server": {&fakePlayer{fails: always(recovery, false), expected: "no replica of a replica"},
			reports.ExitUnexpected, Confirmed},
	} {
		s := searchWith(t, c.player, 30)
		var status Status
		if len(s.Findings) > 0 {
			status = s.Findings[0].Status
			if f := s.Findings[0]; status == Confirmed && strings.Contains(f.Events, "then") {
				t.Errorf("%s: the finding was not shrunk: %s", name, f.Events)
			}
		}
		if code, reason := s.Verdict(); code != c.code || status != c.status || len(s.Findings) > 1 {
			t.Errorf("%s: exit code %d (%s) and %d findings, the first %q", name, code, reason, len(s.Findings), status)
		}
	}
}

func TestOnlyAStallExcusesAHarnessError(t *testing.T) {
	for stalled, want := range map[bool]reports.Verdict{false: reports.HarnessError, true: reports.Inconclusive} {
		result := reports.Result{Verdict: reports.HarnessError, Reason: "node A has not started"}
		report := &reports.Report{Results: []reports.Result{result}}
		o := outcomeOf(&script{}, &record.Played{Stalled: stalled, Report: report})
		if o.verdict != want || !strings.Contains(o.reason, result.Reason) {
			t.Errorf("stalled %t: %s, because %s", stalled, o.verdict, o.reason)
		}
	}
}

func TestDrawsOnlyWhatTheTargetCan(t *testing.T) {
	for _, lacks := range [][]string{{canProxy}, {canKill, canAppend}, {canRestart, canStop}, {canPause, canWipe}} {
		words := map[string]string{canProxy: "cut off|stalled|frames|breaks", canKill: "is killed|are killed",
			canRestart: "is restarted", canPause: "is paused"}[lacks[0]]
		forbidden := regexp.MustCompile(words + "|@needs:(" + strings.Join(lacks, "|") + ")")
		s := searchWith(t, &fakePlayer{lacks: lacks, fails: func(feature string) (string, bool) {
			if found := forbidden.FindString(feature); found != "" {
				t.Errorf("without %v, a history has %q:\n%s", lacks, found, feature)
			}
			return "", false
		}}, 100)
		if len(s.Runs) != 100 || len(s.LeftOut) == 0 {
			t.Errorf("without %v, %d histories ran, and %v was left out", lacks, len(s.Runs), s.LeftOut)
		}
	}
}

func TestEveryOperationMeetsEveryDamageLast(t *testing.T) {
	can := (&search{player: &fakePlayer{}, places: make(chan struct{}, 1)}).examine(t.Context())
	met := map[[2]string]bool{}
	for number := range 4000 {
		s := &script{history: draw(1, number, can, true, kinds), can: can}
		events := slices.Concat(s.history.rounds...)
		for i, e := range events {
			if e.kind.class != final {
				continue
			}
			met[[2]string{e.kind.name, s.damageOf(e).name}] = true
			if i < len(events)-1 {
				t.Fatalf("history %d goes on after a damage: %s", number, s.title())
			}
		}
	}
	if want := len(operations) * len(damages); len(met) != want {
		t.Errorf("%d of %d pairs of an operation and a damage were drawn", len(met), want)
	}
}

func TestAShortStormLeavesOutNoKind(t *testing.T) {
	can := (&search{player: &fakePlayer{}, places: make(chan struct{}, 1)}).examine(t.Context())
	roomy := &history{primaries: 5, replicas: 2}
	possible := slices.DeleteFunc(slices.Clone(kinds), func(k *kind) bool { return !k.isPossible(roomy, can) })
	for seed := range uint64(50) {
		opened := map[*kind]bool{}
		for number := range possible {
			opened[draw(seed, number+1, can, false, kinds).rounds[0][0].kind] = true
		}
		if len(opened) != len(possible) {
			t.Errorf("seed %d: %d histories begin with only %d kinds", seed, len(possible), len(opened))
		}
	}
}

func TestHistoriesDependOnlyOnTheSeed(t *testing.T) {
	can := (&search{player: &fakePlayer{}, places: make(chan struct{}, 1)}).examine(t.Context())
	drawn := map[string]bool{}
	for number := range 500 {
		can[canUpgrade] = true
		if number == 450 {
			can[adapts(target.Move)], can[adapts(target.Promote)] = true, true
		}
		text := func(seed uint64) string {
			s := write(draw(seed, number, can, number%2 == 0, kinds), can)
			for _, e := range slices.Concat(s.history.rounds...) {
				drawn[e.kind.name] = true
			}
			s.name = ""
			return s.feature("")
		}
		if one, again, other := text(1), text(1), text(2); one != again || one == other {
			t.Fatalf("seeds 1, 1 and 2 give\n%s\n%s\n%s", one, again, other)
		}
	}
	if len(drawn) != len(kinds) {
		t.Errorf("of %d kinds of events, only these were drawn: %v", len(kinds), drawn)
	}
}

func TestNoReplicaWithOldDataHasToTakeOver(t *testing.T) {
	can := (&search{player: &fakePlayer{}, places: make(chan struct{}, 1)}).examine(t.Context())
	stalledAndStopped := regexp.MustCompile(`node (\w+) and node \w+ is stalled\n.*\n.* node (\w+) is stopped`)
	drawn := map[bool]int{}
	for number := range 3000 {
		h := draw(1, number, can, false, kinds)
		for _, nodes := range stalledAndStopped.FindAllStringSubmatch(write(h, can).feature(""), -1) {
			if nodes[1] == nodes[2] {
				drawn[slices.Contains(h.options, frequentPings)]++
			}
		}
	}
	if drawn[true] > 0 || drawn[false] == 0 {
		t.Errorf("a primary with a stalled replica stops %d times with frequent pings, and %d times without",
			drawn[true], drawn[false])
	}
}

func TestNoStepAsksANodeThatIsDown(t *testing.T) {
	can := (&search{player: &fakePlayer{}, places: make(chan struct{}, 1)}).examine(t.Context())
	fails := regexp.MustCompile(`^nodes? (.+) (?:is|are) (?:killed|stopped|paused)`)
	returns := regexp.MustCompile(`^nodes? (.+) (?:is|are) (?:restarted|resumed)`)
	asksAll := regexp.MustCompile(`(?:^|timeouts? |set to .* on )every node\b`)
	for number := range 10000 {
		s, down := write(draw(1, number, can, number%5 == 0, kinds), can), map[string]bool{}
		for _, l := range s.lines {
			if m := fails.FindStringSubmatch(l.text); m != nil {
				for name := range strings.SplitSeq(m[1], ", ") {
					down[name] = true
				}
			} else if m := returns.FindStringSubmatch(l.text); m != nil {
				maps.DeleteFunc(down, func(name string, _ bool) bool { return strings.Contains(m[1], name) })
			} else if l.text == "every node is restarted" || strings.HasPrefix(l.text, "the cluster recovers") {
				clear(down)
			} else if len(down) > 0 && asksAll.MatchString(l.text) {
				t.Fatalf("%s: %q while these are down: %v", s.title(), l.text, down)
			}
		}
	}
}

func TestAdapterTakesThePlaceOfRedisCommands(t *testing.T) {
	can := (&search{player: &fakePlayer{}, places: make(chan struct{}, 1)}).examine(t.Context())
	can[lacksMeet], can[adapts(target.Move)], can[canMoveAtOnce] = true, true, false
	ofRedis := regexp.MustCompile(`"CLUSTER |is migrating|migrates|forget|meets|is promoted`)
	moves := 0
	for number := 1; number <= 300; number++ {
		for _, l := range write(draw(1, number, can, false, kinds), can).lines {
			if ofRedis.MatchString(l.text) {
				t.Fatalf("history %d: %s", number, l.text)
			}
			moves += strings.Count(l.text, " are moved from ")
		}
	}
	if moves == 0 {
		t.Error("no history moves a slot")
	}
}

func TestNobodyTakesOverWithoutElections(t *testing.T) {
	s := &search{player: &fakePlayer{lacks: []string{canElect}}}
	s.places = make(chan struct{}, 1)
	can := s.examine(t.Context())
	electing := regexp.MustCompile(`exactly one of|"fail"`)
	for number := 1; number <= 300; number++ {
		for _, l := range write(draw(1, number, can, false, kinds), can).lines {
			if electing.MatchString(l.text) {
				t.Fatalf("history %d: %s", number, l.text)
			}
		}
	}
}

// slowPlayer takes a minute for each scenario.
type slowPlayer struct{ fakePlayer }

func (p *slowPlayer) Play(ctx context.Context, feature string, recorded bool) (*record.Played, error) {
	time.Sleep(time.Minute)
	return p.fakePlayer.Play(ctx, feature, recorded)
}

// TestTimeCountsAfterExamining runs in virtual time.
func TestTimeCountsAfterExamining(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, err := Search(t.Context(), &slowPlayer{}, Options{Seed: 1, For: 90 * time.Second, Parallel: 1,
			Ended: func(*Summary, *Run) {}, Changed: func(*Summary, *Finding) {}})
		if err != nil {
			t.Fatal(err)
		}
		if len(s.Runs) != 2 {
			t.Errorf("%d histories ran, want 2", len(s.Runs))
		}
	})
}

// expiryPlayer answers the probe of expiry times with another value.
type expiryPlayer struct {
	fakePlayer
	value string
}

func (p *expiryPlayer) Play(ctx context.Context, feature string, recorded bool) (*record.Played, error) {
	played, err := p.fakePlayer.Play(ctx, feature, recorded)
	if strings.Contains(feature, "PEXPIRETIME") {
		*played.Result() = reports.Result{Verdict: reports.Fail, Reason: p.value,
			Failure: &reports.Failure{Class: reports.ClassWrongReply, Value: p.value}}
	}
	return played, err
}

func TestAProbeMayBeRefusedButNotWrong(t *testing.T) {
	for value, want := range map[string]int{`error "ERR no"`: reports.ExitExpected,
		"integer 4102444800000": reports.ExitExpected, "integer -2": reports.ExitUnexpected} {
		s, err := Search(t.Context(), &expiryPlayer{value: value},
			Options{Last: 1, Parallel: 1, Ended: func(*Summary, *Run) {}})
		if err != nil {
			t.Fatal(err)
		}
		var shown strings.Builder
		s.WriteText(&shown, "")
		if code, _ := s.Verdict(); code != want || !strings.Contains(shown.String(), value) {
			t.Errorf("%s gives\n%s", value, &shown)
		}
	}
}
