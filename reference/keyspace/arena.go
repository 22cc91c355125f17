package keyspace

import "math/bits"

// ref identifies an allocation of an arena by the number of its slab and its position there. Zero means none.
type ref uint64

// A ref has refBits bits: with slabs of 64 KiB an arena reaches 8 TiB.
const (
	positionBits = 13
	slabBits     = 27
	refBits      = positionBits + slabBits
	positionMask = 1<<positionBits - 1
	refMask      = 1<<refBits - 1
)

// The first slab of a class is small, so that an almost empty DB is small; each further one doubles the size of the
// class, up to full-size slabs. The memory of unused full-size slabs is kept for reuse: a fixed number of blocks, plus
// some in proportion to the slabs in use. The small slabs that are left of unused classes together take less than one
// of the former.
const (
	slabBytesMin  = 1 << 10
	slabBytesMax  = unitBytes << positionBits
	blocksAlways  = 4
	slabsPerBlock = 16
)

// arena allocates arrays of E, which must not contain pointers, so that the garbage collector skips them. Each slab is
// divided into allocations of one size class; larger allocations have their own slab on the heap. The memory of
// full-size slabs comes from blocks.
//
// New allocations use the fullest slab that has room. When too much of a class is unused, its emptiest slab is drained
// (drain.go). So deletes free memory, in whatever order they come.
type arena[E byte | cell] struct {
	source    *blocks
	slabs     []slab[E] // by number; 0 is not used
	numbers   []uint32  // numbers of removed slabs, for reuse
	blocks    [][]E     // memory of removed full-size slabs, for reuse
	shelves   []shelf   // by class
	unitElems int       // elements of E in 8 bytes
	bytes     int       // memory of slabs and blocks
	used      int       // bytes in use by allocations

	// moved is called after the content of allocation from was moved to to.
	moved func(from, to ref, content []E)
}

// slab is a block of memory divided into allocations of equal size.
type slab[E byte | cell] struct {
	data []E
	size int // elements per allocation

	live  []uint64 // one bit per allocation: in use
	first int      // index of the first word of live that may have room
	used  int      // allocations in use
	count int      // number of allocations
	class class

	level      int    // index of the list of its shelf that it is in
	next, prev uint32 // neighbours in that list; 0: none
}

// shelf has the slabs of one class.
type shelf struct {
	lists    [levels]uint32 // first slab of each list; 0: none
	draining uint32         // slab that is being drained; 0: none
	used     int            // allocations in use
	room     int            // free allocations in the slabs
	owed     int            // number of calls of drain that freeLater has skipped
}

// Slabs with room are in lists by how full they are. Full slabs, and the one being drained, are in no list.
const (
	levels   = 4
	unlisted = levels
)

// newArena returns an empty arena.
func newArena[E byte | cell](source *blocks, unitElems int, moved func(from, to ref, content []E)) arena[E] {
	return arena[E]{source: source, slabs: make([]slab[E], 1), unitElems: unitElems, moved: moved}
}

// at returns allocation r, in the full size of its class.
func (a *arena[E]) at(r ref) []E {
	s := &a.slabs[r>>positionBits]
	i := int(r&positionMask) * s.size
	return s.data[i : i+s.size]
}

// classFor returns the class for n > 0 elements.
func (a *arena[E]) classFor(n int) class { return classOf((n + a.unitElems - 1) / a.unitElems) }

// alloc returns an allocation of class c. Its content is undefined.
func (a *arena[E]) alloc(c class) (ref, []E) {
	for int(c) >= len(a.shelves) {
		a.shelves = append(a.shelves, shelf{})
	}
	sh := &a.shelves[c]
	if sh.fullest() == 0 && sh.draining != 0 {
		a.stopDraining(sh)
	}
	id := sh.fullest()
	if id == 0 {
		id = a.addSlab(c)
	}
	s := &a.slabs[id]
	r := ref(id)<<positionBits | ref(s.take())
	sh.used++
	sh.room--
	a.used += c.units() * unitBytes
	a.list(id)
	return r, a.at(r)
}

// fullest returns the fullest slab with room; 0: none.
func (sh *shelf) fullest() uint32 {
	for level := levels - 1; level >= 0; level-- {
		if id := sh.lists[level]; id != 0 {
			return id
		}
	}
	return 0
}

// take marks the first free allocation as used and returns its position. There must be one.
func (s *slab[E]) take() int {
	for s.live[s.first] == ^uint64(0) {
		s.first++
	}
	bit := bits.TrailingZeros64(^s.live[s.first])
	s.live[s.first] |= 1 << bit
	s.used++
	return s.first*64 + bit
}

// free releases r. It may move other allocations, and reports that.
func (a *arena[E]) free(r ref) {
	c := a.slabs[r>>positionBits].class
	a.release(r)
	a.drain(c)
}

// freeLater releases r without moving others. Call drainAll afterwards.
func (a *arena[E]) freeLater(r ref) {
	a.shelves[a.slabs[r>>positionBits].class].owed++
	a.release(r)
}

// drainAll does the draining that freeLater has skipped. After many releases, most slabs are empty, and little has to
// be moved.
func (a *arena[E]) drainAll() {
	for c := range a.shelves {
		sh := &a.shelves[c]
		for ; sh.owed > 0; sh.owed-- {
			a.drain(class(c))
			if sh.draining == 0 && a.toDrain(sh) == 0 {
				sh.owed = 0
				break
			}
		}
	}
}

// release releases r and removes its slab if it is no longer needed.
func (a *arena[E]) release(r ref) {
	id, position := uint32(r>>positionBits), int(r&positionMask)
	s := &a.slabs[id]
	s.live[position/64] &^= 1 << (position % 64)
	s.first = min(s.first, position/64)
	s.used--
	sh := &a.shelves[s.class]
	sh.used--
	sh.room++
	a.used -= s.class.units() * unitBytes
	a.list(id)
	// An empty slab is kept if the class has no other room, because the next allocation will need it, for example in a
	// queue that is sometimes empty. Slabs for large values are not kept, and an unused class keeps at most a small
	// slab.
	switch onlyRoom := sh.room == s.count; {
	case sh.used == 0:
		a.dropAllButSmall(sh)
	case s.used == 0 && (!onlyRoom || s.count == 1):
		a.dropSlab(id)
	}
}

// dropAllButSmall removes the slabs of an unused class, except for a small one.
func (a *arena[E]) dropAllButSmall(sh *shelf) {
	kept := false
	for id := sh.lists[0]; id != 0; {
		s := &a.slabs[id]
		next := s.next
		if kept || s.count == 1 || len(s.data)*unitBytes > slabBytesMin*a.unitElems {
			a.dropSlab(id)
		} else {
			kept = true
		}
		id = next
	}
}

// list adds slab id to the list for its level.
func (a *arena[E]) list(id uint32) {
	s := &a.slabs[id]
	sh := &a.shelves[s.class]
	level := s.used * levels / s.count
	if level == s.level || id == sh.draining {
		return
	}
	a.unlist(id)
	s.level = level
	if level == unlisted {
		return
	}
	s.next = sh.lists[level]
	if s.next != 0 {
		a.slabs[s.next].prev = id
	}
	sh.lists[level] = id
}

// unlist removes slab id from its list.
func (a *arena[E]) unlist(id uint32) {
	s := &a.slabs[id]
	if s.level == unlisted {
		return
	}
	if s.next != 0 {
		a.slabs[s.next].prev = s.prev
	}
	if s.prev != 0 {
		a.slabs[s.prev].next = s.next
	} else {
		a.shelves[s.class].lists[s.level] = s.next
	}
	s.level, s.next, s.prev = unlisted, 0, 0
}

// addSlab creates a slab of class c. The next allocation adds it to a list.
func (a *arena[E]) addSlab(c class) uint32 {
	sh := &a.shelves[c]
	sizeBytes := c.units() * unitBytes
	count := max(1, min(max(sh.used, slabBytesMin/sizeBytes), slabBytesMax/sizeBytes))
	size := c.units() * a.unitElems
	s := slab[E]{data: a.makeBlock(count * size), size: size, count: count, class: c, level: unlisted}
	s.live = make([]uint64, (count+63)/64)
	if odd := count % 64; odd != 0 {
		s.live[len(s.live)-1] = ^uint64(0) << odd // bits after the last allocation are never free
	}
	sh.room += count
	if n := len(a.numbers); n > 0 {
		id := a.numbers[n-1]
		a.numbers = a.numbers[:n-1]
		a.slabs[id] = s
		return id
	}
	if len(a.slabs) == 1<<slabBits {
		panic("keyspace: the data set has outgrown 8 TiB")
	}
	a.slabs = append(a.slabs, s)
	return uint32(len(a.slabs) - 1)
}

// makeBlock returns memory for a slab of n elements. Sizes close to a full-size slab are rounded up to it, so that the
// memory can be reused.
func (a *arena[E]) makeBlock(n int) []E {
	full := slabBytesMax / unitBytes * a.unitElems
	if n > full || n < full-full/16 {
		a.bytes += n * unitBytes / a.unitElems
		return make([]E, n)
	}
	if len(a.blocks) > 0 {
		return a.popBlock()[:n]
	}
	a.bytes += slabBytesMax
	return asElements[E](a.source.take())[:n]
}

// dropSlab removes an empty slab. Its memory is kept or released.
func (a *arena[E]) dropSlab(id uint32) {
	a.unlist(id)
	s := &a.slabs[id]
	sh := &a.shelves[s.class]
	sh.room -= s.count
	if sh.draining == id {
		sh.draining = 0
	}
	if cap(s.data)*unitBytes == slabBytesMax*a.unitElems {
		a.blocks = append(a.blocks, s.data[:0])
	} else {
		a.bytes -= cap(s.data) * unitBytes / a.unitElems
	}
	*s = slab[E]{}
	a.numbers = append(a.numbers, id)
	for keep := blocksAlways - 1 + (len(a.slabs)-len(a.numbers))/slabsPerBlock; len(a.blocks) > keep; {
		a.source.release(asBytes(a.popBlock()))
		a.bytes -= slabBytesMax
	}
}

// popBlock removes a block from the kept ones.
func (a *arena[E]) popBlock() []E {
	last := len(a.blocks) - 1
	block := a.blocks[last]
	a.blocks[last] = nil
	a.blocks = a.blocks[:last]
	return block
}
