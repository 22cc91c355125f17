package steps

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// isHealthy returns an error for the first problem of the cluster.
func (c *cluster) isHealthy(ctx context.Context) error {
	if c.shape.Alone || c.keysOnly {
		return c.servesKeys(ctx)
	}
	if err := c.eachView(ctx, (*view).problem); err != nil {
		return err
	}
	if err := c.eachView(ctx, c.shapeProblem); err != nil {
		return err
	}
	for _, m := range c.members {
		if err := m.isServing(ctx); err != nil {
			return err
		}
	}
	return nil
}

// shapeProblem says where a view differs from the requested shape, or returns "".
func (c *cluster) shapeProblem(v *view) string {
	for i, m := range c.members {
		role, slots := "primary", ""
		if i < c.shape.Primaries {
			slots = c.shape.Slots(i).String()
		}
		if primary := c.shape.PrimaryOf(m.name); primary != "" {
			role = "replica of " + primary
		}
		if v.role(m.name) != role || v.slotsOf(m.name) != slots {
			return fmt.Sprintf("%s says %s is a %s with slots %q, and it should be a %s with slots %q",
				v.of.name, m.name, v.role(m.name), v.slotsOf(m.name), role, slots)
		}
	}
	return ""
}

// hasOtherRoles reports whether replicas have taken over since the cluster was formed, which happens if the machine
// stalls while the cluster is idle.
func (c *cluster) hasOtherRoles(ctx context.Context, within time.Duration) bool {
	if c.shape.Alone || c.keysOnly || c.shape.Replicas == 0 {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	return c.eachView(ctx, c.shapeProblem) != nil
}

// isServing returns an error if the node's cluster state or replication link is down.
func (m *member) isServing(ctx context.Context) error {
	info, err := m.info(ctx, "CLUSTER", "INFO")
	if err != nil {
		return err
	}
	if info["cluster_state"] != "ok" {
		return fmt.Errorf("%s reports cluster_state %q", m.name, info["cluster_state"])
	}
	replication, err := m.info(ctx, "INFO", "replication")
	if err != nil && !isMissingCommand(err) {
		return err
	}
	if replication["role"] == "slave" && replication["master_link_status"] != "up" {
		return fmt.Errorf("%s is a replica whose link to its primary is %q", m.name, replication["master_link_status"])
	}
	return nil
}

// agreedConfig returns the configuration of all nodes, with epochs, or an error if they differ.
func (c *cluster) agreedConfig(ctx context.Context) (string, error) {
	agreed := ""
	if c.shape.Alone {
		return c.singleNodeConfig(ctx), nil
	}
	err := c.eachView(ctx, func(v *view) string {
		own := v.configuration() + v.epochs()
		if agreed == "" {
			agreed = own
		}
		if own != agreed {
			return fmt.Sprintf("%s says\n%s\nand %s says\n%s", v.of.name, own, c.members[0].name, agreed)
		}
		return ""
	})
	if c.keysOnly {
		return "", nil
	}
	return agreed, err
}

// eachView returns the first problem in the view of any node.
func (c *cluster) eachView(ctx context.Context, problem func(*view) string) error {
	for _, m := range c.members {
		v, err := c.view(ctx, m)
		if err != nil {
			return err
		}
		if text := problem(v); text != "" {
			return errors.New(text)
		}
	}
	return nil
}
