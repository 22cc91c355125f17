package server

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// startLarge starts a node with keys of every kind, a function, and so much data that its files are mapped.
func startLarge(t *testing.T, dir string, options ...string) (*Server, *client) {
	t.Helper()
	s, c := startAlone(t, dir, options...)
	for _, request := range append(everyKind(), []string{"XADD", "stream", "1-1", "field", "value"},
		[]string{"FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function{function_name='f', " +
			"callback=function() return 'kept' end, flags={'no-writes'}}"}) {
		if reply := c.ask(t, request...); reply != "" && reply[0] == '-' {
			t.Fatalf("%.40q: %s", request, reply)
		}
	}
	writeAll(t, c, "first")
	return s, c
}

func startAlone(t *testing.T, dir string, options ...string) (*Server, *client) {
	t.Helper()
	s := startServer(t, false, dir, append([]string{"--cluster-enabled", "no", "--enable-debug-command", "yes",
		"--rdbcompression", "no"}, options...)...)
	return s, dialUntil(t, s.Addr())
}

// writeAll writes 4 MB to keys in thousands of slots.
func writeAll(t *testing.T, c *client, word string) {
	t.Helper()
	const keys = 4000
	var requests bytes.Buffer
	for i := range keys {
		fmt.Fprintf(&requests, "APPEND key%d %s\r\n", i, strings.Repeat(word, 1000/len(word)))
	}
	go c.conn.Write(requests.Bytes())
	for range keys {
		if got := c.reply(t); got[0] != ':' {
			t.Fatalf("APPEND gave %s", got)
		}
	}
}

// content reads everything that startLarge wrote. It would fault if anything still pointed into a mapping.
func content(t *testing.T, c *client) string {
	return c.ask(t, "DEBUG", "DIGEST") + c.ask(t, "FCALL_RO", "f", "0") + c.ask(t, "FUNCTION", "DUMP")
}

func checkNothingIsKept(t *testing.T, s *Server) {
	t.Helper()
	answers(t, "0 files, 0 spools", func() (kept string) {
		s.between(func() { kept = fmt.Sprintf("%d files, %d spools", len(s.pager.files), len(s.pager.spools)) })
		return kept
	})
}

func TestLargeFilesLoad(t *testing.T) {
	for name, options := range map[string][]string{
		"snapshot": {"--save", "900 1"}, "commands": {"--appendonly", "yes"},
		"base and commands": {"--appendonly", "yes", "--auto-aof-rewrite-percentage", "0"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			s, c := startLarge(t, dir, options...)
			if name == "base and commands" {
				c.ask(t, "BGREWRITEAOF")
				answers(t, "aof_rewrite_in_progress:0", func() string { return c.ask(t, "INFO", "persistence") })
				writeAll(t, c, "second")
			}
			want := content(t, c)
			if err := s.Stop(t.Context()); err != nil {
				t.Fatal(err)
			}
			s, c = startAlone(t, dir, options...)
			checkNothingIsKept(t, s)
			if got := content(t, c); got != want {
				t.Errorf("loaded %.60q, want %.60q", got, want)
			}
		})
	}
}

// Writes to all slots make the primary write its whole snapshot early, which then waits in a spool.
func TestFullSyncUnderWrites(t *testing.T) {
	for _, diskless := range []string{"yes", "no"} {
		t.Run("repl-diskless-sync "+diskless, func(t *testing.T) {
			primary, c := startLarge(t, t.TempDir(), "--repl-diskless-sync", diskless, "--save", "",
				"--rdb-key-save-delay", "200", "--repl-diskless-sync-delay", "60",
				"--repl-diskless-sync-max-replicas", "2")
			var replicas []*Server
			for range 2 {
				replica, _ := startAlone(t, t.TempDir(), "--replicaof", strings.Replace(primary.Addr(), ":", " ", 1))
				replicas = append(replicas, replica)
			}
			answers(t, "sync_full:2", func() string { return c.ask(t, "INFO", "stats") })
			writeAll(t, c, "second")
			want := content(t, c)
			for _, replica := range replicas {
				r := dial(t, replica)
				answers(t, "master_link_status:up", func() string { return r.ask(t, "INFO", "replication") })
				answers(t, want, func() string { return content(t, r) })
				checkNothingIsKept(t, replica)
			}
			checkNothingIsKept(t, primary)
			if syncs := field(c.ask(t, "INFO", "stats"), "sync_full"); syncs != "2" {
				t.Errorf("%s full syncs for two replicas", syncs)
			}
		})
	}
}

func TestSpool(t *testing.T) {
	data := make([]byte, 3*largeBytes)
	rand.NewChaCha8([32]byte{}).Read(data)
	for _, c := range []struct {
		name    string
		halfway func(dir string, s *spool)
		onDisk  bool
	}{
		{"a good disk", func(string, *spool) {}, runtime.GOOS != "windows"},
		{"a disk that takes no more", func(dir string, s *spool) {
			path := filepath.Join(t.TempDir(), "full")
			os.WriteFile(path, data[:s.size], 0o600)
			s.file.Close()
			s.file, _ = os.Open(path) // read-only
		}, false},
		{"no folder", func(dir string, s *spool) {
			s.Reset()
			os.RemoveAll(dir)
			s.Append(data[:len(data)/2])
		}, false},
	} {
		dir := t.TempDir()
		p := &pager{options: parse(t, dir)}
		s := p.NewSpool().(*spool)
		for at := 0; at < len(data); at += 1 << 16 {
			if at == len(data)/2 {
				c.halfway(dir, s)
			}
			s.Append(data[at : at+1<<16])
		}
		whole, err := s.Bytes()
		p.PageOut(whole)
		p.PageOut(data) // not a mapping, so it has to stay as it is
		read, _ := io.ReadAll(io.NewSectionReader(s, 0, int64(s.Len())))
		if err != nil || !bytes.Equal(whole, data) || !bytes.Equal(read, data) || bytes.Count(data, []byte{0}) > 1<<15 {
			t.Errorf("%s: %d bytes, %d read, of %d, or they differ: %v", c.name, len(whole), len(read), len(data), err)
		}
		if names, _ := os.ReadDir(dir); len(names) > 0 || (s.file != nil) != c.onDisk {
			t.Errorf("%s: on disk: %v, with the names %v", c.name, s.file != nil, names)
		}
		p.close()
		if s.Len() > 0 && c.onDisk || len(p.spools) > 0 {
			t.Errorf("%s: %d bytes are left", c.name, s.Len())
		}
	}
}
