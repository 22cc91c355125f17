package userfile

import (
	"bytes"
	"compress/gzip"
	"strings"
	"testing"
	"unicode/utf16"
)

const plain = "target: caf\u00e9\nid: 1\n"

func utf16Of(text string, littleEndian bool) []byte {
	var b []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		if littleEndian {
			b = append(b, byte(unit), byte(unit>>8))
		} else {
			b = append(b, byte(unit>>8), byte(unit))
		}
	}
	return b
}

func packed(text string) []byte {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	w.Write([]byte(text))
	w.Close()
	return b.Bytes()
}

func TestEncodings(t *testing.T) {
	for form, raw := range map[string][]byte{
		"as it is":               []byte(plain),
		"with a byte-order mark": []byte("\ufeff" + plain), "UTF-16, little end first": utf16Of(plain, true),
		"UTF-16, big end first": utf16Of(plain, false),
		"compressed":            packed(plain), "compressed, with a mark": packed("\ufeff" + plain),
	} {
		if text, err := Decode(raw); err != nil || string(text) != plain {
			t.Errorf("%s: %q, %v", form, text, err)
		}
	}
}

func TestUnknownEncodings(t *testing.T) {
	for want, raw := range map[string][]byte{
		`line 2: "id: café" is not valid UTF-8`: []byte("target: x\nid: caf\xe9\n"),
		"UTF-16 without a byte-order mark":      utf16Of(plain, true)[2:],
		"cannot be unpacked: unexpected EOF":    packed(plain)[:20],
	} {
		if _, err := Decode(raw); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
