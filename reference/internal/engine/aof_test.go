package engine

import (
	"errors"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/aof"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// newRecorder returns an Engine with an empty append-only file.
func newRecorder(t *testing.T, options map[string]string) *bench {
	t.Helper()
	all := map[string]string{"appendonly": "yes"}
	for name, value := range options {
		all[name] = value
	}
	b := newBench(t, testSetup{options: all})
	m := new(aof.Manifest)
	m, _ = m.Rewritten(m.NextBase("a"), m.NextIncr("a"))
	b.ContinueFile(m, []int64{0, 0}, false)
	if step := b.AppendStep(); step == nil || step.Switch == nil || step.Switch.Open != "a.1.incr.aof" ||
		step.Switch.Fresh {
		t.Fatalf("the first step is %+v", step)
	}
	b.FilesSwitched(nil)
	b.Appended(0, nil)
	b.Flushed(nil)
	b.Now.Mono += flushPeriod
	return b
}

// recorded carries out the steps of a turn and returns the written commands, one per line.
func (b *bench) recorded() string {
	b.t.Helper()
	step := b.AppendStep()
	if step == nil {
		return ""
	}
	r := aof.NewReader(append([]byte(nil), step.Data...), 0)
	var lines []string
	for {
		unit, err := r.Next()
		if err != nil {
			b.t.Fatal(err)
		}
		if unit == nil {
			break
		}
		var commands []string
		for _, command := range unit {
			var line []string
			for _, word := range command {
				line = append(line, string(word))
			}
			commands = append(commands, strings.Join(line, " "))
		}
		lines = append(lines, strings.Join(commands, "; "))
	}
	if err := b.Appended(len(step.Data), nil); err != nil {
		b.t.Fatal(err)
	}
	if step.Flush {
		b.Flushed(nil)
	}
	return strings.Join(lines, "\n")
}

// TestRecordedWithoutReplicas: the file gets all changes, as replicas would, and nothing else.
func TestRecordedWithoutReplicas(t *testing.T) {
	b := newRecorder(t, nil)
	s := b.client()
	b.do(s, "SET", "k", "v", "PX", "1000")
	b.do(s, "GET", "k")
	b.do(s, "INCR", "k")
	for _, request := range []string{"MULTI", "INCR {a}1", "GET {a}1", "INCR {a}2", "EXEC", "WAIT 0 0",
		"SCRIPT LOAD x=1"} {
		b.do(s, strings.Fields(request)...)
	}
	at := b.do(s, "PEXPIRETIME", "k")
	want := "SELECT 0\nSET k v PXAT " + strings.Trim(at, ":\r\n") + "\nINCR {a}1; INCR {a}2"
	if got := b.recorded(); got != want {
		t.Errorf("recorded:\n%s\nwant\n%s", got, want)
	}
	if step := b.AppendStep(); step != nil && len(step.Data) > 0 {
		t.Errorf("written twice: %q", step.Data)
	}
	b.do(b.client(), "PSYNC", "?", "-1")
	b.PingReplicas()
	b.do(s, "DEL", "k")
	b.do(s, "WAIT", "1", "10")
	if got := b.recorded(); got != "DEL k" {
		t.Errorf("recorded with a replica: %s", got)
	}
	b.RecordFrom(0, resp.AppendCommandStrings(nil, "SET", "from", "our primary"))
	if got := b.recorded(); got != "SET from our primary" {
		t.Errorf("recorded of a stream: %s", got)
	}
}

// TestWhenTheFileIsSynced: before each reply, every second in the background, or never.
func TestWhenTheFileIsSynced(t *testing.T) {
	b := newRecorder(t, map[string]string{"appendfsync": "always"})
	s := b.client()
	b.do(s, "SET", "k", "v")
	if step := b.AppendStep(); !step.Sync {
		t.Errorf("always: %+v", step)
	}
	if err := b.Appended(0, errors.New("the disk is full")); err == nil {
		t.Error("a node goes on that acknowledges what is not on the disk")
	}

	b = newRecorder(t, nil)
	s = b.client()
	b.do(s, "SET", "k", "v")
	b.AppendStep()
	b.NotFlushed() // nodes.conf could not be saved before it
	b.Now.Mono += flushPeriod
	first := b.AppendStep()
	if !first.Flush || first.Sync {
		t.Fatalf("everysec: %+v", first)
	}
	b.Appended(len(first.Data), nil)
	b.do(s, "SET", "k", "w")
	if step := b.AppendStep(); string(step.Data) == "" || step.Flush {
		t.Errorf("what comes during a flush must be in the file all the same, or a kill takes it: %+v", step)
	}
	b.Appended(len(b.file.buf), nil)
	b.Flushed(nil)
	b.Now.Mono += flushPeriod
	if step := b.AppendStep(); step == nil || !step.Flush {
		t.Errorf("what came during a flush is not flushed: %+v", step)
	}
	b.Appended(0, nil)
	b.Flushed(nil)
	if at := b.fileDeadline(); at != Never {
		t.Errorf("there is nothing to do, and the node wakes up in %d ms", at-b.Now.Mono)
	}

	b = newRecorder(t, map[string]string{"appendfsync": "no"})
	b.do(b.client(), "SET", "k", "v")
	if step := b.AppendStep(); step.Flush || step.Sync {
		t.Errorf("no: %+v", step)
	}
	b.Appended(0, nil)
	b.end()
	if step := b.AppendStep(); !step.Sync {
		t.Error("a node ends without having flushed its file")
	}
}

// TestRewriteOrder checks the order in which files are created, listed in the manifest and deleted.
func TestRewriteOrder(t *testing.T) {
	b := newRecorder(t, nil)
	s := b.client()
	b.do(s, "SET", "k", "before")
	b.want(s, "+Background append only file rewriting started\r\n", "BGREWRITEAOF")
	b.want(s, "-"+errRewriting+"\r\n", "BGREWRITEAOF")
	b.do(s, "SET", "k", "in the same turn")
	step := b.AppendStep()
	if want := "file a.1.base.rdb seq 1 type b\nfile a.1.incr.aof seq 1 type i\nfile appendonly.aof.2.incr.aof seq 2 " +
		"type i\n"; step.Switch == nil || string(step.Switch.Manifest) != want ||
		!strings.Contains(string(step.Data), "same turn") {
		t.Fatalf("a rewrite begins with %+v", step)
	}
	b.Appended(len(step.Data), nil)
	b.FilesSwitched(nil)
	b.do(s, "SET", "k", "after")
	b.want(s, "-"+errOtherRewrite+"\r\n", "BGSAVE")
	if d := b.written(func() {}); d.keys["k"] != "in the same turn" || d.aux["aof-base"] != "1" {
		t.Fatalf("the base has %v", d)
	}
	step = b.AppendStep()
	if want := "file appendonly.aof.2.base.rdb seq 2 type b\nfile a.1.base.rdb seq 1 type h\nfile a.1.incr.aof seq 1 " +
		"type h\nfile appendonly.aof.2.incr.aof seq 2 type i\n"; step.Switch == nil ||
		string(step.Switch.Manifest) != want ||
		strings.Join(step.Switch.Remove, " ") != "a.1.base.rdb a.1.incr.aof" {
		t.Fatalf("a rewrite ends with %+v", step)
	}
	b.Appended(len(step.Data), nil)
	b.FilesSwitched(nil)
	step = b.AppendStep()
	want := "file appendonly.aof.2.base.rdb seq 2 type b\nfile appendonly.aof.2.incr.aof seq 2 type i\n"
	if step == nil || step.Switch == nil || string(step.Switch.Manifest) != want {
		t.Fatalf("files that are gone are still named: %+v", step)
	}
	b.Appended(len(step.Data), nil)
	b.FilesSwitched(nil)
	if info := b.do(s, "INFO", "persistence"); !strings.Contains(info, "aof_rewrites:1\r\n") ||
		!strings.Contains(info, "aof_last_bgrewrite_status:ok\r\n") {
		t.Error(info)
	}
}

// TestRewriteThatFails: the old files stay valid, and if there are none, the rewrite starts again.
func TestRewriteThatFails(t *testing.T) {
	b := newRecorder(t, nil)
	s := b.client()
	b.do(s, "BGREWRITEAOF")
	b.Appended(len(b.AppendStep().Data), nil)
	b.FilesSwitched(errors.New("no room for another file"))
	b.do(s, "SET", "k", "v")
	if b.saver.run != nil || !strings.Contains(b.do(s, "INFO"), "aof_last_bgrewrite_status:err\r\n") {
		t.Fatal("a snapshot is saved although the file for what comes after it could not be opened")
	}
	if got := b.recorded(); got != "SELECT 0\nSET k v" {
		t.Errorf("after a rewrite that has not begun: %q", got)
	}
	b.RestartFile()
	b.Appended(len(b.AppendStep().Data), nil)
	b.FilesSwitched(errors.New("no room for another file"))
	if at := b.fileDeadline(); at != b.Now.Mono+saveRetry {
		t.Errorf("the next attempt to get a first base is %d ms from now", at-b.Now.Mono)
	}
}

// TestShutdownBeforeTheFirstBase: as long as the append-only file cannot be loaded, SHUTDOWN fails, and a shutdown by
// signal waits.
func TestShutdownBeforeTheFirstBase(t *testing.T) {
	b := newBench(t, testSetup{})
	s := b.client()
	b.want(s, "+OK\r\n", "CONFIG", "SET", "appendonly", "yes")
	b.want(s, "-"+errShutdown+"\r\n", "SHUTDOWN")
	b.Shutdown(ShutdownHow{})
	if b.host.down || !b.Ending() {
		t.Errorf("after a signal: it has ended: %v, is ending: %v", b.host.down, b.Ending())
	}
	b.do(s, "SHUTDOWN", "FORCE")
	if !b.host.down {
		t.Error("FORCE does not end it")
	}
}

// TestLongScriptInFile: a long script in the append-only file runs in parts, while clients get LOADING.
func TestLongScriptInFile(t *testing.T) {
	b := newBench(t, testSetup{options: map[string]string{"busy-reply-threshold": "1"}})
	eval := words("EVAL", "redis.call('SET', KEYS[1], 'v') for i = 1, 1e7 do end", "1", "k")
	b.BeginLoading(1)
	if err := b.ReplayInParts(eval); err != nil || !b.RunsScript() {
		t.Fatalf("error %v, or the script has ended", err)
	}
	b.want(b.client(), "-"+errLoading+"\r\n", "GET", "k")
	b.runUntil(10_000)
	if err := b.Replayed(eval); err != nil || b.RunsScript() {
		t.Fatalf("error %v, or the script has not ended", err)
	}
	b.EndLoading(1, 0)
	b.want(b.client(), "$1\r\nv\r\n", "GET", "k")
}

// TestNotSwitchedWhileLoading: as in Redis, some options cannot be changed while files are loaded.
func TestNotSwitchedWhileLoading(t *testing.T) {
	b := newBench(t, testSetup{})
	b.BeginLoading(100)
	for _, option := range []string{"appendonly yes", "dir /tmp", "repl-diskless-load disabled",
		"maxmemory 0 appendonly yes"} {
		b.want(b.client(), "-"+errLoading+"\r\n", append([]string{"CONFIG", "SET"}, strings.Fields(option)...)...)
	}
	b.want(b.client(), "+OK\r\n", "CONFIG", "SET", "loglevel", "debug")
	b.EndLoading(1, 0)
	b.want(b.client(), "+OK\r\n", "CONFIG", "SET", "appendonly", "yes")
}

// TestMessagesAreNotRecorded: without a cluster, PUBLISH reaches replicas, but not the file.
func TestMessagesAreNotRecorded(t *testing.T) {
	b := newRecorder(t, nil)
	s := b.client()
	b.do(s, "PUBLISH", "news", "hello")
	b.do(s, "SET", "a", "b")
	if got, want := strings.TrimSpace(b.recorded()), "SELECT 0\nSET a b"; got != want {
		t.Errorf("the file has %q, want %q", got, want)
	}
}
