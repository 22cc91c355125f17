package defects

import (
	"context"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/text"
	"github.com/clusterspec/clusterspec/steps"
)

const (
	// batchSize is how many scenarios run before the defect is checked for being caught.
	batchSize = 12
	// scenariosAtOnce is how many of them run at the same time, beside those of other defects. They mostly wait for
	// node timeouts.
	scenariosAtOnce = 3
)

// hunter tests defects with a set of scenarios.
type hunter struct {
	options *Options
	cases   []reports.Case
	atOnce  int // how many scenarios run at the same time
}

// triesOfKnown has, for each try of scenarios that caught the defect before, how often they must fail. If they miss it
// every time, all other scenarios run, which takes minutes.
var triesOfKnown = []int{1, 2, 2}

// hunt runs scenarios with a defect until one of them notices it.
func (h *hunter) hunt(ctx context.Context, d Defect) (reports.DefectRow, error) {
	row := reports.DefectRow{Name: d.Name, Area: d.Area, Does: d.Does}
	name, flags := d.Name, []string(nil)
	if d.Controller {
		name, flags = "", []string{"--defect", d.Name}
	}
	t, err := h.options.Target(name)
	if err != nil {
		return row, err
	}
	if known := h.knownCatchers(d.Name); len(known) > 0 && !h.options.All {
		for _, times := range triesOfKnown {
			if row.CaughtBy, row.Symptom, err = h.catchers(ctx, t, flags, known, times); err != nil || row.Caught() {
				return row, err
			}
		}
	}
	for _, batch := range h.batches(d) {
		if row.CaughtBy, row.Symptom, err = h.catchers(ctx, t, flags, batch, 2); err != nil || row.Caught() {
			return row, err
		}
	}
	return row, nil
}

// batches returns the scenarios for a defect in order: those of its area, then all others.
func (h *hunter) batches(d Defect) [][]string {
	if d.Scenarios != nil {
		return slices.Collect(slices.Chunk(d.Scenarios, scenariosAtOnce))
	}
	if h.options.All {
		return [][]string{ids(h.cases)}
	}
	var area, others []string
	for _, c := range h.cases {
		if d.Controller && slices.Contains(c.Needs, "atomic-moves") {
			continue // a defective controller never migrates atomically, so these would fail with any defect
		}
		if strings.HasPrefix(c.Feature, d.Area+"/") {
			area = append(area, c.ID)
		} else {
			others = append(others, c.ID)
		}
	}
	if d.Controller {
		others = nil
	}
	return slices.AppendSeq(slices.Collect(slices.Chunk(area, batchSize)), slices.Chunk(others, batchSize))
}

// knownCatchers returns the selected scenarios that caught the defect before.
func (h *hunter) knownCatchers(defect string) []string {
	if h.options.Known == nil {
		return nil
	}
	i := slices.IndexFunc(h.options.Known.Defects, func(row reports.DefectRow) bool { return row.Name == defect })
	if i < 0 {
		return nil
	}
	there := ids(h.cases)
	return slices.DeleteFunc(slices.Clone(h.options.Known.Defects[i].CaughtBy),
		func(id string) bool { return !slices.Contains(there, id) })
}

func ids(cases []reports.Case) []string {
	var all []string
	for _, c := range cases {
		all = append(all, c.ID)
	}
	return all
}

// catchers runs scenarios several times on a server with a defect, or with a controller that has it, and returns those
// that fail every time. symptom describes the first failure.
func (h *hunter) catchers(
	ctx context.Context, t target.Target, controller, ids []string, times int,
) (caught []string, symptom string, err error) {
	for range times {
		failed, err := h.failures(ctx, t, controller, ids)
		if err != nil || len(failed) == 0 {
			return nil, "", err
		}
		ids, symptom = casesOf(failed), symptomOf(failed[0].Failure)
	}
	return ids, symptom, nil
}

// failures runs scenarios and returns the results with a failed check.
func (h *hunter) failures(ctx context.Context, t target.Target, controller, ids []string) ([]reports.Result, error) {
	report, err := steps.Run(ctx, steps.Options{
		Targets: []target.Target{t}, Features: h.options.Features, IDs: ids, NodeTimeout: h.options.NodeTimeout,
		Parallel: h.atOnce, Once: true, ControllerFlags: controller,
	})
	if err == nil {
		err = ctx.Err()
	}
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(report.Results, func(r reports.Result) bool {
		return !noticed(&r) && !(h.options.Formation && r.Verdict != reports.Pass && r.Failure != nil)
	}), nil
}

func casesOf(results []reports.Result) []string {
	var ids []string
	for _, r := range results {
		ids = append(ids, r.Case)
	}
	return ids
}

// noticed reports whether a check failed, either of the scenario or an invariant after it. A cluster that did not form
// was not checked.
func noticed(r *reports.Result) bool {
	if r.Verdict != reports.Fail || r.Failure == nil {
		return false
	}
	return len(r.Failure.Expected) > 0 || r.Failure.Rule != ""
}

// maxSymptom limits the characters of a symptom, because the table has thousands and is saved after each mutant.
const maxSymptom = 1000

// symptomOf returns the failed step without its table, and the beginning of the failure.
func symptomOf(f *reports.Failure) string {
	step, _, _ := strings.Cut(f.Step, "\n")
	return text.OneLine(strings.TrimSuffix(step, ":")+": "+f.Message, maxSymptom)
}
