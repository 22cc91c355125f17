package engine

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/internal/enginetest/redistest"
	"github.com/clusterspec/clusterspec/reference/oracle"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// newStandalone returns a bench in standalone mode.
func newStandalone(t testing.TB) *bench { return newStandaloneLike(t, nil) }

func newStandaloneLike(t testing.TB, redis *oracle.Server) *bench {
	b := newBench(t, testSetup{like: redis, options: map[string]string{"enable-debug-command": "yes"}})
	b.Cluster = nil
	return b
}

// TestRandomDatabases sends random requests for several databases to an Engine and redis-server, and compares the
// replies and finally all data.
func TestRandomDatabases(t *testing.T) {
	t.Parallel()
	const databases, clients, requests = 4, 3, 4000
	redis := oracle.Start(t, "--enable-debug-command", "yes")
	b := newStandaloneLike(t, redis)
	r := rand.New(rand.NewPCG(uint64(os.Getpid()), 1))
	ours, theirs := make([]*Session, clients), make([]*redistest.Conn, clients)
	for i := range ours {
		ours[i], theirs[i] = b.client(), redistest.Connect(t, redis)
	}
	templates := strings.Split("SELECT D|SELECT D|SET K V|GET K|DEL K|APPEND K V|RPUSH L V|LPOP L|LRANGE L 0 -1|"+
		"MOVE K D|MOVE L D|COPY K K DB D|COPY L L DB D REPLACE|SWAPDB D D|DBSIZE|KEYS K|EXISTS K L|WATCH K|UNWATCH|"+
		"MULTI|EXEC|EXEC|DISCARD|RENAME K K|EXPIRE K 1000|PERSIST K|TYPE K|HSET H V V|MOVE H D|HGETALL H|"+
		"EVAL redis.call('SELECT',ARGV[1]);redis.call('INCR',KEYS[1]) 1 N D|GET N|FLUSHDB|DEBUG DIGEST", "|")
	var history []string
	for range requests {
		template := strings.Fields(templates[r.IntN(len(templates))])
		args := make([]string, len(template))
		for i, word := range template {
			switch word {
			case "D":
				word = fmt.Sprint(r.IntN(databases))
			case "K", "L", "H", "N", "V":
				word = fmt.Sprintf("%s%d", strings.ToLower(word), r.IntN(4))
			}
			args[i] = word
		}
		if args[0] == "FLUSHDB" && r.IntN(4) > 0 {
			continue // too many of them would leave little data
		}
		client := r.IntN(clients)
		history = append(history, fmt.Sprintf("%d> %s", client, strings.Join(args, " ")))
		b.Now = wallClock()
		want := theirs[client].Do(args...)
		if got := b.do(ours[client], args...); got != string(want) {
			t.Fatalf("%s\n here  %q\n redis %q", strings.Join(history[max(len(history)-40, 0):], "\n"), got, want)
		}
	}
	got, want := b.do(b.client(), "DEBUG", "DIGEST"), redistest.Connect(t, redis).Do("DEBUG", "DIGEST")
	if got != string(want) {
		t.Errorf("the data differ: %s here, %s", got, want)
	}
	if keyspace := redis.Must("INFO keyspace"); !strings.Contains(keyspace, "db") {
		t.Errorf("nothing was left to be compared: %q", keyspace)
	}
}

// TestClusterHasOneDatabase: in a cluster, the option databases has no effect.
func TestClusterHasOneDatabase(t *testing.T) {
	b := newBench(t, testSetup{})
	c := b.client()
	for request, want := range map[string]string{
		"SELECT 0": "+OK\r\n", "SELECT 1": "-ERR SELECT is not allowed in cluster mode\r\n",
		"SWAPDB 0 1":       "-ERR SWAPDB is not allowed in cluster mode\r\n",
		"MOVE k 1":         "-ERR MOVE is not allowed in cluster mode\r\n",
		"COPY k {k}1 DB 1": "-ERR Copying to another database is not allowed in cluster mode\r\n",
	} {
		if got := b.do(c, strings.Fields(request)...); got != want {
			t.Errorf("%s: %q, want %q", request, got, want)
		}
	}
	if b.CheckDatabase(0) != nil || b.CheckDatabase(1) == nil {
		t.Error("a snapshot with keys of database 1 is taken")
	}
	if alone := newStandalone(t); alone.CheckDatabase(15) != nil || alone.CheckDatabase(16) == nil {
		t.Error("a snapshot with keys of database 16 is taken by a server with 16")
	}
}

// TestClusterDatabases: with cluster-databases, a cluster has several databases, as in Valkey 9.
func TestClusterDatabases(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"cluster-databases": "3"}})
	c := b.client()
	for _, step := range [][2]string{
		{"SET {t}a 0", "+OK\r\n"}, {"SELECT 3", "-ERR DB index is out of range\r\n"}, {"SELECT 2", "+OK\r\n"},
		{"GET {t}a", "$-1\r\n"}, {"SET {t}b 2", "+OK\r\n"}, {"MOVE {t}b 1", ":1\r\n"},
		{"COPY {t}b {t}c DB 1", ":0\r\n"}, {"SWAPDB 0 1", "-ERR SWAPDB is not allowed in cluster mode\r\n"},
		{"CLUSTER COUNTKEYSINSLOT 15891", ":0\r\n"}, {"SELECT 1", "+OK\r\n"},
		{"CLUSTER COUNTKEYSINSLOT 15891", ":1\r\n"}, {"CLUSTER GETKEYSINSLOT 15891 9", "*1\r\n$4\r\n{t}b\r\n"},
		{"CLUSTER MIGRATESLOTS SLOTSRANGE 1 1 NODE x", "-" + errSeveralDatabases + "\r\n"},
		{"CLUSTER FLUSHSLOT 15891", "+OK\r\n"}, {"DBSIZE", ":0\r\n"}, {"SELECT 0", "+OK\r\n"}, {"DBSIZE", ":0\r\n"},
	} {
		if step[0] == "CLUSTER FLUSHSLOT 15891" && b.KeysInSlot(15891) != 2 {
			t.Errorf("the slot has %d keys, want 2", b.KeysInSlot(15891))
		}
		if got := b.do(c, strings.Fields(step[0])...); got != step[1] {
			t.Errorf("%s: %q, want %q", step[0], got, step[1])
		}
	}
	b.do(c, "SET", "{t}a", "0")
	b.do(c, "SELECT", "1")
	b.do(c, "SET", "{t}b", "1")
	var slots slot.Set
	slots.Add(15891)
	b.GiveUpSlots(&slots)
	if b.Keys() != 0 {
		t.Errorf("%d keys are left of a slot that was given up", b.Keys())
	}
}

// TestDatabasesOfOpenSlot: a key must not come to exist on both nodes of a migration. The replies are Valkey 9.1's,
// which overlooks DB after REPLACE.
func TestDatabasesOfOpenSlot(t *testing.T) {
	b := view{conf: map[string]string{"cluster-databases": "4"}}.bench(t)
	key, arriving := "{"+tags.leaving+"}k", "{"+tags.arriving+"}k"
	b.put(key, "v", 0)
	b.put(key+"2", "v", 0)
	b.put(arriving, "v", 0)
	for _, c := range []struct{ requests, want string }{
		{"MOVE " + key + " 1", "-TRYAGAIN"},
		{"ASKING; MOVE " + arriving + " 1", "-TRYAGAIN"},
		{"COPY " + key + " " + key + " DB 1", "-TRYAGAIN"},
		{"COPY " + key + " " + key + "2 REPLACE DB 1", "-TRYAGAIN"},
		{"COPY " + key + " " + key + "2 REPLACE DB 0", ":1"},
		{"MULTI; SELECT 1; SET " + key + " v", "+QUEUED"},
		{"MULTI; SELECT 1; SET " + key + " v; EXEC", "-ASK"},
		{"MULTI; GET " + key + "; SELECT 1; GET " + key + "; EXEC", "-TRYAGAIN"},
		{"SELECT 1; MULTI; SELECT 0; GET " + key + "; EXEC", "*2"},
		{"EVAL return(redis.call('move',KEYS[1],1)) 1 " + key, "-ERR Script attempted"},
	} {
		s, got := b.client(), ""
		for request := range strings.SplitSeq(c.requests, ";") {
			got = b.do(s, strings.Fields(request)...)
		}
		if !strings.HasPrefix(got, c.want) || b.Keys() != 3 {
			t.Errorf("%s gives %q and leaves %d keys, want %s and 3", c.requests, got, b.Keys(), c.want)
		}
	}
}
