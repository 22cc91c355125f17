//go:build unix

package steps

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/process"
	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// TestExitStatusIsJudged runs redis-server below a shell that ends in its own way.
func TestExitStatusIsJudged(t *testing.T) {
	needs.Program(t, "redis-server")
	t.Parallel()
	const (
		restart  = "node A is restarted"
		shutdown = `a client sends the bytes "SHUTDOWN NOSAVE\r\n" to node A` +
			"\nAnd within 10 node timeouts node A does not answer\nAnd " + restart
		leak = "SUMMARY: AddressSanitizer: 64 byte(s) leaked"
	)
	for name, c := range map[string]struct {
		atExit, step string
		isOrderly    bool
		crash        string
	}{
		"a clean stop":                {"exit 0", restart, true, ""},
		"no handler for SIGTERM":      {"trap - TERM; kill $$", restart, true, ""},
		"a signal at a stop":          {"kill -SEGV $$", restart, false, "signal: segmentation fault"},
		"a code at a stop":            {"exit 23", restart, false, "exit status 23"},
		"a clean SHUTDOWN":            {"exit 0", shutdown, false, ""},
		"a signal at SHUTDOWN":        {"exit 139", shutdown, false, "exit status 139"},
		"a leak, if nodes are killed": {"echo '" + leak + "'", passes, false, ""},
		"a leak":                      {"echo '" + leak + "'", passes, true, leak},
	} {
		script := filepath.Join(t.TempDir(), "server.sh")
		text := "ulimit -c 0; trap : TERM\nredis-server \"$@\" || exit\n" + c.atExit
		if err := os.WriteFile(script, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		server, err := process.New("server", fmt.Sprintf("sh %q", script))
		if err != nil {
			t.Fatal(err)
		}
		feature := "Feature: A\nScenario: A\nGiven a cluster of 1 primary\nAnd " + c.step + "\nThen " + passes
		report, err := Run(t.Context(), Options{Targets: []target.Target{server}, OrderlyShutdown: c.isOrderly,
			Features: catalogue.OwnFeature("a.feature", feature, fstest.MapFS{})})
		if err != nil || len(report.Results) != 1 {
			t.Fatal(err, report)
		}
		x := report.Results[0]
		isCrash := x.Verdict == reports.Fail && x.Failure.Class == reports.ClassCrash &&
			strings.HasPrefix(x.Failure.Value, c.crash)
		if (c.crash == "" && x.Verdict != reports.Pass) || (c.crash != "" && !isCrash) {
			t.Errorf("%s: %s: %s", name, x.Verdict, x.Reason)
		}
	}
}
