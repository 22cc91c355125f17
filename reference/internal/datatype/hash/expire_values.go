package hash

import (
	"fmt"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// fieldValueCommands read or write hash fields together with their expiry.
var fieldValueCommands = []engine.Command{
	{
		Name: "hsetex", Arity: -6, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "hash", Since: "8.0.0", Complexity: "O(N) in the number of fields given",
		Summary: "Sets the values of hash fields, optionally with a condition and a time to live", Run: hsetex,
	},
	{
		Name: "hgetex", Arity: -5, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.UpdatesValue),
		Group: "hash", Since: "8.0.0", Complexity: "O(N) in the number of fields given",
		Summary: "Returns the values of hash fields, and can change their time to live", Run: hgetex,
	},
	{
		Name: "hgetdel", Arity: -5, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.DeletesValue),
		Group: "hash", Since: "8.0.0", Complexity: "O(N) in the number of fields given",
		Summary: "Returns the values of hash fields and deletes the fields", Run: hgetdel,
	},
}

// fieldOptions are the options of HSETEX and HGETEX.
type fieldOptions struct {
	unit     engine.ExpiryUnit
	at       clock.Millis
	keepTTL  bool // HSETEX ... KEEPTTL
	persist  bool // HGETEX ... PERSIST
	ifAbsent bool // HSETEX ... FNX: no field exists
	ifThere  bool // HSETEX ... FXX: all fields exist
	keyNew   bool // HSETEX ... NX (Valkey)
	keyThere bool // HSETEX ... XX (Valkey)
	words    [][]byte
}

// parse parses the arguments after the key, or replies with an error. forSet distinguishes HSETEX from HGETEX.
func (o *fieldOptions) parse(c *engine.Call, forSet bool) (ok bool) {
	step, others := 1, "PERSIST"
	if forSet {
		step, others = 2, "KEEPTTL"
	}
	for i := 2; i < len(c.Args); {
		if !engine.Is(c.Args[i], "FIELDS") {
			n, problem := o.option(c, i, forSet)
			if problem == errExpiryTwice {
				problem = fmt.Sprintf(errExpiryTwice, others)
			}
			if problem != "" {
				c.Error(problem)
			}
			if n == 0 {
				return false
			}
			i += n
			continue
		}
		switch {
		case o.words != nil:
			c.Error("ERR FIELDS keyword specified multiple times")
			return false
		case i+1 >= len(c.Args):
			c.Error(engine.ErrWrongArity(c.Cmd.Name))
			return false
		}
		if o.words, i, ok = namedFields(c, i, step, "ERR invalid number of fields"); !ok {
			return false
		}
	}
	if o.words == nil {
		c.Error("ERR missing FIELDS argument")
	}
	return o.words != nil
}

const errExpiryTwice = "ERR Only one of EX, PX, EXAT, PXAT or %s arguments can be specified"

// option parses one option and returns its number of arguments; 0 for an error, which is returned or was replied.
func (o *fieldOptions) option(c *engine.Call, i int, forSet bool) (n int, problem string) {
	word := c.Args[i]
	expires := o.unit != engine.NoExpiry || o.keepTTL || o.persist
	for unit := engine.InSeconds; unit <= engine.AtMillis; unit++ {
		if !engine.Is(word, engine.ExpiryWords[unit]) {
			continue
		}
		if expires {
			return 0, errExpiryTwice
		}
		if i+1 >= len(c.Args) {
			return 0, "ERR missing expire time"
		}
		var ok bool
		if o.at, ok = fieldExpiryTime(c, c.Args[i+1], unit); !ok {
			return 0, ""
		}
		o.unit = unit
		return 2, ""
	}
	switch {
	case forSet && engine.Is(word, "KEEPTTL"), !forSet && engine.Is(word, "PERSIST"):
		if expires {
			return 0, errExpiryTwice
		}
		o.keepTTL, o.persist = forSet, !forSet
	case forSet && (engine.Is(word, "FNX") || engine.Is(word, "FXX")):
		if o.ifAbsent || o.ifThere {
			return 0, "ERR Only one of FXX or FNX arguments can be specified"
		}
		o.ifAbsent, o.ifThere = engine.Is(word, "FNX"), engine.Is(word, "FXX")
	case forSet && (engine.Is(word, "NX") || engine.Is(word, "XX")) && !o.keyNew && !o.keyThere &&
		!c.Lacks(release.HSetExKeyConditions):
		o.keyNew, o.keyThere = engine.Is(word, "NX"), engine.Is(word, "XX")
	default:
		return 0, fmt.Sprintf("ERR unknown argument: %s", engine.CString(word, len(word)))
	}
	return 1, ""
}

// met reports whether the conditions of HSETEX hold.
func (o *fieldOptions) met(c *engine.Call, hash *keyspace.Hash) bool {
	if o.keyNew && hash != nil || o.keyThere && hash == nil {
		return false
	}
	for i := 0; i < len(o.words) && (o.ifAbsent || o.ifThere); i += 2 {
		if _, there := c.HashField(hash, o.words[i]); there != o.ifThere {
			return false
		}
	}
	return true
}

// hsetex sets fields. It propagates HSET, and HPEXPIREAT for the expiry, because more releases know these.
func hsetex(c *engine.Call) {
	var o fieldOptions
	if !o.parse(c, true) {
		return
	}
	key := c.Args[1]
	hash, ok := engine.WriteHash(c, key)
	if !ok {
		return
	}
	if !o.met(c, hash) {
		c.Reply.Int(0)
		return
	}
	c.Reply.Int(1)
	fresh := hash == nil
	if fresh {
		hash = keyspace.NewHash()
	}
	var fields [][]byte
	for i := 0; i < len(o.words); i += 2 {
		if o.keepTTL {
			hash.Change(o.words[i], o.words[i+1])
		} else {
			hash.Set(o.words[i], o.words[i+1])
		}
		fields = append(fields, o.words[i])
	}
	c.NameEvent("hset")
	c.NameFields(fields)
	if fresh {
		c.StoreObject(key, hash)
	} else {
		c.Modified(key, hash)
	}
	if o.unit != engine.NoExpiry && c.AlreadyExpired(o.at) {
		dropFields(c, key, hash, fields)
		return
	}
	c.Changed(len(fields))
	c.Rewrite(append([][]byte{wordHSet, key}, o.words...)...)
	if o.unit != engine.NoExpiry {
		for _, field := range fields {
			hash.SetExpiry(field, max(o.at, 1))
		}
		propagateExpiry(c, key, o.at, fields)
		c.NotifyFields(config.HashEvents, "hexpire", key, fields)
	} else if o.keepTTL {
		propagateExpiries(c, key, hash, fields)
	}
	c.DB.TrackFields(c.SlotOfKey(key), key, hash)
}

// propagateExpiries propagates the expiry of fields, which HSET would remove.
func propagateExpiries(c *engine.Call, key []byte, hash *keyspace.Hash, fields [][]byte) {
	for _, field := range fields {
		if at := hash.Expiry(field); at != 0 {
			propagateExpiry(c, key, at, [][]byte{field})
		}
	}
}

// dropFields deletes fields that were just set or returned, and propagates that.
func dropFields(c *engine.Call, key []byte, hash *keyspace.Hash, fields [][]byte) {
	for _, field := range fields {
		hash.Delete(field)
	}
	c.Changed(len(fields))
	c.Rewrite(append([][]byte{engine.WordHDel, key}, fields...)...)
	c.NameEvent("hdel")
	c.NameFields(fields)
	c.Modified(key, hash)
}

// returnFields replies with the values of fields, and returns those that exist.
func returnFields(c *engine.Call, hash *keyspace.Hash, fields [][]byte) (there [][]byte) {
	c.Reply.Array(len(fields))
	for _, field := range fields {
		value, ok := c.HashField(hash, field)
		if !ok {
			c.Reply.Null()
			continue
		}
		c.Reply.Bulk(value)
		there = append(there, field)
	}
	return there
}

func hgetex(c *engine.Call) {
	key := c.Args[1]
	hash, ok := engine.WriteHash(c, key)
	if !ok {
		return
	}
	var o fieldOptions
	if !o.parse(c, false) {
		return
	}
	if !o.persist && o.unit != engine.NoExpiry && c.AlreadyExpired(o.at) {
		takeFields(c, key, hash, o.words)
		return
	}
	fields := returnFields(c, hash, o.words)
	switch {
	case len(fields) == 0:
	case o.persist:
		persistFields(c, key, hash, fields)
	case o.unit != engine.NoExpiry:
		for _, field := range fields {
			hash.SetExpiry(field, max(o.at, 1))
		}
		fieldsExpire(c, key, hash, o.at, fields, nil)
	}
}

// persistFields removes the expiry of fields and propagates that.
func persistFields(c *engine.Call, key []byte, hash *keyspace.Hash, fields [][]byte) {
	var changed [][]byte
	for _, field := range fields {
		if hash.Expiry(field) != 0 {
			hash.SetExpiry(field, 0)
			changed = append(changed, field)
		}
	}
	if len(changed) == 0 {
		return
	}
	c.Changed(len(changed))
	c.Rewrite(append([][]byte{wordHPersist, key, wordFields, strconv.AppendInt(nil, int64(len(changed)), 10)},
		changed...)...)
	c.DB.TrackFields(c.SlotOfKey(key), key, hash)
	c.NameEvent("hpersist")
	c.NameFields(changed)
	c.Modified(key, hash)
}

func hgetdel(c *engine.Call) {
	key := c.Args[1]
	hash, ok := engine.WriteHash(c, key)
	if !ok {
		return
	}
	if fields, ok := onlyFields(c); ok {
		takeFields(c, key, hash, fields)
	}
}

// takeFields replies with the values of fields and deletes them.
func takeFields(c *engine.Call, key []byte, hash *keyspace.Hash, fields [][]byte) {
	c.Reply.Array(len(fields))
	var gone [][]byte
	for _, field := range fields { // the second occurrence of a field is null
		value, there := c.HashField(hash, field)
		if !there {
			c.Reply.Null()
			continue
		}
		c.Reply.Bulk(value)
		hash.Delete(field)
		gone = append(gone, field)
	}
	if len(gone) > 0 {
		dropFields(c, key, hash, gone)
	}
}
