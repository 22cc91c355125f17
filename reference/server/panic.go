package server

import (
	"runtime/debug"

	"github.com/clusterspec/clusterspec/reference/internal/crash"
	"github.com/clusterspec/clusterspec/reference/node"
)

// A panic stops its node like a kill, and leaves the process alone: that may have other nodes, and somebody's tests.

// protect runs a part of the node. It reports whether that has returned. Otherwise the panic is logged, whatever the
// level of the log is, and is the node's error.
func (s *Server) protect(f func()) (returned bool) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true)) // keys are stored outside of Go's heap
	defer func() {
		if problem := recover(); problem != nil {
			err := &crash.Panic{Value: problem, Stack: debug.Stack()}
			s.panicked.CompareAndSwap(nil, err)
			s.log.write('M', node.Warning, err.Error())
		}
	}()
	f()
	return true
}

// background runs a part of the node in a goroutine of its own.
func (s *Server) background(f func()) {
	go func() {
		if !s.protect(f) {
			s.Kill()
		}
	}()
}
