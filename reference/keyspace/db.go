// Package keyspace stores the keys of a node. Each slot has its own table, so the time to count, list, move and delete
// the keys of a slot depends only on their number.
//
// Keys and strings are records in slabs (arena.go, record.go), which the garbage collector skips. A table (table.go) is
// an array of 8-byte cells with a hash tag and a reference. A million keys of 16 bytes with values of 64 bytes take
// about 100 bytes each.
//
// Other values, such as lists and hashes, are objects outside the slabs (object.go), to which their records refer.
// Commands change them in place.
//
// A DB has no clock: package command decides which keys have expired and who deletes them. A DB may be used by one
// goroutine only. The caller says which slot a key is in; the same key in two slots is two keys.
package keyspace

import (
	"bytes"
	"fmt"
	"unsafe"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// DB is the data set of one node.
type DB struct {
	hasher   hasher
	groups   [slot.Count / groupSlots]*group // nil until one of its slots has had a key
	keys     int
	expiring expiring
	objects  *objects
	limits   Limits
	blocks   *blocks
	records  arena[byte]
	arrays   arena[cell] // cells of the tables
	now      uint32      // current second
	counting *Counting   // nil: track the time of the last access, not the frequency

	hidden slot.Set // slots hidden by Hide
	hides  bool     // hidden is not empty

	snapshots  []*Snapshot // snapshots in progress
	wholeBytes int         // size of collections that they read at once
	flushed    bool        // only snapshots still use this DB
	prefetched int         // result of prefetching, so that the compiler does not remove the reads
}

// group has the tables of neighbouring slots. A DB with few keys has few groups.
type group struct {
	tables [groupSlots]table
	keys   int
}

const groupSlots = 64

// New returns an empty DB. All DBs from New have the same order of keys.
func New() *DB { return NewSeeded(0) }

// NewSeeded returns an empty DB. seed determines the order of keys; without knowing it, clients cannot create keys that
// collide.
func NewSeeded(seed uint64) *DB { return NewIn(nil, seed) }

// NewIn is NewSeeded with a Memory for the slabs; nil: the heap.
func NewIn(memory Memory, seed uint64) *DB {
	db := &DB{hasher: newHasher(seed), limits: defaultLimits, wholeBytes: defaultWhole, blocks: &blocks{memory: memory}}
	db.Flush()
	return db
}

// Sibling returns an empty DB with the same settings. Each one has to be closed.
func (db *DB) Sibling() *DB {
	other := &DB{hasher: db.hasher, limits: db.limits, wholeBytes: db.wholeBytes, counting: db.counting, now: db.now,
		blocks: &blocks{memory: db.blocks.memory}}
	other.Flush()
	return other
}

// Close releases the Memory. The DB, and data read from it, must not be used any more.
func (db *DB) Close() { db.blocks.close() }

// Flush removes all keys and releases the memory.
func (db *DB) Flush() {
	db.leaveToSnapshots()
	db.groups = [len(db.groups)]*group{}
	db.keys = 0
	db.expiring = expiring{}
	db.objects = &objects{limits: &db.limits} // a new one, so that the old objects no longer count
	db.blocks.reset()
	db.records = newArena(db.blocks, unitBytes, db.recordMoved)
	db.arrays = newArena(db.blocks, 1, db.cellsMoved)
}

// Get returns the value of a key, even if it has expired. It does not allocate.
func (db *DB) Get(s slot.Slot, key []byte) (v Value, ok bool) {
	if rec := db.recordOf(s, key); rec != nil {
		db.read(rec, &v)
		return v, true
	}
	return v, false
}

// Set inserts or replaces key, its value and its expiry. Both key and string are copied; they may be views into this
// DB. A replaced string of about the same length is overwritten in place. An object is held as it is.
func (db *DB) Set(s slot.Slot, key []byte, v Value) { db.Put(s, key, &v) }

// Put is Set without a copy of v, whose Str it may change.
func (db *DB) Put(s slot.Slot, key []byte, v *Value) {
	if v.Kind != String && (v.Object == nil || v.Object.Type() != v.Kind) {
		panic(fmt.Sprintf("keyspace: a value of type %v cannot be stored", v.Kind))
	}
	db.Changing(s)
	g := db.group(s)
	t, tag := &g.tables[s%groupSlots], db.tag(key)
	i, old := db.find(t, tag, key)
	if v.Kind != String {
		v.Str = db.objects.add(v.Object)
		db.TrackFields(s, key, v.Object)
	}
	if old != nil {
		if p, ok := old.objectPlace(); ok {
			db.objects.remove(p)
		}
		db.replace(t, i, old, key, v)
		return
	}
	r, rec := db.records.alloc(recordClass(len(key), v))
	record(rec).fill(s, key, v, db.firstUse())
	if v.ExpireAt != 0 {
		db.track(r, rec)
	}
	db.insert(s, t, makeCell(tag, r))
	g.keys++
	db.keys++
}

// SetExpiry changes the expiry of a key, 0 for none, and reports whether the key exists.
func (db *DB) SetExpiry(s slot.Slot, key []byte, at clock.Millis) bool {
	t := db.table(s)
	if t == nil {
		return false
	}
	i, old := db.find(t, db.tag(key), key)
	if old == nil {
		return false
	}
	db.Changing(s)
	v := old.value()
	v.ExpireAt = at
	db.replace(t, i, old, key, &v)
	return true
}

// Delete removes a key and reports whether it existed.
func (db *DB) Delete(s slot.Slot, key []byte) bool {
	g := db.groups[s/groupSlots]
	if g == nil {
		return false
	}
	t := &g.tables[s%groupSlots]
	i, old := db.find(t, db.tag(key), key)
	if old == nil {
		return false
	}
	db.Changing(s)
	db.forget(old)
	r := t.cells[i].ref()
	t.remove(i)
	g.keys--
	db.keys--
	db.shrink(s, t)
	db.records.free(r)
	return true
}

// DeleteAll removes several keys of a slot, which is faster than Delete for each. It calls gone for those that existed.
func (db *DB) DeleteAll(s slot.Slot, keys [][]byte, gone func(key []byte)) {
	g := db.groups[s/groupSlots]
	if g == nil {
		return
	}
	t := &g.tables[s%groupSlots]
	db.Changing(s)
	for _, key := range keys {
		i, old := db.find(t, db.tag(key), key)
		if old == nil {
			continue
		}
		db.forget(old)
		r := t.cells[i].ref()
		t.remove(i)
		g.keys--
		db.keys--
		db.records.freeLater(r)
		gone(key)
	}
	if t.cells != nil {
		db.shrink(s, t)
	}
	db.records.drainAll() // last, because it may move any record
}

// FlushSlot removes all keys of a slot and returns their number.
func (db *DB) FlushSlot(s slot.Slot) int {
	n := db.LenSlot(s)
	if n == 0 {
		return 0
	}
	db.Changing(s)
	g := db.groups[s/groupSlots]
	t := &g.tables[s%groupSlots]
	// from the end, so that the remaining entries can always be found
	for i := len(t.cells) - 1; i >= firstEntry; i-- {
		c := t.cells[i]
		if c == 0 {
			continue
		}
		db.forget(db.record(c))
		t.cells[i] = 0
		t.used--
		db.records.free(c.ref())
	}
	g.keys -= n
	db.keys -= n
	db.shrink(s, t)
	return n
}

// Len returns the number of keys.
func (db *DB) Len() int { return db.keys }

// LenSlot returns the number of keys in a slot.
func (db *DB) LenSlot(s slot.Slot) int {
	if t := db.table(s); t != nil {
		return int(t.used)
	}
	return 0
}

// Used returns the memory in use for keys, values and tables. It shrinks as soon as a key is deleted. The heads of all
// tables count from the start, although they are allocated in groups later.
func (db *DB) Used() int {
	return db.records.used + db.arrays.used + db.objects.bytes + db.expiring.n*int(unsafe.Sizeof(ref(0))) +
		len(db.groups)*int(unsafe.Sizeof(group{}))
}

// Bytes returns the memory allocated for keys, values and tables, including free space. For objects it counts the bytes
// of their elements plus a fixed overhead.
func (db *DB) Bytes() int {
	n := db.records.bytes + db.arrays.bytes + db.objects.bytes + len(db.expiring.chunks)*refsPerChunk*8
	for _, g := range db.groups {
		if g != nil {
			n += int(unsafe.Sizeof(*g))
		}
	}
	return n
}

// KeyBytes returns the memory of a key and its value, as counted by Bytes; 0 without such a key.
func (db *DB) KeyBytes(s slot.Slot, key []byte) int {
	if rec := db.recordOf(s, key); rec != nil {
		return db.recordBytes(rec)
	}
	return 0
}

// SlotBytes returns the memory of the keys of a slot and their values. It iterates over all of them.
func (db *DB) SlotBytes(s slot.Slot) (n int) {
	for _, c := range db.entries(s) {
		if c != 0 {
			n += db.recordBytes(db.record(c))
		}
	}
	return n
}

func (db *DB) recordBytes(rec record) int {
	n := len(rec) + int(unsafe.Sizeof(cell(0)))
	if o := db.value(rec).Object; o != nil {
		n += o.account().bytes + objectBytes
	}
	return n
}

// table returns the table of a slot; nil if its group never had a key.
func (db *DB) table(s slot.Slot) *table {
	if g := db.groups[s/groupSlots]; g != nil {
		return &g.tables[s%groupSlots]
	}
	return nil
}

// group returns the group of a slot, and creates it if necessary.
func (db *DB) group(s slot.Slot) *group {
	g := db.groups[s/groupSlots]
	if g == nil {
		g = new(group)
		db.groups[s/groupSlots] = g
	}
	return g
}

// entries returns the cells of a slot, including empty ones.
func (db *DB) entries(s slot.Slot) []cell {
	if t := db.table(s); t != nil {
		return t.entries()
	}
	return nil
}

func (db *DB) tag(key []byte) uint64 { return db.hasher.hash(key) >> refBits }

func (db *DB) record(c cell) record { return db.records.at(c.ref()) }

// value returns the value of a record.
func (db *DB) value(rec record) (v Value) {
	db.read(rec, &v)
	return v
}

// read reads the value of a record into v, which must be zero.
func (db *DB) read(rec record, v *Value) {
	if rec[0] == byte(String) { // the usual record: no expiry, and short lengths
		v.Kind, v.Str = String, rec.shortStr()
		return
	}
	v.Kind, v.Raw, v.ExpireAt = rec.typ(), rec.raw(), rec.expiry()
	if place, ok := rec.objectPlace(); ok {
		v.Object = db.objects.all[place]
	} else {
		v.Str = rec.str()
	}
}

// forget removes a record from the list of expiring keys and that of objects.
func (db *DB) forget(rec record) {
	if rec.expiring() {
		db.untrack(rec)
	}
	if place, ok := rec.objectPlace(); ok {
		db.objects.remove(place)
	}
}

// find returns the record of a key and the index of its cell in t; the record is nil if there is none.
func (db *DB) find(t *table, tag uint64, key []byte) (int, record) {
	for i := t.home(tag); i < len(t.cells); i++ {
		c := t.cells[i]
		if c == 0 || c.tag() > tag {
			break
		}
		if c.tag() < tag {
			continue
		}
		if rec := db.record(c); bytes.Equal(rec.key(), key) {
			return i, rec
		}
	}
	return 0, nil
}

// replace changes the value of the key at index i of t: in place if the record keeps its layout and class, otherwise
// with a new record.
func (db *DB) replace(t *table, i int, old record, key []byte, v *Value) {
	c := recordClass(len(key), v)
	if old[0] == headOf(len(key), v) && len(old) == c.units()*unitBytes {
		old.setValue(v)
		db.replaced(old, old)
		return
	}
	r, rec := db.records.alloc(c)
	record(rec).fill(old.slot(), key, v, 0)
	db.replaced(old, rec)
	switch had, has := old.expiring(), v.ExpireAt != 0; {
	case had && has:
		record(rec).setPlace(old.place())
		*db.expiring.at(old.place()) = r
	case has:
		db.track(r, rec)
	case had:
		db.untrack(old)
	}
	oldRef := t.cells[i].ref()
	t.cells[i] = makeCell(t.cells[i].tag(), r)
	db.records.free(oldRef) // last, because it may move any record
}

// insert adds an entry to the table of a slot, which grows if necessary.
func (db *DB) insert(s slot.Slot, t *table, c cell) {
	for t.full() || !t.insert(c) {
		db.resize(s, t, max(cellsFor(int(t.used)+1), len(t.cells)+1))
	}
}

// shrink releases the cells of an empty table, and most of those of a sparse one. If keys are deleted in the order of
// their tags, as in a migration, the remaining entries may not fit into a smaller table. So a large table tries it only
// each time its number of keys has halved.
func (db *DB) shrink(s slot.Slot, t *table) {
	switch {
	case t.used == 0:
		r := t.cells[owner].ref()
		*t = table{}
		db.arrays.free(r)
	case int(t.used) <= len(t.cells)/4 && (len(t.cells) <= 8*packedMax || t.used&(t.used-1) == 0):
		db.resize(s, t, cellsFor(int(t.used)))
	}
}

// resize moves the entries of t to an array of at least n cells.
func (db *DB) resize(s slot.Slot, t *table, n int) {
	c := db.arrays.classFor(n)
	for !t.fits(c.units()) {
		c++
	}
	if c.units() == len(t.cells) {
		return
	}
	old := t.cells
	r, cells := db.arrays.alloc(c)
	t.moveTo(cells)
	t.cells[owner] = makeCell(uint64(s), r)
	if old != nil {
		db.arrays.free(old[owner].ref()) // last, because it may move any array
	}
}

// recordMoved updates all references to a record.
func (db *DB) recordMoved(from, to ref, content []byte) {
	rec := record(content)
	tag := db.tag(rec.key())
	t := db.table(rec.slot())
	i := t.home(tag)
	for t.cells[i] != makeCell(tag, from) {
		i++
	}
	t.cells[i] = makeCell(tag, to)
	if rec.expiring() {
		*db.expiring.at(rec.place()) = to
	}
}

// cellsMoved updates a table's reference to its cells.
func (db *DB) cellsMoved(_, to ref, content []cell) {
	s := slot.Slot(content[owner].tag())
	content[owner] = makeCell(uint64(s), to)
	db.table(s).cells = content
}
