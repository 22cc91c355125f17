package engine

import (
	"strconv"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/rdb"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// TestMigrateSlotsByValkeyCLI: valkey-cli 9.1 sends an argument with a trailing NUL, which valkey-server ignores.
func TestMigrateSlotsByValkeyCLI(t *testing.T) {
	b := newBench(t, testSetup{})
	for word, want := range map[string]string{"SLOTSRANGE\x00": "-ERR Unknown node name",
		"SLOTSRANGES": "-ERR syntax error"} {
		if got := b.do(b.client(), "CLUSTER", "MIGRATESLOTS", word, "0", "1", "NODE",
			strings.Repeat("0", 40)); !strings.HasPrefix(got, want) {
			t.Errorf("%q: %q, want %q", word, got, want)
		}
	}
}

// TestCommandWriterMakesTheSameKeys writes keys of every type as commands, large collections in parts, and executes
// them on another node.
func TestCommandWriterMakesTheSameKeys(t *testing.T) {
	setup := testSetup{options: map[string]string{"enable-debug-command": "yes"}}
	from, to := newBench(t, setup), newBench(t, setup)
	s := from.client()
	for _, request := range []string{
		"SET s v", "SET e v PXAT 9999999999999", "RPUSH l a b c", "SADD i 1 2 3", "HSET h f v", "ZADD z 1.5 a -inf b",
		"XADD x 1-1 f v", "PEXPIREAT h 9999999999999",
	} {
		if got := from.do(s, strings.Fields(request)...); got[0] == '-' {
			t.Fatalf("%s: %s", request, got)
		}
	}
	big := strings.Repeat("x", 100)
	for _, row := range [][]string{{"RPUSH", "L"}, {"SADD", "S"}, {"HSET", "H"}, {"ZADD", "Z"}} {
		for i := range 2000 {
			element := big + string(rune('a'+i%26)) + strings.Repeat("y", i/26)
			switch row[0] {
			case "HSET":
				from.do(s, "HSET", "H", element, big)
			case "ZADD":
				from.do(s, "ZADD", "Z", "0.1", element)
			default:
				from.do(s, row[0], row[1], element)
			}
		}
	}
	from.do(s, "PEXPIREAT", "L", "9999999999999")

	w := &commandWriter{family: rdb.Valkey}
	snapshot := from.DB.SnapshotTo(keyspace.Visitor(w))
	for !snapshot.Continue(func() bool { return true }) {
	}
	parser, target := resp.Parser{Limits: resp.DefaultLimits()}, to.client()
	for data := w.Take(); len(data) > 0; {
		args, n, err := parser.Next(data)
		if err != nil || n == 0 {
			t.Fatalf("%d bytes are no command: %v", len(data), err)
		}
		var request []string
		for _, arg := range args {
			request = append(request, string(arg))
		}
		if got := to.do(target, request...); got[0] == '-' {
			t.Fatalf("%.100q: %s", request, got)
		}
		data = data[n:]
	}
	if w.keys != from.DB.Len() {
		t.Errorf("%d keys were written of %d", w.keys, from.DB.Len())
	}
	if ours, theirs := from.do(s, "DEBUG", "DIGEST"), to.do(target, "DEBUG", "DIGEST"); ours[0] == '-' ||
		ours != theirs || from.DB.Len() != to.DB.Len() {
		t.Errorf("digest %s of %d keys became %s of %d", ours, from.DB.Len(), theirs, to.DB.Len())
	}
}

// TestGivenUpSlotsVanishAtOnce: the keys are deleted in steps, but hidden at once, and WATCH notices it at once.
func TestGivenUpSlotsVanishAtOnce(t *testing.T) {
	b := newBench(t, testSetup{})
	s, watcher := b.client(), b.client()
	for i := range 3000 {
		b.do(s, "SET", "{hello}"+strconv.Itoa(i), "v")
	}
	b.do(s, "SET", "world", "stays")
	b.do(watcher, "WATCH", "{hello}7")
	var slots slot.Set
	slots.Add(slot.OfString("hello"))
	b.GiveUpSlots(&slots)
	if left := b.DB.Len(); left != 3001 || b.Deadline() != b.Now.Mono+1 {
		t.Errorf("%d keys are left, and the next are due at %d", left, b.Deadline())
	}
	for _, c := range [][2]string{{"DBSIZE", ":1\r\n"}, {"RANDOMKEY", "$5\r\nworld\r\n"},
		{"CLUSTER COUNTKEYSINSLOT 866", ":0\r\n"}} {
		if got := b.do(s, strings.Fields(c[0])...); got != c[1] {
			t.Errorf("%s: %q, want %q", c[0], got, c[1])
		}
	}
	if !watcher.watchBroken {
		t.Error("a watched key is gone, and its watcher was not told")
	}
	for range 10 {
		b.Now.Mono++
		b.Tick(b.Now)
	}
	if left := b.DB.Len(); left != 1 || b.drops || b.DB.Hidden(866) {
		t.Errorf("%d keys are left in the end", left)
	}
}

// TestNodeSecretFetchesSlotsAlone: a client that authenticates as a node can request slots, but not send any or run
// other commands.
func TestNodeSecretFetchesSlotsAlone(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"requirepass": "secret"}})
	s := b.client()
	if got := b.do(s, "AUTH", internalUser, ""); !strings.HasPrefix(got, "-WRONGPASS") {
		t.Errorf("where no node has told a secret: %q", got)
	}
	s.internal = true
	for request, want := range map[string]string{
		"CLUSTER SYNCSLOTS CONF NODE-ID x": "-ERR Node x not found", "CLUSTER SYNCSLOTS ESTABLISH": "-NOAUTH",
		"GET a": "-NOAUTH", "CLUSTER MYID": "-NOAUTH",
	} {
		if got := b.do(s, strings.Fields(request)...); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %q, want %q", request, got, want)
		}
	}
}

// TestMigrationInClusterInfo: scripts for Redis 8.4 wait until there is no active task.
func TestMigrationInClusterInfo(t *testing.T) {
	b := view{conf: map[string]string{"compatibility": "redis-8.8"}}.bench(t)
	s := b.client()
	for _, tag := range []string{tags.leaving, tags.arriving} {
		b.do(s, "CLUSTER", "SETSLOT", strconv.Itoa(int(slot.OfString(tag))), "STABLE")
	}
	for _, c := range [][2]string{{"STATUS ALL", "0"}, {"IMPORT 16000 16001", "1"}, {"CANCEL ALL", "0"}} {
		b.do(s, strings.Fields("CLUSTER MIGRATION "+c[0])...)
		if info := b.do(s, "CLUSTER", "INFO"); !strings.Contains(info, "cluster_slot_migration_active_tasks:"+c[1]) {
			t.Errorf("after %s, want %s active tasks:\n%s", c[0], c[1], info)
		}
	}
}

// TestPromotedKeepsImportedKeys: our primary has taken the slots over, and failed before it could tell us so.
func TestPromotedKeepsImportedKeys(t *testing.T) {
	b := newBench(t, testSetup{})
	b.BecomeReplica()
	b.WatchMove(nodeC + ":" + nodeB + ":" + nodeA + ":import:accumulate-buffer:0-16383")
	b.Apply(words("SET", "key", "value"))
	b.BecomePrimary()
	if got := b.do(b.client(), "DBSIZE"); got != ":1\r\n" {
		t.Errorf("DBSIZE is %q", got)
	}
}
