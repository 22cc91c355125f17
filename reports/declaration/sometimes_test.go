package declaration

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reports"
)

// mixed is a report in which a/x/4 has passed once, and failed with each of these replies.
func mixed(replies ...string) *reports.Report {
	r := failing("a/x/4", "a value", replies[0])
	x := &r.Results[0]
	for _, reply := range replies {
		x.Unpassed = append(x.Unpassed, failing("a/x/4", "a value", reply).Results[0])
	}
	x.Verdict, x.Runs, x.Passed = flaky, len(replies)+1, 1
	return r
}

func passing() *reports.Report { return run(map[string]reports.Verdict{"a/x/4": pass}) }

func TestScenarioThatFailsSometimes(t *testing.T) {
	text := updated(t, "", mixed("null", "null"))
	alsoBroken := mixed("null", "null")
	alsoBroken.Results[0].Unpassed[1].Verdict = broken
	for name, c := range map[string]struct {
		report *reports.Report
		want   reports.Verdict
		exit   int
	}{
		"passes":                    {passing(), pass, reports.ExitExpected},
		"fails":                     {failing("a/x/4", "a value", "null"), deviates, reports.ExitExpected},
		"does both":                 {mixed("null"), deviates, reports.ExitExpected},
		"fails in another way":      {failing("a/x/4", "a value", `error "WRONG"`), fail, reports.ExitUnexpected},
		"fails in another way once": {mixed("null", `error "WRONG"`), flaky, reports.ExitUnexpected},
		"breaks the harness once":   {alsoBroken, flaky, reports.ExitInconclusive},
	} {
		parsed(t, text).Apply(c.report, suite(), today)
		if got := c.report.Results[0].Verdict; got != c.want || c.report.Exit() != c.exit {
			t.Errorf("%s: %s, exit code %d, under\n%s", name, got, c.report.Exit(), text)
		}
	}
}

func TestUpdateOfScenarioThatFailsSometimes(t *testing.T) {
	const always = "deviations:\n- id: a/x/4\n  reason: r\n  expected: 'a value'\n  got: 'null'\n"
	const sometimes = always + "  sometimes: true\n"
	for name, c := range map[string]struct {
		text   string
		report *reports.Report
		want   string
	}{
		"is marked":            {always, mixed("null"), sometimes},
		"stays when it passes": {sometimes, passing(), sometimes},
		"keeps what is common": {sometimes, failing("a/x/4", "a value", "integer 0"),
			strings.Replace(sometimes, "  got: 'null'\n", "", 1)},
	} {
		if got := updated(t, c.text, c.report); got != c.want {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, c.want)
		}
	}
}

func TestSometimesIsRefused(t *testing.T) {
	for keys, why := range map[string]string{
		"sometimes: true": "any result", "got: x, sometimes: often": "true or false",
	} {
		_, err := Parse("known.yaml", []byte("deviations:\n- {id: a/x/4, reason: r, "+keys+"}"))
		if err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("%s: %v", keys, err)
		}
	}
}
