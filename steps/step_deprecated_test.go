package steps

import (
	"slices"
	"testing"
)

// TestEarlierSentences expects exactly one method for each step that earlier releases had.
func TestEarlierSentences(t *testing.T) {
	w := newWorld(&pool{})
	for _, text := range []string{
		`puppet X answers PSYNC with a snapshot that begins with its length in which "hello" is "new"`,
		`puppet X answers PSYNC with a snapshot between two marks in which "hello" is "x", of which the end is missing`,
		`a client that sends "SYNC" to node A receives a snapshot with its length that has "hello"`,
		`a client that sends "REPLCONF rdb-only 1; PSYNC ? -1" to node A receives only a snapshot between two marks that ` +
			`lacks "hello"`,
	} {
		found := 0
		for _, s := range slices.Concat(w.actions(), w.deprecatedActions(), w.statements(), w.deprecatedStatements()) {
			if pattern(s.expr).MatchString(text) {
				found++
			}
		}
		if found != 1 {
			t.Errorf("%d steps are %q", found, text)
		}
	}
}
