package engine

import (
	"math"
	"slices"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/defect"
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
		Summary: "Moves keys to another node", Tips: []string{"nondeterministic_output"}, Run: migrate,
	},
}

// migrateTimeoutMillis replaces a timeout that is not positive.
const migrateTimeoutMillis = 1000

// migrate starts to move keys. Until Migrated, writes to them are paused and the client has no reply.
func migrate(c *Call) {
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
	if c.Defects.Has(defect.MigrateWaits) {
		timeout = math.MaxInt32
	}
	job.TimeoutMillis = clock.Millis(min(timeout, math.MaxInt32))
	job.DB = int(db)
	if !slices.ContainsFunc(names, func(key []byte) bool { return c.exists(c.SlotOfKey(key), key) }) {
		c.stats.misses += len(names)
		text := "NOKEY"
		if c.Defects.Has(defect.MigrateNoKeyOK) {
			text = "OK"
		}
		c.Reply.Simple(text)
		return
	}
	job.Keys, job.Dump, job.DumpOther = copyWords(names), c.dumpMoving(rdb.Redis), c.dumpMoving(rdb.Valkey)
	if !c.Defects.Has(defect.WritesToMoving) {
		c.Freeze(job.Keys)
	}
	c.Block(0, nil)
	c.Host.Migrate(job)
}

// dumpMoving returns the Dump function of a migration.Job, for Redis or Valkey as the target.
func (e *Engine) dumpMoving(reader rdb.Family) func(dst, key []byte) (payload []byte, expireAt clock.Millis, ok bool) {
	database := e.selected
	return func(dst, key []byte) (payload []byte, expireAt clock.Millis, ok bool) {
		e.Select(database)
		var v keyspace.Value
		if !e.lookup(e.SlotOf(key), key, &v, false, true) {
			e.stats.misses++
			return dst, 0, false
		}
		e.stats.hits++
		return e.appendDump(dst, v, reader), v.ExpireAt, true
	}
}

// migrateOptions parses the options into job and returns the keys, or replies with an error.
func (c *Call) migrateOptions(job *migration.Job) (names [][]byte, ok bool) {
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
			if c.Defects.Has(defect.Auth2WithoutUser) {
				job.User = ""
			}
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
func (e *Engine) Migrated(job *migration.Job) {
	gone := job.Acked()
	e.Select(job.Client.(*Session).database)
	if e.Defects.Has(defect.MigrateLosesKeys) {
		gone = job.Keys
	}
	if !e.replica && (!job.Copy || e.Defects.Has(defect.MigrateCopyDeletes)) &&
		!e.Defects.Has(defect.MigrateKeepsSource) {
		e.deleteMoved(gone)
	}
	if job.Copy && e.Defects.Has(defect.CopyTellsReplicas) {
		e.Propagate(append([][]byte{WordDel}, gone...)...)
	}
	if !job.Copy && len(gone) < len(job.Keys) && e.Defects.Has(defect.RefusedLeaveReplicas) {
		e.Propagate(append([][]byte{WordDel}, job.Keys[len(gone):]...)...)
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
func (e *Engine) deleteMoved(keys [][]byte) {
	for rest := keys; len(rest) > 0; {
		at, n := e.SlotOf(rest[0]), 1
		for n < len(rest) && e.SlotOf(rest[n]) == at {
			n++
		}
		e.DB.DeleteAll(at, rest[:n], func(key []byte) {
			e.stats.changes++
			e.touchMoved(key)
			if !e.Defects.Has(defect.MovedWithoutEvent) {
				e.Notify(config.GenericEvents, "del", key)
			}
		})
		rest = rest[n:]
	}
	if len(keys) > 0 && e.Propagates() {
		e.propagateLoss(keys, defect.MovedStayAtReplicas, defect.MovedReturn)
	}
}

// propagateLoss propagates the deletion of keys that another node has now, except where a defect prevents it.
func (e *Engine) propagateLoss(keys [][]byte, fromReplicas, fromFile defect.Defect) {
	e.outgoing.excluded = excludedTargets{e.Defects.Has(fromReplicas), e.Defects.Has(fromFile)}
	e.Propagate(append([][]byte{WordDel}, keys...)...)
	e.outgoing.excluded = excludedTargets{}
}

// touchMoved is touch for a key that was migrated.
func (e *Engine) touchMoved(key []byte) {
	switch {
	case e.Defects.Has(defect.MovedKeyUnwatched):
	case e.Defects.Has(defect.MovedStaysCached):
		e.touchWatched(key)
	default:
		e.touch(key)
	}
}

// touchLost is touch for a key whose slot another node has claimed.
func (e *Engine) touchLost(key []byte) {
	if e.Defects.Has(defect.LostUnwatched) {
		e.invalidate(key)
		return
	}
	if e.Defects.Has(defect.LostStaysCached) {
		e.touchWatched(key)
		return
	}
	e.touch(key)
}

// DropSlots deletes the keys of slots that another node has taken, and propagates that (delKeysInSlot).
func (e *Engine) DropSlots(slots *slot.Set) {
	const batch = 1000 // keys per batch
	keys := make([][]byte, 0, batch)
	for range e.each {
		for s := range slots.All() {
			for e.DB.LenSlot(s) > 0 {
				keys = e.DB.AppendKeysInSlot(keys[:0], s, batch)
				e.DB.DeleteAll(s, keys, e.touchLost)
				e.propagateLoss(keys, defect.LostStayAtReplicas, defect.LostReturn)
			}
		}
	}
}
