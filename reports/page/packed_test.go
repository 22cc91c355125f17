package page

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reports/browsertest"
	"github.com/clusterspec/clusterspec/reports/result"
	"github.com/clusterspec/clusterspec/reports/sample"
)

// large is a report with copies of its cases that have passed, up to the size of the whole suite.
func large(r *result.Report, title string) *result.Report {
	for i := len(r.Cases); i < 1700; i++ {
		c := r.Cases[0]
		c.ID, c.Title = fmt.Sprint("copy/", i), title
		r.Cases = append(r.Cases, c)
		for _, target := range r.Targets {
			r.Results = append(r.Results,
				result.Result{Case: c.ID, Target: target.Name, Verdict: result.Pass, Checks: 1})
		}
	}
	return r
}

func TestLargeRunShowsItsProblemsWithoutScripts(t *testing.T) {
	page := htmlOf(t, large(sample.Report(), "a copy"))
	if !strings.Contains(page, `id="case=redirect/moved/3"`) || strings.Contains(page, `id="case=copy/1000"`) {
		t.Error("the page should have the failure as HTML, and what passed only packed")
	}
	if len(page) > 3<<20 {
		t.Errorf("the page has %d bytes", len(page))
	}
}

func TestLargeRunUnpacksWhatIsOpened(t *testing.T) {
	const title = "<img src=x onerror=owned()>"
	said := probe(browsertest.Find(t), htmlOf(t, large(sample.Report(), title)), "", `
		const open = async (fragment, selector) => {
			location.hash = fragment;
			while (!document.querySelector(selector)) await turn();
			return document.querySelector(selector);
		};
		say("first", rows());
		say("case", (await open("#case=copy/1000", "article.case.open h1")).textContent);
		await open("#show=all", "#matrix:not([data-packed])"); await turn();
		say("all", rows());
		say("coverage", (await open("#view=coverage", ".view.open .requirements")).checkVisibility());
	`)
	expectSaid(t, said, "first 11", "case "+title, "all 1700", "coverage true")
}
