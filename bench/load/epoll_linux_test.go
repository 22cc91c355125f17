package load

import (
	"runtime"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Old seccomp rules for containers refuse unknown system calls such as epoll_pwait2 with EPERM.
func TestPollerWithoutPwait2(t *testing.T) {
	done := make(chan bool)
	go func() {
		defer close(done)
		runtime.LockOSThread() // not unlocked, so that the thread ends with its rules
		if err := forbid(unix.SYS_EPOLL_PWAIT2, unix.EPERM); err != nil {
			t.Log("this kernel takes no rules: ", err)
			return
		}
		opened, err := newEpoll()
		if err != nil {
			t.Error(err)
			return
		}
		p := opened.(*epoll)
		defer p.close()
		var ends [2]int
		if err := unix.Pipe2(ends[:], unix.O_CLOEXEC|unix.O_NONBLOCK); err != nil {
			t.Error(err)
			return
		}
		defer unix.Close(ends[0])
		defer unix.Close(ends[1])
		if err := (&epollSocket{fd: ends[0], epoll: p.fd, tag: 7}).watch(unix.EPOLL_CTL_ADD); err != nil {
			t.Error(err)
		}
		if got := p.wait(time.Millisecond); len(got) != 0 || !p.coarse {
			t.Errorf("%d events before there was anything, and the call was not refused: %v", len(got), !p.coarse)
		}
		unix.Write(ends[1], []byte("x"))
		if got := p.wait(time.Millisecond); len(got) != 1 || got[0] != (event{tag: 7, readable: true}) {
			t.Errorf("there is data, and the poller says %v", got)
		}
	}()
	<-done
}

// forbid makes the kernel refuse a system call of this thread.
func forbid(call uint32, errno unix.Errno) error {
	rules := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: 0}, // number of the system call
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: call, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(errno)},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(rules)), Filter: &rules[0]}
	err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
	if err == nil {
		err = unix.Prctl(unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER, uintptr(unsafe.Pointer(&program)), 0, 0)
	}
	return err
}
