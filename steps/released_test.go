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
	w := newWorld(&pool{})
	var now []string
	for _, s := range slices.Concat(w.actions(), w.deprecatedActions()) {
		now = append(now, "action "+s.expr)
	}
	for _, s := range slices.Concat(w.statements(), w.deprecatedStatements()) {
		now = append(now, "statement "+s.expr)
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
