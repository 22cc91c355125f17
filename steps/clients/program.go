package clients

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/target"
)

//go:embed programs
var programs embed.FS

// program is a library for another language. It runs as
//
//	INTERPRETER -c SCRIPT HOST PORT READS
//
// and prints the name and version of the library as a line of JSON. It then reads requests from standard input, one per
// line: ["set","key","value"]. It answers each with a line: ["ok",values...] or ["error","text"]; null is a missing
// key. It ends when its input does.
type program struct {
	name        string
	interpreter string
	flag        string // makes the interpreter run a script from the command line
	script      string // in programs/
	packages    string // Debian packages
}

// probeLimit is enough to load a library on a busy machine.
const probeLimit = 30 * time.Second

func (p program) library() Library {
	find := sync.OnceValues(p.find)
	missing := func(err error) string {
		return fmt.Sprintf("the client library %s: %v; on Debian: apt-get install %s", p.name, err, p.packages)
	}
	return Library{
		Name: p.name,
		Missing: func() string {
			if _, err := find(); err != nil {
				return missing(err)
			}
			return ""
		},
		Open: func(ctx context.Context, host, port string, reads Reads) (Client, error) {
			interpreter, err := find()
			if err != nil {
				return nil, &target.Unavailable{Reason: missing(err)}
			}
			c, err := p.open(ctx, interpreter, host, port, reads)
			if err != nil {
				return nil, &target.Unavailable{Reason: fmt.Sprintf("%s cannot start: %v", p.name, err)}
			}
			return c, nil
		},
	}
}

// open starts the program for a node. None of its errors is the node's: what the node does shows in the first request.
func (p program) open(ctx context.Context, interpreter, host, port string, reads Reads) (*running, error) {
	if reads != FromPrimaries || len(secure.In(ctx).Environment()) > 0 { // find has tried it without these settings
		if err := p.try(ctx, interpreter, reads); err != nil {
			return nil, err
		}
	}
	return p.start(ctx, interpreter, host, port, string(reads))
}

// find returns an interpreter in which the library works: the system's, which uses Debian packages, or else the first
// on PATH.
func (p program) find() (string, error) {
	var reasons []string
	var last error
	for _, interpreter := range []string{"/usr/bin/" + p.interpreter, p.interpreter} {
		ctx, cancel := context.WithTimeout(context.Background(), probeLimit)
		err := p.try(ctx, interpreter, FromPrimaries)
		cancel()
		if err == nil {
			return interpreter, nil
		}
		if last == nil || err.Error() != last.Error() { // both are often the same program
			reasons = append(reasons, fmt.Sprintf("%s: %v", interpreter, err))
		}
		last = err
	}
	return "", errors.New(strings.Join(reasons, "; "))
}

// try checks that the program gets as far as sending something to a node. The node is a port that never answers, so no
// server can be the cause of an error. The type of an exception would not tell: a bad reply may raise any.
func (p program) try(ctx context.Context, interpreter string, reads Reads) error {
	node, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer node.Close()
	host, port, _ := net.SplitHostPort(node.Addr().String())
	c, err := p.start(ctx, interpreter, host, port, string(reads))
	if err != nil {
		return err
	}
	defer c.Close()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	heard := make(chan bool, 1)
	go func() {
		spoke := hears(node)
		if spoke {
			cancel()
		}
		heard <- spoke
	}()
	_, err = c.Do(ctx, "get", "key")
	c.cmd.Process.Kill() // closes its connections
	// Ends the wait if the program has not connected. Closing the listener could drop a connection that it has made.
	if last, err := net.Dial("tcp", node.Addr().String()); err == nil {
		last.Close()
	} else {
		node.Close()
	}
	if <-heard {
		return nil
	}
	return cmp.Or(err, errors.New("it has answered a request without asking the node"))
}

// hears reports whether the first client of a listener sends anything.
func hears(node net.Listener) bool {
	conn, err := node.Accept()
	if err != nil {
		return false
	}
	defer conn.Close()
	n, _ := conn.Read(make([]byte, 1))
	return n > 0
}

func (p program) start(ctx context.Context, interpreter string, args ...string) (*running, error) {
	script, err := programs.ReadFile("programs/" + p.script)
	if err != nil {
		return nil, err
	}
	text := strings.TrimPrefix(string(script), "<?php") // PHP accepts this only in files
	return run(ctx, p.name, append([]string{interpreter, p.flag, text}, args...)...)
}

// run starts a program and waits until it has printed the library's name.
func run(ctx context.Context, name string, command ...string) (*running, error) {
	cmd := exec.Command(command[0], command[1:]...)
	// also lets other interpreters find the modules of Debian
	cmd.Env = append(append(os.Environ(), secure.In(ctx).Environment()...),
		"NODE_PATH="+os.Getenv("NODE_PATH")+":/usr/share/nodejs")
	c := &running{cmd: cmd, lines: make(chan []string), closed: make(chan struct{}), ended: make(chan struct{})}
	cmd.Stderr = &c.stderr
	var err error
	if c.requests, err = cmd.StdinPipe(); err != nil {
		return nil, err
	}
	answers, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	go c.read(answers)
	who, err := c.answer(ctx)
	if err == nil && who[0] != name {
		err = fmt.Errorf("expected its name and version, got %q", who)
	}
	if err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// running is the process of a library's program.
type running struct {
	cmd      *exec.Cmd
	requests io.WriteCloser
	lines    chan []string // its output, parsed by line
	closed   chan struct{} // closed when lines is no longer read
	stderr   bytes.Buffer  // its standard error; read it only after the end
	ended    chan struct{} // closed when it has ended
}

// read passes on the program's output until it ends.
func (c *running) read(answers io.Reader) {
	defer close(c.ended)
	defer c.cmd.Wait() // sets cmd.ProcessState
	for lines := bufio.NewScanner(answers); lines.Scan(); {
		if len(bytes.TrimSpace(lines.Bytes())) == 0 { // PHP prints an empty line before an error
			continue
		}
		var words []string
		if err := json.Unmarshal(lines.Bytes(), &words); err != nil || len(words) == 0 {
			words = []string{"error", "the program printed " + lines.Text()}
		}
		select {
		case c.lines <- words:
		case <-c.closed:
			return
		}
	}
}

func (c *running) Do(ctx context.Context, verb string, words ...string) ([]string, error) {
	request, err := json.Marshal(append([]string{verb}, words...))
	if err != nil {
		return nil, err
	}
	_, _ = c.requests.Write(append(request, '\n')) // if the program has ended, answer says why
	answer, err := c.answer(ctx)
	if err != nil {
		return nil, err
	}
	if answer[0] == "error" {
		return nil, errors.New(strings.Join(answer[1:], " "))
	}
	return answer[1:], nil
}

// answer waits for the next line. When ctx ends, it kills the program.
func (c *running) answer(ctx context.Context) ([]string, error) {
	select {
	case words := <-c.lines:
		return words, nil
	case <-c.ended:
		return nil, c.exitError()
	case <-ctx.Done():
		c.cmd.Process.Kill()
		return nil, fmt.Errorf("no answer from the library: %w; %w", ctx.Err(), errEnded)
	}
}

// exitError returns how the program ended, with the message on its standard error.
func (c *running) exitError() error {
	<-c.ended
	return fmt.Errorf("%w: %s: %s", errEnded, c.cmd.ProcessState, withoutBacktrace(c.stderr.String()))
}

// backtrace matches the lines around the message of an exception, in Python, Ruby, PHP and Node.js.
var backtrace = regexp.MustCompile(`^(\s|#\d+ |Traceback |During handling |The above exception |Stack trace:|` +
	`PHP Stack trace:|Node\.js v|Require stack:|}?$)`)

// withoutBacktrace returns the messages in the output of an interpreter as one line. They may be before, after or
// within a backtrace. Of a long text, both ends are kept.
func withoutBacktrace(output string) string {
	lines := slices.DeleteFunc(strings.Split(strings.TrimSpace(output), "\n"), backtrace.MatchString)
	text := strings.Join(lines, " ")
	const endBytes = 300
	if len(text) > 2*endBytes {
		text = text[:endBytes] + " … " + text[len(text)-endBytes:]
	}
	return strings.ToValidUTF8(text, "")
}

// Close kills the program.
func (c *running) Close() {
	close(c.closed)
	c.requests.Close()
	c.cmd.Process.Kill()
	<-c.ended
}
