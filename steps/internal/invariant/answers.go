package invariant

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// This file compares a node's answers about its cluster: clients use one command and tools another, and all must agree.
// Commands that a node does not have are left out.

var ruleAnswers = rule{"answers-agree", "the answers of a node about its cluster agree with each other"}

// compareAnswers compares the answers of each running node.
func compareAnswers(ctx context.Context, c *cluster.Cluster) error {
	for _, m := range c.Running() {
		v, err := c.View(ctx, m)
		if err != nil {
			if verdict.Of(err) == reports.Fail {
				return err
			}
			continue
		}
		for _, agrees := range []func(context.Context, *cluster.View) error{agreesWithInfo, agreesWithSlots,
			agreesWithShards} {
			if err := agrees(ctx, v); err != nil {
				return err
			}
		}
	}
	return nil
}

// agreesWithInfo compares CLUSTER NODES with the numbers of CLUSTER INFO and the role in INFO. It leaves out
// cluster_size, which Redis does not update after an atomic migration.
func agreesWithInfo(ctx context.Context, v *cluster.View) error {
	own := v.Own()
	want := map[string]int{"cluster_known_nodes": len(v.Lines), "cluster_my_epoch": int(own.ConfigEpoch)}
	for _, l := range v.Lines {
		slots := l.SlotCount()
		want["cluster_slots_assigned"] += slots
		switch {
		case l.HasFlag("fail"):
			want["cluster_slots_fail"] += slots
		case l.HasFlag("fail?"):
			want["cluster_slots_pfail"] += slots
		default:
			want["cluster_slots_ok"] += slots
		}
	}
	info, err := v.Of.Info(ctx, "CLUSTER", "INFO")
	if err != nil {
		return nil // no answer, nothing to compare
	}
	if !v.Cluster.Has(cluster.ConfigEpochs) {
		delete(info, "cluster_my_epoch")
	}
	if !v.Cluster.Has(cluster.RedisBus) { // clients do not read the numbers; setup/info/1 checks them
		clear(info)
	}
	// Before Redis 6.0, a replica has its own epoch in CLUSTER NODES and that of its primary in CLUSTER INFO.
	for _, l := range v.Lines {
		if l.ID == own.PrimaryID && info["cluster_my_epoch"] == fmt.Sprint(l.ConfigEpoch) {
			want["cluster_my_epoch"] = int(l.ConfigEpoch)
		}
	}
	for _, field := range []string{"cluster_known_nodes", "cluster_slots_assigned", "cluster_slots_ok",
		"cluster_slots_pfail", "cluster_slots_fail", "cluster_my_epoch"} {
		if got, ok := info[field]; ok && got != strconv.Itoa(want[field]) {
			return verdict.Violated(v.Of.Name, "node %s says %s:%s in CLUSTER INFO, and %d in CLUSTER NODES", v.Of.Name,
				field,
				got,
				want[field])
		}
	}
	if info, err = v.Of.Info(ctx, "INFO", "replication"); err != nil {
		return nil
	}
	if role := strings.Replace(info["role"], "replica", "slave", 1); role != "" && !own.HasFlag(role) {
		return verdict.Found("role:"+role,
			verdict.Violated(v.Of.Name, "node %s is a %s in INFO, and %v in CLUSTER NODES", v.Of.Name, role, own.Flags))
	}
	return nil
}

// agreesWithSlots compares CLUSTER NODES with CLUSTER SLOTS, which clients use.
func agreesWithSlots(ctx context.Context, v *cluster.View) error {
	reply, err := v.Of.Ask(ctx, "CLUSTER", "SLOTS")
	if err != nil || reply.IsError() {
		return nil
	}
	entries, err := wire.ParseSlots(reply)
	if err != nil {
		return nil // scenarios check its format
	}
	var named cluster.SlotMap
	for _, e := range entries {
		for i, n := range e.Nodes {
			if problem := roleMismatch(v, n.ID, i == 0); n.ID != "" && problem != "" {
				return verdict.Found(v.Role(v.Cluster.NameOf(n.ID)), verdict.Violated(v.Of.Name,
					"node %s %s in CLUSTER SLOTS, and not in CLUSTER NODES", v.Of.Name, problem))
			}
		}
		if len(e.Nodes) > 0 {
			named.Set(wire.SlotRange{From: e.From, To: e.To}, v.Cluster.NameOf(e.Nodes[0].ID))
		}
	}
	if slot, found := named.FirstWhere(v.Owners(), func(a, b string) bool { return a != b }); found {
		return verdict.Violated(v.Of.Name, "node %s names %q for slot %d in CLUSTER SLOTS, and %q in CLUSTER NODES",
			v.Of.Name,
			named.Of(slot), slot, v.Owners().Of(slot))
	}
	return nil
}

// roleMismatch describes a node whose role in another command differs from that in CLUSTER NODES, or returns "".
func roleMismatch(v *cluster.View, id string, isPrimary bool) string {
	role, flag := "a replica", "slave"
	if isPrimary {
		role, flag = "a primary", "master"
	}
	i := slices.IndexFunc(v.Lines, func(l wire.NodeLine) bool { return l.ID == id })
	if i < 0 || !v.Lines[i].HasFlag(flag) {
		return fmt.Sprintf("calls %s %s", v.Cluster.NameOf(id), role)
	}
	return ""
}

// agreesWithShards compares CLUSTER NODES with CLUSTER SHARDS. Redis 7.0 shows no slots of a failed primary. Later
// releases take the slots of a shard from the primary of its first node, which may belong to another shard while nodes
// change their primary.
func agreesWithShards(ctx context.Context, v *cluster.View) error {
	reply, err := v.Of.Ask(ctx, "CLUSTER", "SHARDS")
	if err != nil || reply.IsError() {
		return nil
	}
	shards, err := wire.ParseShards(reply)
	if err != nil {
		return nil // scenarios check its format
	}
	owners := v.Owners()
	var named [wire.Slots]bool
	torn := map[string]bool{} // nodes of shards without exactly one primary
	for _, shard := range shards {
		var names []string
		primaries := 0
		for _, n := range shard.Nodes {
			names = append(names, v.Cluster.NameOf(n.ID))
			if n.Role == "master" {
				primaries++
			}
			if problem := roleMismatch(v, n.ID, n.Role == "master"); problem != "" {
				return verdict.Violated(v.Of.Name, "node %s %s in CLUSTER SHARDS, and not in CLUSTER NODES", v.Of.Name,
					problem)
			}
		}
		for _, name := range names {
			torn[name] = primaries != 1
		}
		for _, r := range shard.Slots {
			for slot := r.From; slot <= r.To; slot++ {
				named[slot] = true
				if primaries == 1 && !slices.Contains(names, owners.Of(slot)) {
					return verdict.Violated(v.Of.Name,
						"node %s gives slot %d to the shard of %v in CLUSTER SHARDS, and to %q in "+
							"CLUSTER NODES", v.Of.Name, slot, names, owners.Of(slot))
				}
			}
		}
	}
	for slot, inShard := range named {
		if owner := owners.Of(slot); !inShard && owner != "" && !torn[owner] && v.State(owner) != "fail" {
			return verdict.Violated(v.Of.Name,
				"node %s gives slot %d to no shard in CLUSTER SHARDS, and to %s in CLUSTER NODES",
				v.Of.Name, slot, owner)
		}
	}
	return nil
}

// answersAgree waits until the topology commands of each node agree with each other.
func answersAgree(w *world.World) error {
	if w.Cluster.Shape.Nodes() == 1 {
		return nil
	}
	return w.Eventually(func() error { return compareAnswers(w.Ctx, w.Cluster) })
}
