package engine

import (
	"bytes"

	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// wrongSlot returns the slot function of a defect, or nil. It is chosen at the start, so that other nodes do not check
// defects for every key.
func wrongSlot(d defect.Set) func(key []byte) slot.Slot {
	switch {
	case d.Has(defect.WrongPolynomial):
		return func(key []byte) slot.Slot { return slot.Slot(otherCRC16(slot.HashTag(key)) % slot.Count) }
	case d.Has(defect.SecondHashTag):
		return slotBySecondTag
	case d.Has(defect.NoHashTag):
		return func(key []byte) slot.Slot { return slot.Slot(slot.CRC16(key) % slot.Count) }
	case d.Has(defect.LastBrace):
		return slotToLastBrace
	case d.Has(defect.LongKeysCut):
		return func(key []byte) slot.Slot { return slot.Of(key[:min(len(key), 255)]) }
	}
	return nil
}

// otherCRC16 is a CRC16 with the polynomial 0x8005.
func otherCRC16(b []byte) (crc uint16) {
	for _, c := range b {
		crc ^= uint16(c) << 8
		for range 8 {
			carry := crc >> 15
			crc = crc<<1 ^ carry*0x8005
		}
	}
	return crc
}

// slotBySecondTag uses the second pair of braces if the first one is empty.
func slotBySecondTag(key []byte) slot.Slot {
	at := bytes.IndexByte(key, '{')
	if at >= 0 && bytes.HasPrefix(key[at:], []byte("{}")) {
		rest := key[at+len("{}"):]
		if tag := slot.HashTag(rest); len(tag) < len(rest) {
			return slot.Of(rest)
		}
	}
	return slot.Of(key)
}

// slotToLastBrace uses everything up to the last closing brace as the hash tag.
func slotToLastBrace(key []byte) slot.Slot {
	open, end := bytes.IndexByte(key, '{'), bytes.LastIndexByte(key, '}')
	if open >= 0 && end > open+1 {
		key = key[open+1 : end]
	}
	return slot.Slot(slot.CRC16(key) % slot.Count)
}

// InOneSlot implements the defect that treats all keys of a transaction in the append-only file as keys of the first
// one's slot, until undo is called.
func (e *Engine) InOneSlot(transaction [][][]byte) (undo func()) {
	if len(transaction) == 1 || !e.Defects.Has(defect.FileInOneSlot) {
		return func() {} // which needs no memory
	}
	before := e.wrongSlot
	for _, args := range transaction {
		var keys keyWalk
		if cmd, _ := e.names.lookup(args); cmd != nil {
			keys.enter(cmd, args)
		}
		if first, ok := keys.next(); ok {
			e.wrongSlot = func([]byte) slot.Slot { return slot.Of(first) }
			break
		}
	}
	return func() { e.wrongSlot = before }
}

// takesSlotBeyond reports whether a defect accepts the number after the last slot.
func (e *Engine) takesSlotBeyond(word []byte) bool {
	return e.Defects.Has(defect.SlotBeyondTaken) && string(word) == "16384"
}
