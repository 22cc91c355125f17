package engine

import (
	"strings"
	"testing"
)

// TestProducersAreKnownAfterwards: idempotent ids reach replicas and restored keys. Servers that do not support them
// still get the entries.
func TestProducersAreKnownAfterwards(t *testing.T) {
	b := newRecorder(t, nil)
	s := b.client()
	sent := b.do(s, "XADD", "s", "IDMP", "p", "1", "MAXLEN", "~", "10", "*", "f", "v")
	id := strings.Fields(sent)[1]
	if again := b.do(s, "XADD", "s", "IDMP", "p", "1", "*", "f", "v"); again != sent {
		t.Fatalf("sent again it is %q, and was %q", again, sent)
	}
	repeated := "\nXADD s IDMP p 1 * f v" // replicas count it
	propagated, counted := strings.CutSuffix(b.recorded(), repeated)
	if !counted {
		t.Errorf("the repeated entry is not propagated: %q", propagated)
	}
	want := "XADD s " + id + " f v; XTRIM s MAXLEN = 1; XIDMPRECORD s p 1 " + id
	if propagated = strings.ReplaceAll(strings.TrimPrefix(propagated, "SELECT 0\n"), "\n", "; "); propagated != want {
		t.Errorf("replicas are told %q, want %q", propagated, want)
	}

	_, payload, _ := strings.Cut(b.do(s, "DUMP", "s"), "\r\n")
	payload = strings.TrimSuffix(payload, "\r\n")

	other := newBench(t, testSetup{})
	o := other.client()
	for line := range strings.SplitSeq(want, "; ") {
		if reply := other.do(o, strings.Fields(line)...); strings.HasPrefix(reply, "-") {
			t.Fatalf("%s: %s", line, reply)
		}
	}
	if reply := other.do(o, "RESTORE", "copy{s}", "0", payload); reply != "+OK\r\n" {
		t.Fatal(reply)
	}
	if reply := other.do(o, "COPY", "copy{s}", "{s}"); reply != ":1\r\n" {
		t.Fatal(reply)
	}
	keys := []string{"s", "copy{s}", "{s}"}
	for _, key := range keys {
		if again := other.do(o, "XADD", key, "IDMP", "p", "1", "*", "f", "v"); again != sent {
			t.Errorf("%s: sent again it is %q, and was %q", key, again, sent)
		}
	}
	other.pass(101_000)
	for _, key := range keys {
		if again := other.do(o, "XADD", key, "IDMP", "p", "1", "*", "f", "v"); again == sent {
			t.Errorf("%s: it is remembered for more than stream-idmp-duration", key)
		}
	}
}

// TestProducersOfAPrimary: a Redis primary propagates IDMP with the entry. A repeated entry comes without an ID, and is
// not added here either.
func TestProducersOfAPrimary(t *testing.T) {
	b := newBench(t, testSetup{})
	s := b.client()
	s.Primary = true
	b.do(s, "XADD", "s", "IDMP", "p", "1", "5-1", "f", "v")
	b.do(s, "XADD", "s", "IDMP", "p", "1", "*", "f", "v")
	b.do(s, "XADD", "s", "IDMP", "p", "2", "*", "f", "v")
	if got := b.do(b.client(), "XLEN", "s"); got != ":1\r\n" {
		t.Errorf("there are %q entries", got)
	}
}
