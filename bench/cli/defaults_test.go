package cli

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/bench/measure"
)

// A run that measured nothing must not overwrite the last result.
func TestEmptyRunKeepsLastResult(t *testing.T) {
	out := t.TempDir()
	last := filepath.Join(out, measure.FileJSON)
	if err := os.WriteFile(last, []byte("measured for an hour"), 0o644); err != nil {
		t.Fatal(err)
	}
	cmd := Command("test", Reference{}, projectGates(t))
	cmd.SetArgs([]string{"--target", "exec:./not-there", "--part", measure.PartServing, "--out", out})
	cmd.SetOut(io.Discard)
	cmd.SetErr(io.Discard)
	if err := cmd.Execute(); err == nil {
		t.Error("a server that is not there was measured")
	}
	if text, err := os.ReadFile(last); err != nil || string(text) != "measured for an hour" {
		t.Errorf("%s, %v", text, err)
	}
}

// Without redis-server, the reference is measured alone: default targets are optional.
func TestDefaultTargetsAreOptional(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	var said strings.Builder
	got := availableTargets(t.Context(), measure.DefaultOptions().Targets, &said)
	if len(got) != 1 || got[0] != "reference" ||
		!strings.Contains(said.String(), "without redis-server") {
		t.Errorf("%v, and it says %s", got, said.String())
	}
}
