package clients

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/needs"
)

const ruby, python = "redis-rb", "redis-py"

// standIn puts files before the installed library, and returns the library of that name.
func standIn(t *testing.T, name string, files map[string]string) Library {
	t.Helper()
	needs.Program(t, map[string]string{ruby: "ruby", python: "python3"}[name])
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644))
		if err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("RUBYLIB", dir)
	t.Setenv("PYTHONPATH", dir)
	return OfDriver(name, name)
}

// TestLibrariesThatCannotStart expects that they count as missing, with the message of the exception as the reason.
func TestLibrariesThatCannotStart(t *testing.T) {
	const redis4 = "class Redis\nVERSION = '4.8.0'\nclass BaseError < StandardError; end\n" +
		"class ConnectionError < BaseError; end\n"
	for what, c := range map[string]struct {
		library string
		files   map[string]string
		want    string
	}{
		"a syntax error": {python, map[string]string{"redis/__init__.py": "def ("}, "install python3-redis"},
		"no cluster client": {python, map[string]string{"redis/__init__.py": ""},
			"No module named 'redis.cluster'"},
		"an exception in the constructor": {ruby,
			map[string]string{"redis.rb": redis4 + "def initialize(**) = raise('use another gem')\nend"},
			"use another gem"},
		"an error instead of the first request": {ruby,
			map[string]string{"redis.rb": redis4 + "def initialize(**) = nil\n" +
				"def get(_) = raise(BaseError, 'no such option')\nend"},
			"no such option"},
	} {
		t.Run(what, func(t *testing.T) {
			l := standIn(t, c.library, c.files)
			if got := l.Missing(); !strings.Contains(got, c.want) {
				t.Errorf("missing: %q", got)
			}
			if _, err := l.Open(t.Context(), "127.0.0.1", "1", FromPrimaries); !isUnavailable(err) {
				t.Errorf("opening it: %v", err)
			}
		})
	}
}

func isUnavailable(err error) bool {
	_, is := errors.AsType[*target.Unavailable](err)
	return is
}

// TestSettingThatALibraryLacks has a redis-rb 5 that works, but not with replicas.
func TestSettingThatALibraryLacks(t *testing.T) {
	l := standIn(t, ruby, map[string]string{
		"redis.rb": "class Redis\nVERSION = '5.3.0'\nend",
		"redis-clustering.rb": `require 'socket'
class Redis::Cluster
  def initialize(nodes:, replica: false)
    raise ArgumentError, 'no reads from replicas' if replica
    TCPSocket.new(*nodes[0].values).tap { |node| node.puts('PING') }.read
  end
end`})
	if missing := l.Missing(); missing != "" {
		t.Fatal(missing)
	}
	_, err := l.Open(t.Context(), "127.0.0.1", "1", FromReplicas)
	if !isUnavailable(err) || !strings.Contains(err.Error(), "no reads from replicas") {
		t.Errorf("opening it: %v", err)
	}
}

// TestRefusedLibraries expects that an installed library starts, and reports a node that refuses it as an error of the
// request.
func TestRefusedLibraries(t *testing.T) {
	node, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close()
	go func() {
		for conn, err := node.Accept(); err == nil; conn, err = node.Accept() {
			_, _ = conn.Read(make([]byte, 4096))
			_, _ = io.WriteString(conn, "-ERR go away\r\n")
			conn.Close()
		}
	}()
	host, port, _ := net.SplitHostPort(node.Addr().String())
	for _, name := range []string{"redis-py", "redis-rb", "phpredis", "node-redis"} {
		t.Run(name, func(t *testing.T) {
			l, err := Find(name)
			if err != nil {
				t.Fatal(err)
			}
			if missing := l.Missing(); missing != "" {
				needs.Package(name).Tried(t, errors.New(missing))
			}
			ctx, cancel := context.WithTimeout(t.Context(), probeLimit)
			defer cancel()
			c, err := l.Open(ctx, host, port, FromPrimaries)
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			if got, err := c.Do(ctx, "get", "key"); err == nil || isUnavailable(err) {
				t.Errorf("%q, %v", got, err)
			}
		})
	}
}

func TestWithoutBacktrace(t *testing.T) {
	for output, want := range map[string]string{
		"Traceback (most recent call last):\n  File \"a\", line 1\n    f()\nTypeError: no\n": "TypeError: no",
		"a.rb:4: no (Error)\n\tfrom -e:70:in `<main>'\n":                                     "a.rb:4: no (Error)",
		"PHP Fatal error: no\nStack trace:\n#0 {main}\n  thrown in a\n":                      "PHP Fatal error: no",
		"a.js:1\n  f();\n  ^\n\nTypeError: no\n    at a.js:1 {\n  code: 1\n}\n\nNode.js v18": "a.js:1 TypeError: no",
		strings.Repeat("x", 1000): strings.Repeat("x", 300) + " … " + strings.Repeat("x", 300),
	} {
		if got := withoutBacktrace(output); got != want {
			t.Errorf("%q: %q, want %q", output, got, want)
		}
	}
}
