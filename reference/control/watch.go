package control

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reference/control/server"
)

// pollPeriod is how often watch polls an operation.
const pollPeriod = 300 * time.Millisecond

func (c *client) operationsCommand() *cobra.Command {
	watch := false
	cmd := &cobra.Command{
		Use: "operations [OPERATION]", Short: "Show operations and their progress", Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 {
				return c.conclude(cmd.OutOrStdout(), c.showOperation(cmd.Context(), args[0], watch))
			}
			return c.conclude(cmd.OutOrStdout(), c.showOperations(cmd.Context(), watch))
		},
	}
	cmd.Flags().BoolVar(&watch, "watch", false, "show the progress until the operations end")
	return cmd
}

// showOperation prints an operation. Only if it is watched is its failure an error.
func (c *client) showOperation(ctx context.Context, id string, watch bool) error {
	var op server.Operation
	if err := c.call(ctx, http.MethodGet, "/operations/"+url.PathEscape(id), nil, &op); err != nil {
		return err
	}
	if !watch {
		c.show(op)
		return nil
	}
	op, err := c.watch(ctx, op)
	if err != nil {
		return err
	}
	return failure(op)
}

// showOperations prints all operations. It is an error if one fails or gets cancelled while it is watched.
func (c *client) showOperations(ctx context.Context, watch bool) (failures error) {
	var all []server.Operation
	if err := c.call(ctx, http.MethodGet, "/operations", nil, &all); err != nil {
		return err
	}
	for _, op := range slices.Backward(all) {
		if !watch || op.Ended != nil {
			c.show(op)
			continue
		}
		last, err := c.watch(ctx, op)
		if err != nil {
			return err
		}
		if op.State != "cancelling" || last.State != "cancelled" {
			failures = errors.Join(failures, failure(last))
		}
	}
	if watch { // for --json, which prints them as they are now
		return errors.Join(failures, c.call(ctx, http.MethodGet, "/operations", nil, &all))
	}
	return nil
}

// watch prints the progress of an operation until it ends or waits for a person, and returns it as it is then. It
// prints each warning when it appears, and the beginning of each again at the end.
func (c *client) watch(ctx context.Context, op server.Operation) (server.Operation, error) {
	last, warned, erase := "", map[string]bool{}, ""
	if isTerminal(c.out) {
		erase = "\r\x1b[K"
	}
	for op.Ended == nil && op.State != "paused" && op.State != "holding" {
		for _, warning := range op.Warnings {
			if !warned[warning] {
				fmt.Fprintf(c.out, "%swarning: %s\n", erase, printable(warning))
			}
			warned[warning] = true
		}
		line := describe(op)
		if erase != "" {
			fmt.Fprint(c.out, erase, line)
		} else if line != last {
			fmt.Fprintln(c.out, line)
		}
		last = line
		select {
		case <-ctx.Done():
			return op, ctx.Err()
		case <-time.After(pollPeriod):
		}
		var next server.Operation
		if err := c.call(ctx, http.MethodGet, "/operations/"+url.PathEscape(op.ID), nil, &next); err != nil {
			return op, err
		}
		op = next
	}
	fmt.Fprintln(c.out, erase+describe(op))
	for _, warning := range op.Warnings {
		const brief = 160
		if runes := []rune(warning); warned[warning] && len(runes) > brief {
			warning = string(runes[:brief]) + "... (see above)"
		}
		fmt.Fprintln(c.out, "warning:", printable(warning))
	}
	return op, nil
}

// failure is the error of an operation that has failed or was cancelled, or nil.
func failure(op server.Operation) error {
	switch {
	case op.State == "failed":
		return outcome{fmt.Errorf("operation %s failed: %s; %s", op.ID, inFlags(op.LastError), inFlags(op.Advice))}
	case op.State == "cancelled" && op.TotalSlots > 0:
		return outcome{fmt.Errorf("operation %s was cancelled after %d of %d slots", op.ID, op.SlotsMoved,
			op.TotalSlots)}
	case op.State == "cancelled":
		return outcome{fmt.Errorf("operation %s was cancelled", op.ID)}
	}
	return nil
}

// show prints an operation.
func (c *client) show(op server.Operation) {
	fmt.Fprintln(c.out, describe(op))
	c.showWarnings(op)
}

// showDryRun prints what an operation would do.
func (c *client) showDryRun(ctx context.Context, op server.Operation) error {
	fmt.Fprintln(c.out, strings.TrimSpace("dry run: "+op.Kind+" "+op.Node))
	for _, move := range op.Moves {
		fmt.Fprintf(c.out, "to %s: slots %s\n", move.To, move.Slots)
	}
	c.showWarnings(op)
	return c.showRisks(ctx, op)
}

func (c *client) showWarnings(op server.Operation) {
	for _, warning := range op.Warnings {
		fmt.Fprintln(c.out, "warning:", printable(warning))
	}
}

// describe is one line about an operation, with a progress bar.
func describe(op server.Operation) string {
	const width = 20
	full := int(op.Progress * width)
	line := fmt.Sprintf("%s %-11s %-10s [%s%s] %3.0f %%", op.ID, op.Kind, op.State, strings.Repeat("#", full),
		strings.Repeat(".", width-full), op.Progress*100)
	if op.TotalSlots > 0 {
		line += fmt.Sprintf("  %d of %d slots, %d keys", op.SlotsMoved, op.TotalSlots, op.KeysMigrated)
	}
	if op.SecondsLeft != nil {
		line += fmt.Sprintf(", %s left", (time.Duration(*op.SecondsLeft+1) * time.Second).Truncate(time.Second))
	}
	if op.LastError != "" {
		line += ": " + inFlags(op.LastError)
	}
	return line
}

// isTerminal reports whether out is a terminal, where a line can be overwritten.
func isTerminal(out io.Writer) bool {
	file, ok := out.(*os.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}
