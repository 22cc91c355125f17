package cluster

import (
	"slices"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// SlotMap maps each slot to a name, such as that of its owner. It stores indexes, because 16384 strings in each of
// thousands of maps would keep the garbage collector busy.
type SlotMap struct {
	names   []string
	numbers [wire.Slots]uint16 // index in names, from 1; 0: no name
}

// Set gives a name to a range of slots.
func (m *SlotMap) Set(r wire.SlotRange, name string) {
	i := slices.Index(m.names, name)
	if i < 0 {
		i, m.names = len(m.names), append(m.names, name)
	}
	for slot := r.From; slot <= r.To; slot++ {
		m.numbers[slot] = uint16(i + 1)
	}
}

// Of returns the name of a slot.
func (m *SlotMap) Of(slot int) string {
	if n := m.numbers[slot]; n != 0 {
		return m.names[n-1]
	}
	return ""
}

// FirstWhere returns the first slot whose names in the two maps satisfy a condition.
func (m *SlotMap) FirstWhere(other *SlotMap, holds func(own, others string) bool) (slot int, found bool) {
	for slot := range wire.Slots {
		same := slot > 0 && m.numbers[slot] == m.numbers[slot-1] && other.numbers[slot] == other.numbers[slot-1]
		if !same && holds(m.Of(slot), other.Of(slot)) {
			return slot, true
		}
	}
	return 0, false
}
