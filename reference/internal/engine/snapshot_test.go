package engine

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/rdb"
	"github.com/clusterspec/clusterspec/reference/replication"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// savedKeys is the content of a snapshot.
type savedKeys struct {
	keys map[string]string
	aux  map[string]string
}

func (d *savedKeys) Aux(key, value []byte) { d.aux[string(key)] = string(value) }

func (d *savedKeys) Key(key []byte, v keyspace.Value) error {
	d.keys[string(key)] = string(v.Str)
	return nil
}

func (d *savedKeys) Function([]byte) error { return nil }

// written carries out the steps of a save and returns the content of the file. It calls between before each step.
func (b *bench) written(between func()) savedKeys {
	b.t.Helper()
	var file []byte
	for {
		between()
		b.Tick(b.Now)
		if len(b.host.steps) == 0 {
			b.t.Fatal("no step follows")
		}
		step := b.host.steps[0]
		b.host.steps = b.host.steps[1:]
		file = append(file, step.Data...)
		b.Dumped(step.Run, nil)
		if step.Last {
			break
		}
	}
	d := savedKeys{make(map[string]string), make(map[string]string)}
	if err := rdb.Read(file, &d); err != nil {
		b.t.Fatal(err)
	}
	return d
}

func (b *bench) want(s *Session, reply string, args ...string) {
	b.t.Helper()
	if got := b.do(s, args...); got != reply {
		b.t.Fatalf("%q gave %q, want %q", args, got, reply)
	}
}

// TestSnapshotWithWritesBetween: keys that change during a snapshot are saved with their old values.
func TestSnapshotWithWritesBetween(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"rdbcompression": "no"}})
	s := b.client()
	const keys = 3000
	value := strings.Repeat("x", 500) // large enough for several steps
	for i := range keys {
		b.want(s, "+OK\r\n", "SET", fmt.Sprint(i), value)
	}
	b.want(s, "+Background saving started\r\n", "BGSAVE")
	next := 0
	d := b.written(func() {
		for range 100 {
			next++
			b.do(s, "SET", fmt.Sprint(next%keys), "changed")
			b.do(s, "DEL", fmt.Sprint(keys-next%keys))
			b.do(s, "SET", fmt.Sprint("new", next), "key")
		}
	})
	if len(d.keys) != keys || next < 200 {
		t.Fatalf("%d keys, and %d changes meanwhile", len(d.keys), next)
	}
	for key, got := range d.keys {
		if got != value {
			t.Fatalf("%s is %q", key, got)
		}
	}
	if b.stats.changes == 0 || b.stats.changes > 3*next {
		t.Fatalf("%d changes are not in the snapshot", b.stats.changes)
	}
}

// TestSnapshotInTransaction: BGSAVE in a transaction starts at its end, so that the snapshot contains its writes and
// matches the offset.
func TestSnapshotInTransaction(t *testing.T) {
	b := newBench(t, testSetup{})
	b.Source.Open(replication.ID{1})
	s := b.client()
	for _, request := range [][]string{{"MULTI"}, {"SET", "{k}1", "v"}, {"BGSAVE"}, {"SET", "{k}2", "v"}, {"EXEC"}} {
		b.do(s, request...)
	}
	d := b.written(func() {})
	if len(d.keys) != 2 || d.aux["repl-offset"] != fmt.Sprint(b.Source.Offset()) || b.Source.Offset() == 0 {
		t.Fatalf("keys %v, fields %v, offset %d", d.keys, d.aux, b.Source.Offset())
	}
}

func TestSnapshotThatFails(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"save": "3600 1"}})
	s := b.client()
	b.want(s, "+OK\r\n", "SET", "key", "value")
	b.want(s, "+Background saving started\r\n", "BGSAVE")
	b.want(s, "-"+errSaving+"\r\n", "BGSAVE")
	b.Tick(b.Now)
	b.Dumped(b.host.steps[0].Run, errors.New("the disk is full"))
	if info := b.do(s, "INFO", "persistence"); !strings.Contains(info, "rdb_last_bgsave_status:err") ||
		!strings.Contains(info, "rdb_bgsave_in_progress:0") {
		t.Fatal(info)
	}
	b.want(s, "-"+errMisconf+"\r\n", "SET", "key", "other")
	b.want(s, "-"+errMisconf+"\r\n", "PING")
	b.want(s, "$5\r\nvalue\r\n", "GET", "key")
	b.host.steps = nil
	b.want(s, "+Background saving started\r\n", "BGSAVE")
	b.written(func() {})
	b.want(s, "+OK\r\n", "SET", "key", "other")
}

// TestSavesAreCounted: INFO counts SAVE and BGSAVE, but not DEBUG RELOAD, until CONFIG RESETSTAT.
func TestSavesAreCounted(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"enable-debug-command": "yes"}})
	s := b.client()
	b.want(s, "+OK\r\n", "MSET", "{k}1", "x", "{k}2", "x")
	for _, c := range []struct {
		request string
		saves   int
		loaded  int
	}{{"BGSAVE", 1, 0}, {"SAVE", 2, 0}, {"DEBUG RELOAD", 2, 2}} {
		b.do(s, strings.Fields(c.request)...)
		b.written(func() {})
		info := b.do(b.client(), "INFO", "persistence")
		if !strings.Contains(info, fmt.Sprintf("rdb_saves:%d\r\n", c.saves)) ||
			!strings.Contains(info, fmt.Sprintf("rdb_last_load_keys_loaded:%d\r\n", c.loaded)) {
			t.Errorf("after %s: %s", c.request, info)
		}
	}
	b.do(b.client(), "CONFIG", "RESETSTAT")
	if info := b.do(b.client(), "INFO", "persistence"); !strings.Contains(info, "rdb_saves:0\r\n") {
		t.Errorf("after CONFIG RESETSTAT: %s", info)
	}
}

// TestFlushallOverSnapshot: deleted keys are not restored from disk.
func TestFlushallOverSnapshot(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"save": "3600 1"}})
	s := b.client()
	b.want(s, "+OK\r\n", "SET", "key", "value")
	b.want(s, "+Background saving started\r\n", "BGSAVE")
	b.Tick(b.Now)
	b.want(s, "+OK\r\n", "FLUSHALL")
	b.SaveEmptied()
	if n := len(b.host.steps); n != 3 || !b.host.steps[1].Drop || !b.host.steps[2].AtOnce {
		t.Fatalf("steps %+v: the snapshot with the key goes on, or nothing waits for the one without", b.host.steps)
	}
	b.host.steps = b.host.steps[2:]
	if d := b.written(func() {}); len(d.keys) != 0 {
		t.Fatalf("saved after FLUSHALL: %v", d.keys)
	}
}

// TestShutdownWaitsForReplicas: an orderly shutdown of a primary loses no acknowledged writes.
func TestShutdownWaitsForReplicas(t *testing.T) {
	b := newBench(t, testSetup{})
	s, replica, admin := b.client(), b.client(), b.client()
	b.do(replica, "PSYNC", "?", "-1")
	b.want(s, "+OK\r\n", "SET", "key", "value")
	b.do(admin, "SHUTDOWN")
	if b.host.down {
		t.Fatal("the replica has not acknowledged the write")
	}
	if b.Execute(s, words("SET", "key", "other")) != Parked {
		t.Fatal("a write that would be lost was taken")
	}
	b.want(s, "+OK\r\n", "SHUTDOWN", "ABORT")
	if got := string(admin.Reply.Buf); got != "-"+errShutdown+"\r\n" {
		t.Fatalf("the client that wanted the end got %q", got)
	}
	b.want(s, "+OK\r\n", "SET", "key", "other")
	b.do(admin, "SHUTDOWN")
	b.do(replica, "REPLCONF", "ACK", fmt.Sprint(b.Source.Offset()))
	b.Tick(b.Now)
	if !b.host.down {
		t.Fatal("the replica has all, and the node goes on")
	}
}

func TestShutdownTimeout(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"shutdown-timeout": "3"}})
	s, replica := b.client(), b.client()
	b.do(replica, "PSYNC", "?", "-1")
	b.do(s, "SET", "key", "value")
	b.do(s, "SHUTDOWN")
	if want := b.Now.Mono + 3000; b.Deadline() > want || b.host.down {
		t.Fatalf("deadline %d, want no later than %d", b.Deadline(), want)
	}
	b.Now.Mono += 3000
	b.Tick(b.Now)
	if !b.host.down {
		t.Fatal("a replica that does not answer keeps the node from ending")
	}
}

// TestShutdownHandsOver: the last command of the stream names a replica that has caught up and announced its id.
func TestShutdownHandsOver(t *testing.T) {
	b := newBench(t, testSetup{})
	heir := b.Cluster.Myself().ID.String() // any id that the cluster knows
	admin, other, replica := b.client(), b.client(), b.client()
	b.want(replica, "-ERR Unknown node nobody\r\n", "REPLCONF", "set-cluster-node-id", "nobody")
	b.want(replica, "+OK\r\n", "REPLCONF", "set-cluster-node-id", heir)
	for _, s := range []*Session{other, replica} {
		b.do(s, "PSYNC", "?", "-1")
	}
	b.do(admin, "SET", "key", "value")
	b.do(admin, "SHUTDOWN", "FAILOVER")
	for _, s := range []*Session{other, replica} {
		s.Reply.Buf = s.Reply.Buf[:0]
		b.do(s, "REPLCONF", "ACK", fmt.Sprint(b.Source.Offset()))
	}
	b.Tick(b.Now)
	want := string(resp.AppendCommandStrings(nil, "CLUSTER", "FAILOVER", "FORCE", "REPLICAID", heir))
	if got := string(replica.Reply.Buf); !b.host.down || !strings.HasSuffix(got, want) {
		t.Errorf("down: %v; the replica was told %q", b.host.down, got)
	}
}

// TestShutdownSafe: a primary with slots does not stop, unless it is forced to.
func TestShutdownSafe(t *testing.T) {
	b := newBench(t, testSetup{})
	s := b.client()
	b.want(s, "-"+errShutdown+"\r\n", "SHUTDOWN", "SAFE")
	if b.host.down {
		t.Error("it has ended")
	}
	b.do(s, "SHUTDOWN", "SAFE", "FORCE")
	if !b.host.down {
		t.Error("FORCE does not end it")
	}
}

// TestSlowSnapshot: with rdb-key-save-delay, a test can observe and abort a snapshot in progress.
func TestSlowSnapshot(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"rdb-key-save-delay": "100000"}})
	s := b.client()
	for i := range 5 {
		b.do(s, "SET", fmt.Sprint(i), "v")
	}
	b.do(s, "BGSAVE")
	for range 3 {
		b.Tick(b.Now)
		b.Dumped(b.host.steps[len(b.host.steps)-1].Run, nil)
		b.Now.Mono = b.Deadline()
	}
	info := b.do(s, "INFO", "persistence")
	for _, want := range []string{"rdb_bgsave_in_progress:1", "current_save_keys_processed:3",
		"current_save_keys_total:5", "current_fork_perc:60.00"} {
		if !strings.Contains(info, want+"\r\n") {
			t.Errorf("INFO lacks %s: %s", want, info)
		}
	}
	for i := range 5 {
		b.do(s, "APPEND", fmt.Sprint(i), "w")
	}
	if info := b.do(s, "INFO", "persistence"); strings.Contains(info, "current_cow_size:0\r\n") {
		t.Errorf("after changes of keys that were not written yet: %s", info)
	}
	b.do(s, "FLUSHALL")
	if info := b.do(s, "INFO", "persistence"); !strings.Contains(info, "rdb_bgsave_in_progress:0\r\n") {
		t.Errorf("after FLUSHALL: %s", info)
	}
}
