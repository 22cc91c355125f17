package load

import (
	"errors"
	"fmt"
	"net"
	"runtime"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

const hasEpoll = true

// maxEvents is how many events are read at a time.
const maxEvents = 256

// epoll is the network of Linux, on the thread of the loop alone.
//
// System calls on the request path are raw: involving Go's scheduler costs 5 to 17 % of the throughput. None of them
// blocks for longer than maxWait, which also limits how long garbage collection may have to wait.
type epoll struct {
	fd     int
	coarse bool // only epoll_pwait is available, with a resolution of milliseconds
	raw    [maxEvents]unix.EpollEvent
	events [maxEvents]event
}

func newEpoll() (network, error) {
	fd, err := unix.EpollCreate1(unix.EPOLL_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("creating an epoll instance: %w", err)
	}
	return &epoll{fd: fd}, nil
}

func (p *epoll) close() { unix.Close(p.fd) }

// adopt takes the socket out of package net.
func (p *epoll) adopt(c net.Conn, tag int32) (socket, error) {
	defer c.Close()
	raw, err := c.(syscall.Conn).SyscallConn()
	if err != nil {
		return nil, err
	}
	s := &epollSocket{epoll: p.fd, tag: tag}
	controlErr := raw.Control(func(fd uintptr) { s.fd, err = unix.FcntlInt(fd, unix.F_DUPFD_CLOEXEC, 0) })
	if err := errors.Join(err, controlErr); err != nil {
		return nil, err
	}
	if err := s.watch(unix.EPOLL_CTL_ADD); err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

func (p *epoll) wait(limit time.Duration) []event {
	limit = min(max(limit, 0), maxWait)
	if !p.coarse {
		timeout := unix.NsecToTimespec(int64(limit))
		n, _, errno := syscall.RawSyscall6(unix.SYS_EPOLL_PWAIT2, uintptr(p.fd), uintptr(unsafe.Pointer(&p.raw[0])),
			maxEvents, uintptr(unsafe.Pointer(&timeout)), 0, 0)
		// before Linux 5.11, or in a container whose seccomp rules do not know the call
		if p.coarse = errno == unix.ENOSYS || errno == unix.EPERM; !p.coarse {
			return p.ready(n, errno)
		}
	}
	// the last millisecond is a busy loop
	n, _, errno := syscall.RawSyscall6(unix.SYS_EPOLL_PWAIT, uintptr(p.fd), uintptr(unsafe.Pointer(&p.raw[0])),
		maxEvents, uintptr(limit/time.Millisecond), 0, 0)
	return p.ready(n, errno)
}

func (p *epoll) ready(n uintptr, errno syscall.Errno) []event {
	if errno != 0 {
		return nil // interrupted by a signal
	}
	for i, raw := range p.raw[:n] {
		p.events[i] = event{tag: raw.Fd, readable: raw.Events&^unix.EPOLLOUT != 0,
			writable: raw.Events&unix.EPOLLOUT != 0}
	}
	return p.events[:n]
}

// account keeps the loop on its thread, whose processor time is then that of the generator.
func (p *epoll) account() func(*Sample) {
	runtime.LockOSThread()
	unix.Prctl(unix.PR_SET_TIMERSLACK, 1, 0, 0, 0) // wake up on time, instead of up to 50 us later to save power
	before := threadCPU()
	return func(s *Sample) {
		s.OwnCPU += threadCPU() - before
		runtime.UnlockOSThread()
	}
}

// threadCPU is the processor time of this thread.
func threadCPU() time.Duration {
	var t unix.Timespec
	if unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t) != nil {
		return 0
	}
	return time.Duration(t.Nano())
}

// epollSocket is a file descriptor in an epoll instance.
type epollSocket struct {
	fd, epoll int
	tag       int32
	wantsRoom bool
}

func (s *epollSocket) watch(operation int) error {
	wanted := unix.EpollEvent{Events: unix.EPOLLIN, Fd: s.tag}
	if s.wantsRoom {
		wanted.Events |= unix.EPOLLOUT
	}
	return unix.EpollCtl(s.epoll, operation, s.fd, &wanted)
}

func (s *epollSocket) wantRoom(want bool) bool {
	if s.wantsRoom == want {
		return true
	}
	s.wantsRoom = want
	return s.watch(unix.EPOLL_CTL_MOD) == nil
}

func (s *epollSocket) send(b []byte) (int, bool) {
	n, _, errno := syscall.RawSyscall6(unix.SYS_SENDTO, uintptr(s.fd), uintptr(unsafe.Pointer(unsafe.SliceData(b))),
		uintptr(len(b)), unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL, 0, 0)
	if errno != 0 {
		return 0, isTemporary(errno)
	}
	return int(n), true
}

func (s *epollSocket) receive(into []byte) (int, bool) {
	n, _, errno := syscall.RawSyscall6(unix.SYS_RECVFROM, uintptr(s.fd),
		uintptr(unsafe.Pointer(unsafe.SliceData(into))), uintptr(len(into)), unix.MSG_DONTWAIT, 0, 0)
	if errno != 0 {
		return 0, isTemporary(errno)
	}
	return int(n), n > 0
}

func (s *epollSocket) close() { unix.Close(s.fd) }

func isTemporary(errno syscall.Errno) bool {
	return errno == unix.EAGAIN || errno == unix.EINTR || errno == unix.ENOBUFS
}
