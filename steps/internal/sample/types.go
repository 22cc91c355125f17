package sample

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// This file creates, changes and reads keys of every data type, in a form that does not depend on a server's encodings.

// dataType has the commands that create, read and change values of one type.
type dataType struct {
	name   string                                  // the reply of TYPE
	Create func(r *rand.Rand, key string) []string // creates a value of random size
	Read   func(key string) []string               // reads the whole value
	sorted bool                                    // sort the elements: their order has no meaning
	pairs  bool                                    // the elements are pairs
	// the second element of a pair is a number, which servers format differently
	scores bool
	change []func(r *rand.Rand, key string) []string // change, create or delete it
}

// randomSize returns a random size. Most are small; some are too large for the compact encodings.
func randomSize(r *rand.Rand) int {
	if r.IntN(10) == 0 {
		return 100 + r.IntN(500)
	}
	return 1 + r.IntN(20)
}

// randomMember returns one of a limited number of members, so that writes hit existing ones.
func randomMember(r *rand.Rand) string {
	switch r.IntN(8) {
	case 0, 1, 2:
		return strconv.Itoa(r.IntN(1000))
	case 3:
		return EdgeNumbers[r.IntN(len(EdgeNumbers))]
	}
	return "member:" + strconv.Itoa(r.IntN(1000))
}

// EdgeNumbers has integers at the limits of their encodings, and texts that only look like integers.
var EdgeNumbers = []string{
	"-1", "-128", "-129", "4095", "4096", "-4097", "32767", "-32768", "-32769", "65536", "8388607", "-8388609",
	"2147483647", "-2147483648", "-2147483649", "9223372036854775807", "-9223372036854775808", "9223372036854775808",
	"-0", "+1", "007", " 1", "",
}

// withItems returns a command with a random number of items after the key.
func withItems(r *rand.Rand, name, key string, item func(i int) []string) []string {
	args := []string{name, key}
	for i := range randomSize(r) {
		args = append(args, item(i)...)
	}
	return args
}

// with makes a command whose first argument is the key.
func with(name string, more func(r *rand.Rand) []string) func(*rand.Rand, string) []string {
	return func(r *rand.Rand, key string) []string { return append([]string{name, key}, more(r)...) }
}

func fixed(args ...string) func(*rand.Rand) []string {
	return func(*rand.Rand) []string { return args }
}

func score(r *rand.Rand) string { return fmt.Sprintf("%g", float64(r.IntN(4000)-2000)/8) }

var dataTypes = []dataType{
	{
		name: "string",
		Create: func(r *rand.Rand, key string) []string {
			if r.IntN(4) == 0 {
				return []string{"SET", key, EdgeNumbers[r.IntN(len(EdgeNumbers))]}
			}
			return []string{"SET", key, RandomText(r, r.IntN(300))}
		},
		Read: func(key string) []string { return []string{"GET", key} },
		change: []func(*rand.Rand, string) []string{
			with("SET", func(r *rand.Rand) []string { return []string{RandomText(r, r.IntN(100))} }),
			with("SET", func(r *rand.Rand) []string { return []string{strconv.Itoa(r.IntN(1e6)), "KEEPTTL"} }),
			with("APPEND", func(r *rand.Rand) []string { return []string{RandomText(r, 5)} }),
			with("SETRANGE", func(r *rand.Rand) []string { return []string{strconv.Itoa(r.IntN(200)), "range"} }),
			with("GETEX", fixed("EX", "5000")), with("GETDEL", fixed()), with("GETSET", fixed("got")),
		},
	},
	{
		name: "list",
		Create: func(r *rand.Rand, key string) []string {
			return withItems(r, "RPUSH", key, func(int) []string { return []string{randomMember(r)} })
		},
		Read: func(key string) []string { return []string{"LRANGE", key, "0", "-1"} },
		change: []func(*rand.Rand, string) []string{
			with("LPUSH", func(r *rand.Rand) []string { return []string{randomMember(r), RandomText(r, 20)} }),
			with("RPUSH", func(r *rand.Rand) []string { return []string{randomMember(r)} }),
			with("LPOP", fixed()), with("RPOP", fixed("2")), with("LTRIM", fixed("0", "200")),
			with("LREM", func(r *rand.Rand) []string { return []string{"1", randomMember(r)} }),
			with("LINSERT", func(r *rand.Rand) []string { return []string{"BEFORE", randomMember(r), "inserted"} }),
			func(_ *rand.Rand, key string) []string { return []string{"LMOVE", key, key, "LEFT", "RIGHT"} },
		},
	},
	{
		name: "set",
		Create: func(r *rand.Rand, key string) []string {
			return withItems(r, "SADD", key, func(int) []string { return []string{randomMember(r)} })
		},
		Read:   func(key string) []string { return []string{"SMEMBERS", key} },
		sorted: true,
		change: []func(*rand.Rand, string) []string{
			with("SADD", func(r *rand.Rand) []string { return []string{randomMember(r), randomMember(r)} }),
			with("SREM", func(r *rand.Rand) []string { return []string{randomMember(r)} }),
			with("SPOP", fixed()), with("SPOP", fixed("3")), // random, and the same on replicas
			func(_ *rand.Rand, key string) []string { return []string{"SUNIONSTORE", key, key, key} },
		},
	},
	{
		name: "hash",
		Create: func(r *rand.Rand, key string) []string {
			return withItems(r, "HSET", key, func(int) []string {
				return []string{randomMember(r), strconv.Itoa(r.IntN(1000))}
			})
		},
		Read:   func(key string) []string { return []string{"HGETALL", key} },
		sorted: true, pairs: true,
		change: []func(*rand.Rand, string) []string{
			with("HSET", func(r *rand.Rand) []string {
				return []string{randomMember(r), randomMember(r), "f",
					RandomText(r, 70)}
			}),
			with("HDEL", func(r *rand.Rand) []string { return []string{randomMember(r)} }),
			with("HINCRBY", fixed("n", "7")), with("HINCRBYFLOAT", fixed("x", "0.1")),
			with("HSETNX", fixed("once", "1")),
		},
	},
	{
		name: "zset",
		Create: func(r *rand.Rand, key string) []string {
			return withItems(r, "ZADD", key,
				func(i int) []string { return []string{score(r), "member:" + strconv.Itoa(i)} })
		},
		Read:  func(key string) []string { return []string{"ZRANGE", key, "0", "-1", "WITHSCORES"} },
		pairs: true, scores: true,
		change: []func(*rand.Rand, string) []string{
			with("ZADD", func(r *rand.Rand) []string { return []string{score(r), randomMember(r)} }),
			with("ZINCRBY", func(r *rand.Rand) []string { return []string{"0.1", randomMember(r)} }),
			with("ZREM", func(r *rand.Rand) []string { return []string{randomMember(r)} }),
			with("ZPOPMIN", fixed()), with("ZPOPMAX", fixed("2")), with("ZREMRANGEBYRANK", fixed("100", "-1")),
		},
	},
	{
		name: "stream",
		Create: func(r *rand.Rand, key string) []string {
			return scriptCall("EVAL", fillStream, key, strconv.Itoa(randomSize(r)), RandomText(r, r.IntN(100)))
		},
		Read: func(key string) []string { return scriptCall("EVAL_RO", readStream, key) },
		change: []func(*rand.Rand, string) []string{
			with("XADD", func(r *rand.Rand) []string {
				return []string{"*", "n", strconv.Itoa(r.IntN(1e6)), randomMember(r), RandomText(r, 20)}
			}),
			with("XADD", fixed("MAXLEN", "~", "300", "*", "n", "1")), with("XTRIM", fixed("MAXLEN", "400")),
			func(_ *rand.Rand, key string) []string { return scriptCall("EVAL", deleteFromStream, key) },
			func(r *rand.Rand, key string) []string {
				return scriptCall("EVAL", readInGroup, key, "group:"+strconv.Itoa(r.IntN(2)),
					"consumer:"+strconv.Itoa(r.IntN(5)))
			},
		},
	},
}

// scriptCall makes a call of a script with one key.
func scriptCall(name, script, key string, args ...string) []string {
	return append([]string{name, script, "1", key}, args...)
}

// These scripts change a stream; fillStream leaves a deleted entry as the last ID. readStream reads all that replicas
// must have: entries, the last ID, groups with their positions, and pending entries.
const (
	fillStream = `for i = 1, tonumber(ARGV[1]) do redis.call('XADD', KEYS[1], '*', 'n', i, 'text', ARGV[2]) end
redis.call('XDEL', KEYS[1], redis.call('XADD', KEYS[1], '*', 'n', 'deleted'))`

	deleteFromStream = `local entry = redis.call('XREVRANGE', KEYS[1], '+', '-', 'COUNT', 2)[2]
if entry then redis.call('XDEL', KEYS[1], entry[1]) end`

	readInGroup = `redis.pcall('XGROUP', 'CREATE', KEYS[1], ARGV[1], '0', 'MKSTREAM')
redis.call('XREADGROUP', 'GROUP', ARGV[1], ARGV[2], 'COUNT', 7, 'STREAMS', KEYS[1], '>')
redis.call('XAUTOCLAIM', KEYS[1], ARGV[1], ARGV[2], 0, 0, 'COUNT', 3)
local first = redis.call('XPENDING', KEYS[1], ARGV[1], '-', '+', 1)[1]
if first then redis.call('XACK', KEYS[1], ARGV[1], first[1]) end`

	readStream = `local all, info = {}, redis.call('XINFO', 'STREAM', KEYS[1])
for i = 1, #info, 2 do
  if info[i] == 'last-generated-id' then table.insert(all, 'last ID ' .. info[i + 1]) end
end
for _, entry in ipairs(redis.call('XRANGE', KEYS[1], '-', '+')) do
  table.insert(all, entry[1] .. ' ' .. table.concat(entry[2], ' '))
end
for _, group in ipairs(redis.call('XINFO', 'GROUPS', KEYS[1])) do
  table.insert(all, group[2] .. ' has read up to ' .. group[8])
  for _, entry in ipairs(redis.call('XPENDING', KEYS[1], group[2], '-', '+', 10000)) do
    table.insert(all, entry[1] .. ' is pending for ' .. entry[2] .. ', delivered ' .. entry[4] .. ' times')
  end
end
return all`
)

// anyTypeWrites lists commands for keys of any type.
var anyTypeWrites = []func(*rand.Rand, string) []string{
	with("EXPIRE", func(r *rand.Rand) []string { return []string{strconv.Itoa(1000 + r.IntN(1000))} }),
	with("PEXPIRE", func(r *rand.Rand) []string { return []string{strconv.Itoa(1 + r.IntN(50))} }), // expires soon
	with("PERSIST", fixed()),
	with("DEL", fixed()),
}

// TypeOfKey returns the type of the key with this number.
func TypeOfKey(number int) *dataType { return &dataTypes[number%len(dataTypes)] }

// RandomWrite returns a random command that changes the key with a number.
func RandomWrite(r *rand.Rand, key string, number int) []string {
	k := TypeOfKey(number)
	if r.IntN(8) == 0 {
		return k.Create(r, key)
	}
	if r.IntN(12) == 0 {
		return anyTypeWrites[r.IntN(len(anyTypeWrites))](r, key)
	}
	return k.change[r.IntN(len(k.change))](r, key)
}

// newerTypes lists the types that only newer servers have. They are read, but never created at random.
var newerTypes = []dataType{
	{name: "array", Read: func(key string) []string {
		return []string{"ARSCAN", key, "0", "18446744073709551614"}
	}},
	{name: "vectorset", Read: func(key string) []string { return scriptCall("EVAL_RO", readVectors, key) }},
}

// readVectors reads each element with its stored vector, the vector's length, and its attribute.
const readVectors = `local all = {}
for _, name in ipairs(redis.call('VRANGE', KEYS[1], '-', '+')) do
  local vector = redis.call('VEMB', KEYS[1], name, 'RAW')
  table.insert(all, {name, vector[2], vector[3], redis.call('VGETATTR', KEYS[1], name) or 'no attribute'})
end
return all`

// TypeNamed returns the type with a name, or nil.
func TypeNamed(name string) *dataType {
	for _, types := range [][]dataType{dataTypes, newerTypes} {
		for i := range types {
			if types[i].name == name {
				return &types[i]
			}
		}
	}
	return nil
}

// Content is a key's value in comparable form.
type Content struct {
	TypeName string // "" for a missing key
	Elements []string
	Expires  int64 // Unix time in milliseconds; -1: never
}

func (c Content) String() string {
	if c.TypeName == "" {
		return "nothing"
	}
	return fmt.Sprintf("%s %q, expiring at %d", c.TypeName, c.Elements, c.Expires)
}

// HasValueOf reports whether two keys have the same value; they may expire at different times.
func (c Content) HasValueOf(other Content) bool {
	return c.TypeName == other.TypeName && slices.Equal(c.Elements, other.Elements)
}

// Difference describes two keys that differ by the first thing in which they do: type, an element, or expiry.
func (c Content) Difference(other Content) (own, others string) {
	at := 0
	for at < min(len(c.Elements), len(other.Elements)) && c.Elements[at] == other.Elements[at] {
		at++
	}
	describe := func(x, y Content) string {
		switch {
		case x.TypeName == "":
			return "nothing"
		case x.TypeName != y.TypeName:
			return "a " + x.TypeName
		case x.HasValueOf(y) && x.Expires < 0:
			return "a " + x.TypeName + " that never expires"
		case x.HasValueOf(y):
			return fmt.Sprintf("a %s that expires at %d", x.TypeName, x.Expires)
		case at == len(x.Elements):
			return fmt.Sprintf("a %s without element %d", x.TypeName, at+1)
		}
		element := x.Elements[at]
		if at < len(y.Elements) {
			element = show.FromDifference(element, y.Elements[at])
		}
		if x.TypeName == "string" {
			return fmt.Sprintf("the string %q", show.Text(element))
		}
		return fmt.Sprintf("a %s with %q as element %d of %d", x.TypeName, show.Text(element), at+1, len(x.Elements))
	}
	return describe(c, other), describe(other, c)
}

// content combines the replies to read and to PEXPIRETIME.
func (k *dataType) content(value, expires wire.Value) Content {
	parts := []string{value.Text}
	if value.Kind == wire.Array {
		parts = parse.Texts(value)
	}
	if k.pairs {
		for i := 0; i+1 < len(parts); i += 2 {
			second := parts[i+1]
			if n, err := strconv.ParseFloat(second, 64); err == nil && k.scores {
				second = strconv.FormatFloat(n, 'g', -1, 64)
			}
			parts[i/2] = parts[i] + "=" + second
		}
		parts = parts[:len(parts)/2]
	}
	if k.sorted {
		slices.Sort(parts)
	}
	at, _ := expires.Int()
	return Content{k.name, parts, at}
}

// Pipeliner pipelines one command for each key, to the cluster or to one node.
type Pipeliner interface {
	Pipeline(keys []string, command func(key string) []string) ([]wire.Value, error)
}

// refusals are the errors of a node that does not serve a key, which it may well have.
var refusals = []string{"MOVED", "TRYAGAIN", "CLUSTERDOWN", "MASTERDOWN", "LOADING"}

// read sends one command for each key. It fails at a refusal, which must not be taken for what a key holds.
func read(from Pipeliner, keys []string, command func(key string) []string) ([]wire.Value, error) {
	replies, err := from.Pipeline(keys, command)
	if err != nil {
		return nil, err
	}
	for i, reply := range replies {
		if slices.Contains(refusals, reply.ErrorCode()) {
			return nil, &verdict.Failure{Want: []string{"the content of " + show.Text(keys[i])}, Got: reply.String()}
		}
	}
	return replies, nil
}

// ReadContents reads keys of all types. Missing keys are left out.
func ReadContents(from Pipeliner, keys []string) (map[string]Content, error) {
	types, err := read(from, keys, func(key string) []string { return []string{"TYPE", key} })
	if err != nil {
		return nil, err
	}
	found := map[string]*dataType{}
	for i, key := range keys {
		found[key] = TypeNamed(types[i].Text)
	}
	values, err := read(from, keys, func(key string) []string {
		if found[key] == nil {
			return []string{"TYPE", key}
		}
		return found[key].Read(key)
	})
	if err != nil {
		return nil, err
	}
	expires, err := read(from, keys, func(key string) []string { return []string{"PEXPIRETIME", key} })
	if err != nil {
		return nil, err
	}
	contents := map[string]Content{}
	for i, key := range keys {
		if found[key] != nil {
			contents[key] = found[key].content(values[i], expires[i])
		}
	}
	return contents, nil
}

// ExpirySlack is by how many milliseconds an expiry may shift during a migration: MIGRATE sends the remaining time.
const ExpirySlack = 1000
