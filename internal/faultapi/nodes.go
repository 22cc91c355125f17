package faultapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reference"
)

// node is a node with the name that it would have in a scenario: A, B, C, and their replicas A1, B1, C1.
type node struct {
	*reference.Node
	name   string
	paused bool
}

func nodesOf(cluster *reference.Cluster, primaries int) (all []*node) {
	const letters = 26
	for i, n := range cluster.Nodes() {
		shard := i % primaries
		name := strings.Repeat(string(rune('A'+shard%letters)), 1+shard/letters)
		if i >= primaries {
			name += fmt.Sprint(i / primaries)
		}
		all = append(all, &node{Node: n, name: name})
	}
	return all
}

// addrOf returns the address of a node's gate for clients on this machine.
func (s *service) addrOf(n *node) string {
	host, port, _ := net.SplitHostPort(s.gates.Addr(n.Addr()))
	if net.ParseIP(host).IsUnspecified() {
		host = "127.0.0.1"
	}
	return net.JoinHostPort(host, port)
}

// find returns the node with a name, a port or an address, or for "key:NAME" the primary of a key.
func (s *service) find(ctx context.Context, text string) (*node, error) {
	if key, isKey := strings.CutPrefix(text, "key:"); isKey {
		return s.ownerOf(ctx, wire.SlotOf(key))
	}
	port := text[strings.LastIndexByte(text, ':')+1:]
	for _, n := range s.nodes {
		if strings.EqualFold(n.name, text) || strings.HasSuffix(s.addrOf(n), ":"+port) {
			return n, nil
		}
	}
	return nil, invalidf("there is no node %q: give a name such as A or A1, a port, or key:NAME for the primary of a key",
		text)
}

// ownerOf returns the primary that claims a slot with the greatest epoch, by what the nodes that answer know.
func (s *service) ownerOf(ctx context.Context, slot int) (*node, error) {
	var owner wire.NodeLine
	for _, n := range s.nodes {
		for _, line := range s.viewOf(ctx, n) {
			if line.Owns(slot) && (owner.ID == "" || line.ConfigEpoch > owner.ConfigEpoch) {
				owner = line
			}
		}
	}
	if n := s.nodeOf(owner); n != nil {
		return n, nil
	}
	return nil, fmt.Errorf("no running node knows an owner of slot %d", slot)
}

func (s *service) nodeOf(line wire.NodeLine) *node {
	i := slices.IndexFunc(s.nodes, func(n *node) bool { return n.BusPort() == line.BusPort })
	if i < 0 {
		return nil
	}
	return s.nodes[i]
}

// viewOf returns a node's CLUSTER NODES, or nothing if it does not answer.
func (s *service) viewOf(ctx context.Context, n *node) []wire.NodeLine {
	if n.paused {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	text, err := n.ClusterNodes(ctx)
	lines, malformed := wire.ParseNodes(text)
	if errors.Join(err, malformed) != nil {
		return nil
	}
	return lines
}

// state is a node in the answer to GET /nodes.
type state struct {
	Name    string `json:"name"`
	Address string `json:"address"`
	// Role is primary, replica, paused or down.
	Role      string `json:"role"`
	ReplicaOf string `json:"replicaOf,omitempty"`
	Slots     int    `json:"slots"`
}

func (s *service) describe(ctx context.Context) (all []state) {
	for _, n := range s.nodes {
		all = append(all, s.stateOf(ctx, n))
	}
	return all
}

func (s *service) stateOf(ctx context.Context, n *node) state {
	described := state{Name: n.name, Address: s.addrOf(n), Role: "down"}
	if n.paused {
		described.Role = "paused"
	}
	view := s.viewOf(ctx, n)
	for _, own := range view {
		if !own.HasFlag("myself") {
			continue
		}
		described.Role, described.Slots = "primary", own.SlotCount()
		if i := slices.IndexFunc(view, func(l wire.NodeLine) bool { return l.ID == own.PrimaryID }); i >= 0 {
			described.Role, described.ReplicaOf = "replica", cmp.Or(s.nodeOf(view[i]), &node{}).name
		}
	}
	return described
}
