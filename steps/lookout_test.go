package steps

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/record"
)

// playWatched runs steps on a cluster with replicas and a lookout. A failure while the machine stalled is repeated.
func playWatched(t *testing.T, spec string, steps ...string) (played *Played) {
	t.Helper()
	needs.Time(t)
	on, err := catalog.Parse(spec, target.Env{})
	if err != nil {
		t.Fatal(err)
	}
	feature := "Feature: A lookout\n@needs:proxy\nScenario: It watches\n" +
		"Given a cluster of 3 primaries with 1 replica each\nAnd a lookout watches every node\nAnd " +
		strings.Join(steps, "\nAnd ")
	p, err := NewPlayer(t.Context(),
		Options{Targets: []target.Target{on}, Features: fstest.MapFS{}, NodeTimeout: time.Second}, feature)
	for try := 0; err == nil && try <= maxStallRetries && (played == nil || played.Stalled); try++ {
		played, err = p.Play(t.Context(), feature, false)
	}
	if err != nil {
		t.Fatal(err)
	}
	return played
}

func TestLookoutNoticesWhatIsWrongOnlyBetweenSteps(t *testing.T) {
	t.Parallel()
	r := playWatched(t, "reference:defect=nodes-without-open-slots", "slot 0 is migrating from node A to node B",
		`for 10 node timeouts "PING" sent to node C gives simple "PONG"`,
		"slot 0 is assigned to node B on every node").Result()
	if r.Failure == nil || !strings.HasPrefix(r.Failure.Rule, "a node serves and redirects") ||
		!strings.Contains(r.Reason, "node A gives ASK") {
		t.Errorf("%s: %s", r.Verdict, r.Reason)
	}
}

func TestLookoutCountsFullSynchronizations(t *testing.T) {
	t.Parallel()
	r := playWatched(t, "reference", `"CLUSTER REPLICATE <B.id>" sent to node A1 gives simple "OK"`,
		"within 60 node timeouts every node lists A1 as a replica of B", "every replica is in sync",
		"node B has served no full synchronization since the last audit").Result()
	if r.Verdict != reports.Fail || !strings.Contains(r.Reason, "sync_full has risen") {
		t.Errorf("%s: %s", r.Verdict, r.Reason)
	}
}

func TestNodeIsKilledAtItsVote(t *testing.T) {
	t.Parallel()
	played := playWatched(t, "reference", "every replica is in sync",
		"node B will be killed as soon as it sends an auth-ack", "node A is killed",
		"that moment comes, or else the kill comes after 60 node timeouts", "node B does not answer",
		"node B is restarted", "within 60 node timeouts node C lists A1 as a primary",
		"node A1 has held an election since the last audit")
	if r := played.Result(); r.Verdict != reports.Pass || !slices.ContainsFunc(played.Observed,
		func(o record.Observation) bool { return o.State == record.KilledAtMoment && o.Node == "B" }) {
		t.Errorf("%s: %s; observed %v", r.Verdict, r.Reason, played.Observed)
	}
}
