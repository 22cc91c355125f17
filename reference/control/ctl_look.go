package control

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reference/control/server"
)

func (c *client) infoCommand() *cobra.Command {
	const short = "Show the state of the cluster, and what clusterspec check finds"
	return c.command("info", short, func(ctx context.Context, _ []string) error {
		var info server.Info
		if err := c.call(ctx, http.MethodGet, "/cluster/info", nil, &info); err != nil {
			return err
		}
		fmt.Fprintf(c.out, "state %s: %d primaries, %d replicas, %d slots assigned, %d open, %d keys\n", info.State,
			info.Primaries, info.Replicas, info.SlotsAssigned, info.SlotsOpen, info.Keys)
		c.showLines(info.Disagreements)
		c.showLines(info.Strangers)
		if info.Nodes == 0 && !c.json { // scripts read the state "unknown"
			return errNoNode
		}
		return c.showFindings(ctx)
	})
}

// showFindings prints what the controller's check finds, if it has one. Neither that nor its failure is an error.
func (c *client) showFindings(ctx context.Context) error {
	var found server.Findings
	err := c.fetch(ctx, http.MethodGet, "/cluster/findings", nil, &found)
	if refused := (*refusal)(nil); errors.As(err, &refused) && refused.Status == http.StatusNotFound {
		return nil
	} else if err != nil {
		fmt.Fprintln(c.out, "the cluster could not be checked:", err)
		return c.amend("check_error", err.Error())
	}
	if len(found.Findings) == 0 {
		fmt.Fprintln(c.out, "check has no findings")
	}
	for _, f := range found.Findings {
		c.showLines([]string{f.Severity + " " + f.ID + ": " + f.What})
		for _, text := range []string{f.Sure, f.How} {
			if text != "" {
				c.showLines([]string{"  " + text})
			}
		}
	}
	for _, note := range found.Unjudged {
		c.showLines([]string{"note: " + note})
	}
	return c.amend("check", found)
}

func (c *client) showLines(lines []string) {
	for _, line := range lines {
		fmt.Fprintln(c.out, printable(line))
	}
}

// errNoNode is returned when a controller has not reached any node of its cluster.
var errNoNode = outcome{errors.New("the controller cannot reach any node of its cluster")}

func (c *client) nodesCommand() *cobra.Command {
	return c.command("nodes", "Show all nodes", func(ctx context.Context, _ []string) error {
		var nodes []server.Node
		if err := c.call(ctx, http.MethodGet, "/cluster/nodes", nil, &nodes); err != nil {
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
		if err := table.Flush(); err != nil {
			return err
		}
		var info server.Info
		err := c.fetch(ctx, http.MethodGet, "/cluster/info", nil, &info)
		c.showLines(info.Strangers)
		return err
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
