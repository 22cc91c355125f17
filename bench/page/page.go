// Package page renders a benchmark result as one page without scripts, which needs no network. Charts are inline SVG,
// and their values are also in tables.
package page

import (
	"bytes"
	"cmp"
	"embed"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/bench/result"
	"github.com/clusterspec/clusterspec/bench/stats"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/frame"
)

var (
	//go:embed web
	web embed.FS
	//go:embed web/bench.css
	style string

	body = template.Must(template.New("body.html").ParseFS(web, "web/*.html"))
)

// Write renders the page of a result. files are its histogram files, by name; without them, percentile curves have only
// the few points in the result.
func Write(w io.Writer, r *result.Result, files map[string][]byte) error {
	v := newView(r, files)
	var text bytes.Buffer
	if err := body.Execute(&text, v); err != nil {
		return fmt.Errorf("writing the benchmark as HTML: %w", err)
	}
	return frame.Write(w,
		frame.Page{Title: "clusterspec bench: " + v.Headline, Icon: frame.IconMeasure, Style: template.CSS(style),
			Body: template.HTML(text.String())})
}

// view is a result prepared for the template, which contains no logic.
type view struct {
	Result                                    *result.Result
	Headline, Summary, Started, Took, Command string
	Targets                                   []*target
	// Others were measured as well, but are not targets: a library or a simulator.
	Others  []*target
	Machine []fact
	// NotMeasured lists the parts that were not requested, or not reached.
	NotMeasured string
	Gates       string // number of gates by verdict; empty: there are none
	// PassedGates are collapsed on the page; OtherGates are not.
	PassedGates, OtherGates []result.Gate
	Workers                 *table // the load generators, if there were several
	Overview                []overviewRow
	Serving                 *ratioTable
	Figures                 *ratioTable
	Floors                  []floorRow
	Percentiles             []chart // for open loops
	Saturated               []chart // for closed loops
	Sweeps                  []sweep
	Timelines               []timelineView
	Zones                   []zoneView
	Growths                 []chart
	// GrowthTargets are the lines in the growth charts.
	GrowthTargets []*target
}

// zoneView is the loss of a zone at one size.
type zoneView struct {
	*result.Zone
	Table *table
}

// target is a measured target with its number, which determines colour, dash and marker.
type target struct {
	result.Target
	Key, Look int
	Twin      bool // the second measurement of the base
	Base      bool
	Verdicts  []verdictCount
}

type verdictCount struct {
	Verdict stats.Verdict
	N       int
}

// looks is the number of colours, dashes and markers.
const looks = 5

func (t *target) count(v stats.Verdict) {
	for i := range t.Verdicts {
		if t.Verdicts[i].Verdict == v {
			t.Verdicts[i].N++
		}
	}
}

// fact is a line about the machine or the run. Bad ones may affect the results.
type fact struct {
	Name, Text string
	Bad        bool
}

func newView(r *result.Result, files map[string][]byte) *view {
	v := &view{Result: r, Command: reports.CommandLine(r.Command), Machine: machine(&r.Environment)}
	if !r.Started.IsZero() {
		v.Started = r.Started.UTC().Format("2 January 2006, 15:04 UTC")
		v.Took = r.Finished.Sub(r.Started).Round(time.Second).String()
	}
	for _, t := range r.Targets {
		v.Targets = append(v.Targets, newTarget(t, len(v.Targets)))
	}
	var alone, closed, open []*result.Series
	for i := range r.Series {
		switch s := &r.Series[i]; {
		case s.Curve != "":
			open = append(open, s)
		case s.Loop == result.LoopOpen:
			alone, open = append(alone, s), append(open, s)
		default:
			alone, closed = append(alone, s), append(closed, s)
		}
	}
	v.Serving, v.Figures, v.Floors = v.ratiosOfSeries(alone), v.ratiosOfFigures(r.Figures), v.floors(r.Figures)
	v.Overview = v.overview(closed)
	for _, s := range open {
		v.Percentiles = append(v.Percentiles, v.percentileChart(s, files))
	}
	for _, s := range closed {
		v.Saturated = append(v.Saturated, v.percentileChart(s, files))
	}
	v.Sweeps, v.Workers = v.sweeps(r.Series), workers(r.Series)
	if len(r.Gates) > 0 {
		v.Gates = result.GatesInWords(r.Gates)
		v.PassedGates, v.OtherGates = result.SplitGates(r.Gates)
	}
	shared := newClock(r.Timelines)
	for i := range r.Timelines {
		v.Timelines = append(v.Timelines, v.timeline(&r.Timelines[i], shared))
	}
	for i := range r.Zones {
		v.Zones = append(v.Zones, zoneView{&r.Zones[i], &table{Head: result.ZoneHead, Rows: r.Zones[i].Rows()}})
	}
	for i := range r.Growths {
		v.Growths = append(v.Growths, v.growth(&r.Growths[i]))
	}
	v.GrowthTargets = v.growthTargets(r.Growths)
	v.Headline, v.Summary, v.NotMeasured = v.headline(), v.summary(), v.notMeasured()
	return v
}

// workers is a table of the load generators, if there were several.
func workers(series []result.Series) (t *table) {
	for i := range series {
		for j := range series[i].Workers {
			if t == nil {
				t = &table{Head: result.WorkerHead}
			}
			t.Rows = append(t.Rows, series[i].Workers[j].Cells())
		}
	}
	return t
}

func newTarget(t result.Target, place int) *target {
	made := &target{Target: t, Key: place + 1, Look: place%looks + 1, Base: place == 0}
	for _, verdict := range []stats.Verdict{stats.Faster, stats.Slower, stats.Equal, stats.Inconclusive} {
		made.Verdicts = append(made.Verdicts, verdictCount{verdict, 0})
	}
	return made
}

// target finds a target by its name or text form.
func (v *view) target(name string) *target {
	plain, twin := strings.CutSuffix(name, result.TwinSuffix)
	all := slices.Concat(v.Targets, v.Others)
	i := slices.IndexFunc(all, func(t *target) bool { return t.Name == plain })
	if i < 0 {
		i = slices.IndexFunc(all, func(t *target) bool { return t.Spec == plain })
	}
	if i < 0 {
		v.Others = append(v.Others, newTarget(result.Target{Name: plain}, len(all)))
		return v.target(name)
	}
	if !twin {
		return all[i]
	}
	again := *all[i]
	again.Name, again.Twin = name, true
	return &again
}

// Identity is a target's server and version, unless its name contains them.
func (t *target) Identity() string {
	if text := strings.TrimSpace(t.Server + " " + t.Version); text != t.Name {
		return text
	}
	return ""
}

func (v *view) headline() string {
	var names []string
	for _, t := range v.Targets {
		names = append(names, t.Name)
	}
	switch len(names) {
	case 0:
		return "Nothing was measured"
	case 1:
		return names[0] + ", measured"
	}
	return strings.Join(names[1:], ", ") + " compared with " + names[0]
}

// summary counts the findings.
func (v *view) summary() string {
	total := make(map[stats.Verdict]int)
	n := 0
	for _, t := range v.Targets {
		for _, c := range t.Verdicts {
			total[c.Verdict] += c.N
			n += c.N
		}
	}
	if n == 0 {
		return "Nothing was compared."
	}
	return fmt.Sprintf(
		"Of %d comparisons, %d are faster or smaller, %d slower or larger, %d equal and %d inconclusive.",
		n, total[stats.Faster], total[stats.Slower], total[stats.Equal], total[stats.Inconclusive])
}

func (v *view) notMeasured() string {
	r := v.Result
	var missing []string
	for _, part := range []struct {
		name string
		n    int
	}{{"serving", len(r.Series)}, {"figures", len(r.Figures)}, {"change", len(r.Timelines) + len(r.Zones)},
		{"growth", len(r.Growths)}} {
		if part.n == 0 {
			missing = append(missing, part.name)
		}
	}
	return strings.Join(missing, ", ")
}

// maxSteal is the fraction of stolen processor time above which results are not reliable.
const maxSteal = 0.05

func machine(e *result.Environment) []fact {
	known := func(text string) string { return cmp.Or(text, "unknown") }
	memory := "unknown memory"
	if e.MemoryBytes > 0 {
		memory = result.Format(float64(e.MemoryBytes), "bytes") + " of memory"
	}
	steal := fmt.Sprintf("%.1f %% of the processors' time", 100*e.StealShare)
	if e.StealShare > maxSteal {
		steal += ": the hypervisor took too much for reliable results"
	}
	facts := []fact{
		{"Machine", fmt.Sprintf("%s, %d cores, %s", known(e.CPU), e.Cores, memory), false},
		{"System", fmt.Sprintf("%s, kernel %s, clock governor %s, %s open files", e.OS, known(e.Kernel),
			known(e.Governor), known(e.OpenFiles)), false},
		{"Generator", fmt.Sprintf("%s, GOMAXPROCS %d", e.GoVersion, e.MaxProcs), false},
		{"Load average", fmt.Sprintf("%s before, %s after", known(e.LoadBefore), known(e.LoadAfter)), false},
		{"Stolen", steal, e.StealShare > maxSteal},
	}
	for _, note := range e.Notes() {
		facts = append(facts, fact{"Limit", note, false})
	}
	return facts
}
