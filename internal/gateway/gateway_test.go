package gateway

import (
	"fmt"
	"net"
	"net/netip"
	"testing"
)

func TestGateways(t *testing.T) {
	const four = "Iface\tDestination\tGateway \tFlags\neth0\t00000000\t010012AC\t0003\neth0\t000012AC\t00000000\t0001\n"
	const six = "00000000000000000000000000000000 00 00000000000000000000000000000000 00 " +
		"fd000000000000000000000000000001 00000400 1 0 3 eth0\n"
	if got := fmt.Sprint(gatewaysIn(four, 2), gatewaysIn(six, 4), gatewaysIn("", 2),
		gatewaysIn("a b zz", 2)); got != "[172.18.0.1] [fd00::1] [] []" {
		t.Error(got)
	}
}

func TestNeighbours(t *testing.T) {
	n := Network{Gateways: []netip.Addr{netip.MustParseAddr("192.0.2.1")},
		Own: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/8"), netip.MustParsePrefix("192.0.2.2/24")}}
	for ip, want := range map[string]bool{
		"192.0.2.3": true, "::ffff:192.0.2.3": true,
		"192.0.2.1": false, "192.0.2.2": false, "198.51.100.7": false, "127.0.0.2": false,
	} {
		if got := n.IsNeighbour(&net.TCPAddr{IP: net.ParseIP(ip)}); got != want {
			t.Errorf("%s: %t", ip, got)
		}
	}
}
