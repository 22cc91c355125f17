package lookout

import (
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

func TestAFailureMustStandForTwoNodeTimeouts(t *testing.T) {
	for _, c := range []struct {
		name     string
		well     time.Duration // how long ago the primary was not marked yet
		replica  []string      // its flags
		isBroken bool
	}{
		{"taken back too soon", time.Hour, nil, true},
		{"taken back in time", 3 * time.Hour, nil, false},
		{"no replica may take over", time.Hour, []string{"nofailover"}, false},
	} {
		l := &lookout{World: &world.World{Cluster: &cluster.Cluster{}, NodeTimeout: time.Hour},
			failures: map[[2]string]*failure{}}
		look := func(ago time.Duration, flags ...string) error {
			return l.keepsFailures(&cluster.View{Of: &cluster.Member{Name: "B"}, Lines: []wire.NodeLine{
				{ID: "A", Flags: flags, Slots: []wire.SlotRange{{}}}, {ID: "A1", PrimaryID: "A", Flags: c.replica},
			}}, time.Now().Add(-ago))
		}
		if look(c.well) != nil || look(time.Minute, "fail") != nil {
			t.Fatalf("%s: marking a node breaks the rule", c.name)
		}
		if err := look(0); (err != nil) != c.isBroken {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}
