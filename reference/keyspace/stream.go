package keyspace

import (
	"iter"
	"slices"
	"sort"
)

// Stream is a stream: a log of entries sorted by ID. Consumer groups are in streamgroup.go, idempotent producers in
// streamproducers.go.
//
// The entries are packed into nodes (streamnode.go), in the same format as in Redis's memory and files. So a stream
// uses little memory, is written to files without decoding, and is trimmed by the same whole nodes as in Redis. The key
// of an empty stream stays.
type Stream struct {
	// LastID is the largest ID that was added or set (XSETID).
	LastID StreamID
	// DeletedID is the largest ID of an entry deleted by XDEL, not by trimming; 0-0: none.
	DeletedID StreamID
	// Added is the number of entries ever added.
	Added uint64
	// SentOnce and SentAgain count the entries that producers have sent for the first time, and repeatedly.
	SentOnce, SentAgain uint64

	nodes  []*streamNode
	first  StreamID // ID of the first entry; 0-0: none
	n      int
	groups []*StreamGroup // sorted by name
	acc    account

	producers []*Producer // sorted by name
	recall    Recall
	swept     int // index of the producer that was checked last by Sweep
}

// NewStream returns an empty stream.
func NewStream() *Stream { return new(Stream) }

// Len returns the number of entries.
func (s *Stream) Len() int { return s.n }

// First returns the ID of the first entry; 0-0: none.
func (s *Stream) First() StreamID { return s.first }

// Front returns the ID of the first entry in memory, which may be marked as deleted; StreamIDMax: none.
func (s *Stream) Front() StreamID {
	if len(s.nodes) == 0 {
		return StreamIDMax
	}
	return s.nodes[0].first
}

// Top returns the ID of the last entry; 0-0: none.
func (s *Stream) Top() (top StreamID) {
	s.each(StreamID{}, StreamIDMax, true, func(_ *streamNode, e streamEntry) bool {
		top = e.id
		return false
	})
	return top
}

// Has reports whether an entry exists.
func (s *Stream) Has(id StreamID) (has bool) {
	s.each(id, id, false, func(*streamNode, streamEntry) bool {
		has = true
		return false
	})
	return has
}

// Add appends an entry. Its ID must be larger than LastID. words are its fields and values.
func (s *Stream) Add(id StreamID, words [][]byte) {
	n := s.room(id, words)
	size := len(n.packed)
	n.add(id, words)
	s.acc.add(len(n.packed) - size)
	s.n++
	s.Added++
	s.LastID = id
	if s.n == 1 {
		s.first = id
	}
}

// room returns the node for a new entry, and creates it if the last one is full.
func (s *Stream) room(id StreamID, words [][]byte) *streamNode {
	limits := s.acc.limits()
	if len(s.nodes) > 0 {
		last := s.nodes[len(s.nodes)-1]
		if !last.isFull(words, limits) {
			return last
		}
		last.packed = slices.Clone(last.packed) // trim its capacity, as it will not grow any more
	}
	n := newStreamNode(id, words)
	s.nodes = append(s.nodes, n)
	s.acc.add(len(n.packed) + streamNodeBytes)
	return n
}

// Delete removes an entry and reports whether it existed.
func (s *Stream) Delete(id StreamID) (deleted bool) {
	s.each(id, id, false, func(n *streamNode, e streamEntry) bool {
		deleted = true
		s.n--
		n.kill(e)
		if n.live == 0 {
			i := slices.Index(s.nodes, n)
			s.forget(n)
			s.nodes = slices.Delete(s.nodes, i, i+1)
		}
		return false
	})
	if !deleted {
		return false
	}
	if s.DeletedID.Before(id) {
		s.DeletedID = id
	}
	if id == s.first {
		s.findFirst()
	}
	return true
}

// StreamTrim has the options for trimming.
type StreamTrim struct {
	ByID   bool
	Length int      // MAXLEN, unless ByID
	MinID  StreamID // MINID, if ByID
	// Whole removes only whole nodes (~), which may leave more entries but is faster.
	Whole bool
	// Limit is the largest number of entries to remove; 0: no limit.
	Limit int
}

// Trim removes entries from the start and returns their number.
func (s *Stream) Trim(t StreamTrim) (removed int) {
	for len(s.nodes) > 0 {
		n := s.nodes[0]
		if !t.ByID && s.n <= t.Length || t.Limit > 0 && removed+n.live > t.Limit {
			break
		}
		goes := s.n-n.live >= t.Length
		if t.ByID {
			goes = n.read(n.before(len(n.packed))).id.Before(t.MinID)
		}
		if !goes {
			if !t.Whole {
				removed += s.trimNode(n, t)
			}
			break
		}
		s.forget(n)
		s.n -= n.live
		removed += n.live
		s.nodes[0] = nil
		s.nodes = s.nodes[1:]
	}
	if removed > 0 {
		s.findFirst()
	}
	return removed
}

// trimNode removes the first entries of a node.
func (s *Stream) trimNode(n *streamNode, t StreamTrim) (removed int) {
	for at := n.start; at < len(n.packed); {
		e := n.read(at)
		if t.ByID && !e.id.Before(t.MinID) || !t.ByID && s.n <= t.Length {
			break
		}
		if !e.dead {
			n.kill(e)
			s.n--
			removed++
		}
		at = n.end(e)
	}
	return removed
}

// forget subtracts the memory of a node.
func (s *Stream) forget(n *streamNode) { s.acc.add(-len(n.packed) - streamNodeBytes) }

// findFirst updates first, starting the search at its old value.
func (s *Stream) findFirst() {
	from := s.first
	s.first = StreamID{}
	s.each(from, StreamIDMax, false, func(_ *streamNode, e streamEntry) bool {
		s.first = e.id
		return false
	})
}

// Range iterates over the entries from from to to, inclusive; backwards if reverse. words are fields and values, valid
// until the next entry. The stream must not change meanwhile.
func (s *Stream) Range(from, to StreamID, reverse bool) iter.Seq2[StreamID, [][]byte] {
	return func(yield func(id StreamID, words [][]byte) bool) {
		var r wordReader
		s.each(from, to, reverse, func(n *streamNode, e streamEntry) bool { return yield(e.id, r.words(n, e)) })
	}
}

// each visits entries from from to to, or backwards, until visit returns false.
func (s *Stream) each(from, to StreamID, reverse bool, visit func(*streamNode, streamEntry) (more bool)) {
	if reverse {
		for i := s.nodeOf(to); i >= 0; i-- {
			n := s.nodes[i]
			for at := len(n.packed); at > n.start; {
				at = n.before(at)
				e := n.read(at)
				if e.id.Before(from) || !e.dead && !to.Before(e.id) && !visit(n, e) {
					return
				}
			}
		}
		return
	}
	for i := max(s.nodeOf(from), 0); i < len(s.nodes); i++ {
		n := s.nodes[i]
		for at := n.start; at < len(n.packed); {
			e := n.read(at)
			if to.Before(e.id) || !e.dead && !e.id.Before(from) && !visit(n, e) {
				return
			}
			at = n.end(e)
		}
	}
}

// nodeOf returns the index of the node for an ID; -1 if it is before all nodes.
func (s *Stream) nodeOf(id StreamID) int {
	return sort.Search(len(s.nodes), func(i int) bool { return id.Before(s.nodes[i].first) }) - 1
}

// Packed iterates over the nodes in the format of RDB files: a listpack, in which IDs are relative to first. It is
// valid until the next one.
func (s *Stream) Packed() iter.Seq2[StreamID, []byte] {
	return func(yield func(first StreamID, listpack []byte) bool) {
		var scratch []byte
		for _, n := range s.nodes {
			scratch = n.appendListpack(scratch[:0])
			if !yield(n.first, scratch) {
				return
			}
		}
	}
}

// AddPacked appends a node from Packed or from redis-server. It returns false, and adds nothing, if the node is
// invalid.
func (s *Stream) AddPacked(first StreamID, listpack []byte) bool {
	n, last, ok := parseStreamNode(first, listpack)
	// only the first node can consist of deleted entries, after trimming
	if !ok || len(s.nodes) > 0 && (!s.LastID.Before(first) || n.live == 0) {
		return false
	}
	s.nodes = append(s.nodes, n)
	s.acc.add(len(n.packed) + streamNodeBytes)
	s.n += n.live
	s.Added += uint64(n.live)
	s.LastID = last
	if s.n == n.live {
		s.first = first
		s.findFirst()
	}
	return true
}

// Nodes returns the number of nodes.
func (s *Stream) Nodes() int { return len(s.nodes) }

// NodeIDs iterates over the first ID of each node.
func (s *Stream) NodeIDs() iter.Seq[StreamID] {
	return func(yield func(StreamID) bool) {
		for _, n := range s.nodes {
			if !yield(n.first) {
				return
			}
		}
	}
}

// Type implements Object.
func (s *Stream) Type() Type { return StreamType }

// Encoding is "stream".
func (s *Stream) Encoding() string { return "stream" }

// Clone returns a copy.
func (s *Stream) Clone() Object {
	c := *s
	c.acc = s.acc.ofClone()
	c.nodes = make([]*streamNode, len(s.nodes))
	for i, n := range s.nodes {
		copied := *n
		copied.packed = slices.Clone(n.packed) // deletion modifies it in place
		c.nodes[i] = &copied
	}
	c.groups = make([]*StreamGroup, len(s.groups))
	for i, g := range s.groups {
		c.groups[i] = g.clone(&c)
	}
	c.producers = make([]*Producer, len(s.producers))
	for i, p := range s.producers {
		c.producers[i] = p.clone()
	}
	return &c
}

func (s *Stream) account() *account { return &s.acc }

// hold does nothing: limits apply only to new nodes.
func (s *Stream) hold() {}
