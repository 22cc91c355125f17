package engine

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/rdb"
)

// dumpCommands serialise values; MIGRATE uses them.
var dumpCommands = []Command{
	{
		Name: "dump", Arity: 2, Flags: ReadOnly, Keys: OneKey(ReadKey | ReturnsValue), Group: "generic", Since: "2.6.0",
		Complexity: "O(N) in the size of the value", Summary: "Returns the value of a key in serialized form",
		Tips: []string{"nondeterministic_output"}, Run: dump,
	},
	{
		Name: "restore", Arity: -4, Flags: Write | DenyOOM | Dangerous, Keys: OneKey(OverwriteKey | UpdatesValue),
		Group: "generic", Since: "2.6.0",
		Complexity: "O(N) in the size of the value",
		Summary:    "Creates a key from a value that DUMP serialized", Run: restore,
	},
	{
		Name: "restore-asking", Arity: -4,
		Flags: Write | DenyOOM | AsksItself | Keyspace | Dangerous, Keys: OneKey(OverwriteKey | UpdatesValue),
		Group: "server", Since: "3.0.0", Complexity: "O(N) in the size of the value",
		Summary: "Restores a key in a slot that this node imports", Run: restore,
	},
}

func dump(c *Call) {
	v, ok := c.LookupRead(c.Args[1])
	if !ok && c.replica && c.Defects.Has(defect.DumpShowsExpired) {
		v, ok = c.DB.Get(c.SlotOfKey(c.Args[1]), c.Args[1])
	}
	if !ok {
		c.Reply.Null()
		return
	}
	payload := c.appendDump(nil, v, rdb.Redis)
	if c.Defects.Has(defect.DumpDamaged) {
		payload[len(payload)-1]++
	}
	c.Reply.Bulk(payload)
}

// appendDump appends the payload of a value for DUMP or MIGRATE.
func (e *Engine) appendDump(dst []byte, v keyspace.Value, reader rdb.Family) []byte {
	v = e.distortDumped(v)
	if e.Config.Bool("rdbcompression") {
		return e.compressor.AppendDump(dst, v, reader)
	}
	return rdb.AppendDumpFor(dst, v, reader)
}

// restoreOptions are the options after the payload.
type restoreOptions struct {
	replace, absolute bool
	idle              int64 // in seconds
	uses              int64 // LFU counter
}

func restore(c *Call) {
	o, ok := c.restoreOptions()
	if !ok {
		return
	}
	key := c.Args[1]
	if _, there := c.LookupWrite(key); there && !o.replace {
		c.Error("BUSYKEY Target key name already exists.")
		return
	}
	expireAt, ok := c.restoreExpiry(o)
	if !ok {
		return
	}
	parse := rdb.ParseDump
	if c.debugging.skipsSums {
		parse = rdb.ParseUnsummedDump
	}
	v, err := parse(c.Args[3])
	switch {
	case errors.Is(err, rdb.ErrChecksum) && c.Defects.Has(defect.RestoreTakesDamaged):
		c.OK()
		return
	case errors.Is(err, rdb.ErrChecksum):
		c.Error("ERR " + err.Error())
		return
	case err != nil:
		c.Host.Warn(fmt.Sprintf("%s: the payload's integrity check failed: %v", strings.ToUpper(c.Cmd.Name),
			rdb.DamageOf(c.Args[3])))
		c.Error("ERR " + rdb.ErrFormat.Error())
		return
	}
	if expireAt != 0 && c.AlreadyExpired(expireAt) && !c.Defects.Has(defect.RestoresExpired) {
		if !c.Defects.Has(defect.RestoreKeepsOld) && c.Delete(key) {
			c.Changed(1)
			c.Rewrite(WordDel, key)
		}
		c.OK()
		return
	}
	if old, there := c.DB.Get(c.SlotOfKey(key), key); there && expireAt == 0 && c.Defects.Has(defect.ReplaceKeepsTTL) {
		expireAt = old.ExpireAt
	}
	v.ExpireAt = expireAt
	c.Store(key, v)
	c.DB.SetIdle(c.SlotOfKey(key), key, uint32(min(o.idle, keyspace.IdleMax)))
	c.DB.SetUses(c.SlotOfKey(key), key, uint8(o.uses))
	c.Changed(1)
	// a relative TTL would start again on a replica
	if expireAt != 0 && !o.absolute && !c.Defects.Has(defect.RestoreReplicatedRelative) {
		args := append([][]byte(nil), c.Args...)
		args[2] = strconv.AppendInt(nil, int64(expireAt), 10)
		c.Rewrite(append(args, []byte("ABSTTL"))...)
	}
	c.OK()
}

// restoreOptions parses the options, or replies with an error.
func (c *Call) restoreOptions() (o restoreOptions, ok bool) {
	idle, freq := false, false
	o.uses = keyspace.FirstUses
	for i := 4; i < len(c.Args); i++ {
		more := i+1 < len(c.Args)
		switch {
		case Is(c.Args[i], "REPLACE"):
			o.replace = true
		case Is(c.Args[i], "ABSTTL"):
			o.absolute = true
		case Is(c.Args[i], "IDLETIME") && more && !freq:
			i, idle = i+1, true
			var valid bool
			if o.idle, valid = c.restoreHint(i, math.MaxInt64, "ERR Invalid IDLETIME value, must be >= 0"); !valid {
				return o, false
			}
		case Is(c.Args[i], "FREQ") && more && !idle:
			i, freq = i+1, true
			var valid bool
			if o.uses, valid = c.restoreHint(i, math.MaxUint8,
				"ERR Invalid FREQ value, must be >= 0 and <= 255"); !valid {
				return o, false
			}
		default:
			c.Error(ErrSyntax)
			return o, false
		}
	}
	return o, true
}

// restoreHint parses the value of IDLETIME or FREQ, or replies with an error.
func (c *Call) restoreHint(i int, most int64, problem string) (n int64, ok bool) {
	n, ok = c.IntArg(i)
	if ok && (n < 0 || n > most) {
		c.Error(problem)
		return 0, false
	}
	return n, ok
}

// restoreExpiry returns the expiry of the key (wall); 0: none.
func (c *Call) restoreExpiry(o restoreOptions) (at clock.Millis, ok bool) {
	ttl, ok := c.IntArg(2)
	if !ok {
		return 0, false
	}
	if ttl < 0 || !o.absolute && ttl > math.MaxInt64-int64(c.Now.Wall) {
		c.Error("ERR Invalid TTL value, must be >= 0")
		return 0, false
	}
	if ttl == 0 || o.absolute && !c.Defects.Has(defect.AbsTTLIgnored) {
		return clock.Millis(ttl), true
	}
	return c.Now.Wall + clock.Millis(ttl), true
}
