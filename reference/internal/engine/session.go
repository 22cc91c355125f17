package engine

import (
	"net/netip"

	"github.com/clusterspec/clusterspec/reference/acl"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// Session is a client's connection.
type Session struct {
	ID    uint64
	Addr  string // host:port of the client
	Laddr string // host:port of this node
	Name  string // from CLIENT SETNAME
	Since clock.Instant
	Unix  bool // connected over the unix socket

	In, Out int // bytes received and sent

	// Secured is set for TLS connections. Redirections then name TLS ports.
	Secured bool

	ipv6   bool   // connected over IPv6, so it gets IPv6 addresses
	direct string // address it connected to, for direct clients (cluster_addresses.go)

	// Reply collects data for the client, in order. The node sends and clears it.
	Reply resp.Writer

	// Asking is set by ASKING, for the next command. If that is MULTI, it lasts until EXEC.
	Asking bool
	// ReadOnly is set by READONLY: a replica may serve reads of its primary's slots.
	ReadOnly bool
	// Primary marks the session that applies our primary's stream: no redirections and no replies.
	Primary bool
	// Replica is set after PSYNC or SYNC; nil for other clients.
	Replica *ReplicaLink

	database      int // selected database
	user          *acl.User
	authenticated bool
	locked        bool // it has to authenticate first
	held          bool // its request waited for a replica to take over, on a node with a defect
	guarded       bool // requests need permission checks: it is locked, or its user is restricted
	silence       silence
	requests      int // number of requests
	noEvict       bool
	noTouch       bool
	importSource  bool
	counted       int       // its memory, as counted in Engine.eviction.besides
	monitors      bool      // MONITOR is on
	debugs        bool      // the next script runs in the debugger (SCRIPT DEBUG)
	debugging     bool      // it does: requests are commands to the debugger
	library       library   // CLIENT SETINFO
	tracking      *tracking // CLIENT TRACKING; nil: off
	closing       bool      // Host.Disconnect was called: ignore further requests
	lastCommand   *Command
	lastActive    clock.Instant // when it last sent a request or got something

	queue         *queue // between MULTI and EXEC
	watching      []watchedKey
	watchBroken   bool // a watched key has changed: EXEC fails
	subscriptions subscriptions
	wait          wait             // state while Blocked
	move          *slotMove        // the atomic migration that uses the connection
	peerID        string           // cluster node id of the other side, if it has sent one
	internal      bool             // authenticated as a Redis node, which allows only CLUSTER SYNCSLOTS
	following     replicationState // replication.go
}

// Authenticated reports whether the client has authenticated. Before that, its requests must be small.
func (s *Session) Authenticated() bool { return !s.locked }

// Subscribed reports whether the client has subscriptions, for the class of client-output-buffer-limit.
func (s *Session) Subscribed() bool { return s.subscribed() }

// Monitors reports whether the client has sent MONITOR.
func (s *Session) Monitors() bool { return s.monitors }

// Moves reports whether the connection belongs to an atomic slot migration.
func (s *Session) Moves() bool { return s.move != nil }

// local reports whether the client is on the same host.
func (s *Session) local() bool {
	addr, err := netip.ParseAddrPort(s.Addr)
	return s.Unix || err == nil && addr.Addr().Unmap().IsLoopback()
}

// silence is the mode of CLIENT REPLY.
type silence uint8

const (
	answerAll  silence = iota
	skipNext           // during CLIENT REPLY SKIP
	skipThis           // during the request after it
	answerNone         // CLIENT REPLY OFF
)

// ReplyMax returns the size of unread replies at which the client is closed; 0: there is no limit.
func (c *Call) ReplyMax() int {
	limits := c.Config.OutputLimits()
	switch {
	case c.Reply != &c.Session.Reply: // for a script
		return 0
	case c.Session.subscribed():
		return int(limits.PubSub.HardBytes)
	}
	return int(limits.Normal.HardBytes)
}
