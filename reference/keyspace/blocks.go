package keyspace

import "unsafe"

// Memory allocates memory for slabs outside the Go heap. It can use huge pages, which makes look-ups faster, and the
// small heap that remains is collected quickly.
type Memory interface {
	// Map returns n bytes.
	Map(n int) []byte
	// Discard says that the content of b, whole blocks of one mapping, is no longer needed. b stays valid.
	Discard(b []byte)
	// Unmap releases what Map returned.
	Unmap(b []byte)
}

// Each mapping is twice as large as the previous one, so that an almost empty DB is small, up to a size with many huge
// pages.
const (
	mappingBytesMin = 4 * slabBytesMax
	mappingBytesMax = 256 * slabBytesMax
)

// blocks allocates the memory of full-size slabs, from a Memory or the heap.
type blocks struct {
	memory   Memory
	mappings [][]byte
	current  int      // index of the mapping from which new blocks are taken
	cut      int      // bytes taken from it
	returned [][]byte // free blocks, to be reused first
}

// take returns a block. Its content is undefined.
func (b *blocks) take() []byte {
	if b.memory == nil {
		return make([]byte, slabBytesMax)
	}
	if last := len(b.returned) - 1; last >= 0 {
		block := b.returned[last]
		b.returned = b.returned[:last]
		return block
	}
	if b.current < len(b.mappings) && b.cut == len(b.mappings[b.current]) {
		b.current, b.cut = b.current+1, 0
	}
	if b.current == len(b.mappings) {
		size := mappingBytesMin
		if b.current > 0 {
			size = min(2*len(b.mappings[b.current-1]), mappingBytesMax)
		}
		b.mappings = append(b.mappings, b.memory.Map(size))
	}
	b.cut += slabBytesMax
	return b.mappings[b.current][b.cut-slabBytesMax : b.cut : b.cut]
}

// release releases a block.
func (b *blocks) release(block []byte) {
	if b.memory != nil {
		b.memory.Discard(block)
		b.returned = append(b.returned, block)
	}
}

// reset releases all blocks. The mappings stay, because there may still be readers, whose results do not matter.
func (b *blocks) reset() {
	for _, m := range b.mappings {
		b.memory.Discard(m)
	}
	b.current, b.cut, b.returned = 0, 0, nil
}

// close releases all memory.
func (b *blocks) close() {
	for _, m := range b.mappings {
		b.memory.Unmap(m)
	}
	*b = blocks{}
}

// asElements and asBytes convert a block to the elements of an arena and back. Blocks are page-aligned, and neither
// type has pointers.
func asElements[E byte | cell](block []byte) []E {
	var e E
	return unsafe.Slice((*E)(unsafe.Pointer(unsafe.SliceData(block))), len(block)/int(unsafe.Sizeof(e)))
}

func asBytes[E byte | cell](data []E) []byte {
	var e E
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(data))), cap(data)*int(unsafe.Sizeof(e)))
}
