package catalog

import (
	"slices"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
)

func TestWhoseAdapterItIs(t *testing.T) {
	const mine, other, running = "exec:./mine", "exec:./other", "addr:127.0.0.1:7000"
	for name, c := range map[string]struct {
		adapters Adapters
		adapted  []string // nil: the flags are refused
	}{
		"the only target":   {Adapters{Adapter: "./a", Owners: []string{"redis-server"}}, []string{"redis-server"}},
		"the only program":  {Adapters{Adapter: "./a", Owners: []string{mine, "redis-server"}}, []string{mine}},
		"by name":           {Adapters{Adapter: "m=./a", Owners: []string{other, "m=" + mine}}, []string{mine}},
		"a variable":        {Adapters{Form: "X=1 ./a", Owners: []string{"m=" + mine}}, []string{mine}},
		"two programs":      {Adapters{Adapter: "./a", Owners: []string{mine, other}}, nil},
		"--form for two":    {Adapters{Form: "./a", Owners: []string{mine, other, "reference"}}, []string{mine, other}},
		"a running cluster": {Adapters{Adapter: "./a", Owners: []string{running}}, nil},
		"--form for that":   {Adapters{Form: "r=./a", Owners: []string{"r=" + running}}, []string{}},
		"both flags":        {Adapters{Form: "./a", Adapter: "./b", Owners: []string{mine}}, nil},
	} {
		if err := c.adapters.Check(); (err != nil) != (c.adapted == nil) {
			t.Errorf("%s: %v", name, err)
		} else if err != nil {
			continue
		}
		for _, spec := range []string{mine, other, running, "reference", "redis-server"} {
			plain, err := Parse(spec, target.Env{})
			if err != nil {
				t.Fatal(err)
			}
			if got := c.adapters.Apply(plain) != plain; got != slices.Contains(c.adapted, spec) {
				t.Errorf("%s: %s is adapted: %v", name, spec, got)
			}
		}
	}
}
