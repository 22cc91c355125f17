package set

import (
	"math"

	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// setRandomCommands return or remove random members.
var setRandomCommands = []engine.Command{
	{
		Name: "spop", Arity: -2, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.DeletesValue),
		Group: "set", Since: "1.0.0", Complexity: "O(N) in the number of members requested",
		Tips: []string{"nondeterministic_output"}, Summary: "Removes and returns random members of a set", Run: spop,
	},
	{
		Name: "srandmember", Arity: -2, Flags: engine.ReadOnly,
		Keys:  engine.OneKey(engine.ReadKey | engine.ReturnsValue),
		Group: "set", Since: "1.0.0", Complexity: "O(N) in the number of members requested",
		Tips: []string{"nondeterministic_output"}, Summary: "Returns random members of a set", Run: srandmember,
	},
}

func spop(c *engine.Call) {
	switch len(c.Args) {
	case 2:
		spopOne(c)
	case 3:
		spopSeveral(c)
	default:
		c.Error(engine.ErrSyntax)
	}
}

// spopOne is SPOP without a count. It propagates SREM, so that replicas remove the same member.
func spopOne(c *engine.Call) {
	key := c.Args[1]
	set, ok := engine.WriteObject[keyspace.Set](c, key)
	switch {
	case !ok:
		return
	case set == nil:
		c.Reply.Null()
		return
	}
	member := set.Pop(c.Rand)
	c.Modified(key, set)
	c.Changed(1)
	if !c.Defects.Has(defect.SpopReplicatedVerbatim) {
		c.Rewrite(wordSRem, key, member)
	}
	c.Reply.Bulk(member)
}

// spopSeveral is SPOP with a count. As in Redis, it propagates a deletion for each member, or one for the whole set.
func spopSeveral(c *engine.Call) {
	n, ok := c.CountArg(2)
	if !ok {
		return
	}
	key := c.Args[1]
	set, ok := engine.WriteObject[keyspace.Set](c, key)
	switch {
	case !ok:
		return
	case set == nil || n == 0:
		c.Reply.Set(0)
		return
	case n >= int64(set.Len()):
		replyMembers(c, set)
		c.Changed(set.Len())
		c.Notify(config.SetEvents, "spop", key)
		c.Delete(key)
		c.Rewrite(engine.WordDel, key)
		return
	}
	c.Reply.Set(int(n))
	for range n {
		member := set.Pop(c.Rand)
		c.Rewrite(wordSRem, key, member)
		c.Reply.Bulk(member)
	}
	if int64(set.Len())*5 <= n {
		set.Renew() // Redis moves the few that are left to a new set
	}
	c.Modified(key, set)
	c.Changed(int(n))
}

func srandmember(c *engine.Call) {
	if len(c.Args) > 3 {
		c.Error(engine.ErrSyntax)
		return
	}
	if len(c.Args) == 2 {
		set, ok := engine.ReadObject[keyspace.Set](c, c.Args[1])
		switch {
		case !ok:
		case set == nil:
			c.Reply.Null()
		default:
			c.Reply.Bulk(set.Random(c.Rand))
		}
		return
	}
	n, ok := c.RangeArg(2, -math.MaxInt64, math.MaxInt64, "")
	if !ok {
		return
	}
	set, ok := engine.ReadObject[keyspace.Set](c, c.Args[1])
	switch {
	case !ok:
		return
	case set == nil || n == 0:
		c.Reply.Array(0)
		return
	}
	count, places, ok := datatype.ChoosePlaces(c, n, set.Len())
	if !ok {
		return
	}
	c.Reply.Array(count)
	for place := range places {
		c.Reply.Bulk(set.At(place))
	}
}

// wordSRem is the command that SPOP propagates.
var wordSRem = []byte("SREM")
