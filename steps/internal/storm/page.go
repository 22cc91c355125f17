package storm

import (
	"bytes"
	_ "embed"
	"html/template"
	"io"
	"path"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/frame"
	"github.com/clusterspec/clusterspec/reports/text"
)

var (
	//go:embed page.html
	pageText string
	//go:embed page.css
	styleText string

	pageTemplate = template.Must(template.New("page").Funcs(template.FuncMap{
		"base":      path.Base,
		"times":     text.Times,
		"seconds":   text.Duration,
		"histories": histories,
		"frequency": (*Finding).frequency,
		"ofFinding": func(f *Finding) *timeline { return f.timeline },
		"ofRun":     func(r *Run) *timeline { return r.timeline },
		"counts":    (*Summary).counts,
		"writes":    (*Summary).writes,
	}).Parse(pageText))
)

// WritePage writes index.html.
func (s *Summary) WritePage(w io.Writer) error {
	code, reason := s.Verdict()
	if s.Finished.IsZero() {
		reason = "the storm has not ended"
	}
	var body bytes.Buffer
	if err := pageTemplate.Execute(&body, struct {
		*Summary
		Headline string
	}{s, reason}); err != nil {
		return err
	}
	page := frame.Page{Title: "Storm on " + s.Target.Name + ": " + reason, Icon: frame.IconFail,
		Style: template.CSS(styleText), Body: template.HTML(body.String())}
	if code == reports.ExitExpected {
		page.Icon = frame.IconPass
	}
	return frame.Write(w, page)
}
