package steps

import (
	"regexp"
	"slices"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// plannedChanges has the steps that go through an adapter, and the commands that they need without one.
var plannedChanges = []struct {
	operation target.Operation
	step      *regexp.Regexp
	commands  []string
}{
	{target.Move, regexp.MustCompile(`^\w+ slots \d+-\d+ are moved from `), []string{"CLUSTER SETSLOT", "MIGRATE"}},
	{target.Promote, regexp.MustCompile(`^\w+ node \w+ is promoted$`), []string{"CLUSTER FAILOVER"}},
	{target.Add, regexp.MustCompile(`^\w+ node \w+ joins the cluster$`), []string{meetCommand}},
}

// operationsOf returns the operations of a cluster's adapter.
func operationsOf(c target.Cluster) (all []string) {
	for _, o := range []target.Operation{target.Form, target.Move, target.Promote, target.Add} {
		if target.OperatorOf(c).Can(o) {
			all = append(all, string(o))
		}
	}
	return all
}

// adapterReplaces reports whether the target's adapter makes a change of the scenario for which Redis has a command.
func (c *candidate) adapterReplaces(s *catalogue.Scenario, command string) bool {
	for _, change := range plannedChanges {
		isAdapted := slices.Contains(c.report.Operations, string(change.operation))
		if isAdapted && slices.Contains(change.commands, command) &&
			slices.ContainsFunc(s.Steps, change.step.MatchString) {
			return true
		}
	}
	return false
}
