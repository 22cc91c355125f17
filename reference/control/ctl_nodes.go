package control

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reference/control/server"
)

func (c *client) addCommand() *cobra.Command {
	node := server.NewNode{}
	cmd := c.command("add HOST:PORT", "Add an empty node, as a primary without slots or as a replica",
		func(ctx context.Context, args []string) error {
			node.Address = args[0]
			return c.start(ctx, http.MethodPost, "/cluster/nodes", node, c.follow)
		})
	cmd.Args = cobra.MatchAll(cmd.Args, func(_ *cobra.Command, args []string) error {
		if !isAddress(args[0]) {
			return fmt.Errorf("%s is not an address: write HOST:PORT", args[0])
		}
		return nil
	})
	cmd.Flags().StringVar(&node.ReplicaOf, "replica-of", "", "id or address of its primary")
	return c.starting(cmd)
}

func (c *client) replicateCommand() *cobra.Command {
	primary := ""
	cmd := c.command("replicate NODE", "Make a member without slots the replica of a primary",
		func(ctx context.Context, args []string) error {
			path := "/cluster/nodes/" + url.PathEscape(args[0]) + "/replicate"
			return c.start(ctx, http.MethodPost, path, map[string]string{"replica_of": primary}, c.follow)
		})
	cmd.Args = cobra.MatchAll(cmd.Args, func(*cobra.Command, []string) error {
		if primary == "" {
			return errors.New("--of is missing: the id or address of the primary, as in --of 127.0.0.1:7101")
		}
		return nil
	})
	cmd.Flags().StringVar(&primary, "of", "", "id or address of its new primary")
	return c.starting(cmd)
}

func (c *client) removeCommand() *cobra.Command {
	drain := false
	cmd := c.command("remove NODE", "Remove a node from the cluster", func(ctx context.Context, args []string) error {
		path := withQuery("/cluster/nodes/"+url.PathEscape(args[0]), map[string]bool{"drain": drain, "lost": c.lost})
		return c.start(ctx, http.MethodDelete, path, nil, c.follow)
	})
	cmd.Flags().BoolVar(&drain, "drain", false, "move its slots to the other primaries first")
	cmd.Flags().BoolVar(&c.lost, "lost", false,
		"give up the keys of a node that is down, and leave its slots unassigned")
	return c.starting(cmd)
}

func (c *client) failoverCommand() *cobra.Command {
	var takeover struct {
		server.Takeover
		Promote bool `json:"promote,omitempty"`
	}
	cmd := c.command("failover NODE", "Make a replica replace its primary; for a primary, its most recent replica",
		func(ctx context.Context, args []string) error {
			path := "/cluster/nodes/" + url.PathEscape(args[0]) + "/failover"
			return c.start(ctx, http.MethodPost, path, takeover, c.follow)
		})
	cmd.Args = cobra.MatchAll(cmd.Args, func(*cobra.Command, []string) error {
		if modes := []string{"planned", "force", "takeover"}; !slices.Contains(modes, takeover.Mode) {
			return fmt.Errorf("--mode %s: must be one of %s", takeover.Mode, strings.Join(modes, ", "))
		}
		return nil
	})
	cmd.Flags().StringVar(&takeover.Mode, "mode", "planned",
		"planned loses no write; force works without the primary, takeover also without a majority")
	cmd.Flags().BoolVar(&takeover.Promote, "promote", false,
		"do nothing if NODE is a primary already; force and takeover imply this while it answers")
	return c.starting(cmd)
}

func (c *client) restartCommand() *cobra.Command {
	return c.starting(c.command("restart", "Shut down all nodes one by one, for their supervisor to start them again",
		func(ctx context.Context, _ []string) error {
			return c.start(ctx, http.MethodPost, "/cluster/rolling", server.Round{Restart: true}, c.follow)
		}))
}
