package cluster

import "testing"

func TestCrashesAreFoundInLogs(t *testing.T) {
	for log, want := range map[string]string{
		"ready\nno panic: all is well\n":                        "",
		"panic: first\nfatal error: second":                     "panic: first",
		"ready\nfatal error: last":                              "fatal error: last",
		"ready\n1:M === ASSERTION FAILED ===\nREDIS BUG REPORT": "1:M === ASSERTION FAILED ===",
	} {
		if got := CrashIn(log); got != want {
			t.Errorf("%q: got %q, want %q", log, got, want)
		}
	}
}
