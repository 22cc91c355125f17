package steps

import (
	"errors"
	"reflect"
	"slices"
	"testing"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/steps/internal/step"
)

// TestTimed checks that the method of a timed statement takes the number first.
func TestTimed(t *testing.T) {
	var got []any
	statement := func(name string, slot int) error { got = append(got, name, slot); return errors.New("no") }
	form := timed(statement,
		func(timeouts int, holds func() error) error { got = append(got, timeouts); return holds() })
	if err := form.(func(int, string, int) error)(7, "A", 866); err == nil ||
		!reflect.DeepEqual(got, []any{7, "A", 866}) {
		t.Errorf("%v, %v", got, err)
	}
}

// TestLintSteps expects exactly one current definition for each step of the features and of storms, and a use of each
// definition.
func TestLintSteps(t *testing.T) {
	parsed, err := godog.TestSuite{Options: &godog.Options{FS: features.FS, Paths: []string{"."}}}.RetrieveFeatures()
	if err != nil {
		t.Fatal(err)
	}
	libraries := godog.TestSuite{Options: &godog.Options{FS: features.Libraries, Paths: []string{"."}}}
	ofLibraries, err := libraries.RetrieveFeatures()
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{} // the feature of each
	for _, f := range append(parsed, ofLibraries...) {
		for _, p := range f.Pickles {
			for _, s := range p.Steps {
				texts[s.Text] = f.Uri
			}
		}
	}
	used := stepsOfStorms(t)
	for text, feature := range texts {
		found := definitionsOf(text)
		if len(found) != 1 || found[0].IsDeprecated {
			t.Errorf("%s: %q has the definitions %v", feature, text, found)
			continue
		}
		used[found[0].Expr] = true
	}
	for _, s := range slices.Concat(allSteps().Actions, allSteps().Statements) {
		if !used[s.Expr] && !s.IsDeprecated {
			t.Errorf("no feature or storm uses %s", s.Expr)
		}
	}
}

// definitionsOf returns all definitions that match the text of a step.
func definitionsOf(text string) (found []step.Sentence) {
	for _, s := range allSteps().Actions {
		if pattern(s.Expr).MatchString(text) {
			found = append(found, s)
		}
	}
	for _, s := range allSteps().Statements {
		if pattern(`(?:(?:within|for) \d+ node timeouts? )?` + s.Expr).MatchString(text) {
			found = append(found, s)
		}
	}
	return found
}

// TestEarlierSentences expects exactly one method for each step that earlier releases had.
func TestEarlierSentences(t *testing.T) {
	for _, text := range []string{
		`puppet X answers PSYNC with a snapshot that begins with its length in which "hello" is "new"`,
		`puppet X answers PSYNC with a snapshot between two marks in which "hello" is "x", of which the end is missing`,
		`a client that sends "SYNC" to node A receives a snapshot with its length that has "hello"`,
		`a client that sends "REPLCONF rdb-only 1; PSYNC ? -1" to node A receives only a snapshot between two marks that ` +
			`lacks "hello"`,
		`the network is whole again`,
		`audited clients write to 8 keys in each of the slots 0, 5461 with expiries and scripts`,
		`node A turns away a client with a certificate of strangers`,
		`node A serves a client in plain text`,
		`every write command on node A that changes a key causes an event`,
	} {
		if found := definitionsOf(text); len(found) != 1 {
			t.Errorf("%d steps are %q", len(found), text)
		}
	}
}
