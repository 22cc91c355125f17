package cli

import (
	"os"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reports"
)

const featureOnRungs = `Feature: Rungs
  @rung:40
  Scenario: first
    Given a cluster of 3 primaries
  @phase:40
  Scenario: second
    Given a cluster of 3 primaries
  @rung:41
  Scenario: third
    Given a cluster of 3 primaries
`

// TestPhaseIsAnAliasOfRung checks both names as tags, as flags and as keys of the settings file.
func TestPhaseIsAnAliasOfRung(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("own.feature", []byte(featureOnRungs), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"rung", "phase"} {
		code, out := execute(t, List(), "--features", ".", "--"+name, "40")
		if code != reports.ExitExpected || !strings.Contains(out, "first") || !strings.Contains(out, "second") ||
			strings.Contains(out, "third") {
			t.Errorf("--%s 40: exit %d\n%s", name, code, out)
		}
		if err := os.WriteFile(SettingsFile, []byte(name+": 40\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		code, out = execute(t, Run("test"), "--features", ".", "--target", "reference", "--no-report", "--id", "own/3")
		if !strings.Contains(out, "read     clusterspec.yaml: "+name) || code == reports.ExitNothing {
			t.Errorf("--id did not override the key %s: exit %d\n%s", name, code, out)
		}
	}
}
