package steps

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// cannotRun returns a verdict and the reason if a scenario cannot run on the target, otherwise "".
func (c *candidate) cannotRun(s *catalogue.Scenario, o *Options) (reports.Verdict, string) {
	if s.Since != "" && c.level != "" && catalogue.CompareVersions(c.level, s.Since) < 0 {
		return reports.Unsupported, fmt.Sprintf("it is like Redis %s, and this is asked for since %s", c.level, s.Since)
	}
	if absent, _ := c.profile.For(s.ID); absent != "" {
		return reports.Unsupported, absent
	}
	if command := c.waitsFor(s); command != "" && !c.isTooOld(s) {
		return o.lacking(), reports.NotThere(command, "it was answered by "+c.absent[command])
	}
	for _, need := range s.Needs {
		if reason := c.rulesOut(need); reason != "" {
			return reports.Unsupported, reason
		}
	}
	for _, need := range s.Needs {
		if reason := cmp.Or(c.missing[need], missingLibrary(need)); reason != "" {
			return o.lacking(), reason
		}
	}
	if needed := neededPermission(s); c.exists && needed > o.permission() {
		return o.lacking(), "the suite did not start this cluster, and the scenario would change it; " + needed.flag()
	}
	return "", ""
}

// isTooOld reports whether the target is a release from before an ability that the scenario needs.
func (c *candidate) isTooOld(s *catalogue.Scenario) bool {
	return c.level != "" && slices.ContainsFunc(s.Needs, func(need string) bool {
		return abilitySince[need] != "" && c.missing[need] != ""
	})
}

// rulesOut says why the chosen target can never have an ability, whatever is installed on the machine. --require does
// not turn this into a failure.
func (c *candidate) rulesOut(need string) string {
	atStart := slices.ContainsFunc(trials(), func(t trial) bool { return slices.Contains(t.abilities, need) })
	if need == "config-file" || abilitySince[need] != "" || atStart && c.exists {
		return c.missing[need]
	}
	return ""
}

// lacking returns the verdict for scenarios that need a missing ability.
func (o *Options) lacking() reports.Verdict {
	if o.Require {
		return reports.Fail
	}
	return reports.Unsupported
}

// lackOf classifies the reason why a scenario cannot run on a target.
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
			// nodes that the suite did not start cannot get its disks
			if reports.OfMachine(need) && !(c.exists && need == "full-disk") {
				of = reports.LackMachine
			}
			return &reports.Lack{Of: of, Name: need}
		}
	}
	if absent, _ := c.profile.For(s.ID); absent != "" ||
		s.Since != "" && c.level != "" && catalogue.CompareVersions(c.level, s.Since) < 0 {
		return &reports.Lack{Of: reports.LackVersion, Name: s.Since}
	}
	return &reports.Lack{Of: reports.LackLeave}
}

// lacking is an error with the lack that prevents a scenario.
type lacking struct {
	reports.Lack
	error
}

func (l *lacking) Unwrap() error { return l.error }

// lackIn returns the lack that made a scenario unsupported.
func lackIn(x *reports.Result, err error) *reports.Lack {
	if command := x.WaitsFor(); command != "" {
		return &reports.Lack{Of: reports.LackServer, Name: command}
	}
	if l := (*lacking)(nil); errors.As(err, &l) {
		return &l.Lack
	}
	return nil
}
