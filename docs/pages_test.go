package docs_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/bench"
	"github.com/clusterspec/clusterspec/bench/figures"
	"github.com/clusterspec/clusterspec/bench/gate"
)

var (
	codeBlock = regexp.MustCompile("(?s)```.*?```")
	inCode    = regexp.MustCompile("`[^`\n]*`")
	link      = regexp.MustCompile(`\]\(([^)#:\s]*)(?:#([^)\s]*))?\)`)
	headings  = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notInLink = regexp.MustCompile(`[^\p{L}\p{N}_ -]`)
)

// allPages are the files of the manual.
func allPages(t *testing.T) []string {
	pages := []string{"../README.md", "../ARCHITECTURE.md", "../CONTRIBUTING.md"}
	for _, pattern := range []string{"*.md", "generated/*.md", "protocol/*.md"} {
		found, err := filepath.Glob(pattern)
		if err != nil {
			t.Fatal(err)
		}
		pages = append(pages, found...)
	}
	return pages
}

func TestPagesAreNarrow(t *testing.T) {
	for _, page := range allPages(t) {
		if page != "generated/versions.md" { // it sets long replies below one another
			golden(t, page, read(t, page))
		}
	}
}

// TestTheManualIsShort counts as wc -w does, without the protocol and the generated pages.
func TestTheManualIsShort(t *testing.T) {
	words := 0
	for _, page := range allPages(t) {
		if folder := filepath.Dir(page); folder == "." || folder == ".." {
			words += len(strings.Fields(read(t, page)))
		}
	}
	if words >= 32000 {
		t.Errorf("the manual has %d words: cut as much as you add", words)
	}
}

// TestPublishedFilesAreSmall: each publication adds them to the history again.
func TestPublishedFilesAreSmall(t *testing.T) {
	files, _ := filepath.Glob("../reports/published/*/*.json*")
	for _, file := range append(files, "../reports/published/defects.json") {
		if size := len(read(t, file)); size >= 1e6 {
			t.Errorf("%s has %d bytes: use .ci/pack-report", file, size)
		}
	}
}

// TestLinks follows the links of all pages that lead to files of the project, and to headings of pages.
func TestLinks(t *testing.T) {
	followed := 0
	for _, page := range allPages(t) {
		text := inCode.ReplaceAllString(codeBlock.ReplaceAllString(read(t, page), ""), "code")
		for _, m := range link.FindAllStringSubmatch(text, -1) {
			followed++
			to := page
			if m[1] != "" {
				to = filepath.Join(filepath.Dir(page), m[1])
			}
			if _, err := os.Stat(to); err != nil {
				t.Errorf("%s links to %s, which is not there", page, m[1])
			} else if m[2] != "" && filepath.Ext(to) == ".md" && !slices.Contains(anchors(read(t, to)), m[2]) {
				t.Errorf("%s links to %s#%s, and that page has no such heading", page, m[1], m[2])
			}
		}
	}
	if followed < 100 {
		t.Errorf("%d links were followed: the pages were not read", followed)
	}
}

// anchors are the names by which links find the headings of a page.
func anchors(page string) (all []string) {
	for _, m := range headings.FindAllStringSubmatch(codeBlock.ReplaceAllString(page, ""), -1) {
		all = append(all, strings.ReplaceAll(notInLink.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-"))
	}
	return all
}

// TestMeasurementsAreListed looks in benchmarks.md for everything that can be measured by name.
func TestMeasurementsAreListed(t *testing.T) {
	page := read(t, "benchmarks.md")
	for _, name := range append(bench.Parts(), figures.Groups()...) {
		if !strings.Contains(page, "`"+name+"`") {
			t.Errorf("benchmarks.md does not say what %s is", name)
		}
	}
}

// TestGatesOfThePage reads the file of gates that benchmarks.md shows.
func TestGatesOfThePage(t *testing.T) {
	_, text, found := strings.Cut(read(t, "benchmarks.md"), "```yaml\ngates:")
	text, _, _ = strings.Cut(text, "```")
	if gates, err := gate.Parse("benchmarks.md", []byte("gates:"+text)); !found || err != nil || len(gates) != 2 {
		t.Errorf("%+v, %v", gates, err)
	}
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
