package server

import (
	"fmt"
	"os"
	"slices"

	"github.com/clusterspec/clusterspec/reference/replication"
)

// spool is a replication.Spool that moves to a file without a name when it gets large. If there can be no such file, or
// the disk is full, it stays in memory: a node that saves nothing replicates without a disk.
type spool struct {
	pager  *pager
	memory replication.MemorySpool // all data, while there is no file
	file   *os.File
	size   int    // of the file
	mapped []byte // the result of Bytes
	noDisk bool   // the file has failed
	err    error  // and its data is lost
}

func (s *spool) Len() int { return s.size + s.memory.Len() }

func (s *spool) Append(data []byte) {
	if s.file == nil && !s.noDisk && s.Len()+len(data) >= largeBytes {
		s.moveToDisk()
	}
	if s.file == nil {
		s.memory.Append(data)
		return
	}
	n, err := s.file.Write(data)
	s.size += n
	if err != nil {
		s.moveToMemory()
		s.memory.Append(data[n:])
	}
}

func (s *spool) moveToDisk() {
	file, err := namelessFile(s.pager.options.String("dir"))
	if s.noDisk = err != nil; s.noDisk {
		return
	}
	s.file, s.pager.spools = file, append(s.pager.spools, s)
	data, _ := s.memory.Bytes()
	s.memory.Reset()
	s.Append(data)
}

func (s *spool) moveToMemory() {
	data := make([]byte, s.size)
	_, err := s.ReadAt(data, 0)
	s.Reset()
	s.noDisk, s.err = true, err
	s.memory.Append(data)
}

func (s *spool) ReadAt(into []byte, offset int64) (int, error) {
	switch {
	case s.err != nil:
		return 0, s.err
	case s.file == nil:
		return s.memory.ReadAt(into, offset)
	}
	n, err := s.file.ReadAt(into, offset)
	if err != nil {
		err = fmt.Errorf("reading the temporary file of a snapshot: %w", err)
	}
	return n, err
}

func (s *spool) Bytes() (data []byte, err error) {
	if s.file != nil {
		unmapFile(s.mapped)
		if s.mapped, err = mapFile(s.file, s.size); err == nil {
			return s.mapped, nil
		}
		s.moveToMemory()
	}
	data, _ = s.memory.Bytes()
	return data, s.err
}

func (s *spool) Reset() {
	if s.file != nil {
		unmapFile(s.mapped)
		go s.file.Close() // which frees its blocks, and is slow
		s.pager.spools = slices.DeleteFunc(s.pager.spools, func(other *spool) bool { return other == s })
	}
	*s = spool{pager: s.pager}
}
