// Package usage reads from the kernel what the nodes of a cluster use: processor time, and bytes on the cluster bus.
package usage

import (
	"errors"
	"time"

	"github.com/clusterspec/clusterspec/bench/duet"
	"github.com/clusterspec/clusterspec/bench/rig"
)

// Reading is what some nodes have used so far.
type Reading struct {
	cpu  time.Duration
	sent map[uint64]uint64 // by socket
}

// Read reads the nodes of a server whose indexes are included.
func Read(s *rig.Server, included func(index int) bool) (now Reading, err error) {
	ports := make(map[uint16]bool)
	for i, n := range s.Cluster.Nodes() {
		if !included(i) {
			continue
		}
		if s.PID(i) == 0 {
			return Reading{}, errors.New("the nodes are not local processes")
		}
		cpu, err := duet.ProcessCPU(s.PID(i))()
		if err != nil {
			return Reading{}, err
		}
		now.cpu += cpu
		ports[uint16(n.BusPort())] = true
	}
	now.sent, err = bytesSent(ports)
	return now, err
}

// Since returns the difference to an earlier reading. Links that were closed in between do not count.
func (r Reading) Since(earlier Reading) (busBytes uint64, cpu time.Duration) {
	for socket, bytes := range r.sent {
		busBytes += bytes - earlier.sent[socket]
	}
	return busBytes, r.cpu - earlier.cpu
}
