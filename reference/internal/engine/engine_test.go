package engine

import (
	"bufio"
	"bytes"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/enginetest/redistest"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/migration"
	"github.com/clusterspec/clusterspec/reference/nodesconf"
	"github.com/clusterspec/clusterspec/reference/oracle"
	"github.com/clusterspec/clusterspec/reference/replication"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// testHost is a Host that records the calls.
type testHost struct {
	steps        []DumpStep
	log          []string
	resumed      []*Session
	disconnected []*Session
	jobs         []*migration.Job
	saving       []*Session
	down         bool
	link         PrimaryLink
	asleep       clock.Micros
	cuts         int // number of calls of CutPrimaryLink
}

func (h *testHost) Dirty(*Session)                   {}
func (h *testHost) Resume(s *Session)                { h.resumed = append(h.resumed, s) }
func (h *testHost) Disconnect(s *Session)            { h.disconnected = append(h.disconnected, s) }
func (h *testHost) Migrate(job *migration.Job)       { h.jobs = append(h.jobs, job) }
func (h *testHost) Connect(*Session, string, uint16) {}
func (h *testHost) Unwritten(*Session) int           { return 0 }
func (h *testHost) SaveClusterConfig(s *Session)     { h.saving = append(h.saving, s) }
func (h *testHost) Sleep(d clock.Micros)             { h.asleep += d }
func (h *testHost) Crash(string)                     { h.down = true }
func (h *testHost) Shutdown()                        { h.down = true }
func (h *testHost) Buffers(*Session) Buffers         { return Buffers{} }
func (h *testHost) Unapplied(string, string)         {}
func (h *testHost) Dump(step DumpStep)               { h.steps = append(h.steps, step) }
func (h *testHost) Notice(line string)               { h.log = append(h.log, line) }
func (h *testHost) Warn(line string)                 { h.log = append(h.log, line) }
func (h *testHost) PrimaryLink() PrimaryLink         { return h.link }

func (h *testHost) LinkBuffer(cluster.LinkID) (allocated, used int) { return 0, 0 }

func (h *testHost) CutPrimaryLink() bool {
	if h.link.State != "connected" {
		return false
	}
	h.cuts++
	return true
}

// testData implements cluster.Data for an Engine.
type testData struct{ db *keyspace.DB }

func (d testData) KeysInSlot(s slot.Slot) int        { return d.db.LenSlot(s) }
func (d testData) Keys() int                         { return d.db.Len() }
func (d testData) ReplicationOffset() uint64         { return 0 }
func (d testData) PrimaryLink() (bool, clock.Millis) { return false, 0 }

// bench is an Engine with everything that it needs, for tests.
type bench struct {
	*Engine
	t      testing.TB
	host   *testHost
	nextID uint64
}

// testSetup has the differences from a single cluster node that owns all slots.
type testSetup struct {
	file    *nodesconf.File // nil: a fresh node with all slots
	options map[string]string
	defects string
	// like is the server whose release to emulate. The options say how to emulate Redis 7.0.
	like *oracle.Server
}

func newBench(t testing.TB, setup testSetup) *bench {
	t.Helper()
	options := config.New()
	options.SetAtStart("save", "") // snapshots have their own tests
	for name, value := range setup.options {
		if err := options.SetAtStart(name, value); err != nil {
			t.Fatal(err)
		}
	}
	if setup.like != nil {
		if value := redistest.Release(setup.like).Compatibility(); value != "default" {
			if err := options.SetAtStart("compatibility", value); err != nil {
				t.Fatal(err)
			}
		}
	}
	defects, err := defect.Parse(setup.defects)
	if err != nil {
		t.Fatal(err)
	}
	b := &bench{t: t, host: &testHost{}}
	b.Engine = &Engine{
		Now: wallClock(), DB: keyspace.New(), Config: options, Host: b.host,
		Rand: rand.New(rand.NewPCG(1, 2)), Defects: defects,
		Source: replication.NewSource(replication.ID{}, 1<<20),
	}
	machineOptions := cluster.DefaultOptions()
	machineOptions.StartupDelay = 0
	port := uint16(7000)
	if setup.file != nil {
		port = setup.file.Myself().Port
	}
	b.Cluster, err = cluster.New(cluster.Config{
		File: setup.file, Port: port, BusPort: port + 10000, Options: machineOptions,
		Data: testData{b.DB}, Rand: rand.New(rand.NewPCG(3, 4)),
	}, b.Now)
	if err != nil {
		t.Fatal(err)
	}
	if setup.file == nil {
		if err := b.Cluster.AddSlots(b.Now, []slot.Range{{From: 0, To: slot.Count - 1}}); err != nil {
			t.Fatal(err)
		}
	}
	b.Start()
	b.settle()
	return b
}

// settle advances the time until the cluster state is ok.
func (b *bench) settle() {
	b.Cluster.Tick(b.Now)
	b.Cluster.BeforeSleep(b.Now)
	b.Cluster.Effects()
}

// wallClock returns the real time, for comparisons with a real server.
func wallClock() clock.Instant {
	now := clock.Millis(time.Now().UnixMilli())
	return clock.Instant{Mono: now, Wall: now}
}

// client opens a session.
func (b *bench) client() *Session {
	b.nextID++
	s := &Session{ID: b.nextID, Addr: "127.0.0.1:50000", Laddr: "127.0.0.1:7000", Since: b.Now}
	b.Open(s)
	return s
}

// do runs a request and returns the reply, with all of a snapshot that has no end mark.
func (b *bench) do(s *Session, args ...string) string {
	s.Reply.Buf = s.Reply.Buf[:0]
	b.Execute(s, words(args...))
	for s.Replica != nil && s.Replica.full != nil && s.Replica.full.mark == "" {
		b.SendSnapshot(s)
	}
	return string(s.Reply.Buf)
}

// words converts strings to the arguments of a request.
func words(args ...string) [][]byte {
	request := make([][]byte, len(args))
	for i, arg := range args {
		request[i] = []byte(arg)
	}
	return request
}

// takeValue removes and returns the first reply or message for a session, or nil.
func takeValue(s *Session) []byte {
	v, err := redistest.ReadValue(bufio.NewReader(bytes.NewReader(s.Reply.Buf)), nil)
	if err != nil {
		return nil
	}
	s.Reply.Buf = append([]byte(nil), s.Reply.Buf[len(v):]...)
	return v
}

// put stores a string; expireAt is 0 or a Unix time.
func (b *bench) put(key, value string, expireAt clock.Millis) {
	b.DB.Set(b.SlotOf([]byte(key)), []byte(key),
		keyspace.Value{Kind: keyspace.String, Str: []byte(value), ExpireAt: expireAt})
}
