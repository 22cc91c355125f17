package rdb

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestNewerVersionsWithKnownTypes gives the files of real servers the version of a later release.
func TestNewerVersionsWithKnownTypes(t *testing.T) {
	paths, _ := filepath.Glob("testdata/servers/*.rdb")
	if len(paths) == 0 {
		t.Fatal("there are no files")
	}
	for _, path := range paths {
		b, err := os.ReadFile(path)
		var want, got, head list
		if err := errors.Join(err, Read(b, &want)); err != nil {
			t.Fatal(err)
		}
		header := "REDIS0017"
		if strings.Contains(path, "valkey") {
			header = "VALKEY081"
		}
		b = appendChecksum(append([]byte(header), b[headerBytes:len(b)-checksumBytes]...))
		if err := Read(b, &got); err != nil || !slices.Equal(got.lines, want.lines) {
			t.Errorf("%s as %s: %d items of %d, %v", path, header, len(got.lines), len(want.lines), err)
		}
		r, err := NewHeadReader(append(b, "*1\r\n$5\r\nMULTI\r\n"...), &head, true)
		if err == nil {
			_, err = r.Read(len(b))
		}
		if err != nil || r.Offset() != len(b) || !slices.Equal(head.lines, want.lines) {
			t.Errorf("%s as a preamble: %d items of %d, %v", path, len(head.lines), len(want.lines), err)
		}
	}
}

func TestNewerFilesWithUnknownParts(t *testing.T) {
	for _, c := range []struct{ header, digits, want string }{
		{"REDIS0015", "f2 3f 01", "offset 10: the unknown opcode 242"},
		{"REDIS0017", "f1 00 01 61 01 62", "the unknown opcode 241"},
		{"REDIS0017", "21 01 61 00", `key "a" at offset 9 is of type 33 (compressed bitmap)`},
		{"VALKEY081", "17 01 61 00", `key "a" at offset 9 is of type 23 (path hash)`},
		{"VALKEY082", "18 01 61 0000000000000000 00", "type 24 (unknown)"}, // in Redis an empty hash, which is skipped
	} {
		b := appendChecksum(append([]byte(c.header), unhex(t, c.digits+" ff")...))
		if err := Read(b, &list{}); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s %s: %v, want %s", c.header, c.digits, err, c.want)
		}
	}
}

func TestNewerPayloadsWithUnknownParts(t *testing.T) {
	for _, c := range []struct {
		version      uint16
		digits, want string
	}{
		{17, "22 00", "DUMP payload version 17 has data that this node cannot read: value of type 34 (set with"},
		{17, "f1 00 01 61", "the unknown opcode 241"},
		{17, "00 01 61 01 02", "2 bytes behind the value"},
		{81, "17 00", "type 23 (path hash)"},
	} {
		_, err := ParseDump(appendChecksum(binary.LittleEndian.AppendUint16(unhex(t, c.digits), c.version)))
		if !errors.Is(err, ErrChecksum) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s in version %d: %v, want %s", c.digits, c.version, err, c.want)
		}
	}
}
