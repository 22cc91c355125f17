// Package enginetest tests commands through the exported part of an Engine: by their replies, next to redis-server, or
// against its recorded replies.
package enginetest

import (
	"bufio"
	"bytes"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/cluster"
	_ "github.com/clusterspec/clusterspec/reference/command" // installs the data types
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/internal/enginetest/redistest"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/migration"
	"github.com/clusterspec/clusterspec/reference/oracle"
	"github.com/clusterspec/clusterspec/reference/replication"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Node is an Engine that owns all slots.
type Node struct {
	*engine.Engine
	t       testing.TB
	clients uint64
}

// New returns a node with options, each a name and a value.
func New(t testing.TB, options ...string) *Node {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	n := &Node{t: t, Engine: &engine.Engine{Now: wallClock(), DB: keyspace.New(), Config: config.New(), Host: host{},
		Rand: rand.New(rand.NewPCG(1, 2)), Source: replication.NewSource(replication.ID{}, 1<<20)}}
	for options = append([]string{"save", ""}, options...); len(options) > 0; options = options[2:] {
		must(n.Config.SetAtStart(options[0], options[1]))
	}
	setup := cluster.Config{Port: 7000, BusPort: 17000, Options: cluster.DefaultOptions(), Data: data{n.DB},
		Rand: rand.New(rand.NewPCG(3, 4))}
	setup.Options.StartupDelay = 0
	var err error
	n.Cluster, err = cluster.New(setup, n.Now)
	must(err)
	must(n.Cluster.AddSlots(n.Now, []slot.Range{{From: 0, To: slot.Count - 1}}))
	n.Start()
	n.Cluster.Tick(n.Now)
	n.Cluster.BeforeSleep(n.Now)
	n.Cluster.Effects()
	return n
}

// Like returns a node that emulates the release of a server.
func Like(t testing.TB, server *oracle.Server, options ...string) *Node {
	t.Helper()
	return New(t, append(options, "compatibility", redistest.Release(server).Compatibility())...)
}

func wallClock() clock.Instant {
	now := clock.Millis(time.Now().UnixMilli())
	return clock.Instant{Mono: now, Wall: now}
}

// Client opens a session.
func (n *Node) Client() *engine.Session {
	n.clients++
	s := &engine.Session{ID: n.clients, Addr: "127.0.0.1:50000", Laddr: "127.0.0.1:7000", Since: n.Now}
	n.Open(s)
	return s
}

// Replica opens a session whose replies are the replication stream.
func (n *Node) Replica() *engine.Session {
	n.Source.Open(replication.NewID(n.Rand))
	s := n.Client()
	s.Replica = &engine.ReplicaLink{Online: true}
	n.Follow(s, true)
	return s
}

// CatchUp applies the stream that a session of Replica has got.
func (n *Node) CatchUp(replica *engine.Session) {
	n.t.Helper()
	parser := resp.Parser{Limits: resp.DefaultLimits()}
	for stream := replica.Reply.Buf; len(stream) > 0; {
		args, length, err := parser.Next(stream)
		if err != nil || length == 0 {
			n.t.Fatalf("the stream ends in %q: %v", stream, err)
		}
		n.Apply(args)
		stream = stream[length:]
	}
}

// Send runs a request. The session has its reply, and no earlier one.
func (n *Node) Send(s *engine.Session, args ...string) engine.Status {
	request := make([][]byte, len(args))
	for i, arg := range args {
		request[i] = []byte(arg)
	}
	s.Reply.Buf = s.Reply.Buf[:0]
	return n.Execute(s, request)
}

// Do runs a request and returns the reply.
func (n *Node) Do(s *engine.Session, args ...string) string {
	n.Send(s, args...)
	return string(s.Reply.Buf)
}

// Want runs a request that must get this reply.
func (n *Node) Want(s *engine.Session, reply string, args ...string) {
	n.t.Helper()
	if got := n.Do(s, args...); got != reply {
		n.t.Fatalf("%s gave %q, want %q", strings.Join(args, " "), got, reply)
	}
}

// Pass advances the time.
func (n *Node) Pass(d clock.Millis) { n.Tick(n.Now.Add(d)) }

// takeValue removes and returns the first reply or message for a session, or nil.
func takeValue(s *engine.Session) []byte {
	v, err := redistest.ReadValue(bufio.NewReader(bytes.NewReader(s.Reply.Buf)), nil)
	if err != nil {
		return nil
	}
	s.Reply.Buf = bytes.Clone(s.Reply.Buf[len(v):])
	return v
}

// host has no connections, files or log.
type host struct{}

func (host) Dirty(*engine.Session)                           {}
func (host) Resume(*engine.Session)                          {}
func (host) Disconnect(*engine.Session)                      {}
func (host) Migrate(*migration.Job)                          {}
func (host) SaveClusterConfig(*engine.Session)               {}
func (host) Sleep(clock.Micros)                              {}
func (host) Shutdown()                                       {}
func (host) Dump(engine.DumpStep)                            {}
func (host) Notice(string)                                   {}
func (host) Warn(string)                                     {}
func (host) PrimaryLink() engine.PrimaryLink                 { return engine.PrimaryLink{} }
func (host) LinkBuffer(cluster.LinkID) (allocated, used int) { return 0, 0 }
func (host) Buffers(*engine.Session) engine.Buffers          { return engine.Buffers{} }
func (host) Unapplied(string, string)                        {}
func (host) CutPrimaryLink() bool                            { return false }

// data is the cluster.Data of a primary.
type data struct{ db *keyspace.DB }

func (d data) KeysInSlot(s slot.Slot) int      { return d.db.LenSlot(s) }
func (d data) Keys() int                       { return d.db.Len() }
func (data) ReplicationOffset() uint64         { return 0 }
func (data) PrimaryLink() (bool, clock.Millis) { return false, 0 }
