package steps

import (
	"context"
	"errors"
	"fmt"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/faults"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// cluster is a running cluster whose nodes have the names of the scenario.
type cluster struct {
	target.Cluster
	shape   catalogue.Shape
	members []*member
	shared  *sharedCluster // set if others use the cluster too
	faults  *faults.Proxy  // the proxy for all links, or nil
	// noEpochs is set if the server cannot assign config epochs.
	noEpochs bool
	// keysOnly is set for a static cluster that does not show its topology in CLUSTER NODES as Redis would. Only the
	// keys that its nodes serve are checked.
	keysOnly     bool
	formedConfig string            // the configuration when the cluster had formed
	puppets      map[string]string // names of the scenario's puppets by id
	kit          *secure.Kit       // certificates and password; nil: the harness did not secure it
	ownKit       *secure.Kit       // the same, if only this cluster uses them
}

// newCluster names the nodes of a cluster and reads their ids.
func newCluster(ctx context.Context, started target.Cluster, s catalogue.Shape) (*cluster, error) {
	c := &cluster{Cluster: started, shape: s, kit: secure.In(ctx)}
	if p, is := started.(*proxied); is {
		c.faults = p.proxy
	}
	nodes := started.Nodes()
	if len(nodes) < s.Nodes() {
		return nil, &unsupported{fmt.Sprintf("the cluster has %d nodes, the scenario needs %d", len(nodes), s.Nodes())}
	}
	for i, name := range s.Names() {
		m := &member{Node: nodes[i], name: name, access: access.Of(ctx), kit: c.kit}
		wrong := (*failure)(nil)
		// a single node needs no id; a scenario checks it
		if err := m.identify(ctx); err != nil && (s.Nodes() > 1 || !errors.As(err, &wrong)) {
			return nil, err
		}
		c.members = append(c.members, m)
	}
	return c, nil
}

// member returns the node with a name, or nil.
func (c *cluster) member(name string) *member {
	for _, m := range c.members {
		if m.name == name {
			return m
		}
	}
	return nil
}

// nameOf returns the name of the node or puppet with an id, or the id itself if it is unknown.
func (c *cluster) nameOf(id string) string {
	for _, m := range c.members {
		if m.id == id && id != "" {
			return m.name
		}
	}
	if name := c.puppets[id]; name != "" {
		return name
	}
	return id
}

// running returns the nodes that the scenario has not taken down.
func (c *cluster) running() []*member {
	var up []*member
	for _, m := range c.members {
		if !m.down {
			up = append(up, m)
		}
	}
	return up
}

// close closes all connections and stops the cluster.
func (c *cluster) close() error {
	for _, m := range c.members {
		m.disconnect()
	}
	return errors.Join(c.Cluster.Close(), c.ownKit.Close())
}
