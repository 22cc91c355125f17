package declaration

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reports"
)

// failing is a report in which one scenario fails in the step "Then s".
func failing(id, expected, got string) *reports.Report {
	r := run(map[string]reports.Verdict{id: fail})
	r.Results[0].Failure = &reports.Failure{Step: "Then s", Expected: []string{expected}, Got: got}
	return r
}

// TestPinsHold writes an entry for the first failure, and applies it to the second.
func TestPinsHold(t *testing.T) {
	const moved, movedLater = `error "MOVED 866 127.0.0.1:7001"`, `error "MOVED 866 127.0.0.1:31002"`
	for _, c := range []struct {
		expected, got, expectedLater, gotLater string
		same                                   bool
	}{
		{"a write", "no set key:1:{}, but TRYAGAIN", "a write", "no set {key:22}:tagged, but TRYAGAIN", true},
		{moved, `error "ASK 866 127.0.0.1:7001"`, movedLater, `error "ASK 866 127.0.0.1:31002"`, true},
		{moved, `error "ASK 866 127.0.0.1:7001"`, movedLater, `error "WRONG 866 127.0.0.1:31002"`, false},
		{moved, `error "ASK 866 127.0.0.1:7001"`, movedLater, `error "ASK 867 127.0.0.1:31002"`, false},
		{moved, `error "ASK 866 127.0.0.1:7001"`, movedLater, `error "ASK 866 127.0.0.1:31003"`, false},
		{moved, `error "MOVED 866 127.0.0.1:7001."`, moved, "null bulk", false},
		{"x", "B and C1 lack 1 key after 980ms", "x", "C, A and B lack 17 keys after 1m2.5s", true},
		{"x", "no " + strings.Repeat("a1", 20), "x", "no " + strings.Repeat("77", 20), true},
		{"x", "node A: EOF", "x", "node B: read tcp 127.0.0.1:1->127.0.0.1:2: read: connection reset by peer", true},
		{"x", "node A: EOF", "x", "node A: context deadline exceeded", false},
		{"x", "it's not in /tmp/a-xq/nodes.conf", "x", "it's not in /var/tmp/b-zz/nodes.conf", true},
		{"x", `bulk "a myself\nb\n"`, "x", `bulk "b\na myself\n"`, true},
		{"x", `array [bulk "a", integer 1]`, "x", `array [integer 2, bulk "null", bulk "a"]`, true},
		{"x", `array [error "MOVED bulk"]`, "x", `array [error "WRONG bulk"]`, false},
		{"x", "integer 37", "x", "integer 41", true},
		{"x", "integer 37", "x", "integer -2", false},
		{"x", "bulk \"\xff\u0090\"", "x", "bulk \"\xff\u0090\"", true},
		{"x", "null", "y", "null", false},
		{`bulk "a"`, "null", `bulk "a" or "b"`, "null", true},
		{`bulk "a"`, "null", `bulk "a" or "b"`, `bulk "c"`, false},
	} {
		text := updated(t, "", failing("a/x/4", c.expected, c.got))
		later := failing("a/x/4", c.expectedLater, c.gotLater)
		parsed(t, text).Apply(later, suite(), today)
		if x := later.Results[0]; (x.Verdict == deviates) != c.same {
			t.Errorf("%s is %s (%s) under\n%s", c.gotLater, x.Verdict, x.Declared.Stale, text)
		}
	}
}

func TestUpdateRenewsAPin(t *testing.T) {
	const head, tail = "deviations:\n- id: a/x/4\n", "  reason: mine # kept\n- id: a/x/1\n  reason: r\n"
	got := updated(t, head+"  got: >\n    the old\n    way\n"+tail, failing("a/x/4", "a value", "null"))
	if want := head + "  got: 'null'\n" + tail; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestAreaDoesNotHideAPin(t *testing.T) {
	r := failing("b/y/1", "a value", "null")
	parsed(t, "deviations:\n- {id: b/y/1, reason: r, got: other}\nunsupported:\n- {area: b, reason: r}").
		Apply(r, suite(), today)
	if x := r.Results[0]; x.Verdict != fail {
		t.Errorf("it is %s", x.Verdict)
	}
}

// TestCommandExcusesOnlyItsRefusal has failures of a scenario that is tagged with a declared command.
func TestCommandExcusesOnlyItsRefusal(t *testing.T) {
	f := parsed(t, "unsupported:\n- {command: cluster-links, reason: r}")
	for exchange, want := range map[reports.Exchange]reports.Verdict{
		{Request: `"CLUSTER LINKS"`, Reply: `error "ERR disabled"`}: unsupported,
		{Request: `"CLUSTER LINKS"`, Reply: "array []"}:             fail,
		{Request: `"GET a"`, Reply: `error "WRONG 1"`}:              fail,
	} {
		r := failing("a/x/4", "a value", exchange.Reply)
		x := &r.Results[0]
		x.Failure.Exchanges = []reports.Exchange{exchange}
		f.Judge(x, reports.Case{Tags: []string{"@cmd:cluster-links"}}, r.Targets[0], today)
		if x.Verdict != want {
			t.Errorf("%+v: %s, want %s", exchange, x.Verdict, want)
		}
	}
}
