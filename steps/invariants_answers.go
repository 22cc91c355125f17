package steps

import (
	"context"
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
)

// This file compares a node's answers about its cluster: clients use one command and tools another, and all must agree.
// Commands that a node does not have are left out.

// answersAgree compares the answers of each running node.
func (c *cluster) answersAgree(ctx context.Context) error {
	for _, m := range c.running() {
		v, err := c.view(ctx, m)
		if err != nil {
			if verdictOf(err) == reports.Fail {
				return err
			}
			continue
		}
		for _, agrees := range []func(context.Context) error{v.agreesWithInfo, v.agreesWithSlots, v.agreesWithShards} {
			if err := agrees(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// agreesWithInfo compares CLUSTER NODES with the numbers of CLUSTER INFO and the role in INFO. It leaves out
// cluster_size, which Redis does not update after an atomic migration.
func (v *view) agreesWithInfo(ctx context.Context) error {
	own := v.own()
	want := map[string]int{"cluster_known_nodes": len(v.lines), "cluster_my_epoch": int(own.ConfigEpoch)}
	for _, l := range v.lines {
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
	info, err := v.of.info(ctx, "CLUSTER", "INFO")
	if err != nil {
		return nil // no answer, nothing to compare
	}
	// Before Redis 6.0, a replica has its own epoch in CLUSTER NODES and that of its primary in CLUSTER INFO.
	for _, l := range v.lines {
		if l.ID == own.PrimaryID && info["cluster_my_epoch"] == fmt.Sprint(l.ConfigEpoch) {
			want["cluster_my_epoch"] = int(l.ConfigEpoch)
		}
	}
	for _, field := range []string{"cluster_known_nodes", "cluster_slots_assigned", "cluster_slots_ok",
		"cluster_slots_pfail", "cluster_slots_fail", "cluster_my_epoch"} {
		if got, ok := info[field]; ok && got != itoa(want[field]) {
			return violated(v.of.name, "node %s says %s:%s in CLUSTER INFO, and %d in CLUSTER NODES", v.of.name, field, got,
				want[field])
		}
	}
	if info, err = v.of.info(ctx, "INFO", "replication"); err != nil {
		return nil
	}
	if role := info["role"]; role != "" && !own.HasFlag(role) {
		return violated(v.of.name, "node %s is a %s in INFO, and %v in CLUSTER NODES", v.of.name, role, own.Flags)
	}
	return nil
}

// agreesWithSlots compares CLUSTER NODES with CLUSTER SLOTS, which clients use.
func (v *view) agreesWithSlots(ctx context.Context) error {
	reply, err := v.of.ask(ctx, "CLUSTER", "SLOTS")
	if err != nil || reply.IsError() {
		return nil
	}
	entries, err := wire.ParseSlots(reply)
	if err != nil {
		return nil // scenarios check its format
	}
	var named slotMap
	for _, e := range entries {
		for i, n := range e.Nodes {
			if problem := v.roleMismatch(n.ID, i == 0); n.ID != "" && problem != "" {
				return violated(v.of.name, "node %s %s in CLUSTER SLOTS, and not in CLUSTER NODES", v.of.name, problem)
			}
		}
		if len(e.Nodes) > 0 {
			named.set(wire.SlotRange{From: e.From, To: e.To}, v.c.nameOf(e.Nodes[0].ID))
		}
	}
	if slot, found := named.firstWhere(v.owners(), func(a, b string) bool { return a != b }); found {
		return violated(v.of.name, "node %s names %q for slot %d in CLUSTER SLOTS, and %q in CLUSTER NODES", v.of.name,
			named.of(slot), slot, v.owners().of(slot))
	}
	return nil
}

// roleMismatch describes a node whose role in another command differs from that in CLUSTER NODES, or returns "".
func (v *view) roleMismatch(id string, isPrimary bool) string {
	role, flag := "a replica", "slave"
	if isPrimary {
		role, flag = "a primary", "master"
	}
	i := slices.IndexFunc(v.lines, func(l wire.NodeLine) bool { return l.ID == id })
	if i < 0 || !v.lines[i].HasFlag(flag) {
		return fmt.Sprintf("calls %s %s", v.c.nameOf(id), role)
	}
	return ""
}

// agreesWithShards compares CLUSTER NODES with CLUSTER SHARDS. Redis 7.0 shows no slots of a failed primary. Later
// releases take the slots of a shard from the primary of its first node, which may belong to another shard while nodes
// change their primary.
func (v *view) agreesWithShards(ctx context.Context) error {
	reply, err := v.of.ask(ctx, "CLUSTER", "SHARDS")
	if err != nil || reply.IsError() {
		return nil
	}
	shards, err := wire.ParseShards(reply)
	if err != nil {
		return nil // scenarios check its format
	}
	owners := v.owners()
	var named [wire.Slots]bool
	torn := map[string]bool{} // nodes of shards without exactly one primary
	for _, shard := range shards {
		var names []string
		primaries := 0
		for _, n := range shard.Nodes {
			names = append(names, v.c.nameOf(n.ID))
			if n.Role == "master" {
				primaries++
			}
			if problem := v.roleMismatch(n.ID, n.Role == "master"); problem != "" {
				return violated(v.of.name, "node %s %s in CLUSTER SHARDS, and not in CLUSTER NODES", v.of.name, problem)
			}
		}
		for _, name := range names {
			torn[name] = primaries != 1
		}
		for _, r := range shard.Slots {
			for slot := r.From; slot <= r.To; slot++ {
				if named[slot] = true; primaries == 1 && !slices.Contains(names, owners.of(slot)) {
					return violated(v.of.name, "node %s gives slot %d to the shard of %v in CLUSTER SHARDS, and to %q in "+
						"CLUSTER NODES", v.of.name, slot, names, owners.of(slot))
				}
			}
		}
	}
	for slot, inShard := range named {
		if owner := owners.of(slot); !inShard && owner != "" && !torn[owner] && v.state(owner) != "fail" {
			return violated(v.of.name, "node %s gives slot %d to no shard in CLUSTER SHARDS, and to %s in CLUSTER NODES",
				v.of.name, slot, owner)
		}
	}
	return nil
}

// answersAgree waits until the topology commands of each node agree with each other.
func (w *World) answersAgree() error {
	if w.cluster.shape.Nodes() == 1 {
		return nil
	}
	return w.eventually(func() error { return w.cluster.answersAgree(w.ctx) })
}
