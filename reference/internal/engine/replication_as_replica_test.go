package engine

import (
	"strings"
	"testing"
)

// plainReplica returns a replica in standalone mode, with its link in this state.
func plainReplica(t *testing.T, link string, options map[string]string) *bench {
	options["cluster-enabled"] = "no"
	b := newBench(t, testSetup{options: options})
	b.Cluster = nil
	b.host.link = PrimaryLink{State: link}
	b.BecomeReplica()
	return b
}

const stale = "-" + errStaleReplica + "\r\n"

// TestStaleReplica: with replica-serve-stale-data no, a replica without its primary rejects all commands that access
// data.
func TestStaleReplica(t *testing.T) {
	for _, tt := range []struct{ requests, want string }{
		{"GET a", stale},
		{"PING", stale},
		{"INFO keyspace", "$12\r\n# Keyspace"},
		{"CONFIG GET port", "*2\r\n$4\r\nport\r\n$4\r\n6379\r\n"},
		{"MULTI|GET a|EXEC", "-" + errExecAbort + "\r\n"},
		{"EVAL return(redis.call('get','a')) 0", stale},
	} {
		b := plainReplica(t, "connect", map[string]string{"replica-serve-stale-data": "no"})
		s := b.client()
		var got string
		for _, request := range strings.Split(tt.requests, "|") {
			got = b.do(s, strings.Fields(request)...)
		}
		if !strings.HasPrefix(got, tt.want) {
			t.Errorf("%s: %q, want %q", tt.requests, got, tt.want)
		}
	}
	b := plainReplica(t, "connected", map[string]string{"replica-serve-stale-data": "no"})
	s := b.client()
	if got := b.do(s, "GET", "a"); got != null {
		t.Errorf("with its primary: %q", got)
	}
	b.do(s, "MULTI")
	b.do(s, "GET", "a")
	b.host.link.State = "connect"
	if got := b.do(s, "EXEC"); !strings.HasPrefix(got, "-EXECABORT Transaction discarded because of: MASTERDOWN") {
		t.Errorf("the primary was lost before EXEC: %q", got)
	}
}

// TestWritableReplica: writes of clients stay on the replica, which deletes these keys when they expire.
func TestWritableReplica(t *testing.T) {
	b := plainReplica(t, "connected", map[string]string{"replica-read-only": "no"})
	s, sub := b.client(), b.client()
	sub.Replica = &ReplicaLink{Online: true}
	b.Follow(sub, true)
	sub.Reply.Buf = nil
	if got := b.do(s, "SET", "a", "1", "PX", "5"); got != ok {
		t.Fatalf("SET: %q", got)
	}
	b.do(s, "SET", "b", "1")
	b.do(s, "PEXPIRE", "b", "5")
	b.do(s, "SET", "c", "1")
	b.pass(1000)
	if n := b.DB.Len(); n != 1 {
		t.Errorf("%d keys are left, want c alone", n)
	}
	if len(sub.Reply.Buf) > 0 {
		t.Errorf("a replica of the replica was told %q", sub.Reply.Buf)
	}
	b.do(s, "CONFIG", "SET", "replica-read-only", "yes")
	if got := b.do(s, "SET", "c", "2"); !strings.HasPrefix(got, "-READONLY") {
		t.Errorf("SET: %q", got)
	}
}

// TestReplicaOfHoldsAtOnce: later commands of the same transaction see the new role.
func TestReplicaOfHoldsAtOnce(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"cluster-enabled": "no"}})
	b.Cluster = nil
	b.FollowPrimary = func(string, uint16) {}
	s := b.client()
	for _, request := range []string{"MULTI", "REPLICAOF 192.0.2.7 7000", "INFO replication", "ROLE"} {
		b.do(s, strings.Fields(request)...)
	}
	got := b.do(s, "EXEC")
	for _, want := range []string{"role:slave\r\nmaster_host:192.0.2.7\r\nmaster_port:7000\r\nmaster_link_status:down",
		"$5\r\nslave\r\n$9\r\n192.0.2.7\r\n:7000\r\n$7\r\nconnect\r\n:-1"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
