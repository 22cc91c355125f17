//go:build unix

package server

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// mapFile maps the start of a file for reading. The mapping stays when the file is closed.
func mapFile(file *os.File, size int) ([]byte, error) {
	return unix.Mmap(int(file.Fd()), 0, size, unix.PROT_READ, unix.MAP_SHARED)
}

// unmapFile ends a mapping; nil is allowed.
func unmapFile(mapping []byte) {
	if mapping != nil {
		unix.Munmap(mapping)
	}
}

// dropPages takes pages of a mapping out of this process's memory. They come back when they are read.
func dropPages(pages []byte) { unix.Madvise(pages, unix.MADV_DONTNEED) }

// namelessFile creates a file that is gone when it is closed, even if the process is killed.
func namelessFile(dir string) (*os.File, error) {
	file, err := os.CreateTemp(dir, "temp-*.spool")
	if err != nil {
		return nil, err
	}
	if err := os.Remove(file.Name()); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}
