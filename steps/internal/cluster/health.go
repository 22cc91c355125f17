package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// isHealthy returns an error for the first problem of the cluster.
func (c *Cluster) isHealthy(ctx context.Context) error {
	if c.Shape.Alone || c.keysOnly {
		return c.servesKeys(ctx)
	}
	if err := c.eachView(ctx, (*View).problem); err != nil {
		return err
	}
	if err := c.eachView(ctx, c.shapeProblem); err != nil {
		return err
	}
	for _, m := range c.Members {
		if err := c.isServing(ctx, m); err != nil {
			return err
		}
	}
	return nil
}

// shapeProblem says where a view differs from the requested shape, or returns "".
func (c *Cluster) shapeProblem(v *View) string {
	for i, m := range c.Members {
		role, slots := "primary", ""
		if i < c.Shape.Primaries {
			slots = c.Shape.Slots(i).String()
		}
		if primary := c.Shape.PrimaryOf(m.Name); primary != "" {
			role = "replica of " + primary
		}
		if v.Role(m.Name) != role || v.SlotsOf(m.Name) != slots {
			return fmt.Sprintf("%s says %s is a %s with slots %q, and it should be a %s with slots %q",
				v.Of.Name, m.Name, v.Role(m.Name), v.SlotsOf(m.Name), role, slots)
		}
	}
	return ""
}

// hasOtherRoles reports whether replicas have taken over since the cluster was formed, which happens if the machine
// stalls while the cluster is idle.
func (c *Cluster) hasOtherRoles(ctx context.Context, within time.Duration) bool {
	if c.Shape.Alone || c.keysOnly || c.Shape.Replicas == 0 {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	return c.eachView(ctx, c.shapeProblem) != nil
}

// isServing returns an error if the node's cluster state or replication link is down. A node that was given its
// topology need not have a state.
func (c *Cluster) isServing(ctx context.Context, m *Member) error {
	info, err := m.Info(ctx, "CLUSTER", "INFO")
	if err != nil && !(verdict.IsMissingCommand(err) && target.IsGiven(c.Cluster)) {
		return err
	}
	if err == nil && info["cluster_state"] != "ok" {
		return fmt.Errorf("%s reports cluster_state %q", m.Name, info["cluster_state"])
	}
	replication, err := m.Info(ctx, "INFO", "replication")
	if err != nil && !verdict.IsMissingCommand(err) {
		return err
	}
	if replication["role"] == "slave" && replication["master_link_status"] != "up" {
		return fmt.Errorf("%s is a replica whose link to its primary is %q", m.Name, replication["master_link_status"])
	}
	return nil
}

// agreedConfig returns the configuration of all nodes, with epochs, or an error if they differ.
func (c *Cluster) agreedConfig(ctx context.Context) (string, error) {
	agreed := ""
	if c.Shape.Alone {
		return c.singleNodeConfig(ctx), nil
	}
	err := c.eachView(ctx, func(v *View) string {
		own := v.Configuration()
		if c.Has(ConfigEpochs) {
			own += v.epochs()
		}
		if agreed == "" {
			agreed = own
		}
		if own != agreed {
			return fmt.Sprintf("%s says\n%s\nand %s says\n%s", v.Of.Name, own, c.Members[0].Name, agreed)
		}
		return ""
	})
	if c.keysOnly {
		return "", nil
	}
	return agreed, err
}

// eachView returns the first problem in the view of any node.
func (c *Cluster) eachView(ctx context.Context, problem func(*View) string) error {
	for _, m := range c.Members {
		v, err := c.View(ctx, m)
		if err != nil {
			return err
		}
		if text := problem(v); text != "" {
			return errors.New(text)
		}
	}
	return nil
}
