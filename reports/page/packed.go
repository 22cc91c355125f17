package page

import (
	"compress/gzip"
	"encoding/base64"
	"html/template"
	"slices"
	"strings"
)

// The page of a large run has its problems as HTML, and everything else compressed. The script unpacks a part when it
// is opened.
const (
	maxPlainCases    = 200 // of a run whose page has no packed part
	maxPlainProblems = 20  // cases of a larger run that can be opened without scripts
	casesPerPack     = 64
)

// casePack is the pages of some cases.
type casePack struct {
	Anchors string // separated by spaces, which an anchor never has
	Cases   []*caseView
}

// pack decides which parts of the page are packed.
func (v *runView) pack() {
	v.Packed = len(v.Cases) > maxPlainCases
	if !v.Packed {
		v.PlainCases, v.PlainAreas = v.Cases, v.Areas
		return
	}
	var others []*caseView
	for _, c := range v.Cases {
		isProblem := slices.ContainsFunc(c.Outcomes, func(o *outcome) bool { return o.Open })
		if isProblem && len(v.PlainCases) < maxPlainProblems {
			v.PlainCases = append(v.PlainCases, c)
		} else {
			others = append(others, c)
		}
	}
	for cases := range slices.Chunk(others, casesPerPack) {
		var anchors []string
		for _, c := range cases {
			anchors = append(anchors, c.Anchor)
		}
		v.Packs = append(v.Packs, casePack{Anchors: strings.Join(anchors, " "), Cases: cases})
	}
	for _, area := range v.Areas {
		area.Cases = slices.DeleteFunc(slices.Clone(area.Cases), func(c *caseView) bool { return !c.Notable })
		if len(area.Cases) > 0 {
			v.PlainAreas = append(v.PlainAreas, area)
		}
	}
}

// packed executes a template, and returns the attribute data-packed with its output in gzip and base64.
func packed(templates *template.Template, name string, data any) (template.HTMLAttr, error) {
	var text strings.Builder
	encoder := base64.NewEncoder(base64.StdEncoding, &text)
	compressor := gzip.NewWriter(encoder)
	if err := templates.ExecuteTemplate(compressor, name, data); err != nil {
		return "", err
	}
	_, _ = compressor.Close(), encoder.Close() // a strings.Builder never fails
	return template.HTMLAttr(`data-packed="` + text.String() + `"`), nil
}
