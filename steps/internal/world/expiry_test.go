package world

import (
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// TestOnlyALateRequestIsExcused expects that a missing key is excused only if its time to live has passed.
func TestOnlyALateRequestIsExcused(t *testing.T) {
	ok, zero := wire.Value{Kind: wire.Simple, Text: "OK"}, wire.Value{Kind: wire.Integer, Text: "0"}
	for name, c := range map[string]struct {
		before  string
		after   time.Duration
		excused bool
	}{
		"too late":               {"SET k x PX 3000", 4 * time.Second, true},
		"too late, after a read": {"SET k x EX 3, GET k", 4 * time.Second, true},
		"in time":                {"SET k x PX 3000", 2 * time.Second, false},
		"no time to live":        {"SET k x", time.Hour, false},
		"overwritten":            {"SET k x PX 3000, MSET a 1 k 2", 4 * time.Second, false},
	} {
		e, began := expiries{}, time.Now()
		for request := range strings.SplitSeq(c.before, ",") {
			e.note(strings.Fields(request), ok, began)
		}
		persist := []string{"PERSIST", "k"}
		e.note(persist, zero, began.Add(c.after))
		if err := e.excuse(persist, zero, "integer 1", began.Add(c.after)); (err != nil) != c.excused {
			t.Errorf("%s: %v", name, err)
		}
		if err := e.excuse(persist, zero, "integer 1", began.Add(2*time.Hour)); (err != nil) != c.excused {
			t.Errorf("%s, asked again: %v", name, err)
		}
	}
}

func TestAnExpiredKeyExcusesNoMissingError(t *testing.T) {
	e, began := expiries{}, time.Now()
	e.note(strings.Fields("SET k x PX 20"), wire.Value{Kind: wire.Simple, Text: "OK"}, began)
	for _, want := range []string{`error "ASK 1 127.0.0.1:7000"`, `an error that begins with "TRYAGAIN"`} {
		none := wire.Value{Kind: wire.Integer, Text: "0"}
		if err := e.excuse([]string{"EXISTS", "k"}, none, want, began.Add(time.Second)); err != nil {
			t.Errorf("%s: %v", want, err)
		}
	}
}
