package cluster

import (
	"errors"
	"fmt"
	"math/rand/v2"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Machine is the cluster protocol of one node.
type Machine struct {
	options       Options
	data          Data
	rand          *rand.Rand
	port, busPort uint16        // ports we listen on, whatever is announced
	tlsPort       uint16        // likewise; 0: none
	now           clock.Instant // time of the current input

	self      *Peer
	peers     []*Peer // all nodes including ourselves, in the order they were added
	byID      directory
	blacklist blacklist

	currentEpoch, lastVoteEpoch uint64

	owner                [slot.Count]*Peer
	notClaiming          slot.Set // slots that their owner no longer claims (docs/protocol/claims.md)
	migrating, importing openSlots
	served               slot.Set // slots of our shard at the last BeforeSleep
	released             slot.Set // slots taken from any owner since then
	servedVersion        uint64   // version at the last BeforeSleep

	up           bool
	downBecause  string       // why the cluster is down; empty: it is up
	size         int          // primaries with slots at the last state update
	suspects     int          // peers in PFAIL at the last cron
	startedAt    clock.Millis // time of the first state update; never: none yet
	minorityAt   clock.Millis // when we last could not reach a majority
	election     election
	manual       manual
	replicating  bool // a Follow is in effect
	changedShard bool // we replicate a primary of another shard, and no Follow has said so yet

	links    map[LinkID]*link // for lookups only
	lastLink LinkID

	interference Interference

	nextCron clock.Millis
	crons    uint64
	pings    uint64 // number of pings, pongs and meets built; identifies the current one

	wantSave, wantSync, wantState, wantFailover bool // work for BeforeSleep

	effects, effectsGiven []Effect
	frames                []*bus.Frame // reused; framesUsed of them are in effects
	framesUsed            int
	gossiped              []*Peer // reused: peers in a gossip section
	stats                 Stats
	version               uint64
	nodesText             nodesText

	faults
}

// protocol has the rules: the methods of a Machine. See "Deliberate errors" in doc.go for why it is a type of its own.
type protocol struct{ *Machine }

// New creates the machine of a node that starts or restarts at now.
func New(cfg Config, now clock.Instant) (*Machine, error) {
	if cfg.Data == nil || cfg.Rand == nil {
		return nil, errors.New("starting the cluster machine: Config.Data and Config.Rand must be set")
	}
	m := &Machine{
		options: cfg.Options, data: cfg.Data, rand: cfg.Rand, faults: faults{defects: cfg.Defects},
		port: cfg.Port, busPort: cfg.BusPort, tlsPort: cfg.TLSPort, now: now,
		links:     make(map[LinkID]*link),
		startedAt: never, minorityAt: never, nextCron: now.Mono,
		election: election{scheduledAt: never},
	}
	if cfg.File == nil || len(cfg.File.Nodes) == 0 {
		m.self = m.newPeer(m.newID(), bus.FlagMyself|bus.FlagPrimary)
		m.addPeer(m.self)
		m.save(true)
	} else if err := m.load(cfg.File); err != nil {
		return nil, fmt.Errorf("starting the cluster machine: %w", err)
	}
	if cfg.IP != "" {
		m.self.IP = cfg.IP
	}
	m.begin()
	return m, nil
}

// begin announces our address, and has the first turn decide the state of the cluster.
func (m protocol) begin() {
	m.announce()
	m.served = m.shardSlots()
	m.wantState = true
}

// Options returns the settings.
func (m protocol) Options() Options { return m.options }

// SetOptions changes the settings, for CONFIG SET.
func (m protocol) SetOptions(o Options, now clock.Instant) {
	m.now = now
	if o.AnnounceIP == "" && m.options.AnnounceIP != "" {
		m.self.IP = "" // learn it again (clusterUpdateMyselfIp)
	}
	if o.TLS != m.options.TLS {
		for _, p := range m.peers {
			p.Port, p.PlainPort = p.PlainPort, p.Port
		}
	}
	m.options = o
	m.announce()
	m.changed()
	m.save(false)
	m.wantState = true
}

// ListensOn changes the client port without TLS, and announces it.
func (m protocol) ListensOn(port uint16) { m.ListensAt(port, m.tlsPort) }

// ListensAt changes both client ports, and announces them.
func (m protocol) ListensAt(port, tlsPort uint16) {
	m.port, m.tlsPort = port, tlsPort
	m.announce()
	m.changed()
	m.save(false)
}

// announce updates our own entry from the options. See ADDRESS-1, ADDRESS-5.
func (m protocol) announce() {
	p, o := m.self, &m.options
	if o.AnnounceIP != "" {
		p.IP = o.AnnounceIP
	}
	p.Port, p.PlainPort, p.BusPort = m.port, m.tlsPort, m.busPort
	if o.AnnouncePort != 0 {
		p.Port = o.AnnouncePort
	}
	if o.AnnounceTLSPort != 0 {
		p.PlainPort = o.AnnounceTLSPort
	}
	if o.TLS {
		p.Port, p.PlainPort = p.PlainPort, p.Port
	}
	if o.AnnounceBusPort != 0 {
		p.BusPort = o.AnnounceBusPort
	}
	p.Hostname, p.Nodename = o.AnnounceHostname, o.AnnounceNodename
	p.Client, p.Zone = o.AnnounceClient, plainText(o.Zone)
	if o.ReplicaNoFailover {
		m.setFlags(p, bus.FlagNoFailover, 0)
	} else {
		m.setFlags(p, 0, bus.FlagNoFailover)
	}
}

// PortFor is the client port that a node announces, with TLS or without.
func (m protocol) PortFor(p *Peer, secured bool) uint16 {
	switch {
	case secured && p.Client.TLSPort != 0:
		return p.Client.TLSPort
	case !secured && p.Client.Port != 0:
		return p.Client.Port
	}
	return m.ClientPort(p, secured)
}

// ClientPort is the port where other nodes connect as clients, with TLS or without. If a node is not known to have such
// a port, it is the one that it has.
func (m protocol) ClientPort(p *Peer, secured bool) uint16 {
	if secured == m.options.TLS || p.PlainPort == 0 {
		return p.Port
	}
	return p.PlainPort
}

// Secured reports whether the bus uses TLS.
func (m protocol) Secured() bool { return m.options.TLS }

// BeforeSleep does the work that the inputs of the turn left, and emits Save if nodes.conf must be written
// (clusterBeforeSleep). Redis saves the epoch of an election one turn after the vote request; here it happens in the
// same turn.
func (m protocol) BeforeSleep(now clock.Instant) {
	m.now = now
	m.continueManual()
	for m.wantFailover {
		m.wantFailover = false
		m.runForPrimary()
	}
	if m.wantState {
		m.updateState()
	}
	m.noteSlotsGone()
	if m.wantSave {
		m.emit(Save{Sync: m.wantSync})
		m.wantSave, m.wantSync = false, false
	}
}

// save has nodes.conf written in this turn.
func (m protocol) save(sync bool) {
	m.wantSave = true
	m.wantSync = m.wantSync || sync
}

// changed increments Version. For smaller changes see restated.
func (m protocol) changed() { m.version++ }

// Myself returns our own node.
func (m protocol) Myself() *Peer { return m.self }

// Peers lists all nodes, including ourselves and those in handshake. The order changes only when nodes are added or
// removed. The slice is read-only and valid until the next input.
func (m protocol) Peers() []*Peer { return m.peers }

// Peer finds a node by its id, or returns nil.
func (m protocol) Peer(id bus.NodeID) *Peer { return m.byID.find(&id) }

// CurrentEpoch is the highest epoch seen in the cluster.
func (m protocol) CurrentEpoch() uint64 { return m.currentEpoch }

// LastVoteEpoch is the epoch of our last vote.
func (m protocol) LastVoteEpoch() uint64 { return m.lastVoteEpoch }

// Version grows whenever CLUSTER NODES, SLOTS, SHARDS or a redirect may have changed. It ignores times, link states,
// PFAIL and replication offsets, except that an offset becomes zero or is no longer zero: SLOTS hides replicas without
// one.
func (m protocol) Version() uint64 { return m.version }
