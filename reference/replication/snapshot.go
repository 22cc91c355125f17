package replication

import (
	"bytes"
	"fmt"

	"github.com/clusterspec/clusterspec/reference/resp"
)

// markBytes is the length of the end mark of a snapshot of unknown length.
const markBytes = 40

// snapshot receives an RDB file in either format of docs/protocol/replication.md. It takes room only for received data,
// not for an announced length.
type snapshot struct {
	want  int64  // length, if announced
	mark  []byte // end mark; nil if the length was announced
	last  []byte // the last bytes so far, in which the mark may have begun
	spool Spool
}

// begin parses the line before the file: $<bytes> or $EOF:<mark>.
func (s *snapshot) begin(line []byte) error {
	if mark, ok := bytes.CutPrefix(line, []byte("$EOF:")); ok && len(mark) == markBytes {
		s.mark = bytes.Clone(mark)
		return nil
	}
	if digits, ok := bytes.CutPrefix(line, []byte("$")); ok {
		if n, ok := resp.ParseInt(digits); ok && n > 0 {
			s.want = n
			return nil
		}
	}
	return fmt.Errorf("the primary announced the snapshot with %q: neither a length nor an end mark", line)
}

// receive processes the start of data. rest is the data after the file, if that is complete.
func (s *snapshot) receive(data []byte) (rest []byte, complete bool) {
	n, complete := s.ends(data)
	s.spool.Append(data[:n])
	return data[n:], complete
}

// ends returns how much of data belongs to the file or its mark, and whether that is the end.
func (s *snapshot) ends(data []byte) (n int, complete bool) {
	if s.mark == nil {
		missing := s.want - int64(s.spool.Len())
		return int(min(int64(len(data)), missing)), missing <= int64(len(data))
	}
	earlier := len(s.last)
	s.last = append(s.last, data...)
	if i := bytes.Index(s.last, s.mark); i >= 0 {
		return i + markBytes - earlier, true
	}
	s.last = append(s.last[:0], s.last[max(0, len(s.last)-markBytes):]...)
	return len(data), false
}

// file returns the complete file.
func (s *snapshot) file() ([]byte, error) {
	data, err := s.spool.Bytes()
	if err != nil {
		return nil, err
	}
	return data[:len(data)-len(s.mark)], nil
}
