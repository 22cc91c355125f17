package engine

import "strings"

// protocolTypes are the examples of DEBUG PROTOCOL, for tests of client libraries.
var protocolTypes = []string{
	"string", "integer", "double", "bignum", "null", "array", "set", "map", "attrib", "push", "verbatim", "true",
	"false",
}

func debugProtocol(c *Call) {
	r, resp3 := c.Reply, c.Reply.Proto == 3
	switch word := c.Args[2]; {
	case Is(word, "string"):
		r.BulkString("Hello World")
	case Is(word, "integer"):
		r.Int(12345)
	case Is(word, "double"):
		r.Double(3.141)
	case Is(word, "bignum"):
		r.BigNumber("1234567999999999999999999999999999999")
	case Is(word, "null"):
		r.Null()
	case Is(word, "array"):
		r.Array(3)
		upToTwo(c, nil)
	case Is(word, "set"):
		r.Set(3)
		upToTwo(c, nil)
	case Is(word, "map"):
		r.Map(3)
		upToTwo(c, func(n int64) { r.Bool(n == 1) })
	case Is(word, "attrib"):
		if resp3 {
			r.Attribute(1)
			r.BulkString("key-popularity")
			r.Array(2)
			r.BulkString("key:123")
			r.Int(90)
		}
		r.BulkString("Some real reply following the attribute")
	case Is(word, "push") && !resp3:
		c.Error("ERR RESP2 is not supported by this command")
	case Is(word, "push"):
		r.Push(2)
		r.BulkString("server-cpu-usage")
		r.Int(42)
		r.BulkString("Some real reply following the push reply") // a push is not a reply
	case Is(word, "verbatim"):
		r.Verbatim("txt", []byte("This is a verbatim\nstring"))
	case Is(word, "true"):
		r.Bool(true)
	case Is(word, "false"):
		r.Bool(false)
	default:
		c.Error("ERR Wrong protocol type name. Please use one of the following: " + strings.Join(protocolTypes, "|"))
	}
}

// upToTwo writes 0, 1 and 2, each with a value.
func upToTwo(c *Call, with func(n int64)) {
	for n := range int64(3) {
		c.Reply.Int(n)
		if with != nil {
			with(n)
		}
	}
}
