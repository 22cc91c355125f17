package steps

import (
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// number returns the value of digits that a regular expression has matched, or 0 for none.
func number(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}

func number64(digits string) int64 {
	n, _ := strconv.ParseInt(digits, 10, 64)
	return n
}

func itoa(n int) string { return strconv.Itoa(n) }

// quoted splits `"a", "b"`.
func quoted(text string) []string {
	var all []string
	for _, part := range strings.Split(text, ", ") {
		all = append(all, strings.Trim(part, `"`))
	}
	return all
}

// splitCommand splits a command at spaces. An argument in double quotes may contain spaces or be empty.
func splitCommand(command string) ([]string, error) {
	var all []string
	for rest := strings.TrimSpace(command); rest != ""; rest = strings.TrimLeft(rest, " ") {
		if rest[0] != '"' {
			word, after, _ := strings.Cut(rest, " ")
			all, rest = append(all, word), after
			continue
		}
		end := strings.IndexByte(rest[1:], '"')
		if end < 0 {
			return nil, invalidStep("%s has an unclosed quote", command)
		}
		all, rest = append(all, rest[1:1+end]), rest[end+2:]
	}
	if len(all) == 0 {
		return nil, invalidStep("the command is empty")
	}
	return all, nil
}

// commandText returns a command as one readable line.
func commandText(args []string) string {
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

func truncate(text string) string { return truncateTo(text, traceBytes) }

// brief shortens a reply for the report.
func brief(reply wire.Value) string { return truncate(reply.Head(traceBytes)) }

// truncateTo shortens a text to a number of bytes without splitting a rune.
func truncateTo(text string, bytes int) string {
	if len(text) <= bytes {
		return text
	}
	for bytes > 0 && text[bytes]&0xc0 == 0x80 {
		bytes--
	}
	return text[:bytes] + "…"
}
