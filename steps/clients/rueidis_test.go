package clients_test

import (
	"io/fs"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"testing/fstest"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
	"github.com/clusterspec/clusterspec/steps/clients"
)

// TestRueidis runs the scenarios of client libraries with rueidis. The program itself does not include it, because its
// command builder would make the binary a third larger.
func TestRueidis(t *testing.T) {
	needs.Program(t, "redis-server")
	program := filepath.Join(t.TempDir(), "rueidis")
	if out, err := exec.Command("go", "build", "-o", program,
		"../../docs/examples/rueidis").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	clients.Add(clients.OfDriver("rueidis", "exec:"+program))
	text, err := fs.ReadFile(features.FS, "clients/libraries.feature")
	if err != nil {
		t.Fatal(err)
	}
	text = regexp.MustCompile(`(?m)^ +\| (redis-py|redis-rb|phpredis|node-redis) +\|\n`).ReplaceAll(text, nil)
	text = regexp.MustCompile(`\| go-redis +\|`).ReplaceAll(text, []byte("| rueidis |"))
	o := steps.Options{
		Features: fstest.MapFS{"clients/libraries.feature": &fstest.MapFile{Data: text}},
		Parallel: 2, Require: true,
	}
	for _, spec := range []string{"reference", "redis-server"} {
		one, err := catalog.Parse(spec, target.Env{})
		if err != nil {
			t.Fatal(err)
		}
		o.Targets = append(o.Targets, one)
	}
	report, err := steps.Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range report.Results {
		if r.Verdict != reports.Pass {
			t.Errorf("%s on %s: %s: %s", r.Case, r.Target, r.Verdict, r.Reason)
		}
	}
	if n := len(report.Cases); n < 7 || len(report.Results) != 2*n {
		t.Errorf("%d results of %d scenarios", len(report.Results), n)
	}
}
