package server

import (
	"errors"
	"fmt"
	"os"
	"syscall"

	"github.com/clusterspec/clusterspec/reference/defect"
)

// nodesFile is nodes.conf. It is locked from openNodesFile to close, and replaced atomically.
//
// Windows cannot replace an open file, so the lock is a file next to it, which goes when it is closed.
type nodesFile struct {
	path string
	lock *os.File

	defects defect.Set
}

// openNodesFile locks the file.
func openNodesFile(path string) (*nodesFile, error) {
	lock, err := openAlone(path + ".lock")
	if errors.Is(err, errSharing) {
		return nil, nodesFileInUse(path, err)
	}
	if err != nil {
		return nil, fmt.Errorf("opening the cluster configuration file: %w", err)
	}
	return &nodesFile{path: path, lock: lock}, nil
}

// openAlone opens a file that others can only remove, and that is removed when it is closed or the process ends.
func openAlone(path string) (*os.File, error) {
	const deleteOnClose = 0x04000000 // FILE_FLAG_DELETE_ON_CLOSE
	name, err := syscall.UTF16PtrFromString(path)
	if err != nil {
		return nil, err
	}
	handle, err := syscall.CreateFile(name, syscall.GENERIC_WRITE, syscall.FILE_SHARE_DELETE, nil, syscall.OPEN_ALWAYS,
		deleteOnClose, 0)
	if err != nil {
		return nil, &os.PathError{Op: "open", Path: path, Err: err}
	}
	return os.NewFile(uintptr(handle), path), nil
}

// read returns the content; nil for a fresh node.
func (f *nodesFile) read() ([]byte, error) {
	content, err := os.ReadFile(f.path)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("reading the cluster configuration file %s: %w", f.path, err)
	}
	if len(content) == 0 {
		return nil, nil
	}
	return content, nil
}

// save atomically replaces the content. It always does an fsync, or a crash could leave a new file that is empty.
func (f *nodesFile) save(content []byte, _ bool) error {
	if err := putFile(systemDisk{}, f.path, content); err != nil {
		return fmt.Errorf("saving the cluster configuration file %s: %w", f.path, err)
	}
	return nil
}

// close unlocks the file; f may be nil.
func (f *nodesFile) close() {
	if f != nil {
		f.lock.Close()
	}
}
