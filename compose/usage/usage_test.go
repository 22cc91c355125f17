package usage

import (
	"errors"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// commandLine is a small command tree with everything that Suggest looks at.
func commandLine(failure error) *cobra.Command {
	root := &cobra.Command{Use: "clusterspec", SilenceErrors: true, SilenceUsage: true}
	run := &cobra.Command{Use: "run", Args: cobra.NoArgs, RunE: func(*cobra.Command, []string) error { return failure }}
	for _, name := range []string{"target", "tags", "id", "seed"} {
		run.Flags().String(name, "", "")
	}
	start := &cobra.Command{Use: "start", Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error { return failure }}
	start.Flags().Int("port", 0, "")
	cluster := &cobra.Command{Use: "cluster", Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error { return failure }}
	cluster.AddCommand(start)
	root.AddCommand(run, cluster,
		&cobra.Command{Use: "explain ID|last", Args: cobra.ExactArgs(1),
			RunE: func(*cobra.Command, []string) error { return failure }})
	return root
}

func TestSuggest(t *testing.T) {
	for line, want := range map[string]string{
		"tun":                       "\trun\n",
		"run --tagret reference":    "Did you mean: clusterspec run --target",
		"run --sede=1":              "Did you mean: clusterspec run --seed",
		"run --nonsense":            "`clusterspec run --help` shows the usage",
		"run redis-server":          "Did you mean: clusterspec run --target redis-server",
		"run ./my-server":           "Did you mean: clusterspec run --target exec:./my-server",
		"run --seed 1 redis:7.4":    "Did you mean: clusterspec run --target docker:redis:7.4",
		"run 127.0.0.1:7000":        "Did you mean: clusterspec run --target addr:127.0.0.1:7000",
		"run redirection/moved/3":   "Did you mean: clusterspec run --id redirection/moved/3",
		"run @area:migration":       "Did you mean: clusterspec run --tags @area:migration",
		"run tags":                  "Did you mean: clusterspec run --tags",
		"run qqqqqqqq":              "`clusterspec run --help` shows the usage",
		"cluster strat":             "Did you mean: clusterspec cluster start",
		"cluster start 7100":        "Did you mean: clusterspec cluster start --port 7100",
		"cluster start --prot 7100": "Did you mean: clusterspec cluster start --port",
		"cluster start --port x":    "invalid argument",
		"explain":                   "received 0: clusterspec explain ID|last",
		"run":                       "the run itself failed",
	} {
		args := strings.Fields(line)
		root := commandLine(errors.New("the run itself failed"))
		root.SetArgs(args)
		err := Suggest(root, args, root.Execute())
		if err == nil || !strings.Contains(err.Error()+"\n", want) {
			t.Errorf("clusterspec %s: %v\nwant %q", line, err, want)
		}
	}
	if err := Suggest(commandLine(nil), nil, nil); err != nil {
		t.Error(err)
	}
}
