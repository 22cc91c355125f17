package catalog

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/clusterspec/clusterspec/compose/target"
)

// ParseNamed parses NAME=TARGET or TARGET. The name is the target's name in reports; empty if none was given.
func ParseNamed(text string, env target.Env) (name string, t target.Target, err error) {
	name, spec, err := SplitName(text)
	if err != nil {
		return "", nil, err
	}
	t, err = Parse(spec, env)
	return name, t, err
}

// SplitName splits NAME=TARGET. Equals signs within a text form do not count: reference:defect=vote-twice, exec:FOO=1
// ./server.
func SplitName(text string) (name, spec string, err error) {
	name, spec, found := strings.Cut(text, "=")
	if _, isForm := formOf(text); isForm || !found {
		return "", text, nil
	}
	if _, isForm := formOf(spec); !isForm || strings.Contains(name, " -") { // a command line without exec:
		return "", text, nil // Parse reports the error
	}
	name = strings.TrimSpace(name)
	switch {
	case name == "":
		return "", "", fmt.Errorf("target %q: the name before = is missing", text)
	case strings.ContainsFunc(name, unicode.IsControl):
		return "", "", fmt.Errorf("target %q: a name must be a single line of text", text)
	}
	return name, spec, nil
}
