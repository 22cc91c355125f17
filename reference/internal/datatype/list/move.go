package list

import (
	"math"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// listMoveCommands pop elements, and some push them elsewhere. blocking.go has the blocking ones.
var listMoveCommands = []engine.Command{
	{
		Name: "lpop", Arity: -2, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.DeletesValue),
		Group: "list", Since: "1.0.0",
		Complexity: "O(N) in the number of elements requested",
		Summary:    "Removes and returns the first elements of a list",
		Run:        func(c *engine.Call) { pop(c, left) },
	},
	{
		Name: "rpop", Arity: -2, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.ReturnsValue | engine.DeletesValue),
		Group: "list", Since: "1.0.0",
		Complexity: "O(N) in the number of elements requested",
		Summary:    "Removes and returns the last elements of a list",
		Run:        func(c *engine.Call) { pop(c, right) },
	},
	{
		Name: "lmpop", Arity: -4, Flags: engine.Write | engine.MovableKeys,
		Keys:  engine.KeysAfterCount(1, engine.ReadWriteKey|engine.ReturnsValue|engine.DeletesValue),
		Group: "list", Since: "7.0.0", Complexity: "O(N+M) in the number of keys and of elements requested",
		Summary: "Removes and returns elements of the first non-empty list", Run: lmpop,
	},
	{
		Name: "lmove", Arity: 5,
		Flags: engine.Write | engine.DenyOOM, Keys: engine.TwoKeys(
			engine.ReadWriteKey|engine.ReturnsValue|engine.DeletesValue, engine.ReadWriteKey|engine.InsertsValue),
		Group: "list", Since: "6.2.0",
		Complexity: "O(1)", Summary: "Moves an element from one end of a list to one end of another",
		Run: lmove,
	},
	{
		Name: "rpoplpush", Arity: 3,
		Flags: engine.Write | engine.DenyOOM, Keys: engine.TwoKeys(
			engine.ReadWriteKey|engine.ReturnsValue|engine.DeletesValue, engine.ReadWriteKey|engine.InsertsValue),
		Group: "list", Since: "1.2.0",
		Complexity: "O(1)", Summary: "Moves the last element of a list to the start of another",
		Run: func(c *engine.Call) { moveElement(c, right, left) },
	},
}

// endArg parses LEFT or RIGHT, or replies with an error.
func endArg(c *engine.Call, i int) (end, bool) {
	switch {
	case engine.Is(c.Args[i], "LEFT"):
		return left, true
	case engine.Is(c.Args[i], "RIGHT"):
		return right, true
	}
	c.Error(engine.ErrSyntax)
	return 0, false
}

func pop(c *engine.Call, from end) {
	key, several, n := c.Args[1], len(c.Args) == 3, int64(1)
	if len(c.Args) > 3 {
		c.Error(engine.ErrWrongArity(c.Cmd.Name))
		return
	}
	if several {
		var ok bool
		if n, ok = c.CountArg(2); !ok {
			return
		}
	}
	list, ok := engine.WriteObject[keyspace.List](c, key)
	switch {
	case !ok:
	case list == nil && several:
		c.Reply.NullArray()
	case list == nil:
		c.Reply.Null()
	case !several:
		c.Reply.Bulk(from.pop(list))
		c.Modified(key, list)
		c.Changed(1)
	default:
		popElements(c, key, list, from, n)
	}
}

// popElements pops up to n elements, replies with them, and returns their number.
func popElements(c *engine.Call, key []byte, list *keyspace.List, from end, n int64) int {
	popped := int(min(n, int64(list.Len())))
	c.Reply.Array(popped)
	for range popped {
		c.Reply.Bulk(from.pop(list))
	}
	if popped > 0 {
		c.NameEvent(from.popEvent())
		c.Modified(key, list)
	}
	c.Changed(popped)
	return popped
}

// popSeveral has the arguments of LMPOP and BLMPOP.
type popSeveral struct {
	keys [][]byte
	from end
	most int64
}

// popSeveralArgs parses the arguments from the number of keys on, or replies with an error.
func popSeveralArgs(c *engine.Call, i int) (p popSeveral, ok bool) {
	keys, ok := c.RangeArg(i, 1, math.MaxInt64, "ERR numkeys should be greater than 0")
	if !ok {
		return p, false
	}
	if keys >= int64(len(c.Args)-i-1) {
		c.Error(engine.ErrSyntax)
		return p, false
	}
	at := i + 1 + int(keys)
	p.keys = c.Args[i+1 : at]
	if p.from, ok = endArg(c, at); !ok {
		return p, false
	}
	switch options := c.Args[at+1:]; {
	case len(options) == 0:
		p.most = 1
		return p, true
	case len(options) < 2 || !engine.Is(options[0], "COUNT"):
		c.Error(engine.ErrSyntax)
		return p, false
	}
	if p.most, ok = c.RangeArg(at+2, 1, math.MaxInt64, "ERR count should be greater than 0"); ok && len(c.Args) > at+3 {
		c.Error(engine.ErrSyntax)
		ok = false
	}
	return p, ok
}

func lmpop(c *engine.Call) {
	p, ok := popSeveralArgs(c, 1)
	if !ok {
		return
	}
	if !popFirst(c, p) {
		c.Reply.NullArray()
	}
}

// popFirst pops from the first existing list and replies; done is false if there is none.
func popFirst(c *engine.Call, p popSeveral) (done bool) {
	for _, key := range p.keys {
		list, ok := engine.WriteObject[keyspace.List](c, key)
		if !ok {
			return true
		}
		if list != nil {
			popFrom(c, key, list, p)
			return true
		}
	}
	return false
}

// popFrom pops from one of the lists, and replies with its key and the elements. It propagates LPOP or RPOP.
func popFrom(c *engine.Call, key []byte, list *keyspace.List, p popSeveral) {
	c.Reply.Array(2)
	c.Reply.Bulk(key)
	popped := popElements(c, key, list, p.from, p.most)
	c.Rewritten = true
	if !c.Defects.Has(defect.MPopNotReplicated) {
		c.Rewrite(p.from.popWord(), key, strconv.AppendInt(nil, int64(popped), 10))
	}
}

// popWord returns LPOP or RPOP.
func (e end) popWord() []byte {
	if e == left {
		return wordLPop
	}
	return wordRPop
}

// popEvent and pushEvent are the names of keyspace events.
func (e end) popEvent() string {
	if e == left {
		return "lpop"
	}
	return "rpop"
}

func (e end) pushEvent() string {
	if e == left {
		return "lpush"
	}
	return "rpush"
}

func lmove(c *engine.Call) {
	from, ok := endArg(c, 3)
	if !ok {
		return
	}
	if to, ok := endArg(c, 4); ok {
		moveElement(c, from, to)
	}
}

// moveElement moves an element between the lists in the first two arguments, which may be the same.
func moveElement(c *engine.Call, from, to end) {
	source, ok := engine.WriteObject[keyspace.List](c, c.Args[1])
	switch {
	case !ok:
	case source == nil:
		c.Reply.Null()
	default:
		moveFrom(c, source, from, to)
	}
}

// moveFrom moves an element of source, which is not empty, to the list in the second argument.
func moveFrom(c *engine.Call, source *keyspace.List, from, to end) {
	target, ok := engine.WriteObject[keyspace.List](c, c.Args[2])
	if !ok {
		return
	}
	fresh := target == nil
	if fresh {
		target = keyspace.NewList()
	}
	element := from.pop(source)
	to.push(target, element)
	c.NameEvent(to.pushEvent())
	c.StoreOrModified(c.Args[2], target, fresh)
	if source == target {
		c.Notify(config.ListEvents, from.popEvent(), c.Args[1])
	} else {
		c.NameEvent(from.popEvent())
		c.Modified(c.Args[1], source)
	}
	c.Changed(1)
	c.Reply.Bulk(element)
}

// Arguments of propagated commands.
var (
	wordLPop      = []byte("LPOP")
	wordRPop      = []byte("RPOP")
	wordLMove     = []byte("LMOVE")
	wordRPopLPush = []byte("RPOPLPUSH")
)
