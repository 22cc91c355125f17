// Package defect names the deliberate errors the reference can be started with. A conformance suite that passes a node
// with one of them is blind to it.
//
//	defect.go   sets of defects, and their names
//	table.go    the defects: name, area, and what a node with it does
package defect

import (
	"fmt"
	"slices"
	"strings"
	"unique"
)

// Defect is one deliberate error. The edit of the rule that it breaks, or that code itself, checks it with Set.Has.
type Defect uint16

// Info describes a defect.
type Info struct {
	// Name selects it: --defect NAME.
	Name string
	// Area is the folder of the features that its rule belongs to: "redirection".
	Area string
	// Does describes the wrong behavior, and the right one if that is not obvious.
	Does string
}

// String is the name the command line uses.
func (d Defect) String() string { return table[d].Name }

// Crash is the last line in the log of a node that the defect stops. A defect that stands for a crash or an endless
// loop stops only its node, because the process may have others.
func (d Defect) Crash() string {
	return "clusterspec crashed by signal: 11, because of the defect " + d.String()
}

// All lists all defects, in the order of their constants.
func All() []Info { return slices.Clone(table[:]) }

// Names lists the names of all defects, in the same order.
func Names() []string {
	names := make([]string, len(table))
	for i := range table {
		names[i] = table[i].Name
	}
	return names
}

// Set holds the defects a node has. The zero value has none. Equal sets are equal for ==.
//
// A command asks a dozen times for a defect, so a Set is a single pointer: an array would be copied each time.
type Set struct{ bits unique.Handle[bitmap] }

type bitmap [(count + 63) / 64]uint64

// Of is the set of these defects.
func Of(defects ...Defect) Set {
	if len(defects) == 0 {
		return Set{}
	}
	var bits bitmap
	for _, d := range defects {
		bits[d/64] |= 1 << (d % 64)
	}
	return Set{unique.Make(bits)}
}

// Has reports whether the set contains a defect.
func (s Set) Has(d Defect) bool { return s != Set{} && s.holds(d) }

func (s Set) holds(d Defect) bool { return s.bits.Value()[d/64]&(1<<(d%64)) != 0 }

// Parse reads a comma-separated list of names. The empty text is the empty set.
func Parse(list string) (Set, error) {
	var chosen []Defect
	for name := range strings.SplitSeq(list, ",") {
		if name == "" {
			continue
		}
		i := slices.IndexFunc(table[:], func(known Info) bool { return known.Name == name })
		if i < 0 {
			return Set{}, fmt.Errorf("unknown defect %q: the nearest are %s; reports/published/defects.md lists all",
				name, strings.Join(nearest(name), ", "))
		}
		chosen = append(chosen, Defect(i))
	}
	return Of(chosen...), nil
}

// nearest returns the three names that share most with the beginning and the end of a misspelt one.
func nearest(misspelt string) []string {
	shared := func(name string) int {
		shorter, head, tail := min(len(name), len(misspelt)), 0, 0
		for head < shorter && name[head] == misspelt[head] {
			head++
		}
		for head+tail < shorter && name[len(name)-1-tail] == misspelt[len(misspelt)-1-tail] {
			tail++
		}
		return head + tail
	}
	names := Names()
	slices.SortStableFunc(names, func(a, b string) int { return shared(b) - shared(a) })
	return names[:3]
}
