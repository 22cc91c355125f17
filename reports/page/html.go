// Package page renders the report of a run as one page, index.html.
package page

import (
	"bytes"
	"embed"
	"fmt"
	"html/template"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/clusterspec/clusterspec/reports/frame"
	"github.com/clusterspec/clusterspec/reports/result"
	"github.com/clusterspec/clusterspec/reports/text"
)

// Templates: package frame has the common layout, shapes.html the symbols of the verdicts, run.html the body, and
// matrix.html and case.html its parts.
//
//go:embed web
var web embed.FS

var (
	styleText  = mustRead("web/case.css") + mustRead("web/views.css") + mustRead("web/style.css")
	scriptText = mustRead("web/report.js")
	runPage    = parseTemplates()
)

func parseTemplates() *template.Template {
	all := template.New("run.html")
	return template.Must(all.Funcs(template.FuncMap{
		"bare":      unquote,
		"capital":   capitalize,
		"lower":     strings.ToLower,
		"duration":  text.Duration,
		"firstLine": text.FirstLine,
		"folded":    folded,
		"link":      caseLink,
		"names":     text.List,
		"packed":    func(name string, data any) (template.HTMLAttr, error) { return packed(all, name, data) },
		"plural":    text.Plural,
		"printable": text.Printable,
		"seconds":   text.Seconds,
	}).ParseFS(web, "web/*.html"))
}

func mustRead(name string) string {
	text, err := web.ReadFile(name)
	if err != nil {
		panic(err) // the template is embedded, so the binary itself is broken
	}
	return string(text)
}

// Write renders the report as one page that needs no network. With a defect table, which may be nil, it shows which
// scenarios catch which defect.
func Write(w io.Writer, r *result.Report, defects *result.DefectTable) error {
	var body bytes.Buffer
	if err := runPage.ExecuteTemplate(&body, "body", newRunPage(r, defects)); err != nil {
		return fmt.Errorf("writing the report as HTML: %w", err)
	}
	icon := frame.IconPass
	if r.Exit() != result.ExitExpected {
		icon = frame.IconFail
	}
	return frame.Write(w, frame.Page{
		Title: "clusterspec: " + r.Headline(), Icon: icon, Style: template.CSS(styleText),
		Script: template.JS(scriptText), Body: template.HTML(body.String()),
	})
}

// folded adds a line break after each escaped one, to make a reply of many lines readable while keeping its wire form.
func folded(reply string) string {
	reply = text.Printable(reply)
	if !strings.Contains(reply, `\n`) {
		return reply
	}
	var b strings.Builder
	for i := 0; i < len(reply); i++ {
		b.WriteByte(reply[i])
		if reply[i] != '\\' || i+1 == len(reply) {
			continue
		}
		i++
		b.WriteByte(reply[i])
		// not after the last one, where only the closing quote follows
		if reply[i] == 'n' && i+2 < len(reply) {
			b.WriteByte('\n')
		}
	}
	return b.String()
}

func capitalize(text string) string {
	_, size := utf8.DecodeRuneInString(text)
	return strings.ToUpper(text[:size]) + text[size:]
}
