package keyspace

import (
	"cmp"
	"iter"
	"math"
	"slices"
)

// Array is a sparse array of values. It consists of slices of neighbouring indexes, so its memory depends on the number
// of values, not on their distance.
type Array struct {
	// Next is the index for the next ARINSERT. It is 0 if there was none yet, and math.MaxUint64 if the last index is
	// used.
	Next uint64

	slices []*arraySlice // sorted by number
	size   uint64        // indexes per slice
	n      int           // number of values
	acc    account

	blocks    int  // number of blocks that have slices
	wide      bool // there was a slice after the first block (superdir)
	blockRoom int  // capacity of a wide array, in blocks
}

// ArrayIndexMax is the largest index.
const ArrayIndexMax = math.MaxUint64 - 1

const (
	arrayBlockSlices = 2048
	arrayBlockRoom   = 4
	arraySliceBytes  = 128 // a slice without its cells
	arrayCellBytes   = 24
)

// NewArray returns an empty array with the slice size of db.
func (db *DB) NewArray() *Array {
	return &Array{size: uint64(db.limits.ArraySlice), acc: account{in: db.objects}}
}

// NewArray returns an empty array.
func NewArray() *Array { return &Array{size: uint64(defaultLimits.ArraySlice)} }

// find returns the position of a slice, or where to insert it.
func (a *Array) find(number uint64) (int, bool) {
	if last := len(a.slices) - 1; last < 0 || a.slices[last].number < number {
		return last + 1, false
	}
	return slices.BinarySearchFunc(a.slices, number,
		func(s *arraySlice, n uint64) int { return cmp.Compare(s.number, n) })
}

// Get returns the value at an index, or nil.
func (a *Array) Get(index uint64) []byte {
	if at, found := a.find(index / a.size); found {
		return a.slices[at].get(int(index % a.size))
	}
	return nil
}

// Set sets the value at an index, and reports whether it is new.
func (a *Array) Set(index uint64, value []byte) (added bool) {
	l := a.acc.limits()
	number, offset := index/a.size, int(index%a.size)
	at, found := a.find(number)
	if !found {
		s := &arraySlice{number: number}
		if l.ArraySparseMax == 0 {
			s.openWindow(offset, int(a.size))
		} else {
			s.room = min(l.ArraySparseMax, arraySparseRoom)
		}
		a.insert(at, s)
	}
	s := a.slices[at]
	cells := s.cells()
	old := s.set(offset, clone(value), int(a.size), l)
	if added = old == nil; added {
		a.n++
	}
	a.acc.add(len(value) - len(old) + (s.cells()-cells)*arrayCellBytes)
	return added
}

// Expect announces that all indexes from first to last will be set, so that slices are created in their final form.
func (a *Array) Expect(first, last uint64) {
	l := a.acc.limits()
	if l.ArraySparseMax == 0 || first == last {
		return
	}
	for number := first / a.size; number <= last/a.size; number++ {
		from, to := 0, int(a.size-1)
		if number == first/a.size {
			from = int(first % a.size)
		}
		if number == last/a.size {
			to = int(last % a.size)
		}
		at, found := a.find(number)
		if !found {
			if to-from+1 > l.ArraySparseMax {
				s := &arraySlice{number: number}
				s.openWindow(from, int(a.size))
				a.insert(at, s)
			}
			continue
		}
		s := a.slices[at]
		if !s.isDense() && s.n+to-from+1-s.between(from, to) > l.ArraySparseMax {
			cells := s.cells()
			s.makeDense(int(a.size))
			a.acc.add((s.cells() - cells) * arrayCellBytes)
		}
	}
}

// Delete removes the value at an index, and reports whether there was one.
func (a *Array) Delete(index uint64) bool {
	return a.Get(index) != nil && a.DeleteRange(index, index) > 0
}

// DeleteRange removes the values in a range of indexes, and returns their number. Its time depends on the number of
// slices in between, not on the distance.
func (a *Array) DeleteRange(first, last uint64) (deleted int) {
	low, _ := a.find(first / a.size)
	high, found := a.find(last / a.size)
	if found {
		high++
	}
	if low >= high {
		return 0
	}
	blocks := a.blocksAround(low, high)
	kept := slices.DeleteFunc(a.slices[low:high], func(s *arraySlice) bool {
		from, to := s.part(first, last, a.size)
		cells := s.cells()
		n, bytes := s.remove(from, to)
		deleted += n
		a.acc.add(-bytes)
		if s.n == 0 {
			a.acc.add(-arraySliceBytes - cells*arrayCellBytes)
			return true
		}
		s.makeSparseIfSmall(a.acc.limits())
		a.acc.add((s.cells() - cells) * arrayCellBytes)
		return false
	})
	a.slices = slices.Delete(a.slices, low+len(kept), high)
	a.blocks += a.blocksAround(low, low+len(kept)) - blocks
	a.n -= deleted
	return deleted
}

// blocksAround counts the blocks of a range of slices and of their neighbours.
func (a *Array) blocksAround(low, high int) (n int) {
	before := uint64(math.MaxUint64)
	for _, s := range a.slices[max(low-1, 0):min(high+1, len(a.slices))] {
		if block := s.number / arrayBlockSlices; block != before {
			n, before = n+1, block
		}
	}
	return n
}

// insert inserts an empty slice.
func (a *Array) insert(at int, s *arraySlice) {
	if !a.wide && s.number >= arrayBlockSlices {
		a.wide, a.blockRoom = true, arrayBlockRoom
	}
	blocks := a.blocksAround(at, at)
	a.slices = slices.Insert(a.slices, at, s)
	a.blocks += a.blocksAround(at, at+1) - blocks
	if a.wide && a.blocks > a.blockRoom {
		a.blockRoom *= 2
	}
	a.acc.add(arraySliceBytes + s.cells()*arrayCellBytes)
}

// Len returns the number of values.
func (a *Array) Len() int { return a.n }

// Span returns the largest index with a value plus one; 0 for an empty array.
func (a *Array) Span() uint64 {
	if len(a.slices) == 0 {
		return 0
	}
	s := a.slices[len(a.slices)-1]
	return s.number*a.size + uint64(s.last) + 1
}

// Range iterates over the values from one index to another, backwards if from is larger. The array must not change
// meanwhile.
func (a *Array) Range(from, to uint64) iter.Seq2[uint64, []byte] {
	return func(yield func(uint64, []byte) bool) {
		first, last := min(from, to), max(from, to)
		low, _ := a.find(first / a.size)
		high, found := a.find(last / a.size)
		if found {
			high++
		}
		for i := range high - low {
			at := low + i
			if from > to {
				at = high - 1 - i
			}
			s := a.slices[at]
			begin, end := s.part(first, last, a.size)
			if !s.each(begin, end, from > to, func(offset int, value []byte) bool {
				return yield(s.number*a.size+uint64(offset), value)
			}) {
				return
			}
		}
	}
}

// All iterates over all values by index.
func (a *Array) All() iter.Seq2[uint64, []byte] { return a.Range(0, ArrayIndexMax) }

// Repack keeps the values written last, at most keep of them: backwards from the one before Next to the first gap,
// continuing at the end of the array after index 0. They are renumbered from 0 on, oldest first.
func (a *Array) Repack(keep uint64) {
	span := a.Span()
	at := span - 1
	if a.Next > 0 {
		at = (a.Next - 1) % span
	}
	var kept [][]byte
	for uint64(len(kept)) < keep {
		value := a.Get(at)
		if value == nil {
			break
		}
		kept = append(kept, value)
		if at == 0 {
			at = span
		}
		at--
	}
	a.clear()
	for i, value := range slices.Backward(kept) {
		a.Set(uint64(len(kept)-1-i), value)
	}
	a.Next = uint64(len(kept))
}

// clear empties the array.
func (a *Array) clear() {
	a.acc.add(-a.acc.bytes)
	*a = Array{size: uint64(a.acc.limits().ArraySlice), acc: a.acc}
}

// ArrayShape describes the memory layout of an array, for ARINFO.
type ArrayShape struct {
	SliceSize int // indexes per slice
	Slices    int
	Directory int // capacity for slices, or for blocks of them
	Blocks    int // number of blocks, if there are indexes far from 0

	Dense, Sparse int // number of slices by form
	DenseCells    int // capacity of the dense slices
	DenseValues   int
	SparseCells   int
}

// Shape returns the layout.
func (a *Array) Shape() ArrayShape {
	shape := ArrayShape{SliceSize: int(a.size), Slices: len(a.slices), Directory: 1}
	if a.wide {
		shape.Directory, shape.Blocks = a.blockRoom, a.blocks
	} else {
		for uint64(shape.Directory) <= a.slices[len(a.slices)-1].number {
			shape.Directory *= 2
		}
	}
	for _, s := range a.slices {
		if s.isDense() {
			shape.Dense++
			shape.DenseCells += s.cells()
			shape.DenseValues += s.n
		} else {
			shape.Sparse++
			shape.SparseCells += s.cells()
		}
	}
	return shape
}

// Type implements Object.
func (a *Array) Type() Type { return ArrayType }

// Encoding is "sliced-array".
func (a *Array) Encoding() string { return "sliced-array" }

// Clone returns a copy.
func (a *Array) Clone() Object {
	other := *a
	other.acc = a.acc.ofClone()
	other.slices = make([]*arraySlice, len(a.slices))
	for i, s := range a.slices {
		other.slices[i] = s.clone()
	}
	return &other
}

func (a *Array) account() *account { return &a.acc }

// hold does nothing: the form of an array does not change afterwards.
func (a *Array) hold() {
	old := *a
	a.clear()
	a.Next = old.Next
	for index, value := range old.All() {
		a.Set(index, value)
	}
}
