//go:build !linux

package server

import (
	"net"

	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// pages is nil: without memory_linux.go, keys are on the Go heap.
var pages keyspace.Memory

// newLoop returns the loop for package net.
func newLoop(d *driver, client, bus []net.Listener) (loop, error) {
	return newPortable(d, client, bus), nil
}
