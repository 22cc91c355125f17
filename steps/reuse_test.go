package steps

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/embedded"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// A file can change what the pool does not compare.
func TestANodeWithAnEditedFileIsNotReused(t *testing.T) {
	const cases = 8
	feature := "Feature: Reuse\n" + strings.Repeat(`@needs:kill @needs:restart @needs:nodes-conf-edit
Scenario: The current epoch is edited
Given 1 node that does not know any other
When node A is killed
And in nodes.conf of node A "currentEpoch 0" is replaced by "currentEpoch 9"
And node A is restarted
Then "PING" sent to node A gives simple "PONG"
`, cases)
	report, err := Run(t.Context(), Options{Targets: []target.Target{embedded.New()}, Parallel: 1,
		Features: catalogue.OwnFeature("reuse.feature", feature, features.FS)})
	if err != nil {
		t.Fatal(err)
	}
	if counts := report.Counts(); counts[reports.Pass] != cases {
		t.Errorf("of %d cases: %v", cases, counts)
	}
}
