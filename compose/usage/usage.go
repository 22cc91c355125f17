// Package usage formats help texts, and suggests a correction for a misspelt command line.
package usage

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/clusterspec/clusterspec/compose/near"
	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/features"
)

// Suggest adds a suggestion to the error of an invalid command line. It returns other errors unchanged.
func Suggest(root *cobra.Command, args []string, err error) error {
	if err == nil || strings.Contains(err.Error(), "Did you mean") {
		return err
	}
	cmd, rest, findErr := root.Find(args)
	if findErr != nil {
		return err
	}
	if unknown := (*pflag.NotExistError)(nil); errors.As(err, &unknown) {
		return withHint(err, cmd, suggestFlag(cmd, unknown.GetSpecifiedName()))
	}
	if strings.Contains(err.Error(), " arg(s), ") { // cobra's text gives the number of arguments, but not which ones
		return fmt.Errorf("%w: %s", err, cmd.UseLine())
	}
	surplus, isCommand := strings.CutPrefix(err.Error(), "unknown command ")
	if !isCommand {
		return err
	}
	word := extraArgument(rest, surplus)
	if word == "" {
		return err
	}
	return withHint(fmt.Errorf("%s does not take %q", cmd.CommandPath(), word), cmd, suggestArgument(cmd, word))
}

func withHint(err error, cmd *cobra.Command, meant string) error {
	if meant == "" {
		return fmt.Errorf("%w\n`%s --help` shows the usage", err, cmd.CommandPath())
	}
	return fmt.Errorf("%w\nDid you mean: %s %s", err, cmd.CommandPath(), meant)
}

// extraArgument returns the argument quoted at the beginning of a cobra error.
func extraArgument(args []string, quotation string) string {
	i := slices.IndexFunc(args,
		func(arg string) bool { return strings.HasPrefix(quotation, fmt.Sprintf("%q for ", arg)) })
	if i < 0 {
		return ""
	}
	return args[i]
}

// suggestFlag returns the command's flag that is closest to a misspelt one.
func suggestFlag(cmd *cobra.Command, misspelt string) string {
	var known []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) { known = append(known, f.Name) })
	if meant := near.Word(misspelt, known); meant != "" {
		return "--" + meant
	}
	return ""
}

// suggestArgument suggests how to write an argument that the command does not take: as a subcommand, a target, or a
// selection of features.
func suggestArgument(cmd *cobra.Command, word string) string {
	var commands []string
	for _, below := range cmd.Commands() {
		commands = append(commands, below.Name())
	}
	if meant := near.Word(word, commands); meant != "" {
		return meant
	}
	takes := func(flag string) bool { return cmd.Flags().Lookup(flag) != nil }
	area, _, _ := strings.Cut(word, "/")
	if _, err := fs.Stat(features.FS, area); err == nil && fs.ValidPath(area) && area != "." && takes("id") {
		return "--id " + word
	}
	if strings.HasPrefix(word, "@") && takes("tags") {
		return "--tags " + catalog.Quoted(word)
	}
	if meant := catalog.Meant(word); meant != "" && takes("target") {
		return "--target " + catalog.Quoted(meant)
	}
	if strings.Trim(word, "0123456789") == "" && takes("port") {
		return "--port " + word
	}
	return suggestFlag(cmd, word)
}
