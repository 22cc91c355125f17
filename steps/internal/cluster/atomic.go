package cluster

import (
	"context"

	"github.com/clusterspec/clusterspec/compose/target"
)

// The ability to migrate slots atomically, and the release of Redis that introduced it.
const (
	AtomicMoves = "atomic-moves"
	AtomicSince = "8.4"
)

// AtomicDialect has the commands of one family of servers.
type AtomicDialect struct {
	List     []string // lists the migrations, the last one first
	Slots    string   // the field of an entry that names the slots
	States   map[string]string
	AtTarget bool // the commands go to the target, not to the source
	Begin    func(ranges []string, to *Member) []string
	Cancel   []string
}

// AtomicDialects lists the commands of Valkey and of Redis. A migration in none of the states is under way.
var AtomicDialects = []AtomicDialect{
	{
		List: []string{"CLUSTER", "GETSLOTMIGRATIONS"}, Slots: "slot_ranges",
		States: map[string]string{"success": "has succeeded", "failed": "has failed", "cancelled": "has failed"},
		Begin: func(ranges []string, to *Member) []string {
			return append(append([]string{"CLUSTER", "MIGRATESLOTS", "SLOTSRANGE"}, ranges...), "NODE", to.ID)
		},
		Cancel: []string{"CLUSTER", "CANCELSLOTMIGRATIONS"},
	},
	{
		List: []string{"CLUSTER", "MIGRATION", "STATUS", "ALL"}, Slots: "slots",
		States:   map[string]string{"completed": "has succeeded", "failed": "has failed", "canceled": "has failed"},
		AtTarget: true,
		Begin: func(ranges []string, _ *Member) []string {
			return append([]string{"CLUSTER", "MIGRATION", "IMPORT"}, ranges...)
		},
		Cancel: []string{"CLUSTER", "MIGRATION", "CANCEL", "ALL"},
	},
}

// AtomicMissing says that a node has no atomic migration, or returns "".
func AtomicMissing(ctx context.Context, n target.Node) string {
	for _, d := range AtomicDialects {
		if reply, err := target.Ask(ctx, n.Addr(), d.List...); err == nil && !reply.IsError() {
			return ""
		}
	}
	return "the server has no atomic slot migration: neither CLUSTER MIGRATION (Redis 8.4) nor CLUSTER MIGRATESLOTS " +
		"(Valkey 9.0)"
}
