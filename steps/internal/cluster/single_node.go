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
	m, reads := c.Members[0], c.servesKeys(ctx) == nil
	// Some servers read without slots, but do not write. Those that cannot be given slots are spared the write.
	if reads && (!m.Wording.IsPresent("CLUSTER ADDSLOTS") || m.writeRefusal(ctx) == "") {
		return c.settle(ctx)
	}
	err := m.ExpectOK(ctx, append([]string{"CLUSTER", "ADDSLOTS"}, SlotArgs(0, wire.Slots-1)...)...)
	if err == nil && reads {
		err = c.await(ctx, func(ctx context.Context) error {
			if refusal := m.writeRefusal(ctx); strings.HasPrefix(refusal, "CLUSTERDOWN") {
				return fmt.Errorf("%s refuses writes: %s", m.Name, refusal)
			}
			return nil
		})
	} else if reads {
		err = nil // it refuses writes for another reason, which scenarios will show
	}
	if err != nil {
		return err
	}
	return c.settle(ctx)
}

// writeRefusal returns the error with which an empty node refuses SET, or "". It removes what it has written.
func (m *Member) writeRefusal(ctx context.Context) string {
	key := "{" + sample.KeyOfSlot(0) + "}clusterspec"
	reply, err := m.Ask(ctx, "SET", key, "1")
	if err != nil || m.lacks(reply, "SET") {
		return ""
	}
	if reply.IsError() {
		return reply.Text
	}
	if deleted, err := m.Ask(ctx, "DEL", key); err == nil && deleted.IsError() {
		_, _ = m.Ask(ctx, "FLUSHALL") // without either command, the key stays
	}
	return ""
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
	if m.Down || c.Faults != nil || CrashIn(m.log()) != nil || c.singleNodeConfig(ctx) != c.formedConfig {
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
