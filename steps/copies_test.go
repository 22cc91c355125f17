package steps

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/embedded"
)

// The wrong password stands for the seconds in which a server delays the snapshot for its replica.
func TestKeysOfAReplicaThatFollowsAStrangerAreNotNoted(t *testing.T) {
	t.Parallel()
	const feature = `Feature: Copies
@needs:config @needs:kill @needs:restart @needs:wipe
Scenario: A stranger has the address of the primary
Given a cluster of 1 primary with 1 replica each
When a cluster client writes 10 keys of slots 0-3
And every replica is in sync
And "masteruser" is set to "nobody" on node A1
And "masterauth" is set to "wrong" on node A1
And node A is killed
And the folder of node A is deleted
And node A is restarted
Then "DBSIZE" sent to node A1 gives integer 10
When the keys of slots 0-3 that any running node has are noted
`
	p, err := NewPlayer(t.Context(),
		Options{Targets: []target.Target{embedded.New()}, Features: fstest.MapFS{}}, feature)
	if err != nil {
		t.Fatal(err)
	}
	played, err := p.Play(t.Context(), feature, false)
	if err != nil {
		t.Fatal(err)
	}
	if r := played.Result(); !strings.Contains(r.Reason, "no running node has a key of slots 0-3") {
		t.Errorf("%s: %s", r.Verdict, r.Reason)
	}
}
