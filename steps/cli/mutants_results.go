package cli

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/mutants"
)

// mutantResults has the results of a run on mutants and of earlier ones into the same folder.
type mutantResults struct {
	dir    string
	found  reports.DefectTable // about the chosen mutants
	others []reports.DefectRow // about the others, from earlier runs
}

// recall reads the results of earlier runs. It returns the chosen mutants that have none; with again, also those that
// no scenario noticed.
func (r *mutantResults) recall(all, chosen []mutants.Mutant, again bool) (pending []mutants.Mutant, err error) {
	earlier, err := readEarlier(filepath.Join(r.dir, reports.FileDefectsJSON), false)
	if err != nil || earlier == nil {
		return chosen, err
	}
	rows := map[string]reports.DefectRow{}
	for _, row := range earlier.Defects {
		rows[row.Name] = row
	}
	for _, m := range chosen {
		if row, known := rows[m.Name]; known && (row.Caught() || !again) {
			r.found.Defects = append(r.found.Defects, row)
		} else {
			pending = append(pending, m)
		}
		delete(rows, m.Name)
	}
	for _, m := range all {
		if row, known := rows[m.Name]; known {
			r.others = append(r.others, row)
		}
	}
	return pending, nil
}

// add saves a result at once, so that the next run continues after an interruption.
func (r *mutantResults) add(row reports.DefectRow) error {
	r.found.Defects, r.found.Finished = append(r.found.Defects, row), time.Now()
	return reports.WriteDefectTable(r.dir, r.all())
}

// all returns the results about all mutants, by file.
func (r *mutantResults) all() *reports.DefectTable {
	all := r.found
	all.Defects = slices.Concat(r.others, r.found.Defects)
	slices.SortStableFunc(all.Defects, func(a, b reports.DefectRow) int { return strings.Compare(a.Area, b.Area) })
	return &all
}

// print lists the chosen mutants that no scenario noticed. They are not a failure of the run.
func (r *mutantResults) print(out io.Writer) {
	uncaught, all := r.found.Uncaught(), len(r.found.Defects)
	for _, name := range uncaught {
		why := ""
		if reason := mutants.Open(name); reason != "" {
			why = ": " + reason
		}
		fmt.Fprintf(out, "SURVIVES %s%s\n", name, why)
	}
	const percent = 100
	caught := all - len(uncaught)
	fmt.Fprintf(out,
		"\n%d of %d mutants are caught (%d %%); results are in %s\n", caught, all, percent*caught/all, r.dir)
}
