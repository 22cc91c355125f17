package mixed

import (
	"errors"
	"fmt"
	"strings"
)

// Prefix is how the text form begins.
const Prefix = "mix:"

const (
	separator = "+"
	escaped   = "++" // a + within a spec
)

// fewest is the least number of kinds. They may repeat: `redis-server+redis-server+reference` is two to one.
const fewest = 2

// unmixable are the kinds that cannot be mixed with others, and why.
var unmixable = []struct{ prefix, why string }{
	{"addr:", "nodes cannot be added to a running cluster"},
	{Prefix, "list all targets in a single mix:"},
}

// Split splits the list after "mix:". It checks the list, not the specs in it.
func Split(list string) ([]string, error) {
	specs := split(list)
	if len(specs) < fewest {
		return nil, fmt.Errorf("expected at least two targets, such as %sreference+redis-server", Prefix)
	}
	for _, spec := range specs {
		if spec == "" {
			return nil, errors.New("a target is missing next to a + (write a literal + as ++)")
		}
		for _, o := range unmixable {
			if strings.HasPrefix(spec, o.prefix) {
				return nil, fmt.Errorf("%s cannot be part of a mix: %s", spec, o.why)
			}
		}
	}
	return specs, nil
}

// split cuts at each separator, from left to right.
func split(list string) []string {
	specs := []string{""}
	for list != "" {
		last := &specs[len(specs)-1]
		switch {
		case strings.HasPrefix(list, escaped):
			*last += separator
			list = list[len(escaped):]
		case strings.HasPrefix(list, separator):
			specs = append(specs, "")
			list = list[len(separator):]
		default:
			*last += list[:1]
			list = list[1:]
		}
	}
	return specs
}
