package invariant

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/puppet"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

func TestInvariantsWithinAView(t *testing.T) {
	a, b := &cluster.Member{Name: "A", ID: "a"}, &cluster.Member{Name: "B", ID: "b"}
	c := &cluster.Cluster{Members: []*cluster.Member{a, b}}
	for want, other := range map[string]wire.NodeLine{
		"": {ID: "b", Flags: []string{"slave", "fail"}, PrimaryID: "a"},
		"invariant: node A says that B has failed, and that it may be failing": {
			ID: "b", Flags: []string{"master", "fail?", "fail"}},
		"invariant: node A says that B is a replica of c, which it does not list": {
			ID: "b", Flags: []string{"slave"}, PrimaryID: "c"},
	} {
		v := &cluster.View{Of: a, Cluster: c,
			Lines: []wire.NodeLine{{ID: "a", Flags: []string{"myself", "master"}}, other}}
		got := ""
		if err := contradiction(v); err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestInvariantDoubleVote(t *testing.T) {
	p, err := puppet.New(bus.NewID())
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	voter := &cluster.Member{Name: "B", ID: bus.NewID()}
	w := &world.World{Cluster: &cluster.Cluster{Members: []*cluster.Member{voter}},
		Puppets: map[string]*puppet.Puppet{"X": p}}
	vote := func(epoch uint64) {
		p.Log.Add(bus.Seen{From: voter.ID, Frame: &bus.Frame{Type: bus.Vote, Sender: voter.ID, CurrentEpoch: epoch}})
	}
	vote(7)
	vote(8)
	if err := noDoubleVote(w); err != nil {
		t.Error(err)
	}
	vote(8)
	if err := noDoubleVote(w); err == nil ||
		err.Error() != "invariant: node B voted more than once in epoch 8, seen on the way to puppet X" {
		t.Errorf("got %v", err)
	}
}

// TestInvariantNodesConfOfMigratedReplica allows nodes.conf to be outdated in one way: redis-server does not save at
// once that it has itself migrated to an orphaned primary. It does save the same of another node.
func TestInvariantNodesConfOfMigratedReplica(t *testing.T) {
	moved, other := &cluster.Member{Name: "B1", ID: "b1"}, &cluster.Member{Name: "C1", ID: "c1"}
	c := &cluster.Cluster{Members: []*cluster.Member{moved, other}}
	follows := func(primary string, of *cluster.Member) *cluster.View {
		return &cluster.View{Of: of, Cluster: c,
			Lines: []wire.NodeLine{{ID: moved.ID, Flags: []string{"slave"}, PrimaryID: primary}}}
	}
	for of, want := range map[*cluster.Member]bool{moved: true, other: false} {
		said, saved := follows("a", of), follows("b", of)
		if same := slices.Equal(persistentState(said, saved), persistentState(saved, saved)); same != want {
			t.Errorf("B1 follows A, and B in the nodes.conf of %s: same is %t", of.Name, same)
		}
	}
}

// values answers like a node with these strings, all with the same expiry.
type values struct {
	texts   map[string]string
	expires int64
}

func (v values) Pipeline(keys []string, command func(string) []string) (replies []wire.Value, err error) {
	for _, key := range keys {
		reply := wire.Value{Kind: wire.Bulk, Text: v.texts[key]}
		switch command(key)[0] {
		case "TYPE":
			reply = wire.Value{Kind: wire.Simple, Text: "string"}
		case "PEXPIRETIME":
			reply = wire.Value{Kind: wire.Integer, Text: strconv.Itoa(int(v.expires))}
		}
		replies = append(replies, reply)
	}
	return replies, nil
}

func TestInvariantReplicaMatchesPrimary(t *testing.T) {
	holds := func(name, stream string, expires int64, texts map[string]string) *nodeData {
		all := wire.NodeLine{Flags: []string{"myself"}, Slots: []wire.SlotRange{{From: 0, To: wire.Slots - 1}}}
		h := &nodeData{inspector: inspector{m: &cluster.Member{Name: name}},
			v:    &cluster.View{Lines: []wire.NodeLine{all}},
			from: values{texts, expires}, offset: stream}
		for key := range texts {
			h.keys = append(h.keys, key)
		}
		slices.Sort(h.keys)
		return h
	}
	primary := holds("A", "x 9", 5, map[string]string{"a": "1", "b": "2"})
	withFunctions := holds("A1", "x 9", 5, map[string]string{"a": "1", "b": "2"})
	withFunctions.libraries = []string{"#!lua name=f"}
	for want, replica := range map[string]*nodeData{
		`replica A1 has the function libraries ["#!lua name=f"], and its primary A []`: withFunctions,
		"": holds("A1", "x 9", 5, map[string]string{"a": "1", "b": "2"}),
		`replica A1 is at offset "x 8", and its primary A at "x 9"`: holds("A1", "x 8", 5, nil),
		`replica A1 holds 1 keys, and its primary A 2 keys with "b" among them`: holds("A1", "x 9", 5,
			map[string]string{"a": "1"}),
		`key "b" on replica A1 is the string "3", and on its primary A the string "2"`: holds(
			"A1", "x 9", 5, map[string]string{"a": "1", "b": "3"}),
		`key "a" on replica A1 is a string that expires at 6, and on its primary A a string that expires at 5`: holds(
			"A1", "x 9", 6, map[string]string{"a": "1", "b": "2"}),
	} {
		got := ""
		if err := matchesPrimary(replica, primary); err != nil {
			got = strings.TrimPrefix(err.Error(), "invariant: ")
		}
		if got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
