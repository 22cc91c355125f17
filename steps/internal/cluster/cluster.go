// Package cluster provides the clusters of scenarios, whose nodes have names: A, B, A1.
//
// A Pool starts nodes and forms clusters in advance (create.go, form.go, health.go), and reuses those that a scenario
// leaves unchanged (restore.go). The special cases are single_node.go, static.go, secured.go and existing.go. On a
// cluster that others use too, permission.go says what is allowed, and shared*.go translate keys and slots.
// breakdown.go and silence.go find nodes that have crashed or hang.
package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/faults"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Cluster is a running cluster whose nodes have the names of the scenario.
type Cluster struct {
	target.Cluster
	Shape   catalogue.Shape
	Members []*Member
	// Newcomers run, but have not joined.
	Newcomers []*Member
	Shared    *Shared       // set if others use the cluster too
	Faults    *faults.Proxy // the proxy for all links, or nil
	// Missing has the abilities that the server lacks, with the reason; see Has.
	Missing map[string]string
	// NoEpochs is set if the server cannot assign config epochs.
	NoEpochs bool
	// keysOnly is set for a static cluster that does not show its topology in CLUSTER NODES as Redis would. Only the
	// keys that its nodes serve are checked.
	keysOnly     bool
	progress     formProgress      // while it forms
	formedConfig string            // the configuration when the cluster had formed
	Puppets      map[string]string // names of the scenario's puppets by id
	Kit          *secure.Kit       // certificates and password; nil: the harness did not secure it
	ownKit       *secure.Kit       // the same, if only this cluster uses them
}

// newCluster names the nodes of a cluster and reads their ids.
func newCluster(
	ctx context.Context, started target.Cluster, s catalogue.Shape, missing map[string]string,
) (*Cluster, error) {
	c := &Cluster{Cluster: started, Shape: s, Missing: missing, Kit: secure.In(ctx)}
	if p, is := started.(*proxied); is {
		c.Faults = p.proxy
	}
	nodes := started.Nodes()
	if len(nodes) < s.Nodes() {
		return nil, &verdict.Unsupported{Reason: fmt.Sprintf("the cluster has %d nodes, the scenario needs %d",
			len(nodes), s.Nodes())}
	}
	for i, name := range s.Names() {
		m := &Member{Node: nodes[i], Name: name, Access: access.Of(ctx), kit: c.Kit}
		wrong := (*verdict.Failure)(nil)
		// a single node needs no id; a scenario checks it
		if err := m.identify(ctx, c.Reading()); err != nil && (s.Nodes() > 1 || !errors.As(err, &wrong)) {
			if verdict.Of(err) == reports.HarnessError && !target.IsExisting(started) { // it ended or hangs
				c.Members = append(c.Members, m)
				err = c.notFormed(err)
			}
			return nil, err
		}
		c.Members = append(c.Members, m)
	}
	joined := len(c.Members) - s.Newcomers
	c.Members, c.Newcomers = c.Members[:joined:joined], c.Members[joined:]
	return c, nil
}

// Member returns the node with a name, or nil.
func (c *Cluster) Member(name string) *Member {
	for _, m := range c.Members {
		if m.Name == name {
			return m
		}
	}
	return nil
}

// NameOf returns the name of the node or puppet with an id, or the id itself if it is unknown.
func (c *Cluster) NameOf(id string) string {
	for _, m := range c.Members {
		if m.ID == id && id != "" {
			return m.Name
		}
	}
	if name := c.Puppets[id]; name != "" {
		return name
	}
	return id
}

// Running returns the nodes that the scenario has not taken down.
func (c *Cluster) Running() []*Member {
	var up []*Member
	for _, m := range c.Members {
		if !m.Down {
			up = append(up, m)
		}
	}
	return up
}

// started returns the members and the new nodes, whose order stays when these join.
func (c *Cluster) started() []*Member { return slices.Concat(c.Members, c.Newcomers) }

// IsConnected returns an error unless all nodes know each other and serve.
func (c *Cluster) IsConnected(ctx context.Context) error {
	err := c.eachView(ctx, (*View).problem)
	for _, m := range c.Members {
		if err == nil {
			err = c.isServing(ctx, m)
		}
	}
	return err
}

// Close closes all connections and stops the cluster.
func (c *Cluster) Close() error {
	for _, m := range c.started() {
		m.Disconnect()
	}
	return errors.Join(c.Cluster.Close(), c.ownKit.Close())
}
