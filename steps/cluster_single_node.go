package steps

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// The first scenarios need only a node that serves every slot. Some servers get the slots by ADDSLOTS; others, such as
// proxies and servers without cluster support, serve all keys from the start.

// serveAlone assigns all slots to the node, unless it serves them already.
func (c *cluster) serveAlone(ctx context.Context) error {
	if c.servesKeys(ctx) == nil {
		return c.settle(ctx)
	}
	m := c.members[0]
	if err := m.demand(ctx, append([]string{"CLUSTER", "ADDSLOTS"}, slotArgs(0, wire.Slots-1)...)...); err != nil {
		return err
	}
	return c.settle(ctx)
}

// servesKeys checks that each primary serves keys of its first and its last slot.
func (c *cluster) servesKeys(ctx context.Context) error {
	for i, m := range c.members[:c.shape.Primaries] {
		own := c.shape.Slots(i)
		for _, slot := range []int{own.From, own.To} {
			reply, err := m.ask(ctx, "GET", keyOfSlot(slot))
			if err != nil {
				return err
			}
			if code := reply.ErrorCode(); code == "CLUSTERDOWN" || code == "MOVED" {
				return fmt.Errorf("%s does not serve slot %d: %s", m.name, slot, reply)
			}
		}
	}
	return nil
}

// ownConfig returns the single node's CLUSTER NODES without the times, or "" if it has no such command.
func (c *cluster) ownConfig(ctx context.Context) string {
	v, err := c.view(ctx, c.members[0])
	if err != nil {
		return ""
	}
	var lines []string
	for _, l := range v.lines {
		lines = append(lines, fmt.Sprint(l.ID, l.Flags, l.ConfigEpoch, l.Slots, l.Open))
	}
	return strings.Join(lines, "\n")
}

// restoreAlone empties a single node and checks that it is as it was. Nodes are reused if possible, since servers under
// development are often slow to start.
func (c *cluster) restoreAlone(ctx context.Context) error {
	m := c.members[0]
	if m.down || c.faults != nil || crashIn(m.logTail()) != "" || c.ownConfig(ctx) != c.formed {
		return errors.New("the node has changed")
	}
	if left, err := m.ask(ctx, "DBSIZE"); err == nil && left.Kind == wire.Integer && m.deleteTouched(ctx) == nil &&
		m.isEmpty(ctx) == nil {
		m.touched, m.wasDown = nil, false // no FLUSHALL: on some servers it takes longer than a scenario
		return nil
	}
	err := m.demand(ctx, "FLUSHALL")
	if isMissingCommand(err) {
		err = m.deleteTouched(ctx)
	}
	if err != nil {
		return err
	}
	m.touched, m.wasDown = nil, false
	return m.isEmpty(ctx)
}

// isEmpty returns an error if the node holds keys. A node without DBSIZE counts as empty.
func (m *member) isEmpty(ctx context.Context) error {
	reply, err := m.ask(ctx, "DBSIZE")
	if n, ok := reply.Int(); err == nil && (!ok || n != 0) && !isUnknownCommand(reply) {
		err = fmt.Errorf("%s holds keys: %s", m.name, reply)
	}
	return err
}

// deleteTouched deletes the scenario's keys on a server without FLUSHALL. Without DEL, keys may stay if only SET wrote
// them: SET does not depend on what was there.
func (m *member) deleteTouched(ctx context.Context) error {
	for _, request := range m.touched {
		reply, err := m.ask(ctx, "DEL", request[1])
		if err != nil {
			return err
		}
		if name := commandName(request); isUnknownCommand(reply) && name != "SET" && name != "GET" && name != "PING" {
			return &missingCommand{"DEL", m.name, reply.String()}
		}
	}
	return nil
}
