package bus

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
)

// Limit is the largest frame that Reader accepts: far above what nodes need, and enough for a published message.
const Limit = 16 << 20

// Reader reads the frames of a link.
type Reader struct {
	in *bufio.Reader
}

// NewReader reads from a link.
func NewReader(link io.Reader) *Reader { return &Reader{bufio.NewReaderSize(link, 2*HeaderBytes)} }

// NoFrame is the error for bytes that are not a frame. They can still be read from Rest.
type NoFrame struct{ Begins string }

func (e *NoFrame) Error() string { return fmt.Sprintf("no frame: it begins with %q", e.Begins) }

// Raw reads the next frame without parsing it.
func (r *Reader) Raw() ([]byte, error) {
	for i := range len(signature) { // a message of another format may be shorter than the head of a frame
		begun, err := r.in.Peek(i + 1)
		if err != nil {
			return nil, err
		}
		if begun[i] != signature[i] {
			begun, _ = r.in.Peek(min(8, r.in.Buffered()))
			return nil, &NoFrame{string(begun)}
		}
	}
	head, err := r.in.Peek(8)
	if err != nil {
		return nil, err
	}
	length := binary.BigEndian.Uint32(head[4:])
	if length < lightBytes || length > Limit {
		return nil, &NoFrame{string(head)}
	}
	frame := make([]byte, length)
	_, err = io.ReadFull(r.in, frame)
	return frame, err
}

// Frame reads and parses the next frame.
func (r *Reader) Frame() (*Frame, error) {
	raw, err := r.Raw()
	if err != nil {
		return nil, err
	}
	return Parse(raw)
}

// Rest returns the unread rest of the link.
func (r *Reader) Rest() io.Reader { return r.in }
