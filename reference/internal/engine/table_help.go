package engine

import (
	"strings"

	"github.com/clusterspec/clusterspec/reference/internal/release"
)

// Help replies to HELP with the subcommands of a container, their arguments and descriptions.
func Help(c *Call) {
	container, _, _ := strings.Cut(c.Cmd.Name, "|")
	lines := []string{strings.ToUpper(container) + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:"}
	for _, sub := range table.byName[container].subcommands {
		if sub == c.Cmd {
			continue
		}
		head := strings.ToUpper(sub.Name[len(container)+1:])
		if sub.Syntax != "" {
			head += " " + sub.Syntax
		}
		lines = append(lines, head, "    "+sub.Summary+".")
	}
	lines = append(lines, "HELP", c.helpOfHelp())
	c.Reply.Array(len(lines))
	for _, line := range lines {
		c.Reply.Simple(line)
	}
}

// helpOfHelp returns the last line of a reply to HELP.
func (c *Call) helpOfHelp() string {
	if c.Differs(release.HelpSaysPrint) {
		return "    Print this help."
	}
	return "    Prints this help."
}
