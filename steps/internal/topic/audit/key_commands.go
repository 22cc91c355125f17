package audit

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
)

// This file has the commands that write and read each kind of key.

// request is the commands of a write.
type request struct {
	commands   [][]string
	discarded  bool // it is a transaction that ends with DISCARD
	undeclared bool // it is a script that declares a key of another slot
}

// The scripts run the command in their arguments.
const (
	script = "return redis.call(ARGV[1], KEYS[1], unpack(ARGV, 2))"
	// A node shares what it keeps of these replies among scripts and clients. It may refuse them.
	inquiringScript  = "redis.pcall('CLUSTER', 'SLOTS') redis.pcall('CLUSTER', 'SHARDS') " + script
	undeclaredScript = "return redis.call(unpack(ARGV))"
)

// One write in discardEvery is queued in a transaction and discarded.
const discardEvery = 12

// The write of a deadline with the number n lets it expire n steps after the year 2100 begins. The step is wide, since
// MIGRATE shifts an expiry.
const (
	deadlineBase int64 = 4102444800000
	deadlineStep int64 = 60000
)

// next returns the next write and its request.
func (k *key) next(r *rand.Rand, with load) (*write, request) {
	k.last++
	w := &write{number: k.last}
	commands := k.commands(w, r, with)
	switch command := commands[0]; {
	case r.IntN(discardEvery) == 0:
		return w, request{commands: transaction(commands, "DISCARD"), discarded: true}
	case len(commands) > 1:
		commands = transaction(commands, "EXEC")
	case !with.scripts || r.IntN(2) == 0:
	case r.IntN(4) == 0:
		declared := sample.KeyOfSlot((k.slot + 1) % wire.Slots)
		commands[0] = append([]string{"EVAL", undeclaredScript, "1", declared}, command...)
		return w, request{commands: commands, undeclared: true}
	case r.IntN(8) == 0:
		commands[0] = append([]string{"EVAL", inquiringScript, "1", k.name, command[0]}, command[2:]...)
	default:
		commands[0] = append([]string{"EVAL", script, "1", k.name, command[0]}, command[2:]...)
	}
	return w, request{commands: commands}
}

func transaction(commands [][]string, end string) [][]string {
	return slices.Concat([][]string{{"MULTI"}}, commands, [][]string{{end}})
}

// commands returns the commands of a write, and sets its result.
func (k *key) commands(w *write, r *rand.Rand, with load) [][]string {
	value := strconv.FormatInt(w.number, 10)
	switch k.kind {
	case pair:
		return [][]string{{"RPUSH", k.names()[0], value}, {"RPUSH", k.names()[1], value}}
	case list, listQueue:
		return [][]string{{"RPUSH", k.name, value}}
	case set:
		return [][]string{{"SADD", k.name, value}}
	case zset, zsetQueue:
		return [][]string{{"ZADD", k.name, value, value}}
	case stream, tailedStream, groupStream:
		return [][]string{{"XADD", k.name, "*", "n", value}}
	case counter:
		return [][]string{{"INCR", k.name}}
	case deadline:
		if r.IntN(3) == 0 {
			return [][]string{{"PERSIST", k.name}}
		}
		w.result.values = []int64{w.number}
		return [][]string{{"SET", k.name, "x", "NX"},
			{"PEXPIREAT", k.name, fmt.Sprint(deadlineBase + w.number*deadlineStep)}}
	case register:
		if r.IntN(3) == 0 {
			return [][]string{{"DEL", k.name}}
		}
		w.result.values = []int64{w.number}
		if with.expiries {
			w.result.expiry = expiries[r.IntN(len(expiries))]
		}
		if w.result.expiry != never {
			return [][]string{{"SET", k.name, value, "PX", w.result.expiry.millis()}}
		}
		return [][]string{{"SET", k.name, value}}
	case fields:
		if w.result.expiry = expiryOfField(w.number); w.result.expiry != never {
			return [][]string{{"HSETEX", k.name, "PX", w.result.expiry.millis(), "FIELDS", "1", value, value}}
		}
	}
	return [][]string{{"HSET", k.name, value, value}}
}

func (e expiry) millis() string { return strconv.FormatInt(time.Duration(e).Milliseconds(), 10) }

func expiryOfField(number int64) expiry { return expiries[max(0, number)%int64(len(expiries))] }

// expiryIn converts a reply to PTTL or an item of one to HPTTL.
func expiryIn(reply wire.Value) expiry {
	switch millis, _ := reply.Int(); {
	case millis == -1:
		return never
	case expiry(time.Duration(millis)*time.Millisecond) <= soon: // or it has expired since it was read
		return soon
	}
	return remote
}

// expectedReply returns the reply to the last write if no write was lost, or "" if that is not known.
func (k *key) expectedReply(w *write) string {
	integer := func(n int64) string { return "integer " + strconv.FormatInt(n, 10) }
	length := func(i int) string { return integer(int64(len(k.before[i].values)) + k.acknowledged) }
	if k.inDoubt {
		return ""
	}
	switch k.kind {
	case list:
		return length(0)
	case pair:
		return "array [" + length(0) + ", " + length(1) + "]"
	case counter:
		return integer(k.before[0].number() + k.acknowledged)
	case set, hash, fields, zset, zsetQueue:
		return integer(1)
	case register:
		if w.result.values != nil {
			return `simple "OK"`
		}
	}
	return ""
}

// readCommand returns the command that reads one of the key's names.
func (k *key) readCommand(name string) []string {
	switch k.kind {
	case list, pair, listQueue:
		return []string{"LRANGE", name, "0", "-1"}
	case set:
		return []string{"SMEMBERS", name}
	case hash, fields:
		return []string{"HVALS", name}
	case zset, zsetQueue:
		return []string{"ZRANGE", name, "0", "-1"}
	case stream, tailedStream, groupStream:
		return []string{"XRANGE", name, "-", "+"}
	case deadline:
		return []string{"PEXPIRETIME", name}
	}
	return []string{"GET", name}
}

// parse returns the values in a reply to readCommand.
func (k *key) parse(reply wire.Value) (values []int64) {
	if at, _ := reply.Int(); k.kind == deadline && at >= 0 {
		return []int64{(at - deadlineBase + deadlineStep/2) / deadlineStep}
	}
	if reply.Kind == wire.Bulk && !reply.Null {
		return []int64{numberIn(reply)}
	}
	for _, v := range reply.Items {
		if k.kind.isStream() {
			v = item(v, 1, 1)
		}
		values = append(values, numberIn(v))
	}
	if k.kind == set || k.kind == hash || k.kind == fields {
		slices.Sort(values)
	}
	return values
}

// asker sends a command whose first argument is a key.
type asker func(command []string) (wire.Value, error)

// read returns the content of each of the key's names.
func (k *key) read(ask asker) (contents []content, err error) {
	for _, name := range k.names() {
		reply, err := ask(k.readCommand(name))
		if err != nil {
			return nil, err
		}
		c := content{values: k.parse(reply)}
		if c.values != nil && k.kind != deadline {
			if reply, err = ask([]string{"PTTL", name}); err != nil {
				return nil, err
			}
			c.expiry = expiryIn(reply)
		}
		if c.values != nil && k.kind == fields {
			if err := c.readFieldExpiries(ask, name); err != nil {
				return nil, err
			}
		}
		contents = append(contents, c)
	}
	return contents, nil
}

// readFieldExpiries looks for a field with the wrong expiry, and leaves out those that expire soon.
func (c *content) readFieldExpiries(ask asker, name string) error {
	command := []string{"HPTTL", name, "FIELDS", strconv.Itoa(len(c.values))}
	for _, v := range c.values {
		command = append(command, strconv.FormatInt(v, 10))
	}
	reply, err := ask(command)
	if err != nil {
		return err
	}
	for i, v := range c.values {
		if expiryIn(item(reply, i)) != expiryOfField(v) {
			c.mistimed = fmt.Sprintf("%s from HPTTL for the field %d", item(reply, i), v)
		}
	}
	c.values = slices.DeleteFunc(c.values, func(v int64) bool { return expiryOfField(v) == soon })
	return nil
}

// item returns an item of nested arrays, or nothing.
func item(v wire.Value, path ...int) wire.Value {
	for _, i := range path {
		if i >= len(v.Items) {
			return wire.Value{}
		}
		v = v.Items[i]
	}
	return v
}

// numberIn returns the number in a string, or -1, which nobody wrote.
func numberIn(v wire.Value) int64 {
	n, err := strconv.ParseInt(v.Text, 10, 64)
	if err != nil {
		return -1
	}
	return n
}
