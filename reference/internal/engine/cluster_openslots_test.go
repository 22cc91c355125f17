package engine

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/slot"
)

// TestValkeyHearsOfOpenSlots: only replicas of Valkey 8 and later get open slots, in the snapshot and in the stream.
func TestValkeyHearsOfOpenSlots(t *testing.T) {
	leaving, arriving := slot.OfString(tags.leaving), slot.OfString(tags.arriving)
	open := fmt.Sprintf("%d<%s,%d>%s,", arriving, nodeB, leaving, nodeB)
	for _, c := range []struct {
		says string
		told bool
		// our replicas get the format of Redis, which has the settings of XADD IDMP
		valkey bool
	}{
		{"capa psync2 version 8.0.1", true, false},
		{"capa psync2 version 9.1.0", true, true},
		{"capa psync2 version 7.2.7", false, false},
		{"capa psync2", false, false},
		{"capa psync2 capa slots-by-bus version 9.1.0", false, false},
	} {
		b := view{}.bench(t)
		admin, replica := b.client(), b.client()
		b.do(replica, append([]string{"REPLCONF"}, strings.Fields(c.says)...)...)
		got := b.do(replica, "PSYNC", "?", "-1")
		if !strings.Contains(got, open) {
			t.Errorf("%s: the snapshot says nothing of the open slots: %q", c.says, got)
		}
		if got := strings.Contains(got, "VALKEY"); got != c.valkey {
			t.Errorf("%s: the snapshot has the format of Valkey 9: %t", c.says, got)
		}
		replica.Reply.Buf = nil
		b.do(admin, "CLUSTER", "SETSLOT", "1", "STABLE")
		b.do(admin, "CLUSTER", "SETSLOT", "99999", "STABLE")
		want := ""
		if c.told {
			want = "*4\r\n$7\r\nCLUSTER\r\n$7\r\nSETSLOT\r\n$1\r\n1\r\n$6\r\nSTABLE\r\n"
		}
		if got := string(replica.Reply.Buf); got != want {
			t.Errorf("%s: the stream is %q, want %q", c.says, got, want)
		}
	}
}

// TestMigratingToItself: SETSLOT accepts the owner as the target, as redis-server does. An ASK would send clients in
// circles.
func TestMigratingToItself(t *testing.T) {
	b := newBench(t, testSetup{})
	s := b.client()
	self := strings.Fields(b.do(s, "CLUSTER", "MYID"))[1]
	b.want(s, "+OK\r\n", "CLUSTER", "SETSLOT", "866", "MIGRATING", self)
	b.want(s, "+OK\r\n", "SET", "hello", "1")
	b.want(s, "$1\r\n1\r\n", "GET", "hello")
}
