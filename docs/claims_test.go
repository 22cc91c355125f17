package docs_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reports"
	reporttext "github.com/clusterspec/clusterspec/reports/text"
)

const (
	publishedClaims = "../reports/published/claims/"
	claimsBegin     = "<!-- made from the published run by go test ./docs -run Claims -update -->\n"
)

// TestClaims checks that the tables of who has earned which claim match the published run.
func TestClaims(t *testing.T) {
	file, err := os.Open(publishedClaims + "report.json.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	report, err := reports.ReadJSON(file)
	if err != nil {
		t.Fatal(err)
	}
	claims := head("server", "cluster clients work with it", "it can be a peer of Redis")
	for _, on := range report.Targets {
		cell := func(earned bool, suite string) string {
			return map[bool]string{true: "yes: ", false: "no: "}[earned] + report.InSuite(on.Name, suite).Count()
		}
		name := on.Name
		retried := report.Having(func(x *reports.Result) bool { return x.Target == on.Name && x.Stalled > 0 })
		if len(retried) > 0 {
			name += " (" + reporttext.Plural(len(retried), "result") + " after a retry)"
		}
		claims += row(name, cell(report.IsCompatible(on.Name), reports.SuiteCompat),
			cell(report.IsCorrect(on.Name), reports.SuiteCore))
	}
	goldenParts(t, "../README.md", claimsBegin, claims)
	goldenParts(t, publishedClaims+"README.md", claimsBegin, differences(report))
}

// addresses matches what differs from run to run.
var addresses = regexp.MustCompile(`127\.0\.0\.1:\d+| \(after [^)]*\)`)

// differences has a row for each case of compat that a server does not pass.
func differences(report *reports.Report) string {
	const longest = 110
	columns := []string{"case"}
	for _, on := range report.Targets {
		columns = append(columns, on.Name)
	}
	table := head(columns...)
	for _, c := range report.Cases {
		cells, differs := []string{"`" + c.ID + "` " + c.Title}, false
		for _, on := range report.Targets {
			x := report.ResultsOn(on.Name)[c.ID]
			cell := string(x.Verdict)
			if command := x.WaitsFor(); command != "" {
				cell = "no " + command
			} else if x.Verdict != reports.Pass {
				reason := strings.ReplaceAll(addresses.ReplaceAllString(x.Reason, ""), "`", "'")
				cell += ": `" + reporttext.OneLine(reason, longest) + "`"
			}
			cells, differs = append(cells, cell), differs || x.Verdict != reports.Pass
		}
		if differs && c.IsIn(reports.SuiteCompat) {
			table += row(cells...)
		}
	}
	return table
}
