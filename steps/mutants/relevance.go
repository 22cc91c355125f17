package mutants

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reports"
)

// Every scenario reaches the most used lines, and few check their effect. Scenarios that caught a deliberate error in
// the same function, or are about the rules of the file, are more likely to notice a mutant, and so are those that
// caught any error.
const (
	exact = iota
	near
	inFile
	elsewhere
	never
)

// heavy is the prefix of scenarios that write so much that they take many seconds.
const heavy = "interop/"

// Prefer sorts the scenarios of each mutant: first those that caught deliberate errors near it, according to an earlier
// table, and those about its subject. They come from all groups in turn, since those of one group check similar things.
func (b *Build) Prefer(reach Reach, checkout string, known *reports.DefectTable) error {
	places, err := catchers(filepath.Join(checkout, "reference"), known)
	if err != nil {
		return err
	}
	b.catchers = slices.Sorted(maps.Keys(places[""]))
	for _, m := range b.Mutants {
		function, subjects, named := m.File+" "+m.function(), m.subjects(false), m.subjects(true)
		rank := func(id string) int {
			switch {
			case strings.HasPrefix(id, heavy):
				return never
			case isBelow(id, named):
				return exact
			case places[function][id] || isBelow(id, subjects):
				return near
			case places[m.File][id]:
				return inFile
			case places[""][id]:
				return elsewhere
			}
			return never
		}
		type order struct{ rank, turn int }
		orders, turns := map[string]order{}, map[string]int{}
		for _, id := range reach[m.Number] {
			group := path.Dir(id)
			orders[id] = order{rank(id), turns[group]}
			turns[group]++
		}
		slices.SortStableFunc(reach[m.Number], func(a, b string) int {
			return cmp.Or(cmp.Compare(orders[a].rank, orders[b].rank), cmp.Compare(orders[a].turn, orders[b].turn))
		})
	}
	return nil
}

// catches counts the mutants that each scenario has noticed, by function and by file. Hunt uses it to try successful
// scenarios first.
type catches map[string]map[string]int

func (c catches) places(m *Mutant) []string { return []string{m.File + " " + m.function(), m.File} }

func (c catches) add(m *Mutant, scenario string) {
	for _, place := range c.places(m) {
		if c[place] == nil {
			c[place] = map[string]int{}
		}
		c[place][scenario]++
	}
}

// sorted returns the scenarios in the order in which a mutant meets them. Those that noticed others nearby come first.
func (c catches) sorted(m *Mutant, scenarios []string) []string {
	scenarios = slices.Clone(scenarios)
	slices.SortStableFunc(scenarios, func(a, b string) int {
		for _, place := range c.places(m) {
			if order := cmp.Compare(c[place][b], c[place][a]); order != 0 {
				return order
			}
		}
		return 0
	})
	return scenarios
}

// function returns the name of the mutated function.
func (m *Mutant) function() string {
	name, _, _ := strings.Cut(strings.TrimPrefix(m.Name, m.File+" "), ":")
	return name
}

var (
	defectRow   = regexp.MustCompile(`(?m)^\t(\w+):\s+\{"([^"]+)"`)
	defectUse   = regexp.MustCompile(`\bdefect\.(\w+)`)
	functionRow = regexp.MustCompile(`(?m)^func (?:\([^)]*\) )?(\w+)`)
)

// catchers returns the scenarios that caught a deliberate error, by function, by file, and all of them under "".
func catchers(reference string, known *reports.DefectTable) (map[string]map[string]bool, error) {
	table, err := os.ReadFile(filepath.Join(reference, "defect", "table.go"))
	if err != nil {
		return nil, fmt.Errorf("reading the deliberate errors: %w", err)
	}
	caught := map[string][]string{} // by the constant
	for _, row := range defectRow.FindAllStringSubmatch(string(table), -1) {
		for i := range known.Defects {
			if known.Defects[i].Name == row[2] {
				caught[row[1]] = known.Defects[i].CaughtBy
			}
		}
	}
	sources, err := ruleFiles(reference)
	if err != nil {
		return nil, err
	}
	places := map[string]map[string]bool{"": {}}
	note := func(place, id string) {
		if places[place] == nil {
			places[place] = map[string]bool{}
		}
		places[place][id] = true
	}
	for _, ids := range caught {
		for _, id := range ids {
			note("", id)
		}
	}
	for _, source := range sources {
		text, err := os.ReadFile(source)
		if err != nil {
			return nil, err
		}
		file := filepath.Base(filepath.Dir(source)) + "/" + filepath.Base(source)
		twins, _ := os.ReadFile(filepath.Join(filepath.Dir(source), "defects_generated.go")) // it may not exist
		edited := functionsIn(twins)
		for name, body := range functionsIn(text) {
			for _, use := range defectUse.FindAllStringSubmatch(body+edited[name], -1) {
				for _, id := range caught[use[1]] {
					note(file, id)
					note(file+" "+name, id)
				}
			}
		}
	}
	return places, nil
}

// functionsIn returns the source of the functions of a file, by their names.
func functionsIn(text []byte) map[string]string {
	all := map[string]string{}
	begins := functionRow.FindAllSubmatchIndex(text, -1)
	for i, at := range begins {
		end := len(text)
		if i+1 < len(begins) {
			end = begins[i+1][0]
		}
		all[string(text[at[2]:at[3]])] += string(text[at[0]:end])
	}
	return all
}
