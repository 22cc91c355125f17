package gate

import (
	"bytes"
	"io"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// readBytes is the least room for one read.
const readBytes = 16 << 10

// mostInlineBytes is the limit of Redis for a request that is a plain line.
const mostInlineBytes = 64 << 10

// stream reads values, and keeps their bytes so that they can be passed on unchanged.
type stream struct {
	from io.Reader
	// beforeWait is called before each read; it may be nil.
	beforeWait func() error

	parser wire.Parser
	buffer []byte // from the beginning of the next value
	parsed int    // bytes of the buffer
}

// next returns the next value, and its bytes, which stay valid.
func (s *stream) next() (wire.Value, []byte, error) {
	for {
		v, n, ok, err := s.parser.Next(s.buffer[s.parsed:])
		s.parsed += n
		if ok {
			return v, s.take(s.parsed), nil
		}
		if err == nil {
			err = s.fill()
		}
		if err != nil {
			return wire.Value{}, nil, err
		}
	}
}

// nextRequest returns the words of the next request, which may be none, and its bytes.
func (s *stream) nextRequest() (words []string, raw []byte, err error) {
	for len(s.buffer) == 0 || s.buffer[0] != '*' {
		if end := bytes.IndexByte(s.buffer, '\n'); end >= 0 {
			raw = s.take(end + 1)
			return strings.Fields(string(raw)), raw, nil
		}
		if len(s.buffer) > mostInlineBytes {
			return nil, nil, &wire.ProtocolError{Reason: "line too long"}
		}
		if err := s.fill(); err != nil {
			return nil, nil, err
		}
	}
	v, raw, err := s.next()
	for _, item := range v.Items {
		words = append(words, item.Text)
	}
	return words, raw, err
}

func (s *stream) take(n int) []byte {
	raw := s.buffer[:n:n]
	s.buffer, s.parsed = s.buffer[n:], 0
	return raw
}

func (s *stream) fill() error {
	if s.beforeWait != nil {
		if err := s.beforeWait(); err != nil {
			return err
		}
	}
	if cap(s.buffer)-len(s.buffer) < readBytes/4 {
		s.buffer = slices.Grow(s.buffer, max(readBytes, len(s.buffer)))
	}
	n, err := s.from.Read(s.buffer[len(s.buffer):cap(s.buffer)])
	s.buffer = s.buffer[:len(s.buffer)+n]
	if n > 0 {
		return nil
	}
	return err
}

// rest returns all that has not been returned as a value.
func (s *stream) rest() io.Reader { return io.MultiReader(bytes.NewReader(s.buffer), s.from) }
