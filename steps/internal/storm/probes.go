package storm

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/internal/judge"
	"github.com/clusterspec/clusterspec/reports"
)

// This file tries the abilities that only show in use. A server may refuse one, but must not get it wrong.

// probes returns scenarios by the ability that they show. In a mix, every kind of node must have it.
func probes(isMix bool) map[string]string {
	cluster, nodes := "a cluster of 1 primary", []string{"A"}
	if isMix {
		cluster, nodes = "a cluster of 3 primaries with 1 replica each", []string{"A", "B", "C", "A1", "B1", "C1"}
	}
	scenario := func(tags string, steps ...string) string {
		return fmt.Sprintf("Feature: A probe\n%s\nScenario: A probe\nGiven %s\nThen %s\n", tags, cluster,
			strings.Join(steps, "\nAnd "))
	}
	answers := func(request, reply string) (steps []string) {
		for _, node := range nodes {
			steps = append(steps, fmt.Sprintf("%q sent to node %s gives %s", request, node, reply))
		}
		return steps
	}
	all := map[string]string{
		canImport:      scenario("", answers("CLUSTER MIGRATION STATUS ALL", "array []")...),
		canMoveAtOnce:  scenario("", answers("CLUSTER GETSLOTMIGRATIONS", "array []")...),
		canSelect:      scenario("@needs:"+canSelect, answers("SELECT 1", `simple "OK"`)...),
		canPauseWrites: scenario("", answers("CLIENT PAUSE 1 WRITE", `simple "OK"`)...),
		canSetTwo:      scenario("", answers("CONFIG SET timeout 0 tcp-keepalive 300", `simple "OK"`)...),
		canDropKeys:    scenario("@since:7.2", answers("PING", `simple "PONG"`)...),
		canScript:      scenario("@since:7.0", answers("EVAL return(1) 0", "integer 1")...),
		// Older replicas count a time to live from when they get it, so that they differ from their primaries.
		// Other servers keep whole seconds only.
		canExpire: scenario("@since:7.0", `"SET hello 1 PXAT 4102444800123" sent to node A gives simple "OK"`,
			`"PEXPIRETIME hello" sent to node A gives integer 4102444800123`),
	}
	for _, o := range slices.Concat(options, appendOptions,
		[]option{saveOption, syncOption, slowOption, patientOption, noElections}) {
		all[o.String()] = scenario("", o.step("every node"))
	}
	if isMix {
		all[canUpgrade] = scenario("@needs:"+canRestart, "node A1 is restarted with the program of node B",
			`"PING" sent to node A1 gives simple "PONG"`)
	}
	for _, part := range loadParts {
		if part.command != "" { // a command that exists refuses the wrong number of arguments
			all[part.words] = scenario("@since:7.0",
				answers(part.command, `an error that begins with "ERR wrong number"`)...)
		}
	}
	cluster = "a cluster of 3 primaries"
	all[redirectsScripts] = scenario("",
		`"EVAL return(1) 1 foo" sent to node A gives an error that begins with "MOVED"`)
	all[canMoveDatabases] = scenario("@needs:"+canSelect+" @needs:"+canMoveAtOnce,
		"audited clients write to 1 key in each of the slots 0", "slots 0-0 are moved atomically from node A to node B")
	return all
}

// probesPerHistory is how many probes with one node take the room of a history.
const probesPerHistory = 6

// refusal is the symptom of any ability that a server does not have.
var refusal = judge.Symptom{Got: []string{`error "*`}}

// otherDesigns has further symptoms of servers that lack an ability by design.
var otherDesigns = map[string]judge.Symptom{
	canExpire:        {Got: []string{"integer 4102444800000", "integer 4102444801000"}}, // whole seconds
	redirectsScripts: {Got: []string{"integer 1"}},
	canMoveDatabases: {Step: "slots * are moved atomically *"},
	canUpgrade:       {Step: "node A1 is restarted *"}, // an older program may refuse the files
}

// probeResult says whether the target has an ability (pass), lacks it (unsupported), or has failed the probe.
type probeResult struct {
	ability string
	verdict reports.Verdict
	reason  string
}

// probeAll runs all probes, several at a time.
func (s *search) probeAll(ctx context.Context) []probeResult {
	isMix, room := s.player.Target().Kind == "mix", cap(s.places)
	if !isMix {
		room *= probesPerHistory
	}
	features, places := probes(isMix), make(chan struct{}, room)
	return atOnce(slices.Sorted(maps.Keys(features)), func(ability string) probeResult {
		places <- struct{}{}
		defer func() { <-places }()
		p := s.probe(ctx, ability, features[ability])
		for try := 1; try < confirmingTries && p.verdict == reports.Inconclusive; try++ {
			p = s.probe(ctx, ability, features[ability])
		}
		return p
	})
}

// probe runs one probe. It is inconclusive if a stall may have spoilt it.
func (s *search) probe(ctx context.Context, ability, feature string) probeResult {
	played, err := s.player.Play(ctx, feature, false)
	switch {
	case ctx.Err() != nil:
		return probeResult{ability, reports.NotRun, ""}
	case err != nil:
		return probeResult{ability, reports.HarnessError, err.Error()}
	}
	x := played.Result()
	if x.Verdict != reports.Fail && !played.Stalled {
		return probeResult{ability, x.Verdict, x.Reason}
	}
	excuses := []judge.Excuse{{Kind: judge.FailedProbe, Only: &refusal}}
	if design, has := otherDesigns[ability]; has {
		excuses = append(excuses, judge.Excuse{Kind: judge.FailedProbe, Only: &design})
	}
	if played.Stalled {
		excuses = append(excuses, judge.Excuse{Kind: judge.Stall})
	}
	return probeResult{ability, judge.Decide(x, excuses...).Verdict, x.Reason}
}
