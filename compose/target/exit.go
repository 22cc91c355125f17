package target

import (
	"fmt"
	"strings"
	"syscall"
)

// ExitReporter knows how the processes of a node have ended.
type ExitReporter interface {
	// Exits returns the ends since the cluster was started, oldest first. Those that Kill has caused are left out.
	Exits() []Exit
}

// Exit is the end of a node's process or container.
type Exit struct {
	// Status is in the words of the system: "exit status 1", "signal: segmentation fault".
	Status string
	// Starting means that the node had not answered yet, and Stopped that it was asked to end.
	Starting, Stopped bool
}

// signalBase is what shells and container engines add to the number of the signal that has ended a process.
const signalBase = 128

// code returns the exit code, or -1 if the status has none.
func (e Exit) code() int {
	var word string
	code := -1
	fmt.Sscanf(e.Status, "exit %s %d", &word, &code)
	return code
}

// BySignal reports whether a signal has ended the process, or one that it had started.
func (e Exit) BySignal() bool {
	const lastSignal = 31
	return strings.HasPrefix(e.Status, "signal: ") || (e.code() > signalBase && e.code() <= signalBase+lastSignal)
}

// IsKill reports whether SIGKILL has ended the process.
func (e Exit) IsKill() bool { return e.isBy(syscall.SIGKILL) }

// IsClean reports whether the process has exited with 0, or had no handler for the request to stop.
func (e Exit) IsClean() bool { return e.code() == 0 || (e.Stopped && e.isBy(syscall.SIGTERM)) }

func (e Exit) isBy(s syscall.Signal) bool {
	return e.Status == "signal: "+s.String() || e.code() == signalBase+int(s)
}
