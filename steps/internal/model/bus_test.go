package model

import (
	"testing"

	"github.com/clusterspec/clusterspec/compose/wire"
)

func TestKeysAreInSlots(t *testing.T) {
	for i, key := range Keys {
		if slot := wire.SlotOf(key); slot != Slots[i] {
			t.Errorf("%s is in slot %d, want %d", key, slot, Slots[i])
		}
	}
}
