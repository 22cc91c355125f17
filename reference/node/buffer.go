package node

import "slices"

// keptBytes is the largest empty buffer that a connection keeps. Larger ones go to freeBuffers: otherwise one large
// request or reply would hold its memory as long as the connection lives.
const keptBytes = 64 << 10

// queue is a FIFO buffer of bytes.
type queue struct {
	buf    []byte
	head   int          // bytes at the front that are consumed
	spares *freeBuffers // source of large buffers; nil: the heap
}

// bytes returns the content, valid until the next call.
func (q *queue) bytes() []byte { return q.buf[q.head:] }

func (q *queue) len() int { return len(q.buf) - q.head }

// add appends b, which may already be in the memory returned by room.
func (q *queue) add(b []byte) {
	if room := q.buf[len(q.buf):cap(q.buf)]; len(b) > 0 && len(b) <= len(room) && &b[0] == &room[0] {
		q.buf = q.buf[:len(q.buf)+len(b)]
		return
	}
	q.buf = append(q.spares.grow(q.buf, len(b)), b...)
}

// room returns memory for n more bytes after the content.
func (q *queue) room(n int) []byte {
	q.buf = q.spares.grow(q.buf, n)
	return q.buf[len(q.buf) : len(q.buf)+n]
}

// drop consumes n bytes.
func (q *queue) drop(n int) {
	q.buf, q.head = q.spares.consumed(q.buf, q.head+n)
}

func (q *queue) clear() { q.buf, q.head = nil, 0 }

// freeBuffers are unused buffers above keptBytes. They are passed from one large request or reply to the next, because
// a buffer that was just used is still in the processor's cache, while the heap has to clear and collect its memory.
type freeBuffers struct {
	buffers [][]byte // the most recently used is the last
	bytes   int      // total size
	landing []byte   // see shared
	unused  int      // how many were not taken since the last call of release
}

// sparesBytes limits their total size: enough for some concurrent requests of a megabyte.
const sparesBytes = 16 << 20

// grow makes room for n more bytes.
func (s *freeBuffers) grow(buf []byte, n int) []byte {
	need := len(buf) + n
	switch {
	case need <= cap(buf):
		return buf
	case need <= keptBytes:
		return slices.Grow(buf, n)
	}
	grown := append(s.take(max(need, 2*len(buf))), buf...)
	s.give(buf)
	return grown
}

// take returns an empty buffer of at least n bytes, but not many more, since its size counts as the client's memory.
func (s *freeBuffers) take(n int) []byte {
	if s != nil {
		for i := len(s.buffers) - 1; i >= 0; i-- {
			if b := s.buffers[i]; cap(b) >= n && cap(b)-n <= n/2 {
				s.buffers = slices.Delete(s.buffers, i, i+1)
				s.bytes -= cap(b)
				s.unused = min(s.unused, i)
				return b
			}
		}
	}
	return make([]byte, 0, n)
}

// give takes back a buffer.
func (s *freeBuffers) give(buf []byte) {
	if s != nil && cap(buf) > keptBytes && s.bytes+cap(buf) <= sparesBytes {
		s.buffers = append(s.buffers, buf[:0])
		s.bytes += cap(buf)
	}
}

// sharedBytesMax is the size of requests up to which the next one is read into a shared buffer. Longer ones hardly ever
// arrive at once.
const sharedBytesMax = 1 << 19

// shared returns n bytes that stay free: their content is valid until the next request is read.
func (s *freeBuffers) shared(n int) []byte {
	if len(s.landing) < n {
		s.landing = make([]byte, n)
	}
	return s.landing[:n]
}

// release frees the buffers that were not used since the last call.
func (s *freeBuffers) release() {
	for _, b := range s.buffers[:s.unused] {
		s.bytes -= cap(b)
	}
	s.buffers = slices.Delete(s.buffers, 0, s.unused)
	s.unused, s.landing = len(s.buffers), nil
}

// consumed returns a buffer without its first head bytes. It moves the rest to the front if that takes no more work
// than consuming the head did.
func (s *freeBuffers) consumed(buf []byte, head int) ([]byte, int) {
	switch {
	case head == len(buf) && cap(buf) > keptBytes:
		s.give(buf)
		return nil, 0
	case head > len(buf)/2:
		return buf[:copy(buf, buf[head:])], 0
	}
	return buf, head
}
