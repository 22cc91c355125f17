package server

import (
	"errors"
	"io/fs"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"syscall"
)

// memoryDisk simulates a disk and its failures: it can be full, tear the write during which the process is killed, and
// lose data without fsync in a power cut.
type memoryDisk struct {
	files map[string]*memoryFile // current files by path
	safe  map[string]*memoryFile // files by path after a power cut

	free    int  // free bytes; -1: no limit
	refused bool // a write has failed because the disk was full
	left    int  // number of changes until the process is killed during one; 0: never
	dead    bool // the process was killed
	life    int  // number of the process; files opened by earlier ones are closed
	rand    *rand.Rand
}

type memoryFile struct {
	data   []byte
	synced int // length that survives a power cut
}

// openFile is an open file of a process.
type openFile struct {
	*memoryFile
	disk *memoryDisk
	life int
}

var errKilled = errors.New("this process was killed")

func newMemoryDisk() *memoryDisk {
	return &memoryDisk{files: make(map[string]*memoryFile), safe: make(map[string]*memoryFile), free: -1,
		rand: rand.New(rand.NewPCG(1, 1))}
}

// restart starts the next process.
func (d *memoryDisk) restart() { d.life, d.left, d.dead = d.life+1, 0, false }

// cutPower drops data without fsync, or a part of it, as the system may have written some.
func (d *memoryDisk) cutPower() {
	d.dead = true
	if d.rand.IntN(2) == 0 {
		d.files = maps.Clone(d.safe)
	}
	for _, name := range slices.Sorted(maps.Keys(d.files)) {
		f := d.files[name]
		f.data = f.data[:f.synced+d.rand.IntN(len(f.data)-f.synced+1)]
		f.synced = len(f.data)
	}
	d.safe = maps.Clone(d.files)
}

// change reports whether a change succeeds completely, partly or not at all.
func (d *memoryDisk) change() (whole bool, err error) {
	if d.dead {
		return false, errKilled
	}
	if d.left > 0 {
		d.left--
		d.dead = d.left == 0
	}
	if !d.dead {
		return true, nil
	}
	return d.rand.IntN(2) == 0, errKilled
}

func (d *memoryDisk) read(path string) ([]byte, error) {
	f := d.files[path]
	switch {
	case d.dead:
		return nil, errKilled
	case f == nil:
		return nil, &fs.PathError{Op: "open", Path: path, Err: fs.ErrNotExist}
	}
	return slices.Clone(f.data), nil
}

func (d *memoryDisk) open(path string, fresh bool) (diskFile, error) {
	whole, err := d.change()
	if whole {
		f := d.files[path]
		if f == nil {
			f = new(memoryFile)
			d.files[path] = f
		}
		if fresh {
			f.data, f.synced = nil, 0
		}
		if err == nil {
			return &openFile{f, d, d.life}, nil
		}
	}
	return nil, err
}

func (f *openFile) Write(data []byte) (int, error) {
	d := f.disk
	if d.life != f.life {
		return 0, errKilled
	}
	if d.dead {
		return 0, errKilled
	}
	n := len(data)
	_, err := d.change()
	if err != nil {
		n = d.rand.IntN(n + 1)
	}
	if d.free >= 0 && n > d.free {
		n, d.refused = d.free, true
		if err == nil {
			err = syscall.ENOSPC
		}
	}
	if d.free >= 0 {
		d.free -= n
	}
	f.data = append(f.data, data[:n]...)
	return n, err
}

func (f *openFile) Sync() error {
	if f.disk.life != f.life {
		return errKilled
	}
	whole, err := f.disk.change()
	if whole {
		f.synced = len(f.data)
	}
	return err
}

func (f *openFile) Close() error { return nil }

func (d *memoryDisk) truncate(path string, bytes int64) error {
	whole, err := d.change()
	if f := d.files[path]; whole && f != nil {
		f.data = f.data[:bytes]
		f.synced = min(f.synced, len(f.data))
	}
	return err
}

func (d *memoryDisk) rename(from, to string) error {
	whole, err := d.change()
	if f := d.files[from]; whole && f != nil {
		d.files[to] = f
		delete(d.files, from)
	}
	return err
}

func (d *memoryDisk) remove(path string) error {
	whole, err := d.change()
	if whole {
		delete(d.files, path)
	}
	return err
}

func (d *memoryDisk) exists(path string) bool { return d.files[path] != nil }

func (d *memoryDisk) makeDir(string) error { return nil }

func (d *memoryDisk) syncDir(path string) error {
	whole, err := d.change()
	if whole {
		maps.DeleteFunc(d.safe, func(name string, _ *memoryFile) bool { return filepath.Dir(name) == path })
		for name, f := range d.files {
			if filepath.Dir(name) == path {
				d.safe[name] = f
			}
		}
	}
	return err
}
