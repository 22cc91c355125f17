package engine

import (
	"strings"

	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/migration"
	"github.com/clusterspec/clusterspec/reference/rdb"
)

// Migrations to our primary, or to us before a restart. The keys stay hidden until we learn the result.

// describeImports writes the slots that are being imported to a snapshot or a base file.
func (e *Engine) describeImports(w interface{ SlotImport(rdb.SlotImport) }) {
	for _, m := range e.activeMoves() {
		if !m.Side.Gives() {
			w.SlotImport(rdb.SlotImport{Name: m.Name, Source: m.Source, Target: m.Target, Ranges: m.Ranges})
		}
	}
}

// WatchMove parses such an entry, or a message from a Redis primary to its replicas:
// id:source:target:operation:state:ranges.
func (e *Engine) WatchMove(note string) {
	parts := strings.Split(note, ":")
	if e.Cluster == nil || len(parts) < 6 || parts[3] != "import" {
		return
	}
	name, state := parts[0], migration.State(parts[4])
	for _, m := range e.activeMoves() {
		if m.Side == migration.Watcher && m.Name == name {
			if state.Over() {
				e.endMove(m, state, "")
			}
			return
		}
	}
	if ranges, ok := parseRanges(parts[5]); ok && !state.Over() {
		e.expectSlots(&slotMove{Move: migration.Move{Side: migration.Watcher, Name: name, Source: parts[1],
			Target: parts[2], Ranges: ranges}})
	}
}

func (e *Engine) expectSlots(m *slotMove) {
	e.addMove(m)
	e.beginReceiving(m)
}

// EndWatching is called after the data set was loaded. A primary deletes the keys of slots that it does not own,
// because it gets no report of the result.
func (e *Engine) EndWatching() { e.endWatched("Process restarted") }

// endWatched ends the migrations whose result nobody will report. The slot table says whether they have succeeded.
func (e *Engine) endWatched(trouble string) {
	for _, m := range e.activeMoves() {
		if e.replica || m.Side != migration.Watcher {
			continue
		}
		if e.Cluster.OwnerOf(&m.Slots) == e.Cluster.Myself() {
			e.endMove(m, migration.Success, "")
		} else {
			e.failMove(m, trouble)
		}
	}
}

// finishWatched ends a migration that our primary reports as finished. It has propagated its deletions.
func (c *Call) finishWatched(_ *cluster.Machine) {
	name, state := "", migration.Failed
	for i := 3; i+1 < len(c.Args); i += 2 {
		switch {
		case Is(c.Args[i], "NAME"):
			name = string(c.Args[i+1])
		case Is(c.Args[i], "STATE") && Is(c.Args[i+1], "SUCCESS"):
			state = migration.Success
		}
	}
	for _, m := range c.activeMoves() {
		if m.Name == name {
			c.endMove(m, state, "")
		}
	}
	c.OK()
}
