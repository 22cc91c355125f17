package cli

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/compose/near"
	"github.com/clusterspec/clusterspec/docs/protocol"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/reports/text"
	"github.com/clusterspec/clusterspec/steps"
)

// lastReport is the default report of `clusterspec run`.
var lastReport = filepath.Join("reports", "out", reports.FileJSON)

// maxExplained is how many results `explain last` explains.
const maxExplained = 10

const explainHelp = `Explain a requirement of the protocol, a scenario, or the results of the last run.

  REQUIREMENT  its text, its scenarios, the deliberate errors that they catch, and the released
               servers that keep it. With a report, also the verdicts of that run.
  ID           a scenario's result on each target: its steps, the expected and the actual reply,
               a timeline of requests, bus frames and faults, each node's view of the cluster,
               and the command to repeat it. Without a report: its title, file and requirements.
  last         all scenarios that did not pass in the last run.

Exit codes: 0 on success; 4 for a wrong command line, an unreadable report, or an id without a result.
If a target of the run could not be tested, ID and last exit with the code of that run.`

// Explain is `clusterspec explain`.
func Explain() *cobra.Command {
	var file string
	var whole bool
	cmd := &cobra.Command{
		Use:   "explain ID|REQUIREMENT|last",
		Short: "Explain a requirement, a scenario, or the results of the last run",
		Long:  explainHelp,
		Example: "  clusterspec explain last\n  clusterspec explain CLAIM-3\n  clusterspec explain " +
			"redirection/moved/1 --report reports/out/report.json",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			id, isDefault := args[0], !cmd.Flags().Changed("report")
			if _, err := os.Stat(file); err != nil && isDefault && id != "last" {
				return explainWithoutReport(cmd.OutOrStdout(), id)
			}
			report, err := readReport(file)
			requirement, isRequirement := protocol.Find(id)
			if isRequirement && err != nil && isDefault {
				fmt.Fprintf(cmd.ErrOrStderr(), "ignoring the last report: %v\n", err)
			} else if err != nil {
				return err
			}
			if isRequirement {
				return reports.WriteRequirement(cmd.OutOrStdout(), requirement, report)
			}
			return explainResults(cmd, report, file, id, whole)
		},
	}
	cmd.Flags().StringVar(&file, "report", lastReport, "the report.json to read, or its folder")
	cmd.Flags().BoolVar(&whole, "whole", false, "show details for passing targets too")
	return cmd
}

// explainWithoutReport describes a requirement or scenarios by what is built into the program.
func explainWithoutReport(out io.Writer, id string) error {
	if requirement, ok := protocol.Find(id); ok {
		return reports.WriteRequirement(out, requirement, nil)
	}
	if group := strings.TrimSuffix(id, "/"); group != "" && len(protocol.Scenarios(group)) > 0 {
		if err := reports.WriteScenarios(out, group); err != nil {
			return err
		}
		return &steps.UsageError{Reason: "there is no result yet; `clusterspec run` writes " + lastReport}
	}
	if err := protocol.UnknownID(id); err != nil {
		return &steps.UsageError{Reason: err.Error()}
	}
	known := []string{"last"}
	for _, s := range protocol.Scenarios("") {
		known = append(known, s.ID)
	}
	return &steps.UsageError{Reason: fmt.Sprintf(
		"there is no scenario or requirement %q%s; clusterspec list and clusterspec spec show them all", id,
		text.After("; the nearest: ", near.Word(id, known)))}
}

// explainResults explains a case of a report, or with "last" all that did not pass.
func explainResults(cmd *cobra.Command, report *reports.Report, file, id string, whole bool) error {
	out := cmd.OutOrStdout()
	unjudged := reports.WriteUnjudged(out, report)
	ids := []string{id}
	if id == "last" {
		if ids = notPassed(report); len(ids) == 0 && !unjudged {
			fmt.Fprintf(out, "%s: there is nothing to explain: %s\n", file, tally(report))
		}
	} else if report.CaseOf(id) == nil {
		if err := describeMissing(out, id); err != nil {
			return err
		}
	}
	if err := explain(cmd, report, ids, whole); err != nil || !unjudged {
		return err
	}
	return &reports.ExitError{Code: report.Exit()}
}

// describeMissing describes a scenario that the report lacks, and rejects the id of an unknown requirement.
func describeMissing(out io.Writer, id string) error {
	if err := protocol.UnknownID(id); err != nil {
		return &steps.UsageError{Reason: err.Error()}
	}
	if len(protocol.Scenarios(id)) != 1 {
		return nil
	}
	return reports.WriteScenarios(out, id)
}

// tally counts the results by verdict: "12 pass, 4 unsupported".
func tally(report *reports.Report) string {
	var parts []string
	counts := report.Counts()
	for _, v := range reports.Verdicts() {
		if n := counts[v]; n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, v.Word()))
		}
	}
	return strings.Join(parts, ", ")
}

// notPassed returns the cases for `last`. Those that did not run come last, since there is little to explain.
func notPassed(report *reports.Report) []string {
	var ids []string
	for _, started := range []bool{true, false} {
		for _, x := range report.Unsettled() {
			if started == (x.Verdict != reports.NotRun) && !slices.Contains(ids, x.Case) {
				ids = append(ids, x.Case)
			}
		}
	}
	return ids
}

func explain(cmd *cobra.Command, report *reports.Report, ids []string, whole bool) error {
	out := cmd.OutOrStdout()
	for i, id := range ids {
		if i == maxExplained {
			fmt.Fprintf(out, "\nand %d more: clusterspec explain ID\n", len(ids)-i)
			for _, id := range ids[i:] {
				fmt.Fprintf(out, "  %s\n", id)
			}
			break
		}
		if i > 0 {
			fmt.Fprintln(out, "\n----------------------------------------")
		}
		if err := reports.WriteExplanation(out, report, id, whole); err != nil {
			return &steps.UsageError{Reason: err.Error()}
		}
	}
	return nil
}
