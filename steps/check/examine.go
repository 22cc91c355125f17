package check

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// examine sends the queries that depend on a node's first answers. before is its answer to the last check, or nil.
func (n *Node) examine(ctx context.Context, conn session, before *Node) error {
	if err := n.measureRates(ctx, conn); err != nil {
		return err
	}
	own := n.ownLine()
	if own == nil {
		return nil
	}
	if own.PrimaryID != "" { // without a link, it may have the keys of any shard
		i := slices.IndexFunc(n.View, func(line wire.NodeLine) bool { return line.ID == own.PrimaryID })
		if i < 0 || n.Info["master_link_status"] != "down" {
			return nil
		}
		return n.countKeys(ctx, conn, &n.View[i])
	}
	if before != nil && before.keys != nil && before.keys.isEmpty() && len(own.Open) == 0 &&
		slices.Equal(before.ownLine().Slots, own.Slots) {
		n.keys = before.keys
	} else if err := n.countKeys(ctx, conn, own); err != nil {
		return err
	}
	return n.findMoves(ctx, conn, own, before)
}

// sampleTime is how long the rates of a busy node are measured.
const sampleTime = 100 * time.Millisecond

// measureRates takes the rates that a node reports and, if they are high, confirms them by its counters. They cover the
// last seconds, so they also contain a full synchronization, and the commands of an earlier check.
func (n *Node) measureRates(ctx context.Context, conn session) error {
	const kilobyte, fewCommands, fewBytes = 1024, 100, 1024
	first := func(field string) float64 { return numberIn(n.Info[field]) }
	n.rates = rates{first("instantaneous_ops_per_sec"),
		first("instantaneous_output_repl_kbps") * kilobyte / max(1, first("connected_slaves"))}
	if n.rates.commands < fewCommands && n.rates.written < fewBytes {
		return nil
	}
	began := time.Now()
	start, err := conn.do(ctx, "INFO")
	if err != nil {
		return err
	}
	time.Sleep(sampleTime)
	end, err := conn.do(ctx, "INFO")
	if err != nil {
		return err
	}
	rate := func(field string) float64 {
		return growth(wire.ParseInfo(start.Text), wire.ParseInfo(end.Text), field) / time.Since(began).Seconds()
	}
	n.rates = rates{min(n.rates.commands, rate("total_commands_processed")),
		min(n.rates.written, rate("master_repl_offset"))}
	return nil
}

// growth returns by how much a field has grown between two answers to INFO.
func growth(start, end map[string]string, field string) float64 {
	return numberIn(end[field]) - numberIn(start[field])
}

// databases returns a field of each database in INFO, such as keys, by the number of the database.
func databases(info map[string]string, field string) map[string]int64 {
	all := map[string]int64{}
	for name, value := range info {
		db, is := strings.CutPrefix(name, "db")
		for pair := range strings.SplitSeq(value, ",") {
			if number, has := strings.CutPrefix(pair, field+"="); is && has {
				all[db], _ = strconv.ParseInt(number, 10, 64)
			}
		}
	}
	return all
}

// countKeysInSlot names the query under which a failure to count keys is noted.
const countKeysInSlot = "CLUSTER COUNTKEYSINSLOT"

func (k *slotKeys) isEmpty() bool { return len(k.foreign) == 0 && k.hidden == 0 }

// countKeys looks for keys outside the slots of a primary, in each database. It counts in the other slots only if its
// own do not have all keys.
func (n *Node) countKeys(ctx context.Context, conn session, own *wire.NodeLine) error {
	if n.Refused["INFO"] != "" {
		return nil
	}
	var owned [wire.Slots]bool
	var inside, outside []int
	for _, r := range own.Slots {
		for slot := r.From; slot <= r.To; slot++ {
			owned[slot] = true
		}
	}
	for slot, is := range owned {
		if is {
			inside = append(inside, slot)
		} else {
			outside = append(outside, slot)
		}
	}
	keys := &slotKeys{foreign: map[int]int64{}}
	for _, db := range slices.Sorted(maps.Keys(databases(n.Info, "keys"))) {
		counts, missing, err := n.countIn(ctx, conn, db, inside)
		if err == nil && counts != nil && missing.keys != 0 {
			counts, missing, err = n.countIn(ctx, conn, db, slices.Concat(inside, outside))
		}
		if err != nil || counts == nil {
			return err
		}
		for slot, count := range counts {
			if !owned[slot] {
				keys.foreign[slot] += count
			}
		}
		if missing.changes >= 0 {
			keys.hidden += max(0, missing.keys-missing.changes)
		}
	}
	n.keys = keys
	return nil
}

// uncounted is the keys of a database that a count has not found. Each change during the count may account for one.
type uncounted struct{ keys, changes int64 }

// countIn returns the keys of one database by slot, or nil if the node refuses. It uses no transaction, whose queue
// takes enough memory to make a full node evict keys.
func (n *Node) countIn(ctx context.Context, conn session, db string, slots []int) (map[int]int64, uncounted, error) {
	var commands [][]string
	if db != "0" { // which is counted first
		commands = append(commands, []string{"SELECT", db})
	}
	commands = append(commands, []string{"INFO"})
	first := len(commands)
	for _, slot := range slots {
		commands = append(commands, []string{"CLUSTER", "COUNTKEYSINSLOT", strconv.Itoa(slot)})
	}
	commands = append(commands, []string{"INFO"})
	const atOnce = 1024 // between them the node serves its clients
	var replies []wire.Value
	for part := range slices.Chunk(commands, atOnce) {
		more, err := conn.pipeline(ctx, part...)
		if err != nil {
			return nil, uncounted{}, err
		}
		if i := slices.IndexFunc(more, wire.Value.IsError); i >= 0 {
			n.Refused[countKeysInSlot] = more[i].Text
			return nil, uncounted{}, nil
		}
		replies = append(replies, more...)
	}
	start, end := wire.ParseInfo(replies[first-1].Text), wire.ParseInfo(replies[len(replies)-1].Text)
	counts, missing := map[int]int64{}, uncounted{keys: databases(start, "keys")[db]}
	for _, field := range []string{"rdb_changes_since_last_save", "expired_keys", "evicted_keys"} {
		missing.changes += int64(growth(start, end, field))
	}
	for i, slot := range slots {
		if count, _ := replies[first+i].Int(); count > 0 {
			counts[slot] = count
			missing.keys -= count
		}
	}
	return counts, missing, nil
}

// controllerName matches the name in CLIENT LIST that a controller has on the targets of an operation.
var controllerName = regexp.MustCompile(` name=clusterspec-control:([\w-]+) `)

// findMoves looks for signs that somebody is moving slots from or to a primary.
func (n *Node) findMoves(ctx context.Context, conn session, own *wire.NodeLine, before *Node) error {
	n.moves.atomic = numberIn(n.State["cluster_slot_migration_active_tasks"]) > 0 ||
		numberIn(n.State["cluster_slot_migration_active_trim_running"]) > 0
	if n.Info["valkey_version"] != "" || n.keys != nil && !n.keys.isEmpty() {
		jobs, err := conn.do(ctx, "CLUSTER", "GETSLOTMIGRATIONS")
		if err != nil {
			return err
		}
		for _, job := range jobs.Items {
			state, _ := job.Get("state")
			n.moves.atomic = n.moves.atomic || !slices.Contains([]string{"success", "failed", "cancelled"}, state.Text)
		}
	}
	if len(own.Open) == 0 {
		return nil
	}
	replies, err := n.query(ctx, conn, []string{"INFO", "commandstats"}, []string{"CLIENT", "LIST", "TYPE", "normal"})
	if err != nil {
		return err
	}
	n.moves.calls, _, _ = strings.Cut(wire.ParseInfo(replies[0].Text)["cmdstat_migrate"], ",")
	n.moves.advancing = before != nil && len(before.ownLine().Open) > 0 &&
		(before.moves.advancing || before.moves.calls != n.moves.calls)
	for _, match := range controllerName.FindAllStringSubmatch(replies[1].Text, -1) {
		n.moves.operations = append(n.moves.operations, match[1])
	}
	return nil
}
