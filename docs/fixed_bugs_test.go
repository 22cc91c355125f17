package docs_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/clusterspec/clusterspec/features"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
)

// bugArea is a part of features/fixed-bugs.yaml.
type bugArea struct {
	About  string
	Faults []struct {
		Fixed, Change, Fault string
		Noticed              []string
		None                 string // why nobody notices
		Defect               string
		Seen                 string // the real server on which the scenarios fail
	}
}

// TestMended keeps fixed-bugs.md in line with the bugs that servers have fixed, and those with the scenarios and the
// defects.
func TestMended(t *testing.T) {
	text, err := os.ReadFile("../features/fixed-bugs.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var areas []bugArea
	if err := yaml.Unmarshal(text, &areas); err != nil {
		t.Fatal(err)
	}
	cases, err := steps.List(steps.Options{Features: features.FS})
	if err != nil {
		t.Fatal(err)
	}
	release := regexp.MustCompile(`^(Redis|Valkey) \d+\.\d+\.\d+$`)
	all := 0
	var tables strings.Builder
	for _, area := range areas {
		fmt.Fprintf(&tables, "\n## %s\n\n%s", area.About, head("fixed in", "before, a node", "noticed by"))
		for _, f := range area.Faults {
			if !release.MatchString(f.Fixed) || f.Change == "" || f.Fault == "" ||
				(len(f.Noticed) == 0) == (f.None == "") {
				t.Errorf("%q: a release, a change, the fault, and either who notices or why nobody does are needed",
					f.Fault)
			}
			if f.Defect != "" && !slices.Contains(defect.Names(), f.Defect) {
				t.Errorf("%q: there is no defect %s", f.Fault, f.Defect)
			}
			if f.Defect == "" && f.Seen == "" &&
				slices.ContainsFunc(f.Noticed, func(id string) bool { return !isLater(cases, id) }) {
				t.Errorf("%q: name the defect or the server that does the same, and see the scenarios catch it",
					f.Fault)
			}
			who := "nobody: " + f.None
			for i, id := range f.Noticed {
				if !slices.ContainsFunc(cases,
					func(c reports.Case) bool { return c.ID == id || strings.HasPrefix(c.ID, id+"/") }) {
					t.Errorf("%q: there is no scenario %s", f.Fault, id)
				}
				if i == 0 {
					who = ""
				}
				who = strings.TrimSpace(who + " " + code(id))
			}
			all++
			tables.WriteString(row(f.Fixed, f.Fault, who))
		}
	}
	golden(t, "generated/fixed-bugs.md", fmt.Sprintf(aboutMended, all)+tables.String())
}

// isLater reports whether a scenario is for later versions than the one that the reference is by default. It cannot
// catch a defect then.
func isLater(cases []reports.Case, id string) bool {
	later := regexp.MustCompile(`^@since:(7\.4|[89]\.)`)
	return slices.ContainsFunc(cases, func(c reports.Case) bool {
		return c.ID == id && slices.ContainsFunc(c.Tags, later.MatchString)
	})
}

const aboutMended = `# Bugs that Redis and Valkey have fixed

These are %d bugs in cluster mode that releases or release candidates of Redis and Valkey had, and that are visible from
outside. If a server fails one of their scenarios, it may be an old release, or have the same bug. The scenarios were
written from this list, so it does not measure them: [real bugs at first sight](../../reports/published/real-bugs.md) do.

[features/fixed-bugs.yaml](../../features/fixed-bugs.yaml) has the same list with the change that fixed each bug, and the
[defect](../defects.md) of the reference that does the same. The scenarios were seen to catch that defect, or to
fail on the real server that the list names. Only bugs whose scenarios need a later version than Redis 7.2 have neither,
because the reference skips these scenarios by default.
`
