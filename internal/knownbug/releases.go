package knownbug

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reports/text"
)

// Releases are the versions of one server that have a bug. A change that went into several lines of releases has the
// first version of each, in ascending order; the last one also stands for all later lines.
type Releases struct {
	Server string   `yaml:"server"` // as in INFO server
	Since  []string `yaml:"since"`  // none: from the beginning
	Fixed  []string `yaml:"fixed"`  // none: no fix is known
}

// Has reports whether a version of the server has the bug.
func (r Releases) Has(version string) bool {
	return (len(r.Since) == 0 || contains(version, r.Since)) && !contains(version, r.Fixed)
}

// contains reports whether a version has the change that came with some others.
func contains(version string, change []string) bool {
	for i, first := range change {
		if CompareVersions(version, first) >= 0 && (Line(version) == Line(first) || i == len(change)-1) {
			return true
		}
	}
	return false
}

// nextFix returns the first version with the fix after another, or "".
func (r Releases) nextFix(version string) string {
	for _, fixed := range r.Fixed {
		if CompareVersions(fixed, version) > 0 {
			return fixed
		}
	}
	return ""
}

// String returns "Redis since 7.0.13, fixed in 7.2.4".
func (r Releases) String() string {
	return ProductName(r.Server) + text.After(" since ", text.List(r.Since)) +
		text.After(", fixed in ", text.List(r.Fixed))
}

// ProductName returns the name of a server as people write it.
func ProductName(server string) string {
	return cmp.Or(map[string]string{"redis": "Redis", "valkey": "Valkey", "keydb": "KeyDB"}[server], server)
}

// VersionIn returns the version at the end of a text such as "redis-server 7.0.15".
func VersionIn(text string) string { return text[strings.LastIndexByte(text, ' ')+1:] }

// Line returns the major and minor number of a version.
func Line(version string) string {
	numbers := strings.Split(version, ".")
	return strings.Join(numbers[:min(2, len(numbers))], ".")
}

// CompareVersions compares two versions by their numbers.
func CompareVersions(a, b string) int {
	as, bs := strings.Split(a, "."), strings.Split(b, ".")
	for i := range max(len(as), len(bs)) {
		if c := cmp.Compare(versionPart(as, i), versionPart(bs, i)); c != 0 {
			return c
		}
	}
	return 0
}

func versionPart(parts []string, i int) int {
	if i >= len(parts) {
		return 0
	}
	digits := parts[i]
	if end := strings.IndexFunc(digits, func(r rune) bool { return r < '0' || r > '9' }); end >= 0 {
		digits = digits[:end]
	}
	n, _ := strconv.Atoi(digits)
	return n
}
