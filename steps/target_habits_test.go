package steps

import (
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reports"
)

// smallServerLacks are the commands of compat that smallServer never has.
var smallServerLacks = []string{"CLUSTER SHARDS", "MULTI", "PUBLISH", "SUBSCRIBE", "SPUBLISH", "SSUBSCRIBE", "RENAME",
	"TOUCH", "COPY", "UNLINK", "MSETNX", "ZUNIONSTORE", "SINTERSTORE", "BITOP", "SMOVE"}

func unknownCommand(args []string) string { return "ERR unknown command '" + args[0] + "'" }

// TestCompatIsTrueToServersOfOtherHabits runs compat, without the client libraries. Habits named after a server are
// those of its sources and documents.
func TestCompatIsTrueToServersOfOtherHabits(t *testing.T) {
	needs.Time(t)
	all := []target.Operation{target.Form, target.Move, target.Promote, target.Add}
	const withoutBus = "nodes-conf epochs redis-bus elections"
	for name, test := range map[string]struct {
		server *smallServer
		absent string // premises
		fails  []string
	}{
		"Kvrocks": {absent: withoutBus + " key-counts", server: &smallServer{operations: all, epoch: 3,
			countsLate: true, nodesConf: "version 1\n", unconfigured: "CLUSTERDOWN there is no topology",
			without: []string{"CLUSTER MYID", "READONLY", "READWRITE"},
			refuse: func(args []string) string {
				if args[0] == "CLUSTER" {
					return "ERR CLUSTER takes INFO|NODES|SLOTS|KEYSLOT"
				}
				return unknownCommand(args)
			}}},
		"Dragonfly": {absent: withoutBus, server: &smallServer{operations: all, id: "node-%d", noOffsets: true,
			infoEpoch: 1, unconfigured: "ERR there is no topology",
			refuse: func(args []string) string {
				if args[0] == "CLUSTER" && len(args) > 2 {
					return "ERR wrong number of arguments for 'cluster " + strings.ToLower(args[1]) + "' command"
				}
				return unknownCommand(args)
			}}},
		"Garnet": {absent: "nodes-conf redis-bus", server: &smallServer{operations: []target.Operation{target.Move},
			address: "%s:%d@1,localhost", noOffsets: true, refuse: unknownCommand}},
		"its own bus and ids": {absent: "nodes-conf redis-bus",
			server: &smallServer{operations: []target.Operation{target.Move}, id: "%08X-0", refuse: unknownCommand}},
		"only what libraries read": {absent: withoutBus, server: &smallServer{operations: all, address: "%s:%d",
			lineEnd: " \n", longRanges: true, noSlotIDs: true, hangsUp: true, replicaRole: "replica",
			refuse: func([]string) string { return "ERR no" }}},
		"no commands to look around": {absent: withoutBus, server: &smallServer{operations: all, refuse: unknownCommand,
			without: []string{"CLUSTER INFO", "CLUSTER MYID", "INFO", "KEYS", "DBSIZE", "FLUSHALL", "TYPE"}}},
		"lines that end as those of INFO": {absent: withoutBus, fails: []string{"setup/nodes/1"},
			server: &smallServer{operations: all, lineEnd: "\r\n", refuse: unknownCommand}},
		"keys stay behind": {absent: withoutBus,
			fails: []string{"clients/moved/1", "clients/moved/3", "clients/moved/4", "clients/moved/5",
				"clients/moved/6", "clients/moved/9", "clients/moved/11", "clients/joined/2"},
			server: &smallServer{operations: all, losesKeys: func(int32) bool { return true }, refuse: unknownCommand}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			report, err := Run(t.Context(), Options{Targets: []target.Target{target.Adapted(test.server, test.server)},
				Features: features.FS, Part: reports.SuiteCompat, Parallel: 2,
				IDs: []string{"basics", "distribution", "multikey", "pubsub", "redirection", "setup", "clients/moved",
					"clients/promoted", "clients/joined", "clients/restarted"}})
			if err != nil || !report.Targets[0].Joined {
				t.Fatal(err, report)
			}
			if got := strings.Join(report.Targets[0].AbsentPremises(), " "); got != test.absent {
				t.Errorf("absent: %s, not %s", got, test.absent)
			}
			lacks := slices.Concat(smallServerLacks, test.server.without)
			for _, x := range report.Results {
				want := reports.Pass
				if slices.Contains(test.fails, x.Case) {
					want = reports.Fail
				}
				if x.Verdict != want && !slices.Contains(lacks, x.WaitsFor()) {
					t.Errorf("%s: %s: %s", x.Case, x.Verdict, x.Reason)
				}
			}
		})
	}
}
