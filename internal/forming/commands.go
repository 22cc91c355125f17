package forming

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// Text returns the reply to a command as text. An error reply is an error.
func Text(ctx context.Context, addr string, args ...string) (string, error) {
	reply, err := target.Ask(ctx, addr, args...)
	if err != nil {
		return "", err
	}
	if reply.IsError() {
		return "", Refusal(addr, args, reply)
	}
	return reply.Text, nil
}

// Refusal is the error for an error reply.
func Refusal(addr string, args []string, reply wire.Value) error {
	const shown = 4 // words of a long command in an error
	return fmt.Errorf("%s failed with %s at %s", strings.Join(args[:min(shown, len(args))], " "), reply.Brief(), addr)
}

// pollInterval is the time between two checks of a node.
const pollInterval = 10 * time.Millisecond

// Poll repeats try until it returns no error or ctx ends. It then returns the last error of an attempt that ctx has not
// cut off, if there is one.
func Poll(ctx context.Context, try func(context.Context) error) error {
	var last error
	for {
		err := try(ctx)
		if err == nil {
			return nil
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w (%w)", last, context.Cause(ctx))
		case <-time.After(pollInterval):
		}
	}
}
