package server

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/topology"
	"github.com/clusterspec/clusterspec/reference/control/work"
)

// TestTransfersTakeTurns has transfers of a virtual second each, and expects the second in which each begins. A
// zero makes the timeout ten times as long.
func TestTransfersTakeTurns(t *testing.T) {
	seen := &topology.Cluster{}
	for _, id := range strings.Split("abcdef", "") {
		seen.Nodes = append(seen.Nodes, topology.Member{Node: topology.Node{ID: id, Address: id + ":1"}})
	}
	for pairs, want := range map[string]string{
		"ab ba": "01", "ab bc ca": "012", "ab cd ad cb": "0000", "ab ba ab cd": "0120", "ab0 cb ad ef": "0110",
	} {
		synctest.Test(t, func(t *testing.T) {
			var all transfers
			began, got := time.Now(), make([]byte, len(want))
			for i, pair := range strings.Fields(pairs) {
				go func() {
					commands := [][]string{{"MIGRATE", pair[1:2], "1", "", "0", "2000" + pair[2:]}}
					defer all.begin(t.Context(), &work.Step{Node: pair[:1], Commands: commands}, seen)()
					got[i] = '0' + byte(time.Since(began)/time.Second)
					time.Sleep(time.Second)
				}()
				synctest.Wait()
			}
			time.Sleep(time.Minute)
			synctest.Wait()
			if string(got) != want || len(all.queue) > 0 {
				t.Errorf("%s begin at %s, want %s; %d are left", pairs, got, want, len(all.queue))
			}
		})
	}
}
