package control_test

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reference/control"
)

// TestMisspeltCommandLines expects each to be refused before anything starts, with the exit code for a wrong command
// line and a suggestion.
func TestMisspeltCommandLines(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	ours := forward(t, func() string { return "" }) // where a command line accepted by mistake connects
	for line, want := range map[string]string{
		"control":                                           "--cluster 127.0.0.1:7100",
		"control 127.0.0.1:7100":                            "control --cluster 127.0.0.1:7100",
		"control --cluster 7100":                            "did you mean --cluster 127.0.0.1:7100?",
		"control --cluster 127.0.0.1":                       "did you mean --cluster 127.0.0.1:7100?",
		"control --cluster localhost:redis":                 "--cluster localhost:redis is not an address",
		"control --cluster OURS --listen 7070":              "did you mean --listen 127.0.0.1:7070?",
		"control --cluster OURS --id one":                   "must be a positive number",
		"control --cluster OURS --defect nonsense":          "keys-left-behind",
		"control --cluster OURS --token-file absent":        "absent",
		"control --cluster OURS --form 1":                   "not enough",
		"control --cluster OURS --raft OURS":                "--raft needs --peers",
		"control --cluster OURS --raft OURS --peers 2=OURS": "does not name this controller",
		"control --cluster OURS --raft OURS --peers OURS":   "ID=HOST:PORT",
		"ctl nods":                            `unknown command "nods"`,
		"ctl move 0-10":                       "--to is missing",
		"ctl move 0-10 127.0.0.1:7101":        "ctl move 0-10 --to 127.0.0.1:7101",
		"ctl move 16384 --to 127.0.0.1:7101":  "no slot 16384",
		"ctl rebalance --by colour":           "slots, keys, memory, load",
		"ctl nodes --token-file absent":       "absent",
		"ctl replicate OURS":                  "--of is missing",
		"ctl assign 5":                        "--to is missing",
		"ctl add 7100":                        "is not an address",
		"ctl failover OURS --mode gently":     "planned, force, takeover",
		"ctl nodes --cluster OURS":            "cannot be used with --cluster",
		"ctl pause":                           "accepts 1 arg(s)",
		"ctl nodes --address localhost:x":     "is not an address",
		"ctl nodes --address ftp://OURS":      "is not an address",
		"control --cluster OURS --zones db1=": "write HOST=ZONE",
		"control --cluster OURS --raft OURS --peers one=OURS,1=OURS": "must be a positive number",
	} {
		understood := false
		root := &cobra.Command{Use: "clusterspec", SilenceUsage: true, SilenceErrors: true,
			PersistentPreRun: func(*cobra.Command, []string) { understood = true }}
		root.AddCommand(control.Command("test"), control.Ctl())
		args := strings.Fields(strings.ReplaceAll(line, "OURS", ours))
		if args[0] == "ctl" && !strings.Contains(line, "--address") {
			args = append(args, "--address", ours)
		} else if args[0] == "control" && !strings.Contains(line, "--listen") {
			args = append(args, "--listen", "127.0.0.1:0")
		}
		root.SetArgs(args)
		if err := root.Execute(); err == nil || !strings.Contains(err.Error(), want) || understood {
			t.Errorf("clusterspec %s: %v (taken for a good command line: %v), instead of %q", line, err, understood,
				want)
		}
	}
}
