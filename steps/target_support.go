package steps

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// cannotRun returns a verdict and the reason if a scenario cannot run on the target, otherwise "".
func (c *candidate) cannotRun(s *catalogue.Scenario, o *Options) (reports.Verdict, string) {
	if s.Since != "" && c.level != "" && catalogue.CompareVersions(c.level, s.Since) < 0 {
		return reports.Unsupported, fmt.Sprintf("requires Redis %s; the server is compatible with %s", s.Since, c.level)
	}
	if absent, _ := c.profile.For(s.ID); absent != "" {
		return reports.Unsupported, absent
	}
	if command := c.missingCommandFor(s); command != "" && !c.isTooOld(s) {
		return o.lackVerdict(), reports.NotThere(command, "it was answered by "+c.missingCommands[command])
	}
	for _, need := range s.Needs {
		if reason := c.whyImpossible(need); reason != "" {
			return reports.Unsupported, reason
		}
	}
	for _, need := range s.Needs {
		if reason := cmp.Or(c.missing[need], missingLibrary(need)); reason != "" {
			return o.lackVerdict(), reason
		}
	}
	if premise := c.absentPremiseOf(s); premise != "" {
		return o.lackVerdict(), c.missing[premise]
	}
	if needed := neededPermission(s); c.exists && needed > o.permission() {
		return o.lackVerdict(),
			"the suite did not start this cluster, and the scenario would change it; " + needed.Flag()
	}
	return "", ""
}

// isTooOld reports whether the target's release is older than an ability that the scenario needs.
func (c *candidate) isTooOld(s *catalogue.Scenario) bool {
	return c.level != "" && slices.ContainsFunc(s.Needs, func(need string) bool {
		return abilitySince[need] != "" && c.missing[need] != ""
	})
}

// whyImpossible says why the target can never have an ability, whatever is installed on the machine, or returns "".
// --require does not turn this into a failure.
func (c *candidate) whyImpossible(need string) string {
	atStart := slices.ContainsFunc(startupChecks(), func(t startupCheck) bool {
		return slices.Contains(t.abilities, need)
	})
	if need == "config-file" || strings.HasPrefix(need, "no-") || abilitySince[need] != "" || atStart && c.exists {
		return c.missing[need]
	}
	return ""
}

// lackVerdict returns the verdict for scenarios that need a missing ability.
func (o *Options) lackVerdict() reports.Verdict {
	if o.Require {
		return reports.Fail
	}
	return reports.Unsupported
}

// lackOf classifies why a scenario cannot run on a target.
func (c *candidate) lackOf(s *catalogue.Scenario, reason string) *reports.Lack {
	if command := (&reports.Result{Reason: reason}).WaitsFor(); command != "" {
		return &reports.Lack{Of: reports.LackServer, Name: command}
	}
	for _, need := range s.Needs {
		if since := abilitySince[need]; since != "" && reason == c.missing[need] {
			return &reports.Lack{Of: reports.LackVersion, Name: since}
		}
		if reason == cmp.Or(c.missing[need], missingLibrary(need)) {
			of := reports.LackTarget
			// nodes that the harness did not start cannot get its disks
			if c.isOfMachine(need) && !(c.exists && need == "full-disk") {
				of = reports.LackMachine
			}
			return &reports.Lack{Of: of, Name: need}
		}
	}
	if premise := c.absentPremiseOf(s); premise != "" && reason == c.missing[premise] {
		return &reports.Lack{Of: reports.LackTarget, Name: premise}
	}
	if absent, _ := c.profile.For(s.ID); absent != "" ||
		s.Since != "" && c.level != "" && catalogue.CompareVersions(c.level, s.Since) < 0 {
		return &reports.Lack{Of: reports.LackVersion, Name: s.Since}
	}
	return &reports.Lack{Of: reports.LackLeave}
}

// lackIn returns the lack that made a scenario unsupported.
func lackIn(err error) *reports.Lack {
	if missing, is := errors.AsType[*verdict.MissingCommand](err); is {
		return &reports.Lack{Of: reports.LackServer, Name: missing.Command}
	}
	if failed, is := errors.AsType[*verdict.Failure](err); is && failed.Absent != "" {
		return &reports.Lack{Of: reports.LackServer, Name: failed.Absent}
	}
	if l := (*verdict.LackError)(nil); errors.As(err, &l) {
		return &l.Lack
	}
	return nil
}
