package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/reports"
)

// The exit codes are promises to scripts.
func TestExitCodes(t *testing.T) {
	wrong, stale := filepath.Join(t.TempDir(), "wrong.yaml"), filepath.Join(t.TempDir(), "stale.yaml")
	for file, text := range map[string]string{wrong: "deviations: yes",
		stale: "deviations:\n- id: redirection/moved/1\n  reason: the reference passes it\n"} {
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		args []string
		want int
	}{
		{[]string{"version"}, reports.ExitExpected},
		{[]string{"list", "--id", "redirection/moved"}, reports.ExitExpected},
		{[]string{"list", "--tags", "@must && @may"}, reports.ExitNothing},
		{[]string{"list", "--id", "no/such/id"}, reports.ExitUsage},
		{[]string{"list", "--level", "shall"}, reports.ExitUsage},
		{[]string{"run", "--tags", "must"}, reports.ExitUsage},
		{[]string{"run", "--target", "what"}, reports.ExitUsage},
		{[]string{"run", "--parallel", "-1"}, reports.ExitUsage},
		{[]string{"run", "--no-such-flag"}, reports.ExitUsage},
		{[]string{"run", "an-argument"}, reports.ExitUsage},
		{[]string{"explain", "last", "--report", "no-such-file"}, reports.ExitUsage},
		{[]string{"diff", "no-such-file", "no-such-file"}, reports.ExitUsage},
		{[]string{"merge", "no-such-file"}, reports.ExitUsage},
		{[]string{"repro", "redirection/moved", "--target", "redis-server"}, reports.ExitUsage},
		{[]string{"repro", "redirection/moved/1", "--report", "no-such-file"}, reports.ExitUsage},
		{[]string{"storm"}, reports.ExitUsage},
		{[]string{"storm", "--target", "reference", "--events", "hail"}, reports.ExitUsage},
		{[]string{"storm", "--target", "reference", "--histories", "9-1"}, reports.ExitUsage},
		{[]string{"storm", "--target", "reference", "--for", "0s"}, reports.ExitUsage},
		{[]string{"storm", "--target", "reference", "--out", wrong + "/below/a/file"}, reports.ExitUsage},
		{[]string{"storm", "--target", "addr:" + closedPort(t)}, reports.ExitUsage},
		{[]string{"storm", "--destructive", "--target", "addr:" + closedPort(t)}, reports.ExitUsage},
		{[]string{"storm", "--simulate", "--target", "redis-server"}, reports.ExitUsage},
		{[]string{"storm", "--simulate", "--control"}, reports.ExitUsage},
		{[]string{"storm", "--simulate", "--seeds", "1", "--out", t.TempDir()}, reports.ExitExpected},
		{[]string{"run", "--target", "reference", "--out", wrong + "/below"}, reports.ExitUsage},
		{[]string{"bench", "--target", "reference", "--out", wrong + "/below"}, reports.ExitUsage},
		{[]string{"defects", "never-votes", "--out", wrong + "/below"}, reports.ExitUsage},
		{[]string{"repro", "basics/ping/1", "--target", "reference", "--out", wrong + "/below"}, reports.ExitUsage},
		{[]string{"run", "--target", "exec:./missing", "--id", "basics/ping/1", "--no-report"}, reports.ExitNothing},
		{[]string{"ladder", "--target", "exec:./missing"}, reports.ExitNothing},
		{[]string{"storm", "--target", "exec:./missing", "--out", t.TempDir()}, reports.ExitNothing},
		{[]string{"bench", "--target", "exec:./missing", "--no-report"}, reports.ExitNothing},
		{[]string{"cluster", "start", "--target", "exec:./missing"}, reports.ExitNothing},
		{[]string{"ladder", "--target", "reference", "--tags", "@must && @may"}, reports.ExitNothing},
		{[]string{"ladder", "--target", "reference", "--id", "basics/ping", "--node-timeout", "2s"},
			reports.ExitExpected},
		{[]string{"no-such-command"}, reports.ExitUsage},
		{[]string{"spec", "unicorns"}, reports.ExitUsage},
		{[]string{"ladder", "--target", "reference", "--node-timeout", "-1"}, reports.ExitUsage},
		{[]string{"run", "--target", "reference", "--ndjson", wrong + "/below/a/file"}, reports.ExitUsage},
		{[]string{"bench", "diff", "no-such-file", "no-such-file"}, reports.ExitUsage},
		{[]string{"bench", "page", "no-such-file"}, reports.ExitUsage},
		{[]string{"bench", "merge", "no-such-file"}, reports.ExitUsage},
		{[]string{"bench", "worker", "no-such-file"}, reports.ExitUsage},
		{[]string{"check", "no-port"}, reports.ExitUsage},
		{[]string{"help"}, reports.ExitExpected},
		{[]string{"help", "cluster", "start"}, reports.ExitExpected},
		{[]string{"help", "no-such-command"}, reports.ExitUsage},
		{[]string{"help", "cluster", "no-such-command"}, reports.ExitUsage},
		{[]string{"ctl"}, reports.ExitExpected},
		{[]string{"ctl", "no-such-command"}, reports.ExitUsage},
		{[]string{"completion", "no-such-shell"}, reports.ExitUsage},
		{[]string{"control"}, reports.ExitUsage},
		{[]string{"control", "--cluster", "no-port"}, reports.ExitUsage},
		{[]string{"control", "--cluster", "127.0.0.1:1", "--raft", "127.0.0.1:2"}, reports.ExitUsage},
		{[]string{"defects", "no-such-defect"}, reports.ExitUsage},
		{[]string{"defects", "never-votes", "--parallel", "0"}, reports.ExitUsage},
		{[]string{"defects", "never-votes", "--id", "distribution/slot/4", "--out", t.TempDir()},
			reports.ExitUnexpected},
		{[]string{"defects", "moved-without-port", "--id", "redirection/moved/1", "--out", t.TempDir()},
			reports.ExitExpected},
		{[]string{"run", "--update-declaration"}, reports.ExitUsage},
		{[]string{"run", "--declaration", "no-such-file"}, reports.ExitUsage},
		{[]string{"run", "--declaration", wrong}, reports.ExitUsage},
		{[]string{"run", "--baseline", "no-such-file"}, reports.ExitUsage},
		{[]string{"run", "--rerun-failed", wrong}, reports.ExitUsage},
		{[]string{"run", "--no-report", "--quiet", "--target", "reference", "--id", "redirection/moved/1",
			"--declaration", stale}, reports.ExitUnexpected},
		{[]string{"run", "--no-report", "--quiet", "--target", "exec:no-such-program"}, reports.ExitNothing},
		{[]string{"run", "--no-report", "--quiet", "--require", "--target", "exec:no-such-program"},
			reports.ExitUnexpected},
	} {
		if got := run(c.args); got != c.want {
			t.Errorf("clusterspec %q: exit %d, want %d", c.args, got, c.want)
		}
	}
}

// Every area of the features has a defect, but for those that look at the same rules through other people's programs.
func TestDefectsCoverTheAreas(t *testing.T) {
	covered := map[string]bool{"clients": true, "interop": true, "tools": true}
	for _, d := range knownDefects() {
		covered[d.Area] = true
		if _, err := features.FS.ReadDir(d.Area); err != nil {
			t.Errorf("the area of the defect %s is no folder of the features: %v", d.Name, err)
		}
	}
	folders, err := features.FS.ReadDir(".")
	if err != nil {
		t.Fatal(err)
	}
	for _, folder := range folders {
		if folder.IsDir() && !covered[folder.Name()] {
			t.Errorf("no defect breaks a rule of the area %s: docs/defects.md tells how to add one", folder.Name())
		}
	}
}
