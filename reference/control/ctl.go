package control

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reference/control/server"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// Ctl is `clusterspec ctl`, the API on the command line.
func Ctl() *cobra.Command { return CtlWith(nil) }

// CtlWith is Ctl with flags for connecting to the nodes, which --cluster uses.
func CtlWith(connect Connect) *cobra.Command { return Check(nil).Ctl(connect) }

// Ctl is CtlWith with this check for the controller that --cluster starts.
func (check Check) Ctl(connect Connect) *cobra.Command {
	c := &client{http: &http.Client{Timeout: 30 * time.Second}, own: ownController{login: options{check: check}}}
	cmd := &cobra.Command{
		Use:   "ctl",
		Short: "Use a controller: show the cluster, move slots, change nodes, follow operations",
		Example: `  clusterspec ctl nodes
  clusterspec ctl move 0-1000 --to 127.0.0.1:7101
  clusterspec ctl operations --watch
  clusterspec ctl rebalance --cluster 127.0.0.1:7100`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error {
			c.out = cmd.OutOrStdout()
			if c.json {
				c.out = io.Discard
			}
			read := c.readToken
			if len(c.own.seeds) > 0 {
				read = func() error { return c.own.read(cmd) }
			}
			if err := read(); err != nil {
				return err // before cobra considers the command line valid
			}
			for parent := cmd.Parent(); parent != nil; parent = parent.Parent() {
				if parent.PersistentPreRun != nil {
					parent.PersistentPreRun(cmd, nil)
				}
			}
			return nil
		},
	}
	cmd.PersistentFlags().StringVar(&c.address, "address", "http://"+defaultListen, "address of a controller")
	cmd.PersistentFlags().StringVar(&c.tokenFile, "token-file", "",
		"the controller's file with tokens (default: $CLUSTERSPEC_TOKEN)")
	cmd.PersistentFlags().StringVar(&c.cacert, "cacert", "",
		"file with the certificate authority of the controllers; turns on TLS")
	cmd.PersistentFlags().StringVar(&c.cert, "cert", "", "file with a client certificate, instead of a token")
	cmd.PersistentFlags().StringVar(&c.key, "key", "", "file with the private key for --cert")
	cmd.PersistentFlags().BoolVar(&c.json, "json", false, "print one JSON document at the end instead of text")
	c.own.addFlags(cmd.PersistentFlags(), connect)
	cmd.AddCommand(c.infoCommand(), c.nodesCommand(), c.moveCommand(), c.rebalanceCommand(), c.drainCommand(),
		c.assignCommand(), c.addCommand(), c.replicateCommand(), c.removeCommand(), c.failoverCommand(),
		c.restartCommand(), c.operationsCommand())
	for _, ask := range []struct{ verb, short string }{
		{"pause", "Pause an operation once its open slots have moved"},
		{"resume", "Continue a paused or failed operation"},
		{"cancel", "Cancel an operation once its open slots have moved"},
		{"rollback", "Move the slots of an operation back to their old owners"},
	} {
		asking := c.command(ask.verb+" OPERATION", ask.short, func(ctx context.Context, args []string) error {
			return c.start(ctx, http.MethodPost, "/operations/"+url.PathEscape(args[0])+"/"+ask.verb, nil, false)
		})
		if ask.verb == "resume" || ask.verb == "rollback" {
			c.accepting(asking)
		}
		cmd.AddCommand(asking)
	}
	return cmd
}

// starting adds the flags of a command that starts an operation.
func (c *client) starting(cmd *cobra.Command) *cobra.Command {
	c.accepting(cmd)
	cmd.Flags().BoolVar(&c.dryRun, "dry-run", false, "only show what would be done, and its risks")
	cmd.Flags().BoolVar(&c.follow, "watch", true, "show the progress until the operation ends")
	return cmd
}

// command makes a subcommand that takes one argument for each word in capitals of its use line.
func (c *client) command(use, short string, run func(ctx context.Context, args []string) error) *cobra.Command {
	words := strings.Fields(use)
	return &cobra.Command{
		Use: use, Short: short, Args: cobra.ExactArgs(len(words) - 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			do := func(ctx context.Context) error { return run(ctx, args) }
			if len(c.own.seeds) > 0 {
				return c.conclude(cmd.OutOrStdout(), c.withOwnController(cmd.Context(), do))
			}
			return c.conclude(cmd.OutOrStdout(), do(cmd.Context()))
		},
	}
}

func (c *client) moveCommand() *cobra.Command {
	migration, to := server.Migration{}, ""
	cmd := c.command("move SLOTS", "Move slots with their keys, such as 0-1000,1200",
		func(ctx context.Context, args []string) error {
			migration.Moves = []server.Move{{Slots: args[0], To: to}}
			return c.start(ctx, http.MethodPost, "/cluster/migration/start", migration, c.follow)
		})
	takeSlots(cmd, &to)
	cmd.Flags().IntVar(&migration.KeysPerSecond, "keys-per-second", 0, "maximum number of keys per second; 0: no limit")
	cmd.Flags().BoolVar(&migration.Hold, "hold", false,
		"keep slots open after their last key has moved, until POST /cluster/migration/complete")
	return c.starting(cmd)
}

func (c *client) assignCommand() *cobra.Command {
	assignment := server.Assignment{}
	cmd := c.command("assign SLOTS", "Give slots that have no owner to a primary",
		func(ctx context.Context, args []string) error {
			assignment.Slots = args[0]
			return c.start(ctx, http.MethodPost, "/cluster/slots/assign", assignment, c.follow)
		})
	takeSlots(cmd, &assignment.To)
	return c.starting(cmd)
}

// takeSlots makes a command take SLOTS --to NODE.
func takeSlots(cmd *cobra.Command, to *string) {
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if len(args) == 2 && *to == "" && (isAddress(args[1]) || len(args[1]) == 40) {
			return fmt.Errorf("%s does not take %q\nDid you mean: %s %s --to %s", cmd.CommandPath(), args[1],
				cmd.CommandPath(), args[0], args[1])
		}
		if err := cobra.ExactArgs(1)(cmd, args); err != nil {
			return err
		}
		if *to == "" {
			return errors.New(
				"--to is missing: the id or address of the primary that gets the slots, as in --to 127.0.0.1:7101")
		}
		_, err := topology.ParseSlots(args[0])
		return err
	}
	cmd.Flags().StringVar(to, "to", "", "id or address of the new owner")
}

// start sends a request that returns an operation, and watches that if watch is set.
func (c *client) start(ctx context.Context, method, path string, body any, watch bool) error {
	if c.dryRun {
		if err := c.knowsDryRuns(ctx); err != nil {
			return err
		}
	}
	var op server.Operation
	path = withQuery(path, map[string]bool{"force": c.force, "dry_run": c.dryRun})
	if len(c.dropKeysOf) > 0 {
		path = withParameter(path, "drop_keys_of", strings.Join(c.dropKeysOf, ","))
	}
	if err := c.call(ctx, method, path, body, &op); err != nil {
		return err
	}
	if c.dryRun {
		return c.showDryRun(ctx, op)
	}
	if !watch {
		c.show(op)
		return nil
	}
	op, err := c.watch(ctx, op)
	if err != nil {
		return err
	}
	if op.State == "paused" { // a script must not go on as if it were done
		return outcome{fmt.Errorf("operation %s was paused: continue it with clusterspec ctl resume %[1]s", op.ID)}
	}
	return failure(op)
}

// knowsDryRuns returns an error if the controller is so old that it would carry out a dry run.
func (c *client) knowsDryRuns(ctx context.Context) error {
	var api json.RawMessage
	if err := c.fetch(ctx, http.MethodGet, "/openapi.json", nil, &api); err != nil {
		return err
	}
	if !bytes.Contains(api, []byte(`"dry_run"`)) {
		return fmt.Errorf("the controller at %s is too old for --dry-run", c.address)
	}
	return nil
}

// withQuery adds the parameters that are set to a path.
func withQuery(path string, parameters map[string]bool) string {
	for _, name := range slices.Sorted(maps.Keys(parameters)) {
		if parameters[name] {
			path = withParameter(path, name, "true")
		}
	}
	return path
}

func withParameter(path, name, value string) string {
	separator := "?"
	if strings.Contains(path, "?") {
		separator = "&"
	}
	return path + separator + name + "=" + url.QueryEscape(value)
}

func (c *client) rebalanceCommand() *cobra.Command {
	wish := server.Wish{}
	cmd := c.command("rebalance", "Balance the primaries with the fewest moves",
		func(ctx context.Context, _ []string) error {
			return c.plan(ctx, wish)
		})
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if ways := []string{"slots", "keys", "memory", "load"}; !slices.Contains(ways, wish.Balance) {
			return fmt.Errorf("--by %s: must be one of %s", wish.Balance, strings.Join(ways, ", "))
		}
		return cobra.NoArgs(cmd, args)
	}
	cmd.Flags().StringVar(&wish.Balance, "by", "slots", "what to balance: slots, keys, memory or load")
	return c.starting(cmd)
}

func (c *client) drainCommand() *cobra.Command {
	cmd := c.command("drain NODE", "Move the slots of a node to the others",
		func(ctx context.Context, args []string) error {
			return c.plan(ctx, server.Wish{Drain: args[0]})
		})
	return c.starting(cmd)
}

// plan makes a plan, prints it, and carries it out unless this is a dry run.
func (c *client) plan(ctx context.Context, wish server.Wish) error {
	var plan server.Plan
	if err := c.call(ctx, http.MethodPost, "/cluster/plans", wish, &plan); err != nil {
		return err
	}
	for _, move := range plan.Moves {
		fmt.Fprintf(c.out, "%s to %s: slots %s\n", move.From, move.To, move.Slots)
	}
	if plan.Slots == 0 {
		fmt.Fprintln(c.out, "nothing to move: the slots are already distributed this way")
	}
	if c.dryRun && plan.Slots > 0 && c.knowsDryRuns(ctx) == nil { // a plan has no warnings
		var op server.Operation
		if c.fetch(ctx, http.MethodPost, "/cluster/plans/"+plan.ID+"/apply?dry_run=true", nil, &op) == nil {
			c.showWarnings(op)
		}
	}
	if c.dryRun || plan.Slots == 0 {
		return c.showRisks(ctx, server.Operation{Risks: plan.Risks})
	}
	return c.start(ctx, http.MethodPost, "/cluster/plans/"+plan.ID+"/apply", nil, c.follow)
}
