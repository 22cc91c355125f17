package usage

import (
	"fmt"

	"github.com/spf13/cobra"
)

// Strict makes two command lines errors that cobra accepts with exit code 0: an argument to a command that only has
// subcommands, and an unknown command after `help`.
func Strict(root *cobra.Command, args []string) {
	root.InitDefaultCompletionCmd(args...)
	root.InitDefaultHelpCmd()
	for _, cmd := range root.Commands() {
		if cmd.Name() == "help" {
			cmd.Args = func(_ *cobra.Command, topic []string) error { return checkCommand(root, topic) }
		}
		refuseArguments(cmd)
	}
}

// refuseArguments makes a command that only has subcommands refuse arguments, and does the same below it.
func refuseArguments(cmd *cobra.Command) {
	if cmd.HasSubCommands() && !cmd.Runnable() {
		cmd.Args, cmd.RunE = cobra.NoArgs, func(cmd *cobra.Command, _ []string) error { return cmd.Help() }
	}
	for _, below := range cmd.Commands() {
		refuseArguments(below)
	}
}

// checkCommand returns an error unless the words name a command.
func checkCommand(root *cobra.Command, words []string) error {
	cmd, rest, err := root.Find(words)
	if err != nil || len(rest) == 0 || !cmd.HasSubCommands() {
		return err
	}
	return withHint(fmt.Errorf("%s has no command %q", cmd.CommandPath(), rest[0]), cmd, suggestArgument(cmd, rest[0]))
}
