package steps

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// This file handles the cluster of one node that serves every slot. Some servers get the slots by ADDSLOTS; others,
// such as proxies and servers without cluster support, serve all keys from the start.

// formSingleNode assigns all slots to the node, unless it serves them already.
func (c *cluster) formSingleNode(ctx context.Context) error {
	if c.servesKeys(ctx) == nil {
		return c.settle(ctx)
	}
	m := c.members[0]
	if err := m.expectOK(ctx, append([]string{"CLUSTER", "ADDSLOTS"}, slotArgs(0, wire.Slots-1)...)...); err != nil {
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

// singleNodeConfig returns the single node's CLUSTER NODES without the times, or "" if it has no such command.
func (c *cluster) singleNodeConfig(ctx context.Context) string {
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

// restoreSingleNode empties a single node and checks that its configuration is unchanged. Nodes are reused if possible,
// since servers under development are often slow to start.
func (c *cluster) restoreSingleNode(ctx context.Context) error {
	m := c.members[0]
	if m.down || c.faults != nil || crashIn(m.logTail()) != "" || c.singleNodeConfig(ctx) != c.formedConfig {
		return errors.New("the node has changed")
	}
	if left, err := m.ask(ctx, "DBSIZE"); err == nil && left.Kind == wire.Integer && m.deleteUsedKeys(ctx) == nil &&
		m.isEmpty(ctx) == nil {
		m.keyRequests, m.wasDown = nil, false // no FLUSHALL: on some servers it takes longer than a scenario
		return nil
	}
	err := m.expectOK(ctx, "FLUSHALL")
	if isMissingCommand(err) {
		err = m.deleteUsedKeys(ctx)
	}
	if err != nil {
		return err
	}
	m.keyRequests, m.wasDown = nil, false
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

// deleteUsedKeys deletes the scenario's keys on a server without FLUSHALL. If DEL is missing too, keys that only SET
// wrote may stay, since SET overwrites them.
func (m *member) deleteUsedKeys(ctx context.Context) error {
	for _, request := range m.keyRequests {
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
