package keyspace

import "github.com/clusterspec/clusterspec/reference/slot"

// Snapshot reads a DB as it was at one moment, in steps, while the DB changes.
//
// It reads the tables slot by slot. Before a slot that was not read yet changes, the whole slot is read. So a write has
// extra work once per slot, and nothing is copied. Flush is no problem: the Snapshot keeps the old tables.
//
// Large collections are read by a Reading, in steps, also after they have changed.
//
// Redis forks a process for the same purpose, and relies on copy-on-write.
type Snapshot struct {
	db    *DB
	visit func(key []byte, v Value)
	part  func(r *Reading, enough func() bool) (complete bool) // nil: visit large collections like other values
	keys  int                                                  // total number
	left  int                                                  // keys that are neither visited nor in large
	ahead int                                                  // size of the keys that were visited early

	large []*Reading // collections to be read in steps; the first one may be in progress
	held  []heldKey  // keys that must be visited after the first of large

	at    slot.Slot // current slot
	entry int       // next cell in the table of at
	early slot.Set  // later slots that were read already
	only  *slot.Set // slots to read; nil: all
}

// heldKey is a copy of a key that is visited later.
type heldKey struct {
	key []byte
	v   Value
}

// Visitor receives the data of a Snapshot.
type Visitor interface {
	// Key is called for each key.
	Key(key []byte, v Value)
	// Part is called for the elements of a large collection. It reads elements until enough, called after each one,
	// returns true, and reports whether all were read. Key is not called before that.
	Part(r *Reading, enough func() bool) (complete bool)
}

// SnapshotTo is Snapshot with a Visitor, which receives large collections in steps.
func (db *DB) SnapshotTo(v Visitor) *Snapshot {
	s := db.Snapshot(v.Key)
	s.part = v.Part
	return s
}

// SnapshotOf is SnapshotTo for some slots. The set must not change.
func (db *DB) SnapshotOf(slots *slot.Set, v Visitor) *Snapshot {
	s := &Snapshot{db: db, visit: v.Key, part: v.Part, only: slots}
	for n := range slots.All() {
		s.keys += db.LenSlot(n)
	}
	s.left = s.keys
	if s.keys > 0 {
		db.snapshots = append(db.snapshots, s)
	}
	return s
}

// Snapshot starts to read the current state of the DB. visit is called once for each key, in no particular order,
// during Continue or writes to the DB. It must not write to the DB.
func (db *DB) Snapshot(visit func(key []byte, v Value)) *Snapshot {
	s := &Snapshot{db: db, visit: visit, keys: db.keys, left: db.keys}
	if db.keys > 0 {
		db.snapshots = append(db.snapshots, s)
	}
	return s
}

// Continue visits keys until enough, called after each one, returns true. It reports whether the Snapshot is complete.
func (s *Snapshot) Continue(enough func() bool) (complete bool) {
	for s.left > 0 || len(s.large) > 0 {
		switch {
		case len(s.large) > 0:
			if !s.part(s.large[0], enough) {
				return false
			}
			s.endLarge()
		case s.early.Has(s.at) || !s.reads(s.at) || !s.nextKey():
			s.at, s.entry = s.at+1, 0
			continue
		}
		if s.left+len(s.large) > 0 && enough() {
			return false
		}
	}
	s.leave()
	return true
}

// Left returns the number of keys that are not visited yet.
func (s *Snapshot) Left() int { return s.left }

// Ahead returns the size of the keys that were visited before their turn, because their slots changed. Redis copies
// pages of memory for the same reason.
func (s *Snapshot) Ahead() int { return s.ahead }

// reads reports whether a slot is included.
func (s *Snapshot) reads(n slot.Slot) bool { return s.only == nil || s.only.Has(n) }

// nextKey visits the next key of the slot, if there is one.
func (s *Snapshot) nextKey() bool {
	entries := s.db.entries(s.at)
	for s.entry < len(entries) {
		c := entries[s.entry]
		s.entry++
		if c != 0 {
			s.see(c)
			return true
		}
	}
	return false
}

// endLarge visits the keys that had to wait for the first of large.
func (s *Snapshot) endLarge() {
	s.large = s.large[1:]
	for _, h := range s.held {
		s.visit(h.key, h.v)
	}
	s.held = nil
}

// Stop aborts a Snapshot. It may be called on a complete one.
func (s *Snapshot) Stop() {
	s.db.dropSnapshot(s)
	for _, r := range s.large {
		r.source.leave()
	}
	s.left, s.large, s.held = 0, nil, nil
	s.leave()
}

// leave releases the memory of flushed tables, if no other Snapshot uses them.
func (s *Snapshot) leave() {
	if s.db.flushed && len(s.db.snapshots) == 0 {
		s.db.Close()
	}
}

// see visits the key of a cell, or starts a Reading. After the last key, the DB no longer has to consider the Snapshot.
func (s *Snapshot) see(c cell) {
	rec := s.db.record(c)
	key, v := rec.key(), s.db.value(rec)
	var large *Reading
	if s.part != nil {
		large = readInParts(key, v, s.db.wholeBytes)
	}
	switch {
	case large != nil:
		s.large = append(s.large, large)
	case len(s.large) > 0 && s.large[0].Done > 0:
		s.held = append(s.held, heldKey{append([]byte(nil), key...), v.Clone()})
	default:
		s.visit(key, v)
	}
	if s.left--; s.left == 0 {
		s.db.dropSnapshot(s)
	}
}

// changing visits the rest of a slot before it changes.
func (s *Snapshot) changing(n slot.Slot) {
	if n < s.at || s.early.Has(n) || !s.reads(n) {
		return
	}
	first := 0
	if n == s.at {
		first = s.entry
	}
	s.early.Add(n)
	for _, c := range s.db.entries(n)[min(first, len(s.db.entries(n))):] {
		if c != 0 {
			s.ahead += s.db.recordBytes(s.db.record(c))
			s.see(c)
		}
	}
}

// Changing must be called before an object from the DB is changed in place. Set, SetExpiry, Delete and FlushSlot call
// it themselves.
func (db *DB) Changing(n slot.Slot) {
	for i := len(db.snapshots) - 1; i >= 0; i-- { // backwards, because complete ones are removed
		db.snapshots[i].changing(n)
	}
}

func (db *DB) dropSnapshot(s *Snapshot) {
	for i, other := range db.snapshots {
		if other == s {
			db.snapshots = append(db.snapshots[:i:i], db.snapshots[i+1:]...)
			return
		}
	}
}

// leaveToSnapshots passes the data of a DB that is being emptied to its snapshots.
func (db *DB) leaveToSnapshots() {
	if len(db.snapshots) == 0 {
		return
	}
	old := new(DB)
	*old = *db
	old.flushed = true
	db.blocks = &blocks{memory: old.blocks.memory}
	for _, s := range db.snapshots {
		s.db = old
	}
	db.snapshots = nil
}

// Snapshots returns the number of snapshots in progress.
func (db *DB) Snapshots() int { return len(db.snapshots) }
