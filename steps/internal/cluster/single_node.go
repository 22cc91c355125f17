package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// This file handles the cluster of one node that serves every slot. Some servers get the slots by ADDSLOTS; others,
// such as proxies and servers without cluster support, serve all keys from the start.

// formSingleNode assigns all slots to the node, unless it serves them already.
func (c *Cluster) formSingleNode(ctx context.Context) error {
	if c.servesKeys(ctx) == nil {
		return c.settle(ctx)
	}
	m := c.Members[0]
	if err := m.ExpectOK(ctx, append([]string{"CLUSTER", "ADDSLOTS"}, SlotArgs(0, wire.Slots-1)...)...); err != nil {
		return err
	}
	return c.settle(ctx)
}

// servesKeys checks that each primary serves keys of its first and its last slot.
func (c *Cluster) servesKeys(ctx context.Context) error {
	for i, m := range c.Members[:c.Shape.Primaries] {
		own := c.Shape.Slots(i)
		for _, slot := range []int{own.From, own.To} {
			reply, err := m.Ask(ctx, "GET", sample.KeyOfSlot(slot))
			if err != nil {
				return err
			}
			if reply.IsError() && !m.lacks(reply, "GET") {
				return fmt.Errorf("%s does not serve slot %d: %s", m.Name, slot, reply)
			}
		}
	}
	return nil
}

// singleNodeConfig returns the single node's CLUSTER NODES without the times, or "" if it has no such command.
func (c *Cluster) singleNodeConfig(ctx context.Context) string {
	v, err := c.View(ctx, c.Members[0])
	if err != nil {
		return ""
	}
	var lines []string
	for _, l := range v.Lines {
		lines = append(lines, fmt.Sprint(l.ID, l.Flags, l.ConfigEpoch, l.Slots, l.Open))
	}
	return strings.Join(lines, "\n")
}

// restoreSingleNode empties a single node and checks that its configuration is unchanged. Nodes are reused if possible,
// since servers under development are often slow to start.
func (c *Cluster) restoreSingleNode(ctx context.Context) error {
	m := c.Members[0]
	if m.Down || c.Faults != nil || CrashIn(m.logTail()) != "" || c.singleNodeConfig(ctx) != c.formedConfig {
		return errors.New("the node has changed")
	}
	if left, err := m.Ask(ctx, "DBSIZE"); err == nil && left.Kind == wire.Integer && m.deleteUsedKeys(ctx) == nil &&
		m.isEmpty(ctx) == nil {
		m.KeyRequests, m.WasDown = nil, false // no FLUSHALL: on some servers it takes longer than a scenario
		return nil
	}
	err := m.ExpectOK(ctx, "FLUSHALL")
	if verdict.IsMissingCommand(err) {
		err = m.deleteUsedKeys(ctx)
	}
	if err != nil {
		return err
	}
	m.KeyRequests, m.WasDown = nil, false
	return m.isEmpty(ctx)
}

// isEmpty returns an error if the node holds keys. A node without DBSIZE counts as empty.
func (m *Member) isEmpty(ctx context.Context) error {
	reply, err := m.Ask(ctx, "DBSIZE")
	if n, ok := reply.Int(); err == nil && (!ok || n != 0) && !m.lacks(reply, "DBSIZE") {
		err = fmt.Errorf("%s holds keys: %s", m.Name, reply)
	}
	return err
}

// deleteUsedKeys deletes the scenario's keys on a server without FLUSHALL. If DEL is missing too, keys that only SET
// wrote may stay, since SET overwrites them.
func (m *Member) deleteUsedKeys(ctx context.Context) error {
	for _, request := range m.KeyRequests {
		reply, err := m.Ask(ctx, "DEL", request[1])
		if err != nil {
			return err
		}
		if name := show.CommandName(request); m.lacks(reply, "DEL") && name != "SET" && name != "GET" &&
			name != "PING" {
			return &verdict.MissingCommand{Command: "DEL", Node: m.Name, Reply: reply.String()}
		}
	}
	return nil
}
