// Package exits records how the processes of a node end.
package exits

import (
	"slices"

	"github.com/clusterspec/clusterspec/compose/target"
)

// History has the ends of a node's processes. Its owner serializes the calls.
type History struct {
	ended []target.Exit

	// The rest is about the latest process.
	isRunning, isKilled bool
	next                target.Exit
}

// Started notes a new process.
func (h *History) Started() {
	h.isRunning, h.isKilled, h.next = true, false, target.Exit{Starting: true}
}

// Ready notes that the process has answered.
func (h *History) Ready() { h.next.Starting = false }

// Stopping notes that the process is asked to end.
func (h *History) Stopping() { h.next.Stopped = true }

// Killing notes that the process is killed.
func (h *History) Killing() { h.isKilled = true }

// Ended notes the status of the process, unless it has been noted before. A process that is killed counts only if
// another signal came first.
func (h *History) Ended(status string) {
	h.next.Status = status
	hasCrashed := h.next.BySignal() && !h.next.IsKill()
	if h.isRunning && (!h.isKilled || hasCrashed) {
		h.ended = append(h.ended, h.next)
	}
	h.isRunning = false
}

// All returns the ends, oldest first.
func (h *History) All() []target.Exit { return slices.Clone(h.ended) }
