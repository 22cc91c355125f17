package faultapi

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"regexp"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/internal/gateway"
)

// publication says how the ports of the container are published.
type publication struct {
	host    string
	ports   map[int]int
	network gateway.Network
}

var hostName = regexp.MustCompile(`^[\w.:-]{1,253}$`)

func (s *service) publish(ctx context.Context, r request) (answer, error) {
	p := &publication{strings.Trim(cmp.Or(r.host, "127.0.0.1"), "[]"), r.ports, gateway.Current()}
	if _, _, err := net.SplitHostPort(r.host); err == nil || !hostName.MatchString(p.host) {
		return answer{}, invalidf("the host %q is no name or IP address", r.host)
	}
	for i, n := range s.nodes {
		for _, port := range []int{s.ports[i], portOf(s.addrOf(n))} {
			if p.ports[port] == 0 {
				return answer{}, invalidf("the ports lack %d, which is that of node %s", port, n.name)
			}
		}
	}
	s.published.Store(p)
	return s.whereAre(ctx, s.nodes), nil
}

// publicationFor returns nil unless a client comes through a published port.
func (s *service) publicationFor(client net.Conn) *publication {
	if p := s.published.Load(); p != nil && client != nil && !p.network.IsNeighbour(client.RemoteAddr()) {
		return p
	}
	return nil
}

func (s *service) announcedHost(client net.Conn) string {
	if p := s.publicationFor(client); p != nil {
		return p.host
	}
	return s.options.Announce(client)
}

func (s *service) announcedPort(client net.Conn, port int) int {
	if p := s.publicationFor(client); p != nil {
		return p.ports[port]
	}
	return port
}

// addrOf returns the address of a node's gate for clients on this machine.
func (s *service) addrOf(n *node) string {
	host, port, _ := net.SplitHostPort(s.gates.Addr(n.Addr()))
	if net.ParseIP(host).IsUnspecified() {
		host = "127.0.0.1"
	}
	return net.JoinHostPort(host, port)
}

// addrFor returns the address of a node's gate for the sender of a request.
func (s *service) addrFor(ctx context.Context, n *node) string {
	sender, _ := ctx.Value(connKey{}).(net.Conn)
	own, _, _ := net.SplitHostPort(s.gates.Addr(n.Addr()))
	if sender == nil || s.publicationFor(sender) == nil && !net.ParseIP(own).IsUnspecified() {
		return s.addrOf(n)
	}
	return net.JoinHostPort(s.announcedHost(sender), strconv.Itoa(s.announcedPort(sender, portOf(s.addrOf(n)))))
}

func (s *service) whereAre(ctx context.Context, nodes []*node) answer {
	var all []string
	for _, n := range nodes {
		all = append(all, n.name+" is at "+s.addrFor(ctx, n))
	}
	return answer{Done: strings.Join(all, ", "), Nodes: namesOf(nodes)}
}

// otherPort returns the port with which a gate alternates if the ports were given, so that a container can publish
// both. Otherwise it is 0, for any free port.
func (s *service) otherPort(index int) int {
	if len(s.options.Ports) == 0 {
		return 0
	}
	return s.ports[index] + len(s.ports)
}

func (s *service) readdress(ctx context.Context, r request) (answer, error) {
	nodes, err := s.named(ctx, r, (*service).find)
	if err != nil {
		return answer{}, err
	}
	for _, n := range nodes {
		if p := s.published.Load(); p != nil && p.ports[s.otherPort(n.index)] == 0 {
			return answer{}, fmt.Errorf("the other port of node %s is not published; with --port, that is %d", n.name,
				s.ports[n.index]+len(s.ports))
		}
	}
	for _, n := range nodes {
		port := s.otherPort(n.index)
		if port == portOf(s.addrOf(n)) {
			port = s.ports[n.index]
		}
		if _, err := s.gates.Readdress(n.Addr(), port); err != nil {
			return answer{}, err
		}
	}
	return s.whereAre(ctx, nodes), nil
}
