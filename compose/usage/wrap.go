package usage

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Columns is the width of help texts.
const Columns = 120

// WrapHelp wraps the descriptions of all commands below root, and of their flags. Examples are not wrapped, so that
// they can be pasted.
func WrapHelp(root *cobra.Command) {
	wrapped := fmt.Sprintf(".FlagUsagesWrapped %d ", Columns)
	root.SetUsageTemplate(strings.ReplaceAll(root.UsageTemplate(), ".FlagUsages ", wrapped))
	wrapDescriptions(root)
}

func wrapDescriptions(cmd *cobra.Command) {
	lines := strings.Split(cmd.Long, "\n")
	for i, line := range lines {
		lines[i] = wrap(line)
	}
	cmd.Long = strings.Join(lines, "\n")
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		if flag.Value.Type() == "stringSlice" { // a long list of defaults can only be wrapped at spaces
			flag.DefValue = strings.ReplaceAll(flag.DefValue, ",", ", ")
		}
	})
	for _, below := range cmd.Commands() {
		wrapDescriptions(below)
	}
}

// wrap breaks a long line at spaces, and keeps its indentation.
func wrap(line string) string {
	text := strings.TrimLeft(line, " ")
	indent := line[:len(line)-len(text)]
	words := strings.Split(text, " ")
	full, last := "", indent+words[0]
	for _, word := range words[1:] {
		if utf8.RuneCountInString(last+" "+word) > Columns {
			full, last = full+last+"\n", indent+word
		} else {
			last += " " + word
		}
	}
	return full + last
}
