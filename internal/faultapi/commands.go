package faultapi

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/compose/gate"
	"github.com/clusterspec/clusterspec/reference/cli"
	"github.com/clusterspec/clusterspec/reference/control/server"
)

const addressVariable = "CLUSTERSPEC_FAULTS"

const nodeHelp = "\n\nThe cluster must have been started with --faults. NODE is a name (A, B, A1), a port, " +
	"or key:NAME for the primary of a key.\nSee docs/faults.md."

// Cluster is `clusterspec cluster`, with `start --faults` and the subcommands that ask for faults.
func Cluster(controller cli.Controller) *cobra.Command {
	cmd := cli.ClusterWithFaults(controller, start)
	cmd.Short = "Start and check reference clusters, and inject faults into them"
	for _, a := range actions {
		cmd.AddCommand(a.command())
	}
	cmd.AddCommand(nodesCommand(), findingsCommand())
	return cmd
}

// caller reaches the service.
type caller struct{ address, tokenFile string }

func (c *caller) add(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().StringVar(&c.address, "faults", "",
		fmt.Sprintf("address of the cluster's --faults (default: $%s, or %s)", addressVariable, cli.FaultsAddress))
	cmd.Flags().StringVar(&c.tokenFile, "token-file", "",
		"the cluster's file with tokens (default: $"+tokenVariable+")")
	return cmd
}

// call sends a GET, or a POST if there is a request.
func (c *caller) call(cmd *cobra.Command, path string, asked *request, into any) (err error) {
	token := os.Getenv(tokenVariable)
	if c.tokenFile != "" {
		if _, token, err = server.ReadTokens(c.tokenFile); err != nil {
			return err
		}
	}
	method, body := http.MethodGet, []byte(nil)
	if asked != nil {
		method = http.MethodPost
		body, _ = json.Marshal(asked) // it has only strings and numbers
	}
	address := strings.TrimPrefix(cmp.Or(c.address, os.Getenv(addressVariable), cli.FaultsAddress), "http://")
	r, err := http.NewRequestWithContext(cmd.Context(), method, "http://"+strings.TrimSuffix(address, "/")+"/"+path,
		bytes.NewReader(body))
	if err != nil {
		return err
	}
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	direct := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: actionLimit + 10*time.Second}
	response, err := direct.Do(r)
	if failed := (*url.Error)(nil); errors.As(err, &failed) {
		return fmt.Errorf("%w; does `clusterspec cluster start --faults=%s` run?", failed.Err, address)
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusOK {
		return json.NewDecoder(response.Body).Decode(into)
	}
	var problem outcome
	_ = json.NewDecoder(response.Body).Decode(&problem) // another program may have the port
	return errors.New(cmp.Or(problem.Detail, address+" answers "+response.Status))
}

func (a action) command() *cobra.Command {
	var c caller
	var r request
	cmd := &cobra.Command{Use: strings.TrimSpace(a.name + " " + a.args), Short: a.help, Long: a.help + "." + nodeHelp}
	fill := func(args []string) { r.Nodes = args }
	switch flags := cmd.Flags(); a.name {
	case "heal":
		cmd.Args = cobra.NoArgs
	case "failover":
		cmd.Args = cobra.ExactArgs(1)
	case "move":
		cmd.Args, fill = cobra.ExactArgs(2), func(args []string) { r.Slots, r.To = args[0], args[1] }
		flags.BoolVar(&r.Hold, "hold", false, "leave the slots open until heal, so that clients get ASK")
	case "inject":
		cmd.Args, fill = cobra.RangeArgs(1, 2), func(args []string) { r.Fault, r.Node = args[0], append(args, "")[1] }
		cmd.Short = "Lose or delay replies, or refuse requests"
		flags.StringVar(&r.Command, "command", "", "only requests with this command")
		flags.StringVar(&r.Key, "key", "", "only requests with this key")
		r.Times = flags.Int("times", 1, "for so many requests; 0: until heal")
		flags.StringVar(&r.Delay, "delay", "", "for late-reply: how late, such as 2s")
		flags.StringVar(&r.To, "to", "", "for moved and ask: the node that the error names")
		flags.StringVar(&r.Error, "error", "", "for error: its text")
	default:
		cmd.Args = cobra.MinimumNArgs(1)
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		fill(args)
		var answered outcome
		if err := c.call(cmd, a.name, &r, &answered); err != nil {
			return err
		}
		_, err := fmt.Fprintln(cmd.OutOrStdout(), answered.Done)
		return err
	}
	return c.add(cmd)
}

func nodesCommand() *cobra.Command {
	var c caller
	return c.add(&cobra.Command{
		Use: "nodes", Short: "List the nodes of a cluster that was started with --faults", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var all []state
			if err := c.call(cmd, "nodes", nil, &all); err != nil {
				return err
			}
			table := tabwriter.NewWriter(cmd.OutOrStdout(), 0, 0, 2, ' ', 0)
			for _, n := range all {
				role := map[string]string{"primary": fmt.Sprintf(" with %d slots", n.Slots),
					"replica": " of " + n.ReplicaOf}
				fmt.Fprintf(table, "%s\t%s\t%s%s\n", n.Name, n.Address, n.Role, role[n.Role])
			}
			return table.Flush()
		},
	})
}

func findingsCommand() *cobra.Command {
	var c caller
	return c.add(&cobra.Command{
		Use: "findings", Short: "Print what the traffic of the clients has shown so far", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var found gate.Findings
			if err := c.call(cmd, "findings", nil, &found); err != nil {
				return err
			}
			_, err := fmt.Fprint(cmd.OutOrStdout(), found)
			return err
		},
	})
}
