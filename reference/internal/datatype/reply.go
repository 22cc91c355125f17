package datatype

import "github.com/clusterspec/clusterspec/reference/internal/engine"

// ValueOrNull replies with an element, or null.
func ValueOrNull(c *engine.Call, value []byte) {
	if value == nil {
		c.Reply.Null()
	} else {
		c.Reply.Bulk(value)
	}
}

// ShortDouble replies with the shortest text of a number, whatever release the node emulates.
func ShortDouble(c *engine.Call, f float64) {
	defer func(shortest bool) { c.Reply.Shortest = shortest }(c.Reply.Shortest)
	c.Reply.Shortest = true
	c.Reply.Double(f)
}
