package steps

import (
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// matchesNodesConf compares a node's view with its nodes.conf, which it would load after a restart.
func (v *view) matchesNodesConf() error {
	reader, ok := v.of.Node.(target.ConfReader)
	if !ok || v.of.unwritable {
		return nil
	}
	text, err := reader.NodesConf()
	if err != nil {
		return nil // other servers may store it elsewhere; only scenarios about nodes.conf require the file
	}
	lines, vars, err := wire.ParseNodesConf(text)
	if err != nil {
		return violated(v.of.name, "nodes.conf of node %s cannot be loaded: %v", v.of.name, err)
	}
	if vars["lastVoteEpoch"] > vars["currentEpoch"] {
		return violated(v.of.name, "nodes.conf of node %s: the last vote was in epoch %d, after the current epoch %d",
			v.of.name, vars["lastVoteEpoch"], vars["currentEpoch"])
	}
	onDisk := &view{of: v.of, c: v.c, lines: lines}
	current, saved := v.persistentState(onDisk), onDisk.persistentState(onDisk)
	for i := range max(len(current), len(saved)) {
		now, then := "nothing", "nothing"
		if i < len(current) {
			now = current[i]
		}
		if i < len(saved) {
			then = saved[i]
		}
		if now != then {
			return violated(v.of.name, "node %s says %q, and its nodes.conf %q", v.of.name, now, then)
		}
	}
	return v.savedAddressesMatch(onDisk)
}

// savedAddressesMatch checks that nodes.conf has the current address of every connected node. It skips the client port
// on secured clusters, where the reported port depends on the client's connection.
func (v *view) savedAddressesMatch(onDisk *view) error {
	for _, l := range v.lines {
		name := v.c.nameOf(l.ID)
		saved, found := onDisk.line(name)
		if !found || v.state(name) != "connected" || l.HasFlag("myself") {
			continue
		}
		host, port := saved.Host, saved.Port
		if announced := saved.Aux["client-ipv4"]; announced != "" { // the address that Valkey gives clients
			host = announced
		}
		if announced := saved.Aux["client-tcp-port"]; announced != "" {
			port = number(announced)
		}
		if l.Host != host || l.BusPort != saved.BusPort || l.Port != port && v.c.kit == nil {
			return violated(v.of.name, "node %s reaches %s at %s@%d, and its nodes.conf says %s@%d", v.of.name, name,
				l.Addr, l.BusPort, saved.Addr, saved.BusPort)
		}
	}
	return nil
}

// persistentState returns the part of a view that must survive a restart: nodes, roles, failures, slots and epochs.
// Three things need not be on disk yet: nodes in handshake; nodes without slots that are known from gossip only, which
// are saved with the next change; and the new primary of a replica that has migrated by itself
// (clusterHandleSlaveMigration).
func (v *view) persistentState(onDisk *view) []string {
	var lines []string
	for _, l := range v.lines {
		if l.HasFlag("handshake") {
			continue
		}
		name := v.c.nameOf(l.ID)
		if _, written := onDisk.line(name); !written && l.SlotCount() == 0 && l.ConfigEpoch == 0 {
			continue
		}
		role := v.role(name)
		if name == v.of.name && l.HasFlag("slave") {
			role = "replica"
		}
		line := fmt.Sprintf("%s is a %s with slots %s", name, role, v.slotsOf(name))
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
