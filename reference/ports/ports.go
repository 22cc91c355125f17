// Package ports finds free ports, for clusters in this process and for tests.
package ports

import (
	"fmt"
	"math/rand/v2"
	"net"
	"runtime"
	"strconv"
	"syscall"
)

// BusOffset is the distance of the default bus port from the client port.
const BusOffset = 10000

// Free returns client ports that are free together with their bus ports.
func Free(count int) ([]int, error) {
	// All ports are held until the last one is found, so that none is returned twice. They are below the range for
	// outgoing connections, and the search starts at a random port, so that another process rarely takes one before its
	// node starts. The 5000 ports before these are for the conformance suite, whose nodes are restarted.
	const first, last = 16000, 21000
	if runtime.GOOS == "linux" { // a child that is forked meanwhile would hold the ports a little longer
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
	}
	var held []net.Listener
	defer func() {
		for _, l := range held {
			l.Close()
		}
	}()
	hold := func(port int) bool {
		l, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
		if err == nil {
			held = append(held, l)
		}
		return err == nil
	}
	var ports []int
	from := rand.IntN(last - first)
	for i := 0; i < last-first && len(ports) < count; i++ {
		if port := first + (from+i)%(last-first); hold(port) && hold(port+BusOffset) {
			ports = append(ports, port)
		}
	}
	if len(ports) < count {
		return nil, fmt.Errorf("only %d of %d ports are free from %d to %d, each with the port %d above it", len(ports),
			count, first, last, BusOffset)
	}
	return ports, nil
}

// ForTest returns a free port, or fails the test.
func ForTest(t interface {
	Helper()
	Fatal(args ...any)
}) int {
	t.Helper()
	ports, err := Free(1)
	if err != nil {
		t.Fatal(err)
	}
	return ports[0]
}
