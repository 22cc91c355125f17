package page_test

import (
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/bench/diff"
	"github.com/clusterspec/clusterspec/bench/measure"
	"github.com/clusterspec/clusterspec/bench/page"
)

func TestForeignTextStaysText(t *testing.T) {
	r := page.Hostile()
	changes, err := diff.Compare(r, r)
	if err != nil {
		t.Fatal(err)
	}
	var terminal, markdown strings.Builder
	console := &measure.Console{Text: &terminal}
	for i := range r.Series {
		console.Series(&r.Series[i])
	}
	console.Figures(r.Figures)
	console.Timeline(&r.Timelines[0])
	console.Zone(&r.Zones[0])
	console.Growths(r.Growths)
	if err := errors.Join(changes.WriteText(&terminal), changes.WriteMarkdown(&markdown)); err != nil {
		t.Fatal(err)
	}
	outsideCode := regexp.MustCompile("`[^`]*`").ReplaceAllString(markdown.String()+measure.Summary(r), "")
	if found := regexp.MustCompile(`.*(<img|\x1b|\|\[a|\[a\]\().*`).FindString(outsideCode); found != "" {
		t.Errorf("in Markdown: %q", found)
	}
	if found := regexp.MustCompile(`.*\x1b.*`).FindString(terminal.String()); found != "" {
		t.Errorf("in the terminal: %q", found)
	}
}
