package result

import (
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/clusterspec/clusterspec/reports/text"
)

// DefectsSchema is the version of defects.json.
const DefectsSchema = "clusterspec.defects/1"

// The files of a defect table.
const (
	FileDefectsJSON = "defects.json"
	FileDefects     = "defects.md"
)

// DefectTable records which scenarios fail on a server with a deliberate error, and so measures how much the suite
// notices.
type DefectTable struct {
	// Schema is the DefectsSchema of the program that wrote the table.
	Schema string `json:"schema"`
	// Suite is the version of the suite, as `clusterspec version` prints it.
	Suite string `json:"suite"`
	// Command is the command line that made the table, beginning with the program.
	Command []string `json:"command"`
	// Started and Finished are wall-clock times.
	Started  time.Time `json:"started"`
	Finished time.Time `json:"finished"`
	// Target is the server with the defects, and Oracle the real server that passes the scenarios: "redis-server
	// 7.0.15". If Oracle is empty, a scenario counts if the target passes it without a defect.
	Target string `json:"target"`
	Oracle string `json:"oracle,omitempty"`
	// All means that every scenario ran with every defect. Otherwise those of the defect's area ran first, and only
	// until one failed.
	All bool `json:"all"`
	// Defects are the rows, grouped by area.
	Defects []DefectRow `json:"defects"`
	// Silent are the ids of the scenarios that ran and caught nothing.
	Silent []string `json:"silent"`
}

// DefectRow is one deliberate error.
type DefectRow struct {
	// Name is the value of the option defect: "moved-without-port".
	Name string `json:"name"`
	// Area groups the rows: "redirection", "election".
	Area string `json:"area"`
	// Does describes in one sentence what a node with the defect does, and which rule that breaks.
	Does string `json:"does"`
	// CaughtBy are the ids of the scenarios that failed because of it, in the order of the features; empty if none did.
	CaughtBy []string `json:"caughtBy"`
	// WithoutOracle means that the real server passes none of them: it does not support them, or has known bugs there.
	WithoutOracle bool `json:"withoutOracle,omitempty"`
	// Symptom is what the first of them reported.
	Symptom string `json:"symptom,omitempty"`
}

// Caught reports whether a scenario failed because of the defect.
func (r *DefectRow) Caught() bool { return len(r.CaughtBy) > 0 }

// Uncaught returns the names of the defects that no scenario noticed.
func (t *DefectTable) Uncaught() []string {
	var names []string
	for i := range t.Defects {
		if !t.Defects[i].Caught() {
			names = append(names, t.Defects[i].Name)
		}
	}
	return names
}

// WriteDefectsJSON writes the table as defects.json.
func WriteDefectsJSON(w io.Writer, t *DefectTable) error {
	filled := *t
	filled.Schema = DefectsSchema
	filled.Command, filled.Silent = orEmpty(t.Command), orEmpty(t.Silent)
	filled.Defects = append([]DefectRow{}, t.Defects...)
	for i := range filled.Defects {
		filled.Defects[i].CaughtBy = orEmpty(filled.Defects[i].CaughtBy)
	}
	enc := json.NewEncoder(w)
	enc.SetIndent("", " ")
	enc.SetEscapeHTML(false)
	if err := enc.Encode(&filled); err != nil {
		return fmt.Errorf("writing the table of defects as JSON: %w", err)
	}
	return nil
}

// ReadDefectsJSON reads defects.json. It refuses other schemas.
func ReadDefectsJSON(in io.Reader) (*DefectTable, error) {
	var t DefectTable
	if err := json.NewDecoder(in).Decode(&t); err != nil {
		return nil, fmt.Errorf("reading the table of defects: not a %s: %w", FileDefectsJSON, err)
	}
	if t.Schema != DefectsSchema {
		return nil, fmt.Errorf(
			"reading the table of defects: its schema is %q and this program reads %q; use the release that wrote "+
				"it, or run again", t.Schema, DefectsSchema)
	}
	return &t, nil
}

// Headline says how many defects are caught, and how many of these by scenarios that the oracle passes.
func (t *DefectTable) Headline() string {
	others := 0
	for _, row := range t.Defects {
		if row.WithoutOracle {
			others++
		}
	}
	headline := fmt.Sprintf("%d of %s are caught by scenarios that %s passes", len(t.Defects)-len(t.Uncaught())-others,
		text.Plural(len(t.Defects), "deliberate error"), t.Believes())
	if others > 0 {
		headline += fmt.Sprintf(". Scenarios that it does not support, or fails by a known bug, catch %d more", others)
	}
	return headline
}

// Believes returns the server on which a scenario has to pass to count.
func (t *DefectTable) Believes() string {
	if t.Oracle != "" {
		return t.Oracle
	}
	return t.Target + " without a defect"
}
