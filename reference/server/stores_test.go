package server

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/oracle"
)

// testdata/stores has files written by our releases and by redis-server 7.0.15, as they were after a kill: nodes.conf,
// dump.rdb and appendonlydir, and the digests of the keys according to redis-server. Those of b9717208 have the newer
// data types, and its own digests.

// storeDigests returns the current digests of the keys in a store's file.
func storeDigests(t *testing.T, file []byte, ask func(words ...string) string) string {
	t.Helper()
	var all strings.Builder
	for line := range strings.Lines(string(file)) {
		words := strings.Split(line, " ")
		key := words[0]
		digest := strings.TrimLeft(ask("DEBUG", "DIGEST-VALUE", key), "+")
		fmt.Fprintf(&all, "%s %s %s\n", key, digest, strings.TrimPrefix(ask("PEXPIRETIME", key), ":"))
	}
	return all.String()
}

// copyStore copies a store to a folder that the test may change.
func copyStore(t *testing.T, name string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Join("testdata", "stores", name))); err != nil {
		t.Fatal(err)
	}
	return dir
}

// TestOldStoresOpen: a node loads all keys, its id and its slots from files of earlier releases.
func TestOldStoresOpen(t *testing.T) {
	for name, id := range map[string]string{"7390aa1": "3e4333489d84b52c5d2e1288d7724ce814c48669",
		"b9717208":     "a5db4915f12c30c49788d983ec2efe926b146d66",
		"redis-7.0.15": "a58e063bf64e1a957164a43a1b777de0117f7d2c"} {
		for _, appendOnly := range []string{"yes", "no"} {
			dir := copyStore(t, name)
			want, err := os.ReadFile(filepath.Join(dir, "appendonly-"+appendOnly+".digests"))
			if err != nil {
				t.Fatal(err)
			}
			for life := range 2 { // the second start loads what the first has written
				s := startServer(t, false, dir, "--cluster-enabled", "yes", "--appendonly", appendOnly, "--save",
					"3600 1", "--enable-debug-command", "yes")
				c := dialUntil(t, s.Addr())
				eventually(t, "the slots to be served",
					func() bool { return strings.Contains(c.say(t, "CLUSTER", "INFO"), "cluster_state:ok") })
				if got := storeDigests(t, want,
					func(words ...string) string { return c.say(t, words...) }); got != string(want) {
					t.Errorf("%s, appendonly %s, life %d: the keys are\n%s\nand were\n%s", name, appendOnly, life+1,
						got, want)
				}
				if got := c.say(t, "CLUSTER", "MYID"); got != id {
					t.Errorf("%s: the node was %s, and is %s", name, id, got)
				}
				c.do(t, ":7", "FCALL", "seven", "0")
				if name == "b9717208" { // what digests leave out
					c.do(t, `{"n":1}`, "VGETATTR", "vectors1", "x")
					c.do(t, ":2", "VDIM", "plain1")
					c.do(t, "far", "ARGET", "array1", "100000")
					c.do(t, ":4102444800000", "EVAL", "return redis.call(unpack(ARGV))[1]", "0", "HPEXPIRETIME",
						"fields1", "FIELDS", "1", "b")
				}
				if err := s.Stop(context.Background()); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
}

// TestDamagedStores opens damaged files with redis-server and a node: either both start with the same keys, or none
// does.
func TestDamagedStores(t *testing.T) {
	const incr, manifest, base = "appendonlydir/appendonly.aof.2.incr.aof", "appendonlydir/appendonly.aof.manifest",
		"appendonlydir/appendonly.aof.2.base.rdb"
	edit := func(name string, change func([]byte) []byte) func(dir string) error {
		return func(dir string) error {
			path := filepath.Join(dir, name)
			content, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			return os.WriteFile(path, change(content), 0o600)
		}
	}
	add := func(name, text string) func(dir string) error {
		return edit(name, func(old []byte) []byte { return append(old, text...) })
	}
	remove := func(name string) func(dir string) error {
		return func(dir string) error { return os.Remove(filepath.Join(dir, name)) }
	}
	for name, damage := range map[string]func(dir string) error{
		"nothing":          func(string) error { return nil },
		"cut in a command": edit(incr, func(old []byte) []byte { return old[:len(old)-3] }),
		"cut in a transaction": edit(incr,
			func(old []byte) []byte { return old[:bytes.Index(old, []byte("EXEC"))-8] }),
		"cut in a time":             add(incr, "#TS:17"),
		"a time at the end":         add(incr, "#TS:1797777600\r\n"),
		"zeros at the end":          add(incr, strings.Repeat("\x00", 100)),
		"something else at the end": add(incr, "hello\r\n"),
		"an unknown command":        add(incr, "*2\r\n$7\r\nUNKNOWN\r\n$1\r\nx\r\n"),
		"another type":              add(incr, "*3\r\n$5\r\nLPUSH\r\n$4\r\nlong\r\n$1\r\nx\r\n"),
		"an empty file at the end":  edit(incr, func([]byte) []byte { return nil }),
		"no file at the end":        remove(incr),
		"no base":                   remove(base),
		"an empty base":             edit(base, func([]byte) []byte { return nil }),
		"a damaged base":            edit(base, func(old []byte) []byte { old[len(old)/2] ^= 1; return old }),
		"a cut base":                edit(base, func(old []byte) []byte { return old[:len(old)/2] }),
		"no manifest":               remove(manifest),
		"an empty manifest":         edit(manifest, func([]byte) []byte { return nil }),
		"a missing file of history": add(manifest, "file appendonly.aof.1.incr.aof seq 1 type h\n"),
		"a missing file more":       add(manifest, "file appendonly.aof.3.incr.aof seq 3 type i\n"),
		"a blank line":              add(manifest, "\n"),
		"a comment":                 add(manifest, "# a comment\n"),
		"no base in the manifest": edit(manifest,
			func(old []byte) []byte { return old[bytes.IndexByte(old, '\n')+1:] }),
		"the manifest of Windows": edit(manifest,
			func(old []byte) []byte { return bytes.ReplaceAll(old, []byte("\n"), []byte("\r\n")) }),
	} {
		for _, truncated := range []string{"yes", "no"} {
			t.Run(name+", "+truncated, func(t *testing.T) {
				t.Parallel()
				options := []string{"--appendonly", "yes", "--save", "", "--aof-load-truncated", truncated,
					"--enable-debug-command", "yes"}
				theirDir, ourDir := copyStore(t, "redis-7.0.15"), copyStore(t, "redis-7.0.15")
				want, err := os.ReadFile(filepath.Join(ourDir, "appendonly-yes.digests"))
				if err == nil {
					err = damage(theirDir)
				}
				if err == nil {
					err = damage(ourDir)
				}
				if err != nil {
					t.Fatal(err)
				}
				theirs, ours := "does not start", "does not start"
				redis, redisErr := oracle.Try(t, theirDir, options...)
				if redisErr == nil {
					c := newClient(t, redis.Dial())
					theirs = storeDigests(t, want, func(words ...string) string { return c.say(t, words...) })
				}
				s, err := Start(Options{Config: parse(t, ourDir, options...), Log: testLog{t}})
				if err == nil {
					t.Cleanup(s.Kill)
					ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
					defer cancel()
					err = s.Ready(ctx)
				}
				if err == nil {
					c := dialUntil(t, s.Addr())
					ours = storeDigests(t, want, func(words ...string) string { return c.say(t, words...) })
				}
				if ours != theirs {
					t.Errorf("the node has\n%s(%v)\nand redis-server\n%s(%.200v)", ours, err, theirs, redisErr)
				}
			})
		}
	}
}
