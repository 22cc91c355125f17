package engine

import (
	"math"
	"slices"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/migration"
	"github.com/clusterspec/clusterspec/reference/rdb"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// migrateCommands are MIGRATE.
var migrateCommands = []Command{
	{
		Name: "migrate", Arity: -6, Flags: Write | MovableKeys | Dangerous,
		Keys: Keys{First: 3, Last: 3, Step: 1, Access: []Access{ReadWriteKey | ReturnsValue | DeletesValue},
			Find: migrateKeys,
			Keyword: &KeywordKeys{Word: "KEYS",
				From: -2, Access: ReadWriteKey | ReturnsValue | DeletesValue | Incomplete}},
		Group: "generic",
		Since: "2.6.0", Complexity: "That of DUMP, RESTORE and DEL for each key, plus the transfer",
		Summary: "Moves keys to another node", Tips: []string{"nondeterministic_output"}, Run: (*Call).migrate,
	},
}

// migrateTimeoutMillis replaces a timeout that is not positive.
const migrateTimeoutMillis = 1000

// migrate starts to move keys. Until Migrated, writes to them are paused and the client has no reply. See MIGRATE-4.
func (c coreCall) migrate() {
	if c.InTransaction {
		c.Error("ERR MIGRATE is not supported inside a transaction: its reply takes as long as the target does")
		return
	}
	job := &migration.Job{
		Client: c.Session, Host: string(c.Args[1]), Port: string(c.Args[2]),
		Plain: c.Cluster == nil, Defects: c.Defects,
	}
	names, ok := c.migrateOptions(job)
	if !ok {
		return
	}
	timeout, ok := c.IntArg(5)
	if !ok {
		return
	}
	db, ok := c.IntArg(4)
	if !ok {
		return
	}
	if timeout <= 0 {
		timeout = migrateTimeoutMillis
	}
	job.TimeoutMillis = clock.Millis(min(timeout, math.MaxInt32))
	job.DB = int(db)
	// An expired key is deleted now: whoever empties the slot would list it again and again.
	exists := func(key []byte) bool { return c.lookup(c.SlotOfKey(key), key, new(keyspace.Value), false, false) }
	if !slices.ContainsFunc(names, exists) {
		c.stats.misses += len(names)
		c.Reply.Simple("NOKEY")
		return
	}
	job.Keys, job.Dump, job.DumpOther = copyWords(names), c.dumpMoving(rdb.Redis), c.dumpMoving(rdb.Valkey)
	c.Freeze(job.Keys)
	c.Block(0, nil)
	c.Host.Migrate(job)
}

// dumpMoving returns the Dump function of a migration.Job, for Redis or Valkey as the target.
func (e core) dumpMoving(reader rdb.Family) func(dst, key []byte) (payload []byte, expireAt clock.Millis, ok bool) {
	database := e.selected
	return func(dst, key []byte) (payload []byte, expireAt clock.Millis, ok bool) {
		e.Select(database)
		var v keyspace.Value
		if !e.lookup(e.SlotOf(key), key, &v, false, true) {
			e.stats.misses++
			e.flushOutgoing() // it may have just expired, and no command runs whose end would propagate that
			return dst, 0, false
		}
		e.stats.hits++
		return e.appendDump(dst, v, reader), v.ExpireAt, true
	}
}

// migrateOptions parses the options into job and returns the keys, or replies with an error.
func (c coreCall) migrateOptions(job *migration.Job) (names [][]byte, ok bool) {
	names = c.Args[3:4]
	for i := 6; i < len(c.Args); i++ {
		more := len(c.Args) - i - 1
		switch {
		case Is(c.Args[i], "COPY"):
			job.Copy = true
		case Is(c.Args[i], "REPLACE"):
			job.Replace = true
		case Is(c.Args[i], "AUTH") && more >= 1:
			job.Password = string(c.Args[i+1])
			i++
		case Is(c.Args[i], "AUTH2") && more >= 2:
			job.User, job.Password = string(c.Args[i+1]), string(c.Args[i+2])
			i += 2
		case Is(c.Args[i], "KEYS"):
			if len(c.Args[3]) != 0 {
				c.Error("ERR When using MIGRATE KEYS option, the key argument must be set to the empty string")
				return nil, false
			}
			return c.Args[i+1:], true
		default:
			c.Error(ErrSyntax)
			return nil, false
		}
	}
	return names, true
}

// migrateKeys returns the keys for routing: the third argument or, if that is empty, those after KEYS.
func migrateKeys(args [][]byte) ([]int, error) {
	for i := 6; i < len(args); i++ {
		switch {
		case Is(args[i], "AUTH"):
			i++ // the password may be "KEYS"
		case Is(args[i], "AUTH2"):
			i += 2
		case Is(args[i], "KEYS") && len(args[3]) > 0:
			return nil, ErrNoKeys
		case Is(args[i], "KEYS"):
			at := make([]int, 0, len(args)-i-1)
			for i++; i < len(args); i++ {
				at = append(at, i)
			}
			return at, nil
		}
	}
	return []int{3}, nil
}

// Migrated ends MIGRATE: it deletes the keys that the target has acknowledged, with one propagated command, and replies
// to the client. If we became a replica meanwhile, it deletes nothing, as the keys belong to our primary.
// See MOVE-1, MOVE-2, MIGRATE-8.
func (e core) Migrated(job *migration.Job) {
	gone := job.Acked()
	e.Select(job.Client.(*Session).database)
	if !e.replica && !job.Copy {
		e.deleteMoved(gone)
	}
	e.Thaw(job.Keys)
	s := job.Client.(*Session)
	if !s.wait.blocked {
		return // the client is gone, or got an error when we became a replica
	}
	text, ok := job.Outcome()
	if w := s.lateReply(); ok {
		w.Simple(text)
	} else {
		mark := len(w.Buf)
		w.Error(text)
		e.stats.countError(w.Buf[mark:])
	}
	e.Unblock(s)
}

// deleteMoved deletes keys that another node has now. Usually they are in one slot.
func (e core) deleteMoved(keys [][]byte) {
	for rest := keys; len(rest) > 0; {
		at, n := e.SlotOf(rest[0]), 1
		for n < len(rest) && e.SlotOf(rest[n]) == at {
			n++
		}
		e.DB.DeleteAll(at, rest[:n], func(key []byte) {
			e.stats.changes++
			e.touchMoved(key)
			e.Notify(config.GenericEvents, "del", key)
		})
		rest = rest[n:]
	}
	if len(keys) > 0 && e.Propagates() {
		e.Propagate(append([][]byte{WordDel}, keys...)...)
	}
}

// touchMoved is touch for a key that was migrated.
func (e core) touchMoved(key []byte) {
	e.touch(key)
}

// touchLost is touch for a key whose slot another node has claimed.
func (e core) touchLost(key []byte) {
	e.touch(key)
}

// DropSlots deletes the keys of slots that another node has taken, and propagates that (delKeysInSlot). See CLAIM-8.
func (e core) DropSlots(slots *slot.Set) {
	const batch = 1000 // keys per batch
	keys := make([][]byte, 0, batch)
	for range e.each {
		for s := range slots.All() {
			for e.DB.LenSlot(s) > 0 {
				keys = e.DB.AppendKeysInSlot(keys[:0], s, batch)
				e.DB.DeleteAll(s, keys, e.touchLost)
				e.Propagate(append([][]byte{WordDel}, keys...)...)
			}
		}
	}
}
