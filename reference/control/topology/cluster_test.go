package topology

import (
	"hash/maphash"
	"testing"
)

// TestLastNodeRemains merges the answers of a cluster of one, which no other node knows.
func TestLastNodeRemains(t *testing.T) {
	const (
		last    = "a 127.0.0.1:7000@17000 myself,master - 0 1 1 connected 0-16383\n"
		other   = "b 127.0.0.1:7001@17001 master - 0 1 2 connected\n"
		removed = "b 127.0.0.1:7001@17001 myself,master - 0 1 2 connected\n"
	)
	for name, texts := range map[string][]string{
		"the other one is down":      {last + other},
		"the other one was reset":    {removed, last + other},
		"the other one is forgotten": {removed, last},
	} {
		var answers []Answer
		for _, text := range texts {
			view, err := NewReader(maphash.MakeSeed()).Read(text, "127.0.0.1:7000")
			if err != nil {
				t.Fatal(err)
			}
			answers = append(answers, Answer{View: view})
		}
		if c := Merge(answers); c.Owner[0] != "a" || !c.Node("a").Answers {
			t.Errorf("%s: the nodes are %+v", name, c.Nodes)
		}
	}
}
