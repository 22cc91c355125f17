// Command testsummary runs the `go test -json` in its arguments, and ends with what was skipped because this machine
// lacks it. With CLUSTERSPEC_REQUIRE set, as by .ci/run, that is a failure.
package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) == 0 {
		return errors.New("usage: testsummary go test -json PACKAGES")
	}
	test := exec.Command(args[0], args[1:]...)
	summary := newSummary(os.Stdout)
	test.Stderr = os.Stderr
	events, err := test.StdoutPipe()
	if err != nil {
		return err
	}
	if err := test.Start(); err != nil {
		return err
	}
	if err := summary.read(events); err != nil {
		return fmt.Errorf("reading the output of go test: %w", err)
	}
	summary.print()
	if err := test.Wait(); err != nil {
		return fmt.Errorf("go test: %w", err)
	}
	if len(summary.missing) > 0 && os.Getenv("CLUSTERSPEC_REQUIRE") != "" {
		return errors.New("CLUSTERSPEC_REQUIRE is set, so nothing may be missing")
	}
	return nil
}
