// Package gateway tells the clients of a container apart: those in its network, and those that use a published port and
// so appear to come from a gateway.
package gateway

import (
	"cmp"
	"encoding/hex"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
)

// Announcer returns the host that a client is told: the one to which it has connected, unless another is announced for
// everybody, or the client comes through a published port.
func Announcer(announced string) func(net.Conn) string {
	gateways := All()
	return func(client net.Conn) string {
		if announced != "" && !IsLoopback(announced) || slices.Contains(gateways, ipOf(client.RemoteAddr())) {
			return cmp.Or(announced, "127.0.0.1")
		}
		return ipOf(client.LocalAddr()).String()
	}
}

// Network is the surroundings of this machine or container.
type Network struct {
	Own      []netip.Prefix // its addresses, with the sizes of their networks
	Gateways []netip.Addr
}

// Current returns the network as it is now.
func Current() Network {
	n := Network{Gateways: All()}
	addrs, _ := net.InterfaceAddrs() // without them, there are no neighbours
	for _, addr := range addrs {
		if own, err := netip.ParsePrefix(addr.String()); err == nil {
			n.Own = append(n.Own, own)
		}
	}
	return n
}

// IsNeighbour reports whether a client is another host of the same network. An engine that forwards a published port
// shows a gateway, the client's address in another network, or an address of the container itself.
func (n Network) IsNeighbour(client net.Addr) bool {
	ip := ipOf(client)
	return !ip.IsLoopback() && !slices.Contains(n.Gateways, ip) &&
		!slices.ContainsFunc(n.Own, func(own netip.Prefix) bool { return own.Addr() == ip }) &&
		slices.ContainsFunc(n.Own, func(own netip.Prefix) bool { return own.Contains(ip) })
}

func ipOf(addr net.Addr) netip.Addr { return addr.(*net.TCPAddr).AddrPort().Addr().Unmap() }

// Hosts returns the addresses of the option bind in the form that package net takes.
func Hosts(bind string) (hosts []string) {
	for host := range strings.FieldsSeq(bind) {
		hosts = append(hosts, strings.ReplaceAll(strings.TrimPrefix(host, "-"), "*", "0.0.0.0"))
	}
	return hosts
}

// IsLoopback reports whether an address of the option bind is a loopback address.
func IsLoopback(addr string) bool {
	ip, err := netip.ParseAddr(strings.TrimPrefix(addr, "-"))
	return err == nil && ip.IsLoopback()
}

// All returns the gateways in this machine's routing tables. Only Linux has these files, and only there containers
// run on the machine itself.
func All() (all []netip.Addr) {
	four, _ := os.ReadFile("/proc/net/route")
	six, _ := os.ReadFile("/proc/net/ipv6_route")
	return append(gatewaysIn(string(four), 2), gatewaysIn(string(six), 4)...)
}

// gatewaysIn parses a routing table with the gateway in a column: 4 bytes in host byte order, or 16 in network order.
func gatewaysIn(table string, column int) (all []netip.Addr) {
	for line := range strings.Lines(table) {
		fields := strings.Fields(line)
		if len(fields) <= column {
			continue
		}
		raw, err := hex.DecodeString(fields[column])
		if len(raw) == 4 {
			slices.Reverse(raw)
		}
		if addr, is := netip.AddrFromSlice(raw); err == nil && is && !addr.IsUnspecified() {
			all = append(all, addr)
		}
	}
	return all
}
