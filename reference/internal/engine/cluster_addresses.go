package engine

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/cluster"
)

// Addresses for clients. With published container ports, clients on the host connect to the announced address, while
// clients in other containers connect to the node directly, where the announced address is of no use.
// cluster-direct-clients lists the networks of the latter. They get the announced host name, or the address that they
// connected to.

// directOf returns the address that a direct client connected to, and an empty text for other clients.
func (e *Engine) directOf(s *Session) string {
	networks := e.Config.String("cluster-direct-clients")
	if networks == "" || s.Unix {
		return ""
	}
	from, err := netip.ParseAddrPort(s.Addr)
	to, toErr := netip.ParseAddrPort(s.Laddr)
	if err != nil || toErr != nil || from.Addr() == to.Addr() || !within(networks, from.Addr().Unmap()) {
		return ""
	}
	return to.Addr().Unmap().String()
}

// within reports whether addr is in one of the networks and not excluded, as in "172.18.0.0/16 !172.18.0.1".
func within(networks string, addr netip.Addr) (in bool) {
	for _, network := range strings.Fields(networks) {
		if excepted, isException := strings.CutPrefix(network, "!"); isException {
			if excepted == addr.String() {
				return false
			}
			continue
		}
		prefix, err := netip.ParsePrefix(network)
		in = in || err == nil && prefix.Contains(addr)
	}
	return in
}

// clientView selects the addresses in replies to the client of the running request.
type clientView struct {
	endpoints endpointType
	ipv6      bool   // the client connected over IPv6
	ours      string // our announced address, which nodes on the same host share
	direct    string // replaces that address; empty: no replacement
}

// clientView returns the view of the client whose request is running. It is valid until the next call: a redirection
// would take a tenth longer if the view were copied.
func (e *Engine) clientView() *clientView {
	t := &e.view
	*t = clientView{endpoints: e.endpoints}
	if e.caller == nil || e.Cluster == nil {
		return t
	}
	t.ipv6 = e.caller.ipv6
	if e.caller.direct != "" {
		t.ours, t.direct = e.Cluster.Myself().IP, e.caller.direct
		if t.endpoints == endpointIP && e.Cluster.Myself().Hostname != "" {
			t.endpoints = endpointHostname
		}
	}
	return t
}

// ip returns a node's address.
func (t *clientView) ip(p *cluster.Peer) string {
	switch {
	case t.direct != "" && p.IP == t.ours:
		return t.direct
	case t.ipv6 && p.Client.IPv6 != "":
		return p.Client.IPv6
	case !t.ipv6 && p.Client.IPv4 != "":
		return p.Client.IPv4
	}
	return p.IP
}

// endpoint returns a node's endpoint in MOVED, ASK, CLUSTER SLOTS and CLUSTER SHARDS (cluster-preferred-endpoint-type).
// See ADDRESS-3.
func (t *clientView) endpoint(p *cluster.Peer) string {
	switch {
	case t.endpoints == endpointUnknown:
		return ""
	case t.endpoints == endpointIP, p.Hostname == "" && t.direct != "":
		return t.ip(p)
	case p.Hostname == "":
		return "?"
	}
	return p.Hostname
}

// nodeLines returns the text of CLUSTER NODES.
func (e *Engine) nodeLines(m *cluster.Machine) []byte {
	t, peers := e.clientView(), m.Peers()
	if t.direct == "" && !slices.ContainsFunc(peers, announcesToClients) {
		return m.NodesFor(e.secured())
	}
	var text []byte
	for _, p := range peers {
		text = append(m.AppendNodeAt(text, p, t.ip(p), e.port(p)), '\n')
	}
	return text
}

func announcesToClients(p *cluster.Peer) bool { return p.Client != (bus.ClientAddress{}) }

// cameByIPv6 reports whether a client connected over IPv6.
func cameByIPv6(s *Session) bool {
	from, err := netip.ParseAddrPort(s.Addr)
	return err == nil && from.Addr().Unmap().Is6()
}

// endpointType is cluster-preferred-endpoint-type.
type endpointType uint8

const (
	endpointIP endpointType = iota
	endpointHostname
	endpointUnknown
)

// endpointTypeOf parses the option's value.
func endpointTypeOf(text string) endpointType {
	switch text {
	case "hostname":
		return endpointHostname
	case "unknown-endpoint":
		return endpointUnknown
	}
	return endpointIP
}
