package storm

import (
	"slices"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/reference/slot"
)

// This file has the faults of nodes that meet, replicate and synchronize for the first time.

// form makes a cluster of the machines, with a client for each primary.
func (w *world) form(amidFaults bool) {
	disturb := func(machines ...*machine) {
		if amidFaults && w.choice.IntN(3) == 0 {
			w.disturb(pick(w, machines...))
		}
	}
	for i, m := range w.machines {
		m.start()
		m.id = w.insist(m, "CLUSTER", "MYID").text
		w.insist(m, "CLUSTER", "SET-CONFIG-EPOCH", strconv.Itoa(i+1))
		if i < w.primaries {
			first, last := slot.Count*i/w.primaries, slot.Count*(i+1)/w.primaries-1
			w.insist(m, "CLUSTER", "ADDSLOTSRANGE", strconv.Itoa(first), strconv.Itoa(last))
			w.clients = append(w.clients, newClient(w, first, last))
		}
		for _, other := range w.machines[:i] {
			w.meet(m, other)
		}
		disturb(w.machines[:i+1]...)
	}
	for i, m := range w.machines[w.primaries:] {
		primary := w.machines[i%w.primaries]
		w.introduce(m, primary)
		w.insist(m, "CLUSTER", "REPLICATE", primary.id)
		disturb(m, primary)
	}
	for _, m := range w.machines[1:] {
		w.introduce(m, w.machines[0])
		w.introduce(w.machines[0], m)
	}
	w.demand("the nodes agree", w.disagreement)
	w.demand("replicas have the keys of their primaries", w.lag)
}

// introduce repeats CLUSTER MEET until one node knows another, since a fault may have ended their handshake.
func (w *world) introduce(m, other *machine) {
	w.demand("a node that meets another knows it", func() string {
		if slices.ContainsFunc(w.view(m), func(l line) bool { return l.id == other.id }) {
			return ""
		}
		w.meet(m, other)
		return "node " + m.name + " does not know " + other.name
	})
}

// disturb breaks the links of a node without keys or restarts it, within the time that a handshake takes.
func (w *world) disturb(m *machine) {
	w.Pass(w.UpTo(pick(w, 5*time.Millisecond, 300*time.Millisecond)))
	if w.choice.IntN(3) == 0 {
		w.breakLinks(m)
		return
	}
	w.note("node %s is killed", m.name)
	m.Kill()
	m.checkEnded()
	w.Pass(w.UpTo(time.Second))
	w.note("node %s starts", m.name)
	m.start()
}

// replicaRejoins resets a replica, and lets it join as a new node while it or its primary has faults.
func (w *world) replicaRejoins() {
	primary, replica := w.shardWith(1)
	if replica == nil {
		return
	}
	w.round.newcomer = replica
	w.tell(replica, "CLUSTER", "RESET", "HARD")
	w.insist(replica, "FLUSHALL") // or its files would bring the keys back
	for _, m := range w.machines {
		if m != replica {
			w.ask(m, "CLUSTER", "FORGET", replica.id) // it may have learned that from another
		}
	}
	replica.id = w.insist(replica, "CLUSTER", "MYID").text
	disturb := func() {
		switch w.choice.IntN(3) {
		case 0:
			w.disturb(replica)
		case 1:
			w.Pass(w.UpTo(pick(w, 5*time.Millisecond, 300*time.Millisecond)))
			w.restart(primary)
		}
	}
	w.meet(replica, primary)
	disturb()
	w.introduce(replica, primary)
	w.introduce(primary, replica)
	w.insist(replica, "CLUSTER", "REPLICATE", primary.id)
	w.round.newcomer = nil
	disturb()
}
