package mixed

import (
	"slices"
	"strings"
	"testing"
)

func TestSplit(t *testing.T) {
	for list, want := range map[string][]string{
		"reference+redis-server": {"reference", "redis-server"},
		"a+b+a":                  {"a", "b", "a"},
		"exec:./my-server --with a,b++c+reference":       {"exec:./my-server --with a,b+c", "reference"},
		"exec:g+++reference":                             {"exec:g+", "reference"},
		"docker:redis:6.2+docker:redis:7.4":              {"docker:redis:6.2", "docker:redis:7.4"},
		"reference+exec:sh -c 'echo 1 ++++ 2' {options}": {"reference", "exec:sh -c 'echo 1 ++ 2' {options}"},
	} {
		if got, err := Split(list); err != nil || !slices.Equal(got, want) {
			t.Errorf("%q: %q, %v; want %q", list, got, err, want)
		}
	}
}

func TestSplitRefuses(t *testing.T) {
	for list, want := range map[string]string{
		"":                              "at least two targets",
		"reference":                     "at least two targets",
		"reference++redis-server":       "at least two targets",
		"reference+":                    "a target is missing",
		"+reference":                    "a target is missing",
		"addr:127.0.0.1:7000+reference": "cannot be part of a mix: nodes cannot be added to a running cluster",
		"reference+mix:reference":       "cannot be part of a mix: list all targets in a single mix",
	} {
		if got, err := Split(list); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %q, %v; want %q", list, got, err, want)
		}
	}
}
