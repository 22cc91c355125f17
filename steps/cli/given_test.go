package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reports"
)

// TestClustersWithoutBus expects that clusters without CLUSTER MEET can pass scenarios with several nodes, whether they
// get their topology from a file or from a command.
func TestClustersWithoutBus(t *testing.T) {
	join := filepath.Join(t.TempDir(), "join.sh")
	script := fmt.Sprintf("#!/bin/sh\nexec env '%s=tell static' %s\n", serverKind, os.Args[0])
	if err := os.WriteFile(join, []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	for way, target := range map[string][]string{
		"a file":    {"--target", testServer("static") + " {port} {topology.txt}"},
		"a command": {"--target", testServer("static") + " {port}", "--form", join},
	} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			args := append([]string{"--out", dir, "--quiet", "--node-timeout", "500"}, target...)
			for _, id := range []string{
				"distribution/slot/1", "distribution/keys/1", "distribution/tags/1", "redirection/moved",
				"redirection/learning", "multikey/crossslot/1/1", "multikey/crossslot/2",
				"multikey/tags", "migration/ask", "migration/asking", "migration/tryagain/1", "migration/open",
				"migration/setslot/4", "migration/several/1", "migration/live/2", "setup/meet",
			} {
				args = append(args, "--id", id)
			}
			_, out := execute(t, Run("test"), args...)
			report, err := readReport(dir)
			if err != nil {
				t.Fatalf("%v\n%s", err, out)
			}
			const most = 30
			passed := 0
			for _, x := range report.Results {
				area, _, _ := strings.Cut(x.Case, "/")
				switch {
				case x.Verdict == reports.Pass && area != "setup":
					passed++
				case x.Verdict != reports.Unsupported || area == "setup" && x.WaitsFor() != "CLUSTER MEET":
					t.Errorf("%s %s: %s", x.Case, x.Verdict, x.Reason)
				}
			}
			if passed < most {
				t.Errorf("%d scenarios pass, and not %d\n%s", passed, most, out)
			}
		})
	}
}

// TestProxyWithTable judges a proxy in front of servers without cluster support: scenarios about keys pass, others name
// the missing command, and the run fails.
func TestProxyWithTable(t *testing.T) {
	dir := t.TempDir()
	code, out := execute(t, Run("test"), "--target", testServer("proxy")+" {port}", "--up-to", "36", "--out", dir,
		"--quiet")
	report, err := readReport(dir)
	if err != nil || code != reports.ExitUnexpected {
		t.Fatalf("exit %d, %v\n%s", code, err, out)
	}
	const least = 20
	counts, waiting := report.Counts(), 0
	for _, x := range report.Results {
		if x.WaitsFor() != "" {
			waiting++
		}
	}
	if counts[reports.Pass] < least || waiting < least || counts[reports.HarnessError]+counts[reports.NotRun] > 0 {
		t.Errorf("%v, and %d wait for commands\n%s", counts, waiting, out)
	}
}

// TestLadderBeyondOneNode expects that a failure on a single node does not hide the first rung with several nodes.
func TestLadderBeyondOneNode(t *testing.T) {
	code, out := execute(t, Ladder("test"), "--target", "reference:defect=del-counts-all", "--up-to", "37")
	if code != reports.ExitUnexpected || !strings.Contains(out, "first failure: basics/del/1") {
		t.Errorf("exit %d\n%s", code, out)
	}
	if !regexp.MustCompile(` 3 key slots +[1-9]`).MatchString(out) || strings.Contains(out, "nodes, ids") {
		t.Errorf("the first rung of several nodes is judged, and no other:\n%s", out)
	}
}

// TestInterruptedLadder expects no statement about rungs after an interruption.
func TestInterruptedLadder(t *testing.T) {
	code, out := executeWithin(t, 500*time.Millisecond, Ladder("test"), "--target", "reference", "--up-to", "43")
	if code != reports.ExitInconclusive || strings.Contains(out, "reached") {
		t.Errorf("exit %d\n%s", code, out)
	}
}

// TestLadderOfANamedTarget expects the name that the user gave the target.
func TestLadderOfANamedTarget(t *testing.T) {
	code, out := execute(t, Ladder("test"), "--target", "mine=reference", "--up-to", "30")
	if code != reports.ExitExpected || !strings.Contains(out, "\nmine\n") {
		t.Errorf("exit %d\n%s", code, out)
	}
}
