// Package aof reads and writes the append-only file of Redis 7: a folder with a manifest, a base file with all keys at
// one moment, and incremental files with the commands since then.
package aof

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/resp"
)

// Manifest lists the files. The zero value has none.
type Manifest struct {
	Base    File   // without a Name: none
	Incr    []File // incremental files, oldest first
	History []File // files that a rewrite has replaced, and that are not deleted yet

	baseSeq, incrSeq int64 // highest sequence numbers used
}

// File is a file in the folder.
type File struct {
	Name string
	Seq  int64 // sequence number per type, starting at 1
}

// lineBytesMax is the longest line, as in Redis.
const lineBytesMax = 1024

// Redis's messages for invalid manifests, which users search for.
const (
	emptyManifest  = "Found an empty AOF manifest"
	invalidFormat  = "Invalid AOF manifest file format"
	longLine       = "The AOF manifest file contains too long line"
	duplicateBase  = "Found duplicate base file information"
	notMonotonic   = "Found a non-monotonic sequence number"
	unknownAOFType = "Unknown AOF file type"
)

// ParseManifest parses a manifest. Errors contain the line.
func ParseManifest(text []byte) (*Manifest, error) {
	m := new(Manifest)
	number := 0
	for line := range bytes.Lines(text) {
		number++
		if line[0] == '#' {
			continue
		}
		if err := m.parseLine(line); err != nil {
			return nil, fmt.Errorf("line %d: %w", number, err)
		}
	}
	if m.Base.Name == "" && len(m.Incr)+len(m.History) == 0 {
		return nil, fmt.Errorf("%s: it names no file", emptyManifest)
	}
	for _, f := range m.History { // new files must not get the name of one that is about to be deleted
		last := &m.baseSeq
		if strings.HasSuffix(f.Name, incrSuffix) {
			last = &m.incrSeq
		}
		*last = max(*last, f.Seq)
	}
	return m, nil
}

// parseLine parses pairs of name and value. Unknown names are skipped.
func (m *Manifest) parseLine(line []byte) error {
	if len(line) > lineBytesMax {
		return fmt.Errorf("%s: %d bytes, at most %d are allowed", longLine, len(line), lineBytesMax)
	}
	words, ok := resp.SplitArgs(bytes.TrimSpace(line))
	if !ok || len(words) < 6 || len(words)%2 != 0 {
		return fmt.Errorf("%s: want: file <name> seq <number> type <b, i or h>", invalidFormat)
	}
	var f File
	kind := ""
	for ; len(words) > 0; words = words[2:] {
		switch strings.ToLower(string(words[0])) {
		case "file":
			f.Name = string(words[1])
		case "seq":
			f.Seq, _ = strconv.ParseInt(string(words[1]), 10, 64)
		case "type":
			kind = string(words[1])
		}
	}
	switch {
	case !isFileName(f.Name):
		return fmt.Errorf("%s: %q is not the name of a file in this folder", invalidFormat, f.Name)
	case f.Seq <= 0:
		return fmt.Errorf("%s: seq is not a positive number", invalidFormat)
	case kind == "b" && m.Base.Name != "":
		return fmt.Errorf("%s: a second base file", duplicateBase)
	case kind == "b":
		m.Base, m.baseSeq = f, f.Seq
	case kind == "i" && f.Seq <= m.incrSeq:
		return fmt.Errorf("%s: incremental files are out of order", notMonotonic)
	case kind == "i":
		m.Incr, m.incrSeq = append(m.Incr, f), f.Seq
	case kind == "h":
		m.History = append(m.History, f)
	default:
		return fmt.Errorf("%s: the unknown type %q", unknownAOFType, kind)
	}
	return nil
}

// isFileName reports whether a name has no path.
func isFileName(name string) bool {
	return name != "" && name != "." && name != ".." && !strings.ContainsAny(name, "/\\\x00")
}

// Append appends the manifest as text.
func (m *Manifest) Append(dst []byte) []byte {
	if m.Base.Name != "" {
		dst = m.Base.append(dst, 'b')
	}
	for _, f := range m.History {
		dst = f.append(dst, 'h')
	}
	for _, f := range m.Incr {
		dst = f.append(dst, 'i')
	}
	return dst
}

func (f File) append(dst []byte, kind byte) []byte {
	name := []byte(f.Name)
	if words, ok := resp.SplitArgs(name); !ok || len(words) != 1 || !bytes.Equal(words[0], name) {
		name = resp.AppendQuoted(nil, name)
	}
	return fmt.Appendf(dst, "file %s seq %d type %c\n", name, f.Seq, kind)
}

// Files returns the files to load, in order.
func (m *Manifest) Files() []File {
	var files []File
	if m.Base.Name != "" {
		files = append(files, m.Base)
	}
	return append(files, m.Incr...)
}

// NextBase returns the next base file. prefix is appendfilename.
func (m *Manifest) NextBase(prefix string) File {
	seq := m.baseSeq + 1
	return File{fmt.Sprintf("%s.%d.base.rdb", prefix, seq), seq}
}

// NextTextBase is NextBase for a file with commands instead of RDB data.
func (m *Manifest) NextTextBase(prefix string) File {
	seq := m.baseSeq + 1
	return File{fmt.Sprintf("%s.%d.base.aof", prefix, seq), seq}
}

// BaseAlone returns the manifest for a single base file.
func BaseAlone(base File) *Manifest { return &Manifest{Base: base, baseSeq: base.Seq} }

// incrSuffix is the suffix of incremental files.
const incrSuffix = ".incr.aof"

// NextIncr returns the next incremental file.
func (m *Manifest) NextIncr(prefix string) File {
	seq := m.incrSeq + 1
	return File{fmt.Sprint(prefix, ".", seq, incrSuffix), seq}
}

// With returns the manifest with another incremental file.
func (m Manifest) With(incr File) *Manifest {
	m.Incr = append(m.Incr[:len(m.Incr):len(m.Incr)], incr)
	m.incrSeq = incr.Seq
	return &m
}

// Rewritten returns the manifest after a rewrite: the new base file and the incremental file started with it, if it has
// a name. obsolete has the names of all other files. They are in History until they are deleted, so that a restart can
// delete them if the process was killed before.
func (m Manifest) Rewritten(base, incr File) (next *Manifest, obsolete []string) {
	next = &Manifest{Base: base, baseSeq: base.Seq, incrSeq: max(m.incrSeq, incr.Seq)}
	if incr.Name != "" {
		next.Incr = []File{incr}
	}
	for _, f := range append(m.Files(), m.History...) {
		if f.Name != incr.Name && f.Name != base.Name {
			next.History = append(next.History, f)
			obsolete = append(obsolete, f.Name)
		}
	}
	return next, obsolete
}

// Folder is an existing append-only file.
type Folder struct {
	Manifest *Manifest
	// Data has the content of Manifest.Files; nil if it was not loaded.
	Data [][]byte
}
