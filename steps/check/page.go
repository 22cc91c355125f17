package check

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"strings"

	"github.com/clusterspec/clusterspec/reports/frame"
)

var (
	//go:embed page.html
	pageText string
	//go:embed page.css
	pageStyle string

	page = template.Must(template.New("page").Funcs(template.FuncMap{
		"notes":    func(l *Loss) []string { return l.notes },
		"size":     func(bytes int64) string { return size(float64(bytes)) },
		"join":     strings.Join,
		"headline": (*Report).headline,
		"summary":  (*Report).summary,
		"seconds":  seconds,
		"capital":  func(text string) string { return strings.ToUpper(text[:1]) + text[1:] },
	}).Parse(pageText))
)

// WriteHTML writes the report as a single page without external files.
func (r *Report) WriteHTML(w io.Writer) error {
	var body bytes.Buffer
	if err := page.Execute(&body, r); err != nil {
		return fmt.Errorf("writing the check as HTML: %w", err)
	}
	icon := frame.IconPass
	if !r.Healthy() {
		icon = frame.IconFail
	}
	return frame.Write(w,
		frame.Page{Title: "clusterspec check: " + r.headline(), Icon: icon, Style: template.CSS(pageStyle),
			Body: template.HTML(body.String())})
}
