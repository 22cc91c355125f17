// Package show shortens requests, replies and values for messages and reports.
package show

import (
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// textBytes is how much of a request, a reply or a value a report shows.
const textBytes = 600

// Command returns a command as one readable line.
func Command(args []string) string {
	const longest = 120
	var line strings.Builder
	for i, arg := range args {
		if line.Len() > longest {
			break
		}
		if i > 0 {
			line.WriteByte(' ')
		}
		line.WriteString(arg)
	}
	text := wire.Value{Kind: wire.Bulk, Text: line.String()}.Head(longest + len("bulk "))
	text = strings.TrimPrefix(text, "bulk ")
	if len(text) > longest {
		text = text[:longest] + `..."`
	}
	return text
}

// Containers lists the commands that have subcommands.
var Containers = []string{"ACL", "CLIENT", "CLUSTER", "COMMAND", "CONFIG", "DEBUG", "FUNCTION", "LATENCY", "MEMORY",
	"OBJECT", "PUBSUB", "SCRIPT", "SLOWLOG", "XGROUP", "XINFO"}

// CommandName returns the command of a request with its subcommand: "GET", "CLUSTER MEET".
func CommandName(args []string) string {
	name := strings.ToUpper(args[0])
	if len(args) > 1 && slices.Contains(Containers, name) {
		name += " " + strings.ToUpper(args[1])
	}
	return name
}

// Reply shortens a reply for the report.
func Reply(reply wire.Value) string { return Text(reply.Head(textBytes)) }

// Text shortens a text for the report.
func Text(text string) string { return Truncated(text, textBytes) }

// Truncated shortens a text to a number of bytes without splitting a rune.
func Truncated(text string, bytes int) string {
	if len(text) <= bytes {
		return text
	}
	for bytes > 0 && text[bytes]&0xc0 == 0x80 {
		bytes--
	}
	return text[:bytes] + "…"
}

// FromDifference returns a text from shortly before the place where it differs from another.
func FromDifference(text, other string) string {
	const before = 40
	at := 0
	for at < min(len(text), len(other)) && text[at] == other[at] {
		at++
	}
	if at <= before {
		return text
	}
	return "…" + text[at-before:]
}
