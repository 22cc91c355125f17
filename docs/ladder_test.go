package docs_test

import (
	"testing"

	"go.yaml.in/yaml/v3"
)

func TestTablesOfRungs(t *testing.T) {
	var rungs []struct{ Rung, Name, Means, Why string }
	if err := yaml.Unmarshal([]byte(read(t, "../features/ladder.yaml")), &rungs); err != nil {
		t.Fatal(err)
	}
	table := head("rung", "name", "what works", "why at this point")
	for _, r := range rungs {
		if r.Means == "" || r.Why == "" {
			t.Errorf("rung %s in features/ladder.yaml needs the keys means and why", r.Rung)
		}
		table += row(r.Rung, r.Name, r.Means, r.Why)
	}
	goldenParts(t, "ladder.md", tableBegins, table)
}
