package gate

import (
	"bytes"
	"io"
	"testing"
	"testing/iotest"
)

// FuzzStream expects that a stream loses no byte, and that what is translated stays RESP.
func FuzzStream(f *testing.F) {
	for _, seed := range []string{
		"*2\r\n$7\r\nCLUSTER\r\n$5\r\nSLOTS\r\nPING\r\n\r\n*0\r\n*1\r\n$3\r\nGE",
		"*1\r\n*3\r\n:0\r\n:5\r\n*4\r\n$-1\r\n:7000\r\n$1\r\na\r\n%1\r\n+ip\r\n+::1\r\n",
		"*1\r\n%1\r\n+nodes\r\n*1\r\n%2\r\n+port\r\n:7000\r\n+endpoint\r\n+?\r\n",
		"-MOVED 1 ::1:7000\r\n=30\r\ntxt:a 127.0.0.1:7000@17000,x \n\r\n>1\r\n_\r\n",
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		requests := &stream{from: iotest.OneByteReader(bytes.NewReader(data))}
		var passed []byte
		for _, raw, err := requests.nextRequest(); err == nil; _, raw, err = requests.nextRequest() {
			passed = append(passed, raw...)
		}
		if rest, _ := io.ReadAll(requests.rest()); !bytes.Equal(append(passed, rest...), data) {
			t.Errorf("passed on %q and %q", passed, rest)
		}
		translate := translator{host: "127.0.0.2", ports: map[string]string{"7000": "41000"}}
		for _, topic := range []string{"slots", "shards", "nodes"} {
			replies := &stream{from: bytes.NewReader(data)}
			for v, _, err := replies.next(); err == nil; v, _, err = replies.next() {
				encoded := appendValue(nil, translate.reply(&Exchange{Request: []string{"CLUSTER", topic}, Reply: v}))
				if _, raw, err := (&stream{from: bytes.NewReader(encoded)}).next(); len(raw) != len(encoded) {
					t.Errorf("%s became %q: %v", v, encoded, err)
				}
			}
		}
	})
}
