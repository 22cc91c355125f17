package show

import (
	"strings"

	"github.com/clusterspec/clusterspec/reports/text"
)

// File returns a server's text, such as its log, with control characters escaped but for tabs and line breaks.
func File(foreign string) string {
	parts := strings.Split(strings.ReplaceAll(foreign, "\r\n", "\n"), "\t")
	for i := range parts {
		parts[i] = text.Printable(parts[i])
	}
	return strings.Join(parts, "\t")
}
