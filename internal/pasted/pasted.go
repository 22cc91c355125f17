// Package pasted names the characters that come with text from a web page or a word processor, and look like others.
package pasted

import (
	"fmt"
	"strings"
	"unicode"
)

// Hint returns the end of a message that names the first such character in text, or "".
func Hint(text string) string {
	for _, r := range text {
		var name string
		switch {
		case r == '\u00a0' || r == '\u202f':
			name = "a no-break space"
		case r > unicode.MaxASCII && unicode.IsSpace(r):
			name = "an unusual space"
		case unicode.Is(unicode.Cf, r):
			name = "an invisible character"
		case strings.ContainsRune("“”„", r):
			name = "a curly quotation mark"
		default:
			continue
		}
		return fmt.Sprintf("; it has %s (%U), as pasted text often does", name, r)
	}
	return ""
}
