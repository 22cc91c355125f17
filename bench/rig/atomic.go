package rig

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// ErrNotAtomic means that a server does not support atomic slot migration.
var ErrNotAtomic = errors.New("the server has neither CLUSTER MIGRATION nor CLUSTER MIGRATESLOTS")

// atomicCommands are a server family's commands for atomic slot migration.
type atomicCommands struct {
	list     []string // lists migrations, the latest first
	begin    func(from, to int, targetID string) []string
	atTarget bool
	done     string
}

var atomicFamilies = []atomicCommands{
	{
		list: []string{"CLUSTER", "GETSLOTMIGRATIONS"}, done: "success",
		begin: func(from, to int, targetID string) []string {
			return []string{"CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", strconv.Itoa(from), strconv.Itoa(to), "NODE",
				targetID}
		},
	},
	{
		list: []string{"CLUSTER", "MIGRATION", "STATUS", "ALL"}, done: "completed", atTarget: true,
		begin: func(from, to int, _ string) []string {
			return []string{"CLUSTER", "MIGRATION", "IMPORT", strconv.Itoa(from), strconv.Itoa(to)}
		},
	},
}

// MoveAtOnce migrates slots atomically from one primary to another, and waits until both nodes report success.
func MoveAtOnce(ctx context.Context, from, to string, slots wire.SlotRange) error {
	id, err := Text(ctx, to, "CLUSTER", "MYID")
	if err != nil {
		return err
	}
	for _, words := range atomicFamilies {
		reply, err := target.Ask(ctx, from, words.list...)
		if err != nil {
			return err
		}
		if reply.IsError() {
			continue
		}
		asked, other := from, to
		if words.atTarget {
			asked, other = to, from
		}
		if err := Do(ctx, asked, words.begin(slots.From, slots.To, id)...); err != nil {
			return err
		}
		for _, addr := range []string{asked, other} { // the second node lists the migration a moment later
			if err := words.wait(ctx, addr); err != nil {
				return err
			}
		}
		return nil
	}
	return ErrNotAtomic
}

// wait waits until the latest migration of a node has ended.
func (w atomicCommands) wait(ctx context.Context, addr string) error {
	const between = time.Millisecond
	conn, err := wire.Dial(ctx, addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	for {
		reply, err := DemandOn(ctx, conn, w.list...)
		if err != nil {
			return err
		}
		if len(reply.Items) == 0 {
			return fmt.Errorf("%s lists no migration", addr)
		}
		switch state, _ := reply.Items[0].Get("state"); {
		case state.Text == w.done:
			return nil
		case state.Text == "failed", strings.HasPrefix(state.Text, "cancel"):
			return fmt.Errorf("the slots did not move: %s", reply.Items[0])
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(between):
		}
	}
}
