package stream_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// TestProducersAreKnownAfterwards: idempotent ids reach replicas and restored keys. Servers that do not support them
// still get the entries.
func TestProducersAreKnownAfterwards(t *testing.T) {
	node := enginetest.New(t)
	s, replica := node.Client(), node.Replica()
	sent := node.Do(s, "XADD", "s", "IDMP", "p", "1", "MAXLEN", "~", "10", "*", "f", "v")
	id := strings.Fields(sent)[1]
	if again := node.Do(s, "XADD", "s", "IDMP", "p", "1", "*", "f", "v"); again != sent {
		t.Fatalf("sent again it is %q, and was %q", again, sent)
	}
	repeated := "\nXADD s IDMP p 1 * f v" // replicas count it
	propagated, counted := strings.CutSuffix(commandsIn(t, replica.Reply.Buf), repeated)
	if !counted {
		t.Errorf("the repeated entry is not propagated: %q", propagated)
	}
	want := "XADD s " + id + " f v; XTRIM s MAXLEN = 1; XIDMPRECORD s p 1 " + id
	if propagated = strings.ReplaceAll(strings.TrimPrefix(propagated, "SELECT 0\n"), "\n", "; "); propagated != want {
		t.Errorf("replicas are told %q, want %q", propagated, want)
	}

	_, payload, _ := strings.Cut(node.Do(s, "DUMP", "s"), "\r\n")
	payload = strings.TrimSuffix(payload, "\r\n")

	other := enginetest.New(t)
	o := other.Client()
	for line := range strings.SplitSeq(want, "; ") {
		if reply := other.Do(o, strings.Fields(line)...); strings.HasPrefix(reply, "-") {
			t.Fatalf("%s: %s", line, reply)
		}
	}
	if reply := other.Do(o, "RESTORE", "copy{s}", "0", payload); reply != "+OK\r\n" {
		t.Fatal(reply)
	}
	if reply := other.Do(o, "COPY", "copy{s}", "{s}"); reply != ":1\r\n" {
		t.Fatal(reply)
	}
	keys := []string{"s", "copy{s}", "{s}"}
	for _, key := range keys {
		if again := other.Do(o, "XADD", key, "IDMP", "p", "1", "*", "f", "v"); again != sent {
			t.Errorf("%s: sent again it is %q, and was %q", key, again, sent)
		}
	}
	other.Pass(101_000)
	for _, key := range keys {
		if again := other.Do(o, "XADD", key, "IDMP", "p", "1", "*", "f", "v"); again == sent {
			t.Errorf("%s: it is remembered for more than stream-idmp-duration", key)
		}
	}
}

// TestProducersOfAPrimary: a Redis primary propagates IDMP with the entry. A repeated entry comes without an ID, and is
// not added here either.
func TestProducersOfAPrimary(t *testing.T) {
	node := enginetest.New(t)
	s := node.Client()
	s.Primary = true
	node.Do(s, "XADD", "s", "IDMP", "p", "1", "5-1", "f", "v")
	node.Do(s, "XADD", "s", "IDMP", "p", "1", "*", "f", "v")
	node.Do(s, "XADD", "s", "IDMP", "p", "2", "*", "f", "v")
	if got := node.Do(node.Client(), "XLEN", "s"); got != ":1\r\n" {
		t.Errorf("there are %q entries", got)
	}
}

// commandsIn returns a replication stream with a line for each command, and without its transactions.
func commandsIn(t *testing.T, stream []byte) string {
	var lines []string
	for parser := (resp.Parser{Limits: resp.DefaultLimits()}); len(stream) > 0; {
		args, length, err := parser.Next(stream)
		if err != nil || length == 0 {
			t.Fatalf("the stream ends in %q: %v", stream, err)
		}
		if line := string(bytes.Join(args, []byte(" "))); line != "MULTI" && line != "EXEC" {
			lines = append(lines, line)
		}
		stream = stream[length:]
	}
	return strings.Join(lines, "\n")
}
