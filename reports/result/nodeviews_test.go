package result

import (
	"fmt"
	"strings"
	"testing"
)

// cells formats the grid as text: a line for each node, with '!' before entries that differ from the majority.
func cells(g Beliefs) string {
	var b strings.Builder
	for _, s := range g.Subjects {
		fmt.Fprintf(&b, "%s ", s.Name)
	}
	for _, row := range g.Rows {
		fmt.Fprintf(&b, "\n%s:", row.Node.Name)
		for _, c := range row.Cells {
			text := strings.Join(append(append([]string{c.Role, c.Epoch}, c.Slots...), c.Trouble...), " ")
			switch {
			case !row.Node.Alive:
				text = "silent"
			case !c.Known:
				text = "unknown"
			}
			if c.Self {
				text = "self " + text
			}
			if c.Odd {
				text = "!" + text
			}
			fmt.Fprintf(&b, " [%s]", text)
		}
	}
	return b.String()
}

func TestBeliefs(t *testing.T) {
	a, b, c := strings.Repeat("a", 40), strings.Repeat("b", 40), strings.Repeat("c", 40)
	line := func(id, addr, flags, primary, rest string) string {
		return id + " " + addr + " " + flags + " " + primary + " 0 0 " + rest + "\n"
	}
	node := func(name, port, text string) NodeView {
		return NodeView{Name: name, Addr: "127.0.0.1:" + port, Alive: text != "", ClusterNodes: text}
	}
	for name, test := range map[string]struct {
		nodes []NodeView
		want  string
	}{
		"agreement, in the order of the scenario and not of the lines": {[]NodeView{
			node("A", "1", line(b, "127.0.0.1:2@12", "slave", a, "1 connected")+
				line(a, "127.0.0.1:1@11", "myself,master", "-", "1 connected 0-9 12")),
			node("B", "2", line(a, "127.0.0.1:1@11", "master", "-", "1 connected 0-9 12")+
				line(b, "127.0.0.1:2@12,host", "myself,slave", a, "1 connected")),
		}, "A B \nA: [self primary 1 0–9 12] [replica of A 1]\nB: [primary 1 0–9 12] [self replica of A 1]"},
		"a dead node is known by its address": {[]NodeView{
			node("A", "1", ""),
			node("B", "2", line(a, "127.0.0.1:1@11", "master,fail", "-", "1 disconnected 5")+
				line(b, "127.0.0.1:2@12", "myself,master", "-", "2 connected")),
		}, "A B \nA: [silent] [silent]\nB: [primary 1 5 fail link down] [self primary 2]"},
		"one of three thinks otherwise": {[]NodeView{
			node("A", "1", line(a, "127.0.0.1:1@11", "myself,master", "-", "1 connected")+
				line(b, ":2@12", "master", "-", "4 connected")),
			node("B", "2", line(a, "127.0.0.1:1@11", "master", "-", "1 disconnected")+line(b, ":2@12", "myself,master",
				"-", "4 connected")),
			node("C", "3", line(a, "127.0.0.1:1@11", "master,fail?", "-", "1 connected")+line(b, ":2@12", "master", "-",
				"3 connected")+line(c, ":3@13", "myself,master", "-", "0 connected")),
		}, "A B C \nA: [self primary 1] [primary 4] [unknown]\nB: [primary 1 link down] [self primary 4] " +
			"[unknown]\nC: [!primary 1 fail?] [!primary 3] [!self primary 0]"},
		"open slots name nodes and are nobody else's business": {[]NodeView{
			node("A", "1", line(a, ":1@11", "myself,master", "-", "1 connected 866 [866->-"+b+"] [7-<-"+c+"]")+
				line(b, ":2@12", "master", "-", "2 connected")),
			node("B", "2", line(a, ":1@11", "master", "-", "1 connected 866")+line(b, ":2@12", "myself,master", "-",
				"2 connected")),
		}, "A B \nA: [self primary 1 866 866 → B 7 ← cccccccc] [primary 2]\nB: [primary 1 866] [self primary 2]"},
		"strangers come last, by the head of their id": {[]NodeView{
			node("A", "1", line(c, ":9@19", "handshake", "-", "0 connected")+line(a, ":1@11", "myself,master", "-",
				"1 connected")),
		}, "A cccccccc \nA: [self primary 1] [unknown role 0 handshake]"},
		"text that is no reply at all": {[]NodeView{node("A", "1", "ERR unknown command\nx\n")}, "\nA:"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := cells(ReadBeliefs(test.nodes)); got != test.want {
				t.Errorf("got\n%s\nwant\n%s", got, test.want)
			}
		})
	}
}

func FuzzBeliefs(f *testing.F) {
	const line = "07c37dfeb235213a872192d90877d0cd55635b91 127.0.0.1:30004@31004,host slave,fail? " +
		"e7d1eecce10fd6bb5eb35b9f99a514335d9ba9ca 0 1426238317239 4 connected 5-9 [3->-e7d1eecce10fd6bb5eb35b9f99a514335d9ba9ca]\n"
	f.Add(line, line+line)
	f.Add("a b c d e f g h [1->-] [->-] ]", "a b myself, a e f g h [")
	f.Fuzz(func(t *testing.T, first, second string) {
		g := ReadBeliefs([]NodeView{{Name: "A", Alive: true, ClusterNodes: first},
			{Name: "B", Addr: "b", ClusterNodes: second}})
		for _, row := range g.Rows {
			if len(row.Cells) != len(g.Subjects) {
				t.Fatalf("%d cells for %d subjects", len(row.Cells), len(g.Subjects))
			}
		}
	})
}
