package docs_test

import (
	"strconv"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

func TestTablesOfRungs(t *testing.T) {
	var rungs []struct {
		Rung, Name, Means, Why string
		Needs                  []string
	}
	if err := yaml.Unmarshal([]byte(read(t, "../features/ladder.yaml")), &rungs); err != nil {
		t.Fatal(err)
	}
	table := head("rung", "name", "what works", "commands that the core needs", "why at this point", "id")
	for i, r := range rungs {
		if r.Means == "" || r.Why == "" {
			t.Errorf("rung %s in features/ladder.yaml needs the keys means and why", r.Rung)
		}
		table += row(strconv.Itoa(i+1), r.Name, r.Means,
			strings.Join(r.Needs, ", "), r.Why, r.Rung)
	}
	goldenParts(t, "generated/rungs.md", tableBegins, table)
}
