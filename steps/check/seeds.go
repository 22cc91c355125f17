package check

import (
	"cmp"
	"context"
	"slices"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// announced returns the addresses that the nodes give for each id. An address that this check was given may lead to
// another node with each connection, so it only stands for a node if it is among these.
func announced(members []*Node) map[string][]string {
	all := map[string][]string{}
	for _, n := range members {
		for _, line := range n.View {
			if n.nameless && line.ID == n.ID {
				continue
			}
			for _, addr := range addressesOf(line) {
				if !slices.Contains(all[line.ID], addr) {
					all[line.ID] = append(all[line.ID], addr)
				}
			}
		}
	}
	return all
}

// isAt reports whether a node has answered at one of the addresses that are announced for it, if there are any.
func (n *Node) isAt(addrs []string) bool { return len(addrs) == 0 || slices.Contains(addrs, n.Addr) }

// sharesAddress reports whether a node is in contact with another that announces the address at which it has answered.
func (n *Node) sharesAddress() bool {
	return slices.ContainsFunc(n.View, func(line wire.NodeLine) bool {
		return line.ID != n.ID && !isLost(line) && slices.Contains(addressesOf(line), n.Addr)
	})
}

// bestAnswer returns the answer of a node at an announced address. If there is none, it returns the one at hand, with
// the reason.
func (l *collector) bestAnswer(n Node, addrs []string) Node {
	for _, addr := range addrs {
		if there := l.answers[addr]; there != nil && there.ID == n.ID && !n.isAt(addrs) {
			n = *there
		}
	}
	if !n.isAt(addrs) {
		n.detour = "another node answers at " + addrs[0]
		if there := l.answers[addrs[0]]; there != nil {
			if there.silence != absent { // it is there, and has stopped answering
				return Node{Addr: there.Addr, ID: n.ID, Trouble: there.Trouble, silence: there.silence}
			}
			n.detour = cmp.Or(there.Trouble, n.detour)
		}
	} else if n.sharesAddress() {
		n.detour = "several nodes announce " + n.Addr
	}
	return n
}

// isBalanced reports whether further connections to the address of an answer fail to reach the same node.
func (l *collector) isBalanced(ctx context.Context, n *Node) bool {
	const tries = 8
	for range tries {
		if l.idAt(ctx, n.Addr) != n.ID {
			return true
		}
	}
	return false
}

// entry returns an announced address that works, or "".
func (p *clusterView) entry() string {
	for _, n := range p.Nodes {
		if n.Trouble == "" && !n.Loading && n.detour == "" {
			return n.Addr
		}
	}
	return ""
}

// reached returns the announced addresses that have answered.
func (f *Facts) reached() (all []string) {
	for _, n := range f.Nodes {
		if n.Trouble == "" && n.detour == "" {
			all = append(all, n.Addr)
		}
	}
	return all
}

// overlaps reports whether two checks have a node in common.
func (f *Facts) overlaps(other *Facts) bool {
	return slices.ContainsFunc(f.Nodes, func(a Node) bool {
		return slices.ContainsFunc(other.Nodes, func(b Node) bool { return a.ID == b.ID })
	})
}
