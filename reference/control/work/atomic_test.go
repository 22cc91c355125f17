package work

import (
	"strings"
	"testing"
)

func TestOutcomeIgnoresNewFields(t *testing.T) {
	for _, d := range atomicFamilies {
		state, reason := d.outcome("[id 1 state failed progress 40" + d.reason + "bad state here retries 0]")
		if state != "failed" || !strings.HasPrefix(reason, "bad state here") {
			t.Errorf("%v: state %q, reason %q", d.list, state, reason)
		}
	}
}
