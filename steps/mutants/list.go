package mutants

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reports"
)

// How the test of a mutant can end.
const (
	endNoticed    = "noticed"    // by a scenario
	endEquivalent = "equivalent" // nobody can notice it
	endOpen       = "open"       // it could be noticed, and is not
	endUntested   = "untested"
)

// columns are the names of the columns in the lists.
var columns = []string{"file", "mutant", "end", "scenario or reason"}

// WriteLists writes a CSV file for each folder of the reference: each mutant with its end, and the scenario or the
// reason for that.
func WriteLists(dir string, all []Mutant, tested []reports.DefectRow) error {
	rows := map[string]*reports.DefectRow{}
	for i := range tested {
		rows[tested[i].Name] = &tested[i]
	}
	lists := map[string][][]string{}
	for i := range all {
		m := &all[i]
		end, why := endOf(m, rows[m.Name])
		folder, file := path.Split(m.File)
		folder = path.Clean(folder)
		lists[folder] = append(lists[folder], []string{file, strings.TrimPrefix(m.Name, m.File+" "), end, why})
	}
	var failed error
	for folder, list := range lists {
		slices.SortFunc(list, slices.Compare)
		failed = errors.Join(failed, writeCSV(filepath.Join(dir, folder+".csv"),
			slices.Insert(list, 0, columns)))
	}
	return failed
}

// endOf returns how the test of a mutant ended, and the scenario or the reason.
func endOf(m *Mutant, tested *reports.DefectRow) (end, why string) {
	switch {
	case tested != nil && tested.Caught():
		return endNoticed, strings.Join(tested.CaughtBy, " ")
	case Equivalent(m.Name) != "":
		return endEquivalent, Equivalent(m.Name)
	case tested != nil:
		return endOpen, Open(m.Name)
	}
	return endUntested, ""
}

// TryFirst reads the lists of an earlier run. Each mutant is tested first with the scenario that noticed it then, if
// that is still among the ids.
func (b *Build) TryFirst(dir string, ids []string) error {
	lists, err := filepath.Glob(filepath.Join(dir, "*.csv"))
	if err != nil {
		return err
	}
	b.noticedBy = map[string]string{}
	for _, list := range lists {
		text, err := os.ReadFile(list)
		if err != nil {
			return err
		}
		r := csv.NewReader(bytes.NewReader(text))
		r.FieldsPerRecord = len(columns)
		rows, err := r.ReadAll()
		if err != nil {
			return fmt.Errorf("reading %s: %w", list, err)
		}
		folder := strings.TrimSuffix(filepath.Base(list), ".csv")
		for _, row := range rows {
			if row[2] == endNoticed && slices.Contains(ids, row[3]) {
				b.noticedBy[folder+"/"+row[0]+" "+row[1]] = row[3]
			}
		}
	}
	return nil
}

func writeCSV(name string, rows [][]string) error {
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	w := csv.NewWriter(f)
	return errors.Join(w.WriteAll(rows), f.Close())
}
