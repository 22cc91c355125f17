package server

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/clusterspec/clusterspec/reference/config"
)

// disk is the file system of a node. Tests replace it by one that fills up, tears writes and fails.
type disk interface {
	// read returns the content of a file.
	read(path string) ([]byte, error)
	// open opens a file for appending. fresh truncates it first.
	open(path string, fresh bool) (diskFile, error)
	// truncate shortens a file.
	truncate(path string, bytes int64) error
	rename(from, to string) error
	// remove deletes the name of a file. Freeing its blocks may take longer, in the background.
	remove(path string) error
	exists(path string) bool
	// makeDir creates a folder and its parents, if they do not exist.
	makeDir(path string) error
	// syncDir does an fsync of a folder, which makes new and changed names durable.
	syncDir(path string) error
}

// diskFile is an open file.
type diskFile interface {
	io.WriteCloser
	// Sync does an fsync.
	Sync() error
}

// systemDisk is the real file system.
type systemDisk struct{}

func (systemDisk) read(path string) ([]byte, error) { return os.ReadFile(path) }

func (systemDisk) open(path string, fresh bool) (diskFile, error) {
	flags := os.O_WRONLY | os.O_CREATE | os.O_APPEND
	if fresh {
		flags |= os.O_TRUNC
	}
	file, err := openMovable(path, flags)
	if err != nil {
		return nil, err
	}
	return file, nil
}

func (systemDisk) truncate(path string, bytes int64) error { return os.Truncate(path, bytes) }
func (systemDisk) rename(from, to string) error            { return renameFile(from, to) }
func (systemDisk) syncDir(path string) error               { return syncDir(path) }

// remove frees the blocks of the file in the background, which is the slow part.
func (systemDisk) remove(path string) error {
	if file, err := openMovable(path, os.O_RDONLY); err == nil {
		defer func() { go file.Close() }()
	}
	return os.Remove(path)
}

func (d systemDisk) makeDir(path string) error {
	if d.exists(path) {
		return nil
	}
	if err := os.MkdirAll(path, 0o755); err != nil {
		return err
	}
	return syncDir(filepath.Dir(path))
}

func (systemDisk) exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

const (
	// newFileName is the pattern for the temporary name of a newFile: process id and final name.
	newFileName = "temp-%d-%s"
	// newDumpName is the one for dump.rdb, as in Redis.
	newDumpName = "temp-%d.rdb"
	dumpName    = "dump.rdb"
)

// temporaryPath returns the temporary name for a file.
func temporaryPath(path string) string {
	name := fmt.Sprintf(newFileName, os.Getpid(), filepath.Base(path))
	if filepath.Base(path) == dumpName {
		name = fmt.Sprintf(newDumpName, os.Getpid())
	}
	return filepath.Join(filepath.Dir(path), name)
}

// newFile is a temporary file that atomically replaces another one.
type newFile struct {
	disk     disk
	path     string // final path
	name     string // temporary path; leftovers of a killed process are overwritten
	file     diskFile
	unsynced int // bytes since the last fsync
}

func beginFile(d disk, path string) (*newFile, error) {
	f := &newFile{disk: d, path: path, name: temporaryPath(path)}
	var err error
	f.file, err = d.open(f.name, true)
	return f, err
}

// write appends data. After each syncBytes it does an fsync, so that the last one is short; 0: never.
func (f *newFile) write(data []byte, syncBytes int) error {
	if _, err := f.file.Write(data); err != nil {
		return err
	}
	if f.unsynced += len(data); syncBytes == 0 || f.unsynced < syncBytes {
		return nil
	}
	f.unsynced = 0
	return f.file.Sync()
}

// place renames the file to its final path.
func (f *newFile) place() error {
	if err := f.disk.rename(f.name, f.path); err != nil {
		return err
	}
	return f.disk.syncDir(filepath.Dir(f.path))
}

// complete does an fsync and closes the file.
func (f *newFile) complete() error { return errors.Join(f.file.Sync(), f.file.Close()) }

// drop deletes the temporary file.
func (f *newFile) drop() {
	f.file.Close()
	f.disk.remove(f.name)
}

// putFile atomically and durably replaces the content of a file.
func putFile(d disk, path string, content []byte) error {
	f, err := beginFile(d, path)
	if err != nil {
		return err
	}
	err = f.write(content, 0)
	if err == nil {
		err = f.complete()
	}
	if err == nil {
		err = f.place()
	}
	if err != nil {
		f.drop()
	}
	return err
}

// removeLeftovers deletes temporary files of killed processes.
func removeLeftovers(options *config.Config) {
	// a malformed pattern matches nothing
	snapshots, _ := filepath.Glob(filepath.Join(options.String("dir"), "temp-*-"+options.String("dbfilename")))
	bases, _ := filepath.Glob(filepath.Join(appendDir(options), "temp-*-"+options.String("appendfilename")+".*"))
	for _, path := range append(snapshots, bases...) {
		var writer int
		var name string
		if _, err := fmt.Sscanf(filepath.Base(path), newFileName, &writer, &name); err == nil {
			removeLeftover(path, writer)
		}
	}
	if options.String("dbfilename") != dumpName {
		return
	}
	dumps, _ := filepath.Glob(filepath.Join(options.String("dir"), "temp-*.rdb"))
	for _, path := range dumps {
		var writer int
		fmt.Sscanf(filepath.Base(path), newDumpName, &writer) // 0 if it is another name
		if filepath.Base(path) == fmt.Sprintf(newDumpName, writer) {
			removeLeftover(path, writer)
		}
	}
}

// removeLeftover deletes a file unless its writer is alive.
func removeLeftover(path string, writer int) {
	if writer != os.Getpid() && hasEnded(writer) {
		os.Remove(path)
	}
}
