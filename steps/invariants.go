package steps

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/faults"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/reports"
)

// Invariants must hold after every scenario, whatever it is about.

// violation is a broken invariant.
type violation struct {
	Node string // "" if it is about several nodes
	Text string
}

func (v *violation) Error() string { return "invariant: " + v.Text }

func violated(node, format string, args ...any) error {
	return &violation{node, fmt.Sprintf(format, args...)}
}

// quietTimeouts is how many node timeouts a cluster may take to settle before its nodes have to agree.
const quietTimeouts = 8

// invariants returns the first broken invariant.
func (w *World) invariants() error {
	if w.cluster == nil {
		return nil
	}
	for _, holds := range []func() error{w.noCrash, w.noDoubleVote, w.nodesAgree, w.answersAgree,
		w.epochsNeverDecrease, w.noLostWrites, w.dataAgrees} {
		if err := holds(); err != nil {
			return err
		}
	}
	return nil
}

// crashWords are in the log of a server that has crashed.
var crashWords = []string{
	"REDIS BUG REPORT", "VALKEY BUG REPORT", "ASSERTION FAILED", "Guru Meditation", "crashed by signal",
	"\npanic: ", "\nfatal error: ", "runtime error: ", "AddressSanitizer", "WARNING: DATA RACE",
	"Traceback (most recent",
}

// crashIn returns the first line of a log that tells of a crash, or "".
func crashIn(log string) string {
	log = "\n" + log
	first := len(log)
	for _, words := range crashWords {
		if i := strings.Index(log, words); i >= 0 {
			first = min(first, i+1)
		}
	}
	if first == len(log) {
		return ""
	}
	line, _, _ := strings.Cut(log[strings.LastIndexByte(log[:first], '\n')+1:], "\n")
	return line
}

func (w *World) noCrash() error {
	for _, m := range w.cluster.members {
		reader, able := m.Node.(target.LogReader)
		if !able {
			continue
		}
		text, err := reader.Log()
		if err != nil {
			return fmt.Errorf("reading the log of node %s: %w", m.name, err)
		}
		if line := crashIn(strings.TrimPrefix(text, m.excusedLog)); line != "" {
			return violated(m.name, "node %s logged %q", m.name, strings.TrimSpace(line))
		}
	}
	return nil
}

// noDoubleVote checks the votes that puppets and the proxy have seen.
func (w *World) noDoubleVote() error {
	logs := map[string]*bus.Log{}
	if w.cluster.faults != nil {
		logs["a node"] = &w.cluster.faults.Log
	}
	for name, p := range w.bus.puppets {
		logs["puppet "+name] = &p.Log
	}
	for to, log := range logs {
		if voter, epoch, found := log.DoubleVote(); found {
			name := w.cluster.nameOf(voter)
			return violated(name, "node %s voted more than once in epoch %d, seen on the way to %s", name, epoch, to)
		}
	}
	return nil
}

// epochsNeverDecrease reads the epochs once more and reports any decrease during the scenario. CLUSTER RESET HARD gives
// a node a new id and new epochs.
func (w *World) epochsNeverDecrease() error {
	for _, m := range w.cluster.running() {
		id, err := m.askText(w.ctx, "CLUSTER", "MYID")
		if err != nil {
			continue // no answer, nothing to compare
		}
		m.info(w.ctx, "CLUSTER", "INFO")
		if text := m.epochs.problem(); text != "" && id == m.id {
			return violated(m.name, "node %s: %s", m.name, text)
		}
	}
	return nil
}

// nodesAgree heals the network and waits until the running nodes agree.
func (w *World) nodesAgree() error {
	if w.cluster.faults != nil {
		w.cluster.faults.Change((*faults.Rules).Heal)
	}
	return w.eventually(func() error { return w.cluster.disagreement(w.ctx) })
}

// answersAgree waits until each node gives the same information in all its answers.
func (w *World) answersAgree() error {
	if w.cluster.shape.Nodes() == 1 {
		return nil
	}
	return w.eventually(func() error { return w.cluster.answersAgree(w.ctx) })
}

// disagreement returns a contradiction between the running nodes. It ignores nodes that do not answer.
func (c *cluster) disagreement(ctx context.Context) error {
	var views []*view
	for _, m := range c.running() {
		v, err := c.view(ctx, m)
		if err != nil {
			if verdictOf(err) == reports.Fail && !c.shape.Alone { // a single node has no other to disagree with
				return err
			}
			continue
		}
		views = append(views, v)
	}
	for _, v := range views {
		if err := v.contradiction(); err != nil {
			return err
		}
		if err := v.matchesNodesConf(); err != nil {
			return err
		}
	}
	return oneOwner(views)
}

// contradiction returns a contradiction within one node's view.
func (v *view) contradiction() error {
	epochs := map[uint64]string{}
	var owners [wire.Slots]uint16 // number of the line with the slot, from 1
	for i, l := range v.lines {
		name := v.c.nameOf(l.ID)
		if l.HasFlag("fail") && l.HasFlag("fail?") {
			return violated(v.of.name, "node %s says that %s has failed, and that it may be failing", v.of.name, name)
		}
		if l.PrimaryID == l.ID && l.HasFlag("myself") {
			return violated(v.of.name, "node %s says that it is a replica of itself", v.of.name)
		}
		if l.PrimaryID != "" && !v.lists(l.PrimaryID) {
			return violated(v.of.name, "node %s says that %s is a replica of %s, which it does not list", v.of.name, name,
				v.c.nameOf(l.PrimaryID))
		}
		for _, r := range l.Slots {
			for slot := r.From; slot <= r.To; slot++ {
				if other := owners[slot]; other != 0 {
					return violated(v.of.name, "slot %d has two owners: node %s says that %s and %s own it", slot,
						v.of.name, v.c.nameOf(v.lines[other-1].ID), name)
				}
				owners[slot] = uint16(i + 1)
			}
		}
		if l.HasFlag("master") && l.SlotCount() > 0 && !(v.c.epochless && l.ConfigEpoch == 0) {
			if other := epochs[l.ConfigEpoch]; other != "" {
				return violated(v.of.name, "%s and %s have the same config epoch %d on node %s", other, name,
					l.ConfigEpoch, v.of.name)
			}
			epochs[l.ConfigEpoch] = name
		}
	}
	return nil
}

// lists reports whether the view has a line for an id.
func (v *view) lists(id string) bool {
	return slices.ContainsFunc(v.lines, func(l wire.NodeLine) bool { return l.ID == id })
}

// knows reports whether the node of the view is connected to another.
func (v *view) knows(other *view) bool { return v.state(other.of.name) == "connected" }

// oneOwner compares the slot owners in the views of nodes that are connected to each other. Unassigned slots are
// ignored.
func oneOwner(views []*view) error {
	differ := func(a, b string) bool { return a != b && a != "" && b != "" }
	for i, v := range views {
		for _, other := range views[:i] {
			if !v.knows(other) || !other.knows(v) {
				continue
			}
			if slot, found := other.owners().firstWhere(v.owners(), differ); found {
				return violated("", "slot %d has two owners: node %s says %s, and node %s says %s", slot,
					other.of.name, other.owners().of(slot), v.of.name, v.owners().of(slot))
			}
		}
	}
	return nil
}

// matchesNodesConf compares a node's view with its nodes.conf, which it would load after a restart.
func (v *view) matchesNodesConf() error {
	reader, able := v.of.Node.(target.ConfReader)
	if !able || v.of.unwritable {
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
	said, saved := v.persistentState(onDisk), onDisk.persistentState(onDisk)
	for i := range max(len(said), len(saved)) {
		now, then := "nothing", "nothing"
		if i < len(said) {
			now = said[i]
		}
		if i < len(saved) {
			then = saved[i]
		}
		if now != then {
			return violated(v.of.name, "node %s says %q, and its nodes.conf %q", v.of.name, now, then)
		}
	}
	return v.findsOthersAfterRestart(onDisk)
}

// findsOthersAfterRestart compares the addresses of the nodes that this one reaches. The client port is only compared
// without TLS, as it depends on the client that asks for it.
func (v *view) findsOthersAfterRestart(onDisk *view) error {
	for _, l := range v.lines {
		name := v.c.nameOf(l.ID)
		saved, found := onDisk.line(name)
		if !found || v.state(name) != "connected" || l.HasFlag("myself") {
			continue
		}
		host, port := saved.Host, saved.Port
		if announced := saved.Aux["client-ipv4"]; announced != "" { // what the nodes of Valkey tell their clients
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
