package audit

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// kind is a way to write a key. Each write has a number of its own, which is also its value.
type kind int

const (
	list     kind = iota // RPUSH
	counter              // INCR
	register             // SET, with and without expiry, and DEL
	pair                 // RPUSH to two lists in one transaction
	set                  // SADD
	hash                 // HSET
	zset                 // ZADD
)

// kinds has the kinds of the keys of a slot, in turn.
var kinds = []kind{list, counter, pair, register, hash, register, zset, set}

// load says what the writes use besides plain commands.
type load struct{ expiries, scripts bool }

// script runs the command in its arguments on its key.
const script = "return redis.call(ARGV[1], KEYS[1], unpack(ARGV, 2))"

// expiry is the time to live that a register is given.
type expiry time.Duration

const (
	never  expiry = 0
	soon          = expiry(200 * time.Millisecond)
	remote        = expiry(24 * time.Hour)
)

// content is what a key holds: its elements, the value of a counter or register, or nothing.
type content struct {
	values []int64
	expiry expiry
}

// number returns the value of a counter or register, or 0 if it does not exist.
func (c content) number() int64 {
	if len(c.values) == 0 {
		return 0
	}
	return c.values[0]
}

// outcome is what a client knows of a write.
type outcome int

const (
	acknowledged outcome = iota
	refused              // it was not sent, or answered by an error
	unknown              // it was sent and not answered
)

// write is one write of the current round.
type write struct {
	number  int64
	result  content // of a register
	outcome outcome
	node    string    // that acknowledged it
	at      time.Time // when it did
	// replicated says that WAIT has counted all replicas after it.
	replicated bool
}

// key is a key with the writes of the current round. Only one client writes it.
type key struct {
	name   string
	kind   kind
	slot   int
	last   int64     // the number of the last write
	before []content // at the beginning of the round, for each of its names
	writes []*write

	acknowledged int64   // writes of this round
	latest       content // of a register, after the last of them
	inDoubt      bool    // a write of this round has an unknown outcome
}

// names returns the one or two keys that the server has for k.
func (k *key) names() []string {
	if k.kind == pair {
		return []string{k.name + ":left", k.name + ":right"}
	}
	return []string{k.name}
}

// begin starts a round with the contents that were read.
func (k *key) begin(contents []content) {
	k.before, k.latest, k.writes, k.acknowledged, k.inDoubt = contents, contents[0], nil, 0, false
}

// isRetired reports whether the key must not be written for the rest of the round: a write without an answer could be
// executed after a later one.
func (k *key) isRetired() bool { return k.kind == register && k.inDoubt }

// next returns the next write and its commands.
func (k *key) next(r *rand.Rand, with load) (*write, [][]string) {
	k.last++
	w, value := &write{number: k.last}, strconv.FormatInt(k.last, 10)
	var command []string
	switch k.kind {
	case pair:
		names := k.names()
		return w, [][]string{{"MULTI"}, {"RPUSH", names[0], value}, {"RPUSH", names[1], value}, {"EXEC"}}
	case list:
		command = []string{"RPUSH", k.name, value}
	case set:
		command = []string{"SADD", k.name, value}
	case hash:
		command = []string{"HSET", k.name, value, value}
	case zset:
		command = []string{"ZADD", k.name, value, value}
	case counter:
		command = []string{"INCR", k.name}
	case register:
		if r.IntN(3) == 0 {
			return w, [][]string{{"DEL", k.name}}
		}
		command, w.result.values = []string{"SET", k.name, value}, []int64{k.last}
		if with.expiries {
			w.result.expiry = []expiry{never, soon, remote}[r.IntN(3)]
		}
		if w.result.expiry != never {
			command = append(command, "PX", strconv.FormatInt(time.Duration(w.result.expiry).Milliseconds(), 10))
		}
	}
	if with.scripts && r.IntN(2) == 0 {
		command = append([]string{"EVAL", script, "1", k.name, command[0]}, command[2:]...)
	}
	return w, [][]string{command}
}

// add records a write that has ended.
func (k *key) add(w *write) {
	k.writes = append(k.writes, w)
	switch w.outcome {
	case acknowledged:
		k.acknowledged, k.latest = k.acknowledged+1, w.result
	case unknown:
		k.inDoubt = true
	}
}

// expectedReply returns the reply to the last write if no write was lost, or "" if that is not known.
func (k *key) expectedReply(w *write) string {
	integer := func(n int64) string { return "integer " + strconv.FormatInt(n, 10) }
	length := func(i int) string { return integer(int64(len(k.before[i].values)) + k.acknowledged) }
	switch {
	case k.inDoubt:
		return ""
	case k.kind == list:
		return length(0)
	case k.kind == pair:
		return "array [" + length(0) + ", " + length(1) + "]"
	case k.kind == counter:
		return integer(k.before[0].number() + k.acknowledged)
	case k.kind != register:
		return integer(1)
	case w.result.values != nil:
		return `simple "OK"`
	}
	return ""
}

// readCommand returns the command that reads one of the key's names.
func (k *key) readCommand(name string) []string {
	switch k.kind {
	case list, pair:
		return []string{"LRANGE", name, "0", "-1"}
	case set:
		return []string{"SMEMBERS", name}
	case hash:
		return []string{"HVALS", name}
	case zset:
		return []string{"ZRANGE", name, "0", "-1"}
	}
	return []string{"GET", name}
}

// parse converts the replies to readCommand and PTTL. What is no number becomes -1, which nobody wrote.
func (k *key) parse(reply wire.Value, millisLeft int64) (c content) {
	items := reply.Items
	if reply.Kind == wire.Bulk && !reply.Null {
		items = []wire.Value{reply}
	}
	for _, item := range items {
		n, err := strconv.ParseInt(item.Text, 10, 64)
		if err != nil {
			n = -1
		}
		c.values = append(c.values, n)
	}
	if k.kind == set || k.kind == hash {
		slices.Sort(c.values)
	}
	switch left := expiry(time.Duration(millisLeft) * time.Millisecond); {
	case c.values == nil || millisLeft == -1:
	case left <= soon: // or it has expired between the two requests
		c.expiry = soon
	default:
		c.expiry = remote
	}
	return c
}
