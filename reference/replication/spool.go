package replication

import (
	"bytes"
	"io"
)

// Spool holds a snapshot on its way: for a replica until it is complete, for a primary until it is sent. A driver may
// keep a large one on disk.
type Spool interface {
	// Append adds data. An error shows when it is read.
	Append(data []byte)
	Len() int
	io.ReaderAt
	// Bytes returns all data, which is valid until the next call of a method other than Len and ReadAt.
	Bytes() ([]byte, error)
	// Reset drops the data, and frees all that it has used.
	Reset()
}

// MemorySpool is a Spool in memory. The zero value is empty.
type MemorySpool struct{ data []byte }

func (m *MemorySpool) Append(data []byte)     { m.data = append(m.data, data...) }
func (m *MemorySpool) Len() int               { return len(m.data) }
func (m *MemorySpool) Bytes() ([]byte, error) { return m.data, nil }
func (m *MemorySpool) Reset()                 { m.data = nil }

func (m *MemorySpool) ReadAt(into []byte, offset int64) (int, error) {
	return bytes.NewReader(m.data).ReadAt(into, offset)
}
