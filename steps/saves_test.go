package steps

import (
	"testing"
	"testing/fstest"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reports"
)

const savesFeature = `@area:failure
Feature: Saves
  Source: rdb.c of Redis.

  Rule: A node writes one snapshot at a time

    Background:
      Given a cluster of 1 primary
      When a client sends to node A:
        | command                              | reply       |
        | SET key value                        | simple "OK" |
        | CONFIG SET rdb-key-save-delay 900000 | simple "OK" |

    @id:failure/saves/1 @must @needs:config
    Scenario: SAVE waits for the snapshot of a replica
      When another client sends "SYNC" to node A without waiting
      Then within 5 node timeouts INFO stats on node A says:
        | field     | value |
        | sync_full | 1     |
      And "SAVE" sent to node A gives simple "OK"

    @id:failure/saves/2 @must @needs:config
    Scenario: SAVE is refused during the scenario's own BGSAVE
      When a client sends "BGSAVE" to node A
      Then "SAVE" sent to node A gives error "ERR Background save already in progress"
`

func TestSaveWaitsOnlyForSnapshotsOfReplicas(t *testing.T) {
	report, err := Run(t.Context(), Options{
		Targets:  []target.Target{redisServer(t)},
		Features: fstest.MapFS{"failure/saves.feature": {Data: []byte(savesFeature)}},
	})
	if err != nil {
		t.Fatal(err)
	}
	if report.Counts()[reports.Pass] != 2 {
		t.Errorf("%+v", report.Results)
	}
}
