package catalogue

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/clusterspec/clusterspec/reports"
)

// Ladder is the order in which a new server can make the scenarios pass (features/ladder.yaml).
type Ladder struct {
	Rungs  []reports.Rung
	holds  map[string]int   // rung by area or file
	brings map[string]int   // rung by the server feature that it introduces
	former map[int][]string // ids of the scenarios that the first release had on each rung (former-rungs.yaml)
}

// rungEntry is an entry of ladder.yaml.
type rungEntry struct {
	Rung  int      `yaml:"rung"`
	Name  string   `yaml:"name"`
	Means string   `yaml:"means"` // for docs/ladder.md
	Needs []string `yaml:"needs"` // for docs/ladder.md
	Why   string   `yaml:"why"`   // for docs/ladder.md
	Holds []string `yaml:"holds"`
	// Brings lists the server features that this rung introduces: see needs.go.
	Brings []string `yaml:"brings"`
}

// ReadLadder reads ladder.yaml. A suite without this file has an empty ladder.
func ReadLadder(files fs.FS) (*Ladder, error) {
	var lines []rungEntry
	if err := readData(files, "ladder.yaml", &lines); err != nil {
		return nil, err
	}
	l := &Ladder{holds: map[string]int{}, brings: map[string]int{}}
	if err := readData(files, "former-rungs.yaml", &l.former); err != nil {
		return nil, err
	}
	for i, line := range lines {
		l.Rungs = append(l.Rungs, reports.Rung{Number: line.Rung, Name: line.Name, Position: i + 1})
		for _, what := range line.Holds {
			if rung, twice := l.holds[what]; twice {
				return nil, fmt.Errorf("ladder.yaml: %s is listed on both rung %d and rung %d", what, rung, line.Rung)
			}
			l.holds[what] = line.Rung
		}
		for _, name := range line.Brings {
			if _, known := means[name]; !known {
				return nil, fmt.Errorf("ladder.yaml: rung %d brings the unknown feature %q", line.Rung, name)
			}
			l.brings[name] = line.Rung
		}
	}
	if !slices.IsSortedFunc(l.Rungs, func(a, b reports.Rung) int { return cmp.Compare(a.Number, b.Number) }) {
		return nil, errors.New("ladder.yaml: the rungs are not in ascending order")
	}
	return l, nil
}

// place assigns the rung of the scenario's tag, file or area, or a higher one if it needs a feature from there.
func (l *Ladder) place(s *Scenario) error {
	means := s.Means()
	if s.Shape.Nodes() == 1 && len(means) == 0 {
		s.Phase = cmp.Or(s.Phase, l.holds[s.Feature], l.holds[s.Area+" on one node"], l.holds["one node"])
	}
	s.Phase = cmp.Or(s.Phase, l.holds[s.Feature], l.holds[s.Area])
	for _, name := range means {
		s.Phase = max(s.Phase, l.brings[name])
	}
	for rung, ids := range l.former {
		if (Selection{IDs: ids}).HasID(s.ID) {
			s.formerRung = rung
		}
	}
	if s.Phase != 0 && !l.Has(s.Phase) {
		return fmt.Errorf("%s: %s is on rung %d, but the ladder has no such rung", s.Feature, s.ID, s.Phase)
	}
	return nil
}

// Has reports whether the ladder has a rung with this number.
func (l *Ladder) Has(rung int) bool {
	return slices.ContainsFunc(l.Rungs, func(r reports.Rung) bool { return r.Number == rung })
}

// Check returns an error for a rung that does not exist.
func (l *Ladder) Check(rung int) error {
	if rung == 0 || l.Has(rung) {
		return nil
	}
	return l.unknown(strconv.Itoa(rung))
}

// Find returns the rung with an id, a position or a name. For "" it returns the zero Rung.
func (l *Ladder) Find(text string) (reports.Rung, error) {
	for _, key := range []func(reports.Rung) string{
		func(r reports.Rung) string { return strconv.Itoa(r.Number) },
		func(r reports.Rung) string { return strconv.Itoa(r.Position) },
		func(r reports.Rung) string { return r.Name },
	} {
		i := slices.IndexFunc(l.Rungs, func(r reports.Rung) bool { return strings.EqualFold(key(r), text) })
		if i >= 0 {
			return l.Rungs[i], nil
		}
	}
	if text == "" || text == "0" {
		return reports.Rung{}, nil
	}
	return reports.Rung{}, l.unknown(text)
}

func (l *Ladder) unknown(rung string) error {
	var known []string
	for _, r := range l.Rungs {
		known = append(known, r.String())
	}
	return &UsageError{fmt.Sprintf("the ladder has no rung %s; its rungs are %s", rung, strings.Join(known, "; "))}
}

// readData reads a YAML file of the suite if it exists. Unknown fields are errors.
func readData(files fs.FS, name string, into any) error {
	text, err := fs.ReadFile(files, name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("reading the features: %w", err)
	}
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	decoder.KnownFields(true)
	if err := decoder.Decode(into); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}
