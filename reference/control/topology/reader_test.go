package topology

import (
	"hash/maphash"
	"strings"
	"testing"
)

// saidBy is the reply of one of three nodes, with the lines in an order of its own.
func saidBy(self int, change ...string) string {
	lines := []string{
		"a 10.0.0.1:7000@17000 master - 0 1 1 connected 0-5460\n",
		"b 10.0.0.2:7000@17000 master - 0 1 2 connected 5461-10922\n",
		"c 10.0.0.3:7000@17000 master - 0 1 3 connected 10923-16383\n",
	}
	lines[self] = strings.Replace(lines[self], " master", " myself,master", 1)
	return strings.NewReplacer(change...).Replace(lines[self] + lines[(self+1)%3] + lines[(self+2)%3])
}

// TestEqualRepliesAreParsedOnce checks that views share their list of nodes exactly while the replies are equal, and
// that each view is correct.
func TestEqualRepliesAreParsedOnce(t *testing.T) {
	for _, c := range []struct {
		name, text string
		shared     bool
	}{
		{"another order, and other times", saidBy(1, "- 0 1 ", "- 7 1234 "), true},
		{"a node in handshake", saidBy(1) + "f 10.0.0.9:7000@17000 handshake - 0 0 0 disconnected\n", true},
		{"a slot that belongs to its neighbour", saidBy(1, "-5460", "-5459", "5461-", "5460-"), false},
		{"an open slot", saidBy(1, "-10922", "-10922 [6000->-c]"), false},
		{"a node that is suspected", saidBy(1, "c 10.0.0.3:7000@17000 master", "c 10.0.0.3:7000@17000 master,fail?"),
			false},
		{"the last words of two nodes exchanged", saidBy(1, "0-5460", "0-10922", "5461-10922", "5461-5460"), false},
	} {
		r := NewReader(maphash.MakeSeed())
		first, err := r.Read(saidBy(0), "10.0.0.1:7000")
		if err != nil {
			t.Fatal(err)
		}
		second, err := r.Read(c.text, "10.0.0.2:7000")
		if strings.Contains(c.name, "exchanged") {
			if err == nil {
				t.Errorf("%s: a range that ends before it begins was taken for another answer", c.name)
			}
			continue
		}
		if err != nil || second.Self != "b" {
			t.Fatalf("%s: %+v, %v", c.name, second, err)
		}
		if shared := &first.Nodes[0] == &second.Nodes[0]; shared != c.shared {
			t.Errorf("%s: the list is shared: %v", c.name, shared)
		}
		if again, err := r.Read(c.text, "10.0.0.2:7000"); err != nil || again != second {
			t.Errorf("%s: what was said again was read again", c.name)
		}
		plain, err := ParseView(c.text, "10.0.0.2:7000")
		if err != nil {
			t.Fatal(err)
		}
		for _, node := range plain.Nodes {
			same := second.Node(node.ID)
			if same == nil || same.Slots != node.Slots || same.Address != node.Address ||
				len(same.Migrating) != len(node.Migrating) || same.Failed() != node.Failed() || same.Has("myself") {
				t.Errorf("%s: %+v became %+v", c.name, node, same)
			}
		}
	}
}

// TestUnknownHost queries a node that does not know its own host: it gets the one at which it was queried.
func TestUnknownHost(t *testing.T) {
	r := NewReader(maphash.MakeSeed())
	text := "a :7000@17000 myself,master - 0 0 0 connected\n"
	for _, address := range []string{"10.0.0.1:7000", "host:7000", "10.0.0.1:7000"} {
		view, err := r.Read(text, address)
		if err != nil || view.Node("a").Address != address {
			t.Errorf("asked at %s: %+v, %v", address, view, err)
		}
	}
	r.Forget([]string{"host:7000"})
	if len(r.replies) != 1 {
		t.Errorf("what was said at %d addresses is kept", len(r.replies))
	}
}
