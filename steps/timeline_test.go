package steps

import (
	"errors"
	"slices"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports"
)

// TestTimelineOfAScenario expects faults, requests and bus frames, also of a scenario that passes.
func TestTimelineOfAScenario(t *testing.T) {
	report, err := Run(t.Context(),
		Options{Features: features.FS, Targets: []target.Target{redisServer(t)}, IDs: []string{"partition/frames/14"}})
	if err != nil {
		t.Fatal(err)
	}
	if report.Targets[0].Server == "valkey" {
		needs.Package("Redis").Tried(t, errors.New("redis-server is Valkey, of which the timeline has no PUBLISH"))
	}
	line := report.Results[0].Timeline
	if report.Results[0].Verdict != reports.Pass {
		t.Fatalf("%+v", report.Results[0])
	}
	if len(line.Faults) != 1 || line.Faults[0].Kind != "lose" ||
		!slices.Equal(line.Faults[0].Nodes, []string{"A", "B"}) {
		t.Errorf("faults: %+v", line.Faults)
	}
	published := func(to string, lost bool) bool {
		return slices.ContainsFunc(line.Frames, func(f reports.Frame) bool {
			return f.From == "A" && f.To == to && f.Type == "publish" && f.Lost == lost &&
				f.Text == `5 bytes to "news"` && f.AtMillis >= line.Faults[0].AtMillis
		})
	}
	if !published("B", true) || !published("C", false) {
		t.Errorf("frames: %+v", line.Frames)
	}
	if !slices.ContainsFunc(line.Exchanges,
		func(e reports.Exchange) bool { return e.Request == `"PUBLISH news hello"` && e.Node == "A" }) {
		t.Errorf("exchanges: %+v", line.Exchanges)
	}
}
