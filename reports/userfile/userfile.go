// Package userfile reads text files in the forms that editors and shells save: with a byte-order mark, in UTF-16, or
// compressed. If the encoding is uncertain, the error says what to do.
package userfile

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// limit is the largest uncompressed size. A report of a thousand targets is smaller.
const limit = 2 << 30

// Read returns the text of a file in UTF-8, without a byte-order mark.
func Read(name string) ([]byte, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	raw, err := io.ReadAll(file)
	if err != nil {
		return nil, err
	}
	text, err := Decode(raw)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return text, nil
}

// Decode converts the content of a file to UTF-8.
func Decode(raw []byte) ([]byte, error) {
	if bytes.HasPrefix(raw, []byte{0x1f, 0x8b}) {
		unpacked, err := unpack(raw)
		if err != nil {
			return nil, fmt.Errorf("it is compressed and cannot be unpacked: %w", err)
		}
		raw = unpacked
	}
	text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), raw)
	if err != nil {
		return nil, err
	}
	if at := bytes.IndexByte(text, 0); at >= 0 && at < 4 {
		return nil, fmt.Errorf(
			"it is saved in UTF-16 without a byte-order mark, or is not text; save it as UTF-8")
	}
	if at := invalid(text); at >= 0 {
		line := 1 + bytes.Count(text[:at], []byte("\n"))
		return nil, fmt.Errorf("line %d: %q is not valid UTF-8: the file is saved in another encoding, "+
			"such as Latin-1 (Windows-1252); save it as UTF-8", line, around(text, at))
	}
	return text, nil
}

func unpack(raw []byte) ([]byte, error) {
	packed, err := gzip.NewReader(bytes.NewReader(raw))
	if err != nil {
		return nil, err
	}
	text, err := io.ReadAll(io.LimitReader(packed, limit+1))
	if err == nil && len(text) > limit {
		err = fmt.Errorf("it is larger than %d GB", limit>>30)
	}
	return text, err
}

// invalid is the offset of the first invalid UTF-8, or -1.
func invalid(text []byte) int {
	if utf8.Valid(text) {
		return -1
	}
	for at := 0; at < len(text); {
		r, size := utf8.DecodeRune(text[at:])
		if r == utf8.RuneError && size == 1 {
			return at
		}
		at += size
	}
	return -1
}

// around is the part of a line around an offset, for error messages, decoded as Latin-1.
func around(text []byte, at int) string {
	const wide = 20
	from := max(bytes.LastIndexByte(text[:at], '\n')+1, at-wide)
	to := min(len(text), at+wide)
	if end := bytes.IndexByte(text[at:to], '\n'); end >= 0 {
		to = at + end
	}
	letters := make([]rune, 0, to-from)
	for _, b := range bytes.TrimSpace(text[from:to]) {
		letters = append(letters, rune(b))
	}
	return string(letters)
}
