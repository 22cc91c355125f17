package steps

import (
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reports"
)

// TestStallsRepeatFailures expects that failures while the machine stalls are run again, and that a scenario that
// always fails still does in the end.
func TestStallsRepeatFailures(t *testing.T) {
	stalled := func() time.Duration { time.Sleep(time.Millisecond); return time.Second }
	o := Options{IDs: []string{"a/write", "a/moved"}, lateness: stalled}
	for _, r := range run(t, o, "down-at-first").Results {
		again := 0
		if r.Case == "a/moved/1" {
			again = 1
		}
		if r.Verdict != reports.Pass || r.Stalled != again || (r.StalledReason != "") != (again > 0) {
			t.Errorf("%s: %s after %d tries before (%q), want pass after %d", r.Case, r.Verdict, r.Stalled,
				r.StalledReason, again)
		}
	}
	always := run(t, Options{IDs: []string{"a/moved"}, lateness: stalled}, "down-for-others").Results[0]
	if always.Verdict != reports.Fail || always.Stalled != maxStallRetries || always.Failure == nil {
		t.Errorf("%s after %d tries before", always.Verdict, always.Stalled)
	}
}

// TestStallsExcuseNoWrongAnswer expects that no stall explains a malformed reply or a key that is gone.
func TestStallsExcuseNoWrongAnswer(t *testing.T) {
	stalled := func() time.Duration { time.Sleep(time.Millisecond); return time.Second }
	for lie, c := range map[string]struct {
		id    string
		class reports.Class
	}{
		"first-moved-without-port": {"a/moved", reports.ClassWrongReply},
		"forgets-values":           {"a/write", reports.ClassWrongData},
		"logs-a-crash":             {"a/write", reports.ClassCrash},
	} {
		r := run(t, Options{IDs: []string{c.id}, lateness: stalled}, lie).Results[0]
		if r.Verdict != reports.Fail || r.Stalled != 0 || r.Failure.Class != c.class {
			t.Errorf("%s: %s after %d tries before: %+v", lie, r.Verdict, r.Stalled, r.Failure)
		}
	}
}

// TestStallsRepeatForming expects the same if the cluster did not form while the machine stalled, which was before the
// scenario began.
func TestStallsRepeatForming(t *testing.T) {
	stalled := func() time.Duration { time.Sleep(time.Millisecond); return time.Second }
	o := Options{IDs: []string{"a/write"}, lateness: stalled, formLimit: time.Second}
	if r := run(t, o, "first-never-up").Results[0]; r.Verdict != reports.Pass || r.Stalled != 1 {
		t.Errorf("%s after %d tries before: %s", r.Verdict, r.Stalled, r.StalledReason)
	}
}

// TestSlowMachineCountsAsStall expects that lateness adds up, although no single timer is late enough.
func TestSlowMachineCountsAsStall(t *testing.T) {
	const limit = 60 * time.Millisecond
	for late, want := range map[time.Duration]bool{limit / 10: false, limit / 2: true} {
		s := stalls{limit: limit, lateness: func() time.Duration { return late }}
		for range 10 * slowMeasurements {
			s.measure()
		}
		if got := s.between(time.Time{}, time.Now()); got != want {
			t.Errorf("always %s late: stalled is %t", late, got)
		}
	}
}

// Ninety threads for each processor starve the nodes in containers, which counts as a stall; a few do no harm.
func TestQueueing(t *testing.T) {
	const processors = "cpu  9 9\ncpu0 4 4\ncpu1 5 5\nctxt 1\n"
	for stat, stalled := range map[string]bool{
		processors + "procs_running 180\n": true, processors + "procs_running 14\n": false, "": false,
	} {
		late := queueing(stat)
		s := stalls{limit: DefaultNodeTimeout / harmfulLateness, lateness: func() time.Duration { return late }}
		for range slowMeasurements {
			s.measure()
		}
		if s.between(time.Time{}, time.Now()) != stalled || (late > DefaultNodeTimeout/harmlessLateness) != stalled {
			t.Errorf("%q: threads wait for %v, and the machine has stalled: %v", stat, late, !stalled)
		}
	}
}
