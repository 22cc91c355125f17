package load

import "math/rand/v2"

// node is a primary with its connections and the entries whose keys it serves.
type node struct {
	addr  string
	conns []*conn
	next  int // index of the next connection in an open loop

	// used cyclically with a period of circle; the first entries are repeated at the end, so that every batch is
	// contiguous
	entries []entry
	circle  int
	cursor  int
	once    bool // use the entries once, not cyclically
}

// load sets the entries.
func (n *node) load(entries []entry, pipeline int, once bool) {
	n.circle, n.cursor, n.once = len(entries), 0, once
	n.entries = entries
	if once || n.circle == 0 {
		return
	}
	n.entries = append(make([]entry, 0, n.circle+pipeline), entries...)
	for i := range pipeline - 1 {
		n.entries = append(n.entries, entries[i%n.circle])
	}
}

// take returns the next batch; empty if there are no entries.
func (n *node) take(pipeline int) []entry {
	if n.circle == 0 || n.once && n.cursor >= n.circle {
		return nil
	}
	end := n.cursor + pipeline
	if n.once {
		end = min(end, n.circle)
	}
	requests := n.entries[n.cursor:end:end]
	n.cursor = end
	if !n.once {
		n.cursor %= n.circle
	}
	return requests
}

// nextConn returns the next connection in turn.
func (n *node) nextConn() *conn {
	n.next = (n.next + 1) % len(n.conns)
	return n.conns[n.next]
}

// draw picks a node at random, weighted by the number of its entries.
func draw(nodes []*node, r *rand.Rand) *node {
	if len(nodes) == 1 {
		return nodes[0]
	}
	total := 0
	for _, n := range nodes {
		total += n.circle
	}
	at := r.IntN(max(total, 1))
	for _, n := range nodes {
		if at -= n.circle; at < 0 {
			return n
		}
	}
	return nodes[0]
}
