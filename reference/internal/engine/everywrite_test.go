package engine

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// writesWithoutScenario are the write commands without a scenario: internal ones, and those that need another node or
// database.
var writesWithoutScenario = strings.Fields("cluster|flushslot function|flush function|restore migrate move pfdebug " +
	"restore-asking swapdb trimslots xidmprecord")

// TestEveryWriteHasAScenario: the scenarios of interop/everywrite send every other command that may change keys.
func TestEveryWriteHasAScenario(t *testing.T) {
	text, err := os.ReadFile("../../../steps/internal/topic/commands/writes.txt")
	if err != nil {
		t.Fatal(err)
	}
	covered := slices.Clone(writesWithoutScenario)
	for line := range strings.Lines(string(text)) {
		if !strings.HasPrefix(line, "#") && !strings.HasPrefix(line, " ") {
			covered = append(covered, strings.Fields(line)...)
		}
	}
	for _, cmd := range All() {
		if cmd.Flags.Has(Write) && !slices.Contains(covered, cmd.Name) {
			t.Errorf("steps/internal/topic/commands/writes.txt has no story of %s", cmd.Name)
		}
	}
	for _, name := range covered {
		if cmd := table.byName[name]; cmd == nil || !cmd.Flags.Has(Write) {
			t.Errorf("%s is no write command", name)
		}
	}
}
