package main

import (
	"slices"
	"testing"

	"github.com/clusterspec/clusterspec/bench"
	"github.com/clusterspec/clusterspec/bench/figures"
	"github.com/clusterspec/clusterspec/bench/serving"
)

// Every flag has a translation that `clusterspec bench` accepts.
func TestTranslate(t *testing.T) {
	for want, args := range map[string][]string{
		"bench --goals --duration 12s --figure-duration 3s --seed 1 --keys 100000 " +
			"--target 'redis standalone=exec:redis-server {options} --cluster-enabled no' " +
			"--target 'redis cluster-enabled=exec:redis-server {options}' --target reference --no-report": nil,
		"bench --goals --duration 20s --figure-duration 5s --seed 7 --keys 9 " +
			"--target 'redis standalone=exec:./r {options} --cluster-enabled no' " +
			"--target 'redis cluster-enabled=exec:./r {options}' --target 'reference=exec:./new node {options}' " +
			"--target 'other build=exec:./old node {options}' " +
			"--only '^(command/incr-p16|footprint|get-p16)$' --out dir": {
			"-program", "./new", "--redis", "./r", "--other=./old", "--duration", "20s", "--seed", "7", "--keys", "9",
			"--only", "^GET P=16$|memory|command INCR P=16$", "--out", "dir"},
	} {
		if got := quoted(accepted(t, args...)); got != want {
			t.Errorf("%q:\n got %s\nwant %s", args, got, want)
		}
	}
	accepted(t, "--duration", "1s", "--other", "./old")
	for _, only := range []string{"(", "no such row"} {
		if got, err := translate([]string{"--only", only}); err == nil {
			t.Errorf("--only %q becomes %q", only, got)
		}
	}
}

// accepted translates arguments and checks them as `clusterspec bench` does before it starts.
func accepted(t *testing.T, args ...string) []string {
	t.Helper()
	translated, err := translate(args)
	if err != nil {
		t.Fatal(err)
	}
	cmd := bench.Command("test", bench.Reference{})
	if err := cmd.ParseFlags(translated[1:]); err != nil {
		t.Fatal(err)
	}
	if err := cmd.ValidateArgs(cmd.Flags().Args()); err != nil {
		t.Errorf("%q: %v", translated, err)
	}
	return translated
}

func TestRowsExist(t *testing.T) {
	known := slices.Concat(serving.DefaultOptions().IDs(), figures.Groups(), figures.MoreGroups())
	for name, row := range rowNames() {
		if !slices.Contains(known, name) {
			t.Errorf("row %q: there is no series or group %s", row, name)
		}
	}
}
