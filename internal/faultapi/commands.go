package faultapi

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/clusterspec/clusterspec/compose/faultclient"
	"github.com/clusterspec/clusterspec/compose/gate"
	"github.com/clusterspec/clusterspec/internal/httpguard"
	"github.com/clusterspec/clusterspec/reference/cli"
)

const addressVariable = "CLUSTERSPEC_FAULTS"

// Cluster is `clusterspec cluster`, with `start --faults` and the subcommands that ask for faults. Either argument may
// be nil.
func Cluster(controller cli.Controller, targets Targets) *cobra.Command {
	cmd := cli.ClusterWithFaults(controller, serveReference)
	cmd.Short = "Start a cluster for your application, and inject faults into it"
	if start, _, _ := cmd.Find([]string{"start"}); targets != nil {
		addTarget(start, targets)
	}
	for _, a := range actions {
		cmd.AddCommand(a.command())
	}
	cmd.AddCommand(
		listing("nodes", "List the nodes and their roles", (*faultclient.Client).Nodes, printNodes),
		listing("injections", "List the injected faults, and how many requests each has hit",
			(*faultclient.Client).Injections, printInjections),
		listing("findings", "Print what the traffic of the clients has shown so far", (*faultclient.Client).Findings,
			printFindings))
	return cmd
}

// subcommand returns a command that sends a request to the service, and prints the result.
func subcommand[T any](
	use, short string, ask func(*cobra.Command, *faultclient.Client, []string) (T, error), show func(io.Writer, T),
) *cobra.Command {
	cmd := &cobra.Command{Use: use, Short: short,
		Long: short + ".\n\nThe cluster must have been started with --faults. See docs/faults.md."}
	address := cmd.Flags().String("faults", "",
		fmt.Sprintf("address of the cluster's --faults (default: $%s, or %s)", addressVariable, cli.FaultsAddress))
	tokenFile := cmd.Flags().String("token-file", "", "the cluster's file with tokens (default: $"+tokenVariable+")")
	asJSON := cmd.Flags().Bool("json", false, "print the answer as JSON")
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		at := strings.TrimPrefix(cmp.Or(*address, os.Getenv(addressVariable), cli.FaultsAddress), "http://")
		client := &faultclient.Client{URL: "http://" + at, Token: os.Getenv(tokenVariable)}
		if *tokenFile != "" {
			if _, client.Token, err = httpguard.ReadTokens(*tokenFile); err != nil {
				return err
			}
		}
		const quick = 2 * time.Second
		defer time.AfterFunc(quick, func() { fmt.Fprintln(cmd.ErrOrStderr(), "waiting for the nodes") }).Stop()
		result, err := ask(cmd, client, args)
		if failed := (*url.Error)(nil); errors.As(err, &failed) {
			return fmt.Errorf("%w; does `clusterspec cluster start --faults=%s` run?", failed.Err, at)
		} else if err != nil {
			return err
		} else if *asJSON {
			return json.NewEncoder(cmd.OutOrStdout()).Encode(result)
		}
		table := tabwriter.NewWriter(cmd.OutOrStdout(), 0, 0, 2, ' ', 0)
		show(table, result)
		return table.Flush()
	}
	return cmd
}

func listing[T any](
	name, short string, get func(*faultclient.Client, context.Context) (T, error), show func(io.Writer, T),
) *cobra.Command {
	cmd := subcommand(name, short,
		func(cmd *cobra.Command, c *faultclient.Client, _ []string) (T, error) { return get(c, cmd.Context()) }, show)
	cmd.Args = cobra.NoArgs
	return cmd
}

func (a action) command() *cobra.Command {
	fields := a.flags()
	ask := func(cmd *cobra.Command, c *faultclient.Client, args []string) (answer, error) {
		body := a.bodyOf(args)
		fields.VisitAll(func(f *pflag.Flag) {
			if f.Changed {
				body[f.Name] = f.Value.String()
			}
		})
		return c.Post(cmd.Context(), a.name, body)
	}
	cmd := subcommand(strings.TrimSpace(a.name+" "+a.args), a.help, ask,
		func(out io.Writer, done answer) { fmt.Fprintln(out, done.Done) })
	cmd.Flags().AddFlagSet(fields)
	required, _, _ := strings.Cut(a.args, "[")
	cmd.Args = cobra.ExactArgs(len(strings.Fields(required)))
	if strings.Contains(a.args, "...") {
		cmd.Args = cobra.MinimumNArgs(len(strings.Fields(required)))
	}
	if strings.Contains(a.args, "NODE") {
		cmd.Long += "\nNODE is a name (A, B, A1), a port, or key:NAME for the primary of a key."
	}
	if a.name == "inject" {
		cmd.Long += "\nFAULT is one of " + strings.Join(faults, ", ") + "."
	}
	return cmd
}

// flags returns a flag for each field of the body that is no argument.
func (a action) flags() *pflag.FlagSet {
	flags := pflag.NewFlagSet(a.name, pflag.ContinueOnError)
	switch a.name {
	case "kill", "pause", "resume", "restart", "partition", "heal":
		flags.Bool("wait", false, "return when every slot is served again, as after a failover")
	case "move":
		flags.Bool("hold", false, "leave the slots open until heal, so that clients get ASK")
	case "inject":
		flags.String("command", "", "only requests with this command")
		flags.String("key", "", "only requests with this key")
		flags.Int("times", 1, "for so many requests; 0: until heal")
		flags.String("delay", "", "for late-reply: how late, such as 2s")
		flags.String("to", "", "for moved and ask: the node that the error names")
		flags.String("error", "", "for error: its text")
	}
	return flags
}

func (a action) bodyOf(args []string) map[string]any {
	switch a.name {
	case "move":
		return map[string]any{"slots": args[0], "to": args[1]}
	case "inject":
		return map[string]any{"fault": args[0], "nodes": args[1:]}
	case "publish":
		ports := map[string]string{}
		for _, pair := range args[1:] {
			own, published, _ := strings.Cut(pair, "=")
			ports[own] = published
		}
		return map[string]any{"host": args[0], "ports": ports}
	}
	return map[string]any{"nodes": args}
}

func printNodes(out io.Writer, all []faultclient.Node) {
	for _, n := range all {
		role := map[string]string{faultclient.Primary: fmt.Sprintf(" with %d slots", n.Slots),
			faultclient.Replica: " of " + n.ReplicaOf}
		fmt.Fprintf(out, "%s\t%s\t%s%s\n", n.Name, n.Address, n.Role, role[n.Role])
	}
}

func printInjections(out io.Writer, all []faultclient.Injection) {
	fmt.Fprintln(out, "id\tfault\tnodes\thits\tactive")
	for _, i := range all {
		nodes := cmp.Or(strings.Join(i.Nodes, ","), "all")
		fmt.Fprintf(out, "%d\t%s\t%s\t%d\t%t\n", i.ID, i.Fault, nodes, i.Hits, i.Active)
	}
}

func printFindings(out io.Writer, f faultclient.Findings) {
	fmt.Fprint(out, gate.Findings{Connections: f.Connections, Requests: f.Requests,
		TopologyRequests: f.TopologyRequests, WrongNode: gate.Finding(f.WrongNode),
		MissingAsking: gate.Finding(f.MissingAsking), RepeatedWrites: gate.Finding(f.RepeatedWrites),
		Spinning: gate.Finding(f.Spinning)})
}
