package steps

import (
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"github.com/clusterspec/clusterspec/compose/puppet"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/reports"
)

// TestInvariants breaks each invariant with a lie. It begins with the first write, so that the cluster can form; the
// steps of the scenario do not notice it.
func TestInvariants(t *testing.T) {
	for lie, want := range map[string]string{
		"slot-with-two-owners":  `invariant: slot 5 has two owners: node A says A, and node C says C`,
		"two-owners-in-a-view":  `invariant: slot 5 has two owners: node A says that A and C own it`,
		"same-config-epochs":    `invariant: A and B have the same config epoch 7 on node A`,
		"config-epoch-falls":    `invariant: node C: its config epoch decreased from 3 to 0`,
		"current-epoch-falls":   `invariant: node A: its current epoch decreased from 9 to 4`,
		"conf-of-another-time":  `and its nodes.conf "A is a primary with slots 0-5459 and config epoch 1"`,
		"conf-that-is-broken":   `invariant: nodes.conf of node A cannot be loaded`,
		"conf-with-a-late-vote": `invariant: nodes.conf of node A: the last vote was in epoch 99, after the current epoch 9`,
		"logs-a-crash":          `invariant: node A logged "=== REDIS BUG REPORT START`,
		"keeps-a-stray-key":     `invariant: node B holds key "hello" of slot 866, which A owns`,
		"lists-keys-twice":      `invariant: node A lists 2 keys, but its DBSIZE is 1`,
		"slot-without-keys":     `invariant: node A has 1 keys in slot 866, but its COUNTKEYSINSLOT is 0`,
		"counts-a-node-less":    `invariant: node A says cluster_known_nodes:2 in CLUSTER INFO, and 3 in CLUSTER NODES`,
		"old-slot-map":          `invariant: node A names "B" for slot 0 in CLUSTER SLOTS, and "A" in CLUSTER NODES`,
		"loses-a-write":         `lost a write that was acknowledged, though no replica was promoted and no node went down`,
		"reads-are-stale":       `clients are not linearizable: no order explains them`,
	} {
		t.Run(lie, func(t *testing.T) {
			t.Parallel()
			id := "a/traffic"
			if strings.Contains(want, "keys") || strings.Contains(want, "key ") || strings.Contains(want, "CLUSTER ") {
				id = "a/write" // of one key
			}
			r := run(t, Options{IDs: []string{id}}, lie).Results[0]
			if r.Verdict != reports.Fail || !strings.Contains(r.Reason, want) {
				t.Errorf("%s: %s\nwant %s", r.Verdict, r.Reason, want)
			}
			if f := r.Failure; f == nil || f.Step != "After the scenario" || len(r.Nodes) != 3 {
				t.Errorf("the evidence is %+v", f)
			}
		})
	}
}

func TestInvariantsAllowExpiredKeysInCount(t *testing.T) {
	if r := run(t, Options{IDs: []string{"a/write"}}, "counts-an-expired-key").Results[0]; r.Verdict != reports.Pass {
		t.Errorf("%s: %s", r.Verdict, r.Reason)
	}
}

func TestInvariantsWithinAView(t *testing.T) {
	a, b := &member{name: "A", id: "a"}, &member{name: "B", id: "b"}
	c := &cluster{members: []*member{a, b}}
	for want, other := range map[string]wire.NodeLine{
		"": {ID: "b", Flags: []string{"slave", "fail"}, PrimaryID: "a"},
		"invariant: node A says that B has failed, and that it may be failing": {
			ID: "b", Flags: []string{"master", "fail?", "fail"}},
		"invariant: node A says that B is a replica of c, which it does not list": {
			ID: "b", Flags: []string{"slave"}, PrimaryID: "c"},
	} {
		v := &view{of: a, c: c, lines: []wire.NodeLine{{ID: "a", Flags: []string{"myself", "master"}}, other}}
		got := ""
		if err := v.contradiction(); err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestLeftoversAreHarnessErrors(t *testing.T) {
	r := run(t, Options{IDs: []string{"a/moved"}}, "leaves-something").Results[0]
	if r.Verdict != reports.HarnessError || !strings.Contains(r.Reason, "invariant: something was left behind") ||
		!strings.Contains(r.Reason, "process 4711") {
		t.Errorf("%s: %s", r.Verdict, r.Reason)
	}
}

func TestWritesAreCounted(t *testing.T) {
	r := run(t, Options{IDs: []string{"a/traffic"}}, "").Results[0]
	if r.Verdict != reports.Pass || r.Writes == nil || r.Writes.Acknowledged == 0 || r.Writes.Keys == 0 ||
		r.Writes.Lost != 0 {
		t.Errorf("%s, %s, %+v", r.Verdict, r.Reason, r.Writes)
	}
}

func TestInvariantDoubleVote(t *testing.T) {
	p, err := puppet.New(bus.NewID())
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	voter := &member{name: "B", id: bus.NewID()}
	w := &World{cluster: &cluster{members: []*member{voter}}, bus: busState{puppets: map[string]*puppet.Puppet{"X": p}}}
	vote := func(epoch uint64) {
		p.Log.Add(bus.Seen{From: voter.id, Frame: &bus.Frame{Type: bus.Vote, Sender: voter.id, CurrentEpoch: epoch}})
	}
	vote(7)
	vote(8)
	if err := w.noDoubleVote(); err != nil {
		t.Error(err)
	}
	vote(8)
	if err := w.noDoubleVote(); err == nil ||
		err.Error() != "invariant: node B voted more than once in epoch 8, seen on the way to puppet X" {
		t.Errorf("got %v", err)
	}
}

func TestHistoryLimit(t *testing.T) {
	h := &history{}
	h.begin(1000)
	var writer, reader []porcupine.Operation
	writer = h.add(writer, 0, keyOp{key: 1, write: true, value: 1}, h.now(), 1)
	h.kept.Store(historyLimit) // the next one reaches the limit
	writer = h.add(writer, 0, keyOp{key: 1, write: true, value: 2}, h.now(), 2)
	called := h.now()
	writer = h.add(writer, 0, keyOp{key: 1, write: true, value: 3}, called, 3)
	if len(writer) != 2 {
		t.Fatalf("%d writes are kept", len(writer))
	}
	reader = append(reader, porcupine.Operation{Input: keyOp{key: 1}, Call: 0, Output: int64(3), Return: called + 1})
	if !h.isLinearizable(writer, reader) {
		t.Error("it judged a read that may have seen a write after the limit")
	}
	reader[0].Call, reader[0].Return = h.ended.Load()-1, h.ended.Load()
	reader[0].Output = int64(9)
	if h.isLinearizable(writer, reader) {
		t.Error("it accepted a read of a value that was never written")
	}
}

func TestHistoryOfWriteWithoutReply(t *testing.T) {
	h := &history{}
	h.begin(1000)
	writes := h.addUnknown(nil, 0, keyOp{key: 1, write: true, value: 5}, h.now())
	read := func(value int64) []porcupine.Operation { return h.add(nil, 1, keyOp{key: 1}, h.now(), value) }
	if !h.isLinearizable(writes, read(0), read(0), read(5)) {
		t.Error("it rejected a write that took effect late")
	}
	if h.isLinearizable(writes, read(5), read(0)) {
		t.Error("it accepted a write that was undone")
	}
}

// TestInvariantNodesConfOfMigratedReplica allows nodes.conf to be outdated in one way: redis-server does not save at
// once that it has itself migrated to an orphaned primary. It does save the same of another node.
func TestInvariantNodesConfOfMigratedReplica(t *testing.T) {
	moved, other := &member{name: "B1", id: "b1"}, &member{name: "C1", id: "c1"}
	c := &cluster{members: []*member{moved, other}}
	follows := func(primary string, of *member) *view {
		return &view{of: of, c: c, lines: []wire.NodeLine{{ID: moved.id, Flags: []string{"slave"}, PrimaryID: primary}}}
	}
	for of, want := range map[*member]bool{moved: true, other: false} {
		said, saved := follows("a", of), follows("b", of)
		if same := slices.Equal(said.persistentState(saved), saved.persistentState(saved)); same != want {
			t.Errorf("B1 follows A, and B in the nodes.conf of %s: same is %t", of.name, same)
		}
	}
}

// values answers like a node with these strings, all with the same expiry.
type values struct {
	texts   map[string]string
	expires int64
}

func (v values) pipeline(keys []string, command func(string) []string) (replies []wireValue, err error) {
	for _, key := range keys {
		reply := wireValue{Kind: wire.Bulk, Text: v.texts[key]}
		switch command(key)[0] {
		case "TYPE":
			reply = wireValue{Kind: wire.Simple, Text: "string"}
		case "PEXPIRETIME":
			reply = wireValue{Kind: wire.Integer, Text: itoa(int(v.expires))}
		}
		replies = append(replies, reply)
	}
	return replies, nil
}

func TestInvariantReplicaMatchesPrimary(t *testing.T) {
	holds := func(name, stream string, expires int64, texts map[string]string) *nodeData {
		all := wire.NodeLine{Flags: []string{"myself"}, Slots: []wire.SlotRange{{From: 0, To: wire.Slots - 1}}}
		h := &nodeData{inspector: inspector{m: &member{name: name}}, v: &view{lines: []wire.NodeLine{all}},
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
		`key "b" on replica A1 is string ["3"], expiring at 5, and on its primary A string ["2"], expiring at 5`: holds(
			"A1", "x 9", 5, map[string]string{"a": "1", "b": "3"}),
		`key "a" on replica A1 is string ["1"], expiring at 6, and on its primary A string ["1"], expiring at 5`: holds(
			"A1", "x 9", 6, map[string]string{"a": "1", "b": "2"}),
	} {
		got := ""
		if err := (&World{}).matchesPrimary(replica, primary); err != nil {
			got = strings.TrimPrefix(err.Error(), "invariant: ")
		}
		if got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestCrashesAreFoundInLogs(t *testing.T) {
	for log, want := range map[string]string{
		"ready\nno panic: all is well\n":                        "",
		"panic: first\nfatal error: second":                     "panic: first",
		"ready\nfatal error: last":                              "fatal error: last",
		"ready\n1:M === ASSERTION FAILED ===\nREDIS BUG REPORT": "1:M === ASSERTION FAILED ===",
	} {
		if got := crashIn(log); got != want {
			t.Errorf("%q: got %q, want %q", log, got, want)
		}
	}
}
