package node

import "github.com/clusterspec/clusterspec/reference/replication"

// Pager keeps snapshots and append-only files out of memory, so that a node needs little more than its keys do.
type Pager interface {
	// PageOut says that a part of a file, or of the Bytes of a Spool, has been read. It has to stay readable.
	PageOut(part []byte)
	// NewSpool returns an empty Spool.
	NewSpool() replication.Spool
}

// inMemory is the Pager of a driver that has none.
type inMemory struct{}

func (inMemory) PageOut([]byte)              {}
func (inMemory) NewSpool() replication.Spool { return new(replication.MemorySpool) }

// pagedReader is the reader of a file that pages out what it has read.
type pagedReader struct {
	reader
	file  []byte
	pager Pager
}

// paged wraps a new reader, which may have gone through the whole file for its checksum.
func (n *Node) paged(r reader, file []byte) reader {
	n.pager.PageOut(file)
	return pagedReader{r, file, n.pager}
}

func (p pagedReader) Read(bytes int) (complete bool, err error) {
	from := p.Offset()
	complete, err = p.reader.Read(bytes)
	p.pager.PageOut(p.file[from:p.Offset()])
	return complete, err
}

// readAll reads to the end, in parts.
func readAll(r reader) (err error) {
	for complete := false; !complete && err == nil; {
		complete, err = r.Read(loadBytes)
	}
	return err
}
