package clients

import (
	"bufio"
	"bytes"
	"context"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"github.com/clusterspec/clusterspec/compose/secure"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"
)

//go:embed programs
var programs embed.FS

// program is a library for another language. It runs as
//
//	INTERPRETER -c SCRIPT [HOST PORT READS]
//
// and prints the name and version of the library as a line of JSON. With a node, it then reads requests from standard
// input, one per line: ["set","key","value"]. It answers each with a line: ["ok",values...] or ["error","text"]; null
// is a missing key. It ends when its input does.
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
	return Library{
		Name: p.name,
		Missing: func() string {
			_, err := find()
			if err != nil {
				return fmt.Sprintf("the client library %s: %v; on Debian: apt-get install %s", p.name, err, p.packages)
			}
			return ""
		},
		Open: func(ctx context.Context, host, port string, reads Reads) (Client, error) {
			interpreter, err := find()
			if err != nil {
				return nil, err
			}
			c, err := p.start(ctx, interpreter, host, port, string(reads))
			if err != nil {
				return nil, err
			}
			return c, nil
		},
	}
}

// find returns an interpreter that can load the library: the system's, which uses Debian packages, or else the first on
// PATH.
func (p program) find() (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), probeLimit)
	defer cancel()
	var errs []error
	for _, interpreter := range []string{"/usr/bin/" + p.interpreter, p.interpreter} {
		c, err := p.start(ctx, interpreter)
		if err == nil {
			c.Close()
			return interpreter, nil
		}
		errs = append(errs, fmt.Errorf("%s: %w", interpreter, err))
	}
	return "", errors.Join(errs...)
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
	if _, err := c.requests.Write(append(request, '\n')); err != nil {
		return nil, c.exitError()
	}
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

// exitError returns how the program ended, with the last line of its standard error.
func (c *running) exitError() error {
	<-c.ended
	stderr := strings.Split(strings.TrimSpace(c.stderr.String()), "\n")
	return fmt.Errorf("%w: %s: %s", errEnded, c.cmd.ProcessState, stderr[len(stderr)-1])
}

// Close kills the program.
func (c *running) Close() {
	close(c.closed)
	c.requests.Close()
	c.cmd.Process.Kill()
	<-c.ended
}
