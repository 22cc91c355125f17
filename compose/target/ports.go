package target

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"sync"
	"syscall"

	"github.com/clusterspec/clusterspec/internal/syserr"
)

// Client ports are chosen so that the bus port is valid, no client port is another one's bus port, and both are below
// 32768, where systems begin to take local ports for outgoing connections: one of those could take the port of a node
// that is down. The next 5000 ports belong to reference clusters outside the harness (reference/ports), which do not
// reserve theirs: their nodes could take the port of a node that is restarting.
const (
	firstPort = 11000
	lastPort  = firstPort + 4999
)

// Port is a client port with its bus port, reserved against other runs on this machine until Release, whether or not
// something listens there. The reservation is a file lock, so it ends with the process at the latest.
type Port struct {
	Number int
	lock   *os.File
	other  *Port // the reservation whose bus port we use; nil: our own
}

// ReservePort finds a client port that is free, as is its bus port.
func ReservePort() (*Port, error) {
	for range lastPort - firstPort {
		port, err := reserve(firstPort + rand.IntN(lastPort-firstPort+1))
		if errors.Is(err, errTaken) {
			continue
		}
		return port, err
	}
	return nil, fmt.Errorf("no free port from %d to %d whose bus port is free as well", firstPort, lastPort)
}

// Bus is the bus port.
func (p *Port) Bus() int {
	if p.other != nil {
		return p.other.Bus()
	}
	return p.Number + BusPortOffset
}

// MoveBus assigns the bus port of another client port, which it reserves as well.
func (p *Port) MoveBus() (err error) {
	p.other, err = ReservePort()
	return err
}

// Addr is the client address on this machine.
func (p *Port) Addr() string { return localAddr(p.Number) }

// Free reports whether both ports are free now.
func (p *Port) Free() bool { return canListen(p.Number) && canListen(p.Bus()) }

// Release ends the reservation. It may be called again.
func (p *Port) Release() error {
	if p.lock == nil {
		return nil
	}
	err := removeLock(p.lock)
	p.lock = nil
	if p.other != nil {
		err = errors.Join(err, p.other.Release())
	}
	return err
}

// PortIsReserved reports whether a process on this machine has reserved a client port.
func PortIsReserved(number int) bool {
	port, err := lockPort(number)
	if err != nil {
		return true
	}
	port.Release()
	return false
}

// PortDir is the folder of the lock files. Runs that use the same folder respect each other's ports. It ignores TMPDIR
// where possible, since that often differs by user or job, while the ports are the same.
func PortDir() string { return portDir() }

var portDir = sync.OnceValue(func() string {
	const name = "clusterspec-ports"
	if shared := filepath.Join("/tmp", name); runtime.GOOS != "windows" && makeShared(shared) == nil {
		return shared
	}
	return filepath.Join(os.TempDir(), name)
})

// makeShared creates a folder for all users of this machine.
func makeShared(dir string) error {
	const everybody = 0o1777
	err := os.Mkdir(dir, everybody)
	if errors.Is(err, os.ErrExist) {
		return nil
	}
	if err == nil {
		os.Chmod(dir, everybody|os.ModeSticky)
	}
	return err
}

var errTaken = errors.New("port is taken")

func reserve(number int) (*Port, error) {
	port, err := lockPort(number)
	if err != nil {
		return nil, err
	}
	if !port.Free() {
		return nil, errors.Join(errTaken, port.Release())
	}
	return port, nil
}

func lockPort(number int) (*Port, error) {
	if err := makeShared(PortDir()); err != nil {
		return nil, fmt.Errorf("making the folder of port locks: %w", err)
	}
	file, err := os.OpenFile(filepath.Join(PortDir(), strconv.Itoa(number)), os.O_RDWR|os.O_CREATE, 0o600)
	if errors.Is(err, os.ErrPermission) || syserr.FileInUse(err) {
		return nil, errTaken // another user's file, or one that is being removed
	}
	if err != nil {
		return nil, fmt.Errorf("locking port %d: %w", number, err)
	}
	if !tryLock(file) || !isCurrent(file) {
		file.Close()
		return nil, errTaken
	}
	return &Port{Number: number, lock: file}, nil
}

// isCurrent reports whether the open file still exists under its name.
func isCurrent(file *os.File) bool {
	ours, err := file.Stat()
	if err != nil {
		return false
	}
	theirs, err := os.Stat(file.Name())
	return err == nil && os.SameFile(ours, theirs)
}

func canListen(number int) bool {
	// A child that is forked meanwhile would keep listening until it has loaded its program. On other systems, package
	// net takes this lock itself.
	if runtime.GOOS == "linux" {
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
	}
	listener, err := net.Listen("tcp", localAddr(number))
	if err != nil {
		return false
	}
	listener.Close()
	return true
}

func localAddr(number int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(number)) }
