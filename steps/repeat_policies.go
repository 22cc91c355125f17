package steps

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reports"
)

// mergePolicies lists each policy once, with the range of its outcomes in all runs.
func mergePolicies(runs []reports.Result) (policies []reports.Policy) {
	var outcomes [][]string
	for _, r := range runs {
		for i, p := range r.Policies {
			if i == len(policies) {
				policies, outcomes = append(policies, p), append(outcomes, nil)
			}
			outcomes[i] = append(outcomes[i], p.Outcome)
		}
	}
	for i := range policies {
		policies[i].Outcome = rangeOf(outcomes[i])
	}
	return policies
}

// figure matches an outcome with one measured number: "25", "0.3 s", "listens again, 0.3 s", "5 of 10 fail".
var figure = regexp.MustCompile(`^(\D*)(\d+(?:\.\d+)?)(.*)$`)

// rangeOf joins outcomes: "0.3 to 1.2 s" if they differ only in their number, and otherwise "error or ok".
func rangeOf(outcomes []string) string {
	type wording struct{ before, after string }
	numbers := map[wording][]string{}
	var kinds []string
	for _, outcome := range outcomes {
		if parts := figure.FindStringSubmatch(outcome); parts != nil {
			w := wording{parts[1], parts[3]}
			numbers[w] = append(numbers[w], parts[2])
		} else {
			kinds = append(kinds, outcome)
		}
	}
	for w, all := range numbers {
		slices.SortFunc(all, func(a, b string) int { return cmp.Compare(valueOf(a), valueOf(b)) })
		ends := slices.Compact([]string{all[0], all[len(all)-1]})
		kinds = append(kinds, w.before+strings.Join(ends, " to ")+w.after)
	}
	slices.Sort(kinds)
	return strings.Join(slices.Compact(kinds), " or ")
}

func valueOf(number string) float64 {
	value, _ := strconv.ParseFloat(number, 64) // figure has matched it
	return value
}
