package docs_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reports"
)

// TestMatrixOfClients keeps the tables of the published page in line with the run next to it.
func TestMatrixOfClients(t *testing.T) {
	const dir = "../reports/published/clients/"
	const marker = "<!-- made from report.json.gz by go test ./docs -run Matrix -update -->\n"
	file, err := os.Open(dir + "report.json.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	run, err := reports.ReadJSON(file)
	if err != nil {
		t.Fatal(err)
	}
	intro, _, _ := strings.Cut(read(t, dir+"README.md"), marker)
	golden(t, dir+"README.md", intro+marker+failuresOf(run)+policiesOf(run))
	expectSentences(t, intro, run)
}

func isRed(v reports.Verdict) bool { return v != reports.Pass && v != reports.Unsupported }

// sentenceRow is a row that says what the application sees: columns, scenarios, and the sentence.
var sentenceRow = regexp.MustCompile("(?m)^\\| ([^|]+) \\| (`[^|]+`) \\| [^|]+\\. \\|$")

// expectSentences expects a sentence for each red cell, and none for another.
func expectSentences(t *testing.T, page string, run *reports.Report) {
	explained := map[string]bool{}
	for _, row := range sentenceRow.FindAllStringSubmatch(page, -1) {
		for column := range strings.SplitSeq(row[1], ", ") {
			for id := range strings.SplitSeq(row[2], ", ") {
				explained["library/"+strings.Trim(id, "`")+" on "+column] = true
			}
		}
	}
	for _, x := range run.Results {
		cell := x.Case + " on " + x.Target
		if isRed(x.Verdict) != explained[cell] {
			t.Errorf("%s is %s, and has a sentence: %t", cell, x.Verdict.Word(), explained[cell])
		}
	}
}

func tableRow(first string, cells []string) string {
	return "| " + first + " | " + strings.Join(cells, " | ") + " |\n"
}

func tableHead(first string, columns []reports.Target) string {
	var names []string
	for _, c := range columns {
		names = append(names, c.Name)
	}
	return tableRow(first, names) + strings.Repeat("|---", 1+len(names)) + "|\n"
}

func failuresOf(run *reports.Report) string {
	page := "\n## Failures\n\n" +
		"Only scenarios that a library fails are listed. `·` means that its driver lacks an ability,\n" +
		"and *flaky* that it has passed in one of the runs.\n\n"
	page += tableHead("scenario", run.Targets)
	marks := map[reports.Verdict]string{reports.Pass: "ok", reports.Fail: "**fail**", reports.Unsupported: "·"}
	grid := run.Grid()
	for _, c := range run.Cases {
		var cells []string
		hasRed := false
		for _, column := range run.Targets {
			x, _ := grid.Of(c.ID, column.Name)
			mark, has := marks[x.Verdict]
			if !has {
				mark = x.Verdict.Word()
			}
			cells, hasRed = append(cells, mark), hasRed || isRed(x.Verdict)
		}
		if hasRed {
			page += tableRow(fmt.Sprintf("`%s` %s", strings.TrimPrefix(c.ID, "library/"), c.Title), cells)
		}
	}
	return page
}

func policiesOf(run *reports.Report) string {
	table := run.Policies()
	page := "\n## Policies\n\n" + tableHead("situation", table.Columns)
	for _, row := range table.Rows {
		page += tableRow(row.What, row.Outcomes)
	}
	return page
}
