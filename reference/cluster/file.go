package cluster

import (
	"errors"
	"fmt"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/nodesconf"
)

// Saving and loading nodes.conf (docs/protocol/nodes-conf.md).

// AppendFile appends the content of nodes.conf. It writes line by line for speed: while a large cluster forms, almost
// every frame leads to a save. See CONF-2.
func (m protocol) AppendFile(dst []byte) []byte {
	for _, p := range m.peers {
		if p.InHandshake() {
			continue
		}
		n := m.record(p)
		if p.Primary != nil {
			n.ShardID = p.Primary.ShardID // 7.2 refuses a file in which they differ
		}
		dst = nodesconf.AppendFileLine(dst, &n)
	}
	return nodesconf.AppendVars(dst, m.currentEpoch, m.lastVoteEpoch)
}

// record describes a peer for CLUSTER NODES and nodes.conf.
func (m protocol) record(p *Peer) nodesconf.Node {
	state := m.lineState(p)
	n := nodesconf.Node{
		ID: p.ID, IP: p.IP, Port: p.Port, BusPort: p.BusPort, Hostname: p.Hostname, Nodename: p.Nodename,
		Client: p.Client, Zone: p.Zone, ShardID: p.ShardID, Extra: p.extra,
		Flags: state.Flags, Primary: state.Primary, PingSent: state.PingSent, PongReceived: state.PongReceived,
		ConfigEpoch: state.ConfigEpoch, Connected: state.Connected, Slots: *p.Slots,
	}
	if m.options.TLS {
		n.TCPPort, n.HasTCPPort = p.PlainPort, true
	} else {
		n.TLSPort, n.HasTLSPort = p.PlainPort, true
	}
	if p == m.self {
		n.Migrating, n.Importing = m.migrating.list(), m.importing.list()
	}
	return n
}

// lineState is the part of a record that changes most. Replicas are listed with their primary's epoch.
func (m protocol) lineState(p *Peer) nodesconf.State {
	s := nodesconf.State{
		Flags: p.Flags, PingSent: p.PingSent, PongReceived: p.PongReceived,
		ConfigEpoch: p.ConfigEpoch, Connected: p.Connected(),
	}
	if p.Primary != nil {
		s.Primary = p.Primary.ID
		s.ConfigEpoch = p.Primary.ConfigEpoch
	}
	return s
}

// load restores the state from nodes.conf (clusterLoadConfig). See CONF-1.
func (m protocol) load(f *nodesconf.File) error {
	for i := range f.Nodes {
		if err := m.loadPeer(&f.Nodes[i]); err != nil {
			return err
		}
	}
	if m.self == nil {
		return errors.New("nodes.conf names no node as myself")
	}
	m.currentEpoch, m.lastVoteEpoch = f.CurrentEpoch, f.LastVoteEpoch
	for i := range f.Nodes {
		n := &f.Nodes[i]
		p := m.byID.find(&n.ID)
		m.currentEpoch = max(m.currentEpoch, p.ConfigEpoch)
		if primary := m.byID.find(&n.Primary); primary != nil && primary != p {
			m.attach(primary, p)
			if p.ShardID != primary.ShardID {
				p.ShardID = primary.ShardID
				m.save(false)
			}
		}
		for s := range n.Slots.All() {
			if m.owner[s] == nil {
				m.bind(s, p)
			}
		}
	}
	m.doubtLoaded()
	own := f.Myself()
	return errors.Join(m.loadOpen(&m.migrating, own.Migrating), m.loadOpen(&m.importing, own.Importing))
}

// loadPeer adds the peer of a line. Times are not restored: a time other than zero becomes now.
func (m protocol) loadPeer(n *nodesconf.Node) error {
	if m.byID.find(&n.ID) != nil {
		return fmt.Errorf("nodes.conf names node %s twice", n.ID)
	}
	p := m.newPeer(n.ID, n.Flags)
	p.IP, p.BusPort = n.IP, n.BusPort
	p.Port, p.PlainPort = m.loadPorts(n)
	p.Hostname, p.Nodename, p.extra = n.Hostname, n.Nodename, n.Extra
	p.Client, p.Zone = n.Client, n.Zone
	if !n.ShardID.IsZero() {
		p.ShardID = n.ShardID
	}
	if !p.IsReplica() {
		p.ConfigEpoch = n.ConfigEpoch // a replica's line has its primary's epoch
	}
	if n.PingSent != 0 {
		p.PingSent, p.pingSentAt = m.now.Wall, m.now.Mono
	}
	if n.PongReceived != 0 {
		p.PongReceived, p.pongReceivedAt = m.now.Wall, m.now.Mono
	}
	if p.Failed() {
		p.failedAt = m.now.Mono
	}
	if p.IsMyself() {
		if m.self != nil {
			return errors.New("nodes.conf names two nodes as myself")
		}
		m.self = p
		p.Flags &^= downFlags | bus.FlagNoAddr
		if !p.IsReplica() {
			p.Flags |= bus.FlagPrimary
		}
	}
	m.addPeer(p)
	return nil
}

// loadPorts returns the client ports of a line, that of the bus's kind (TLS or plain) first. The file may have been
// written while tls-cluster had the other value. See CONF-9.
func (m protocol) loadPorts(n *nodesconf.Node) (port, other uint16) {
	plain, secured := n.Port, n.TLSPort
	if n.HasTCPPort || m.options.TLS && !n.HasTLSPort {
		plain, secured = n.TCPPort, n.Port
	}
	if m.options.TLS {
		return secured, plain
	}
	return plain, secured
}

func (m protocol) loadOpen(slots *openSlots, list []nodesconf.Open) error {
	for _, o := range list {
		p := m.byID.find(&o.Node)
		if p == nil {
			return fmt.Errorf("nodes.conf opens slot %d to node %s, which it does not name", o.Slot, o.Node)
		}
		slots.set(o.Slot, p)
	}
	return nil
}
