package driver

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/internal/procgroup"
	"github.com/clusterspec/clusterspec/steps/internal/driver/protocol"
)

const (
	// greetingLimit is enough to load a library on a busy machine.
	greetingLimit  = 30 * time.Second
	mostLineBytes  = 1 << 20
	keptErrorBytes = 2 << 10 // of standard error
	quotedBytes    = 120
)

// Process is a running driver.
type Process struct {
	// Lines is closed when no more can come. Then Err says why.
	Lines <-chan protocol.Line

	cmd      *exec.Cmd
	input    *os.File
	output   *os.File
	stderr   tail
	greeting protocol.Greeting
	closed   chan struct{} // by Close
	exited   chan struct{}
	err      error
}

// Ended says that a driver has ended by itself.
type Ended struct {
	How    string // "exit status 1", "signal: segmentation fault"
	Stderr string // the end of it
}

func (e *Ended) Error() string {
	return strings.TrimSpace("the driver has ended: " + e.How + "\n" + e.Stderr)
}

// Start starts the driver, and returns when it has greeted.
func (l *Library) Start(ctx context.Context) (*Process, error) {
	lines := make(chan protocol.Line, 1024)
	p := &Process{Lines: lines, closed: make(chan struct{}), exited: make(chan struct{})}
	if err := p.start(l); err != nil {
		return nil, err
	}
	greeted := make(chan error, 2)
	go func() {
		defer close(lines)
		p.err = p.read(greeted, lines)
		greeted <- p.err
	}()
	var err error
	select {
	case err = <-greeted:
	case <-ctx.Done():
		err = context.Cause(ctx)
	case <-time.After(greetingLimit):
		err = fmt.Errorf("the driver has printed no greeting in %v; does it flush its output?\n%s", greetingLimit,
			p.stderr.String())
	}
	if err != nil {
		p.Close()
		return nil, err
	}
	return p, nil
}

// start uses pipes of its own, so that writes can time out, and the output can be read after the end of the process.
func (p *Process) start(l *Library) error {
	stdin, input, err := os.Pipe()
	if err != nil {
		return err
	}
	defer stdin.Close()
	output, stdout, err := os.Pipe()
	if err != nil {
		input.Close()
		return err
	}
	defer stdout.Close()
	p.cmd, p.input, p.output = exec.Command(l.command[0], l.command[1:]...), input, output
	p.cmd.Stdin, p.cmd.Stdout, p.cmd.Stderr = stdin, stdout, &p.stderr
	p.cmd.Env, p.cmd.WaitDelay = append(os.Environ(), l.env...), time.Second
	p.cmd.SysProcAttr = procgroup.Own() // Ctrl-C would look like a crash
	if err := p.cmd.Start(); err != nil {
		return errors.Join(err, input.Close(), output.Close())
	}
	go func() {
		defer close(p.exited)
		_ = p.cmd.Wait()                  // ProcessState has the result
		procgroup.Kill(p.cmd.Process.Pid) // its children would keep the output open
	}()
	return nil
}

// read passes on the lines of the driver, and returns why there are no more.
func (p *Process) read(greeted chan<- error, lines chan<- protocol.Line) error {
	output := bufio.NewScanner(p.output)
	output.Buffer(nil, mostLineBytes)
	for output.Scan() {
		text := bytes.TrimSpace(bytes.TrimPrefix(output.Bytes(), []byte("\ufeff")))
		if len(text) == 0 {
			continue
		}
		if p.greeting.Library == "" {
			if err := decode(text, &p.greeting); err != nil || p.greeting.Library == "" {
				return misprinted(text, `a greeting such as {"library": "mine", "version": "1.0", "can": []}`, err)
			}
			greeted <- nil
			continue
		}
		var line protocol.Line
		if err := decode(text, &line); err != nil || line.ID == 0 && line.Message == nil && line.Ended == nil {
			return misprinted(text, "an answer or an event", err)
		}
		select {
		case lines <- line:
		case <-p.closed:
			return nil
		}
	}
	if errors.Is(output.Err(), bufio.ErrTooLong) {
		return fmt.Errorf("the driver has printed a line of more than %d bytes", mostLineBytes)
	}
	select {
	case <-p.exited:
		return &Ended{How: p.cmd.ProcessState.String(), Stderr: p.stderr.String()}
	case <-time.After(5 * time.Second):
		return errors.New("the driver has closed its standard output")
	}
}

// decode refuses unknown fields, since a misspelt one would look like a fault of the library.
func decode(text []byte, into any) error {
	fields := json.NewDecoder(bytes.NewReader(text))
	fields.DisallowUnknownFields()
	return fields.Decode(into)
}

func misprinted(text []byte, want string, cause error) error {
	hint := "other output belongs on standard error"
	if cause != nil && text[0] == '{' {
		hint = cause.Error()
	}
	return fmt.Errorf("the driver has printed %.*q instead of %s; %s", quotedBytes, text, want, hint)
}

// Err says why Lines is closed: an *Ended, or what was wrong with the output.
func (p *Process) Err() error { return p.err }

// Send writes a request. A driver that has ended or reads no more shows that by not answering.
func (p *Process) Send(r protocol.Request) {
	_ = p.input.SetWriteDeadline(time.Now().Add(time.Second))
	_ = json.NewEncoder(p.input).Encode(r)
}

// Close kills the driver and its children.
func (p *Process) Close() {
	close(p.closed)
	p.input.Close()
	select {
	case <-p.exited:
	default:
		procgroup.Kill(p.cmd.Process.Pid)
		<-p.exited
	}
	p.output.Close()
}

// tail keeps the last bytes that are written to it.
type tail struct {
	mutex sync.Mutex
	bytes []byte
}

func (t *tail) Write(b []byte) (int, error) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.bytes = append(t.bytes, b...)
	t.bytes = t.bytes[max(0, len(t.bytes)-keptErrorBytes):]
	return len(b), nil
}

func (t *tail) String() string {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return strings.ToValidUTF8(string(bytes.TrimSpace(t.bytes)), "")
}
