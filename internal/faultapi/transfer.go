package faultapi

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// transfer is the part of a move that has one source.
type transfer struct {
	ctx      context.Context
	seen     survey
	from, to *node
	slots    []int
}

func (t *transfer) setSlots(at *node, state string, other *node) error {
	var commands [][]string
	for _, slot := range t.slots {
		commands = append(commands, []string{"CLUSTER", "SETSLOT", strconv.Itoa(slot), state, t.seen.own(other).ID})
	}
	_, err := send(t.ctx, at, commands...)
	return err
}

func (t *transfer) open() error {
	if err := t.setSlots(t.to, "IMPORTING", t.from); err != nil {
		return err
	}
	return t.setSlots(t.from, "MIGRATING", t.to)
}

// assign tells the target first, so that there is always an owner. The others would also learn it from the bus; the
// source may have done so, and refuse the command as the replica that it has become by losing its last slot.
func (t *transfer) assign() error {
	err := t.setSlots(t.to, "NODE", t.to)
	if err == nil {
		_ = t.setSlots(t.from, "NODE", t.to)
	}
	return err
}

// inEachDatabase calls do for each database in which the source has keys.
func (t *transfer) inEachDatabase(do func(database string) error) error {
	replies, err := send(t.ctx, t.from, []string{"INFO", "keyspace"})
	if err != nil {
		return err
	}
	for field := range wire.ParseInfo(replies[0].Text) {
		if database, isDatabase := strings.CutPrefix(field, "db"); isDatabase && err == nil {
			err = do(database)
		}
	}
	return err
}

func (t *transfer) drain(database string) error {
	const mostKeys = "1000"
	for left := t.slots; len(left) > 0; {
		commands := [][]string{{"SELECT", database}}
		for _, slot := range left {
			commands = append(commands, []string{"CLUSTER", "GETKEYSINSLOT", strconv.Itoa(slot), mostKeys})
		}
		replies, err := send(t.ctx, t.from, commands...)
		if err != nil {
			return err
		}
		var again []int
		var batches [][]string
		for i, reply := range replies[1:] {
			var keys []string
			for _, key := range reply.Items {
				keys = append(keys, key.Text)
			}
			if len(keys) > 0 {
				again, batches = append(again, left[i]), append(batches, keys)
			}
		}
		if err := t.migrate(database, batches...); err != nil {
			return err
		}
		left = again
	}
	return nil
}

// migrate moves keys, in batches of one slot each. After a failover both ends may have a key; that of the source is the
// one that clients see.
func (t *transfer) migrate(database string, batches ...[]string) error {
	const timeoutMillis = "10000"
	host, port, _ := net.SplitHostPort(t.to.Addr())
	commands := [][]string{{"SELECT", database}}
	for _, keys := range batches {
		command := append([]string{"MIGRATE", host, port, "", database, timeoutMillis, "REPLACE", "KEYS"}, keys...)
		commands = append(commands, access.Of(t.ctx).WithLogin(command))
	}
	_, err := send(t.ctx, t.from, commands...)
	return err
}

// send returns the replies to a pipeline. An error reply is an error.
func send(ctx context.Context, n *node, commands ...[]string) (replies []wire.Value, err error) {
	if len(commands) == 0 {
		return nil, nil
	}
	conn, err := wire.Dial(ctx, n.Addr())
	if err == nil {
		defer conn.Close()
		replies, err = conn.Pipeline(ctx, commands...)
	}
	if err != nil {
		return nil, fmt.Errorf("node %s: %w", n.name, err)
	}
	if i := slices.IndexFunc(replies, wire.Value.IsError); i >= 0 {
		return nil, fmt.Errorf("node %s answers %s with %s", n.name, strings.Join(commands[i][:2], " "),
			replies[i].Brief())
	}
	return replies, nil
}
