package engine

import (
	"fmt"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/clock"
)

// FAILOVER, in standalone mode: a primary exchanges its role with a replica. Writes are paused until the replica has
// caught up; then the primary replicates it, and PSYNC with FAILOVER promotes it.

// pendingFailover is a FAILOVER in progress.
type pendingFailover struct {
	phase failoverPhase
	host  string // of the new primary; empty: any replica
	port  string
	until clock.Millis // deadline for the replica to catch up (mono)
	force bool         // fail over at the deadline even if data is lost
}

type failoverPhase uint8

const (
	failoverNone  failoverPhase = iota
	failoverWaits               // waiting for a replica to catch up
	failoverAsks                // waiting for the replica's promotion
)

// String returns the phase as in INFO.
func (p failoverPhase) String() string {
	return [...]string{"no-failover", "waiting-for-sync", "failover-in-progress"}[p]
}

func failOver(c *Call) {
	if c.Cluster != nil {
		c.Error("ERR FAILOVER not allowed in cluster mode. Use CLUSTER FAILOVER command instead.")
		return
	}
	if len(c.Args) == 2 && Is(c.Args[1], "ABORT") {
		if c.failover.phase == failoverNone {
			c.Error("ERR No failover in progress.")
			return
		}
		c.FailoverFailed("Failover manually aborted")
		c.OK()
		return
	}
	f, ok := c.failoverOptions()
	if !ok {
		return
	}
	target := c.replicaAt(f.host, f.port)
	switch {
	case c.failover.phase != failoverNone:
		c.Error("ERR FAILOVER already in progress.")
	case c.replica:
		c.Error("ERR FAILOVER is not valid when server is a replica.")
	case len(c.replicas) == 0:
		c.Error("ERR FAILOVER requires connected replicas.")
	case f.force && (f.host == "" || f.until == Never):
		c.Error("ERR FAILOVER with force option requires both a timeout and target HOST and IP.")
	case f.host != "" && target == nil:
		c.Error("ERR FAILOVER target HOST and PORT is not a replica.")
	case target != nil && !target.Replica.Online:
		c.Error("ERR FAILOVER target replica is not online.")
	default:
		c.Host.Notice("FAILOVER requested to " + f.target() + ".")
		f.phase = failoverWaits
		c.failover = f
		c.PauseWrites(Never)
		c.OK()
	}
}

// failoverOptions parses the options of FAILOVER, or replies with an error.
func (c *Call) failoverOptions() (f pendingFailover, ok bool) {
	f.until = Never
	for i := 1; i < len(c.Args); i++ {
		more := len(c.Args) - i - 1
		switch {
		case Is(c.Args[i], "TIMEOUT") && more >= 1 && f.until == Never:
			i++
			millis, ok := c.IntArg(i)
			if !ok {
				return f, false
			}
			if millis <= 0 {
				c.Error("ERR FAILOVER timeout must be greater than 0")
				return f, false
			}
			f.until = c.Now.Mono + clock.Millis(millis)
		case Is(c.Args[i], "TO") && more >= 2 && f.host == "":
			port, ok := c.IntArg(i + 2)
			if !ok {
				return f, false
			}
			f.host, f.port = string(c.Args[i+1]), strconv.FormatInt(port, 10)
			i += 2
		case Is(c.Args[i], "FORCE") && !f.force:
			f.force = true
		default:
			c.Error(ErrSyntax)
			return f, false
		}
	}
	return f, true
}

func (f *pendingFailover) target() string {
	if f.host == "" {
		return "any replica"
	}
	return f.host + ":" + f.port
}

// replicaAt returns the replica with an address, or nil.
func (e *Engine) replicaAt(host, port string) *Session {
	for _, s := range e.replicas {
		if s.replicaIP() == host && s.Replica.ListeningPort == port {
			return s
		}
	}
	return nil
}

// tickFailover continues when a replica has caught up or the deadline has passed.
func (e *Engine) tickFailover() {
	f := &e.failover
	if f.phase != failoverWaits {
		return
	}
	for _, s := range e.replicas {
		wanted := f.host == "" || s.replicaIP() == f.host && s.Replica.ListeningPort == f.port
		if wanted && s.Replica.Online && s.Replica.AckOffset == e.Source.Offset() {
			f.host, f.port = s.replicaIP(), s.Replica.ListeningPort
			e.Host.Notice("Failover target " + f.target() + " is synced, failing over.")
			e.changePlaces()
			return
		}
	}
	switch {
	case e.Now.Mono < f.until:
	case f.force:
		e.Host.Notice("Failover to " + f.target() + " time out exceeded, failing over.")
		e.changePlaces()
	default:
		e.FailoverFailed("Replica never caught up before timeout")
	}
}

// failoverDeadline returns when tickFailover is due (mono).
func (e *Engine) failoverDeadline() clock.Millis {
	if e.failover.phase != failoverWaits {
		return Never
	}
	return e.failover.until
}

// changePlaces starts to replicate the new primary. Writes stay paused until its promotion.
func (e *Engine) changePlaces() {
	f := &e.failover
	f.phase = failoverAsks
	e.followAs(f.host+" "+f.port, true)
}

// FailoverDone reports that the replica was promoted.
func (e *Engine) FailoverDone() {
	if e.failover.phase != failoverNone {
		e.failover = pendingFailover{}
		e.ResumeWrites()
	}
}

// FailoverFailed aborts the failover, and makes us a primary again if necessary.
func (e *Engine) FailoverFailed(reason string) {
	f := e.failover
	if f.phase == failoverNone {
		return
	}
	e.Host.Notice(fmt.Sprintf("Aborting failover to %s: %s", f.target(), reason))
	e.failover = pendingFailover{}
	if f.phase == failoverAsks {
		e.followAs("", false)
	}
	e.ResumeWrites()
}

// takeOver handles PSYNC with FAILOVER on a replica. It reports whether the PSYNC continues.
func (c *Call) takeOver() bool {
	c.Host.Warn("Failover request received for replid " + string(c.Args[1]) + ".")
	switch {
	case !c.replica:
		c.Error("ERR PSYNC FAILOVER can't be sent to a master.")
	case string(c.Args[1]) != c.Source.ID().String():
		c.Error("ERR PSYNC FAILOVER replid must match my replid.")
	case c.TakeOver == nil:
		c.Error("ERR PSYNC FAILOVER not allowed in cluster mode.")
	default:
		c.Host.Notice("MASTER MODE enabled (failover request from '" + c.Session.Addr + "')")
		c.nameOfPrimary("")
		c.TakeOver()
		return true
	}
	return false
}
