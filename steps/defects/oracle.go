package defects

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps"
)

// Oracle says which scenarios pass both on the reference without a defect and on a real server. Only these count.
type Oracle struct {
	name   string          // of the real server
	report *reports.Report // nil: run the scenarios
	server target.Target   // nil: no real server is available, use only the reference
}

// Reported returns an oracle that uses a report. It needs results of the reference and of a real server; the first one
// counts.
func Reported(r *reports.Report) (*Oracle, error) {
	o := &Oracle{report: r}
	reference := false
	for _, t := range r.Targets {
		switch {
		case !t.Joined:
		case t.Kind == "reference":
			reference = true
		case o.name == "":
			o.name = t.Name
		}
	}
	if !reference || o.name == "" {
		return nil, errors.New(
			"the report of a run is needed in which the reference and a real server took part: clusterspec run " +
				"--target reference --target redis-server")
	}
	return o, nil
}

// Asked returns an oracle that runs the scenarios which caught a defect. server is nil if there is no real one.
func Asked(server target.Target) *Oracle { return &Oracle{server: server} }

// confirm removes scenarios from the table that fail without a defect. It runs nothing after ctx has ended.
func (o *Oracle) confirm(ctx context.Context, sound target.Target, features fs.FS, table *reports.DefectTable) error {
	if o == nil {
		return nil
	}
	var ids []string
	for _, row := range table.Defects {
		ids = append(ids, row.CaughtBy...)
	}
	if len(ids) == 0 || o.report == nil && ctx.Err() != nil {
		return nil
	}
	slices.Sort(ids)
	if o.report == nil {
		if err := o.ask(ctx, sound, features, slices.Compact(ids)); err != nil {
			return err
		}
	}
	table.Oracle = o.name
	for i := range table.Defects {
		row := &table.Defects[i]
		noticed := row.CaughtBy
		row.CaughtBy = slices.DeleteFunc(slices.Clone(noticed),
			func(id string) bool { return o.failingServer(id) != "" })
		row.WithoutOracle = o.name != "" && row.Caught() && !slices.ContainsFunc(row.CaughtBy, o.realServerPasses)
		if len(noticed) > 0 && !row.Caught() {
			row.Symptom = fmt.Sprintf("noticed by %s alone, which %s does not pass", strings.Join(noticed, ", "),
				o.failingServer(noticed[0]))
		}
	}
	return nil
}

// ask runs the scenarios without a defect.
func (o *Oracle) ask(ctx context.Context, sound target.Target, features fs.FS, ids []string) error {
	servers := []target.Target{sound}
	if o.server != nil {
		servers = append(servers, o.server)
	}
	report, err := steps.Run(ctx, steps.Options{Targets: servers, Features: features, IDs: ids})
	if err != nil {
		return fmt.Errorf("running the scenarios without a defect: %w", err)
	}
	for _, t := range report.Targets {
		if !t.Joined {
			return fmt.Errorf("running the scenarios without a defect: %s: %s", t.Name, t.Reason)
		}
	}
	o.report = report
	if o.server != nil {
		o.name = report.Targets[1].Name
	}
	return nil
}

// failingServer returns the server without a defect on which a scenario fails, or "". Real servers that do not support
// the scenario, or have a known bug there, are ignored.
func (o *Oracle) failingServer(id string) string {
	for _, t := range o.report.Targets {
		if t.Kind != "reference" && t.Name != o.name {
			continue
		}
		passed := func(r reports.Result) bool {
			noSay := t.Kind != "reference" && (r.Verdict == reports.Unsupported || r.Verdict == reports.Deviation)
			return r.Case == id && r.Target == t.Name && (r.Verdict == reports.Pass || noSay)
		}
		if !slices.ContainsFunc(o.report.Results, passed) {
			return t.Name
		}
	}
	return ""
}

// realServerPasses reports whether a scenario has passed on the real server.
func (o *Oracle) realServerPasses(id string) bool {
	return slices.ContainsFunc(o.report.Results,
		func(r reports.Result) bool { return r.Case == id && r.Target == o.name && r.Verdict == reports.Pass })
}

// Believed returns an oracle that accepts all scenarios, for callers that have just checked them without a defect.
func Believed() *Oracle { return nil }
