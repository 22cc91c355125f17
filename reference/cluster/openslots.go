package cluster

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/nodesconf"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// openSlots lists importing or migrating slots in ascending order. Usually there are none.
type openSlots []openSlot

type openSlot struct {
	slot slot.Slot
	peer *Peer // the other node
}

// peer is the other node of an open slot; nil: the slot is not open.
func (o openSlots) peer(s slot.Slot) *Peer {
	if i, found := o.find(s); found {
		return o[i].peer
	}
	return nil
}

func (o *openSlots) set(s slot.Slot, p *Peer) {
	i, found := o.find(s)
	if !found {
		*o = slices.Insert(*o, i, openSlot{slot: s})
	}
	(*o)[i].peer = p
}

func (o *openSlots) remove(s slot.Slot) {
	if i, found := o.find(s); found {
		*o = slices.Delete(*o, i, i+1)
	}
}

func (o *openSlots) removePeer(p *Peer) {
	*o = slices.DeleteFunc(*o, func(e openSlot) bool { return e.peer == p })
}

func (o openSlots) find(s slot.Slot) (int, bool) {
	return slices.BinarySearchFunc(o, s, func(e openSlot, s slot.Slot) int { return cmp.Compare(e.slot, s) })
}

// list converts the slots for nodes.conf and CLUSTER NODES.
func (o openSlots) list() []nodesconf.Open {
	var list []nodesconf.Open
	for _, e := range o {
		list = append(list, nodesconf.Open{Slot: e.slot, Node: e.peer.ID})
	}
	return list
}

// OpenSlots lists the importing (<) and migrating (>) slots in the form of Valkey's RDB files.
func (m protocol) OpenSlots() string {
	var text []byte
	for _, e := range m.importing {
		text = fmt.Appendf(text, "%d<%s,", e.slot, e.peer.ID)
	}
	for _, e := range m.migrating {
		text = fmt.Appendf(text, "%d>%s,", e.slot, e.peer.ID)
	}
	return string(text)
}

// Migrating is the node that a slot of ours is migrating to, or nil.
func (m protocol) Migrating(s slot.Slot) *Peer { return m.migrating.peer(s) }

// Importing is the node that a slot is imported from, or nil.
func (m protocol) Importing(s slot.Slot) *Peer { return m.importing.peer(s) }

// CLUSTER SETSLOT (docs/protocol/migration.md). Ids are passed as the client wrote them, because error replies quote
// them.

// CheckSetSlot returns the error of CLUSTER SETSLOT on a replica, and nil on a primary. Redis checks this before the
// arguments; the four methods below check it too.
func (m protocol) CheckSetSlot() error {
	if m.self.IsReplica() {
		return ReplyError("Please use SETSLOT only with masters.")
	}
	return nil
}

// CheckSlotChange returns the error of a CLUSTER SETSLOT with valid arguments, without carrying it out.
func (m protocol) CheckSlotChange(s slot.Slot, change SlotChange, id string) error {
	if err := m.CheckSetSlot(); err != nil {
		return err
	}
	p, unknown := m.lookup(id), "I don't know about node "
	switch {
	case change == SlotStable:
		return nil
	case change == SlotMigrates && m.owner[s] != m.self:
		return ReplyError(fmt.Sprintf("I'm not the owner of hash slot %d", s))
	case change == SlotImports && m.owner[s] == m.self:
		return ReplyError(fmt.Sprintf("I'm already the owner of hash slot %d", s))
	case change == SlotOwned:
		unknown = "Unknown node "
	}
	switch {
	case p == nil:
		return ReplyError(unknown + id)
	case p.IsReplica():
		return ReplyError("Target node is not a master")
	case change == SlotOwned && m.owner[s] == m.self && p != m.self && m.data.KeysInSlot(s) != 0:
		return ReplyError(fmt.Sprintf(
			"Can't assign hashslot %d to a different node while I still hold keys for this hash slot.", s))
	}
	return nil
}

// SetMigrating marks one of our slots as migrating to node id. See OPEN-1.
func (m protocol) SetMigrating(now clock.Instant, s slot.Slot, id string) error {
	m.now = now
	if err := m.CheckSlotChange(s, SlotMigrates, id); err != nil {
		return err
	}
	m.open(&m.migrating, s, id)
	return nil
}

// SetImporting marks a slot as importing from node id. See OPEN-1.
func (m protocol) SetImporting(now clock.Instant, s slot.Slot, id string) error {
	m.now = now
	if err := m.CheckSlotChange(s, SlotImports, id); err != nil {
		return err
	}
	m.open(&m.importing, s, id)
	return nil
}

func (m protocol) open(slots *openSlots, s slot.Slot, id string) {
	slots.set(s, m.lookup(id))
	m.slotSet()
}

// SetStable clears the importing and migrating state of a slot. See OPEN-3.
func (m protocol) SetStable(now clock.Instant, s slot.Slot) error {
	m.now = now
	if err := m.CheckSetSlot(); err != nil {
		return err
	}
	m.migrating.remove(s)
	m.importing.remove(s)
	m.slotSet()
	return nil
}

// SetNode binds a slot to node id, whatever its epoch, and so ends a migration. An old owner left without slots becomes
// a replica of the new one. The new owner raises its epoch, so that all nodes accept its claim. See OPEN-2, REPLICA-3.
func (m protocol) SetNode(now clock.Instant, s slot.Slot, id string) error {
	m.now = now
	if err := m.CheckSlotChange(s, SlotOwned, id); err != nil {
		return err
	}
	p, wasOurs, keys := m.lookup(id), m.owner[s] == m.self, m.data.KeysInSlot(s)
	if keys == 0 {
		m.migrating.remove(s)
	}
	m.bind(s, p)
	if wasOurs && m.self.slotCount == 0 && p != m.self {
		if m.options.AllowReplicaMigration {
			m.replicate(p)
		} else {
			m.note(LastSlotLost, p, 0, "")
		}
	}
	if p == m.self && m.importing.peer(s) != nil {
		m.bumpWithoutConsensus(fmt.Sprintf("slot %d imported", s))
		m.importing.remove(s)
		m.broadcastPong(toAll)
	}
	m.slotSet()
	return nil
}

func (m protocol) slotSet() {
	m.changed()
	m.save(false)
	m.wantState = true
}

// Lookup finds a node by the text of its id. It returns nil for unknown nodes and malformed ids.
func (m protocol) Lookup(id string) *Peer { return m.lookup(id) }

// lookup finds a node by the text of its id, or returns nil.
func (m protocol) lookup(id string) *Peer {
	if len(id) != bus.NodeIDBytes {
		return nil
	}
	known := bus.NodeID([]byte(id))
	return m.byID.find(&known)
}
