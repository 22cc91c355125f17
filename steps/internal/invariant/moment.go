package invariant

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// This file has what must hold for each node at every moment, also while its cluster changes.

var (
	ruleServing = rule{"serves-as-listed", "a node serves and redirects keys as its CLUSTER NODES says"}
	ruleSaved   = rule{"nodes-conf-current", "nodes.conf has what its node knows"}
)

var atEveryMoment = []struct {
	rule
	holds func(context.Context, *cluster.View) error
}{
	{ruleAnswers, agreesWithInfo}, {ruleAnswers, agreesWithSlots}, {ruleAnswers, agreesWithShards},
	{ruleAnswers, describesNodesAlike}, {ruleServing, servesAsListed},
	{ruleSaved, func(_ context.Context, v *cluster.View) error { return MatchesNodesConf(v) }},
	{ruleSaved, savesSettings},
}

// AtThisMoment compares a view with the node's other answers, with what it serves, and with its nodes.conf. The node
// may have changed since the view, so the caller has to look again before it believes a violation.
func AtThisMoment(ctx context.Context, v *cluster.View) error {
	for _, i := range atEveryMoment {
		if err := i.holds(ctx, v); err != nil {
			return breaking(i.rule, err)
		}
	}
	return nil
}

// describesNodesAlike compares the ports and host names in the three commands, and which nodes they call healthy.
func describesNodesAlike(ctx context.Context, v *cluster.View) error {
	slots, _ := v.Of.Ask(ctx, "CLUSTER", "SLOTS") // what cannot be read is left to the scenarios
	entries, _ := wire.ParseSlots(slots)
	reply, _ := v.Of.Ask(ctx, "CLUSTER", "SHARDS")
	shards, _ := wire.ParseShards(reply)
	differs := func(l wire.NodeLine, format string, args ...any) error {
		return verdict.Violated(v.Of.Name, "node %s says of %s: %s", v.Of.Name, v.Cluster.NameOf(l.ID),
			fmt.Sprintf(format, args...))
	}
	inSlots, inShards := map[string]wire.SlotNode{}, map[string]wire.ShardNode{}
	for _, e := range entries {
		for _, n := range e.Nodes {
			inSlots[n.ID] = n
		}
	}
	for _, shard := range shards {
		for _, n := range shard.Nodes {
			inShards[n.ID] = n
		}
	}
	for _, l := range v.Lines {
		slot, isInSlots := inSlots[l.ID]
		shard, isInShards := inShards[l.ID]
		followsAnOwner := slices.ContainsFunc(entries,
			func(e wire.SlotEntry) bool { return len(e.Nodes) > 0 && e.Nodes[0].ID == l.PrimaryID })
		switch {
		case isInSlots && slot.Port != l.Port:
			return differs(l, "port %d in CLUSTER SLOTS, and %d in CLUSTER NODES", slot.Port, l.Port)
		case isInShards && shard.Port != l.Port && shard.TLSPort != l.Port:
			return differs(l, "port %d in CLUSTER SHARDS, and %d in CLUSTER NODES", shard.Port, l.Port)
		case isInSlots && slot.Metadata != nil && slot.Metadata["hostname"] != l.Hostname &&
			slot.Endpoint != l.Hostname:
			return differs(l, "host name %q in CLUSTER SLOTS, and %q in CLUSTER NODES", slot.Metadata["hostname"],
				l.Hostname)
		case isInShards && shard.Hostname != l.Hostname:
			return differs(l, "host name %q in CLUSTER SHARDS, and %q in CLUSTER NODES", shard.Hostname, l.Hostname)
		case isInShards && strings.HasPrefix(shard.Health, "fail") != l.HasFlag("fail"):
			return differs(l, "health %q in CLUSTER SHARDS, and %v in CLUSTER NODES", shard.Health, l.Flags)
		case isInShards && followsAnOwner && l.PrimaryID != "" && isInSlots != (shard.Health == "online"):
			if isInSlots {
				return differs(l, "health %q in CLUSTER SHARDS, and CLUSTER SLOTS lists it", shard.Health)
			}
			return differs(l, "health %q in CLUSTER SHARDS, and CLUSTER SLOTS does not list it", shard.Health)
		}
	}
	return nil
}

// slotsTried limits the slots in which servesAsListed asks for a key.
const slotsTried = 24

// servesAsListed asks for a key that does not exist: in the open slots, and at the ends of ranges. A server whose
// adapter moves slots may redirect before it is told its new topology.
func servesAsListed(ctx context.Context, v *cluster.View) error {
	if target.OperatorOf(v.Cluster.Cluster).Can(target.Move) {
		return nil
	}
	var slots []int
	migrating := map[int]string{}
	for _, o := range v.Own().Open {
		slots = append(slots, o.Slot)
		if o.Migrating {
			migrating[o.Slot] = o.Node
		}
	}
	for _, l := range slices.Concat([]wire.NodeLine{v.Own()}, v.Lines) {
		for _, r := range l.Slots {
			slots = append(slots, r.From, r.To)
		}
	}
	for _, slot := range slots[:min(len(slots), slotsTried)] {
		reply, err := v.Of.Ask(ctx, "EXISTS", "{"+sample.KeyOfSlot(slot)+"}missing")
		code := reply.ErrorCode()
		if err != nil || reply.IsError() && code != "MOVED" && code != "ASK" {
			return nil // it is down or loading
		}
		got := "no redirection"
		if reply.IsError() {
			got = code + " to port " + reply.Text[strings.LastIndexByte(reply.Text, ':')+1:]
		}
		if want := redirectionOf(v, slot, migrating[slot]); got != want {
			return verdict.Violated(v.Of.Name, "node %s gives %s in slot %d, and by its CLUSTER NODES it would be %s",
				v.Of.Name, got, slot, want)
		}
	}
	return nil
}

// redirectionOf says how a node has to answer about a missing key. migratesTo is an id, or "".
func redirectionOf(v *cluster.View, slot int, migratesTo string) string {
	code, to := "MOVED", v.Owners().Of(slot)
	if v.Own().Owns(slot) {
		if migratesTo == "" {
			return "no redirection"
		}
		code, to = "ASK", v.Cluster.NameOf(migratesTo)
	}
	l, _ := v.Line(to)
	return fmt.Sprint(code, " to port ", l.Port)
}

// savesSettings checks that nodes.conf has what other nodes announce about themselves.
func savesSettings(_ context.Context, v *cluster.View) error {
	reader, ok := v.Of.Node.(target.ConfReader)
	if !ok || v.Of.Unwritable || !v.Cluster.Has(cluster.NodesConf) {
		return nil
	}
	text, _ := reader.NodesConf() // MatchesNodesConf reports what is wrong with the file
	lines, _, _ := wire.ParseNodesConf(text)
	describe := func(l wire.NodeLine) string {
		return fmt.Sprintf("host name %q and nofailover %t", l.Hostname, l.HasFlag("nofailover"))
	}
	for _, saved := range lines {
		name := v.Cluster.NameOf(saved.ID)
		l, listed := v.Line(name)
		if len(saved.Aux) == 0 { // before 7.2, a host name is saved with the next change
			saved.Hostname = l.Hostname
		}
		if listed && !l.HasFlag("myself") && describe(l) != describe(saved) {
			field := "nofailover"
			if l.Hostname != saved.Hostname {
				field = "hostname"
			}
			return verdict.Found(field, verdict.Violated(v.Of.Name,
				"node %s knows %s with %s, and its nodes.conf has %s", v.Of.Name, name, describe(l), describe(saved)))
		}
	}
	return nil
}
