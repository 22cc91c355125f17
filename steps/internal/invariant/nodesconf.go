package invariant

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// MatchesNodesConf compares a node's view with its nodes.conf, which it would load after a restart.
func MatchesNodesConf(v *cluster.View) error {
	reader, ok := v.Of.Node.(target.ConfReader)
	if !ok || v.Of.Unwritable || !v.Cluster.Has(cluster.NodesConf) {
		return nil
	}
	text, err := reader.NodesConf()
	if errors.Is(err, fs.ErrNotExist) {
		return nil // it was wiped
	}
	if err != nil {
		return fmt.Errorf("reading nodes.conf of node %s: %w", v.Of.Name, err)
	}
	lines, vars, err := wire.ParseNodesConf(text)
	if err != nil {
		return verdict.Violated(v.Of.Name, "nodes.conf of node %s cannot be loaded: %v", v.Of.Name, err)
	}
	if vars["lastVoteEpoch"] > vars["currentEpoch"] {
		return verdict.Violated(v.Of.Name,
			"nodes.conf of node %s: the last vote was in epoch %d, after the current epoch %d",
			v.Of.Name, vars["lastVoteEpoch"], vars["currentEpoch"])
	}
	onDisk := &cluster.View{Of: v.Of, Cluster: v.Cluster, Lines: lines}
	current, saved := persistentState(v, onDisk), persistentState(onDisk, onDisk)
	for i := range max(len(current), len(saved)) {
		now, then := "nothing", "nothing"
		if i < len(current) {
			now = current[i]
		}
		if i < len(saved) {
			then = saved[i]
		}
		if now != then {
			return verdict.Violated(v.Of.Name, "node %s says %q, and its nodes.conf %q", v.Of.Name, now, then)
		}
	}
	return savedAddressesMatch(v, onDisk)
}

// savedAddressesMatch checks that nodes.conf has the current address of every connected node. It skips the client port
// on secured clusters, where the reported port depends on the client's connection.
func savedAddressesMatch(v *cluster.View, onDisk *cluster.View) error {
	for _, l := range v.Lines {
		name := v.Cluster.NameOf(l.ID)
		saved, found := onDisk.Line(name)
		if !found || v.State(name) != "connected" || l.HasFlag("myself") {
			continue
		}
		host, port := saved.Host, saved.Port
		if announced := saved.Aux["client-ipv4"]; announced != "" { // the address that Valkey gives clients
			host = announced
		}
		if announced := saved.Aux["client-tcp-port"]; announced != "" {
			port = parse.Number(announced)
		}
		if l.Host != host || l.BusPort != saved.BusPort || l.Port != port && v.Cluster.Kit == nil {
			return verdict.Violated(v.Of.Name, "node %s reaches %s at %s@%d, and its nodes.conf says %s@%d", v.Of.Name,
				name,
				l.Addr, l.BusPort, saved.Addr, saved.BusPort)
		}
	}
	return nil
}

// persistentState returns the part of a view that must survive a restart: nodes, roles, failures, slots and epochs.
// Three things need not be on disk yet: nodes in handshake; nodes without slots that are known from gossip only, which
// are saved with the next change; and the new primary of a replica that has migrated by itself
// (clusterHandleSlaveMigration).
func persistentState(v *cluster.View, onDisk *cluster.View) []string {
	var lines []string
	for _, l := range v.Lines {
		if l.HasFlag("handshake") {
			continue
		}
		name := v.Cluster.NameOf(l.ID)
		if _, written := onDisk.Line(name); !written && l.SlotCount() == 0 && l.ConfigEpoch == 0 {
			continue
		}
		role := v.Role(name)
		if name == v.Of.Name && l.HasFlag("slave") {
			role = "replica"
		}
		line := fmt.Sprintf("%s is a %s with slots %s", name, role, v.SlotsOf(name))
		if l.HasFlag("fail") {
			line = "failed " + line
		}
		if l.HasFlag("master") {
			line += fmt.Sprintf(" and config epoch %d", l.ConfigEpoch)
		}
		lines = append(lines, line)
	}
	slices.Sort(lines)
	return lines
}
