package control

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reference/control/server"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// Ctl is `clusterspec ctl`, the API on the command line.
func Ctl() *cobra.Command {
	c := &client{http: &http.Client{Timeout: 30 * time.Second}}
	cmd := &cobra.Command{
		Use:   "ctl",
		Short: "Use a controller: show the cluster, move slots, follow operations",
		Example: `  clusterspec ctl nodes
  clusterspec ctl move 0-1000 --to 127.0.0.1:7101
  clusterspec ctl operations --watch`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error {
			c.out = cmd.OutOrStdout()
			if err := c.readToken(); err != nil {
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
	cmd.AddCommand(c.infoCommand(), c.nodesCommand(), c.moveCommand(), c.rebalanceCommand(), c.drainCommand(),
		c.operationsCommand())
	for _, ask := range []struct{ verb, short string }{
		{"pause", "Pause an operation once its open slots have moved"},
		{"resume", "Continue a paused or failed operation"},
		{"cancel", "Cancel an operation once its open slots have moved"},
		{"rollback", "Move the slots of an operation back to their old owners"},
	} {
		cmd.AddCommand(c.command(ask.verb+" OPERATION", ask.short, func(ctx context.Context, args []string) error {
			return c.start(ctx, http.MethodPost, "/operations/"+args[0]+"/"+ask.verb, nil, false)
		}))
	}
	return cmd
}

// client calls the API of a controller.
type client struct {
	http               *http.Client
	address, tokenFile string
	token              string
	cacert, cert, key  string
	json               bool
	out                io.Writer
}

// command makes a subcommand that takes one argument for each word in capitals of its use line.
func (c *client) command(use, short string, run func(ctx context.Context, args []string) error) *cobra.Command {
	words := strings.Fields(use)
	return &cobra.Command{
		Use: use, Short: short, Args: cobra.ExactArgs(len(words) - 1),
		RunE: func(cmd *cobra.Command, args []string) error { return run(cmd.Context(), args) },
	}
}

// readCertificates sets up TLS if a flag asks for it.
func (c *client) readCertificates() error {
	if c.cacert == "" && c.cert == "" && c.key == "" {
		return nil
	}
	config := &tls.Config{}
	if c.cacert != "" {
		authority, err := server.ReadAuthority(c.cacert)
		if err != nil {
			return err
		}
		server.SignedBy(config, authority)
	}
	if c.cert != "" || c.key != "" {
		own, err := tls.LoadX509KeyPair(c.cert, c.key)
		if err != nil {
			return fmt.Errorf("--cert %s --key %s: %w", c.cert, c.key, err)
		}
		config.Certificates = []tls.Certificate{own}
	}
	c.http.Transport = &http.Transport{TLSClientConfig: config}
	c.address = "https://" + strings.TrimPrefix(strings.TrimPrefix(c.address, "http://"), "https://")
	return nil
}

func (c *client) readToken() error {
	c.token = os.Getenv("CLUSTERSPEC_TOKEN")
	if err := c.readCertificates(); err != nil {
		return err
	}
	if !strings.Contains(c.address, "://") {
		c.address = "http://" + c.address
	}
	if at, err := url.Parse(c.address); err != nil || at.Host == "" || at.Scheme != "http" && at.Scheme != "https" {
		return fmt.Errorf("--address %s is not an address: write HOST:PORT or http://HOST:PORT", c.address)
	}
	if c.tokenFile == "" {
		return nil
	}
	_, token, err := server.ReadTokens(c.tokenFile)
	c.token = token
	return err
}

// call sends a request and decodes the answer into a value.
func (c *client) call(ctx context.Context, method, path string, body, into any) error {
	var content io.Reader
	if body != nil {
		data, err := json.Marshal(body)
		if err != nil {
			return err
		}
		content = bytes.NewReader(data)
	}
	request, err := http.NewRequestWithContext(ctx, method, strings.TrimSuffix(c.address, "/")+path, content)
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	if c.token != "" {
		request.Header.Set("Authorization", "Bearer "+c.token)
	}
	response, err := c.http.Do(request)
	if err != nil {
		return fmt.Errorf(
			"no controller answers at %s (start one with clusterspec control, or name it with --address): %w",
			c.address, err)
	}
	defer response.Body.Close()
	data, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	if response.StatusCode >= 400 {
		var problem struct{ Detail string }
		if json.Unmarshal(data, &problem) == nil && problem.Detail != "" {
			return errors.New(problem.Detail)
		}
		return fmt.Errorf("%s answers %s", c.address, response.Status)
	}
	if c.json {
		_, err := c.out.Write(append(bytes.TrimSpace(data), '\n'))
		return err
	}
	if err := json.Unmarshal(data, into); err != nil {
		return fmt.Errorf("%s is not a controller: %w", c.address, err)
	}
	return nil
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
		fmt.Fprintln(table, "ADDRESS\tROLE\tSTATE\tSLOTS\tKEYS\tID")
		for _, node := range nodes {
			fmt.Fprintf(table, "%s\t%s\t%s\t%d\t%d\t%s\n", node.Address, node.Role, node.State, node.SlotCount,
				node.Keys, node.ID)
		}
		return table.Flush()
	})
}

func (c *client) moveCommand() *cobra.Command {
	migration, to, watch := server.Migration{}, "", true
	cmd := c.command("move SLOTS", "Move slots with their keys, such as 0-1000,1200",
		func(ctx context.Context, args []string) error {
			migration.Moves = []server.Move{{Slots: args[0], To: to}}
			return c.start(ctx, http.MethodPost, "/cluster/migration/start", migration, watch)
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
	cmd.Flags().BoolVar(&watch, "watch", true, "show the progress until the operation ends")
	return cmd
}

// start starts an operation, and watches it if watch is set.
func (c *client) start(ctx context.Context, method, path string, body any, watch bool) error {
	var op server.Operation
	if err := c.call(ctx, method, path, body, &op); err != nil || c.json {
		return err
	}
	if watch {
		return c.watch(ctx, op.ID)
	}
	fmt.Fprintln(c.out, describe(op))
	return nil
}

func (c *client) rebalanceCommand() *cobra.Command {
	wish, only := server.Wish{}, false
	cmd := c.command("rebalance", "Balance the primaries with the fewest moves",
		func(ctx context.Context, _ []string) error {
			return c.plan(ctx, wish, only)
		})
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if ways := []string{"slots", "keys", "memory", "load"}; !slices.Contains(ways, wish.Balance) {
			return fmt.Errorf("--by %s: must be one of %s", wish.Balance, strings.Join(ways, ", "))
		}
		return cobra.NoArgs(cmd, args)
	}
	cmd.Flags().StringVar(&wish.Balance, "by", "slots", "what to balance: slots, keys, memory or load")
	cmd.Flags().BoolVar(&only, "dry-run", false, "only show the moves")
	return cmd
}

func (c *client) drainCommand() *cobra.Command {
	only := false
	cmd := c.command("drain NODE", "Move the slots of a node to the others",
		func(ctx context.Context, args []string) error {
			return c.plan(ctx, server.Wish{Drain: args[0]}, only)
		})
	cmd.Flags().BoolVar(&only, "dry-run", false, "only show the moves")
	return cmd
}

// plan makes a plan, prints it, and carries it out unless only is set.
func (c *client) plan(ctx context.Context, wish server.Wish, only bool) error {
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
	if only || plan.Slots == 0 {
		return nil
	}
	return c.start(ctx, http.MethodPost, "/cluster/plans/"+plan.ID+"/apply", nil, true)
}
