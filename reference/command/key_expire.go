package command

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
		Name: "expire", Arity: -3, Flags: Write | Fast, Keys: oneKey(ReadWriteKey | UpdatesValue),
		Group: "generic", Since: "1.0.0",
		Complexity: "O(1)",
		Summary:    "Sets the time to live of a key in seconds", Run: func(c *Call) { expireKey(c, inSeconds) },
	},
	{
		Name: "pexpire", Arity: -3, Flags: Write | Fast, Keys: oneKey(ReadWriteKey | UpdatesValue),
		Group: "generic", Since: "2.6.0",
		Complexity: "O(1)",
		Summary:    "Sets the time to live of a key in milliseconds", Run: func(c *Call) { expireKey(c, inMillis) },
	},
	{
		Name: "expireat", Arity: -3, Flags: Write | Fast, Keys: oneKey(ReadWriteKey | UpdatesValue),
		Group: "generic", Since: "1.2.0",
		Complexity: "O(1)",
		Summary:    "Sets the Unix time in seconds at which a key expires",
		Run:        func(c *Call) { expireKey(c, atSeconds) },
	},
	{
		Name: "pexpireat", Arity: -3, Flags: Write | Fast, Keys: oneKey(ReadWriteKey | UpdatesValue),
		Group: "generic", Since: "2.6.0",
		Complexity: "O(1)",
		Summary:    "Sets the Unix time in milliseconds at which a key expires",
		Run:        func(c *Call) { expireKey(c, atMillis) },
	},
	{
		Name: "ttl", Arity: 2, Flags: ReadOnly | Fast | Peeks, Keys: oneKey(ReadKey | ReturnsValue),
		Group: "generic", Since: "1.0.0",
		Complexity: "O(1)",
		Tips:       []string{"nondeterministic_output"}, Summary: "Returns the time to live of a key in seconds",
		Run: func(c *Call) { timeToLive(c, inSeconds) },
	},
	{
		Name: "pttl", Arity: 2, Flags: ReadOnly | Fast | Peeks, Keys: oneKey(ReadKey | ReturnsValue),
		Group: "generic", Since: "2.6.0",
		Complexity: "O(1)",
		Tips:       []string{"nondeterministic_output"}, Summary: "Returns the time to live of a key in milliseconds",
		Run: func(c *Call) { timeToLive(c, inMillis) },
	},
	{
		Name: "expiretime", Arity: 2, Flags: ReadOnly | Fast | Peeks, Keys: oneKey(ReadKey | ReturnsValue),
		Group: "generic", Since: "7.0.0",
		Complexity: "O(1)", Summary: "Returns the Unix time in seconds at which a key expires",
		Run: func(c *Call) { timeToLive(c, atSeconds) },
	},
	{
		Name: "pexpiretime", Arity: 2, Flags: ReadOnly | Fast | Peeks, Keys: oneKey(ReadKey | ReturnsValue),
		Group: "generic", Since: "7.0.0",
		Complexity: "O(1)", Summary: "Returns the Unix time in milliseconds at which a key expires",
		Run: func(c *Call) { timeToLive(c, atMillis) },
	},
	{
		Name: "persist", Arity: 2, Flags: Write | Fast, Keys: oneKey(ReadWriteKey | UpdatesValue),
		Group: "generic", Since: "2.2.0",
		Complexity: "O(1)", Summary: "Removes the time to live of a key", Run: persist,
	},
}

// expiryCondition has the conditions of EXPIRE.
type expiryCondition struct{ ifNone, ifSome, ifLater, ifSooner bool } // NX, XX, GT, LT

// parse parses the conditions, or replies with an error.
func (x *expiryCondition) parse(c *Call) bool {
	for _, word := range c.Args[3:] {
		switch {
		case is(word, "NX"):
			x.ifNone = true
		case is(word, "XX"):
			x.ifSome = true
		case is(word, "GT"):
			x.ifLater = true
		case is(word, "LT"):
			x.ifSooner = true
		default:
			c.Error(fmt.Sprintf("ERR Unsupported option %s", cString(word, math.MaxInt)))
			return false
		}
	}
	if x.ifNone && (x.ifSome || x.ifLater || x.ifSooner) {
		c.Error("ERR NX and XX, GT or LT options at the same time are not compatible")
		return false
	}
	if x.ifLater && x.ifSooner {
		c.Error("ERR GT and LT options at the same time are not compatible")
		return false
	}
	return true
}

// met reports whether the expiry may change from old to at. For old, 0 means none, which is later than any time.
func (x *expiryCondition) met(old, at clock.Millis) bool {
	switch {
	case x.ifNone && old != 0, x.ifSome && old == 0:
		return false
	case x.ifLater && (old == 0 || at <= old), x.ifSooner && old != 0 && at >= old:
		return false
	}
	return true
}

// expireKey is EXPIRE and its variants. It propagates PEXPIREAT, or DEL if the time has passed.
func expireKey(c *Call, unit expiryUnit) {
	var condition expiryCondition
	if !condition.parse(c) {
		return
	}
	n, ok := c.intArg(2)
	if !ok {
		return
	}
	if unit == inSeconds || unit == atSeconds {
		if n > math.MaxInt64/1000 || n < math.MinInt64/1000 {
			c.Error(errExpireTime(c.Cmd.Name))
			return
		}
		n *= 1000
	}
	if unit == inSeconds || unit == inMillis {
		if n > math.MaxInt64-int64(c.Now.Wall) && !c.Defects.Has(defect.HugeTTLWraps) {
			c.Error(errExpireTime(c.Cmd.Name))
			return
		}
		n += int64(c.Now.Wall)
	}

	key, at := c.Args[1], clock.Millis(n)
	v, found := c.LookupWrite(key)
	if !found || !condition.met(v.ExpireAt, at) {
		c.Reply.Int(0)
		return
	}
	c.Changed(1)
	c.Reply.Int(1)
	if c.alreadyExpired(at) {
		c.deleteExpired(key)
		if c.rewritten = true; !c.Defects.Has(defect.PastExpiryUntold) {
			c.Rewrite(wordDel, key)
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
	rewritten := append([][]byte{wordPExpireAt, key, strconv.AppendInt(nil, n, 10)}, c.Args[3:]...)
	c.Rewrite(rewritten...)
}

// alreadyExpired reports whether a new expiry deletes its key at once. Not on a replica, whose primary does that, and
// not while the append-only file is loaded, as later commands may change the key.
func (e *Engine) alreadyExpired(at clock.Millis) bool {
	return at <= e.Now.Wall && !e.replica && !e.importing &&
		(e.loading == nil || e.Defects.Has(defect.ReplayExpiresEarly))
}

// timeToLive is TTL and its variants: -2 without a key, -1 without an expiry.
func timeToLive(c *Call, unit expiryUnit) {
	v, found := c.LookupRead(c.Args[1])
	if !found && c.replica && c.Defects.Has(defect.TTLShowsExpired) {
		v, found = c.DB.Get(c.slotOf(c.Args[1]), c.Args[1])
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
	if unit == inSeconds || unit == inMillis {
		n = max(n-int64(c.Now.Wall), 0)
	}
	if unit == inSeconds || unit == atSeconds {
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
		c.DB.SetExpiry(c.slotOf(c.Args[1]), c.Args[1], 0)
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
				e.scratch = append(e.scratch[:0], key...)
				e.expire(at, e.scratch)
				e.flushOutgoing()
			}
		})
		if stale <= expireEnoughStale {
			return true
		}
	}
	return false
}
