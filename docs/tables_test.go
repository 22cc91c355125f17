package docs_test

import (
	"strconv"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target/catalog"
	"github.com/clusterspec/clusterspec/reports/result"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// tableBegins is the line before each of these tables.
const tableBegins = "<!-- made from the code by go test ./docs -run Tables -update -->\n"

func TestTablesOfTargetsAndExitCodes(t *testing.T) {
	targets := head("target", "what it is")
	for _, form := range catalog.Forms() {
		targets += row(code(form.Text), form.Means)
	}
	codes := head("code", "meaning")
	for number, meaning := range result.ExitMeanings() {
		codes += row(strconv.Itoa(number), meaning)
	}
	goldenParts(t, "running.md", tableBegins, targets, codes)
}

func TestTablesOfAbilities(t *testing.T) {
	table := head("ability", "requires")
	for _, name := range catalogue.Abilities {
		table += row(code(name), catalogue.AbilityMeaning(name))
	}
	goldenParts(t, "generated/abilities.md", tableBegins, table)
}
