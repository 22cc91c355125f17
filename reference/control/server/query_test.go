package server

import (
	"context"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

// TestSeedIsForDiscoveryOnly has a seed that leads to another node on each connection, as a load balancer does.
func TestSeedIsForDiscoveryOnly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const seed = "127.0.0.1:1"
		s, n := threeShards(t, 1, 1), newNodes([]string{seed}, Credentials{})
		defer n.close()
		members := slices.Concat(s.first, s.second, s.third)
		var turn atomic.Int64
		n.dial = func(ctx context.Context, network, address string) (net.Conn, error) {
			if address == seed {
				address = members[int(turn.Add(1))%len(members)].address()
			}
			return s.site.dial(ctx, network, address)
		}
		if _, err := n.look(t.Context()); err != nil {
			t.Fatal(err)
		}
		for _, a := range members {
			if _, err := n.ask(t.Context(), a.id, []string{"PING"}); err != nil || n.endpointOf(a.id).address == seed {
				t.Errorf("%s is asked at %s: %v", a.name, n.endpointOf(a.id).address, err)
			}
		}
	})
}
