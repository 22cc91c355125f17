package server

import (
	"os"
	"slices"
	"unsafe"

	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/replication"
)

// largeBytes is the size from which files and spools are kept out of memory.
const largeBytes = 1 << 20

// pager is the disk for loading, and implements node.Pager. It maps large files instead of reading them, so the system
// fetches each part when the node gets to it, and can drop it afterwards. Only the loop uses it.
type pager struct {
	systemDisk
	options *config.Config
	files   [][]byte // mapped until the node has loaded them
	spools  []*spool // those that are on disk
}

// read returns the content of a file, which is valid until loaded is called.
func (p *pager) read(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	if info, err := file.Stat(); err == nil && info.Size() >= largeBytes {
		if content, err := mapFile(file, int(info.Size())); err == nil { // not every file system can
			p.files = append(p.files, content)
			return content, nil
		}
	}
	return p.systemDisk.read(path)
}

// PageOut drops a part of a mapping from memory. It leaves all other memory alone.
func (p *pager) PageOut(part []byte) {
	for _, file := range p.files {
		pageOut(file, part)
	}
	for _, s := range p.spools {
		pageOut(s.mapped, part)
	}
}

// pageOut drops the pages of a part, if it lies in the mapping. It begins at a huge page, since the system may have
// mapped those before the part again.
func pageOut(mapping, part []byte) {
	const hugePage = 2 << 20
	from := uintptr(unsafe.Pointer(unsafe.SliceData(part))) - uintptr(unsafe.Pointer(unsafe.SliceData(mapping)))
	if from < uintptr(len(mapping)) {
		dropPages(mapping[from&^(hugePage-1) : int(from)+len(part)])
	}
}

// NewSpool returns a spool that moves to the node's folder when it gets large.
func (p *pager) NewSpool() replication.Spool { return &spool{pager: p} }

// loaded ends the mappings of files; p may be nil.
func (p *pager) loaded() {
	if p == nil {
		return
	}
	for _, file := range p.files {
		unmapFile(file)
	}
	p.files = nil
}

// close frees all files and spools.
func (p *pager) close() {
	p.loaded()
	for _, s := range slices.Clone(p.spools) {
		s.Reset()
	}
}
