package commands

import (
	"slices"

	"github.com/cucumber/godog"

	"github.com/clusterspec/clusterspec/steps/internal/expect"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// exemptions are the requests of writes.txt for which a statement need not hold. A feature lists them in a table with
// the columns request and because. In a request, "..." matches anything.
type exemptions []string

func exemptionsIn(table *godog.Table) (all exemptions, err error) {
	if header := table.Rows[0].Cells; len(header) != 2 || header[0].Value != "request" || header[1].Value != "because" {
		return nil, verdict.InvalidStep("the table needs the columns request and because")
	}
	for _, row := range table.Rows[1:] {
		all = append(all, row.Cells[0].Value)
	}
	return all, nil
}

// cover reports whether one of the requests is exempt.
func (e exemptions) cover(requests ...string) bool {
	return slices.ContainsFunc(requests, func(request string) bool {
		return slices.ContainsFunc(e, func(pattern string) bool { return expect.MatchesPattern(pattern, request) })
	})
}

// except returns the method for a step that ends with "except:" and a table of exemptions.
func except(holds func(name string, exempt exemptions) error) func(string, *godog.Table) error {
	return func(name string, table *godog.Table) error {
		exempt, err := exemptionsIn(table)
		if err != nil {
			return err
		}
		return holds(name, exempt)
	}
}

// released returns the method for a deprecated step without a table, which had these exemptions built in.
func released(holds func(name string, exempt exemptions) error, exempt ...string) func(string) error {
	return func(name string) error { return holds(name, exempt) }
}
