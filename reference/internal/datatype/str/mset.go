package str

import (
	"math"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// severalCommands set several strings at once.
var severalCommands = []engine.Command{
	{
		Name: "mset", Arity: -3, Flags: engine.Write | engine.DenyOOM,
		Keys:  engine.AllKeys(2, engine.OverwriteKey|engine.UpdatesValue),
		Group: "string", Since: "1.0.1", Complexity: "O(N) in the number of keys",
		Tips:    []string{"request_policy:multi_shard", "response_policy:all_succeeded"},
		Summary: "Sets the values of several keys", Run: mset,
	},
	{
		Name: "msetnx", Arity: -3, Flags: engine.Write | engine.DenyOOM,
		Keys:  engine.AllKeys(2, engine.OverwriteKey|engine.InsertsValue),
		Group: "string", Since: "1.0.1", Complexity: "O(N) in the number of keys",
		Tips:    []string{"request_policy:multi_shard", "response_policy:agg_min"},
		Summary: "Sets the values of several keys if none of the keys exists", Run: msetnx,
	},
	{
		Name: "msetex", Arity: -4, Flags: engine.Write | engine.DenyOOM | engine.MovableKeys,
		Keys:  keysWithValues(1, engine.OverwriteKey|engine.UpdatesValue),
		Group: "string", Since: "8.4.0", Complexity: "O(N) in the number of keys",
		Tips:    []string{"request_policy:multi_shard", "response_policy:all_succeeded"},
		Summary: "Sets the values of several keys, optionally with a condition and a time to live", Run: msetex,
	},
}

func mset(c *engine.Call) {
	if setAll(c) {
		c.OK()
	}
}

func msetnx(c *engine.Call) {
	for i := 1; i < len(c.Args) && len(c.Args)%2 == 1; i += 2 {
		if _, found := c.LookupWrite(c.Args[i]); found {
			c.Reply.Int(0)
			return
		}
	}
	if setAll(c) {
		c.Reply.Int(1)
	}
}

// setAll sets all keys of MSET, or replies with an error if a value is missing.
func setAll(c *engine.Call) bool {
	if len(c.Args)%2 == 0 {
		c.Error(engine.ErrWrongArity(c.Cmd.Name))
		return false
	}
	for i := 1; i < len(c.Args); i += 2 {
		value := c.Args[i+1]
		if c.Defects.Has(defect.MSetKeepsFirst) && i > 1 && string(c.Args[i]) == string(c.Args[1]) {
			value = c.Args[2]
		}
		c.Store(c.Args[i], keyspace.Value{Kind: keyspace.String, Str: value, ExpireAt: c.OldExpiry(c.Args[i])})
	}
	c.Changed(len(c.Args) / 2)
	return true
}

// keysWithValues describes a command with a number of keys, followed by pairs of key and value.
func keysWithValues(at int, a engine.Access) engine.Keys {
	return engine.Keys{Counted: &engine.CountedKeys{At: at, Access: a}, CountedStep: 2,
		Find: func(args [][]byte) (found []int, err error) {
			n, ok := resp.ParseInt(args[at])
			if !ok || n < 1 || n > int64(len(args)-at-1)/2 {
				return nil, engine.ErrNoKeys
			}
			for i := range int(n) {
				found = append(found, at+1+2*i)
			}
			return found, nil
		}}
}

// msetex is MSET with the options of SET. It propagates an older command for each key, which more releases know.
func msetex(c *engine.Call) {
	n, ok := c.RangeArg(1, 1, math.MaxInt32, "ERR invalid numkeys value")
	if !ok {
		return
	}
	if 2*n+2 > int64(len(c.Args)) {
		c.Error("ERR wrong number of key-value pairs")
		return
	}
	var o stringOptions
	if !o.parseAll(c, int(2*n+2), ofMSetEx) {
		return
	}
	at := clock.Millis(0)
	if o.unit != engine.NoExpiry {
		if at, ok = expiryTime(c, o.expiry, o.unit); !ok {
			return
		}
	}
	pairs := c.Args[2 : 2*n+2]
	for i := 0; i < len(pairs); i += 2 {
		if _, found := c.LookupWrite(pairs[i]); o.ifAbsent && found || o.ifThere && !found {
			c.Reply.Int(0)
			return
		}
	}
	for i := 0; i < len(pairs); i += 2 {
		setOneOf(c, pairs[i], pairs[i+1], at, o)
	}
	c.Changed(int(n))
	c.Reply.Int(1)
}

// setOneOf sets one key of MSETEX.
func setOneOf(c *engine.Call, key, value []byte, at clock.Millis, o stringOptions) {
	words := [][]byte{engine.WordSet, key, value}
	if o.keepTTL {
		old, _ := c.LookupWrite(key)
		at, words = old.ExpireAt, append(words, wordKeepTTL)
	}
	if o.unit != engine.NoExpiry {
		words = append(words, engine.WordPXAT, strconv.AppendInt(nil, int64(at), 10))
	}
	c.NameEvent("set")
	c.Store(key, keyspace.Value{Kind: keyspace.String, Str: value, ExpireAt: at})
	if o.unit != engine.NoExpiry {
		c.Notify(config.GenericEvents, "expire", key)
	}
	c.Rewrite(words...)
}
