package engine

import (
	"testing"

	"github.com/clusterspec/clusterspec/reference/slot"
)

// Tests of Valkey name some of its tags.
func TestTagsOfSlotsAreThoseOfValkey(t *testing.T) {
	e := new(Engine)
	for at, want := range map[slot.Slot]string{0: "06S", 1: "Qi", 2: "5L5", 50: "4ZG", 100: "0or"} {
		if got := e.tagOf(at); got != want {
			t.Errorf("slot %d has the tag %q, want %q", at, got, want)
		}
	}
	for at, tag := range e.slotTags {
		if slot.OfString(tag) != slot.Slot(at) {
			t.Errorf("%q is no tag of slot %d", tag, at)
		}
	}
}
