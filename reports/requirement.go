package reports

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/docs/protocol"
	"github.com/clusterspec/clusterspec/reports/text"
)

// WriteRequirement describes a requirement of the protocol: its text, its scenarios, the deliberate errors that they
// catch, and the released servers that keep it. If r is not nil, it adds the verdicts of that run.
func WriteRequirement(w io.Writer, requirement protocol.Requirement, r *Report) error {
	e := requirement.Evidence()
	p := &explanation{}
	p.requirement(requirement)
	if r == nil {
		p.line("\nProved by")
		p.scenarios(e.Scenarios)
	} else {
		p.verdicts(requirement, e.Scenarios, r)
	}
	p.defects(e.Defects)
	p.releases(e)
	p.line("\nDetails of a scenario: clusterspec explain ID")
	command := "clusterspec run"
	if strings.HasPrefix(requirement.ProvedBy[0], "library/") {
		command += " --client go-redis"
	}
	p.line("Run them: %s --id %s", command, strings.Join(requirement.ProvedBy, " --id "))
	_, err := io.WriteString(w, p.text.String())
	return err
}

// WriteScenarios describes the built-in scenarios with this id or below it, and the requirements that they prove. It
// writes nothing if there is none.
func WriteScenarios(w io.Writer, id string) error {
	scenarios := protocol.Scenarios(id)
	if len(scenarios) == 0 {
		return nil
	}
	p := &explanation{}
	var proved []protocol.Requirement
	for _, s := range scenarios {
		p.line("%s · %s · %s", s.ID, s.Level, s.Title)
		p.field("feature", fmt.Sprintf("%s:%d", s.File, s.Line))
		p.field("proves", requirementIDs(s.ID))
		proved = append(proved, protocol.ProvedBy(s.ID)...)
	}
	slices.SortFunc(proved, func(a, b protocol.Requirement) int { return a.Place - b.Place })
	for _, r := range slices.CompactFunc(proved, func(a, b protocol.Requirement) bool { return a.ID == b.ID }) {
		p.line("")
		p.requirement(r)
	}
	p.line("\nTo run: clusterspec run --id %s", id)
	_, err := io.WriteString(w, p.text.String())
	return err
}

// requirementIDs lists the requirements that a scenario proves.
func requirementIDs(scenario string) string {
	var ids []string
	for _, r := range protocol.ProvedBy(scenario) {
		ids = append(ids, r.ID)
	}
	return strings.Join(ids, ", ")
}

func (p *explanation) requirement(r protocol.Requirement) {
	p.line("%s · %s · docs/protocol/%s", r.ID, r.When(), r.Chapter)
	p.wrapped("  ", r.PlainText())
}

func (p *explanation) scenarios(scenarios []protocol.Scenario) {
	width := 0
	for _, s := range scenarios {
		width = max(width, len(s.ID))
	}
	for _, s := range scenarios {
		p.wrapped(fmt.Sprintf("  %-*s  ", width, s.ID), s.Title)
	}
}

// verdicts lists the scenarios of a requirement that are in a run with their results, then the missing ones.
func (p *explanation) verdicts(requirement protocol.Requirement, scenarios []protocol.Scenario, r *Report) {
	run := "the run of " + r.Started.Local().Format(time.DateTime)
	cases := slices.DeleteFunc(slices.Clone(r.Cases), func(c Case) bool { return !requirement.Proves(c.ID) })
	if len(cases) > 0 {
		p.line("\nProved by, with the verdicts of %s", run)
	}
	grid := r.Grid()
	for _, c := range cases {
		p.wrapped("  "+c.ID+"  ", c.Title)
		for _, t := range r.Targets {
			switch x, ok := grid.Of(c.ID, t.Name); {
			case !ok:
				p.line("    %s  did not join", t.Name)
			case x.Verdict == Pass:
				p.line("    %s  %s", t.Name, x.Verdict.Word())
			default:
				p.line("    %s  %s%s", t.Name, x.Verdict.Word(), text.After(": ", x.Summary()))
			}
		}
	}
	inRun := func(s protocol.Scenario) bool { return r.CaseOf(s.ID) != nil }
	if missing := slices.DeleteFunc(slices.Clone(scenarios), inRun); len(missing) > 0 {
		p.line("\nProved by, but not in %s", run)
		p.scenarios(missing)
	}
}

func (p *explanation) defects(defects []protocol.Defect) {
	p.line("\nDeliberate errors that they catch")
	if len(defects) == 0 {
		p.line("  none in the published table, which has only the first scenarios that catch each error")
	}
	width := 0
	for _, d := range defects {
		width = max(width, len(d.Name))
	}
	for _, d := range defects {
		p.wrapped(fmt.Sprintf("  %-*s  ", width, d.Name), d.Does)
	}
}

func (p *explanation) releases(e protocol.Evidence) {
	if len(e.Releases) == 0 {
		return
	}
	p.line("\nReleased servers, in the published runs of %s", text.List(e.Dates))
	for _, r := range e.Releases {
		p.wrapped("  "+r.Status.String()+": ", r.Servers.String())
		p.wrapped("    ", r.Results)
	}
	if len(e.Differences) > 0 {
		p.line("\nKnown differences (docs/generated/versions.md)")
	}
	for _, d := range e.Differences {
		p.wrapped("  ", d.Servers.String())
		p.wrapped("    ", d.Text)
	}
}

// columns is the width at which prose is wrapped.
const columns = 100

// wrapped writes a label and prose. Further lines are indented by the width of the label.
func (p *explanation) wrapped(label, prose string) {
	var line []string
	width := len(label)
	for _, word := range strings.Fields(prose) {
		if len(line) > 0 && width+len(word) > columns {
			p.line("%s%s", label, strings.Join(line, " "))
			label, line, width = strings.Repeat(" ", len(label)), nil, len(label)
		}
		line = append(line, word)
		width += len(word) + 1
	}
	p.line("%s%s", label, strings.Join(line, " "))
}
