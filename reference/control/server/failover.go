package server

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// Takeover says how a replica takes over.
type Takeover struct {
	Mode string `json:"mode,omitempty" enum:"planned,force,takeover" doc:"planned loses no writes; force works without the primary, takeover also without the votes of other primaries: use them only if these nodes are lost"`
}

// takeover is the body of a request for a failover.
type takeover struct {
	Takeover
	Promote bool `json:"promote,omitempty" doc:"The node is to be the primary: do nothing if it is already, instead of replacing it by one of its replicas"`
}

func (c *Controller) failover(ctx context.Context, in *struct {
	Start
	ID   string `path:"node_id"`
	Body *takeover
}) (*Accepted, error) {
	seen, err := c.queryCluster(ctx)
	if err != nil {
		return nil, err
	}
	node, err := findNode(seen, in.ID, http.StatusNotFound)
	if err != nil {
		return nil, err
	}
	how := cmp.Or(in.Body, &takeover{})
	spec := journal.Spec{Kind: journal.Failover}
	if how.Mode != "planned" {
		spec.Mode = how.Mode
	}
	// Only a lost primary is replaced by force. One that answers has won its election since the request was written.
	isWanted := how.Promote || spec.Mode != "" && node.Answers && !node.Failed()
	if node.IsPrimary() && !isWanted && !c.repeats(in.Key) {
		primary := seen.Name(node.ID)
		if node = c.successor(ctx, seen, node, spec.Mode); node == nil {
			return nil, newProblem(http.StatusConflict, primary+" is a primary without replicas: no node can take over")
		}
	}
	former := seen.Node(node.Primary)
	spec.Node, spec.ReplicaOf = node.ID, node.Primary
	spec.Rescue = spec.Mode != "" && (former == nil || !former.Answers || former.Failed())
	return c.start(ctx, seen, spec, in.Start, digest("failover", []any{in.ID, in.Body}))
}

// successor returns the replica of a primary that loses least, or nil if there is none.
func (c *Controller) successor(
	ctx context.Context, seen *topology.Cluster, primary *topology.Member, mode string,
) *topology.Member {
	replicas, costs := seen.Replicas(primary.ID), map[string][]int64{}
	if len(replicas) == 0 {
		return nil
	}
	for _, replica := range replicas {
		op := &journal.Operation{Spec: journal.Spec{Kind: journal.Failover, Node: replica.ID, Mode: mode}}
		var firm, copies, keys, risks int64
		for _, objection := range c.nodes.objections(ctx, c.nodes.lastSight(), c.agreement.intent(op.Spec), op) {
			if holder := seen.Node(objection.DropKeysOf); holder != nil {
				copies, keys = copies+1, keys+holder.Stats.Keys
			} else if objection.Firm {
				firm++
			} else {
				risks++
			}
		}
		costs[replica.ID] = []int64{firm, copies, keys, risks}
	}
	return slices.MinFunc(replicas, func(a, b *topology.Member) int {
		return cmp.Or(slices.Compare(costs[a.ID], costs[b.ID]), byRecency(b, a))
	})
}

// byRecency compares replicas. The offset of one without a link may be that of other data.
func byRecency(a, b *topology.Member) int {
	rank := func(m *topology.Member) []int64 {
		var linked int64
		if m.Stats.LinkUp {
			linked = 1
		}
		return []int64{linked, min(m.Stats.Keys, 1), m.Stats.Offset, m.Stats.Keys}
	}
	return slices.Compare(rank(a), rank(b))
}
