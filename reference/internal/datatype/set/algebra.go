package set

import (
	"math"
	"slices"

	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// setAlgebraCommands are intersections, unions and differences of sets.
var setAlgebraCommands = []engine.Command{
	{
		Name: "sinter", Arity: -2, Flags: engine.ReadOnly, Keys: engine.AllKeys(1, engine.ReadKey|engine.ReturnsValue),
		Group: "set", Since: "1.0.0",
		Complexity: "O(N*M) in the size of the smallest set and the number of sets",
		Tips:       []string{"nondeterministic_output_order"},
		Summary:    "Returns the intersection of sets", Run: func(c *engine.Call) { combineSets(c, intersectSets) },
	},
	{
		Name: "sinterstore", Arity: -3,
		Flags: engine.Write | engine.DenyOOM,
		Keys:  engine.StoreAndKeys(engine.ReadWriteKey|engine.UpdatesValue, engine.ReadKey|engine.ReturnsValue),
		Group: "set", Since: "1.0.0", Complexity: "O(N*M) in the size of the smallest set and the number of sets",
		Summary: "Stores the intersection of sets as a new set",
		Run:     func(c *engine.Call) { storeSets(c, intersectSets) },
	},
	{
		Name: "sintercard", Arity: -3, Flags: engine.ReadOnly | engine.MovableKeys,
		Keys:  engine.KeysAfterCount(1, engine.ReadKey|engine.ReturnsValue),
		Group: "set", Since: "7.0.0", Complexity: "O(N*M) in the size of the smallest set and the number of sets",
		Summary: "Counts the members in the intersection of sets", Run: sintercard,
	},
	{
		Name: "sunion", Arity: -2, Flags: engine.ReadOnly, Keys: engine.AllKeys(1, engine.ReadKey|engine.ReturnsValue),
		Group: "set", Since: "1.0.0",
		Complexity: "O(N) in the number of members of all sets", Tips: []string{"nondeterministic_output_order"},
		Summary: "Returns the union of sets", Run: func(c *engine.Call) { combineSets(c, uniteSets) },
	},
	{
		Name: "sunionstore", Arity: -3,
		Flags: engine.Write | engine.DenyOOM,
		Keys:  engine.StoreAndKeys(engine.OverwriteKey|engine.UpdatesValue, engine.ReadKey|engine.ReturnsValue),
		Group: "set", Since: "1.0.0", Complexity: "O(N) in the number of members of all sets",
		Summary: "Stores the union of sets as a new set", Run: func(c *engine.Call) { storeSets(c, uniteSets) },
	},
	{
		Name: "sdiff", Arity: -2, Flags: engine.ReadOnly, Keys: engine.AllKeys(1, engine.ReadKey|engine.ReturnsValue),
		Group: "set", Since: "1.0.0",
		Complexity: "O(N) in the number of members of all sets", Tips: []string{"nondeterministic_output_order"},
		Summary: "Returns the difference between the first set and all others",
		Run:     func(c *engine.Call) { combineSets(c, subtractSets) },
	},
	{
		Name: "sdiffstore", Arity: -3,
		Flags: engine.Write | engine.DenyOOM,
		Keys:  engine.StoreAndKeys(engine.OverwriteKey|engine.UpdatesValue, engine.ReadKey|engine.ReturnsValue),
		Group: "set", Since: "1.0.0", Complexity: "O(N) in the number of members of all sets",
		Summary: "Stores the difference between the first set and all others as a new set",
		Run:     func(c *engine.Call) { storeSets(c, subtractSets) },
	},
}

// combination combines sets; nil is an empty set.
type combination func(sets []*keyspace.Set) *keyspace.Set

// combineSets replies with a combination of all keys.
func combineSets(c *engine.Call, combine combination) {
	if sets, ok := readSets(c, c.Args[1:]); ok {
		replyMembers(c, combine(sets))
	}
}

// storeSets stores a combination of the other keys in the first one.
func storeSets(c *engine.Call, combine combination) {
	sets, ok := readSets(c, c.Args[2:])
	if !ok {
		return
	}
	result := combine(sets)
	if c.StoreObject(c.Args[1], result) {
		c.Changed(1)
	}
	c.Reply.Int(int64(result.Len()))
}

func sintercard(c *engine.Call) {
	n, ok := c.RangeArg(1, 1, math.MaxInt64, "ERR numkeys should be greater than 0")
	if !ok {
		return
	}
	if n > int64(len(c.Args)-2) {
		c.Error("ERR Number of keys can't be greater than number of args")
		return
	}
	options, limit := 2+int(n), int64(0)
	for i := options; i < len(c.Args); i += 2 {
		if !engine.Is(c.Args[i], "LIMIT") || i+1 == len(c.Args) {
			c.Error(engine.ErrSyntax)
			return
		}
		if limit, ok = datatype.LimitArg(c, i+1); !ok {
			return
		}
	}
	sets, ok := readSets(c, c.Args[2:options])
	if !ok {
		return
	}
	found := int64(0)
	eachCommon(sets, func([]byte) bool {
		found++
		return found != limit
	})
	c.Reply.Int(found)
}

// readSets returns the sets of keys, with nil for missing keys, or replies with an error.
func readSets(c *engine.Call, keys [][]byte) (sets []*keyspace.Set, ok bool) {
	for _, key := range keys {
		set, ok := engine.ReadObject[keyspace.Set](c, key)
		if !ok {
			return nil, false
		}
		sets = append(sets, set)
	}
	return sets, true
}

// intersectSets returns the members that are in all sets.
func intersectSets(sets []*keyspace.Set) *keyspace.Set {
	result := keyspace.NewSet()
	eachCommon(sets, func(member []byte) bool { result.Add(member); return true })
	return result
}

// eachCommon visits the members that are in all sets, until visit returns false. It iterates over the smallest set.
func eachCommon(sets []*keyspace.Set, visit func(member []byte) bool) {
	if slices.Contains(sets, nil) {
		return
	}
	smallest := slices.MinFunc(sets, func(a, b *keyspace.Set) int { return a.Len() - b.Len() })
next:
	for member := range smallest.All() {
		for _, set := range sets {
			if set != smallest && !set.Has(member) {
				continue next
			}
		}
		if !visit(member) {
			return
		}
	}
}

// uniteSets returns the members that are in any set.
func uniteSets(sets []*keyspace.Set) *keyspace.Set {
	result := keyspace.NewSet()
	for _, set := range sets {
		if set != nil {
			for member := range set.All() {
				result.Add(member)
			}
		}
	}
	return result
}

// subtractSets returns the members that are only in the first set.
func subtractSets(sets []*keyspace.Set) *keyspace.Set {
	result := keyspace.NewSet()
	if sets[0] == nil {
		return result
	}
next:
	for member := range sets[0].All() {
		for _, set := range sets[1:] {
			if set != nil && set.Has(member) {
				continue next
			}
		}
		result.Add(member)
	}
	return result
}
