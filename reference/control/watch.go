package control

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/reference/control/journal"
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
				args[0] = url.PathEscape(args[0])
			}
			if len(args) == 1 && watch {
				return c.watch(cmd.Context(), args[0])
			}
			if len(args) == 1 {
				return c.start(cmd.Context(), http.MethodGet, "/operations/"+args[0], nil, false)
			}
			var all []server.Operation
			if err := c.call(cmd.Context(), http.MethodGet, "/operations", nil, &all); err != nil || c.json {
				return err
			}
			for _, op := range slices.Backward(all) {
				if active := op.Ended == nil; watch && active {
					if err := c.watch(cmd.Context(), op.ID); err != nil {
						return err
					}
				} else {
					fmt.Fprintln(c.out, describe(op))
					c.showWarnings(op)
				}
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&watch, "watch", false, "show the progress until the operations end")
	return cmd
}

// watch prints the progress of an operation until it ends. A failed operation is an error.
func (c *client) watch(ctx context.Context, id string) error {
	last := ""
	for {
		var op server.Operation
		if err := c.call(ctx, http.MethodGet, "/operations/"+id, nil, &op); err != nil {
			return err
		}
		line := describe(op)
		switch {
		case isTerminal(c.out):
			fmt.Fprintf(c.out, "\r\x1b[K%s", line)
		case line != last:
			fmt.Fprintln(c.out, line)
		}
		last = line
		if op.Ended != nil || op.State == "paused" || op.State == "holding" {
			if isTerminal(c.out) {
				fmt.Fprintln(c.out)
			}
			c.showWarnings(op)
			return failure(op)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pollPeriod):
		}
	}
}

// failure is the error of a failed operation, or nil.
func failure(op server.Operation) error {
	if op.State != "failed" {
		return nil
	}
	return fmt.Errorf("operation %s failed: %s; %s", op.ID, op.LastError, inFlags.Replace(op.Advice))
}

// show prints an operation, or what a dry run would do.
func (c *client) show(op server.Operation) {
	if op.State != "planned" {
		fmt.Fprintln(c.out, describe(op))
		c.showWarnings(op)
		return
	}
	fmt.Fprintln(c.out, strings.TrimSpace("dry run: "+op.Kind+" "+op.Node))
	for _, move := range op.Moves {
		fmt.Fprintf(c.out, "to %s: slots %s\n", move.To, move.Slots)
	}
	c.showWarnings(op)
	c.showRisks(op.Risks)
}

func (c *client) showRisks(risks []journal.Risk) {
	for _, r := range risks {
		fmt.Fprintf(c.out, "risk %s: %s\n", r.Kind, printable(r.Detail))
	}
	if len(risks) > 0 && !c.force {
		fmt.Fprintln(c.out, "the controller refuses this without --force")
	}
}

func (c *client) showWarnings(op server.Operation) {
	for _, warning := range op.Warnings {
		fmt.Fprintln(c.out, "warning:", printable(warning))
	}
}

// printable replaces control characters, so that the name of a key cannot control the terminal.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return '?'
		}
		return r
	}, text)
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
		line += ": " + printable(op.LastError)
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
