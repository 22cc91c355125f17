package rule

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// TestSearch in package server tries the rule on whole nodes. These tests have what the reference does not show.

func TestOnlyKnownCommandsRead(t *testing.T) {
	for command, reads := range map[string]bool{
		"INFO keyspace": true, "CLUSTER NODES": true, "CLUSTER MIGRATION STATUS ALL": true, "SHUTDOWN -1": true,
		"CLUSTER SETSLOT -1 STABLE": true, "RESTORE-ASKING key -1 x": true, "MIGRATE h 1 k 0 1 COPY KEYS": true,
		"SHUTDOWN": false, "CLUSTER SETSLOT 1 STABLE": false, "RESTORE-ASKING -1 0 x": false, "FLUSHALL": false,
		"MIGRATE h 1 k 0 1 KEYS COPY KEYS": false, "CLUSTER MIGRATION CANCEL ALL": false, "DEL -1": false,
		"CLUSTER FLUSHSLOTS": false, "CONFIG SET -1 x timeout 0": true, "DEL a -1": false, "CLIENT KILL -1": false,
	} {
		if Reads([][]string{strings.Fields(command)}) != reads {
			t.Errorf("%s only reads: %v", command, reads)
		}
	}
}

// answerOf returns the answer of a node that knows these, each with its role. The first is the node itself.
func answerOf(t *testing.T, nodes ...string) Answer {
	var text strings.Builder
	for i, node := range nodes {
		id, primary, isReplica := strings.Cut(node, ">")
		flags, slots := "slave", ""
		if !isReplica {
			flags, primary, slots = "master", "-", map[string]string{"a": "0-16383", "x": "0-16383"}[id]
		}
		if i == 0 {
			flags = "myself," + flags
		}
		fmt.Fprintf(&text, "%s 127.0.0.1:%d@1 %s %s 0 0 1 connected %s\n", id, id[0], flags, primary, slots)
	}
	view, err := topology.ParseView(text.String(), "")
	if err != nil {
		t.Fatal(err)
	}
	return Answer{Answer: topology.Answer{View: view}}
}

func merged(answers ...Answer) *topology.Cluster {
	var plain []topology.Answer
	for _, answer := range answers {
		plain = append(plain, answer.Answer)
	}
	return topology.Merge(plain)
}

func TestStrangers(t *testing.T) {
	a, b, x, y := answerOf(t, "a", "b>a"), answerOf(t, "b>a", "a"), answerOf(t, "x", "y>x"), answerOf(t, "y>x", "x")
	for name, c := range map[string]struct {
		answers []Answer
		before  *topology.Cluster
		want    []string
	}{
		"more strangers than members": {[]Answer{x, y, b}, merged(a, b), []string{"x", "y"}},
		"only strangers":              {[]Answer{x, y}, merged(a, b), []string{"x", "y"}},
		"one of three seeds":          {[]Answer{x, a, b}, merged(), []string{"x"}},
		"a member that was reset":     {[]Answer{answerOf(t, "b"), a}, merged(a, b), nil},
		"a member that has joined another cluster": {
			[]Answer{answerOf(t, "b>x", "x"), a}, merged(a, b), []string{"b"}},
		"an empty node with a new id": {[]Answer{answerOf(t, "c")}, merged(answerOf(t, "b")), nil},
	} {
		var got []string
		for id := range Strangers(c.answers, c.before) {
			got = append(got, id)
		}
		slices.Sort(got)
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the strangers are %v, want %v", name, got, c.want)
		}
	}
}

// shard is a healthy primary a with its replica b.
func shard(t *testing.T, version string) *View {
	a, b := answerOf(t, "a", "b>a"), answerOf(t, "b>a", "a")
	a.Stats = topology.Stats{Keys: 10, Version: version, LinkUp: true}
	b.Stats = a.Stats
	same := Copy{IsKnown: true, History: "h", WasLinked: true}
	return &View{Cluster: merged(a, b), Copies: map[string]Copy{"a": same, "b": same}, NodeTimeout: 15 * time.Second}
}

func standing(view *View, spec journal.Spec, node, command string) (kinds string) {
	step := Step{Node: node, Commands: [][]string{strings.Fields(command)}}
	objections, _ := Check(view, Intent{Spec: spec}, step)
	for _, objection := range Standing(objections, spec) {
		kinds += objection.Kind
	}
	return kinds
}

func TestRedisRestsAfterAnElection(t *testing.T) {
	for _, c := range []struct {
		version   string
		elections int64
		quiet     time.Duration
		want      string
	}{
		{"7.0.15", 0, 0, ""}, {"7.0.15", 1, 59 * time.Second, RecentElection}, {"7.0.15", 1, 61 * time.Second, ""},
		{"8.8.0", 1, 0, RecentElection}, {"valkey 8.0.2", 1, 0, RecentElection}, {"valkey 8.1.0", 1, 0, ""},
	} {
		view := shard(t, c.version)
		view.Copies["b"] = Copy{IsKnown: true, History: "h", Elections: c.elections, Quiet: c.quiet}
		if got := standing(view, journal.Spec{Force: true}, "b", "CLUSTER FAILOVER"); got != c.want {
			t.Errorf("%+v: the objections are %q", c, got)
		}
	}
}

func TestOnlyItsNameGivesUpALastCopy(t *testing.T) {
	view := shard(t, "7.0.15")
	view.Node("a").Answers = false
	for _, c := range []struct {
		spec journal.Spec
		want string
	}{
		{journal.Spec{}, LastCopy}, {journal.Spec{Force: true}, LastCopy},
		{journal.Spec{DropKeysOf: []string{"a"}}, LastCopy}, {journal.Spec{Mode: journal.Lost, Node: "a"}, LastCopy},
		{journal.Spec{DropKeysOf: []string{"b"}}, ""},
		{journal.Spec{DropKeysOf: []string{"b"}, Force: true, Cluster: []string{"x", "y"}}, Members},
	} {
		if got := standing(view, c.spec, "b", "SHUTDOWN"); got != c.want {
			t.Errorf("%+v: the objections are %q", c.spec, got)
		}
	}
	if got := standing(view, journal.Spec{Force: true, DropKeysOf: []string{"b"}}, "b", "FLUSHALL"); got != Unchecked {
		t.Errorf("the objections to a command that the rule does not know are %q", got)
	}
}

func TestAReplicaMayRememberASlotThatItsPrimaryGaveUp(t *testing.T) {
	view := shard(t, "7.0.15")
	view.Node("a").Slots.Remove(5)
	view.Owner[5] = ""
	target := topology.Node{ID: "c", Flags: []string{"master"}}
	view.Nodes = append(view.Nodes, topology.Member{Node: target, Answers: true})
	if got := standing(view, journal.Spec{Node: "c"}, "c", "CLUSTER ADDSLOTS 5"); got != "" {
		t.Errorf("the objections are %q", got)
	}
}

// A reset leaves the node's former history and offset, without a key.
func TestAReplicaThatWasResetHasNothing(t *testing.T) {
	view := shard(t, "valkey 9.1.0")
	view.Node("a").Stats.Offset = 100
	view.Node("b").Stats = topology.Stats{Offset: 100}
	view.Copies["b"] = Copy{IsKnown: true, History: "its own", Former: "h", FormerEnd: 100, WasLinked: true}
	for _, answers := range []bool{true, false} {
		view.Node("a").Answers = answers
		if got := standing(view, journal.Spec{Force: true}, "b", "CLUSTER FAILOVER FORCE"); got != LastCopy {
			t.Errorf("if the primary answers (%v), the objections are %q", answers, got)
		}
	}
}

// From Redis 7.2 on, a replica deletes the keys of a slot that its primary has lost.
func TestNoSlotLeavesAPrimaryThatLacksTheKeysOfItsReplica(t *testing.T) {
	view := shard(t, "8.8.0")
	target := topology.Node{ID: "c", Flags: []string{"master"}}
	view.Nodes = append(view.Nodes, topology.Member{Node: target, Answers: true})
	spec := journal.Spec{Force: true, Node: "c"}
	if got := standing(view, spec, "c", "CLUSTER SETSLOT 5 IMPORTING a"); got != "" {
		t.Errorf("the objections in a healthy shard are %q", got)
	}
	view.Node("a").Stats.Keys, view.Copies["a"] = 0, Copy{IsKnown: true, History: "since the restart"}
	if got := standing(view, spec, "c", "CLUSTER SETSLOT 5 IMPORTING a"); got != LastCopy {
		t.Errorf("the objections are %q", got)
	}
}
