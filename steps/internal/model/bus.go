package model

import (
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// A model of one primary's view of its cluster, and of how frames change it. All other nodes are puppets, and no
// timeout expires. bus_events.go draws the events.

// Slots are the slots that change owners; the node keeps all others. They are at the byte and word boundaries of
// the slot bitmap.
var Slots = [...]int{0, 1, 7, 8, 63, 64, 8191, 8192, 16382, 16383}

// Keys has a key for each of Slots.
var Keys = [len(Slots)]string{"k596", "k37999", "k68586", "k6690", "k18347", "k9168", "k8036", "k3962", "k8340",
	"k10322"}

// Nodes are numbered from 1.
const (
	Nobody    = 0
	TheNode   = 1
	FirstPeer = 2
	MaxNodes  = 10
)

// Bus contains no pointers, so that an event can be tried on a copy.
type Bus struct {
	Nodes             [MaxNodes]Node
	Slots             [len(Slots)]Slot
	Current, lastVote uint64

	PartialCoverage, ReadsWhenDown bool // options
}

// Node is what the node under test knows of a node.
type Node struct {
	Name, ID string
	Port     int
	Known    bool
	Primary  int // nobody for a primary
	Epoch    uint64

	Suspected, Failed bool
	reports           [MaxNodes]bool // the nodes that have reported it as failing
	rival             bool           // another primary is in its shard
	votedFor          bool           // one of its replicas got a vote
}

// Slot is the state of one of Slots.
type Slot struct {
	Owner, migratingTo, importingFrom int
	HasKey                            bool
}

func (s Slot) isOpen() bool { return s.migratingTo != Nobody || s.importingFrom != Nobody }

// SlotSet has a flag for each of Slots.
type SlotSet [len(Slots)]bool

func (set SlotSet) Ranges() (all []wire.SlotRange) {
	for i, in := range set {
		if in {
			all = append(all, wire.SlotRange{From: Slots[i], To: Slots[i]})
		}
	}
	return all
}

// SlotSetOf returns those of Slots that are in the ranges.
func SlotSetOf(ranges []wire.SlotRange) (set SlotSet) {
	for i, slot := range Slots {
		set[i] = wire.NodeLine{Slots: ranges}.Owns(slot)
	}
	return set
}

func (m *Bus) slotsOf(n int) (set SlotSet) {
	for i, s := range m.Slots {
		set[i] = s.Owner == n
	}
	return set
}

func (m *Bus) hasSlots(n int) bool { return n == TheNode || m.slotsOf(n) != SlotSet{} }

// IsPrimary reports whether node n is a primary.
func (m *Bus) IsPrimary(n int) bool { return m.Nodes[n].Primary == Nobody }

func (m *Bus) hasReplicas(n int) bool {
	return slices.ContainsFunc(m.Nodes[:], func(r Node) bool { return r.Known && r.Primary == n })
}

// Voters counts the primaries with slots, and those of them that are neither suspected nor failed.
func (m *Bus) Voters() (all, reachable int) {
	for n := TheNode; n < MaxNodes; n++ {
		if m.hasSlots(n) {
			all++
			if !m.Nodes[n].Suspected && !m.Nodes[n].Failed {
				reachable++
			}
		}
	}
	return all, reachable
}

// inMajority reports whether the node reaches the majority. Events must keep this true, because a node stays down for
// some time after it was in a minority.
func (m *Bus) inMajority() bool {
	all, reachable := m.Voters()
	return reachable > all/2
}

// IsUp reports whether the cluster's state is ok.
func (m *Bus) IsUp() bool {
	return m.PartialCoverage ||
		!slices.ContainsFunc(m.Slots[:], func(s Slot) bool { return s.Owner == Nobody || m.Nodes[s.Owner].Failed })
}

// Header is what a frame says about its sender.
type Header struct {
	Primary        int
	Epoch, Current uint64
	Slots          SlotSet
}

// HeaderOf returns a header for n that matches the node's current view.
func (m *Bus) HeaderOf(n int) Header {
	h := Header{Primary: m.Nodes[n].Primary, Current: m.Current}
	if h.Primary != Nobody {
		n = h.Primary
	}
	h.Epoch, h.Slots = m.Nodes[n].Epoch, m.slotsOf(n)
	return h
}

// Describe returns a header as text, for failures.
func (m *Bus) Describe(h Header) string {
	role := "primary"
	if h.Primary != Nobody {
		role = "replica of " + m.Nodes[h.Primary].Name
	}
	return fmt.Sprintf("as %s with slots %v, config epoch %d and current epoch %d", role, h.Slots.Ranges(), h.Epoch,
		h.Current)
}

// Write puts a header into a frame.
func (m *Bus) Write(h Header, f *bus.Frame) {
	f.Flags, f.Primary = bus.FlagPrimary|bus.FlagMyself, ""
	if h.Primary != Nobody {
		f.Flags, f.Primary = bus.FlagReplica|bus.FlagMyself, m.Nodes[h.Primary].ID
	}
	f.ConfigEpoch, f.CurrentEpoch, f.Slots = h.Epoch, h.Current, h.Slots.Ranges()
}

// learnEpochs applies the header of any frame (EPOCH-1).
func (m *Bus) learnEpochs(from int, h Header) {
	m.Current = max(m.Current, h.Current)
	m.Nodes[from].Epoch = max(m.Nodes[from].Epoch, h.Epoch)
}

// learnClaim gives a primary the slots whose owners have lesser epochs (CLAIM-1, CLAIM-8).
func (m *Bus) learnClaim(by int, slots SlotSet, epoch uint64) {
	for i := range m.Slots {
		if s := &m.Slots[i]; slots[i] && (s.Owner == Nobody || m.Nodes[s.Owner].Epoch < epoch) && s.Owner != by {
			s.Owner, s.HasKey = by, false
		}
	}
}

// newerOwner returns the first other owner of the header's slots that has a greater epoch (CLAIM-2, VOTE-5).
func (m *Bus) newerOwner(from int, h Header) int {
	for i, s := range m.Slots {
		if h.Slots[i] && s.Owner != Nobody && s.Owner != from && m.Nodes[s.Owner].Epoch > h.Epoch {
			return s.Owner
		}
	}
	return Nobody
}

// learnPing applies a PING without gossip, and returns the UPDATE that it causes, if any.
func (m *Bus) learnPing(from int, h Header) (sent []string) {
	m.learnEpochs(from, h)
	m.Nodes[from].Primary = h.Primary
	if h.Primary == Nobody {
		m.learnClaim(from, h.Slots, h.Epoch)
	}
	if owner := m.newerOwner(from, h); owner != Nobody && h.Primary == Nobody {
		sent = append(sent, UpdateText(m.Nodes[owner].Name, m.slotsOf(owner), m.Nodes[owner].Epoch))
	}
	own, other := &m.Nodes[TheNode], &m.Nodes[from]
	if h.Primary == Nobody && h.Epoch == own.Epoch && other.Epoch == own.Epoch && own.ID < other.ID { // EPOCH-2
		m.Current++
		own.Epoch = m.Current
	}
	return sent
}

// UpdateText returns an UPDATE frame as text, for comparing it.
func UpdateText(owner string, slots SlotSet, epoch uint64) string {
	return fmt.Sprintf("update: %s owns %v with config epoch %d", owner, slots.Ranges(), epoch)
}

// learnReport applies gossip, and reports whether the node has marked another as failed because of it.
func (m *Bus) learnReport(from, about int, failing bool) (marked bool) {
	if !m.IsPrimary(from) {
		return false
	}
	n := &m.Nodes[about]
	n.reports[from] = failing
	if failing && m.hasQuorum(n) {
		n.Suspected, n.Failed = false, true
		return true
	}
	return false
}

// hasQuorum reports whether the node and the majority of primaries suspect another node.
func (m *Bus) hasQuorum(against *Node) bool {
	voters, _ := m.Voters()
	return against.Suspected && against.ReportCount()+1 > voters/2
}

// ReportCount returns how many nodes have reported the node as failing.
func (n *Node) ReportCount() (count int) {
	for _, reported := range n.reports {
		if reported {
			count++
		}
	}
	return count
}

// wouldVote applies all rules for votes but VOTE-4, which Valkey has dropped.
func (m *Bus) wouldVote(from int, h Header, forced bool) bool {
	return h.Current >= m.Current && m.lastVote != m.Current && !m.IsPrimary(from) &&
		(forced || m.Nodes[h.Primary].Failed) && m.newerOwner(Nobody, h) == Nobody
}

// bump takes a new config epoch unless the node has the greatest one, and reports whether it did (EPOCH-4).
func (m *Bus) bump() bool {
	own := &m.Nodes[TheNode]
	if own.Epoch == m.Current {
		return false
	}
	m.Current++
	own.Epoch = m.Current
	return true
}

// Read returns the reply to GET for the key of a slot.
func (m *Bus) Read(i int, asking bool) string {
	redirect := func(word string, to int) string {
		return fmt.Sprintf("%s %d 127.0.0.1:%d", word, Slots[i], m.Nodes[to].Port)
	}
	switch s := m.Slots[i]; {
	case s.Owner == Nobody:
		return "CLUSTERDOWN Hash slot not served"
	case !m.IsUp() && !m.ReadsWhenDown:
		return "CLUSTERDOWN The cluster is down"
	case s.Owner != TheNode && !(asking && s.importingFrom != Nobody):
		return redirect("MOVED", s.Owner)
	case s.HasKey:
		return "x"
	case s.migratingTo != Nobody:
		return redirect("ASK", s.migratingTo)
	}
	return ""
}

// Line returns the line of a node in CLUSTER NODES, with those of Slots that it owns.
func (m *Bus) Line(n int) wire.NodeLine {
	node := &m.Nodes[n]
	l := wire.NodeLine{ID: node.ID, Port: node.Port, Flags: []string{"master"}, ConfigEpoch: node.Epoch,
		Slots: m.slotsOf(n).Ranges()}
	if !m.IsPrimary(n) {
		l.Flags, l.PrimaryID = []string{"slave"}, m.Nodes[node.Primary].ID
	}
	if node.Suspected {
		l.Flags = append(l.Flags, "fail?")
	}
	if node.Failed {
		l.Flags = append(l.Flags, "fail")
	}
	for i, s := range m.Slots {
		if n == TheNode && s.isOpen() {
			l.Open = append(l.Open, wire.OpenSlot{Slot: Slots[i], Migrating: s.migratingTo != Nobody,
				Node: m.Nodes[max(s.migratingTo, s.importingFrom)].ID})
		}
	}
	return l
}
