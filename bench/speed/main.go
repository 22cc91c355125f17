// Command speed translates its flags to those of `clusterspec bench --goals` and runs that from this checkout. It
// exists for scripts and for `make speed ARGS=...`; docs/speed.md lists the equivalent flags.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/bench/duet"
	"github.com/clusterspec/clusterspec/bench/stats"
)

func main() {
	if err := run(); err != nil {
		if exit := new(exec.ExitError); !errors.As(err, &exit) { // otherwise clusterspec has printed the error
			fmt.Fprintln(os.Stderr, "speed:", err)
		}
		os.Exit(1)
	}
}

func run() error {
	args, err := translate(os.Args[1:])
	if err != nil {
		return err
	}
	fmt.Fprintln(os.Stderr, "clusterspec", quoted(args))
	signal.Notify(make(chan os.Signal, 1), os.Interrupt) // Ctrl-C also reaches the benchmark: wait for its results
	cmd := exec.Command("go", append([]string{"run", "github.com/clusterspec/clusterspec"}, args...)...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	return cmd.Run()
}

// translate returns the arguments for clusterspec.
func translate(args []string) ([]string, error) {
	flags := flag.NewFlagSet("speed", flag.ExitOnError)
	program := flags.String("program", "", "clusterspec program to measure (default: built from this source)")
	redis := flags.String("redis", "redis-server", "redis-server to compare with")
	other := flags.String("other", "", "another clusterspec program to measure as well")
	only := flags.String("only", "", "measure only rows that match this regular expression")
	duration := flags.Duration("duration", 12*time.Second, "measuring time of each row, shared by all servers")
	seed := flags.Uint64("seed", 1, "seed for keys, order of slices, and confidence intervals")
	keys := flags.Int("keys", 100_000, "number of keys for GET and SET")
	out := flags.String("out", "", "folder for the result (default: none)")
	_ = flags.Parse(args) // exits on an error

	targets := []string{"redis standalone=exec:" + *redis + " {options} --cluster-enabled no",
		"redis cluster-enabled=exec:" + *redis + " {options}", "reference"}
	if *program != "" {
		targets[2] = "reference=exec:" + *program + " node {options}"
	}
	if *other != "" {
		targets = append(targets, "other build=exec:"+*other+" node {options}")
	}
	shortest := duet.TimeFor(stats.BootstrapPairs, len(targets)+1) // clusterspec bench refuses less
	bench := []string{"bench", "--goals", "--duration", max(*duration, shortest).String(),
		"--figure-duration", max(*duration/4, time.Second).String(), "--seed", fmt.Sprint(*seed),
		"--keys", fmt.Sprint(*keys)}
	for _, target := range targets {
		bench = append(bench, "--target", target)
	}
	if *only != "" {
		pattern, err := translateOnly(*only)
		if err != nil {
			return nil, fmt.Errorf("--only: %w", err)
		}
		bench = append(bench, "--only", pattern)
	}
	if *out == "" {
		return append(bench, "--no-report"), nil
	}
	return append(bench, "--out", *out), nil
}

// quoted formats arguments for a shell.
func quoted(args []string) string {
	words := make([]string, len(args))
	for i, arg := range args {
		words[i] = arg
		if strings.ContainsAny(arg, " '$|(") {
			words[i] = "'" + strings.ReplaceAll(arg, "'", `'\''`) + "'"
		}
	}
	return strings.Join(words, " ")
}
