// Package kvrocks is the adapter for Apache Kvrocks. Its nodes have no cluster bus: each is told the whole topology,
// with a version that has to grow.
package kvrocks

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// Name is that of the target and of the adapter.
const Name = "kvrocks"

// Command starts a node.
const Command = "kvrocks --port {port} --bind 127.0.0.1 --dir {dir} --cluster-enabled yes --log-dir stdout"

const (
	changeLimit  = time.Minute
	pollInterval = 5 * time.Millisecond
)

// Adapter implements target.Adapter.
type Adapter struct{}

// Operations implements target.Adapter.
func (Adapter) Operations(context.Context) ([]target.Operation, error) {
	return []target.Operation{target.Form, target.Move, target.Promote, target.Add}, nil
}

// Apply implements target.Adapter.
func (Adapter) Apply(ctx context.Context, c target.Change) (err error) {
	ctx, cancel := context.WithTimeout(ctx, changeLimit)
	defer cancel()
	version := 0 // of the topology that the nodes have
	if c.Operation != target.Form {
		if version, err = versionOf(ctx, c.Plan[0]); err != nil {
			return err
		}
	}
	switch c.Operation {
	case target.Form:
		err = identify(ctx, c.Plan...)
	case target.Add:
		err = identify(ctx, c.To)
	case target.Move:
		return move(ctx, c, version)
	case target.Promote:
		version++
		err = handOver(ctx, c, version)
	}
	if err != nil {
		return err
	}
	return tellAll(c, func(node target.Place) error { return setTopology(ctx, node, c.Plan, version+1) })
}

// tellAll calls tell for each node. The one that gets slots is first: it has to serve before others send clients to it.
func tellAll(c target.Change, tell func(target.Place) error) error {
	others := slices.DeleteFunc(slices.Clone(c.Plan), func(p target.Place) bool { return p.Name == c.To.Name })
	if len(others) < len(c.Plan) {
		others = slices.Insert(others, 0, c.To)
	}
	for _, node := range others {
		if err := tell(node); err != nil {
			return err
		}
	}
	return nil
}

func versionOf(ctx context.Context, node target.Place) (int, error) {
	info, err := fields(ctx, node, "CLUSTER", "INFO")
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(info["cluster_current_epoch"])
}

func identify(ctx context.Context, nodes ...target.Place) error {
	for _, node := range nodes {
		if _, err := ask(ctx, node, "CLUSTERX", "SETNODEID", node.ID); err != nil {
			return err
		}
	}
	return nil
}

// setTopology tells a node the whole topology.
func setTopology(ctx context.Context, node target.Place, plan target.Plan, version int) error {
	ids := map[string]string{}
	for _, p := range plan {
		ids[p.Name] = p.ID
	}
	var lines []string
	for _, p := range plan {
		role := "master - " + strings.ReplaceAll(p.Ranges(), ",", " ")
		if p.ReplicaOf != "" {
			role = "slave " + ids[p.ReplicaOf]
		}
		lines = append(lines, strings.TrimSpace(fmt.Sprintf("%s %s %d %s", p.ID, p.Host, p.Port, role)))
	}
	_, err := ask(ctx, node, "CLUSTERX", "SETNODES", strings.Join(lines, "\n"), strconv.Itoa(version))
	return err
}

// move migrates one slot at a time, and announces each at once: until then, clients that reload the slot map after
// MOVED get the old owner. The pause also matters to Kvrocks 2.3, whose target deletes the keys that it imports if it
// notices only then that the link of the last migration has closed.
func move(ctx context.Context, c target.Change, version int) error {
	for slot := c.Slots.From; slot <= c.Slots.To; slot++ {
		number := strconv.Itoa(slot)
		if err := poll(ctx, func() error { return beginMigration(ctx, c, number) }); err != nil {
			return err
		}
		if err := poll(ctx, func() error { return hasMigrated(ctx, c.From, number) }); err != nil {
			return err
		}
		version++
		err := tellAll(c, func(node target.Place) error {
			_, err := ask(ctx, node, "CLUSTERX", "SETSLOT", number, "NODE", c.To.ID, strconv.Itoa(version))
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// beginMigration is refused until the source has cleaned up after the last slot.
func beginMigration(ctx context.Context, c target.Change, slot string) error {
	_, err := ask(ctx, c.From, "CLUSTERX", "MIGRATE", slot, c.To.ID)
	if err != nil && strings.Contains(err.Error(), "already a migrating") {
		return fmt.Errorf("the last migration is %w: %w", errNotYet, err)
	}
	return err
}

func hasMigrated(ctx context.Context, source target.Place, slot string) error {
	info, err := fields(ctx, source, "CLUSTER", "INFO")
	switch state := strings.TrimSpace(info["migrating_state"]); {
	case err != nil:
		return err
	case strings.TrimSpace(info["migrating_slot"]) != slot || state != "success" && state != "fail":
		return fmt.Errorf("the migration of slot %s is %w", slot, errNotYet)
	case state == "fail":
		return fmt.Errorf("the migration of slot %s from %s has failed", slot, source.Addr())
	}
	return nil
}

// handOver lets the replica catch up. Kvrocks cannot pause writes, so the primary is first told that it has no slots;
// until the replica is told that it has them, the two redirect clients to each other.
func handOver(ctx context.Context, c target.Change, version int) error {
	between := slices.Clone(c.Plan)
	between[slices.IndexFunc(between, func(p target.Place) bool { return p.Name == c.From.Name })].ReplicaOf = ""
	if err := setTopology(ctx, c.From, between, version); err != nil {
		return err
	}
	return poll(ctx, func() error {
		ahead, err := fields(ctx, c.From, "INFO", "replication")
		if err != nil {
			return err
		}
		behind, err := fields(ctx, c.To, "INFO", "replication")
		if err == nil && behind["slave_repl_offset"] != ahead["master_repl_offset"] {
			return fmt.Errorf("the replication to %s is %w", c.To.Addr(), errNotYet)
		}
		return err
	})
}

var errNotYet = errors.New("not complete")

// poll repeats try while its error is errNotYet.
func poll(ctx context.Context, try func() error) error {
	for {
		err := try()
		if !errors.Is(err, errNotYet) {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", err, context.Cause(ctx))
		case <-time.After(pollInterval):
		}
	}
}

func fields(ctx context.Context, node target.Place, args ...string) (map[string]string, error) {
	text, err := ask(ctx, node, args...)
	return wire.ParseInfo(text), err
}

// ask sends a request, and turns an error reply into an error. A new topology may take seconds, since the node waits
// for its replication to stop.
func ask(ctx context.Context, node target.Place, args ...string) (string, error) {
	conn, err := wire.Dial(ctx, node.Addr())
	if err != nil {
		return "", err
	}
	defer conn.Close()
	reply, err := conn.Do(ctx, args...)
	if err == nil && reply.IsError() {
		err = fmt.Errorf("%s answered %s %s with %s", node.Addr(), args[0], args[1], reply.Brief())
	}
	return reply.Text, err
}
