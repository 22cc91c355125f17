package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/sample"
)

func expectExplained(t *testing.T, args string, wantCode int, want ...string) {
	t.Helper()
	code, out := execute(t, Explain(), strings.Split(args, " ")...)
	if code != wantCode {
		t.Errorf("explain %s: exit %d, want %d\n%s", args, code, wantCode, out)
	}
	for _, text := range want {
		if !strings.Contains(out, text) {
			t.Errorf("explain %s lacks %q:\n%s", args, text, out)
		}
	}
}

func TestExplainWithoutReport(t *testing.T) {
	t.Chdir(t.TempDir())
	expectExplained(t, "epoch-2", reports.ExitExpected, "config epoch collision", "Proved by\n  bus/claims/13 ",
		"Deliberate errors that they catch\n  collision-", "Released servers", "Redis", "Valkey")
	expectExplained(t, "bus/claims/13", reports.ExitUsage, "there is no result yet", "bus/claims/13 · MUST · ",
		"features/bus/claims.feature:", "proves     EPOCH-2", "config epoch collision")
	expectExplained(t, "bus/model/", reports.ExitUsage, "bus/model/1/1 · ", "bus/model/1/2 · ", "CLAIM-11 · MUST")
	expectExplained(t, "CLAIM-99", reports.ExitUsage, "there is no requirement CLAIM-99; the nearest: CLAIM-")
	expectExplained(t, "bus/calims/13", reports.ExitUsage, "the nearest: bus/claims/13;")
	expectExplained(t, "", reports.ExitUsage, "there is no scenario or requirement")
	expectExplained(t, "last", reports.ExitUsage, "report.json")
	expectExplained(t, "CLAIM-3 --report missing", reports.ExitUsage, "missing")
	expectExplained(t, "bus/claims/13 --report missing", reports.ExitUsage, "missing")
}

func TestExplainWithReport(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := reports.WriteAll(filepath.Dir(lastReport), sample.Claims(), nil); err != nil {
		t.Fatal(err)
	}
	expectExplained(t, "CLAIM-3", reports.ExitExpected, "bad  fail: the slot is free", "but not in the run",
		"\n  bus/claims/19  ", "Released servers")
	expectExplained(t, "bus/claims/6", reports.ExitExpected, "proves     CLAIM-3", "the slot is free")
	expectExplained(t, "bus/claims/13", reports.ExitUsage, "proves     EPOCH-2", "the report has no such case")
	expectExplained(t, "CLAIM-99", reports.ExitUsage, "there is no requirement CLAIM-99")

	if err := os.WriteFile(lastReport, []byte("{"), 0o644); err != nil {
		t.Fatal(err)
	}
	expectExplained(t, "CLAIM-3", reports.ExitExpected, "ignoring the last report", "Proved by\n")
	expectExplained(t, "bus/claims/6", reports.ExitUsage, "not a report.json")
}
