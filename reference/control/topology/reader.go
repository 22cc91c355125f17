package topology

import (
	"hash/maphash"
	"slices"
	"strings"
)

// Reader parses CLUSTER NODES replies. In an idle cluster the nodes keep giving the same reply, apart from the "myself"
// flag and the ping times. A reply is parsed once, and all equal views share one list of nodes.
type Reader struct {
	seed    maphash.Seed
	replies map[string]parsedReply // by the address where the node was queried
}

// parsedReply is a reply: its checksum and the parsed view.
type parsedReply struct {
	sum  uint64
	view *View
}

// NewReader makes a reader. The seed is for the checksums.
func NewReader(seed maphash.Seed) *Reader {
	return &Reader{seed: seed, replies: map[string]parsedReply{}}
}

// Read parses the reply of the node at an address. An unchanged reply gives the same view. Nodes have no "myself" flag:
// View.Self is the id of the node that replied.
func (r *Reader) Read(text, askedAt string) (*View, error) {
	self, sum := r.sum(text, askedAt)
	if before := r.replies[askedAt]; before.view != nil && before.sum == sum && before.view.Self == self {
		return before.view, nil
	}
	view := r.equalView(self, sum)
	if view == nil {
		var err error
		if view, err = ParseView(text, askedAt); err != nil {
			return nil, err
		}
		for i := range view.Nodes {
			view.Nodes[i].Flags = without(view.Nodes[i].Flags, "myself")
		}
	}
	r.replies[askedAt] = parsedReply{sum, view}
	return view, nil
}

// equalView returns a view that shares the nodes of an equal reply of another node, or nil.
func (r *Reader) equalView(self string, sum uint64) *View {
	for _, other := range r.replies {
		if other.sum == sum && other.view.Node(self) != nil {
			return &View{Self: self, Nodes: other.view.Nodes}
		}
	}
	return nil
}

// Forget drops the replies of all addresses but these.
func (r *Reader) Forget(others []string) {
	for address := range r.replies {
		if !slices.Contains(others, address) {
			delete(r.replies, address)
		}
	}
}

// sum returns the id of the node that replied, and a checksum that is equal for replies with the same nodes in any
// order.
func (r *Reader) sum(text, askedAt string) (self string, sum uint64) {
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		var one maphash.Hash
		one.SetSeed(r.seed)
		id, isStranger := "", false
		for i := 0; line != ""; i++ {
			word, rest, _ := strings.Cut(line, " ")
			line = rest
			switch i {
			case 0:
				id = word
			case 1:
				if strings.HasPrefix(word, ":") { // the node does not know its own host: use the one it was queried at
					_, _ = one.WriteString(askedAt) // maphash never fails
				}
			case 2:
				isStranger = strings.Contains(word, "handshake") // ParseView drops nodes in handshake
				flags, own := strings.CutPrefix(word, "myself,")
				if own {
					self = id
				}
				word = flags
			case 4, 5: // ping-sent and pong-received
				continue
			}
			_, _ = one.WriteString(word)
			_ = one.WriteByte(' ')
		}
		if !isStranger {
			sum += one.Sum64()
		}
	}
	return self, sum
}
