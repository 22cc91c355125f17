package faultapi

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/faultclient"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// node is a node with the name that it would have in a scenario: A, B, C, and their replicas A1, B1, C1.
type node struct {
	target.Node
	name         string
	index, shard int // at the start
	paused       bool
	side         string // the partitions that have named it

	// When it was last paused or killed, and its own line of CLUSTER NODES before that.
	stopped time.Time
	before  wire.NodeLine
}

func nameOf(index, primaries int) string {
	const letters = 26
	shard := index % primaries
	name := strings.Repeat(string(rune('A'+shard%letters)), 1+shard/letters)
	if index >= primaries {
		name += strconv.Itoa(index / primaries)
	}
	return name
}

func nodesOf(cluster target.Cluster, primaries int) (all []*node) {
	for i, n := range cluster.Nodes() {
		all = append(all, &node{Node: n, name: nameOf(i, primaries), index: i, shard: i % primaries})
	}
	return all
}

func namesOf(nodes []*node) (names []string) {
	for _, n := range nodes {
		names = append(names, n.name)
	}
	return names
}

func listOf(nodes []*node) string { return strings.Join(namesOf(nodes), ", ") }

func portOf(addr string) int {
	_, text, _ := net.SplitHostPort(addr)
	port, _ := strconv.Atoi(text)
	return port
}

// keyIn returns the key of "key:NAME".
func keyIn(text string) (key string, isKey bool, err error) {
	if key, isKey = strings.CutPrefix(text, "key:"); isKey && key == "" {
		err = invalidf("the name of a key is missing after key:")
	}
	return key, isKey, err
}

// find returns the node with a name, a port or an address, or for "key:NAME" the primary of a key.
func (s *service) find(ctx context.Context, text string) (*node, error) {
	if key, isKey, err := keyIn(text); err != nil {
		return nil, err
	} else if isKey {
		return s.survey(ctx).ownerOf(wire.SlotOf(key))
	}
	if i := slices.IndexFunc(s.nodes, func(n *node) bool { return strings.EqualFold(n.name, text) }); i >= 0 {
		return s.nodes[i], nil
	}
	port, _ := strconv.Atoi(text[strings.LastIndexByte(text, ':')+1:])
	for _, addrOf := range []func(*node) string{func(n *node) string { return s.addrFor(ctx, n) }, s.addrOf} {
		if i := slices.IndexFunc(s.nodes, func(n *node) bool { return portOf(addrOf(n)) == port }); i >= 0 {
			return s.nodes[i], nil
		}
	}
	return nil, invalidf(
		"there is no node %q: give a name such as A or A1, a port, or key:NAME for the primary of a key", text)
}

// findStopped is find, but "key:NAME" stays with the node that had the key when it was paused or killed.
func (s *service) findStopped(ctx context.Context, text string, paused bool) (found *node, err error) {
	key, isKey, _ := keyIn(text)
	for _, n := range s.nodes {
		if isKey && key != "" && n.before.Owns(wire.SlotOf(key)) && (n.paused || !paused) &&
			(found == nil || n.stopped.After(found.stopped)) {
			found = n
		}
	}
	if found == nil {
		return s.find(ctx, text)
	}
	return found, nil
}

// finder returns the node that a text means.
type finder func(s *service, ctx context.Context, text string) (*node, error)

// findAll returns the nodes of a request, each once.
func (s *service) findAll(ctx context.Context, r request, find finder) (nodes []*node, err error) {
	for _, text := range r.nodes {
		n, err := find(s, ctx, text)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(nodes, n) {
			nodes = append(nodes, n)
		}
	}
	return nodes, nil
}

var errNoNode = invalidf(`name a node: {"node": "A"}`)

// named returns the nodes of a request that must have some.
func (s *service) named(ctx context.Context, r request, find finder) ([]*node, error) {
	if len(r.nodes) == 0 {
		return nil, errNoNode
	}
	return s.findAll(ctx, r, find)
}

// able returns an ability of a node.
func able[T any](n *node, what string) (T, error) {
	ability, has := n.Node.(T)
	if !has {
		return ability, fmt.Errorf("this target cannot %s its nodes", what)
	}
	return ability, nil
}

func (s *service) describe(ctx context.Context) (all []faultclient.Node) {
	seen := s.survey(ctx)
	for _, n := range s.nodes {
		described := faultclient.Node{Name: n.name, Address: s.addrFor(ctx, n), Role: seen.roleOf(n),
			Slots: seen.own(n).SlotCount()}
		if primary := seen.primaryOf(n); primary != nil {
			described.ReplicaOf = primary.name
		}
		all = append(all, described)
	}
	return all
}
