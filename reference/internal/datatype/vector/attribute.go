package vector

import (
	"github.com/clusterspec/clusterspec/reference/internal/datatype"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// vectorAttributeCommands are the commands for JSON attributes of elements.
var vectorAttributeCommands = []engine.Command{
	{
		Name: "vsetattr", Arity: 4, Flags: engine.Write | engine.Fast | engine.OfModule, Keys: vectorKey,
		Group: "module", Since: "8.0.0", Complexity: "O(1)",
		Summary: "Sets the JSON attributes of an element of a vector set, or removes them", Run: vsetattr,
	},
	{
		Name: "vgetattr", Arity: 3, Flags: engine.ReadOnly | engine.Fast | engine.OfModule, Keys: vectorKey,
		Group: "module", Since: "8.0.0", Complexity: "O(1)",
		Summary: "Returns the JSON attributes of an element of a vector set", Run: vgetattr,
	},
}

func vsetattr(c *engine.Call) {
	s, ok := engine.WriteObject[keyspace.VectorSet](c, c.Args[1])
	if !ok {
		return
	}
	found := s != nil && s.SetAttribute(c.Args[2], orNone(c.Args[3]))
	if found {
		vectorsChanged(c, s)
	}
	c.Reply.Bool(found)
}

func vgetattr(c *engine.Call) {
	s, ok := engine.ReadObject[keyspace.VectorSet](c, c.Args[1])
	switch {
	case !ok:
	case s == nil:
		c.Reply.Null()
	default:
		datatype.ValueOrNull(c, s.Attribute(c.Args[2]))
	}
}
