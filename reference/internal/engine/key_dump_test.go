package engine

import (
	"strings"
	"testing"
)

// TestDumpIsCompressed checks that payloads are compressed like RDB files, and that RESTORE reads them.
func TestDumpIsCompressed(t *testing.T) {
	b := newBench(t, testSetup{})
	s := b.client()
	text := strings.Repeat("text ", 1000)
	b.do(s, "SET", "{k}1", text)
	b.do(s, "RPUSH", "{k}2", text, text)
	for _, key := range []string{"{k}1", "{k}2"} {
		b.do(s, "CONFIG", "SET", "rdbcompression", "no")
		plain := bulk(b.do(s, "DUMP", key))
		b.do(s, "CONFIG", "SET", "rdbcompression", "yes")
		packed := bulk(b.do(s, "DUMP", key))
		if len(plain) < len(text) || len(packed) > len(text)/10 {
			t.Errorf("DUMP %s: %d bytes without compression, %d with it", key, len(plain), len(packed))
		}
		b.want(s, ok, "RESTORE", "{k}copy", "0", packed, "REPLACE")
		if got := bulk(b.do(s, "DUMP", "{k}copy")); got != packed {
			t.Errorf("the copy of %s is another value", key)
		}
	}
}

// bulk returns the content of a bulk string.
func bulk(reply string) string {
	_, content, _ := strings.Cut(reply, "\r\n")
	return strings.TrimSuffix(content, "\r\n")
}
