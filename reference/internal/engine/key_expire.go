package engine

import (
	"fmt"
	"math"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// expiryCommands are the commands about the expiry of keys.
var expiryCommands = []Command{
	{
		Name: "expire", Arity: -3, Flags: Write | Fast, Keys: OneKey(ReadWriteKey | UpdatesValue),
		Group: "generic", Since: "1.0.0",
		Complexity: "O(1)",
		Summary:    "Sets the time to live of a key in seconds", Run: func(c *Call) { expireKey(c, InSeconds) },
	},
	{
		Name: "pexpire", Arity: -3, Flags: Write | Fast, Keys: OneKey(ReadWriteKey | UpdatesValue),
		Group: "generic", Since: "2.6.0",
		Complexity: "O(1)",
		Summary:    "Sets the time to live of a key in milliseconds", Run: func(c *Call) { expireKey(c, InMillis) },
	},
	{
		Name: "expireat", Arity: -3, Flags: Write | Fast, Keys: OneKey(ReadWriteKey | UpdatesValue),
		Group: "generic", Since: "1.2.0",
		Complexity: "O(1)",
		Summary:    "Sets the Unix time in seconds at which a key expires",
		Run:        func(c *Call) { expireKey(c, AtSeconds) },
	},
	{
		Name: "pexpireat", Arity: -3, Flags: Write | Fast, Keys: OneKey(ReadWriteKey | UpdatesValue),
		Group: "generic", Since: "2.6.0",
		Complexity: "O(1)",
		Summary:    "Sets the Unix time in milliseconds at which a key expires",
		Run:        func(c *Call) { expireKey(c, AtMillis) },
	},
	{
		Name: "ttl", Arity: 2, Flags: ReadOnly | Fast | Peeks, Keys: OneKey(ReadKey | ReturnsValue),
		Group: "generic", Since: "1.0.0",
		Complexity: "O(1)",
		Tips:       []string{"nondeterministic_output"}, Summary: "Returns the time to live of a key in seconds",
		Run: func(c *Call) { timeToLive(c, InSeconds) },
	},
	{
		Name: "pttl", Arity: 2, Flags: ReadOnly | Fast | Peeks, Keys: OneKey(ReadKey | ReturnsValue),
		Group: "generic", Since: "2.6.0",
		Complexity: "O(1)",
		Tips:       []string{"nondeterministic_output"}, Summary: "Returns the time to live of a key in milliseconds",
		Run: func(c *Call) { timeToLive(c, InMillis) },
	},
	{
		Name: "expiretime", Arity: 2, Flags: ReadOnly | Fast | Peeks, Keys: OneKey(ReadKey | ReturnsValue),
		Group: "generic", Since: "7.0.0",
		Complexity: "O(1)", Summary: "Returns the Unix time in seconds at which a key expires",
		Run: func(c *Call) { timeToLive(c, AtSeconds) },
	},
	{
		Name: "pexpiretime", Arity: 2, Flags: ReadOnly | Fast | Peeks, Keys: OneKey(ReadKey | ReturnsValue),
		Group: "generic", Since: "7.0.0",
		Complexity: "O(1)", Summary: "Returns the Unix time in milliseconds at which a key expires",
		Run: func(c *Call) { timeToLive(c, AtMillis) },
	},
	{
		Name: "persist", Arity: 2, Flags: Write | Fast, Keys: OneKey(ReadWriteKey | UpdatesValue),
		Group: "generic", Since: "2.2.0",
		Complexity: "O(1)", Summary: "Removes the time to live of a key", Run: persist,
	},
}

// ExpiryCondition has the conditions of EXPIRE.
type ExpiryCondition struct{ IfNone, IfSome, IfLater, IfSooner bool } // NX, XX, GT, LT

// parse parses the conditions, or replies with an error.
func (x *ExpiryCondition) parse(c *Call) bool {
	for _, word := range c.Args[3:] {
		switch {
		case Is(word, "NX"):
			x.IfNone = true
		case Is(word, "XX"):
			x.IfSome = true
		case Is(word, "GT"):
			x.IfLater = true
		case Is(word, "LT"):
			x.IfSooner = true
		default:
			c.Error(fmt.Sprintf("ERR Unsupported option %s", CString(word, math.MaxInt)))
			return false
		}
	}
	if x.IfNone && (x.IfSome || x.IfLater || x.IfSooner) {
		c.Error("ERR NX and XX, GT or LT options at the same time are not compatible")
		return false
	}
	if x.IfLater && x.IfSooner {
		c.Error("ERR GT and LT options at the same time are not compatible")
		return false
	}
	return true
}

// Met reports whether the expiry may change from old to at. For old, 0 means none, which is later than any time.
func (x *ExpiryCondition) Met(old, at clock.Millis) bool {
	switch {
	case x.IfNone && old != 0, x.IfSome && old == 0:
		return false
	case x.IfLater && (old == 0 || at <= old), x.IfSooner && old != 0 && at >= old:
		return false
	}
	return true
}

// expireKey is EXPIRE and its variants. It propagates PEXPIREAT, or DEL if the time has passed.
func expireKey(c *Call, unit ExpiryUnit) {
	var condition ExpiryCondition
	if !condition.parse(c) {
		return
	}
	n, ok := c.IntArg(2)
	if !ok {
		return
	}
	if unit == InSeconds || unit == AtSeconds {
		if n > math.MaxInt64/1000 || n < math.MinInt64/1000 {
			c.Error(ErrExpireTime(c.Cmd.Name))
			return
		}
		n *= 1000
	}
	if unit == InSeconds || unit == InMillis {
		if n > math.MaxInt64-int64(c.Now.Wall) && !c.Defects.Has(defect.HugeTTLWraps) {
			c.Error(ErrExpireTime(c.Cmd.Name))
			return
		}
		n += int64(c.Now.Wall)
	}

	key, at := c.Args[1], clock.Millis(n)
	v, found := c.LookupWrite(key)
	if !found || !condition.Met(v.ExpireAt, at) {
		c.Reply.Int(0)
		return
	}
	c.Changed(1)
	c.Reply.Int(1)
	if c.AlreadyExpired(at) {
		c.DeleteExpired(key)
		c.Rewritten = true
		if !c.Defects.Has(defect.PastExpiryNotReplicated) {
			c.Rewrite(WordDel, key)
		}
		return
	}
	c.StoreExpiry(key, max(at, 1)) // 0 would mean no expiry
	if c.Defects.Has(defect.RelativeExpiry) {
		return // propagate the request unchanged
	}
	if c.Defects.Has(defect.FileExpiryRelative) && c.file.recording {
		c.outgoing.excluded = excludedTargets{fromReplicas: true}
		c.Rewrite(c.Args...)
		c.outgoing.excluded = excludedTargets{fromFile: true}
		defer func() { c.outgoing.excluded = excludedTargets{} }()
	}
	rewritten := append([][]byte{WordPExpireAt, key, strconv.AppendInt(nil, n, 10)}, c.Args[3:]...)
	c.Rewrite(rewritten...)
}

// AlreadyExpired reports whether a new expiry deletes its key at once. Not on a replica, whose primary does that, and
// not while the append-only file is loaded, as later commands may change the key.
func (e *Engine) AlreadyExpired(at clock.Millis) bool {
	return at <= e.Now.Wall && !e.replica && !e.importing &&
		(e.loading == nil || e.Defects.Has(defect.ReplayExpiresEarly))
}

// timeToLive is TTL and its variants: -2 without a key, -1 without an expiry.
func timeToLive(c *Call, unit ExpiryUnit) {
	v, found := c.LookupRead(c.Args[1])
	if !found && c.replica && c.Defects.Has(defect.TTLShowsExpired) {
		v, found = c.DB.Get(c.SlotOfKey(c.Args[1]), c.Args[1])
	}
	if !found {
		c.Reply.Int(-2)
		return
	}
	if v.ExpireAt == 0 {
		c.Reply.Int(-1)
		return
	}
	n := int64(v.ExpireAt)
	if unit == InSeconds || unit == InMillis {
		n = max(n-int64(c.Now.Wall), 0)
	}
	if unit == InSeconds || unit == AtSeconds {
		n = (n + 500) / 1000
	}
	c.Reply.Int(n)
}

func persist(c *Call) {
	if c.Defects.Has(defect.PersistRevives) {
		c.reviveExpired(c.Args[1])
	}
	v, found := c.LookupWrite(c.Args[1])
	if !found || v.ExpireAt == 0 {
		c.Reply.Int(0)
		return
	}
	if c.Defects.Has(defect.PersistUnwatched) {
		c.DB.SetExpiry(c.SlotOfKey(c.Args[1]), c.Args[1], 0)
	} else {
		c.StoreExpiry(c.Args[1], 0)
	}
	c.Changed(1)
	c.Reply.Int(1)
}

// The active expiry cycle (activeExpireCycle): a primary samples random keys with an expiry, and repeats that at once
// while many of them have expired.
const (
	expirePeriod      = clock.Millis(100)
	expireSample      = 20 // keys per round
	expireRounds      = 50 // at most, so that clients wait for two or three milliseconds
	expireEnoughStale = expireSample / 10
	// pause after a cycle that reached expireRounds, in which clients are served
	expireHurry = clock.Millis(4)
)

// expireDeadline returns when the next cycle is due (mono). There is none while writes are paused, or while an
// append-only file is loaded, as a later command may change the expiry.
func (e *Engine) expireDeadline() clock.Millis {
	if e.replica && len(e.role.expiring) == 0 || e.loading != nil || e.noExpireCycle || e.importing ||
		e.sum((*keyspace.DB).LenExpiring) == 0 || e.pauses.stopWrites() {
		return Never
	}
	return e.nextExpireCycle
}

// expireCycle runs a cycle if one is due.
func (e *Engine) expireCycle() {
	if e.Now.Mono < e.expireDeadline() {
		return
	}
	defer e.watchTime("expire-cycle")()
	e.nextExpireCycle = e.Now.Mono + expirePeriod
	if e.replica {
		e.expireOwn()
		return
	}
	for range e.each {
		if !e.expireSelected() {
			e.nextExpireCycle = e.Now.Mono + expireHurry
		}
	}
}

// expireSelected runs the cycle for the selected database, and reports whether few keys had expired in the last round.
func (e *Engine) expireSelected() (few bool) {
	for round := 0; round < expireRounds; round++ {
		stale := 0
		e.DB.SampleExpiring(e.Rand, expireSample, func(at slot.Slot, key []byte, when clock.Millis) {
			if e.isExpired(when) && !e.isMigrating(key) &&
				!(e.Defects.Has(defect.MovingNeverExpire) && e.Cluster != nil && e.Cluster.Migrating(at) != nil) {
				stale++
				e.stats.expiredUnasked++
				e.Scratch = append(e.Scratch[:0], key...)
				e.expire(at, e.Scratch)
				e.flushOutgoing()
			}
		})
		if stale <= expireEnoughStale {
			return true
		}
	}
	return false
}

// ExpiryUnit is the form of an expiry.
type ExpiryUnit uint8

const (
	NoExpiry  ExpiryUnit = iota
	InSeconds            // EX
	InMillis             // PX
	AtSeconds            // EXAT
	AtMillis             // PXAT
)

// ExpiryWords has the option for each unit.
var ExpiryWords = [...]string{InSeconds: "EX", InMillis: "PX", AtSeconds: "EXAT", AtMillis: "PXAT"}
