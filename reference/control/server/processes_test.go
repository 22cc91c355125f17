//go:build unix

package server

import (
	"bytes"
	"context"
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	harness "github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/needs"
)

// processes is a site whose nodes are real servers.
type processes struct {
	t            *testing.T
	program, dir string

	mutex    sync.Mutex
	reserved []*harness.Port
	started  map[int]process // by port
}

type process struct {
	*os.Process
	ended chan struct{}
}

func newProcesses(t *testing.T, program string) *processes {
	p := &processes{t: t, program: program, dir: scratch(t), started: map[int]process{}}
	t.Cleanup(func() {
		for port := range p.started {
			p.Kill(port)
		}
		for _, port := range p.reserved {
			port.Release()
		}
	})
	return p
}

func (p *processes) with(use func(hosts)) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	use(p)
}

func (p *processes) dial(ctx context.Context, network, address string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, network, address)
}

// Add reserves a port, which no other cluster gets while its node is down.
func (p *processes) Add() (port int) {
	reserved, err := harness.ReservePort()
	if err != nil {
		p.t.Fatal(err)
	}
	p.reserved = append(p.reserved, reserved)
	return reserved.Number
}

func (p *processes) folder(port int) string { return filepath.Join(p.dir, strconv.Itoa(port)) }

func (p *processes) Start(port int, options ...string) {
	cmd := exec.Command(p.program, slices.Concat([]string{"--port", strconv.Itoa(port), "--bind", "127.0.0.1",
		"--cluster-enabled", "yes", "--save", "", "--dir", p.folder(port)}, needs.BusWaiver(p.program), options)...)
	var log bytes.Buffer
	cmd.Stdout, cmd.Stderr = &log, &log
	if err := errors.Join(os.MkdirAll(p.folder(port), 0o700), cmd.Start()); err != nil {
		p.t.Error(err)
		return
	}
	ended := make(chan struct{})
	p.started[port] = process{cmd.Process, ended}
	go func() {
		defer close(ended)
		if err := cmd.Wait(); err != nil && cmd.ProcessState.Sys().(syscall.WaitStatus).Signal() != syscall.SIGKILL {
			p.t.Errorf("the server on port %d has ended with %v:\n%s", port, err, &log)
		}
	}()
	within(time.Minute, func() bool {
		conn, err := net.Dial("tcp", "127.0.0.1:"+strconv.Itoa(port))
		return err == nil && conn.Close() == nil || !p.Runs(port)
	})
}

func (p *processes) Runs(port int) bool {
	select {
	case <-p.started[port].ended:
		return false
	default:
		return p.started[port].Process != nil
	}
}

func (p *processes) Kill(port int) {
	_ = p.started[port].Kill() // it may have ended
	<-p.started[port].ended
}

func (p *processes) Wipe(port int) {
	// A child of the server may still write there, or hold the lock on nodes.conf.
	if err := os.Rename(p.folder(port), p.folder(port)+"-"+strconv.Itoa(p.started[port].Pid)); err != nil {
		p.t.Error(err)
	}
}

func (p *processes) Pause(port int) { _ = p.started[port].Signal(syscall.SIGSTOP) }

func (p *processes) Heal() {
	for _, server := range p.started {
		_ = server.Signal(syscall.SIGCONT) // it may have ended
	}
}
