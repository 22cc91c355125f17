package server

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/oracle"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// say sends a request and returns the whole reply as text.
func (c *client) say(t *testing.T, args ...string) string {
	t.Helper()
	c.conn.SetDeadline(time.Now().Add(20 * time.Second))
	if _, err := c.conn.Write(resp.AppendCommandStrings(nil, args...)); err != nil {
		t.Fatal(err)
	}
	reply, err := oracle.ReadReply(c.reader)
	if err != nil {
		t.Fatalf("%q: %v", args, err)
	}
	return reply
}

// rewritten waits for the end of a rewrite of the append-only file.
func (c *client) rewritten(t *testing.T) {
	t.Helper()
	eventually(t, "the end of a rewrite", func() bool {
		info := c.say(t, "INFO", "persistence")
		return strings.Contains(info, "aof_rewrite_in_progress:0") && strings.Contains(info, "aof_rewrite_scheduled:0")
	})
	if info := c.say(t, "INFO", "persistence"); !strings.Contains(info, "aof_last_bgrewrite_status:ok") {
		t.Fatal(info)
	}
}

// changes returns requests whose effect depends on earlier data, randomness or time.
func changes() [][]string {
	return [][]string{
		{"SET", "soon", "v", "EX", "1000"}, {"GETEX", "text", "PX", "1000000"}, {"APPEND", "text", " again"},
		{"INCRBYFLOAT", "float", "0.1"},
		{"SPOP", "longset", "7"}, {"LMOVE", "longlist", "list", "LEFT", "RIGHT"}, {"ZINCRBY", "zset", "2", "a"},
		{"RENAME", "numbers", "renamed"},
		{"MULTI"}, {"INCR", "counter"}, {"INCR", "counter"}, {"EXEC"},
		{"EVAL", "redis.call('INCR', KEYS[1]) return redis.call('INCR', KEYS[1])", "1", "counter"},
		{"XADD", "stream", "*", "f", "v"}, {"XADD", "stream", "MAXLEN", "~", "1000", "*", "g", "w"},
		{"XADD", "stream", "*", "h", "x"},
		{"XGROUP", "CREATE", "stream", "group", "0"},
		{"XREADGROUP", "GROUP", "group", "consumer", "COUNT", "2", "STREAMS", "stream", ">"},
		{"SET", "past", "v", "PX", "1"}, {"PFADD", "hll", "a", "b"}, {"SETBIT", "bits", "100", "1"},
		{"GEOADD", "geo", "13.36", "38.11", "Palermo"},
		{"FUNCTION", "LOAD", "REPLACE", "#!lua name=lib\nredis.register_function('seven', function() return 7 end)"},
	}
}

// contents returns all data that a client can read.
func (c *client) contents(t *testing.T) string {
	t.Helper()
	var all strings.Builder
	for _, request := range [][]string{
		{"DEBUG", "DIGEST"}, {"DBSIZE"}, {"PEXPIRETIME", "soon"}, {"PEXPIRETIME", "text"}, {"GET", "counter"},
		{"XRANGE", "stream", "-", "+"},
		{"XPENDING", "stream", "group"}, {"FCALL", "seven", "0"},
	} {
		fmt.Fprintf(&all, "%s: %s\n", strings.Join(request, " "), c.say(t, request...))
	}
	return all.String()
}

// TestAppendOnlyFilesAreCompatible: redis-server loads the append-only file of a node, and the reverse, with the base
// file in either format.
func TestAppendOnlyFilesAreCompatible(t *testing.T) {
	for _, preamble := range []string{"yes", "no"} {
		t.Run("preamble "+preamble, func(t *testing.T) { exchangeAppendOnlyFiles(t, preamble) })
	}
}

func exchangeAppendOnlyFiles(t *testing.T, preamble string) {
	dir := t.TempDir()
	options := []string{
		"--appendonly", "yes", "--aof-use-rdb-preamble", preamble, "--aof-timestamp-enabled", "yes",
		"--enable-debug-command", "yes", "--save", "",
	}
	write := func(c *client) string {
		for _, request := range append(everyKind(), changes()...) {
			if reply := c.say(t, request...); strings.HasPrefix(reply, "-") && !strings.HasPrefix(reply, "-BUSYGROUP") {
				t.Fatalf("%.80q: %s", request, reply)
			}
		}
		eventually(t, "the end of a key", func() bool { return c.say(t, "EXISTS", "past") == ":0" })
		// everything is fsynced
		for _, request := range []string{"CONFIG SET appendfsync always", "SET end v",
			"CONFIG SET appendfsync everysec"} {
			c.say(t, strings.Fields(request)...)
		}
		return c.contents(t)
	}
	s := startServer(t, false, dir, options...)
	for _, rewrites := range []bool{false, true} {
		ours := dialUntil(t, s.Addr())
		want := write(ours)
		if rewrites {
			ours.say(t, "BGREWRITEAOF")
			want = write(ours)
			ours.rewritten(t)
		}
		s.Kill()
		redis, err := oracle.Try(t, dir, options...)
		if err != nil {
			t.Fatal(err)
		}
		theirs := newClient(t, redis.Dial())
		if got := theirs.contents(t); got != want {
			t.Fatalf("redis-server has loaded\n%s\nwant\n%s", got, want)
		}
		if rewrites {
			theirs.say(t, "BGREWRITEAOF")
			theirs.rewritten(t)
		}
		want = write(theirs)
		redis.Kill()
		s = startServer(t, false, dir, options...)
		ours = dialUntil(t, s.Addr())
		if got := ours.contents(t); got != want {
			t.Fatalf("the node has loaded\n%s\nwant\n%s", got, want)
		}
		if got := ours.say(t, "DEBUG", "LOADAOF"); got != "+OK" || ours.contents(t) != want {
			t.Fatalf("DEBUG LOADAOF: %s, and then\n%s\nwant\n%s", got, ours.contents(t), want)
		}
	}
}

// TestKilledNodeHasAllItAcknowledged: a node with appendfsync always is killed repeatedly during writes and rewrites,
// and loses no acknowledged write.
func TestKilledNodeHasAllItAcknowledged(t *testing.T) {
	dir := t.TempDir()
	const clients, rounds = 4, 6
	options := []string{"--appendonly", "yes", "--appendfsync", "always", "--dir", dir, "--save", ""}
	var acknowledged [clients]int
	check := func(c *client) {
		t.Helper()
		for i, want := range acknowledged {
			if got, _ := strconv.Atoi(c.say(t, "GET", fmt.Sprint("counter", i))); got != want && got != want+1 {
				t.Fatalf("counter %d is %d after %d was acknowledged", i, got, want)
			} else {
				acknowledged[i] = got
			}
		}
	}
	for round := range rounds {
		p := startProgram(t, options...)
		admin := dialUntil(t, p.addr)
		check(admin)
		var writers sync.WaitGroup
		var written atomic.Int64
		for i := range clients {
			c := dialUntil(t, p.addr)
			writers.Go(func() {
				for {
					fmt.Fprintf(c.conn, "INCR counter%d\r\n", i)
					reply, err := oracle.ReadReply(c.reader)
					if err != nil {
						return
					}
					acknowledged[i], _ = strconv.Atoi(reply[1:])
					written.Add(1)
				}
			})
		}
		eventually(t, "writes", func() bool { return written.Load() > 50 })
		if round%2 == 1 {
			admin.say(t, "BGREWRITEAOF")
		}
		time.Sleep(time.Duration(round) * 3 * time.Millisecond)
		p.Process.Kill()
		writers.Wait()
		p.Wait()
	}
	redis, err := oracle.Try(t, dir, "--appendonly", "yes")
	if err != nil {
		t.Fatal(err)
	}
	check(newClient(t, redis.Dial()))
}

// TestAppendOnlySwitchedOn: with appendonly yes at run time, earlier data and writes during the first rewrite are kept.
func TestAppendOnlySwitchedOn(t *testing.T) {
	onEveryLoop(t, func(t *testing.T, portable bool) {
		dir := t.TempDir()
		s := startServer(t, portable, dir, "--save", "", "--appendfsync", "always", "--enable-debug-command", "yes")
		c := dial(t, s)
		c.do(t, "+OK", "DEBUG", "POPULATE", "20000", "key", "100")
		c.do(t, "+OK", "CONFIG", "SET", "appendonly", "yes")
		for i := range 200 {
			c.do(t, "+OK", "SET", fmt.Sprint("later", i), "v")
		}
		c.rewritten(t)
		c.do(t, "+OK", "SET", "last", "v")
		s.Kill()
		s = startServer(t, portable, dir, "--save", "", "--appendonly", "yes", "--enable-debug-command", "yes")
		c = dialUntil(t, s.Addr())
		c.do(t, ":20201", "DBSIZE")
		c.do(t, "+OK", "CONFIG", "SET", "appendonly", "no")
		c.do(t, "+OK", "SET", "unwritten", "v")
		c.say(t, "BGREWRITEAOF") // there is a base file nevertheless
		c.rewritten(t)
		c.do(t, ":2", "DEL", "unwritten", "last")
		c.do(t, "+OK", "DEBUG", "LOADAOF")
		c.do(t, ":20202", "DBSIZE")
		s.Kill()
		s = startServer(t, portable, dir, "--save", "", "--appendonly", "yes")
		dialUntil(t, s.Addr()).do(t, ":20202", "DBSIZE")
	})
}

// TestExpiredWhileDown: after a restart, the deletion of keys that have expired meanwhile is the first entry in the
// file.
func TestExpiredWhileDown(t *testing.T) {
	onEveryLoop(t, func(t *testing.T, portable bool) {
		dir := t.TempDir()
		for range 3 {
			s := startServer(t, portable, dir, "--save", "", "--appendonly", "yes")
			c := dialUntil(t, s.Addr())
			c.do(t, "+OK", "SET", "session", "v", "PX", "20")
			c.do(t, "+OK", "SET", "stays", "v")
			s.Kill()
			time.Sleep(30 * time.Millisecond)
		}
		c := dialUntil(t, startServer(t, portable, dir, "--save", "", "--appendonly", "yes").Addr())
		eventually(t, "the key to be gone", func() bool { return c.say(t, "DBSIZE") == ":1" })
	})
}

// TestRewriteWithoutAppendOnly: BGREWRITEAOF with appendonly no writes a file that a later start can load.
func TestRewriteWithoutAppendOnly(t *testing.T) {
	dir := t.TempDir()
	s := startServer(t, false, dir, "--save", "")
	c := dial(t, s)
	c.do(t, "+OK", "SET", "key", "v")
	c.do(t, "+Background append only file rewriting started", "BGREWRITEAOF")
	c.rewritten(t)
	s.Kill()
	dialUntil(t, startServer(t, false, dir, "--save", "", "--appendonly", "yes").Addr()).do(t, ":1", "DBSIZE")
}

// incremental returns the first incremental file of a node in dir.
func incremental(dir string) string {
	return filepath.Join(dir, "appendonlydir", "appendonly.aof.1.incr.aof")
}

// TestDamagedAppendOnlyFile: an incomplete tail is truncated if aof-load-truncated allows it; any other damage is an
// error, and the file stays unchanged.
func TestDamagedAppendOnlyFile(t *testing.T) {
	dir := t.TempDir()
	s := startServer(t, false, dir, "--appendonly", "yes", "--appendfsync", "always", "--save", "")
	c := dial(t, s)
	c.do(t, "+OK", "SET", "first", "v")
	c.do(t, "+OK", "SET", "second", "v")
	s.Kill()
	whole, err := os.ReadFile(incremental(dir))
	if err != nil {
		t.Fatal(err)
	}
	cut := whole[:len(whole)-3]
	second := bytes.LastIndexByte(whole, '*')
	for name, test := range map[string]struct {
		content []byte
		option  string
	}{
		"cut":     {cut, "no"},
		"garbage": {append(bytes.Clone(whole[:second]), "garbage"+string(whole[second:])...), "yes"},
		"other":   {append(bytes.Clone(whole[:second]), "*2\r\n$6\r\nSELECT\r\n$2\r\n99\r\n"...), "yes"},
	} {
		if err := os.WriteFile(incremental(dir), test.content, 0o600); err != nil {
			t.Fatal(err)
		}
		var log bytes.Buffer
		s, err := Start(Options{Config: parse(t, dir, "--appendonly", "yes", "--aof-load-truncated", test.option),
			Log: &log})
		if err == nil {
			err = s.Wait()
		}
		if text := log.String(); err == nil || !strings.Contains(text, filepath.Base(incremental(dir))) ||
			!strings.Contains(text, "offset "+strconv.Itoa(second)) && name != "other" {
			t.Errorf("%s: %v\n%s", name, err, text)
		}
		lines := strings.Split(strings.TrimSpace(log.String()), "\n")
		if last := lines[len(lines)-1]; !strings.Contains(last, "Reading the append-only file") {
			t.Errorf("%s: the last line of the log is not the reason: %s", name, last)
		}
		if now, err := os.ReadFile(incremental(dir)); err != nil || !bytes.Equal(now, test.content) {
			t.Errorf("%s: the file was changed", name)
		}
	}
	if err := os.WriteFile(incremental(dir), cut, 0o600); err != nil {
		t.Fatal(err)
	}
	s = startServer(t, false, dir, "--appendonly", "yes", "--appendfsync", "always")
	c = dialUntil(t, s.Addr())
	c.do(t, ":1", "DBSIZE")
	c.do(t, "+OK", "SET", "third", "v")
	s.Kill()
	if now, err := os.ReadFile(incremental(dir)); err != nil || !bytes.HasPrefix(now, whole[:second]) ||
		!bytes.Contains(now[second:], []byte("third")) {
		t.Fatalf("the file is %q, %v", now, err)
	}
	dialUntil(t, startServer(t, false, dir, "--appendonly", "yes").Addr()).do(t, ":2", "DBSIZE")
}

// TestSingleAppendOnlyFile: the single file of Redis before 7.0 is upgraded, with or without an RDB preamble.
func TestSingleAppendOnlyFile(t *testing.T) {
	redis := oracle.Start(t, "--appendonly", "yes")
	redis.Must("SET old v")
	redis.Must("BGREWRITEAOF")
	newClient(t, redis.Dial()).rewritten(t)
	snapshot, err := os.ReadFile(filepath.Join(redis.Dir, "appendonlydir", "appendonly.aof.2.base.rdb"))
	if err != nil {
		t.Fatal(err)
	}
	commands := resp.AppendCommandStrings(resp.AppendCommandStrings(nil, "SELECT", "0"), "SET", "new", "v")
	for want, content := range map[string][]byte{":1": commands, ":2": append(snapshot, commands...)} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "appendonly.aof"), append(content, "*2\r\n$3\r\nDEL"...),
			0o600); err != nil {
			t.Fatal(err)
		}
		for range 2 {
			s := startServer(t, false, dir, "--appendonly", "yes", "--save", "")
			dialUntil(t, s.Addr()).do(t, want, "DBSIZE")
			s.Kill()
		}
		theirs, err := oracle.Try(t, dir, "--appendonly", "yes")
		if err != nil {
			t.Fatal(err)
		}
		if got := theirs.Must("DBSIZE"); got != want {
			t.Errorf("redis-server finds %s keys in what was made of it, want %s", got, want)
		}
	}
}

// TestFullDiskUnderAppendOnlyFile: writes are rejected while the disk is full; with appendfsync always the node stops
// instead, without acknowledging the write.
func TestFullDiskUnderAppendOnlyFile(t *testing.T) {
	onEveryLoop(t, func(t *testing.T, portable bool) {
		dir := t.TempDir()
		s := startServer(t, portable, dir, "--appendonly", "yes", "--save", "")
		c := dial(t, s)
		c.do(t, "+OK", "SET", "first", "v")
		full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
		if err != nil {
			t.Skip("there is no /dev/full here")
		}
		var good diskFile
		s.between(func() { good, s.driver.appender.file = s.driver.appender.file, full })
		c.do(t, "+OK", "SET", "second", "v") // accepted before the failure is noticed
		eventually(t, "the refusal of writes", func() bool {
			return strings.HasPrefix(c.say(t, "SET", "third", "v"), "-MISCONF Errors writing to the AOF file")
		})
		c.do(t, "v", "GET", "second")
		s.between(func() { s.driver.appender.file = good })
		eventually(t, "writes to be taken again", func() bool { return c.say(t, "SET", "third", "v") == "+OK" })
		c.do(t, "+OK", "CONFIG", "SET", "appendfsync", "always")
		c.do(t, "+OK", "SET", "fourth", "v")
		s.between(func() { s.driver.appender.file = full })
		fmt.Fprint(c.conn, "SET fifth v\r\n")
		if reply, err := c.reader.ReadString('\n'); err == nil {
			t.Fatalf("a write that is not on the disk was answered: %s", reply)
		}
		if err := s.Wait(); err == nil || !errors.Is(err, s.err) || !strings.Contains(err.Error(), "append-only file") {
			t.Fatalf("the node ended with %v", err)
		}
		dialUntil(t, startServer(t, portable, dir, "--appendonly", "yes").Addr()).do(t, ":4", "DBSIZE")
	})
}

// TestAppendOnlyFileOfReplica: the file has the primary's snapshot and the stream after it.
func TestAppendOnlyFileOfReplica(t *testing.T) {
	dir := t.TempDir()
	options := []string{"--cluster-enabled", "yes", "--cluster-startup-delay", "0", "--save", ""}
	primary := startServer(t, false, t.TempDir(), options...)
	replica := startServer(t, false, dir, append(options, "--appendonly", "yes", "--appendfsync", "always")...)
	p, r := dial(t, primary), dial(t, replica)
	p.do(t, "+OK", "CLUSTER", "ADDSLOTSRANGE", "0", "16383")
	eventually(t, "writes to be taken", func() bool { return p.say(t, "SET", "before", "v") == "+OK" })
	id := p.say(t, "CLUSTER", "MYID")
	r.say(t, "CLUSTER", "MEET", "127.0.0.1", strconv.Itoa(int(primary.config.Int("port"))),
		strconv.Itoa(primary.BusPort()))
	eventually(t, "the nodes to meet", func() bool { return r.say(t, "CLUSTER", "REPLICATE", id) == "+OK" })
	eventually(t, "the first synchronization",
		func() bool { return strings.Contains(r.say(t, "INFO", "replication"), "master_link_status:up") })
	for _, request := range [][]string{{"SET", "after", "v"}, {"MULTI"}, {"INCR", "{n}1"}, {"INCR", "{n}2"}, {"EXEC"}} {
		p.say(t, request...)
	}
	eventually(t, "the stream", func() bool { return r.say(t, "DBSIZE") == ":4" })
	r.rewritten(t)
	replica.Kill()
	redis, err := oracle.Try(t, dir, "--appendonly", "yes")
	if err != nil {
		t.Fatal(err)
	}
	if got := redis.Must("DBSIZE"); got != ":4" {
		t.Errorf("redis-server finds %s keys in the replica's file, want :4", got)
	}
}
