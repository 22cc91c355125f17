// Package markdown keeps foreign text, such as a server's reply, from becoming markup.
package markdown

import (
	"strings"

	"github.com/clusterspec/clusterspec/reports/text"
)

// Text returns plain as one line, with Markdown, HTML and control characters escaped.
func Text(plain string) string {
	var b strings.Builder
	plain = text.Printable(plain)
	mayLink := strings.Contains(plain, "](") || strings.Contains(plain, "]:") // an interval is written [1, 2]
	for _, r := range plain {
		switch r {
		case '[', ']':
			if mayLink {
				b.WriteByte('\\')
			}
			b.WriteRune(r)
		case '\\', '`', '*', '_', '|', '#', '~', '!':
			b.WriteByte('\\')
			b.WriteRune(r)
		case '<':
			b.WriteString("&lt;")
		case '>':
			b.WriteString("&gt;")
		case '&':
			b.WriteString("&amp;")
		case '\n':
			b.WriteByte(' ')
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

// Row returns a line of a table.
func Row(cells []string) string {
	line := "|"
	for _, cell := range cells {
		line += " " + Text(cell) + " |"
	}
	return line + "\n"
}

// Code returns plain as one line of code, for use outside of tables.
func Code(plain string) string {
	plain, fence := text.OneLine(plain, 0), "`"
	for strings.Contains(plain, fence) {
		fence += "`"
	}
	if len(fence) > 1 {
		plain = " " + plain + " "
	}
	return fence + plain + fence
}
