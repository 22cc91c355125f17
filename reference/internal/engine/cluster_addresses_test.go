package engine

import (
	"strings"
	"testing"

	"github.com/clusterspec/clusterspec/reference/bus"
)

// TestDirectClients asks node A, which announces 10.0.0.1, while B announces 10.0.0.2. Only nodes with A's address are
// known to be on the same host.
func TestDirectClients(t *testing.T) {
	conf := map[string]string{"cluster-direct-clients": "10.9.0.0/16 !10.9.0.1"}
	for _, test := range []struct{ name, from, to, slots, nodes string }{
		{"beside us", "10.9.0.7:5000", "10.9.0.2:7001", "$10.9.0.2 :7001 $A", " 10.9.0.2:7001@"},
		{"beside us, IPv4 in IPv6", "[::ffff:10.9.0.7]:5000", "[::ffff:10.9.0.2]:7001", "$10.9.0.2 :7001 $A",
			" 10.9.0.2:7001@"},
		{"by way of the gateway", "10.9.0.1:5000", "10.9.0.2:7001", "$10.0.0.1 :7001 $A", " 10.0.0.1:7001@"},
		{"on the same machine", "10.9.0.2:5000", "10.9.0.2:7001", "$10.0.0.1 :7001 $A", " 10.0.0.1:7001@"},
		{"from far away", "192.0.2.1:5000", "10.9.0.2:7001", "$10.0.0.1 :7001 $A", " 10.0.0.1:7001@"},
	} {
		b := view{conf: conf}.bench(t)
		s := b.client()
		s.Addr, s.Laddr = test.from, test.to
		b.Open(s)
		if got := flat(b.do(s, "CLUSTER", "SLOTS")); !strings.Contains(got, test.slots) ||
			!strings.Contains(got, "$10.0.0.2 :7002 $B") {
			t.Errorf("%s: slots are %s", test.name, got)
		}
		if got := b.do(s, "CLUSTER", "NODES"); !strings.Contains(got, test.nodes) ||
			!strings.Contains(got, " 10.0.0.2:7002@") {
			t.Errorf("%s: nodes are %s", test.name, got)
		}
	}
}

func TestDirectClientsAreToldHostNames(t *testing.T) {
	b := view{conf: map[string]string{"cluster-direct-clients": "10.9.0.0/16"}}.bench(t)
	b.Cluster.Myself().Hostname = "a.example"
	near, far := b.client(), b.client()
	near.Addr, near.Laddr = "10.9.0.7:5000", "10.9.0.2:7001"
	b.Open(near)
	for range 2 { // alternately, with the same cache
		if got := flat(b.do(near, "CLUSTER", "SLOTS")); !strings.Contains(got,
			"$a.example :7001 $A *2 $ip $10.9.0.2") || !strings.Contains(got, "$b.example :7002") {
			t.Errorf("beside us: %s", got)
		}
		if got := flat(b.do(far, "CLUSTER", "SLOTS")); !strings.Contains(got,
			"$10.0.0.1 :7001 $A *2 $hostname $a.example") {
			t.Errorf("from elsewhere: %s", got)
		}
	}
}

// TestAddressesForClientsAlone: A announces other addresses and ports to clients than to nodes, as Valkey supports.
func TestAddressesForClientsAlone(t *testing.T) {
	b := view{conf: map[string]string{"compatibility": "valkey-9.1"}}.bench(t)
	a := b.Cluster.Myself()
	a.Client = bus.ClientAddress{IPv4: "203.0.113.5", IPv6: "2001:db8::5", Port: 6479}
	a.Zone = "west"
	for from, address := range map[string]string{"192.0.2.1:5000": "203.0.113.5", "[2001:db8::7]:5000": "2001:db8::5"} {
		s := b.client()
		s.Addr = from
		b.Open(s)
		slots, shards := flat(b.do(s, "CLUSTER", "SLOTS")), flat(b.do(s, "CLUSTER", "SHARDS"))
		if !strings.Contains(slots, "$"+address+" :6479 $A *2 $availability-zone $west") ||
			!strings.Contains(slots, "$10.0.0.2 :7002 $B") {
			t.Errorf("from %s: slots are %s", from, slots)
		}
		for _, part := range []string{"$port :6479 $ip $" + address + " $endpoint $" + address,
			"$availability-zone $west", "$ip $10.0.0.2", "$online $id $"} {
			if !strings.Contains(shards, part) {
				t.Errorf("from %s: shards lack %s: %s", from, part, shards)
			}
		}
		if nodes := b.do(s, "CLUSTER", "NODES"); !strings.Contains(nodes, " "+address+":6479@") ||
			!strings.Contains(nodes, " 10.0.0.2:7002@") {
			t.Errorf("from %s: nodes are %s", from, nodes)
		}
	}
}
