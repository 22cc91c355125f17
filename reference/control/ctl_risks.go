package control

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
	"github.com/clusterspec/clusterspec/reference/control/server"
)

// accepting adds the flags that accept risks.
func (c *client) accepting(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&c.force, "force", false,
		"go on in spite of the risks that the controller finds, except the loss of a last copy")
	cmd.Flags().StringSliceVar(&c.dropKeysOf, "drop-keys-of", nil,
		"id or address of a node whose keys may be lost although no other node has them; may be repeated")
}

// showRisks prints the risks of a dry run, and the flags that it lacks to accept them.
func (c *client) showRisks(ctx context.Context, op server.Operation) error {
	given := journal.Spec{Force: c.force, Node: op.Node}
	if c.lost {
		given.Mode = journal.Lost
	}
	for _, name := range c.dropKeysOf {
		var node server.Node
		if err := c.fetch(ctx, http.MethodGet, "/cluster/nodes/"+url.PathEscape(name), nil, &node); err != nil {
			return err
		}
		given.DropKeysOf = append(given.DropKeysOf, node.ID)
	}
	var firm, lacking []string
	for _, risk := range op.Risks {
		fmt.Fprintf(c.out, "risk %s: %s\n", printable(risk.Kind), inFlags(risk.Detail))
		switch {
		case !rule.Stands(risk, given):
		case risk.Firm:
			firm = append(firm, risk.Kind)
		case risk.DropKeysOf != "":
			lacking = append(lacking, "--drop-keys-of "+risk.DropKeysOf)
		default:
			lacking = append(lacking, "--force")
		}
	}
	each := func(words []string, between string) string {
		return printable(strings.Join(slices.Compact(slices.Sorted(slices.Values(words))), between))
	}
	if len(firm) > 0 {
		fmt.Fprintf(c.out, "the controller refuses this whatever the flags: correct %s first\n", each(firm, " and "))
	} else if len(lacking) > 0 {
		fmt.Fprintln(c.out, "the controller refuses this without", each(lacking, " "))
	}
	return nil
}
