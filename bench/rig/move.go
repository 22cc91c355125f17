package rig

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/compose/access"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/internal/forming"
)

// Mover moves slots between two primaries with the commands that redis-cli uses, but without its checks.
type Mover struct {
	from, to     *wire.Conn
	fromID, toID string
	// Trips counts round trips.
	Trips int
	// Migrating is the time spent waiting for MIGRATE.
	Migrating time.Duration
}

// NewMover connects to both primaries.
func NewMover(ctx context.Context, from, to string) (_ *Mover, err error) {
	m := &Mover{}
	defer func() {
		if err != nil {
			m.Close()
		}
	}()
	for _, side := range []struct {
		conn **wire.Conn
		id   *string
		addr string
	}{{&m.from, &m.fromID, from}, {&m.to, &m.toID, to}} {
		if *side.conn, err = wire.Dial(ctx, side.addr); err != nil {
			return nil, err
		}
		id, err := DemandOn(ctx, *side.conn, "CLUSTER", "MYID")
		if err != nil {
			return nil, err
		}
		*side.id = id.Text
	}
	return m, nil
}

// Close closes the connections.
func (m *Mover) Close() {
	for _, c := range []*wire.Conn{m.from, m.to} {
		if c != nil {
			c.Close()
		}
	}
}

// demand sends a command to one of the two nodes.
func (m *Mover) demand(ctx context.Context, at *wire.Conn, args ...string) (wire.Value, error) {
	m.Trips++
	return DemandOn(ctx, at, args...)
}

// Move moves one slot with all its keys, and returns their number.
func (m *Mover) Move(ctx context.Context, slot int) (keys int, err error) {
	number := strconv.Itoa(slot)
	if _, err := m.demand(ctx, m.to, "CLUSTER", "SETSLOT", number, "IMPORTING", m.fromID); err != nil {
		return 0, err
	}
	if _, err := m.demand(ctx, m.from, "CLUSTER", "SETSLOT", number, "MIGRATING", m.toID); err != nil {
		return 0, err
	}
	if keys, err = m.moveKeys(ctx, number); err != nil {
		return keys, err
	}
	// update the new owner first, so that the slot always has one
	_, err = m.demand(ctx, m.to, "CLUSTER", "SETSLOT", number, "NODE", m.toID)
	if err == nil {
		_, err = m.demand(ctx, m.from, "CLUSTER", "SETSLOT", number, "NODE", m.toID)
	}
	return keys, err
}

// moveKeys moves all keys of a slot, 1000 at a time.
func (m *Mover) moveKeys(ctx context.Context, slot string) (moved int, err error) {
	const (
		batch   = "1000"
		timeout = "10000" // milliseconds
	)
	host, port, err := SplitAddr(m.to.Addr())
	if err != nil {
		return 0, err
	}
	for {
		keys, err := m.demand(ctx, m.from, "CLUSTER", "GETKEYSINSLOT", slot, batch)
		if err != nil || len(keys.Items) == 0 {
			return moved, err
		}
		args := []string{"MIGRATE", host, strconv.Itoa(port), "", "0", timeout, "KEYS"}
		for _, key := range keys.Items {
			args = append(args, key.Text)
		}
		reply, err := m.migrate(ctx, args)
		if err != nil {
			return moved, err
		}
		if reply.Text == "NOKEY" {
			return moved, errors.New("MIGRATE replied NOKEY: another client deletes the keys of slot " + slot)
		}
		moved += len(keys.Items)
	}
}

// migrate is demand for MIGRATE. It encodes the command before it starts the clock.
func (m *Mover) migrate(ctx context.Context, args []string) (wire.Value, error) {
	m.Trips++
	request := wire.AppendCommand(nil, access.Of(ctx).WithLogin(args)...)
	begun := time.Now()
	err := m.from.SendRaw(request)
	if err != nil {
		return wire.Value{}, err
	}
	reply, err := m.from.Receive(ctx)
	m.Migrating += time.Since(begun)
	if err == nil && reply.IsError() {
		err = forming.Refusal(m.from.Addr(), args, reply)
	}
	return reply, err
}

// Reshard runs redis-cli to move slots between two nodes of a cluster, with its default batch size.
func Reshard(ctx context.Context, addr, fromID, toID string, slots int) error {
	way := access.Of(ctx)
	cmd := exec.CommandContext(ctx, "redis-cli",
		append(way.Flags(), "--cluster", "reshard", addr, "--cluster-from", fromID, "--cluster-to", toID,
			"--cluster-slots", strconv.Itoa(slots), "--cluster-yes")...)
	cmd.Env = append(os.Environ(), way.Environment()...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		const shown = 400
		return fmt.Errorf("redis-cli --cluster reshard: %w: %s", err, out[max(0, len(out)-shown):])
	}
	return nil
}
