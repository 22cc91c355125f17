package control_test

import (
	"compress/gzip"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"testing"
)

// TestReleasedJournalOpens starts a controller with a journal of commit b9717208, and expects the answers that this
// commit gave. The journal has a snapshot with a move, a plan and a second controller, and later entries with the
// removal of that controller, two operations and a plan. Its free pages were dropped with bbolt's Compact.
func TestReleasedJournalOpens(t *testing.T) {
	t.Parallel()
	c := openReleased(t, "released-journal.db.gz", "released-answers.json", "op-5067")
	var members []struct{ ID string }
	c.must(http.MethodGet, "/controllers", "", &members)
	if len(members) != 1 {
		t.Errorf("the controllers are %v", members)
	}
}

// TestReleasedWarningsOpen does the same with a journal of commit 00bdcaa0, which has risks and warnings.
func TestReleasedWarningsOpen(t *testing.T) {
	t.Parallel()
	openReleased(t, "released-warnings.db.gz", "released-warnings.json", "op-24")
}

// TestReleasedConfirmationsOpen does the same with a journal of commit 193d395f. It has keys that were given up in a
// request and on resume, and a failover that was refused during a restart, which must not start now.
func TestReleasedConfirmationsOpen(t *testing.T) {
	t.Parallel()
	openReleased(t, "released-confirmations.db.gz", "released-confirmations.json", "op-12")
}

// openReleased starts a controller with a journal, cancels an operation, and compares the answers with those in a file.
func openReleased(t *testing.T, journal, answersFile, cancelled string) *controller {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	packed, err := os.Open("testdata/" + journal)
	check(err)
	defer packed.Close()
	unpacked, err := gzip.NewReader(packed)
	check(err)
	file, err := io.ReadAll(unpacked)
	check(err)
	dir := t.TempDir()
	check(os.WriteFile(filepath.Join(dir, "journal.db"), file, 0o600))
	text, err := os.ReadFile("testdata/" + answersFile)
	check(err)
	var answers map[string][]map[string]any
	check(json.Unmarshal(text, &answers))

	c := newController(t, forward(t, func() string { return "" }), "--dir", dir)
	c.launch()
	c.must(http.MethodPost, "/operations/"+cancelled+"/cancel", "", nil) // it has applied the old entries then
	for path, want := range answers {
		var answer json.RawMessage
		c.must(http.MethodGet, path, "", &answer)
		if answer[0] == '{' {
			answer = json.RawMessage("[" + string(answer) + "]")
		}
		var got []map[string]any
		check(json.Unmarshal(answer, &got))
		if len(got) < len(want) {
			t.Fatalf("%s has %d entries, and had %d", path, len(got), len(want))
		}
		for i := range want {
			for field, value := range want[i] {
				goesOn := want[i]["id"] == cancelled && field != "id" && field != "moves" && field != "keys_migrated"
				if !goesOn && !reflect.DeepEqual(got[i][field], value) {
					t.Errorf("%s, entry %d: %s is %v, and was %v", path, i, field, got[i][field], value)
				}
			}
		}
	}
	return c
}
