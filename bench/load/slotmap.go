package load

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// slotMap has the address of the node that serves each slot; "" means none.
type slotMap [wire.Slots]string

// primaries returns the addresses in the map, in the order of their first slot.
func (m *slotMap) primaries() []string {
	var addrs []string
	seen := make(map[string]bool)
	for _, addr := range m {
		if addr != "" && !seen[addr] {
			seen[addr] = true
			addrs = append(addrs, addr)
		}
	}
	return addrs
}

// loadSlots gets the slot map (CLUSTER SLOTS) from the first address that answers. A server that is not in cluster
// mode, or does not know the command, serves all slots.
func loadSlots(ctx context.Context, addrs []string) (*slotMap, error) {
	if len(addrs) == 0 {
		return nil, errors.New("no address to send load to")
	}
	var errs []error
	for _, addr := range addrs {
		m, err := ask(ctx, addr)
		if err == nil {
			return m, nil
		}
		errs = append(errs, err)
	}
	return nil, fmt.Errorf("getting the slot map: %w", errors.Join(errs...))
}

// askLimit keeps a node that hangs from blocking the search.
const askLimit = time.Second

func ask(ctx context.Context, addr string) (*slotMap, error) {
	ctx, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	conn, err := wire.Dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	reply, err := conn.Do(ctx, "CLUSTER", "SLOTS")
	if err != nil {
		return nil, err
	}
	m := &slotMap{}
	if reply.IsError() && strings.HasPrefix(reply.Text, "ERR") { // other errors, such as NOPERM, are about the client
		for slot := range m {
			m[slot] = addr
		}
		return m, nil
	}
	entries, err := wire.Lenient.Slots(reply)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", addr, err)
	}
	for _, e := range entries {
		for slot := e.From; slot <= e.To; slot++ {
			m[slot] = dialAddr(e.Nodes[0], addr)
		}
	}
	if len(entries) == 0 {
		return nil, fmt.Errorf("%s reports no assigned slots; assign the slots first", addr)
	}
	return m, nil
}

// dialAddr is the address of a node in the reply of asked.
func dialAddr(node wire.SlotNode, asked string) string {
	host := node.Endpoint
	if node.Unknown || host == "" { // use the host that was asked
		host, _, _ = net.SplitHostPort(asked)
	}
	return net.JoinHostPort(host, strconv.Itoa(node.Port))
}
