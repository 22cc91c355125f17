package server

import (
	"bufio"
	"bytes"
	"flag"
	"fmt"
	"net"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/internal/needs"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/oracle"
	"github.com/clusterspec/clusterspec/reference/ports"
	"github.com/clusterspec/clusterspec/reference/resp"
)

var processHistories = flag.Int("process-histories", 3, "how many histories TestHistoriesOfProcesses draws")

// TestHistoriesOfProcesses runs histories without disk errors on real processes: our node, and redis-server to validate
// the judge.
func TestHistoriesOfProcesses(t *testing.T) {
	for name, program := range map[string][]string{"clusterspec": {os.Args[0]}, "redis-server": {"redis-server"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			needs.Program(t, program[0])
			for i := range *processHistories {
				seed := *historySeed + uint64(i)
				events := drawHistory(seed, true)
				if name == "redis-server" {
					events = withoutLosses(events)
				}
				n := &processNode{program: program, port: strconv.Itoa(ports.ForTest(t)), dir: t.TempDir()}
				err := play(n, events)
				n.happen(event{kind: killNow})
				if err != nil {
					t.Fatalf("seed %d: %v\nThe history:\n%sThe log:\n%s", seed, err, describe(events),
						lastLines(n.log.String(), 30))
				}
			}
		})
	}
}

// withoutLosses removes events after which redis-server loses acknowledged writes. It does not propagate keys that
// DEBUG RELOAD finds expired, so a later SET KEEPTTL is lost at the next start; and with appendfsync everysec it delays
// writes during an fsync.
func withoutLosses(events []event) []event {
	events = slices.DeleteFunc(events, func(e event) bool { return e.String() == "DEBUG RELOAD" })
	for _, e := range events {
		for _, words := range e.words {
			if i := slices.Index(words, "everysec"); i >= 0 {
				words[i] = "always"
			}
		}
	}
	return events
}

// unixMillis matches the times in requests.
var unixMillis = regexp.MustCompile(`\b\d{13}\b`)

// processNode is a node in its own process, of any implementation.
type processNode struct {
	program   []string
	port, dir string
	process   *exec.Cmd
	exited    chan struct{}
	log       bytes.Buffer
	conn      net.Conn
	reader    *bufio.Reader
	expires   clock.Millis // latest expiry of the short-lived keys
}

func (n *processNode) troubled() bool { return false }
func (n *processNode) killed() bool   { return n.process.ProcessState.ExitCode() != 0 }

func (n *processNode) ended() bool {
	if n.process == nil {
		return true
	}
	select {
	case <-n.exited:
		return true
	default:
		return false
	}
}

// now waits until no key is about to expire, because the timing of a process is not exact.
func (n *processNode) now() clock.Millis {
	for now := clock.Millis(time.Now().UnixMilli()); ; now = clock.Millis(time.Now().UnixMilli()) {
		if now > n.expires {
			return now
		}
		time.Sleep(time.Duration(n.expires-now+1) * time.Millisecond)
	}
}

func (n *processNode) start(options []string) error {
	n.process = exec.Command(n.program[0],
		slices.Concat(n.program[1:], options,
			[]string{"--port", n.port, "--dir", n.dir, "--bind", "127.0.0.1", "--enable-debug-command", "yes"})...)
	n.process.Env = append(os.Environ(), "CLUSTERSPEC_TEST_NODE=1")
	n.process.Stdout, n.process.Stderr = &n.log, &n.log
	if err := n.process.Start(); err != nil {
		return err
	}
	n.exited = make(chan struct{})
	go func(process *exec.Cmd, exited chan struct{}) {
		process.Wait()
		close(exited)
	}(n.process, n.exited)
	for deadline := time.Now().Add(20 * time.Second); time.Now().Before(deadline) &&
		!n.ended(); time.Sleep(2 * time.Millisecond) {
		conn, err := net.Dial("tcp", "127.0.0.1:"+n.port)
		if err != nil {
			continue
		}
		n.conn, n.reader = conn, bufio.NewReader(conn)
		if reply, _, err := n.ask(0, "PING"); err == nil && reply == "+PONG" {
			return nil
		}
		conn.Close()
	}
	return fmt.Errorf("it does not serve, or has ended")
}

func (n *processNode) happen(e event) (ended bool) {
	switch {
	case e.kind == pass:
		time.Sleep(time.Duration(e.n) * time.Millisecond)
	case e.kind == killNow && !n.ended():
		n.process.Process.Kill()
		<-n.exited
		n.conn.Close()
	}
	return n.ended()
}

func (n *processNode) ask(_ uint64, words ...string) (reply string, ended bool, err error) {
	for _, text := range unixMillis.FindAllString(strings.Join(words, " "), -1) {
		if at := millis(text); at < clock.Millis(time.Now().UnixMilli())+10_000 {
			n.expires = max(n.expires, at)
		}
	}
	n.conn.SetDeadline(time.Now().Add(20 * time.Second))
	requests := slices.Collect(splitAt(words, ";"))
	var all []byte
	for _, request := range requests {
		all = resp.AppendCommandStrings(all, request...)
	}
	_, err = n.conn.Write(all)
	for range requests {
		if err == nil {
			reply, err = oracle.ReadReply(n.reader)
		}
	}
	if err != nil { // it is about to stop, or it hangs
		select {
		case <-n.exited:
			return "", true, nil
		case <-time.After(5 * time.Second):
			return "", false, fmt.Errorf("%v is not answered: %w", words, err)
		}
	}
	return reply, false, nil
}
