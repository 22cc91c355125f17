package hash

import (
	"fmt"
	"math"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// fieldExpiryCommands are the commands about the expiry of hash fields.
var fieldExpiryCommands = []engine.Command{
	{
		Name: "hexpire", Arity: -6, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "hash", Since: "7.4.0",
		Complexity: "O(N) in the number of fields given", Summary: "Sets the time to live of hash fields in seconds",
		Run: func(c *engine.Call) { expireHashFields(c, engine.InSeconds) },
	},
	{
		Name: "hpexpire", Arity: -6, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "hash", Since: "7.4.0",
		Complexity: "O(N) in the number of fields given",
		Summary:    "Sets the time to live of hash fields in milliseconds",
		Run:        func(c *engine.Call) { expireHashFields(c, engine.InMillis) },
	},
	{
		Name: "hexpireat", Arity: -6, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "hash", Since: "7.4.0",
		Complexity: "O(N) in the number of fields given",
		Summary:    "Sets the Unix time in seconds at which hash fields expire",
		Run:        func(c *engine.Call) { expireHashFields(c, engine.AtSeconds) },
	},
	{
		Name: "hpexpireat", Arity: -6, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "hash", Since: "7.4.0",
		Complexity: "O(N) in the number of fields given",
		Summary:    "Sets the Unix time in milliseconds at which hash fields expire",
		Run:        func(c *engine.Call) { expireHashFields(c, engine.AtMillis) },
	},
	{
		Name: "httl", Arity: -5, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "hash", Since: "7.4.0",
		Complexity: "O(N) in the number of fields given", Tips: []string{"nondeterministic_output"},
		Summary: "Returns the time to live of hash fields in seconds",
		Run:     func(c *engine.Call) { fieldTimes(c, engine.InSeconds) },
	},
	{
		Name: "hpttl", Arity: -5, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "hash", Since: "7.4.0",
		Complexity: "O(N) in the number of fields given", Tips: []string{"nondeterministic_output"},
		Summary: "Returns the time to live of hash fields in milliseconds",
		Run:     func(c *engine.Call) { fieldTimes(c, engine.InMillis) },
	},
	{
		Name: "hexpiretime", Arity: -5, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "hash", Since: "7.4.0",
		Complexity: "O(N) in the number of fields given",
		Summary:    "Returns the Unix time in seconds at which hash fields expire",
		Run:        func(c *engine.Call) { fieldTimes(c, engine.AtSeconds) },
	},
	{
		Name: "hpexpiretime", Arity: -5, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "hash", Since: "7.4.0",
		Complexity: "O(N) in the number of fields given",
		Summary:    "Returns the Unix time in milliseconds at which hash fields expire",
		Run:        func(c *engine.Call) { fieldTimes(c, engine.AtMillis) },
	},
	{
		Name: "hpersist", Arity: -5, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "hash", Since: "7.4.0", Complexity: "O(N) in the number of fields given",
		Summary: "Removes the time to live of hash fields", Run: hpersist,
	},
}

// Replies about the expiry of a field.
const (
	fieldMissing    = -2
	fieldStays      = -1 // it has no expiry
	fieldUnchanged  = 0  // a condition was not met
	fieldExpirySet  = 1
	fieldExpiredNow = 2
)

// Arguments of propagated commands.
var (
	wordHSet       = []byte("HSET")
	wordHPExpireAt = []byte("HPEXPIREAT")
	wordHPersist   = []byte("HPERSIST")
	wordFields     = []byte("FIELDS")
)

// fieldExpiryMillisMax is the latest expiry of a field (HFE_MAX_ABS_TIME_MSEC).
const fieldExpiryMillisMax = (1<<48 - 1) >> 2

// fieldExpiryTime converts the expiry of a field to Unix time, or replies with an error.
func fieldExpiryTime(c *engine.Call, text []byte, unit engine.ExpiryUnit) (clock.Millis, bool) {
	n, ok := resp.ParseInt(text)
	switch {
	case !ok:
		c.Error(engine.ErrNotInteger)
		return 0, false
	case n < 0:
		c.Error("ERR invalid expire time, must be >= 0")
		return 0, false
	}
	from := int64(0)
	if unit == engine.InSeconds || unit == engine.InMillis {
		from = int64(c.Now.Wall)
	}
	if unit == engine.InSeconds || unit == engine.AtSeconds {
		n = min(n, math.MaxInt64/1000) * 1000
	}
	if n > fieldExpiryMillisMax-from && !c.Session.Primary {
		c.Error(engine.ErrExpireTime(c.Cmd.Name))
		return 0, false
	}
	return clock.Millis(n + from), true
}

// namedFields parses "FIELDS n field..." from the i-th argument on, with step arguments per field, or replies with an
// error. next is the index after the last one.
func namedFields(c *engine.Call, i, step int, tooFew string) (fields [][]byte, next int, ok bool) {
	n, ok := c.RangeArg(i+1, 1, math.MaxInt32, tooFew)
	if !ok {
		return nil, 0, false
	}
	first := i + 2
	if int64(len(c.Args)-first) < n*int64(step) {
		c.Error("ERR wrong number of arguments")
		return nil, 0, false
	}
	next = first + int(n)*step
	return c.Args[first:next], next, true
}

// expiryOfFields has the arguments of HEXPIRE and its variants.
type expiryOfFields struct {
	at        clock.Millis
	condition engine.ExpiryCondition
	fields    [][]byte
}

// parse parses the arguments, or replies with an error.
func (x *expiryOfFields) parse(c *engine.Call, unit engine.ExpiryUnit) (ok bool) {
	if x.at, ok = fieldExpiryTime(c, c.Args[2], unit); !ok {
		return false
	}
	if c.Lacks(release.HExpireOptionsAnywhere) {
		return x.parseInOrder(c)
	}
	conditions := 0
	for i := 3; i < len(c.Args); {
		word := c.Args[i]
		if engine.Is(word, "FIELDS") {
			switch {
			case x.fields != nil:
				c.Error("ERR FIELDS keyword specified multiple times")
				return false
			case i >= len(c.Args)-2:
				c.Error("ERR FIELDS requires at least numfields and one field argument")
				return false
			}
			if x.fields, i, ok = namedFields(c, i, 1, "ERR Parameter `numFields` should be greater than 0"); !ok {
				return false
			}
			continue
		}
		var flag *bool
		switch {
		case engine.Is(word, "NX"):
			flag = &x.condition.IfNone
		case engine.Is(word, "XX"):
			flag = &x.condition.IfSome
		case engine.Is(word, "GT"):
			flag = &x.condition.IfLater
		case engine.Is(word, "LT"):
			flag = &x.condition.IfSooner
		default:
			c.Error(fmt.Sprintf("ERR unknown argument: %s", engine.CString(word, len(word))))
			return false
		}
		if !*flag {
			*flag = true
			conditions++
		}
		i++
	}
	switch {
	case x.fields == nil:
		c.Error("ERR missing FIELDS argument")
	case conditions > 1:
		c.Error("ERR Multiple condition flags specified")
	}
	return x.fields != nil && conditions <= 1
}

// parseInOrder parses at most one condition and then the fields, which is all that Redis before 8.6 accepts.
func (x *expiryOfFields) parseInOrder(c *engine.Call) (ok bool) {
	i := 4
	switch word := c.Args[3]; {
	case engine.Is(word, "NX"):
		x.condition.IfNone = true
	case engine.Is(word, "XX"):
		x.condition.IfSome = true
	case engine.Is(word, "GT"):
		x.condition.IfLater = true
	case engine.Is(word, "LT"):
		x.condition.IfSooner = true
	default:
		i = 3
	}
	if i >= len(c.Args)-2 || !engine.Is(c.Args[i], "FIELDS") {
		c.Error("ERR Mandatory argument FIELDS is missing or not at the right position")
		return false
	}
	n, ok := c.RangeArg(i+1, 1, math.MaxInt64, "ERR Parameter `numFields` should be greater than 0")
	if !ok {
		return false
	}
	if x.fields = c.Args[i+2:]; int64(len(x.fields)) != n {
		c.Error("ERR The `numfields` parameter must match the number of arguments")
		return false
	}
	return true
}

// expireHashFields is HEXPIRE and its variants. It propagates HPEXPIREAT for fields with a new expiry, and HDEL for
// fields that have expired already.
func expireHashFields(c *engine.Call, unit engine.ExpiryUnit) {
	hash, ok := engine.WriteHash(c, c.Args[1])
	if !ok {
		return
	}
	var x expiryOfFields
	if !x.parse(c, unit) {
		return
	}
	c.Reply.Array(len(x.fields))
	var set, gone [][]byte
	for _, field := range x.fields {
		switch outcome := expireField(c, hash, field, x.at, &x.condition); outcome {
		case fieldExpirySet:
			set = append(set, field)
			c.Reply.Int(outcome)
		case fieldExpiredNow:
			gone = append(gone, field)
			c.Reply.Int(outcome)
		default:
			c.Reply.Int(outcome)
		}
	}
	fieldsExpire(c, c.Args[1], hash, x.at, set, gone)
}

// expireField sets the expiry of a field, or deletes the field if that is in the past, and returns the reply for it.
func expireField(
	c *engine.Call, hash *keyspace.Hash, field []byte, at clock.Millis, condition *engine.ExpiryCondition,
) int64 {
	if hash == nil {
		return fieldMissing
	}
	if _, there := hash.Get(field); !there {
		return fieldMissing
	}
	switch {
	case !condition.Met(hash.Expiry(field), at):
		return fieldUnchanged
	case c.AlreadyExpired(at):
		hash.Delete(field)
		return fieldExpiredNow
	}
	hash.SetExpiry(field, max(at, 1)) // 0 would mean no expiry
	return fieldExpirySet
}

// fieldsExpire ends a change that has set the expiry of some fields and deleted others.
func fieldsExpire(c *engine.Call, key []byte, hash *keyspace.Hash, at clock.Millis, set, gone [][]byte) {
	if len(set)+len(gone) == 0 {
		return
	}
	c.Changed(len(set) + len(gone))
	c.DB.TrackFields(c.SlotOfKey(key), key, hash)
	if len(gone) > 0 {
		c.Rewrite(append([][]byte{engine.WordHDel, key}, gone...)...)
		c.NotifyFields(config.HashEvents, "hdel", key, gone)
	}
	if len(set) > 0 {
		propagateExpiry(c, key, at, set)
		c.NotifyFields(config.HashEvents, "hexpire", key, set)
	}
	c.NameEvent(engine.NoEvent)
	c.Modified(key, hash)
}

// propagateExpiry propagates the expiry of fields.
func propagateExpiry(c *engine.Call, key []byte, at clock.Millis, fields [][]byte) {
	words := [][]byte{wordHPExpireAt, key, strconv.AppendInt(nil, int64(at), 10), wordFields,
		strconv.AppendInt(nil, int64(len(fields)), 10)}
	c.Rewrite(append(words, fields...)...)
}

// onlyFields parses "FIELDS n field..." after the key, or replies with an error.
func onlyFields(c *engine.Call) (fields [][]byte, ok bool) {
	if !engine.Is(c.Args[2], "FIELDS") {
		c.Error("ERR Mandatory argument FIELDS is missing or not at the right position")
		return nil, false
	}
	n, ok := c.RangeArg(3, 1, math.MaxInt64, "ERR Number of fields must be a positive integer")
	if ok && n != int64(len(c.Args)-4) {
		c.Error("ERR The `numfields` parameter must match the number of arguments")
		return nil, false
	}
	return c.Args[4:], ok
}

// fieldTimes is HTTL and its variants.
func fieldTimes(c *engine.Call, unit engine.ExpiryUnit) {
	hash, ok := engine.ReadHash(c, c.Args[1])
	if !ok {
		return
	}
	fields, ok := onlyFields(c)
	if !ok {
		return
	}
	c.Reply.Array(len(fields))
	for _, field := range fields {
		if _, there := c.HashField(hash, field); !there {
			c.Reply.Int(fieldMissing)
			continue
		}
		at := int64(hash.Expiry(field))
		if at == 0 {
			c.Reply.Int(fieldStays)
			continue
		}
		if unit == engine.InSeconds || unit == engine.InMillis {
			at = max(at-int64(c.Now.Wall), 0)
		}
		if unit == engine.InSeconds || unit == engine.AtSeconds {
			at = (at + 999) / 1000
		}
		c.Reply.Int(at)
	}
}

func hpersist(c *engine.Call) {
	key := c.Args[1]
	hash, ok := engine.WriteHash(c, key)
	if !ok {
		return
	}
	fields, ok := onlyFields(c)
	if !ok {
		return
	}
	c.Reply.Array(len(fields))
	var changed [][]byte
	for _, field := range fields {
		_, there := c.HashField(hash, field)
		switch {
		case !there:
			c.Reply.Int(fieldMissing)
		case hash.Expiry(field) == 0:
			c.Reply.Int(fieldStays)
		default:
			hash.SetExpiry(field, 0)
			changed = append(changed, field)
			c.Reply.Int(fieldExpirySet)
		}
	}
	if len(changed) > 0 {
		c.Changed(len(changed))
		c.DB.TrackFields(c.SlotOfKey(key), key, hash)
		c.NameFields(changed)
		c.Modified(key, hash)
	}
}
