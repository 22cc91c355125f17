package result

import "fmt"

// The exit codes of `clusterspec run`. `clusterspec bench gate` uses some of them.
const (
	ExitExpected     = 0
	ExitUnexpected   = 1
	ExitInconclusive = 2
	ExitHarness      = 3
	ExitUsage        = 4
	ExitNothing      = 5
)

// ExitMeanings returns what each exit code of `clusterspec run` means.
func ExitMeanings() []string {
	return []string{
		ExitExpected:     "all results are as expected",
		ExitUnexpected:   "an undeclared failure or missing command, a stale declaration, or a required target is absent",
		ExitInconclusive: "no failure, but inconclusive, flaky or not-run results, or hardly anything ran on a named target",
		ExitHarness:      "no failure, but the harness failed, or a named target could not be tested",
		ExitUsage:        "wrong command line",
		ExitNothing:      "nothing ran: the selection was empty, or no target could run any of it",
	}
}

// ExitError is the exit code of a command that has already printed everything.
type ExitError struct{ Code int }

func (e *ExitError) Error() string { return fmt.Sprintf("exit code %d", e.Code) }
