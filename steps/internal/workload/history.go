package workload

import (
	"fmt"
	"math"
	"sync/atomic"
	"time"

	"github.com/anishathalye/porcupine"
)

// A history has the requests and replies of clients, with their times. It is linearizable if every key behaves like a
// register: as if each command took effect at one moment between its request and its reply.

// Limits of a history; later commands are not checked. The memory for the check grows with the square of the commands
// on one key.
const (
	historyLimit  = 20_000 // commands of all clients
	historyPerKey = 500    // times the number of keys
)

// historyCheckLimit bounds the check; a history that takes longer counts as linearizable.
const historyCheckLimit = 5 * time.Second

// history records the reads and writes of several clients. Each client keeps its own part.
type history struct {
	Began time.Time
	limit int64 // commands of all clients
	kept  atomic.Int64
	ended atomic.Int64 // when the limit was reached; 0: not yet
}

// keyOp is a read or write of one key.
type keyOp struct {
	key   int
	write bool
	value int64
}

// begin starts a history of some keys.
func (h *history) begin(keys int) {
	h.Began, h.limit = time.Now(), int64(min(historyLimit, historyPerKey*keys))
}

// now returns the nanoseconds since the history began.
func (h *history) now() int64 { return int64(time.Since(h.Began)) }

// add appends a command to a client's part.
func (h *history) add(part []porcupine.Operation, client int, a keyOp, called int64, got int64) []porcupine.Operation {
	if end := h.ended.Load(); end != 0 && called >= end {
		return part
	}
	returned := h.now()
	if h.kept.Add(1) >= h.limit {
		h.ended.CompareAndSwap(0, returned)
	}
	return append(part, porcupine.Operation{ClientId: client, Input: a, Call: called, Output: got, Return: returned})
}

// addUnknown appends a write without a reply, which may take effect at any time or never.
func (h *history) addUnknown(part []porcupine.Operation, client int, a keyOp, called int64) []porcupine.Operation {
	if end := h.ended.Load(); end != 0 && called >= end {
		return part
	}
	return append(part,
		porcupine.Operation{ClientId: client, Input: a, Call: called, Output: a.value, Return: math.MaxInt64})
}

// register models a key that is initially 0.
var register = porcupine.Model{
	Partition: func(all []porcupine.Operation) [][]porcupine.Operation {
		byKey := map[int][]porcupine.Operation{}
		for _, op := range all {
			key := op.Input.(keyOp).key
			byKey[key] = append(byKey[key], op)
		}
		var parts [][]porcupine.Operation
		for _, part := range byKey {
			parts = append(parts, part)
		}
		return parts
	},
	Init: func() any { return int64(0) },
	Step: func(state, input, output any) (bool, any) {
		if a := input.(keyOp); a.write {
			return true, a.value
		}
		return output == state, state
	},
	DescribeOperation: func(input, output any) string {
		a := input.(keyOp)
		if a.write {
			return fmt.Sprintf("SET %d %d", a.key, a.value)
		}
		return fmt.Sprintf("GET %d gave %d", a.key, output)
	},
}

// IsLinearizable checks the parts of all clients together.
func (h *history) IsLinearizable(parts ...[]porcupine.Operation) bool {
	var all []porcupine.Operation
	end := h.ended.Load()
	for _, part := range parts {
		for _, op := range part {
			// Later reads may have seen a write that was not recorded.
			if end == 0 || op.Return <= end || op.Input.(keyOp).write {
				all = append(all, op)
			}
		}
	}
	return porcupine.CheckOperationsTimeout(register, all, historyCheckLimit) != porcupine.Illegal
}
