// Package oracle runs redis-server for tests that compare the reference with it.
package oracle

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reference/ports"
)

// patience is the timeout for starting and for replies.
const patience = 2 * time.Minute

var realRedis = needs.Thing{Name: "Redis 7.0 or later", Remedy: "put its redis-server first on PATH"}

var installedIsRedis = sync.OnceValue(func() error {
	out, err := exec.Command("redis-server", "--version").Output()
	if err != nil {
		return nil // starting it fails too, with a better message
	}
	return checkVersion(string(out))
})

// checkVersion returns an error unless the output of --version is that of a Redis with which tests can compare. Some
// systems install Valkey as redis-server; it has other defaults and errors.
func checkVersion(output string) error {
	var major int
	if _, err := fmt.Sscanf(output, "Redis server v=%d.", &major); err != nil || major < 7 {
		version, _, _ := strings.Cut(output, " sha=")
		return fmt.Errorf("redis-server is %q", version)
	}
	return nil
}

// Server is a redis-server that is stopped at the end of its test.
type Server struct {
	// Port is the client port on 127.0.0.1, BusPort the port of the cluster bus in cluster mode.
	Port, BusPort int
	// Dir is its working directory.
	Dir string

	t       testing.TB
	options []string
	log     log
	cmd     *exec.Cmd
	exited  chan struct{}
}

// Start runs the redis-server on PATH with command line options, and waits until it replies. Unless the options start
// with a configuration file, it saves nothing and listens on 127.0.0.1 only. If the test fails, the end of the log is
// shown. Without a redis-server, or if that is Valkey or older than 7.0, the test is skipped.
func Start(t testing.TB, options ...string) *Server {
	t.Helper()
	s, err := Try(t, t.TempDir(), options...)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Try is Start in a folder that may already contain files. If the server stops instead of serving, the error has its
// output.
func Try(t testing.TB, dir string, options ...string) (*Server, error) {
	t.Helper()
	needs.Program(t, "redis-server")
	if os.Getenv("CLUSTERSPEC_RECORD") == "" { // the replies of any server can be recorded
		realRedis.Tried(t, installedIsRedis())
	}
	const attempts = 5 // another process may take a port before the server binds it
	var err error
	for range attempts {
		s := &Server{t: t, Dir: dir, Port: ports.ForTest(t), options: options}
		s.BusPort = s.Port + ports.BusOffset
		if err = s.Restart(); err == nil {
			t.Cleanup(s.finish)
			return s, nil
		}
		s.Kill()
		if !strings.Contains(s.Log(), "Address already in use") {
			break
		}
	}
	return nil, err
}

// Restart runs a killed server again, with the same ports, options and files.
func (s *Server) Restart() error {
	args := append([]string{"--save", "", "--bind", "127.0.0.1", "--crash-log-enabled", "no",
		"--crash-memcheck-enabled", "no"}, slices.Concat(needs.BusWaiver("redis-server"), s.options)...)
	if len(s.options) > 0 && !strings.HasPrefix(s.options[0], "-") {
		args = slices.Clone(s.options) // a configuration file must come first, and has all other options
	}
	args = append(args, "--port", strconv.Itoa(s.Port), "--dir", s.Dir)
	s.cmd = exec.Command("redis-server", args...)
	s.cmd.Stdout, s.cmd.Stderr = &s.log, &s.log
	if err := s.cmd.Start(); err != nil {
		return fmt.Errorf("starting redis-server: %w", err)
	}
	exited := make(chan struct{})
	s.exited = exited
	go func(cmd *exec.Cmd) {
		_ = cmd.Wait() // it is always killed
		close(exited)
	}(s.cmd)
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); {
		if reply, err := s.Do("PING"); err == nil && !strings.HasPrefix(reply, "-LOADING") && s.hasItsPort() {
			return nil
		}
		select {
		case <-s.exited:
			return fmt.Errorf("redis-server %s ended at once: %s", strings.Join(args, " "), s.Log())
		case <-time.After(2 * time.Millisecond):
		}
	}
	return fmt.Errorf("redis-server %s does not serve after %v: %s", strings.Join(args, " "), patience, s.Log())
}

// hasItsPort reports whether it is this server that answers, and not another one that has taken the port first. If
// INFO is refused, as without a password, there is no way to tell.
func (s *Server) hasItsPort() bool {
	info, err := s.Do("INFO server")
	own := fmt.Sprintf("process_id:%d\r\n", s.cmd.Process.Pid)
	return err == nil && (strings.HasPrefix(info, "-") || strings.Contains(info, own))
}

// Kill kills the server, if it is running.
func (s *Server) Kill() {
	_ = s.cmd.Process.Kill()
	<-s.exited
}

// Signal sends it a signal, such as SIGSTOP.
func (s *Server) Signal(signal os.Signal) {
	s.t.Helper()
	if err := s.cmd.Process.Signal(signal); err != nil {
		s.t.Fatal(err)
	}
}

// finish stops the server after its test, and shows its log if the test has failed.
func (s *Server) finish() {
	s.Kill()
	if s.t.Failed() {
		lines := strings.Split(s.Log(), "\n")
		s.t.Logf("redis-server on port %d:\n%s", s.Port, strings.Join(lines[max(0, len(lines)-60):], "\n"))
	}
}

// Addr returns host:port for clients.
func (s *Server) Addr() string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(s.Port)) }

// Log returns the output so far, including earlier runs.
func (s *Server) Log() string { return s.log.String() }

// Dial opens a connection, which is closed at the end of the test.
func (s *Server) Dial() net.Conn {
	s.t.Helper()
	conn, err := net.Dial("tcp", s.Addr())
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { conn.Close() })
	return conn
}

// Do sends a command, written as in redis-cli, on a new connection, and returns the reply as text (ReadReply).
func (s *Server) Do(command string) (string, error) {
	conn, err := net.Dial("tcp", s.Addr())
	if err != nil {
		return "", err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(patience)); err != nil {
		return "", err
	}
	if _, err := io.WriteString(conn, command+"\r\n"); err != nil {
		return "", err
	}
	return ReadReply(bufio.NewReader(conn))
}

// Must is Do with a format, for a command that has to succeed.
func (s *Server) Must(format string, args ...any) string {
	s.t.Helper()
	command := fmt.Sprintf(format, args...)
	reply, err := s.Do(command)
	if err != nil || strings.HasPrefix(reply, "-") {
		s.t.Fatalf("%s at redis-server: %s %v", command, reply, err)
	}
	return reply
}

// ReadReply reads a reply as text: the content of a bulk string, the elements of an array separated by line breaks, and
// otherwise the line including the character of its type.
func ReadReply(r *bufio.Reader) (string, error) {
	head, err := r.ReadString('\n')
	if err != nil {
		return "", err
	}
	head = strings.TrimRight(head, "\r\n")
	n, _ := strconv.Atoi(head[1:])
	switch head[0] {
	case '$':
		if n < 0 {
			return "", nil // null
		}
		text := make([]byte, n+len("\r\n"))
		_, err := io.ReadFull(r, text)
		return strings.TrimSuffix(string(text), "\r\n"), err
	case '*':
		var items []string
		for range n {
			item, err := ReadReply(r)
			if err != nil {
				return "", err
			}
			items = append(items, item)
		}
		return strings.Join(items, "\n"), nil
	}
	return head, nil
}

// log is a buffer with a lock.
type log struct {
	mutex sync.Mutex
	text  bytes.Buffer
}

func (l *log) Write(p []byte) (int, error) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.text.Write(p)
}

func (l *log) String() string {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.text.String()
}
