package protocol

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/near"
	"github.com/clusterspec/clusterspec/reports/text"
)

// typedID matches the id of a requirement, also without its hyphen.
var typedID = regexp.MustCompile(`^([A-Za-z]+)[-_ ]?([0-9]+)$`)

// maxSuggested is how many ids are suggested for an unknown one.
const maxSuggested = 3

// UnknownID returns an error that suggests similar ids if a word has the form of a requirement's id, but the book has
// no such requirement. Otherwise it returns nil.
func UnknownID(word string) error {
	if _, found := Find(word); found || !typedID.MatchString(word) {
		return nil
	}
	return fmt.Errorf("there is no requirement %s%s; clusterspec spec lists them all", word,
		text.After("; the nearest: ", strings.Join(nearestIDs(word), ", ")))
}

// nearestIDs returns the ids with the most similar prefix and the closest numbers.
func nearestIDs(id string) []string {
	byPrefix := map[string][]string{}
	var prefixes []string
	for _, r := range known() {
		prefix, _ := splitID(r.ID)
		byPrefix[prefix] = append(byPrefix[prefix], r.ID)
		prefixes = append(prefixes, prefix)
	}
	slices.Sort(prefixes)
	prefix, number := splitID(id)
	ids := byPrefix[near.Word(prefix, slices.Compact(prefixes))]
	distance := func(id string) int {
		_, n := splitID(id)
		return max(n-number, number-n)
	}
	slices.SortStableFunc(ids, func(a, b string) int { return cmp.Compare(distance(a), distance(b)) })
	return ids[:min(maxSuggested, len(ids))]
}

func splitID(id string) (prefix string, number int) {
	m := typedID.FindStringSubmatch(id)
	number, _ = strconv.Atoi(m[2]) // the greatest int if it is too long
	return m[1], number
}
