package docs_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/internal/knownbug"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// versionsBegins is the line before the generated part of versions.md.
const versionsBegins = "<!-- made from features/profiles.yaml by go test ./docs -run Versions -update -->\n"

// TestVersions compares versions.md with features/profiles.yaml and features/known-bugs.yaml.
func TestVersions(t *testing.T) {
	known, err := catalogue.ReadProfiles(features.FS)
	if err != nil {
		t.Fatal(err)
	}
	bugs, err := knownbug.Read(features.FS)
	if err != nil {
		t.Fatal(err)
	}
	goldenParts(t, "generated/versions.md", versionsBegins, profilesText(known)+bugsText(bugs))
}

// profilesText has a table of all profiles, and the differences of each.
func profilesText(all catalogue.Profiles) string {
	var b strings.Builder
	b.WriteString(head("profile", "for", "was run against"))
	for i, p := range all {
		line := fmt.Sprintf("%s %s", knownbug.ProductName(p.Server), p.Version)
		if i+1 == len(all) || all[i+1].Server != p.Server {
			line += " and later"
		}
		b.WriteString(row(code(p.Name), line, cmp.Or(p.Checked, "nothing yet: it is taken from the server's sources")))
	}
	for _, p := range all {
		own := p.Own()
		if len(own) == 0 && p.After == "" {
			continue
		}
		fmt.Fprintf(&b, "\n### %s\n\n", p.Name)
		if p.After != "" {
			fmt.Fprintf(&b, "The differences of `%s` apply too, except those that have ended by then.\n\n", p.After)
		}
		for _, d := range own {
			fmt.Fprintf(&b, "- **%s** (%s): %s ([source](%s)).%s\n", wayOf(d), strings.Join(asCode(d.IDs), ", "),
				d.Because, d.Source, repliesOf(d))
		}
	}
	return b.String()
}

// bugsText has a table of the known bugs.
func bugsText(list *knownbug.List) string {
	table := "\n## Known bugs\n\n" + head("bug", "releases", "scenarios")
	for _, b := range list.Bugs {
		var releases []string
		for _, r := range b.Releases {
			releases = append(releases, r.String())
		}
		table += row(fmt.Sprintf("**%s.** %s ([source](%s)).", b.Title, b.Because, b.Source),
			strings.Join(releases, "; "), strings.Join(asCode(b.IDs()), ", "))
	}
	return table
}

func asCode(ids []string) (all []string) {
	for _, id := range ids {
		all = append(all, code(id))
	}
	return all
}

// wayOf names the kind of a difference.
func wayOf(d catalogue.Difference) string {
	switch {
	case d.Absent:
		return "Absent"
	case d.Otherwise:
		return "Differs"
	}
	return "Worded otherwise"
}

// repliesOf lists the replies that differ.
func repliesOf(d catalogue.Difference) string {
	var lines []string
	for usual, own := range d.Instead {
		lines = append(lines, fmt.Sprintf(" `%s` in place of `%s`.", own, usual))
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}
