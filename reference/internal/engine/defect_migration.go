package engine

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// keepsMovedKeys reports whether the keys of slots that an atomic migration has taken away stay here.
func (e *Engine) keepsMovedKeys(slots *slot.Set) bool {
	if e.Defects.Has(defect.AtomicKeepsSource) {
		for s := range slots.All() {
			return e.moveOf(s) != nil
		}
	}
	return false
}

// distortDumped removes the parts of a value that the node does not dump.
func (e *Engine) distortDumped(v keyspace.Value) keyspace.Value {
	const most = 4096
	switch o := v.Object.(type) {
	case *keyspace.List:
		if o.Len() > most && e.Defects.Has(defect.LongListsCut) {
			cut := o.Clone().(*keyspace.List)
			cut.Remove(most, o.Len()-most)
			v.Object = cut
		}
	case *keyspace.Hash:
		if o.LenExpiring() > 0 && e.Defects.Has(defect.FieldTimesStay) {
			timeless := keyspace.Hash{}
			for field, value := range o.All() {
				timeless.Set(field, value)
			}
			v.Object = &timeless
		}
	case *keyspace.Stream:
		if len(o.Groups()) > 0 && e.Defects.Has(defect.GroupsStayBehind) {
			alone := o.Clone().(*keyspace.Stream)
			for _, g := range o.Groups() {
				alone.RemoveGroup(g.Name)
			}
			v.Object = alone
		}
	}
	return v
}

// keysListed returns the keys for GETKEYSINSLOT, with those that were listed before in the same migration.
func (e *Engine) keysListed(s slot.Slot, keys [][]byte) [][]byte {
	if e.Cluster.Migrating(s) == nil || !e.Defects.Has(defect.MigratedStayListed) {
		return keys
	}
	if e.listed == nil {
		e.listed = make(map[slot.Slot][][]byte)
	}
	for _, key := range keys {
		if !slices.ContainsFunc(e.listed[s], func(old []byte) bool { return string(old) == string(key) }) {
			e.listed[s] = append(e.listed[s], append([]byte(nil), key...))
		}
	}
	return e.listed[s]
}

// timelessWriter leaves out the expiries of keys.
type timelessWriter struct{ *commandWriter }

func (w timelessWriter) Key(key []byte, v keyspace.Value) {
	v.ExpireAt = 0
	w.commandWriter.Key(key, v)
}

// distortWriter returns the writer for the keys of an atomic migration.
func (e *Engine) distortWriter(w *commandWriter) keyspace.Visitor {
	if e.Defects.Has(defect.AtomicDropsTTL) {
		return timelessWriter{w}
	}
	return w
}
