package engine

import (
	"fmt"

	"github.com/clusterspec/clusterspec/reference/clock"
)

// Relay sends a part of our primary's stream, unchanged, to our replicas after it was applied.
func (e *Engine) Relay(stream []byte) { e.send(stream) }

// Replicas returns the sessions of our replicas. The list is valid until one is added or removed.
func (e *Engine) Replicas() []*Session { return e.replicas }

// Following returns the number of our replicas.
func (e *Engine) Following() int { return len(e.replicas) }

// PingReplicas sends PING to replicas. It does nothing on a replica, which relays its primary's pings, and while writes
// are paused, as the offset must not grow.
func (e core) PingReplicas() {
	if !e.replica && len(e.replicas) > 0 && !e.pauses.stopWrites() {
		e.tellReplicas([]byte("ping"))
	}
}

// DropReplicas closes the links of all replicas, because our replication history has changed. They have to send PSYNC
// again.
func (e *Engine) DropReplicas() {
	for _, s := range append([]*Session(nil), e.replicas...) {
		e.disconnect(s)
	}
}

// DropSilentReplicas closes the links of replicas without an ACK within timeout (repl-timeout). See REPL-12.
func (e *Engine) DropSilentReplicas(timeout clock.Millis) {
	for _, s := range append([]*Session(nil), e.replicas...) {
		if s.Replica.awaitsSnapshot() || s.Replica.WantsSnapshot() && e.bufferOf(s) == 0 {
			s.Replica.AckAt = e.Now.Mono // it is our turn
		}
		if !s.Replica.Silent && e.Now.Mono-s.Replica.AckAt > timeout {
			doing := "streaming sync"
			if s.Replica.full != nil {
				doing = "full sync"
			}
			e.Host.Warn(fmt.Sprintf("Disconnecting timedout replica (%s): %s", doing, s.replicaName()))
			e.disconnect(s)
		}
	}
}
