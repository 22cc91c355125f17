package steps

import (
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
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

// agreeTimeouts is how many node timeouts the nodes may take to agree after a scenario.
const agreeTimeouts = 8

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

// crashMarkers appear in the log of a server that has crashed.
var crashMarkers = []string{
	"REDIS BUG REPORT", "VALKEY BUG REPORT", "ASSERTION FAILED", "Guru Meditation", "crashed by signal",
	"\npanic: ", "\nfatal error: ", "runtime error: ", "AddressSanitizer", "WARNING: DATA RACE",
	"Traceback (most recent",
}

// crashIn returns the first line of a log that reports a crash, or "".
func crashIn(log string) string {
	log = "\n" + log
	first := len(log)
	for _, words := range crashMarkers {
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
		reader, ok := m.Node.(target.LogReader)
		if !ok {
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
