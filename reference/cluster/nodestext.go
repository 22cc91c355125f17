package cluster

import (
	"bytes"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/nodesconf"
)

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
func (m protocol) lineChanged(p *Peer) {
	if t := &m.nodesText; p.line < len(t.lines) {
		t.lines[p.line].stale = true
		t.stale = true
	}
}

// Nodes returns the text of CLUSTER NODES (docs/protocol/topology.md), valid until the next input. See NODES-1, OPEN-3.
func (m protocol) Nodes() []byte {
	switch t := &m.nodesText; {
	case t.lines == nil || t.version != m.version:
		m.writeNodesText()
	case t.stale:
		m.updateNodesText()
	}
	return m.nodesText.text
}

// NodesFor is Nodes with the ports for clients with or without TLS.
func (m protocol) NodesFor(secured bool) []byte {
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
func (m protocol) shownState(p *Peer) nodesconf.State {
	return m.lineState(p)
}

func (m protocol) writeNodesText() {
	t := &m.nodesText
	t.version, t.stale, t.text, t.lines = m.version, false, t.text[:0], t.lines[:0]
	for i, p := range m.peers {
		p.line = i
		n := m.record(p)
		t.text = nodesconf.AppendLineHead(t.text, &n)
		from := len(t.text)
		t.text = nodesconf.AppendState(t.text, m.shownState(p))
		t.lines = append(t.lines, nodesLine{from: from, to: len(t.text)})
		t.text = nodesconf.AppendLineTail(t.text, &n)
	}
}

// updateNodesText replaces the stale states in the text.
func (m protocol) updateNodesText() {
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
func (m protocol) AppendNode(dst []byte, p *Peer, _ clock.Instant) []byte {
	return m.AppendNodeFor(dst, p, m.options.TLS)
}

// AppendNodeFor is AppendNode with the port for clients with or without TLS.
func (m protocol) AppendNodeFor(dst []byte, p *Peer, secured bool) []byte {
	return m.AppendNodeAt(dst, p, p.IP, m.ClientPort(p, secured))
}

// AppendNodeAt is AppendNode with another address.
func (m protocol) AppendNodeAt(dst []byte, p *Peer, ip string, port uint16) []byte {
	n := m.record(p)
	n.IP, n.Port = ip, port
	return bytes.TrimSuffix(nodesconf.AppendLine(dst, &n), []byte{'\n'})
}
