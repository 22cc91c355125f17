package steps

import (
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// A model of one primary's view of its cluster, and of how frames change it. All other nodes are puppets, and no
// timeout expires. model_bus_events.go draws the events, and model_bus_compare.go compares a node with the model.

// modelSlots are the slots that change owners; the node keeps all others. They are at the byte and word boundaries of
// the slot bitmap.
var modelSlots = [...]int{0, 1, 7, 8, 63, 64, 8191, 8192, 16382, 16383}

// Nodes are numbered from 1.
const (
	nobody     = 0
	theNode    = 1
	firstPeer  = 2
	modelNodes = 10
)

// busModel contains no pointers, so that an event can be tried on a copy.
type busModel struct {
	nodes             [modelNodes]modelNode
	slots             [len(modelSlots)]modelSlot
	current, lastVote uint64

	partialCoverage, readsWhenDown bool // options
}

type modelNode struct {
	name, id string
	port     int
	known    bool
	primary  int // nobody for a primary
	epoch    uint64

	suspected, failed bool
	reports           [modelNodes]bool // the nodes that have reported it as failing
	rival             bool             // another primary is in its shard
	votedFor          bool             // one of its replicas got a vote
}

type modelSlot struct {
	owner, migratingTo, importingFrom int
	hasKey                            bool
}

func (s modelSlot) isOpen() bool { return s.migratingTo != nobody || s.importingFrom != nobody }

// slotSet has a flag for each of modelSlots.
type slotSet [len(modelSlots)]bool

func (set slotSet) ranges() (all []wire.SlotRange) {
	for i, in := range set {
		if in {
			all = append(all, wire.SlotRange{From: modelSlots[i], To: modelSlots[i]})
		}
	}
	return all
}

func slotSetOf(ranges []wire.SlotRange) (set slotSet) {
	for i, slot := range modelSlots {
		set[i] = wire.NodeLine{Slots: ranges}.Owns(slot)
	}
	return set
}

func (m *busModel) slotsOf(n int) (set slotSet) {
	for i, s := range m.slots {
		set[i] = s.owner == n
	}
	return set
}

func (m *busModel) hasSlots(n int) bool  { return n == theNode || m.slotsOf(n) != slotSet{} }
func (m *busModel) isPrimary(n int) bool { return m.nodes[n].primary == nobody }

func (m *busModel) hasReplicas(n int) bool {
	return slices.ContainsFunc(m.nodes[:], func(r modelNode) bool { return r.known && r.primary == n })
}

// voters counts the primaries with slots, and those of them that are neither suspected nor failed.
func (m *busModel) voters() (all, reachable int) {
	for n := theNode; n < modelNodes; n++ {
		if m.hasSlots(n) {
			all++
			if !m.nodes[n].suspected && !m.nodes[n].failed {
				reachable++
			}
		}
	}
	return all, reachable
}

// inMajority reports whether the node reaches the majority. Events must keep this true, because a node stays down for
// some time after it was in a minority.
func (m *busModel) inMajority() bool {
	all, reachable := m.voters()
	return reachable > all/2
}

func (m *busModel) isUp() bool {
	return m.partialCoverage ||
		!slices.ContainsFunc(m.slots[:], func(s modelSlot) bool { return s.owner == nobody || m.nodes[s.owner].failed })
}

// header is what a frame says about its sender.
type header struct {
	primary        int
	epoch, current uint64
	slots          slotSet
}

// headerOf returns a header for n that matches the node's current view.
func (m *busModel) headerOf(n int) header {
	h := header{primary: m.nodes[n].primary, current: m.current}
	if h.primary != nobody {
		n = h.primary
	}
	h.epoch, h.slots = m.nodes[n].epoch, m.slotsOf(n)
	return h
}

func (m *busModel) describe(h header) string {
	role := "primary"
	if h.primary != nobody {
		role = "replica of " + m.nodes[h.primary].name
	}
	return fmt.Sprintf("as %s with slots %v, config epoch %d and current epoch %d", role, h.slots.ranges(), h.epoch,
		h.current)
}

// write puts a header into a frame.
func (m *busModel) write(h header, f *bus.Frame) {
	f.Flags, f.Primary = bus.FlagPrimary|bus.FlagMyself, ""
	if h.primary != nobody {
		f.Flags, f.Primary = bus.FlagReplica|bus.FlagMyself, m.nodes[h.primary].id
	}
	f.ConfigEpoch, f.CurrentEpoch, f.Slots = h.epoch, h.current, h.slots.ranges()
}

// learnEpochs applies the header of any frame (EPOCH-1).
func (m *busModel) learnEpochs(from int, h header) {
	m.current = max(m.current, h.current)
	m.nodes[from].epoch = max(m.nodes[from].epoch, h.epoch)
}

// learnClaim gives a primary the slots whose owners have lesser epochs (CLAIM-1, CLAIM-8).
func (m *busModel) learnClaim(by int, slots slotSet, epoch uint64) {
	for i := range m.slots {
		if s := &m.slots[i]; slots[i] && (s.owner == nobody || m.nodes[s.owner].epoch < epoch) && s.owner != by {
			s.owner, s.hasKey = by, false
		}
	}
}

// newerOwner returns the first other owner of the header's slots that has a greater epoch (CLAIM-2, VOTE-5).
func (m *busModel) newerOwner(from int, h header) int {
	for i, s := range m.slots {
		if h.slots[i] && s.owner != nobody && s.owner != from && m.nodes[s.owner].epoch > h.epoch {
			return s.owner
		}
	}
	return nobody
}

// learnPing applies a PING without gossip, and returns the UPDATE that it causes, if any.
func (m *busModel) learnPing(from int, h header) (sent []string) {
	m.learnEpochs(from, h)
	if m.nodes[from].primary = h.primary; h.primary == nobody {
		m.learnClaim(from, h.slots, h.epoch)
	}
	if owner := m.newerOwner(from, h); owner != nobody && h.primary == nobody {
		sent = append(sent, updateText(m.nodes[owner].name, m.slotsOf(owner), m.nodes[owner].epoch))
	}
	own, other := &m.nodes[theNode], &m.nodes[from]
	if h.primary == nobody && h.epoch == own.epoch && other.epoch == own.epoch && own.id < other.id { // EPOCH-2
		m.current++
		own.epoch = m.current
	}
	return sent
}

func updateText(owner string, slots slotSet, epoch uint64) string {
	return fmt.Sprintf("update: %s owns %v with config epoch %d", owner, slots.ranges(), epoch)
}

// learnReport applies gossip, and reports whether the node has marked another as failed because of it.
func (m *busModel) learnReport(from, about int, failing bool) (marked bool) {
	if !m.isPrimary(from) {
		return false
	}
	n := &m.nodes[about]
	n.reports[from] = failing
	if failing && m.hasQuorum(n) {
		n.suspected, n.failed = false, true
		return true
	}
	return false
}

// hasQuorum reports whether the node and the majority of primaries suspect another node.
func (m *busModel) hasQuorum(against *modelNode) bool {
	voters, _ := m.voters()
	return against.suspected && against.reportCount()+1 > voters/2
}

func (n *modelNode) reportCount() (count int) {
	for _, reported := range n.reports {
		if reported {
			count++
		}
	}
	return count
}

// wouldVote applies all rules for votes but VOTE-4, which Valkey has dropped.
func (m *busModel) wouldVote(from int, h header, forced bool) bool {
	return h.current >= m.current && m.lastVote != m.current && !m.isPrimary(from) &&
		(forced || m.nodes[h.primary].failed) && m.newerOwner(nobody, h) == nobody
}

// bump takes a new config epoch unless the node has the greatest one, and reports whether it did (EPOCH-4).
func (m *busModel) bump() bool {
	own := &m.nodes[theNode]
	if own.epoch == m.current {
		return false
	}
	m.current++
	own.epoch = m.current
	return true
}

// read returns the reply to GET for the key of a slot.
func (m *busModel) read(i int, asking bool) string {
	redirect := func(word string, to int) string {
		return fmt.Sprintf("%s %d 127.0.0.1:%d", word, modelSlots[i], m.nodes[to].port)
	}
	switch s := m.slots[i]; {
	case s.owner == nobody:
		return "CLUSTERDOWN Hash slot not served"
	case !m.isUp() && !m.readsWhenDown:
		return "CLUSTERDOWN The cluster is down"
	case s.owner != theNode && !(asking && s.importingFrom != nobody):
		return redirect("MOVED", s.owner)
	case s.hasKey:
		return "x"
	case s.migratingTo != nobody:
		return redirect("ASK", s.migratingTo)
	}
	return ""
}

// line returns the line of a node in CLUSTER NODES, with those of modelSlots that it owns.
func (m *busModel) line(n int) wire.NodeLine {
	node := &m.nodes[n]
	l := wire.NodeLine{ID: node.id, Port: node.port, Flags: []string{"master"}, ConfigEpoch: node.epoch,
		Slots: m.slotsOf(n).ranges()}
	if !m.isPrimary(n) {
		l.Flags, l.PrimaryID = []string{"slave"}, m.nodes[node.primary].id
	}
	if node.suspected {
		l.Flags = append(l.Flags, "fail?")
	}
	if node.failed {
		l.Flags = append(l.Flags, "fail")
	}
	for i, s := range m.slots {
		if n == theNode && s.isOpen() {
			l.Open = append(l.Open, wire.OpenSlot{Slot: modelSlots[i], Migrating: s.migratingTo != nobody,
				Node: m.nodes[max(s.migratingTo, s.importingFrom)].id})
		}
	}
	return l
}
