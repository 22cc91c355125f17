package engine

import "strconv"

var timeCommands = []Command{
	{
		Name: "time", Arity: 1, Flags: Loading | Stale | Fast, Group: "server", Since: "2.6.0", Complexity: "O(1)",
		Tips: []string{"nondeterministic_output"}, Summary: "Returns the Unix time as seconds and microseconds",
		Run: unixTime,
	},
}

func unixTime(c *Call) {
	c.Reply.Array(2)
	c.Reply.BulkString(strconv.FormatInt(int64(c.Now.Wall)/1000, 10))
	c.Reply.BulkString(strconv.FormatInt(int64(c.Now.Wall)%1000*1000, 10))
}
