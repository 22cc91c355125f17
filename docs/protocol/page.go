package protocol

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"regexp"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/parser"

	"github.com/clusterspec/clusterspec/reports/frame"
	"github.com/clusterspec/clusterspec/reports/text"
)

var (
	//go:embed page.css
	style string
	//go:embed page.js
	script string
	//go:embed evidence.html
	evidenceHTML string

	evidenceTemplate = template.Must(template.New("evidence").Funcs(template.FuncMap{
		"plural": text.Plural,
		"list":   text.List,
		"class":  func(s Status) string { return strings.ReplaceAll(s.String(), " ", "-") },
	}).Parse(evidenceHTML))
)

// WriteHTML writes the book as one page that works offline, with a search and the evidence of each requirement.
func WriteHTML(w io.Writer) error {
	chapters, err := Chapters()
	if err != nil {
		return err
	}
	markdown := goldmark.New(goldmark.WithExtensions(extension.Table),
		goldmark.WithParserOptions(parser.WithAutoHeadingID()))
	var body bytes.Buffer
	body.WriteString(`<main class="page"><header class="top"><a class="mark" href="#README">clusterspec</a>` +
		`<label class="search"><span class="sr">Search</span><input type="search" placeholder="Search: epoch, CLAIM-3, ..." autocomplete="off"></label></header>` +
		`<p class="none" hidden>Nothing was found.</p>` + "\n")
	for _, chapter := range chapters {
		var converted bytes.Buffer
		if err := markdown.Convert([]byte(chapter.Text), &converted); err != nil {
			return fmt.Errorf("%s: %w", chapter.File, err)
		}
		html := inOnePage(converted.String())
		if chapter.File != contents { // its requirement is only an example
			if html, err = withEvidence(html); err != nil {
				return fmt.Errorf("%s: %w", chapter.File, err)
			}
		}
		fmt.Fprintf(&body, "<section id=%q>\n%s</section>\n", anchor(chapter.File), html)
	}
	body.WriteString("</main>")
	return frame.Write(w,
		frame.Page{Title: chapters[0].Title, Icon: frame.IconPass, Style: template.CSS(style),
			Script: template.JS(script), Body: template.HTML(body.String())})
}

func anchor(file string) string { return strings.TrimSuffix(file, ".md") }

var (
	linkToChapter   = regexp.MustCompile(`href="([a-z-]+)\.md(?:#[^"]*)?"`)
	linkOutside     = regexp.MustCompile(`<a href="\.\./[^"]*">([^<]*)</a>`)
	proof           = regexp.MustCompile(`\nProved by: ([^<]+)</p>`)
	requirementHTML = regexp.MustCompile(`(?s)<p><strong>\[([A-Z]+-[0-9]+)\]</strong>(.*?)</p>`)
)

// inOnePage turns links between files into links within the page, and lets wide tables scroll.
func inOnePage(html string) string {
	html = linkToChapter.ReplaceAllString(html, `href="#$1"`)
	html = linkOutside.ReplaceAllString(html, "$1")
	html = strings.ReplaceAll(html, "<table>", `<div class="scroll"><table>`)
	html = strings.ReplaceAll(html, "</table>", "</table></div>")
	return proof.ReplaceAllString(html, ` <small>Proved by: $1</small></p>`)
}

// withEvidence gives each requirement an anchor, and adds its evidence.
func withEvidence(html string) (string, error) {
	var b strings.Builder
	done := 0
	for _, at := range requirementHTML.FindAllStringSubmatchIndex(html, -1) {
		id, rest := html[at[2]:at[3]], html[at[4]:at[5]]
		r, _ := Find(id)
		b.WriteString(html[done:at[0]])
		fmt.Fprintf(&b, `<div class="requirement" id="%[1]s"><p><a href="#%[1]s"><strong>%[1]s</strong></a>%[2]s</p>`,
			id, rest)
		if err := evidenceTemplate.Execute(&b, evidenceView{r.Evidence()}); err != nil {
			return "", err
		}
		b.WriteString("</div>")
		done = at[1]
	}
	return b.String() + html[done:], nil
}

type evidenceView struct{ Evidence }

// Counts says how many servers have each status: "kept (12), broken (1), not run (2)".
func (e evidenceView) Counts() string {
	servers := make([]int, NotRun+1)
	for _, r := range e.Releases {
		servers[r.Status] += len(r.Servers)
	}
	var parts []string
	for status, n := range servers {
		if n > 0 {
			parts = append(parts, fmt.Sprintf("%s (%d)", Status(status), n))
		}
	}
	return strings.Join(parts, ", ")
}
