package load

import (
	"bytes"
	"errors"
	"net"
	"os"
	"runtime"
	"time"

	"github.com/clusterspec/clusterspec/bench/internal/cputime"
)

const (
	// writePatience is how long the loop waits for room in a socket before it leaves that to a goroutine.
	writePatience = 200 * time.Microsecond
	// readBytes is the size of a reading goroutine's buffer.
	readBytes = 64 << 10
)

// portable is the network of package net. The loop writes itself. Each connection has a goroutine that reads, and
// hands the bytes to the loop.
type portable struct {
	news   chan news
	unread []*portableSocket // sockets with bytes that the loop has had no room for
	timer  *time.Timer
	events []event

	slept time.Duration // how long the loop had nothing to do
}

// news is what a goroutine tells the loop: the result of a read, or of a write that had to wait.
type news struct {
	of      *portableSocket
	written bool
	arrived []byte
	err     error
}

func newPortable() *portable {
	return &portable{news: make(chan news, MaxConnections), timer: time.NewTimer(maxWait)}
}

func (p *portable) close() { p.timer.Stop() }

func (p *portable) adopt(c net.Conn, tag int32) (socket, error) {
	s := &portableSocket{network: p, conn: c, tag: tag, taken: make(chan struct{}, 1), closed: make(chan struct{})}
	go s.read()
	return s, nil
}

func (p *portable) wait(limit time.Duration) []event {
	p.events = p.events[:0]
	for _, s := range p.unread {
		p.events = append(p.events, event{tag: s.tag, readable: true})
	}
	p.unread = p.unread[:0]
	if len(p.events) == 0 && len(p.news) == 0 {
		p.idle(min(limit, maxWait))
	}
	for range len(p.news) {
		p.note(<-p.news)
	}
	return p.events
}

// idle returns when there is news, or after the limit. On Linux a timer is up to a millisecond late, which the sample
// shows as lateness. Spinning instead would keep the reading goroutines from the processor, which nothing would show.
func (p *portable) idle(limit time.Duration) {
	began := time.Now()
	p.timer.Reset(limit)
	select {
	case n := <-p.news:
		p.note(n)
	case <-p.timer.C:
	}
	p.slept += time.Since(began)
}

// note turns news into an event.
func (p *portable) note(n news) {
	s := n.of
	if n.written {
		s.isFull = false
	} else {
		s.arrived = n.arrived
	}
	s.isBroken = s.isBroken || n.err != nil
	p.events = append(p.events, event{tag: s.tag, readable: !n.written || s.isBroken, writable: n.written})
}

// account counts the processor time of the whole process, since the reading goroutines run on any thread. The
// generator is at its limit if the loop is never idle, or if it takes all cores but the one that a server needs.
func (p *portable) account() func(*Sample) {
	began, before := time.Now(), cputime.Own()
	p.slept = 0
	return func(s *Sample) {
		used := cputime.Own() - before
		cores := time.Duration(max(1, runtime.GOMAXPROCS(0)-1))
		s.OwnCPU += used
		s.Busy += max(time.Since(began)-p.slept, used/cores)
	}
}

// portableSocket is a connection of package net. Its goroutines only use the constant fields.
type portableSocket struct {
	network *portable
	conn    net.Conn
	tag     int32
	taken   chan struct{} // the loop has copied what arrived
	closed  chan struct{}

	arrived  []byte // in the buffer of the reading goroutine
	isFull   bool   // a goroutine is waiting for room
	isBroken bool
}

func (s *portableSocket) read() {
	buffer := make([]byte, readBytes)
	for {
		n, err := s.conn.Read(buffer)
		s.tell(news{of: s, arrived: buffer[:n], err: err})
		if err != nil {
			return
		}
		select {
		case <-s.taken:
		case <-s.closed:
			return
		}
	}
}

func (s *portableSocket) tell(n news) {
	select {
	case s.network.news <- n:
	case <-s.closed:
	}
}

func (s *portableSocket) receive(into []byte) (int, bool) {
	if len(s.arrived) == 0 {
		return 0, !s.isBroken
	}
	n := copy(into, s.arrived)
	if s.arrived = s.arrived[n:]; len(s.arrived) > 0 || s.isBroken {
		s.network.unread = append(s.network.unread, s)
	} else {
		s.taken <- struct{}{}
	}
	return n, true
}

// send takes all bytes, or none while earlier ones wait for room.
func (s *portableSocket) send(b []byte) (int, bool) {
	if s.isFull {
		return 0, true
	}
	s.conn.SetWriteDeadline(time.Now().Add(writePatience))
	n, err := s.conn.Write(b)
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		return n, err == nil
	}
	s.isFull = true
	s.conn.SetWriteDeadline(time.Time{})
	rest := bytes.Clone(b[n:])
	go func() {
		_, err := s.conn.Write(rest)
		s.tell(news{of: s, written: true, err: err})
	}()
	return len(b), true
}

// wantRoom has nothing to do: the end of a write that had to wait is always an event.
func (s *portableSocket) wantRoom(bool) bool { return true }

func (s *portableSocket) close() {
	close(s.closed)
	s.conn.Close()
}
