package main

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/compose/usage"
)

func TestHelpIsNarrow(t *testing.T) {
	var check func(*cobra.Command)
	check = func(cmd *cobra.Command) {
		var help strings.Builder
		cmd.SetOut(&help)
		if err := cmd.Help(); err != nil || !strings.Contains(help.String(), "Usage:") {
			t.Errorf("%s has no help: %v", cmd.CommandPath(), err)
		}
		for line := range strings.SplitSeq(help.String(), "\n") {
			if n := utf8.RuneCountInString(line); n > usage.Columns {
				t.Errorf("the help of %s has a line of %d columns:\n%s", cmd.CommandPath(), n, line)
			}
		}
		for _, below := range cmd.Commands() {
			check(below)
		}
	}
	check(newRoot(nil))
}
