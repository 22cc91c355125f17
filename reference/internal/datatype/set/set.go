package set

import (
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// setCommands are the commands for sets; random.go has those with random members, algebra.go unions and the
// like.
var setCommands = []engine.Command{
	{
		Name: "sadd", Arity: -3, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.InsertsValue),
		Group: "set", Since: "1.0.0", Complexity: "O(N) in the number of members given",
		Summary: "Adds members to a set", Run: sadd,
	},
	{
		Name: "srem", Arity: -3, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.DeletesValue),
		Group: "set", Since: "1.0.0", Complexity: "O(N) in the number of members given",
		Summary: "Removes members from a set", Run: srem,
	},
	{
		Name: "smove", Arity: 4,
		Flags: engine.Write | engine.Fast, Keys: engine.TwoKeys(
			engine.ReadWriteKey|engine.ReturnsValue|engine.DeletesValue, engine.ReadWriteKey|engine.InsertsValue),
		Group: "set", Since: "1.0.0", Complexity: "O(1)", Summary: "Moves a member to another set", Run: smove,
	},
	{
		Name: "sismember", Arity: 3, Flags: engine.ReadOnly | engine.Fast, Keys: engine.OneKey(engine.ReadKey),
		Group: "set", Since: "1.0.0", Complexity: "O(1)", Summary: "Returns whether a set has a member", Run: sismember,
	},
	{
		Name: "smismember", Arity: -3, Flags: engine.ReadOnly | engine.Fast,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "set", Since: "6.2.0", Complexity: "O(N) in the number of members given",
		Summary: "Returns for each given member whether a set has it", Run: smismember,
	},
	{
		Name: "smembers", Arity: 2, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "set", Since: "1.0.0", Complexity: "O(N) in the size of the set",
		Tips: []string{"nondeterministic_output_order"}, Summary: "Returns the members of a set", Run: smembers,
	},
	{
		Name: "scard", Arity: 2, Flags: engine.ReadOnly | engine.Fast, Keys: engine.OneKey(engine.ReadKey),
		Group: "set", Since: "1.0.0", Complexity: "O(1)", Summary: "Counts the members of a set", Run: scard,
	},
	{
		Name: "sscan", Arity: -3, Flags: engine.ReadOnly, Keys: engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "set", Since: "2.8.0", Complexity: "O(1) for each call, O(N) for a whole iteration",
		Tips: []string{"nondeterministic_output"}, Summary: "Iterates over the members of a set with a cursor",
		Run: sscan,
	},
}

func sadd(c *engine.Call) {
	key := c.Args[1]
	set, ok := engine.WriteObject[keyspace.Set](c, key)
	if !ok {
		return
	}
	fresh := set == nil
	if fresh {
		set = keyspace.NewSet()
	}
	added := 0
	for _, member := range c.Args[2:] {
		if set.Add(member) {
			added++
		}
	}
	if fresh {
		c.StoreObject(key, set)
	} else if added > 0 {
		c.Modified(key, set)
	}
	c.Changed(added)
	c.Reply.Int(int64(added))
}

func srem(c *engine.Call) {
	key := c.Args[1]
	set, ok := engine.WriteObject[keyspace.Set](c, key)
	if !ok {
		return
	}
	removed := 0
	if set != nil {
		for _, member := range c.Args[2:] {
			if set.Remove(member) {
				removed++
			}
		}
	}
	if removed > 0 && !(set.Len() == 0 && c.Defects.Has(defect.EmptySetsStay)) {
		c.Modified(key, set)
	}
	c.Changed(removed)
	c.Reply.Int(int64(removed))
}

func smove(c *engine.Call) {
	from, to, member := c.Args[1], c.Args[2], c.Args[3]
	source, found := c.LookupWrite(from)
	target, there := c.LookupWrite(to)
	if !found {
		c.Reply.Int(0)
		return
	}
	if source.Kind != keyspace.SetType || there && target.Kind != keyspace.SetType {
		c.Error(engine.ErrWrongType)
		return
	}
	set := source.Object.(*keyspace.Set)
	if source.Object == target.Object {
		c.Reply.Int(datatype.BoolInt(set.Has(member)))
		return
	}
	if !set.Remove(member) {
		c.Reply.Int(0)
		return
	}
	c.NameEvent("srem")
	c.Modified(from, set)
	if !c.Defects.Has(defect.SmoveOfKnownStays) {
		c.Changed(1)
	}
	if !there {
		fresh := keyspace.NewSet()
		fresh.Add(member)
		c.NameEvent("sadd")
		c.StoreObject(to, fresh)
		c.Changed(1)
	} else if into := target.Object.(*keyspace.Set); into.Add(member) {
		c.NameEvent("sadd")
		c.Modified(to, into)
		c.Changed(1)
	}
	c.Reply.Int(1)
}

func sismember(c *engine.Call) {
	if set, ok := engine.ReadObject[keyspace.Set](c, c.Args[1]); ok {
		c.Reply.Int(datatype.BoolInt(set != nil && set.Has(c.Args[2])))
	}
}

func smismember(c *engine.Call) {
	set, ok := engine.ReadObject[keyspace.Set](c, c.Args[1])
	if !ok {
		return
	}
	c.Reply.Array(len(c.Args) - 2)
	for _, member := range c.Args[2:] {
		c.Reply.Int(datatype.BoolInt(set != nil && set.Has(member)))
	}
}

func smembers(c *engine.Call) {
	if set, ok := engine.ReadObject[keyspace.Set](c, c.Args[1]); ok {
		replyMembers(c, set)
	}
}

// replyMembers replies with all members of a set; nil is an empty set.
func replyMembers(c *engine.Call, set *keyspace.Set) {
	if set == nil {
		c.Reply.Set(0)
		return
	}
	c.Reply.Set(set.Len())
	for member := range set.All() {
		c.Reply.Bulk(member)
	}
}

func scard(c *engine.Call) {
	set, ok := engine.ReadObject[keyspace.Set](c, c.Args[1])
	switch {
	case !ok:
	case set == nil:
		c.Reply.Int(0)
	default:
		c.Reply.Int(int64(set.Len()))
	}
}

func sscan(c *engine.Call) {
	engine.ScanObject(c, func(set *keyspace.Set, cursor uint64, o *engine.ScanOptions, emit func(...[]byte)) uint64 {
		return set.Scan(cursor, o.Visits(), func(member []byte) {
			if o.Matches(member) {
				emit(member)
			}
		})
	})
}
