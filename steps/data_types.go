package steps

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// This file creates, changes and reads keys of every data type, in a form that does not depend on a server's encodings.

// dataType has the commands that create, read and change values of one type.
type dataType struct {
	name   string                                  // the reply of TYPE
	create func(r *rand.Rand, key string) []string // creates a value of random size
	read   func(key string) []string               // reads the whole value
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
		return itoa(r.IntN(1000))
	case 3:
		return edgeNumbers[r.IntN(len(edgeNumbers))]
	}
	return "member:" + itoa(r.IntN(1000))
}

// edgeNumbers has integers at the limits of their encodings, and texts that only look like integers.
var edgeNumbers = []string{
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
		create: func(r *rand.Rand, key string) []string {
			if r.IntN(4) == 0 {
				return []string{"SET", key, edgeNumbers[r.IntN(len(edgeNumbers))]}
			}
			return []string{"SET", key, randomText(r, r.IntN(300))}
		},
		read: func(key string) []string { return []string{"GET", key} },
		change: []func(*rand.Rand, string) []string{
			with("SET", func(r *rand.Rand) []string { return []string{randomText(r, r.IntN(100))} }),
			with("SET", func(r *rand.Rand) []string { return []string{itoa(r.IntN(1e6)), "KEEPTTL"} }),
			with("APPEND", func(r *rand.Rand) []string { return []string{randomText(r, 5)} }),
			with("SETRANGE", func(r *rand.Rand) []string { return []string{itoa(r.IntN(200)), "range"} }),
			with("GETEX", fixed("EX", "5000")), with("GETDEL", fixed()), with("GETSET", fixed("got")),
		},
	},
	{
		name: "list",
		create: func(r *rand.Rand, key string) []string {
			return withItems(r, "RPUSH", key, func(int) []string { return []string{randomMember(r)} })
		},
		read: func(key string) []string { return []string{"LRANGE", key, "0", "-1"} },
		change: []func(*rand.Rand, string) []string{
			with("LPUSH", func(r *rand.Rand) []string { return []string{randomMember(r), randomText(r, 20)} }),
			with("RPUSH", func(r *rand.Rand) []string { return []string{randomMember(r)} }),
			with("LPOP", fixed()), with("RPOP", fixed("2")), with("LTRIM", fixed("0", "200")),
			with("LREM", func(r *rand.Rand) []string { return []string{"1", randomMember(r)} }),
			with("LINSERT", func(r *rand.Rand) []string { return []string{"BEFORE", randomMember(r), "inserted"} }),
			func(_ *rand.Rand, key string) []string { return []string{"LMOVE", key, key, "LEFT", "RIGHT"} },
		},
	},
	{
		name: "set",
		create: func(r *rand.Rand, key string) []string {
			return withItems(r, "SADD", key, func(int) []string { return []string{randomMember(r)} })
		},
		read:   func(key string) []string { return []string{"SMEMBERS", key} },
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
		create: func(r *rand.Rand, key string) []string {
			return withItems(r, "HSET", key, func(int) []string {
				return []string{randomMember(r), itoa(r.IntN(1000))}
			})
		},
		read:   func(key string) []string { return []string{"HGETALL", key} },
		sorted: true, pairs: true,
		change: []func(*rand.Rand, string) []string{
			with("HSET", func(r *rand.Rand) []string {
				return []string{randomMember(r), randomMember(r), "f",
					randomText(r, 70)}
			}),
			with("HDEL", func(r *rand.Rand) []string { return []string{randomMember(r)} }),
			with("HINCRBY", fixed("n", "7")), with("HINCRBYFLOAT", fixed("x", "0.1")),
			with("HSETNX", fixed("once", "1")),
		},
	},
	{
		name: "zset",
		create: func(r *rand.Rand, key string) []string {
			return withItems(r, "ZADD", key, func(i int) []string { return []string{score(r), "member:" + itoa(i)} })
		},
		read:  func(key string) []string { return []string{"ZRANGE", key, "0", "-1", "WITHSCORES"} },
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
		create: func(r *rand.Rand, key string) []string {
			return scriptCall("EVAL", fillStream, key, itoa(randomSize(r)), randomText(r, r.IntN(100)))
		},
		read: func(key string) []string { return scriptCall("EVAL_RO", readStream, key) },
		change: []func(*rand.Rand, string) []string{
			with("XADD", func(r *rand.Rand) []string {
				return []string{"*", "n", itoa(r.IntN(1e6)), randomMember(r), randomText(r, 20)}
			}),
			with("XADD", fixed("MAXLEN", "~", "300", "*", "n", "1")), with("XTRIM", fixed("MAXLEN", "400")),
			func(_ *rand.Rand, key string) []string { return scriptCall("EVAL", deleteFromStream, key) },
			func(r *rand.Rand, key string) []string {
				return scriptCall("EVAL", readInGroup, key, "group:"+itoa(r.IntN(2)), "consumer:"+itoa(r.IntN(5)))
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
	with("EXPIRE", func(r *rand.Rand) []string { return []string{itoa(1000 + r.IntN(1000))} }),
	with("PEXPIRE", func(r *rand.Rand) []string { return []string{itoa(1 + r.IntN(50))} }), // expires soon
	with("PERSIST", fixed()),
	with("DEL", fixed()),
}

// typeOfKey returns the type of the key with this number.
func typeOfKey(number int) *dataType { return &dataTypes[number%len(dataTypes)] }

// randomWrite returns a random command that changes the key with a number.
func randomWrite(r *rand.Rand, key string, number int) []string {
	k := typeOfKey(number)
	if r.IntN(8) == 0 {
		return k.create(r, key)
	}
	if r.IntN(12) == 0 {
		return anyTypeWrites[r.IntN(len(anyTypeWrites))](r, key)
	}
	return k.change[r.IntN(len(k.change))](r, key)
}

// newerTypes lists the types that only newer servers have. They are read, but never created at random.
var newerTypes = []dataType{
	{name: "array", read: func(key string) []string {
		return []string{"ARSCAN", key, "0", "18446744073709551614"}
	}},
	{name: "vectorset", read: func(key string) []string { return scriptCall("EVAL_RO", readVectors, key) }},
}

// readVectors reads each element with its stored vector, the vector's length, and its attribute.
const readVectors = `local all = {}
for _, name in ipairs(redis.call('VRANGE', KEYS[1], '-', '+')) do
  local vector = redis.call('VEMB', KEYS[1], name, 'RAW')
  table.insert(all, {name, vector[2], vector[3], redis.call('VGETATTR', KEYS[1], name) or 'no attribute'})
end
return all`

// typeNamed returns the type with a name, or nil.
func typeNamed(name string) *dataType {
	for _, types := range [][]dataType{dataTypes, newerTypes} {
		for i := range types {
			if types[i].name == name {
				return &types[i]
			}
		}
	}
	return nil
}

// content is a key's value in comparable form.
type content struct {
	typeName string // "" for a missing key
	elements []string
	expires  int64 // Unix time in milliseconds; -1: never
}

func (c content) String() string {
	if c.typeName == "" {
		return "nothing"
	}
	return fmt.Sprintf("%s %q, expiring at %d", c.typeName, c.elements, c.expires)
}

// hasValueOf reports whether two keys have the same value; they may expire at different times.
func (c content) hasValueOf(other content) bool {
	return c.typeName == other.typeName && slices.Equal(c.elements, other.elements)
}

// content combines the replies to read and to PEXPIRETIME.
func (k *dataType) content(value, expires wireValue) content {
	parts := []string{value.Text}
	if value.Kind == wire.Array {
		parts = textsOf(value)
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
	return content{k.name, parts, at}
}

// pipeliner pipelines one command for each key, to the cluster or to one node.
type pipeliner interface {
	pipeline(keys []string, command func(key string) []string) ([]wireValue, error)
}

// nodeReader reads from one node, which may be a replica.
type nodeReader struct {
	w *World
	m *member
}

func (n nodeReader) pipeline(keys []string, command func(string) []string) ([]wireValue, error) {
	commands := [][]string{{"READONLY"}}
	for _, key := range keys {
		commands = append(commands, command(key))
	}
	values, err := n.w.client("read-only").pipeline(n.m, commands...)
	if err != nil {
		return nil, err
	}
	return values[1:], nil
}

// contents reads keys of all types. Missing keys are left out.
func (w *World) contents(from pipeliner, keys []string) (map[string]content, error) {
	types, err := from.pipeline(keys, func(key string) []string { return []string{"TYPE", key} })
	if err != nil {
		return nil, err
	}
	found := map[string]*dataType{}
	for i, key := range keys {
		found[key] = typeNamed(types[i].Text)
	}
	values, err := from.pipeline(keys, func(key string) []string {
		if found[key] == nil {
			return []string{"TYPE", key}
		}
		return found[key].read(key)
	})
	if err != nil {
		return nil, err
	}
	expires, err := from.pipeline(keys, func(key string) []string { return []string{"PEXPIRETIME", key} })
	if err != nil {
		return nil, err
	}
	contents := map[string]content{}
	for i, key := range keys {
		if found[key] != nil {
			contents[key] = found[key].content(values[i], expires[i])
		}
	}
	return contents, nil
}

// checkContents reports the first key whose value differs, or whose expiry differs by more than slack milliseconds.
func (w *World) checkContents(m string, got, want map[string]content, slack int64) error {
	for _, key := range slices.Sorted(maps.Keys(want)) {
		g, x := got[key], want[key]
		same := g.hasValueOf(x) && max(g.expires-x.expires, x.expires-g.expires) <= slack
		var found, wanted string
		if !same { // formatting all values would take long
			found, wanted = fmt.Sprintf("key %q: %s", key, truncate(g.String())),
				fmt.Sprintf("key %q: %s", key, truncate(x.String()))
		}
		if err := w.check(m, same, found, wanted); err != nil {
			return err
		}
	}
	return nil
}
