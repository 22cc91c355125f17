//go:build unix

package server

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"

	"github.com/clusterspec/clusterspec/reference/defect"
)

// nodesFile is nodes.conf. It is locked from openNodesFile to close, and replaced atomically.
//
// The lock is on the file itself, as in Redis (clusterLockConfig), so that redis-server respects it and vice versa. A
// new file is locked before the rename, which would otherwise leave the lock on the old one.
type nodesFile struct {
	path   string
	locked *os.File
	size   int // size of the file
	page   []byte

	defects defect.Set
}

// openNodesFile locks the file, and creates it if necessary.
func openNodesFile(path string) (*nodesFile, error) {
	for {
		file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644)
		if err != nil {
			return nil, fmt.Errorf("opening the cluster configuration file: %w", err)
		}
		if err := lockFile(file); err != nil {
			file.Close()
			return nil, nodesFileInUse(path, err)
		}
		if isCurrent(file, path) {
			return &nodesFile{path: path, locked: file}, nil
		}
		file.Close() // another process replaced it between open and lock
	}
}

// isCurrent reports whether the open file still has this path.
func isCurrent(file *os.File, path string) bool {
	opened, err := file.Stat()
	if err != nil {
		return false
	}
	named, err := os.Stat(path)
	return err == nil && os.SameFile(opened, named)
}

// read returns the content; nil for a fresh node.
func (f *nodesFile) read() ([]byte, error) {
	content, err := io.ReadAll(f.locked)
	if err != nil {
		return nil, fmt.Errorf("reading the cluster configuration file %s: %w", f.path, err)
	}
	f.size = len(content)
	if len(content) == 0 {
		return nil, nil
	}
	return content, nil
}

// save atomically replaces the content. With sync it is durable when save returns.
func (f *nodesFile) save(content []byte, sync bool) error {
	if !sync && len(content) <= f.size && f.size <= pageBytes && isCurrent(f.locked, f.path) {
		return f.overwrite(content)
	}
	return f.replace(content, sync)
}

// overwrite writes content and empty lines into the existing file (clusterSaveConfig of Redis 7.0). A new file costs
// several times as much, and moving a slot leads to two saves on each side. A single page whose length stays the same
// is written completely or not at all, so synced content is neither lost nor mixed with new content.
func (f *nodesFile) overwrite(content []byte) error {
	f.page = append(f.page[:0], content...)
	for len(f.page) < f.size {
		f.page = append(f.page, '\n')
	}
	if _, err := f.locked.WriteAt(f.page, 0); err != nil {
		return fmt.Errorf("saving the cluster configuration file %s: %w", f.path, err)
	}
	return nil
}

// replace replaces the file by a new one (clusterSaveConfig of Redis 7.2).
func (f *nodesFile) replace(content []byte, sync bool) error {
	name := fmt.Sprintf("%s.tmp-%d", f.path, os.Getpid())
	next, err := createFile(name)
	if errors.Is(err, os.ErrExist) { // a leftover of an earlier process with our id
		os.Remove(name)
		next, err = createFile(name)
	}
	if err != nil {
		return fmt.Errorf("saving the cluster configuration file: %w", err)
	}
	if err := f.fill(next, content, sync); err != nil {
		if f.defects.Has(defect.HalfNodesConf) {
			renameFile(next.Name(), f.path)
		}
		os.Remove(next.Name())
		next.Close()
		if errors.Is(err, syscall.ENOSPC) && f.defects.Has(defect.FullDiskIgnored) {
			return nil
		}
		return fmt.Errorf("saving the cluster configuration file %s: %w", f.path, err)
	}
	go f.locked.Close() // closing a replaced file frees its blocks, which takes longer than everything above
	f.locked, f.size = next, len(content)
	return nil
}

func (f *nodesFile) fill(next *os.File, content []byte, sync bool) error {
	if err := lockFile(next); err != nil {
		return err
	}
	if _, err := next.Write(content); err != nil {
		return err
	}
	if sync {
		if err := next.Sync(); err != nil {
			return err
		}
	}
	if err := renameFile(next.Name(), f.path); err != nil {
		return err
	}
	if sync {
		return syncDir(filepath.Dir(f.path))
	}
	return nil
}

// close unlocks and closes the file; f may be nil. It unlocks explicitly, because a process that is being started has a
// copy of the descriptor until it executes its own program, and would keep the lock.
func (f *nodesFile) close() {
	if f != nil {
		unlockFile(f.locked)
		f.locked.Close()
	}
}
