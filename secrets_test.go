package main

import (
	"bytes"
	"context"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/target/process"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/internal/needs"
)

// TestNothingShowsThePassword has every command that connects look at a cluster with a password, and searches all that
// it prints and writes.
func TestNothingShowsThePassword(t *testing.T) {
	needs.Program(t, "redis-server")
	const password = "hunter2:&sesame"
	server, err := process.New("redis-server", "redis-server")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(access.With(t.Context(), access.Access{Password: password}), time.Minute)
	defer cancel()
	c, err := server.Start(ctx, target.Topology{Nodes: 1, Options: map[string]string{"requirepass": password}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	addr := c.Nodes()[0].Addr()
	if reply, err := target.Ask(ctx, addr, "CLUSTER", "ADDSLOTSRANGE", "0", strconv.Itoa(wire.Slots-1)); err != nil ||
		reply.IsError() {
		t.Fatalf("%s, %v", reply, err)
	}
	for {
		if reply, err := target.Ask(ctx, addr, "CLUSTER", "INFO"); err != nil {
			t.Fatal(err)
		} else if strings.Contains(reply.Text, "cluster_state:ok") {
			break
		}
		time.Sleep(50 * time.Millisecond)
	}

	nobody, err := net.Listen("tcp", "127.0.0.1:0") // hangs up on everybody
	if err != nil {
		t.Fatal(err)
	}
	defer nobody.Close()
	go func() {
		for conn, err := nobody.Accept(); err == nil; conn, err = nobody.Accept() {
			conn.Close()
		}
	}()
	mute := nobody.Addr().String()

	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	url := "redis://:hunter2%3A&sesame@" + addr
	report := []string{"--report", at("run")}
	for _, args := range [][]string{
		{"run", "--target", "addr:" + url, "--own-keys", "--id", "basics", "--id", "multikey", "--out", at("run"),
			"--ndjson", at("messages")},
		append([]string{"explain", "last", "--whole"}, report...),
		append([]string{"explain", "basics/get/1"}, report...),
		{"run", "--target", "addr:" + addr, "--pass", password, "--id", "basics", "--out", at("flag")},
		{"repro", "basics/get/1", "--target", "addr:" + url, "--own-keys", "--out", at("repro"), "--zip",
			at("repro.zip")},
		{"ladder", "--target", "addr:" + addr, "--pass=" + password, "--up-to", "30"},
		{"check", url, "--html", at("check.html")},
		{"check", addr, "--pass", password, "--json"},
		{"check", strings.Replace(url, "hunter2", "hunter22", 1)}, // a wrong password is nobody's business either
		{"bench", "--target", "addr:redis://:hunter2@" + mute, "--destructive", "--part", "serving", "--duration", "2s",
			"--sweep=false", "--out", at("none")},
		{"run", "--target", "addr:redis://:hunter2@" + mute, "--id", "basics/get", "--out", at("none")},
		{"bench", "--target", "addr:" + url, "--destructive", "--part", "serving", "--workload", "get", "--pipeline",
			"1", "--duration", "2s", "--sweep=false", "--keys", "100", "--out", at("bench")},
	} {
		printed, code := printedBy(t, args)
		if len(printed) == 0 {
			t.Errorf("clusterspec %q printed nothing, and ended with %d", args, code)
		}
		if strings.Contains(printed, "hunter2") {
			t.Errorf("clusterspec %q printed the password:\n%s", args, printed)
		}
	}
	files := 0
	err = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		files++
		text, err := os.ReadFile(path)
		if bytes.Contains(text, []byte("hunter2")) {
			t.Errorf("the password is in %s", path)
		}
		return err
	})
	for _, name := range []string{"run/report.json", "flag/index.html", "repro/wire.log", "check.html",
		"bench/bench.json"} {
		if _, missing := os.Stat(at(name)); missing != nil {
			t.Error(missing)
		}
	}
	if err != nil || files == 0 {
		t.Errorf("%d files, %v", files, err)
	}
}

// printedBy runs a command line as from a shell, and returns what it printed, errors included.
func printedBy(t *testing.T, args []string) (printed string, code int) {
	t.Helper()
	file, err := os.Create(filepath.Join(t.TempDir(), "printed"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	line, stdout, stderr := os.Args, os.Stdout, os.Stderr
	defer func() { os.Args, os.Stdout, os.Stderr = line, stdout, stderr }()
	os.Args, os.Stdout, os.Stderr = append([]string{"clusterspec"}, args...), file, file
	code = run(args)
	text, err := os.ReadFile(file.Name())
	if err != nil {
		t.Fatal(err)
	}
	return string(text), code
}
