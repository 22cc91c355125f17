package steps

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// TestReleasedSentences expects every step that was released, as an action or as a statement. A step that is reworded
// keeps its old sentence among the deprecated ones.
func TestReleasedSentences(t *testing.T) {
	var now []string
	for _, s := range allSteps().Actions {
		now = append(now, "action "+s.Expr)
	}
	for _, s := range allSteps().Statements {
		now = append(now, "statement "+s.Expr)
	}
	list, err := os.ReadFile("../.ci/released/sentences.txt")
	if err != nil || len(list) == 0 {
		t.Fatalf("the list has %d bytes: %v", len(list), err)
	}
	for line := range strings.Lines(string(list)) {
		if entry := strings.TrimRight(line, "\r\n"); !slices.Contains(now, entry) {
			t.Errorf("was released, and is gone or has changed: %s", entry)
		}
	}
}
