package main

import (
	"bytes"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/internal/needs"
)

// TestSummary reads what Go reports about a run of this test with subtests of each kind.
func TestSummary(t *testing.T) {
	if os.Getenv("CLUSTERSPEC_TEST_SAMPLE") != "" {
		t.Run("passes", func(t *testing.T) { t.Log("nobody wants to read this") })
		t.Run("fails", func(t *testing.T) { t.Error("got 1, want 2") })
		t.Run("skips", func(t *testing.T) { t.Skip("only on Sundays") })
		t.Run("is long", func(t *testing.T) { needs.Time(t) })
		t.Run("lacks", func(t *testing.T) { needs.Program(t, "no-such-program") })
		t.Run("lacks too", func(t *testing.T) { needs.Program(t, "no-such-program") })
		t.Run("ends the process", func(t *testing.T) { t.Log("last words"); os.Exit(3) })
	}
	sample := exec.Command("go", "test", "-json", "-count=1", "-short", "-vet=off")
	sample.Env = append(os.Environ(), "CLUSTERSPEC_TEST_SAMPLE=1")
	events, _ := sample.Output() // it fails
	var out strings.Builder
	s := newSummary(&out)
	if err := s.read(bytes.NewReader(events)); err != nil {
		t.Fatal(err)
	}
	s.print()
	for text, want := range map[string]bool{
		"nobody wants": false, "got 1, want 2": true, "last words": true, "only on Sundays": true,
		"lacks:\n  no-such-program: install it; .ci/install does (2 skipped)\n": true,
		"testsummary TestSummary/ends_the_process\n":                            true,
		"take long: 1 tests":                true,
		"\n1 passed, 3 failed, 4 skipped\n": true,
	} {
		if strings.Contains(out.String(), text) != want {
			t.Errorf("%q should be in the summary: %v\n%s", text, want, &out)
		}
	}
}
