package cluster

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// stopLimit is how long a node may take to end. Redis waits ten seconds for its replicas, and a leak check takes time.
const stopLimit = time.Minute

// Stop asks the node to end (SIGTERM), and waits until it has. If it does not, the error says that it hangs.
func (m *Member) Stop(ctx context.Context) error {
	stopper, ok := m.Node.(target.Stopper)
	if !ok {
		return &verdict.Unsupported{Reason: "the target cannot stop a node"}
	}
	limited, cancel := context.WithTimeout(ctx, stopLimit)
	defer cancel()
	err := stopper.Stop(limited)
	if err != nil && limited.Err() != nil && ctx.Err() == nil {
		return m.hang(fmt.Sprintf("is still running %s after it was asked to stop", stopLimit))
	}
	return err
}

// ShutDown stops all intact nodes, so that they run the checks of their exit, and returns their breakdowns. A node that
// the scenario has left unable to stop is skipped.
func (c *Cluster) ShutDown(ctx context.Context) []error {
	errs := forAll(c.started(), func(m *Member) error {
		if m.isBroken || m.Allowed.Silence || m.Unwritable {
			return nil
		}
		m.Disconnect()
		m.Down = true
		return m.Stop(ctx)
	})
	hangs := slices.DeleteFunc(errs, func(err error) bool { return verdict.DetailOf(err) == nil })
	return append(c.Breakdowns(ctx, ""), hangs...)
}
