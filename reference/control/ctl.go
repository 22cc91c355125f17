package control

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reference/control/server"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// Ctl is `clusterspec ctl`, the API on the command line.
func Ctl() *cobra.Command { return CtlWith(nil) }

// CtlWith is Ctl with flags for connecting to the nodes, which --cluster uses.
func CtlWith(connect Connect) *cobra.Command {
	c := &client{http: &http.Client{Timeout: 30 * time.Second}}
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
	cmd.PersistentFlags().BoolVar(&c.json, "json", false, "print the JSON reply")
	c.own.addFlags(cmd.PersistentFlags(), connect)
	cmd.AddCommand(c.infoCommand(), c.nodesCommand(), c.moveCommand(), c.rebalanceCommand(), c.drainCommand(),
		c.addCommand(), c.removeCommand(), c.failoverCommand(), c.restartCommand(), c.operationsCommand())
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
			asking.Flags().BoolVar(&c.force, "force", false, forceUsage)
		}
		cmd.AddCommand(asking)
	}
	return cmd
}

const forceUsage = "go on in spite of the risks that the controller finds"

// starting adds the flags of a command that starts an operation.
func (c *client) starting(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().BoolVar(&c.force, "force", false, forceUsage)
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
			if len(c.own.seeds) > 0 {
				return c.withOwnController(cmd.Context(), func(ctx context.Context) error { return run(ctx, args) })
			}
			return run(cmd.Context(), args)
		},
	}
}

func (c *client) infoCommand() *cobra.Command {
	return c.command("info", "Show the state of the cluster", func(ctx context.Context, _ []string) error {
		var info server.Info
		if err := c.call(ctx, http.MethodGet, "/cluster/info", nil, &info); err != nil || c.json {
			return err
		}
		fmt.Fprintf(c.out, "state %s: %d primaries, %d replicas, %d slots assigned, %d open, %d keys\n", info.State,
			info.Primaries, info.Replicas, info.SlotsAssigned, info.SlotsOpen, info.Keys)
		for _, disagreement := range info.Disagreements {
			fmt.Fprintln(c.out, disagreement)
		}
		if info.Nodes == 0 {
			return errNoNode
		}
		return nil
	})
}

// errNoNode is returned when a controller has not reached any node of its cluster.
var errNoNode = errors.New("the controller cannot reach any node of its cluster")

func (c *client) nodesCommand() *cobra.Command {
	return c.command("nodes", "Show all nodes", func(ctx context.Context, _ []string) error {
		var nodes []server.Node
		if err := c.call(ctx, http.MethodGet, "/cluster/nodes", nil, &nodes); err != nil || c.json {
			return err
		}
		if len(nodes) == 0 {
			return errNoNode
		}
		table := tabwriter.NewWriter(c.out, 0, 0, 2, ' ', 0)
		fmt.Fprintln(table, "ADDRESS\tROLE\tSTATE\tSLOTS\tKEYS\tMEMORY\tOPS/S\tLAG\tID")
		for _, node := range nodes {
			fmt.Fprintf(table, "%s\t%s\t%s\t%d\t%d\t%.1f MB\t%d\t%s\t%s\n", node.Address, node.Role, stateOf(node),
				node.SlotCount, node.Keys, float64(node.Memory)/(1<<20), node.Commands, lagOf(node), node.ID)
		}
		return table.Flush()
	})
}

// stateOf is the state of a node as others see it or, if that is ok, as it reports it.
func stateOf(node server.Node) string {
	if node.State == "ok" && node.ClusterState != "" {
		return printable(node.ClusterState)
	}
	return node.State
}

func lagOf(node server.Node) string {
	switch {
	case node.Lag == nil:
		return "-"
	case node.LinkUp != nil && !*node.LinkUp:
		return "no link"
	}
	return fmt.Sprintf("%d B", *node.Lag)
}

func (c *client) moveCommand() *cobra.Command {
	migration, to := server.Migration{}, ""
	cmd := c.command("move SLOTS", "Move slots with their keys, such as 0-1000,1200",
		func(ctx context.Context, args []string) error {
			migration.Moves = []server.Move{{Slots: args[0], To: to}}
			return c.start(ctx, http.MethodPost, "/cluster/migration/start", migration, c.follow)
		})
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if len(args) == 2 && to == "" && (isAddress(args[1]) || len(args[1]) == 40) {
			return fmt.Errorf("%s does not take %q\nDid you mean: %s %s --to %s", cmd.CommandPath(), args[1],
				cmd.CommandPath(), args[0], args[1])
		}
		if err := cobra.ExactArgs(1)(cmd, args); err != nil {
			return err
		}
		if to == "" {
			return errors.New(
				"--to is missing: the id or address of the primary that gets the slots, as in --to 127.0.0.1:7101")
		}
		_, err := topology.ParseSlots(args[0])
		return err
	}
	cmd.Flags().StringVar(&to, "to", "", "id or address of the new owner")
	cmd.Flags().IntVar(&migration.KeysPerSecond, "keys-per-second", 0, "maximum number of keys per second; 0: no limit")
	cmd.Flags().BoolVar(&migration.Hold, "hold", false,
		"keep slots open after their last key has moved, until POST /cluster/migration/complete")
	return c.starting(cmd)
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
	if err := c.call(ctx, method, path, body, &op); err != nil || c.json {
		return err
	}
	if watch && !c.dryRun {
		return c.watch(ctx, op.ID)
	}
	c.show(op)
	return nil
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
		if separator := "?"; parameters[name] {
			if strings.Contains(path, "?") {
				separator = "&"
			}
			path += separator + name + "=true"
		}
	}
	return path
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
	if err := c.call(ctx, http.MethodPost, "/cluster/plans", wish, &plan); err != nil || c.json {
		return err
	}
	for _, move := range plan.Moves {
		fmt.Fprintf(c.out, "%s to %s: slots %s\n", move.From, move.To, move.Slots)
	}
	if plan.Slots == 0 {
		fmt.Fprintln(c.out, "nothing to move: the slots are already distributed this way")
	}
	if c.dryRun || plan.Slots == 0 {
		c.showRisks(plan.Risks)
		return nil
	}
	return c.start(ctx, http.MethodPost, "/cluster/plans/"+plan.ID+"/apply", nil, c.follow)
}
