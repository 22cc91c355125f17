package catalogue

import (
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
)

func TestOtherProductsAreNoOldRedis(t *testing.T) {
	var all Profiles
	for _, version := range []string{"6.0", "7.0", "7.2"} {
		all = append(all, &Profile{Name: version, Server: "redis", Version: version,
			Differs: []Difference{{Fault: "a bug"}}})
	}
	for _, c := range []struct {
		server, claims, level, profile string
		faults                         int
	}{
		{"redis", "6.0.20", "6.0.20", "6.0", 1},
		{"kvrocks", "4.0.0", "7.0", "7.0", 0},
		{"", "4.0.0", "7.0", "7.0", 0},
		{"garnet", "7.2.5", "7.2.5", "7.2", 0},
	} {
		d := target.Description{Server: c.server, Version: c.claims, Level: c.claims}
		if p := all.Nearest(d); all.LevelOf(d) != c.level || p.Name != c.profile || len(p.Differs) != c.faults {
			t.Errorf("%+v: level %s, profile %+v", c, all.LevelOf(d), p)
		}
	}
}
