package discovery_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/discovery"
)

// world simulates nodes that learn of each other by gossip.
type world struct {
	chance *rand.Rand
	nodes  []*node
}

type node struct {
	id, address string
	up, slots   bool
	known       map[*node]bool
	heard       map[*node]bool // nodes that it knows to have slots
	seeds       []*node
	seeker      discovery.Seeker
}

func newWorld(seed uint64, count int) *world {
	w := &world{chance: rand.New(rand.NewPCG(seed, 1))}
	for i := range count {
		w.nodes = append(w.nodes,
			&node{id: fmt.Sprintf("%04x", w.chance.IntN(1<<16)*32+i), address: fmt.Sprintf("127.0.0.1:%d", 7000+i),
				known: map[*node]bool{}, heard: map[*node]bool{}})
	}
	return w
}

// form makes a cluster with slots of some nodes.
func form(nodes ...*node) {
	for _, n := range nodes {
		n.up, n.slots = true, true
		for _, other := range nodes {
			n.heard[other] = true
			if other != n {
				n.known[other] = true
			}
		}
	}
}

func (n *node) view(t *testing.T) *discovery.View {
	line := func(of *node, flags string) string {
		text := fmt.Sprintf("%s %s@1%s,name %s - 0 0 0 connected", of.id, of.address, of.address[10:], flags)
		if n.heard[of] {
			text += " 0-5"
		}
		return text + "\n"
	}
	var text strings.Builder
	text.WriteString(line(n, "myself,master"))
	for other := range n.known {
		text.WriteString(line(other, "master"))
	}
	view, err := discovery.Read(text.String())
	if err != nil {
		t.Fatal(err)
	}
	return view
}

// look does for a node what package server does.
func (w *world) look(t *testing.T, n *node) {
	own := n.view(t)
	if !n.up || !n.seeker.Seeks(own) {
		return
	}
	var answers []discovery.Answer
	for _, seed := range n.seeds {
		if seed.up {
			answers = append(answers, discovery.Answer{Address: seed.address, View: seed.view(t)})
		}
	}
	next, _ := n.seeker.Choose(own, answers)
	for _, met := range w.nodes {
		if next != nil && met.address == next.Address {
			n.known[met], met.known[n] = true, true
		}
	}
}

// gossip passes the knowledge of a random node to another one.
func (w *world) gossip() {
	n := w.nodes[w.chance.IntN(len(w.nodes))]
	for friend := range n.known {
		for other := range friend.known {
			if other != n {
				n.known[other], other.known[n] = true, true
			}
		}
		for other := range friend.heard {
			n.heard[other] = true
		}
		return // one per turn is enough
	}
}

// reach returns all nodes that a node will eventually know.
func reach(n *node, all map[*node]bool) map[*node]bool {
	if !all[n] {
		all[n] = true
		for other := range n.known {
			reach(other, all)
		}
	}
	return all
}

// TestSameListOneCluster starts nodes with the same seeds in random order and at different times.
func TestSameListOneCluster(t *testing.T) {
	for seed := range uint64(40) {
		w := newWorld(seed, 6)
		for _, n := range w.nodes {
			n.seeds = w.nodes[:1+seed%6]
		}
		if seed%3 == 0 {
			form(w.nodes[0])
		}
		for _, i := range w.chance.Perm(6) {
			w.nodes[i].up = true
			for range w.chance.IntN(20) {
				w.look(t, w.nodes[w.chance.IntN(6)])
				w.gossip()
			}
		}
		for range 200 {
			w.look(t, w.nodes[w.chance.IntN(6)])
			w.gossip()
		}
		if together := len(reach(w.nodes[0], map[*node]bool{})); together != 6 {
			t.Fatalf("seed %d: only %d of 6 nodes are together", seed, together)
		}
	}
}

// TestClustersStayApart: two clusters have each other's nodes as seeds, and new nodes have seeds in both.
func TestClustersStayApart(t *testing.T) {
	for seed := range uint64(40) {
		w := newWorld(seed, 9)
		form(w.nodes[:3]...)
		form(w.nodes[3:6]...)
		for _, n := range w.nodes {
			n.seeds = w.nodes[:6]
		}
		for range 300 {
			i := w.chance.IntN(9)
			w.nodes[i].up = true
			w.look(t, w.nodes[i])
			w.gossip()
		}
		if reach(w.nodes[0], map[*node]bool{})[w.nodes[3]] {
			t.Fatalf("seed %d: two clusters have become one", seed)
		}
		for _, n := range w.nodes[6:] {
			if len(n.known) == 0 {
				t.Fatalf("seed %d: a new node has joined neither", seed)
			}
		}
	}
}

// TestMovedAddress: only a node that is known, and that knows us, can announce a new address.
func TestMovedAddress(t *testing.T) {
	own, err := discovery.Read(
		"a 127.0.0.1:1@11 myself,master - 0 0 1 connected 0-5\nb 127.0.0.1:2@12 master,fail - 0 0 2 disconnected 6-9\n")
	if err != nil {
		t.Fatal(err)
	}
	for text, moved := range map[string]bool{
		"b 127.0.0.1:3@13 myself,master - 0 0 2 connected 6-9\na 127.0.0.1:1@11 master - 0 0 1 disconnected 0-5\n": true,
		// it was reset and has joined another cluster
		"b 127.0.0.1:3@13 myself,master - 0 0 2 connected\nc 127.0.0.1:4@14 master - 0 0 1 connected 0-5\n": false,
	} {
		seed, err := discovery.Read(text)
		if err != nil {
			t.Fatal(err)
		}
		seeker := discovery.Seeker{}
		if !seeker.Seeks(own) {
			t.Fatal("nobody looks for a node that is lost")
		}
		if next, _ := seeker.Choose(own,
			[]discovery.Answer{{Address: "127.0.0.1:3", View: seed}}); next != nil != moved {
			t.Errorf("%s: met: %v", text, next != nil)
		}
	}
}

// TestRemovedStaysOut: a node that was removed from its cluster does not rejoin by itself.
func TestRemovedStaysOut(t *testing.T) {
	w := newWorld(1, 2)
	form(w.nodes[0])
	w.nodes[1].up, w.nodes[1].seeds = true, w.nodes[:1]
	w.look(t, w.nodes[1])
	if len(w.nodes[1].known) != 1 {
		t.Fatal("the node has not joined")
	}
	w.look(t, w.nodes[1])
	clear(w.nodes[1].known)
	w.look(t, w.nodes[1])
	if len(w.nodes[1].known) > 0 {
		t.Error("the node has joined again")
	}
}
