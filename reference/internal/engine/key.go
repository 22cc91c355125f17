package engine

import (
	"bytes"

	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// keyCommands are the commands for keys of any type; see also key_expire.go and key_scan.go.
var keyCommands = []Command{
	{
		Name: "del", Arity: -2, Flags: Write, Keys: AllKeys(1, RemoveKey|DeletesValue),
		Group: "generic", Since: "1.0.0",
		Complexity: "O(N) in the number of keys", Tips: []string{"request_policy:multi_shard",
			"response_policy:agg_sum"},
		Summary: "Deletes keys", Run: del,
	},
	{
		Name: "unlink", Arity: -2, Flags: Write | Fast, Keys: AllKeys(1, RemoveKey|DeletesValue),
		Group: "generic", Since: "4.0.0",
		Complexity: "O(N) in the number of keys", Tips: []string{"request_policy:multi_shard",
			"response_policy:agg_sum"},
		Summary: "Deletes keys in the same way as DEL", Run: del,
	},
	{
		Name: "exists", Arity: -2, Flags: ReadOnly | Fast | Peeks, Keys: AllKeys(1, ReadKey),
		Group: "generic", Since: "1.0.0",
		Complexity: "O(N) in the number of keys", Tips: []string{"request_policy:multi_shard",
			"response_policy:agg_sum"},
		Summary: "Counts the given keys that exist", Run: exists,
	},
	{
		Name: "touch", Arity: -2, Flags: ReadOnly | Fast, Keys: AllKeys(1, ReadKey), Group: "generic", Since: "3.2.1",
		Complexity: "O(N) in the number of keys", Tips: []string{"request_policy:multi_shard",
			"response_policy:agg_sum"},
		Summary: "Counts the given keys that exist, and updates their access times", Run: exists,
	},
	{
		Name: "type", Arity: 2, Flags: ReadOnly | Fast | Peeks, Keys: OneKey(ReadKey), Group: "generic", Since: "1.0.0",
		Complexity: "O(1)", Summary: "Returns the type of a key", Run: typeOf,
	},
	{
		Name: "rename", Arity: 3,
		Flags: Write, Keys: TwoKeys(ReadWriteKey|ReturnsValue|DeletesValue, OverwriteKey|UpdatesValue),
		Group: "generic", Since: "1.0.0", Complexity: "O(1)",
		Summary: "Renames a key, overwriting the new name if it exists", Run: rename,
	},
	{
		Name: "renamenx", Arity: 3,
		Flags: Write | Fast, Keys: TwoKeys(ReadWriteKey|ReturnsValue|DeletesValue, OverwriteKey|InsertsValue),
		Group: "generic", Since: "1.0.0", Complexity: "O(1)",
		Summary: "Renames a key if the new name does not exist", Run: renamenx,
	},
	{
		Name: "copy", Arity: -3, Flags: Write | DenyOOM, Keys: TwoKeys(ReadKey|ReturnsValue, OverwriteKey|UpdatesValue),
		Group: "generic", Since: "6.2.0", Complexity: "O(N) in the size of the value",
		Summary: "Copies a key with its value and time to live", Run: copyKey,
	},
	{
		Name: "move", Arity: 3, Flags: Write | Fast, Keys: OneKey(ReadWriteKey | ReturnsValue | UpdatesValue),
		Group: "generic", Since: "1.0.0",
		Complexity: "O(1)", Summary: "Moves a key from the selected database to another one", Run: move,
	},
}

// smallValue is the number of elements up to which Redis frees a value at once, not in the background.
const smallValue = 64

func del(c *Call) {
	deleted := 0
	for _, key := range c.Args[1:] {
		v, found := c.LookupWrite(key)
		large := found && v.Object != nil && v.Object.Len() > smallValue
		if !found || !c.Delete(key) {
			continue
		}
		deleted++
		if large && c.Cmd.Name == "unlink" {
			c.stats.freedBeside++
		}
	}
	c.Changed(deleted)
	if deleted < len(c.Args)-1 && c.Defects.Has(defect.DelCountsAll) {
		deleted = len(c.Args) - 1
	}
	c.Reply.Int(int64(deleted))
}

func exists(c *Call) {
	n := 0
	for _, key := range c.Args[1:] {
		if _, found := c.LookupRead(key); found ||
			c.replica && c.Defects.Has(defect.ExistsShowsExpired) && c.DB.LenSlot(c.SlotOfKey(key)) > 0 {
			n++
		}
	}
	c.Reply.Int(int64(n))
}

func typeOf(c *Call) {
	v, _ := c.LookupRead(c.Args[1])
	c.Reply.Simple(v.Kind.String())
}

func rename(c *Call) {
	if renameKey(c, false) {
		c.OK()
	}
}

func renamenx(c *Call) {
	if renameKey(c, true) {
		c.Reply.Int(1)
	}
}

// renameKey renames a key, or replies with an error.
func renameKey(c *Call, ifAbsent bool) bool {
	from, to := c.Args[1], c.Args[2]
	if _, found := c.LookupWrite(from); !found {
		c.Error(ErrNoSuchKey)
		return false
	}
	if bytes.Equal(from, to) {
		if ifAbsent {
			c.Reply.Int(0)
		}
		return !ifAbsent
	}
	old, taken := c.LookupWrite(to)
	if taken && ifAbsent {
		c.Reply.Int(0)
		return false
	}
	v, _ := c.LookupWrite(from) // look it up again: the other lookup may have deleted an expired key
	if c.Defects.Has(defect.RenameDropsTTL) {
		v.ExpireAt = 0
	}
	c.NameEvent(NoEvent)
	c.Store(to, v)
	c.NameEvent(NoEvent)
	c.Delete(from)
	c.Notify(config.GenericEvents, "rename_from", from)
	c.Notify(config.GenericEvents, "rename_to", to)
	c.noteReplaced(to, old.Kind, v.Kind)
	c.Changed(1)
	return true
}

func copyKey(c *Call) {
	replace, source, target := false, c.selected, c.selected
	for i := 3; i < len(c.Args); i++ {
		switch {
		case Is(c.Args[i], "REPLACE"):
			replace = true
		case Is(c.Args[i], "DB") && i+1 < len(c.Args):
			i++
			n, ok := c.dbArg(i)
			if !ok {
				return
			}
			target = int(n)
		default:
			c.Error(ErrSyntax)
			return
		}
	}
	from, to := c.Args[1], c.Args[2]
	switch {
	case c.isSingle() && target != source && c.Differs(release.CopyChecksIndex):
		c.Error(errNoDatabase)
		return
	case c.isSingle() && target != source:
		c.Error(errOnlyDatabase("Copying to another database"))
		return
	case target == source && bytes.Equal(from, to):
		c.Error(errSameKey)
		return
	}
	if _, found := c.LookupRead(from); !found || c.isTaken(target, to) && !replace {
		c.Reply.Int(0)
		return
	}
	v, _ := c.LookupWrite(from)
	if v.Kind == keyspace.VectorSetType {
		c.Error("ERR not supported for this module key") // vector sets are a module type in Redis
		return
	}
	v = v.Clone()
	if c.Defects.Has(defect.CopyDropsTTL) {
		v.ExpireAt = 0
	}
	c.in(target, func() { c.Store(to, v) })
	c.Changed(1)
	c.Reply.Int(1)
}

// isTaken reports whether a key exists in a database.
func (c *Call) isTaken(database int, key []byte) (taken bool) {
	c.in(database, func() { _, taken = c.LookupWrite(key) })
	return taken
}

func move(c *Call) {
	if c.isSingle() {
		c.Error(errOnlyDatabase("MOVE"))
		return
	}
	key, source := c.Args[1], c.selected
	n, ok := c.dbArg(2)
	target := int(n)
	switch {
	case !ok:
		return
	case target == source:
		c.Error(errSameKey)
		return
	}
	if _, found := c.LookupWrite(key); !found || c.isTaken(target, key) {
		c.Reply.Int(0)
		return
	}
	v, _ := c.LookupWrite(key)
	v.Str = bytes.Clone(v.Str)
	c.NameEvent(NoEvent)
	c.Delete(key) // first, as the memory of an object is counted in one database
	c.in(target, func() {
		c.NameEvent(NoEvent)
		c.Store(key, v)
	})
	c.Notify(config.GenericEvents, "move_from", key)
	c.in(target, func() { c.Notify(config.GenericEvents, "move_to", key) })
	c.Changed(1)
	c.Reply.Int(1)
}
