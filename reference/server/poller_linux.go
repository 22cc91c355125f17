package server

import (
	"os"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/clusterspec/clusterspec/reference/clock"
)

const (
	eventsMax = 512 // per call of epoll_wait
	// busyTurns is how many turns must follow each other within a millisecond or two before a loop counts as busy.
	busyTurns = 32
)

// poller waits for the events of a loop, in one of two ways.
//
// Usually the loop is parked in Go's own poller. A blocking system call instead would occupy a thread per node, and
// wake Go's monitor thread 40 to 70 times a second for an idle node.
//
// A busy loop may wait in the kernel and keep its thread, as Redis does, because parking takes as long as a request.
// The runtime interrupts such a wait after 10 to 20 ms, and whenever it has to stop all goroutines.
type poller struct {
	fd int // the epoll instance with the descriptors of the loop
	// outer is a second instance, which Go's poller watches. It reports the events of fd only while the loop parks:
	// otherwise each of them would wake up an idle thread of the runtime.
	outer    *os.File
	outerFd  int
	parking  syscall.RawConn
	attached bool               // outer reports events
	look     func(uintptr) bool // poll as a value, to avoid allocations

	timer int           // timerfd in fd that ends a sleep; the loop creates it
	alarm time.Time     // when the timer fires
	sleep time.Duration // longest sleep of this wait

	lastTurn clock.Millis // mono
	streak   int          // turns without a longer gap

	events [eventsMax]unix.EpollEvent
	found  []unix.EpollEvent
}

// open creates the epoll instances.
func (p *poller) open() (err error) {
	p.look = p.poll
	if p.fd, err = unix.EpollCreate1(unix.EPOLL_CLOEXEC); err != nil {
		return err
	}
	if p.outerFd, err = unix.EpollCreate1(unix.EPOLL_CLOEXEC); err != nil {
		unix.Close(p.fd)
		return err
	}
	unix.SetNonblock(p.outerFd, true) // tells os.NewFile that it can be polled
	p.outer = os.NewFile(uintptr(p.outerFd), "epoll")
	if p.parking, err = p.outer.SyscallConn(); err == nil {
		err = p.outer.SetReadDeadline(time.Time{}) // fails if Go's poller does not watch it
	}
	if err == nil {
		err = unix.EpollCtl(p.outerFd, unix.EPOLL_CTL_ADD, p.fd, &unix.EpollEvent{})
	}
	if err != nil {
		p.close()
	}
	return err
}

func (p *poller) close() {
	p.outer.Close()
	unix.Close(p.fd)
}

// isBusy counts a turn, and reports whether the last ones followed each other closely.
func (p *poller) isBusy(now clock.Millis) bool {
	if now-p.lastTurn > 1 {
		p.streak = 0
	}
	p.lastTurn, p.streak = now, min(p.streak+1, busyTurns)
	return p.streak == busyTurns
}

// wait returns events, and sleeps only if there are none.
func (p *poller) wait(sleep time.Duration, inKernel bool) []unix.EpollEvent {
	p.sleep = sleep
	p.attach(!inKernel)
	switch {
	case sleep == 0:
		p.fetch(0)
	case inKernel:
		p.setAlarm() // cheaper than a timeout, for which the kernel would start a timer each time
		p.fetch(-1)
	default:
		p.parking.Read(p.look)
	}
	return p.found
}

// attach lets Go's poller see the events, or not.
func (p *poller) attach(wanted bool) {
	if wanted == p.attached {
		return
	}
	var event unix.EpollEvent
	p.attached = wanted
	if wanted {
		event.Events = unix.EPOLLIN
	}
	unix.EpollCtl(p.outerFd, unix.EPOLL_CTL_MOD, p.fd, &event)
}

// poll fetches events. If it returns false, Go's poller parks the loop until there are any, and calls it again.
func (p *poller) poll(uintptr) bool {
	if p.fetch(0) {
		return true
	}
	p.setAlarm()
	return false
}

// fetch calls epoll_wait, and reports whether there are events, or may be some because it was interrupted.
func (p *poller) fetch(timeout int) bool {
	n, _, errno := unix.RawSyscall6(unix.SYS_EPOLL_PWAIT, uintptr(p.fd), uintptr(unsafe.Pointer(&p.events)), eventsMax,
		uintptr(timeout), 0, 0)
	if errno != 0 {
		n = 0
	}
	p.found = p.events[:n]
	return n > 0 || errno != 0
}

// setAlarm sets the timer for this sleep. An earlier time stays, because an unneeded turn is cheaper than setting the
// timer for every sleep.
func (p *poller) setAlarm() {
	now := time.Now()
	if at := now.Add(p.sleep); !p.alarm.After(now) || at.Before(p.alarm) {
		p.alarm = at
		unix.TimerfdSettime(p.timer, 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(int64(p.sleep))}, nil)
	}
}
