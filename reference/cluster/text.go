package cluster

import (
	"bytes"
	"fmt"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/nodesconf"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Stats counts messages of the bus by type. Messages of unknown types are not counted.
type Stats struct {
	Sent, Received [bus.TypeCount]uint64
	ReceivedBytes  uint64 // includes frames of unknown types
	SentBytes      uint64
	// PubSub and Module are the parts of these sums for such messages: sent and received.
	PubSub, Module [2]uint64
	// LinksOverflowed counts the links that were closed because of cluster-link-sendbuf-limit.
	LinksOverflowed uint64
}

func (s *Stats) received(t bus.Type, wireBytes int) {
	s.ReceivedBytes += uint64(wireBytes)
	s.countPart(t, 1, wireBytes)
	if int(t) < bus.TypeCount {
		s.Received[t]++
	}
}

// countPart counts bytes of a message for clients or modules; way is 0 for sent and 1 for received ones.
func (s *Stats) countPart(t bus.Type, way, wireBytes int) {
	switch t {
	case bus.TypePublish, bus.TypePublishShard:
		s.PubSub[way] += uint64(wireBytes)
	case bus.TypeModule:
		s.Module[way] += uint64(wireBytes)
	}
}

// CountSent counts the bytes of a sent frame, which only the driver knows.
func (m *Machine) CountSent(t bus.Type, wireBytes int) {
	m.stats.SentBytes += uint64(wireBytes)
	m.stats.countPart(t, 0, wireBytes)
}

// ResetStats sets all message counters to 0.
func (m *Machine) ResetStats() { m.stats = Stats{} }

// Stats returns the message counters.
func (m *Machine) Stats() Stats { return m.stats }

// nodesText caches the text of CLUSTER NODES. Fields that change often are updated in place; the whole text is written
// again when the version of the machine has changed.
type nodesText struct {
	version uint64 // of the machine, when the text was written
	text    []byte
	spare   []byte // buffer of the previous text
	lines   []nodesLine
	stale   bool // some line is stale
}

// nodesLine is the position of a peer's state (nodesconf.State) in the text, and whether it is out of date.
type nodesLine struct {
	from, to int
	stale    bool
}

// lineChanged marks p's line of CLUSTER NODES as out of date, after a change of its times, its link or PFAIL, which no
// other reply contains.
func (m *Machine) lineChanged(p *Peer) {
	if t := &m.nodesText; p.line < len(t.lines) {
		t.lines[p.line].stale = true
		t.stale = true
	}
}

// Nodes returns the text of CLUSTER NODES (docs/protocol/topology.md), valid until the next input.
func (m *Machine) Nodes() []byte {
	switch t := &m.nodesText; {
	case t.lines == nil || t.version != m.version:
		m.writeNodesText()
	case t.stale:
		m.updateNodesText()
	}
	return m.nodesText.text
}

// NodesFor is Nodes with the ports for clients with or without TLS.
func (m *Machine) NodesFor(secured bool) []byte {
	if secured == m.options.TLS {
		return m.Nodes()
	}
	var text []byte
	for _, p := range m.peers {
		text = append(m.AppendNodeFor(text, p, secured), '\n')
	}
	return text
}

// shownState is the state of a node in CLUSTER NODES; nodes.conf has lineState.
func (m *Machine) shownState(p *Peer) nodesconf.State {
	s := m.lineState(p)
	if m.defects.Has(defect.NodesWithoutMyself) {
		s.Flags &^= bus.FlagMyself
	}
	if m.defects.Has(defect.PongInSeconds) {
		s.PingSent, s.PongReceived = s.PingSent/1000, s.PongReceived/1000
	}
	if s.PingSent == 0 && m.defects.Has(defect.PingSentStays) {
		s.PingSent = s.PongReceived
	}
	if m.defects.Has(defect.AlwaysConnected) {
		s.Connected = true
	}
	return s
}

func (m *Machine) writeNodesText() {
	t := &m.nodesText
	t.version, t.stale, t.text, t.lines = m.version, false, t.text[:0], t.lines[:0]
	for i, p := range m.peers {
		p.line = i
		n := m.record(p)
		if m.defects.Has(defect.OpenSlotsUnseen) {
			n.Migrating, n.Importing = nil, nil
		}
		if n.Slots.Has(slot.Count-2) && m.defects.Has(defect.NodesAddLastSlot) {
			n.Slots.Add(slot.Count - 1)
		}
		t.text = nodesconf.AppendLineHead(t.text, &n)
		if n.Hostname == "" && m.defects.Has(defect.CommaWithoutHostname) {
			t.text = append(t.text, ',')
		}
		from := len(t.text)
		t.text = nodesconf.AppendState(t.text, m.shownState(p))
		t.lines = append(t.lines, nodesLine{from: from, to: len(t.text)})
		t.text = nodesconf.AppendLineTail(t.text, &n)
	}
}

// updateNodesText replaces the stale states in the text.
func (m *Machine) updateNodesText() {
	t := &m.nodesText
	next, done, shift := t.spare[:0], 0, 0
	for i := range t.lines {
		l := &t.lines[i]
		if !l.stale {
			l.from, l.to = l.from+shift, l.to+shift
			continue
		}
		next = append(next, t.text[done:l.from]...)
		done = l.to
		from := len(next)
		next = nodesconf.AppendState(next, m.shownState(m.peers[i]))
		*l = nodesLine{from: from, to: len(next)}
		shift = l.to - done
	}
	t.text, t.spare, t.stale = append(next, t.text[done:]...), t.text, false
}

// AppendNode appends p's line of CLUSTER NODES without the end of line, as CLUSTER REPLICAS lists it.
func (m *Machine) AppendNode(dst []byte, p *Peer, _ clock.Instant) []byte {
	return m.AppendNodeFor(dst, p, m.options.TLS)
}

// AppendNodeFor is AppendNode with the port for clients with or without TLS.
func (m *Machine) AppendNodeFor(dst []byte, p *Peer, secured bool) []byte {
	return m.AppendNodeAt(dst, p, p.IP, m.ClientPort(p, secured))
}

// AppendNodeAt is AppendNode with another address.
func (m *Machine) AppendNodeAt(dst []byte, p *Peer, ip string, port uint16) []byte {
	n := m.record(p)
	n.IP, n.Port = ip, port
	n.Connected = n.Connected && !m.defects.Has(defect.ReplicasDisconnected)
	return bytes.TrimSuffix(nodesconf.AppendLine(dst, &n), []byte{'\n'})
}

// AppendInfo appends the text of CLUSTER INFO (docs/protocol/topology.md).
func (m *Machine) AppendInfo(dst []byte) []byte {
	var assigned, suspected, failed int
	var nodes, voters [2]int // in PFAIL and in FAIL
	for _, p := range m.peers {
		assigned += p.slotCount
		for i, down := range [...]bool{p.Suspected(), p.Failed()} {
			if down {
				nodes[i]++
				voters[i] += min(p.slotCount, 1)
			}
		}
		switch {
		case p.Failed():
			failed += p.slotCount
		case p.Suspected():
			suspected += p.slotCount
		}
	}
	ok := assigned - suspected - failed
	if m.defects.Has(defect.InfoCountsFailed) {
		ok = assigned
	}
	epoch := m.self.ConfigEpoch
	if m.self.Primary != nil && !m.defects.Has(defect.ReplicaEpochOwn) {
		epoch = m.self.Primary.ConfigEpoch
	}
	dst = fmt.Appendf(dst, "cluster_state:%s\r\n", m.state())
	dst = fmt.Appendf(dst, "cluster_slots_assigned:%d\r\n", assigned)
	dst = fmt.Appendf(dst, "cluster_slots_ok:%d\r\n", ok)
	dst = fmt.Appendf(dst, "cluster_slots_pfail:%d\r\n", suspected)
	dst = fmt.Appendf(dst, "cluster_slots_fail:%d\r\n", failed)
	if m.options.CountsNodes {
		dst = fmt.Appendf(dst, "cluster_nodes_pfail:%d\r\ncluster_nodes_fail:%d\r\n", nodes[0], nodes[1])
		dst = fmt.Appendf(dst, "cluster_voting_nodes_pfail:%d\r\n", voters[0])
		dst = fmt.Appendf(dst, "cluster_voting_nodes_fail:%d\r\n", voters[1])
	}
	dst = fmt.Appendf(dst, "cluster_known_nodes:%d\r\n", len(m.peers))
	dst = fmt.Appendf(dst, "cluster_size:%d\r\n", m.size)
	dst = fmt.Appendf(dst, "cluster_current_epoch:%d\r\n", m.currentEpoch)
	dst = fmt.Appendf(dst, "cluster_my_epoch:%d\r\n", epoch)
	if !m.defects.Has(defect.BusUncounted) {
		dst = m.appendCounters(dst, "sent", &m.stats.Sent)
		dst = m.appendCounters(dst, "received", &m.stats.Received)
	}
	if m.options.CountsNodes {
		dst = appendBytes(dst, "", [2]uint64{m.stats.SentBytes, m.stats.ReceivedBytes})
		dst = appendBytes(dst, "pubsub_", m.stats.PubSub)
		dst = appendBytes(dst, "module_", m.stats.Module)
	}
	return fmt.Appendf(dst, "total_cluster_links_buffer_limit_exceeded:%d\r\n", m.stats.LinksOverflowed)
}

// appendBytes appends the numbers of bytes sent and received.
func appendBytes(dst []byte, of string, bytes [2]uint64) []byte {
	return fmt.Appendf(dst, "cluster_stats_%sbytes_sent:%d\r\ncluster_stats_%sbytes_received:%d\r\n", of, bytes[0], of,
		bytes[1])
}

// appendCounters appends the non-zero counters of one direction, and their sum.
func (m *Machine) appendCounters(dst []byte, direction string, counters *[bus.TypeCount]uint64) []byte {
	var sum uint64
	for t, n := range counters {
		if bus.Type(t) == bus.TypePublishShard && m.defects.Has(defect.ShardMessagesUncounted) {
			continue
		}
		if (bus.Type(t) == bus.TypePublish || bus.Type(t) == bus.TypePublishShard) &&
			m.defects.Has(defect.PublishedUncounted) {
			continue
		}
		sum += n
		if n > 0 {
			dst = fmt.Appendf(dst, "cluster_stats_messages_%v_%s:%d\r\n", bus.Type(t), direction, n)
		}
	}
	if m.defects.Has(defect.BusWithoutSum) {
		sum = 0
	}
	return fmt.Appendf(dst, "cluster_stats_messages_%s:%d\r\n", direction, sum)
}
