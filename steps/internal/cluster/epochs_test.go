package cluster

import (
	"testing"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// TestConfigEpochOfReplica allows a replica's config epoch to decrease: redis-server saves it as 0, which a restart and
// reset then shows.
func TestConfigEpochOfReplica(t *testing.T) {
	shows := func(e *epochs, flags string, epoch uint64) {
		self := wire.NodeLine{ID: "id", Flags: []string{"myself", flags}, ConfigEpoch: epoch}
		e.noteNodes(&View{Of: &Member{ID: "id"}, Lines: []wire.NodeLine{self}})
	}
	var replica, primary epochs
	shows(&replica, "master", 4)
	shows(&replica, "slave", 1)
	replica.Restarted()
	shows(&replica, "master", 0)
	if text := replica.Problem(); text != "" {
		t.Errorf("a replica that was reset: %s", text)
	}
	shows(&primary, "master", 4)
	primary.Restarted()
	shows(&primary, "master", 0)
	if text := primary.Problem(); text != "its config epoch decreased from 4 to 0" {
		t.Errorf("a primary that forgot: %q", text)
	}
}
