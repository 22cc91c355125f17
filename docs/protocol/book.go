// Package protocol is the book of the Redis Cluster protocol: its chapters, the requirements in them, the scenarios
// that prove each, and their published results.
package protocol

import (
	"embed"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"sync"
)

//go:embed *.md
var pages embed.FS

// contents is the page that introduces the book and lists its chapters in order.
const contents = "README.md"

// Chapter is one page of the book.
type Chapter struct {
	File  string // "slots.md"
	Title string
	Text  string // Markdown
}

// levels are the levels of requirements and scenarios, the most binding first.
var levels = []string{"MUST", "SHOULD", "MAY"}

// Requirement is a sentence that a server keeps or breaks.
type Requirement struct {
	ID       string // "CLAIM-3"
	Level    string // "MUST", "SHOULD", "MAY"
	Since    string // the first version of Redis with it; "" for all
	Text     string
	ProvedBy []string // ids of scenarios, as for --id
	Chapter  string   // the file
	Place    int      // its index in Requirements
}

// Proves reports whether the scenario with this id proves the requirement.
func (r Requirement) Proves(scenario string) bool {
	return slices.ContainsFunc(r.ProvedBy, func(id string) bool { return selects(id, scenario) })
}

// markup matches a link or inline code in Markdown.
var markup = regexp.MustCompile(`\[([^\]]+)\]\([^)]+\)|` + "`([^`]+)`")

// PlainText returns Text without Markdown.
func (r Requirement) PlainText() string { return markup.ReplaceAllString(r.Text, "$1$2") }

// chapterLink is a row of the table of contents.
var chapterLink = regexp.MustCompile(`(?m)^\| \[[^\]]+\]\(([a-z-]+\.md)\)`)

// Chapters returns all pages: the contents first, then the chapters in the order of its table.
func Chapters() ([]Chapter, error) {
	first, err := readChapter(contents)
	if err != nil {
		return nil, err
	}
	all := []Chapter{first}
	for _, row := range chapterLink.FindAllStringSubmatch(first.Text, -1) {
		chapter, err := readChapter(row[1])
		if err != nil {
			return nil, err
		}
		all = append(all, chapter)
	}
	return all, nil
}

func readChapter(file string) (Chapter, error) {
	text, err := fs.ReadFile(pages, file)
	if err != nil {
		return Chapter{}, fmt.Errorf("reading the book: %w", err)
	}
	heading, _, _ := strings.Cut(string(text), "\n")
	title, isHeading := strings.CutPrefix(heading, "# ")
	if !isHeading {
		return Chapter{}, fmt.Errorf("%s does not begin with its title", file)
	}
	return Chapter{File: file, Title: title, Text: string(text)}, nil
}

// paragraph matches a requirement: its id, level and text, then its scenarios on a new line.
var paragraph = regexp.MustCompile(
	`(?s)^\*\*\[([A-Z]+-[0-9]+)\]\*\* (MUST|SHOULD|MAY)(?:, since ([0-9.]+))?: (.+)\nProved by: (.+)$`)

// Requirements returns those of all chapters, in order.
func Requirements() ([]Requirement, error) {
	chapters, err := Chapters()
	if err != nil {
		return nil, err
	}
	var all []Requirement
	for _, chapter := range chapters[1:] { // the first shows one as an example
		for _, text := range strings.Split(chapter.Text, "\n\n") {
			if !strings.HasPrefix(text, "**[") {
				continue
			}
			m := paragraph.FindStringSubmatch(strings.TrimSpace(text))
			if m == nil {
				return nil, fmt.Errorf(
					"%s: invalid requirement %.60q: write \"**[ID-1]** MUST: text\", then \"Proved by: ids\" on "+
						"a new line", chapter.File, text)
			}
			all = append(all,
				Requirement{ID: m[1], Level: m[2], Since: m[3], Text: oneLine(m[4]),
					ProvedBy: strings.Split(oneLine(m[5]), ", "), Chapter: chapter.File, Place: len(all)})
		}
	}
	return all, nil
}

// known reads the embedded requirements once.
var known = sync.OnceValue(func() []Requirement {
	all, err := Requirements()
	if err != nil {
		panic(err) // a test reads them as well
	}
	return all
})

// ProvedBy returns the requirements that the scenario with this id proves.
func ProvedBy(scenario string) []Requirement {
	var found []Requirement
	for _, r := range known() {
		if r.Proves(scenario) {
			found = append(found, r)
		}
	}
	return found
}

// Find returns the requirement with this id, in any letter case.
func Find(id string) (Requirement, bool) {
	at := slices.IndexFunc(known(), func(r Requirement) bool { return strings.EqualFold(r.ID, id) })
	if at < 0 {
		return Requirement{}, false
	}
	return known()[at], true
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
