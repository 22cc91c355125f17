package steps

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/process"
	"github.com/clusterspec/clusterspec/compose/target/remote"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
)

// redisServer returns the redis-server on PATH as a target. `make conformance` runs the whole suite against it.
func redisServer(t *testing.T) target.Target {
	t.Helper()
	needs.Program(t, "redis-server")
	server, err := process.New("redis-server", "redis-server")
	if err != nil {
		t.Fatal(err)
	}
	return server
}

func runSuite(t *testing.T, o Options) *reports.Report {
	t.Helper()
	o.Features = features.FS
	report, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if err := report.Validate(); err != nil {
		t.Error(err)
	}
	for _, r := range report.Results {
		if r.Verdict == reports.Fail || r.Verdict == reports.HarnessError {
			t.Errorf("%s: %s: %s", r.Case, r.Verdict, r.Reason)
		}
	}
	return report
}

func TestOraclePasses(t *testing.T) {
	ids := []string{"distribution/slot", "redirection/moved/1", "redirection/moved/3", "migration/ask/4",
		"migration/migrate/1", "failure/coverage/3", "setup/meet/1"}
	report := runSuite(t, Options{Targets: []target.Target{redisServer(t)}, IDs: ids})
	if counts := report.Counts(); counts[reports.Pass] != len(report.Cases) || len(report.Cases) < len(ids) {
		t.Errorf("%v of %d", counts, len(report.Cases))
	}
	if got := report.Targets[0]; got.Server != "redis" && got.Server != "valkey" ||
		got.Name != "redis-server "+got.Version {
		t.Errorf("%+v", got)
	}
}

// TestExistingCluster expects that a running cluster is only read, unless --destructive allows more. Then it is formed
// anew from any state.
func TestExistingCluster(t *testing.T) {
	p := cluster.NewPool(cluster.PoolOptions{Target: redisServer(t), NodeTimeout: DefaultNodeTimeout,
		FormLimit: formingFloor}, nil)
	s := catalogue.Shape{Primaries: 3, Replicas: 1}
	own, err := p.Take(t.Context(), s)
	if err != nil {
		t.Fatal(err)
	}
	defer own.Close()
	a := own.Member("A")
	if err := a.ExpectOK(t.Context(), "SET", "hello", "precious"); err != nil {
		t.Fatal(err)
	}
	running, err := remote.New("addr", a.Addr())
	if err != nil {
		t.Fatal(err)
	}
	ids := []string{"setup/nodes", "setup/info", "setup/slots", "distribution/keys/4", "redirection/moved/6"}
	polite := runSuite(t, Options{Targets: []target.Target{running}, IDs: ids})
	var looked []string // scenarios that only read
	for _, x := range polite.Results {
		if x.Verdict == reports.Pass {
			looked = append(looked, x.Case)
		} else if x.Verdict != reports.Unsupported {
			t.Errorf("without permission: %s is %s", x.Case, x.Verdict)
		}
	}
	slices.Sort(looked)
	if strings.Join(looked, " ") != "redirection/moved/6 setup/info/1 setup/nodes/1" {
		t.Errorf("without permission these pass: %v", looked)
	}
	if got, err := a.AskText(t.Context(), "GET", "hello"); got != "precious" {
		t.Errorf("the cluster was changed without permission: %q, %v", got, err)
	}
	rude := runSuite(t,
		Options{Targets: []target.Target{running},
			IDs: []string{"setup/slots/1", "setup/slots/2", "distribution/keys/4"}, Destructive: true})
	if counts := rude.Counts(); counts[reports.Pass] != len(rude.Cases) {
		t.Errorf("with permission: %v of %d", counts, len(rude.Cases))
	}
}
