package load

import (
	"fmt"
	"net"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// System calls on the request path are raw: involving Go's scheduler costs 5 to 17 % of the throughput. None of them
// blocks for longer than maxWait, which also limits how long garbage collection may have to wait.

// maxWait limits how long the poller sleeps.
const maxWait = 5 * time.Millisecond

// maxEvents is how many events are read at a time.
const maxEvents = 256

type poller struct {
	fd     int
	coarse bool // only epoll_pwait is available, with a resolution of milliseconds
	events [maxEvents]unix.EpollEvent
}

func newPoller() (*poller, error) {
	fd, err := unix.EpollCreate1(unix.EPOLL_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("creating an epoll instance: %w", err)
	}
	return &poller{fd: fd}, nil
}

func (p *poller) close() { unix.Close(p.fd) }

// watch polls a socket for data, and for room to write if writable is set. Events contain the tag.
func (p *poller) watch(fd int, tag int32, known, writable bool) error {
	event := unix.EpollEvent{Events: unix.EPOLLIN, Fd: tag}
	if writable {
		event.Events |= unix.EPOLLOUT
	}
	op := unix.EPOLL_CTL_ADD
	if known {
		op = unix.EPOLL_CTL_MOD
	}
	return unix.EpollCtl(p.fd, op, fd, &event)
}

// wait sleeps until a socket is ready, but no longer than limit and maxWait. It may return early without events.
func (p *poller) wait(limit time.Duration) []unix.EpollEvent {
	limit = min(max(limit, 0), maxWait)
	if !p.coarse {
		timeout := unix.NsecToTimespec(int64(limit))
		n, _, errno := syscall.RawSyscall6(unix.SYS_EPOLL_PWAIT2, uintptr(p.fd), uintptr(unsafe.Pointer(&p.events[0])),
			maxEvents,
			uintptr(unsafe.Pointer(&timeout)), 0, 0)
		// before Linux 5.11, or in a container whose seccomp rules do not know the call
		if p.coarse = errno == unix.ENOSYS || errno == unix.EPERM; !p.coarse {
			return p.ready(n, errno)
		}
	}
	// the last millisecond is a busy loop
	n, _, errno := syscall.RawSyscall6(unix.SYS_EPOLL_PWAIT, uintptr(p.fd), uintptr(unsafe.Pointer(&p.events[0])),
		maxEvents, uintptr(limit/time.Millisecond), 0, 0)
	return p.ready(n, errno)
}

func (p *poller) ready(n uintptr, errno syscall.Errno) []unix.EpollEvent {
	if errno != 0 {
		return nil // interrupted by a signal
	}
	return p.events[:n]
}

// dial starts connecting. The socket becomes writable when that is done.
func dial(addr string) (fd int, err error) {
	at, err := net.ResolveTCPAddr("tcp", addr)
	if err != nil {
		return -1, err
	}
	var to unix.Sockaddr
	family := unix.AF_INET6
	if v4 := at.IP.To4(); v4 != nil {
		family, to = unix.AF_INET, &unix.SockaddrInet4{Port: at.Port, Addr: [4]byte(v4)}
	} else {
		to = &unix.SockaddrInet6{Port: at.Port, Addr: [16]byte(at.IP.To16())}
	}
	fd, err = unix.Socket(family, unix.SOCK_STREAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return -1, fmt.Errorf("creating a socket: %w", err)
	}
	if err = unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_NODELAY, 1); err == nil {
		err = unix.Connect(fd, to)
	}
	if err != nil && err != unix.EINPROGRESS {
		unix.Close(fd)
		return -1, fmt.Errorf("connecting to %s: %w", addr, err)
	}
	return fd, nil
}

// dialResult is the result of dial, once the socket is writable.
func dialResult(fd int) error {
	code, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_ERROR)
	if err == nil && code != 0 {
		err = syscall.Errno(code)
	}
	return err
}

func send(fd int, b []byte) (int, syscall.Errno) {
	n, _, errno := syscall.RawSyscall6(unix.SYS_SENDTO, uintptr(fd), uintptr(unsafe.Pointer(unsafe.SliceData(b))),
		uintptr(len(b)),
		unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL, 0, 0)
	return int(n), errno
}

func receive(fd int, b []byte) (int, syscall.Errno) {
	n, _, errno := syscall.RawSyscall6(unix.SYS_RECVFROM, uintptr(fd), uintptr(unsafe.Pointer(unsafe.SliceData(b))),
		uintptr(len(b)),
		unix.MSG_DONTWAIT, 0, 0)
	return int(n), errno
}

// threadCPU is the processor time of this thread.
func threadCPU() time.Duration {
	var t unix.Timespec
	if unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t) != nil {
		return 0
	}
	return time.Duration(t.Nano())
}

// reduceTimerSlack makes this thread wake up on time, instead of up to 50 us later to save power.
func reduceTimerSlack() { unix.Prctl(unix.PR_SET_TIMERSLACK, 1, 0, 0, 0) }
