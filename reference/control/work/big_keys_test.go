package work

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// TestBigKeyIsAnnouncedAndGetsTime sends a key that the target has already, which takes three tries.
func TestBigKeyIsAnnouncedAndGetsTime(t *testing.T) {
	const bytes = 150 << 20
	node := &topology.Member{Node: topology.Node{ID: "id", Address: "host:1"}, Stats: topology.Stats{Memory: bytes}}
	l := &lane{from: node, to: node, limits: limits{largest: 2 * bytes}}
	op, tries := &journal.Operation{}, 0
	for step := range course(op, "", func(w *worker) error {
		_, err := w.sendBatch(l, []transfer{{keys: []string{"scores"}}})
		return err
	}) {
		if step.Record != nil && step.Record.Note != nil {
			op.Warnings = append(op.Warnings, step.Record.Note.Warning)
		}
		step.Replies = make([]Reply, len(step.Commands))
		for i, command := range step.Commands {
			switch command[0] {
			case "MEMORY":
				step.Replies[i].Number = bytes + int64(tries)<<20
			case "MIGRATE":
				tries++
				if command[5] != "20000" || len(op.Warnings) != 1 ||
					!strings.Contains(op.Warnings[0], "about 6 s") {
					t.Errorf("try %d is %+v, after the warnings %q", tries, step, op.Warnings)
				}
				if !slices.Contains(command, "REPLACE") {
					step.Replies[i].Err = "BUSYKEY"
				}
			}
		}
	}
	if tries != 3 {
		t.Errorf("%d tries", tries)
	}
}

func TestOnlySomeBigKeysAreNamed(t *testing.T) {
	var warnings []string
	for i := range namedBigKeys + 1 {
		key := bigKey{name: fmt.Sprint(i)}
		warnings = append(warnings, key.warning(&topology.Member{}, &topology.Member{}, warnings))
	}
	if slices.Index(warnings, moreBigKeys) != namedBigKeys {
		t.Errorf("%q", warnings)
	}
}
