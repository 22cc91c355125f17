package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/spf13/pflag"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/declaration"
	"github.com/clusterspec/clusterspec/steps"
)

// known has expected results: the declaration of a server, and earlier reports.
type known struct {
	declarationFile, baselineFile, failedFile string
	update                                    bool
	head                                      string // the beginning of a new declaration
	isIncomplete                              bool   // the run was interrupted
	// passesOthers reports whether the target of a new declaration passes a scenario that was not selected.
	passesOthers func() bool

	declaration *declaration.File
	baseline    *reports.Report
	failed      *reports.Report
}

func (k *known) add(flags *pflag.FlagSet) {
	flags.StringVar(&k.declarationFile, "declaration", "",
		"file with known failures and missing features (docs/running.md)")
	flags.BoolVar(&k.update, "update-declaration", false,
		"add new failures to the declaration, and remove entries that pass")
	flags.StringVar(&k.baselineFile, "baseline", "",
		"report.json of an earlier run: failures that it also has are accepted")
	flags.StringVar(&k.failedFile, "rerun-failed", "",
		"rerun the scenarios that did not pass in this report.json; uses its targets unless --target is given")
}

// written returns the declaration's file if the run updates it, otherwise "".
func (k *known) written() string {
	if k.update {
		return k.declarationFile
	}
	return ""
}

// read reads the files before anything runs, so that errors in them are reported first.
func (k *known) read() (err error) {
	if k.update && k.declarationFile == "" {
		return &steps.UsageError{Reason: "--update-declaration needs --declaration FILE"}
	}
	if k.declarationFile != "" {
		k.declaration, err = declaration.Read(k.declarationFile)
		if k.update && errors.Is(err, os.ErrNotExist) {
			k.declaration, err = declaration.Parse(k.declarationFile, nil)
			if err == nil && k.head != "" {
				k.declaration.Begin(k.head)
			}
		}
		if err != nil {
			return &steps.UsageError{Reason: err.Error()}
		}
	}
	for file, into := range map[string]**reports.Report{k.baselineFile: &k.baseline, k.failedFile: &k.failed} {
		if file == "" {
			continue
		}
		if *into, err = readReport(file); err != nil {
			return err
		}
	}
	return nil
}

// readReport reads a report.json, or the one in a folder.
func readReport(name string) (*reports.Report, error) {
	if info, err := os.Stat(name); err == nil && info.IsDir() {
		name = filepath.Join(name, reports.FileJSON)
		if _, err := os.Stat(name); err != nil {
			if _, err := os.Stat(name + ".gz"); err == nil {
				name += ".gz"
			}
		}
	}
	file, err := os.Open(name)
	if err != nil {
		return nil, &steps.UsageError{Reason: fmt.Sprintf("%v; `clusterspec run` writes it", err)}
	}
	defer file.Close()
	if err := checkFinished(name); err != nil {
		return nil, err
	}
	report, err := reports.ReadJSON(file)
	if err != nil {
		return nil, &steps.UsageError{Reason: name + ": " + err.Error()}
	}
	return report, nil
}

// declaring applies the declaration to the results in events.
func (k *known) declaring(next func(reports.Event)) func(reports.Event) {
	if k.declaration == nil {
		return next
	}
	var targets sync.Map
	return func(e reports.Event) {
		if e.Target != nil {
			targets.Store(e.Target.Name, *e.Target)
		}
		if e.Result != nil {
			own := *e.Result
			if t, joined := targets.Load(own.Target); joined {
				k.declaration.Judge(&own, *e.Case, t.(reports.Target), time.Now())
			}
			e.Result = &own
		}
		next(e)
	}
}

// apply applies the declaration and the baseline to a report.
func (k *known) apply(report *reports.Report, suite steps.Options) error {
	if k.declaration != nil {
		all, err := steps.List(suite)
		if err != nil {
			return err
		}
		k.declaration.Apply(report, all, time.Now())
		if k.head != "" {
			report.Declaration.Targets = nil // a new declaration does not apply yet
		}
	}
	if k.baseline != nil {
		report.HoldAgainst(k.baseline, k.baselineFile)
	}
	return nil
}

// updateDeclaration updates the declaration if requested, and returns what changed.
func (k *known) updateDeclaration(report *reports.Report) (string, error) {
	if !k.update {
		return "", nil
	}
	if k.head != "" && k.isIncomplete {
		return k.declarationFile + ": not written, because the run was interrupted", nil
	}
	if why := whyUntested(report); k.head != "" && why != "" {
		return fmt.Sprintf("%s: not written, because the server could not be tested: %s", k.declarationFile, why), nil
	}
	if k.head != "" && len(report.Having(isPass)) == 0 && !k.passesOthers() {
		return k.declarationFile + ": not written, because no scenario has passed: a gate would accept anything", nil
	}
	update, err := k.declaration.Update(report)
	if err != nil || update.Empty() && k.head == "" {
		return "", err
	}
	if err := k.declaration.Write(update); err != nil {
		return "", err
	}
	did := []string{"written"}
	if len(update.Added) > 0 {
		did = append(did,
			fmt.Sprintf("%d added (%s), please fill in the reasons", len(update.Added),
				strings.Join(update.Added, ", ")))
	}
	if len(update.Removed) > 0 {
		did = append(did, fmt.Sprintf("%d removed (%s)", len(update.Removed), strings.Join(update.Removed, ", ")))
	}
	if len(update.Changed) > 0 {
		did = append(did, fmt.Sprintf("%d changed to another way of failing (%s), please check the reasons",
			len(update.Changed), strings.Join(update.Changed, ", ")))
	}
	if open := len(report.Having(isUndeclarable)); k.head != "" && open > 0 {
		did = append(did, fmt.Sprintf("%d without a verdict cannot be declared, and keep `clusterspec run` from "+
			"succeeding if they recur", open))
	}
	return k.declarationFile + ": " + strings.Join(did, "; "), nil
}

func isPass(x *reports.Result) bool { return x.Verdict == reports.Pass }

// isUndeclarable reports whether a result fails a run whatever the declaration says.
func isUndeclarable(x *reports.Result) bool {
	return x.Verdict == reports.HarnessError || x.Verdict == reports.Inconclusive
}

// whyUntested says why no scenario ran on one of the named targets, or returns "". A single scenario that ran is
// enough, so that servers with few commands get a declaration.
func whyUntested(report *reports.Report) string {
	for _, t := range report.Unjudged() {
		if !t.Joined || report.Coverage(t.Name).Judged == 0 {
			return report.WhyUnjudged(t)
		}
	}
	return ""
}
