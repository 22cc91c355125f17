package work

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// This file keeps a migration within the target's memory and databases, and within the node timeout.

const (
	// bytesPerSecond is how fast a key is expected to move, by its size in memory. Collections of small elements are
	// the slowest.
	bytesPerSecond     = 25 << 20
	defaultNodeTimeout = 15 * time.Second
	batchBytes         = 4 << 20 // of a batch with several keys, if they are measured
	fillPercent        = 95      // of the target's maxmemory that a migration may use
	// inTransit is how many times its size a key takes at the target while it arrives: as input, argument and value.
	inTransit      = 3
	checkRoomEvery = 100 * time.Millisecond // while the target has no maxmemory
)

// limits is what a lane knows of them.
type limits struct {
	largest     int64 // bytes of a key
	maxMemory   int64 // of the target
	free        int64 // bytes that the migration may still use there
	roomChecked time.Time
	selectable  []int // databases that the target has
}

// noRoom is the error of a migration that would make the target evict keys or refuse writes.
type noRoom struct {
	node       string
	need, free int64
}

func (n *noRoom) Error() string {
	return fmt.Sprintf("%s has %s left below %d %% of its maxmemory, and needs %s", n.node, size(max(0, n.free)),
		fillPercent, size(n.need))
}

// noDatabase is the error of keys in a database that the target lacks. MIGRATE would leave copies in its database 0.
type noDatabase struct {
	node   string
	number int
	cause  string
}

func (n *noDatabase) Error() string {
	return fmt.Sprintf("%s cannot select database %d: %s", n.node, n.number, n.cause)
}

func size(bytes int64) string {
	if bytes < 1<<20 {
		return fmt.Sprintf("%d KB", (bytes+1023)>>10)
	}
	return fmt.Sprintf("%.1f MB", float64(bytes)/(1<<20))
}

// timeFor is how long keys of this size are expected to move, in whole seconds.
func timeFor(bytes int64) time.Duration { return time.Duration(bytes/bytesPerSecond) * time.Second }

// room is how many bytes a migration may add to a node with a maxmemory.
func room(stats topology.Stats) int64 { return stats.MaxMemory*fillPercent/100 - stats.Memory }

// untold stands for the value of an option that a node does not tell.
const untold = -1

// option returns a numeric option of a node, or a default if the node does not tell.
func (w *worker) option(node *topology.Member, name string, otherwise int64) (int64, error) {
	replies, err := w.ask(node.ID, node.Address, []string{"CONFIG", "GET", name})
	if err != nil || len(replies[0].List) != 2 {
		return otherwise, err
	}
	value, err := strconv.ParseInt(replies[0].List[1], 10, 64)
	if err != nil {
		return otherwise, nil
	}
	return value, nil
}

// largestKey is the size of a key that would block a node for as long as the node timeout.
func (w *worker) largestKey(node *topology.Member) (int64, error) {
	milliseconds, err := w.option(node, "cluster-node-timeout", defaultNodeTimeout.Milliseconds())
	return milliseconds * bytesPerSecond / 1000, err
}

// checkDatabase returns an error unless a node has a database.
func (w *worker) checkDatabase(node *topology.Member, number int) error {
	replies, err := w.askBy(node.ID, node.Address, &Step{Database: number, Commands: [][]string{{"PING"}}})
	if err == nil && replies[0].Err != "" {
		return &noDatabase{node: node.Address, number: number, cause: replies[0].Err}
	}
	return err
}

// checkRoom updates what is known of the target's memory.
func (w *worker) checkRoom(l *lane) error {
	if l.maxMemory == 0 && w.now.Sub(l.roomChecked) < checkRoomEvery {
		return nil
	}
	replies, err := w.sendCommands(l.to, []string{"INFO", "memory"})
	if err != nil {
		return err
	}
	stats := topology.ParseStats(replies[0].Text)
	l.maxMemory, l.free, l.roomChecked = stats.MaxMemory, room(stats), w.now
	return nil
}

// admit returns the part of a batch that may be sent now, and the timeout for it. It only measures keys if they could
// be big or exceed a limit.
func (w *worker) admit(l *lane, batch []transfer) (admitted []transfer, timeout time.Duration, err error) {
	if len(batch) == 0 {
		return nil, 0, nil
	}
	if database := batch[0].database; database != 0 && !slices.Contains(l.selectable, database) {
		if err := w.checkDatabase(l.to, database); err != nil {
			return nil, 0, err
		}
		l.selectable = append(l.selectable, database)
	}
	if err := w.checkRoom(l); err != nil {
		return nil, 0, err
	}
	limited := l.maxMemory > 0 && !w.op.Force
	if !limited && l.from.Stats.Memory < min(l.largest, bigKeyBytes) {
		return batch, migrateTimeout, nil
	}
	sizes, _, err := w.weigh(l.from, batch)
	if err != nil {
		return nil, 0, err
	}
	var total int64
	for i, t := range batch {
		fitting := t
		fitting.keys = nil
		for j, key := range t.keys {
			switch bytes := sizes[i][j]; {
			case bytes > l.largest && !w.op.Force:
				l.setAside(&stuckKey{slot: t.slot, key: key, node: l.to.Address, tooLarge: true,
					reply: "with " + size(bytes) + " it could block both nodes for longer than the node timeout"})
			case limited && inTransit*(total+bytes) > l.free && total == 0:
				return nil, 0, &noRoom{node: l.to.Address, need: inTransit * bytes, free: l.free}
			case total == 0, total+bytes <= batchBytes && (!limited || inTransit*(total+bytes) <= l.free):
				fitting.keys, total = append(fitting.keys, key), total+bytes
				if err := w.announceKey(l, bigKey{key, t.database, bytes}); err != nil {
					return nil, 0, err
				}
			}
		}
		if len(fitting.keys) > 0 {
			admitted = append(admitted, fitting)
		}
	}
	return admitted, timeoutFor(total), nil
}

// weigh returns the size of each key of transfers in one database. If the node does not tell, it says why, and all keys
// count as average.
func (w *worker) weigh(node *topology.Member, batch []transfer) (sizes [][]int64, denied string, err error) {
	step := &Step{Database: batch[0].database}
	for _, t := range batch {
		for _, key := range t.keys {
			step.Commands = append(step.Commands, []string{"MEMORY", "USAGE", key, "SAMPLES", "100"})
		}
	}
	replies, err := w.askBy(node.ID, node.Address, step)
	if err != nil {
		return nil, "", err
	}
	for _, t := range batch {
		var ofSlot []int64
		for _, reply := range replies[:len(t.keys)] {
			if isDenied(reply.Err) {
				denied, reply.Number = reply.Err, node.Stats.Memory/max(1, node.Stats.Keys)
			}
			ofSlot = append(ofSlot, max(1, reply.Number)) // a key may have gone meanwhile
		}
		sizes, replies = append(sizes, ofSlot), replies[len(t.keys):]
	}
	return sizes, denied, nil
}

// sampledKeys is about how many keys of a node are measured before slots move.
const sampledKeys = 50_000

// weight is the memory that the keys of some slots take.
type weight struct {
	bytes     int64
	heaviest  string // of the keys that were measured
	most      int64  // its bytes
	big       []bigKey
	databases []int  // those with keys
	denied    string // why no key could be measured
}

// weighSlots measures a sample of each slot's keys, or all if they are few.
func (w *worker) weighSlots(node *topology.Member, slots topology.Slots, sample int64) (found weight, err error) {
	total, used, err := w.countKeys(node, slots)
	if err != nil || total == 0 {
		return found, err
	}
	databases, err := w.databases(node)
	if err != nil {
		return found, err
	}
	for _, database := range databases {
		counts, err := w.send(node, &Step{Database: database, Commands: forEach(used, "CLUSTER", "COUNTKEYSINSLOT")})
		if err != nil {
			return found, err
		}
		list := forEach(used, "CLUSTER", "GETKEYSINSLOT")
		for i := range list {
			list[i] = append(list[i], strconv.FormatInt(1+counts[i].Number*sample/total, 10))
		}
		listed, err := w.send(node, &Step{Database: database, Commands: list})
		if err != nil {
			return found, err
		}
		var batch []transfer
		for _, reply := range listed {
			batch = append(batch, transfer{database: database, keys: reply.List})
		}
		if countKeysOf(batch) == 0 {
			continue
		}
		sizes, denied, err := w.weigh(node, batch)
		if err != nil {
			return found, err
		}
		found.databases, found.denied = append(found.databases, database), denied
		for i, t := range batch {
			for j, key := range t.keys {
				found.bytes += sizes[i][j] * counts[i].Number / int64(len(t.keys))
				if sizes[i][j] >= bigKeyBytes {
					found.big = append(found.big, bigKey{key, database, sizes[i][j]})
				}
				if sizes[i][j] > found.most {
					found.heaviest, found.most = key, sizes[i][j]
				}
			}
		}
	}
	return found, nil
}

// need is the memory that the keys take at the target, at the worst moment.
func (w weight) need() int64 { return w.bytes + (inTransit-1)*w.most }
