// Package markdown keeps foreign text, such as a server's reply, from becoming markup.
package markdown

import (
	"strings"

	"github.com/clusterspec/clusterspec/reports/text"
)

// Text returns plain as one line, with Markdown, HTML and control characters escaped.
func Text(plain string) string {
	var b strings.Builder
	for _, r := range text.Printable(plain) {
		switch r {
		case '\\', '`', '*', '_', '[', ']', '|', '#', '~', '!':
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
