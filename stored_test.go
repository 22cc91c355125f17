package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/bench/fleet"
	"github.com/clusterspec/clusterspec/bench/gate"
	benchresult "github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports"
)

// storedFiles has files of earlier releases, in a folder for each commit.
const storedFiles = "testdata/stored"

// expectExit runs a command line, and checks its exit code.
func expectExit(t *testing.T, want int, line string) {
	t.Helper()
	if got := run(strings.Fields(line)); got != want {
		t.Errorf("clusterspec %s: exit %d, want %d", line, got, want)
	}
}

const quietRun = "run --quiet --no-report "

func TestStoredFilesExcuseTheirFailures(t *testing.T) {
	needs.Time(t)
	t.Chdir(storedFiles)
	const moved = "--target reference:defect=moved-without-port --id redirection/moved/1 "
	for _, flags := range []string{
		moved + "--declaration 7390aa1/clusterspec.yaml",
		moved + "--baseline 7390aa1/report.json",
		"--declaration 193d395f/moved-without-port.yaml",
		"--declaration 193d395f/never-votes.yaml",
		"--declaration 193d395f/getkeys-crashes.yaml",
		"--declaration 193d395f/damaged-file-crashes.yaml",
		"--target reference --client minimal:defect=no-asking --id library/redirection/3 --patience 2s " +
			"--baseline 00bdcaa0/clients.json",
	} {
		expectExit(t, reports.ExitExpected, quietRun+flags)
	}
	expectExit(t, reports.ExitUnexpected,
		quietRun+"--declaration 193d395f/moved-without-port.yaml --target reference:defect=ask-for-moved")
}

func TestStoredStormScenarioRuns(t *testing.T) {
	needs.Time(t)
	t.Chdir(storedFiles)
	expectExit(t, reports.ExitExpected, quietRun+"--require --target reference --features 00bdcaa0")
}

func TestStoredAdapterMakesEveryChange(t *testing.T) {
	needs.Time(t)
	needs.Program(t, "redis-cli")
	t.Chdir(storedFiles)
	expectExit(t, reports.ExitExpected, quietRun+"--require --target reference --adapter 193d395f/adapter.sh "+
		"--id clients/moved/1,clients/promoted/1,clients/joined/1")
}

func TestStoredResultsKeepTheirFields(t *testing.T) {
	t.Chdir(storedFiles)
	for file, into := range map[string]any{
		"7390aa1/report.json": &reports.Report{}, "00bdcaa0/clients.json": &reports.Report{},
		"7390aa1/bench.json": &benchresult.Result{}, "193d395f/zone.json": &benchresult.Result{},
	} {
		decoder := json.NewDecoder(strings.NewReader(readFile(t, file)))
		decoder.DisallowUnknownFields()
		if err := decoder.Decode(into); err != nil {
			t.Errorf("%s: %v", file, err)
		}
	}
}

func TestStoredBenchmarksGetPages(t *testing.T) {
	for file, want := range map[string]string{"7390aa1/bench.json": "2304 B", "193d395f/zone.json": "2.44 s"} {
		copied := filepath.Join(t.TempDir(), "bench.json")
		if err := os.WriteFile(copied, []byte(readFile(t, filepath.Join(storedFiles, file))), 0o644); err != nil {
			t.Fatal(err)
		}
		if code := run([]string{"bench", "page", copied}); code != reports.ExitExpected {
			t.Fatalf("%s: exit %d", file, code)
		}
		if summary := readFile(t, filepath.Join(filepath.Dir(copied), "summary.md")); !strings.Contains(summary, want) {
			t.Errorf("the summary of %s lacks %q:\n%s", file, want, summary)
		}
	}
}

func TestStoredGatesAndPlansOpen(t *testing.T) {
	t.Chdir(storedFiles)
	gates, err := gate.Parse("gates.yaml", []byte(readFile(t, "7390aa1/gates.yaml")))
	if err != nil || len(gates) != 9 {
		t.Errorf("%d gates: %v", len(gates), err)
	}
	plan, err := fleet.ReadPlan("7390aa1/plan.yaml")
	if err != nil || plan.Workers != 2 || plan.Rate != 10000 || plan.Duration != 10*time.Second {
		t.Errorf("%+v: %v", plan, err)
	}
}
