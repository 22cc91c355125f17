package engine

import (
	"errors"

	"github.com/clusterspec/clusterspec/reference/resp"
)

// Keys describes which arguments of a command are keys.
type Keys struct {
	// First, Last and Step are the values in COMMAND: the first key, the last one (negative: from the end), and their
	// distance. First is 0 if there are no keys at fixed positions.
	First, Last, Step int
	// Access has the flags of the keys. With one element, all keys share it; with several, each has its own key
	// specification, and the last one applies to all remaining keys.
	Access []Access
	// Counted describes further keys that follow their number.
	Counted *CountedKeys
	// CountedStep is the distance of those keys, if there are other arguments between them.
	CountedStep int
	// Keyword describes further keys that follow a keyword.
	Keyword *KeywordKeys
	// Store describes an optional key for the result, after one of several keywords.
	Store *StoreKey
	// Hidden are the flags of keys that clients cannot find by a key specification.
	Hidden []Access
	// Find returns the positions if they depend on other arguments. It takes precedence over First, Last and Step.
	Find func(args [][]byte) ([]int, error)
	// Vary returns the access of a request, if Access has Varies.
	Vary func(args [][]byte) Access
}

// CountedKeys describes keys that follow their number.
type CountedKeys struct {
	At     int // position of the number
	Access Access
}

// KeywordKeys describes keys from a keyword such as KEYS to the end of the request.
type KeywordKeys struct {
	Word   string
	From   int  // where the search for the keyword starts; negative: backwards from the end
	Half   bool // only the first half of the remaining arguments are keys
	Access Access
}

// StoreKey describes a key after one of several keywords.
type StoreKey struct {
	Words  []string
	From   int // where the search for a keyword starts
	Access Access
}

// Access has the flags of a key specification.
type Access uint16

// The flags of key specifications (CMD_KEY_*).
const (
	ReadKey      Access = 1 << iota // RO: the value is read
	ReadWriteKey                    // RW: the value is changed, depending on the old one
	OverwriteKey                    // OW: the value is replaced
	RemoveKey                       // RM: the key is deleted
	ReturnsValue                    // access: the value, or a part of it, is returned, copied or compared
	UpdatesValue
	InsertsValue
	DeletesValue
	NotAKey    // a channel that is routed like a key
	Incomplete // there may be more keys than the specification describes
	Varies     // the access depends on options
)

// accessNames has the names in COMMAND, in the order of the constants.
var accessNames = [...]string{
	"RO", "RW", "OW", "RM", "access", "update", "insert", "delete", "not_key", "incomplete", "variable_flags",
}

// Names returns the flags as COMMAND shows them.
func (a Access) Names() []string {
	var names []string
	for i, name := range accessNames {
		if a&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}

// OneKey describes a command whose first argument is its key.
func OneKey(a Access) Keys { return Keys{First: 1, Last: 1, Step: 1, Access: []Access{a}} }

// AllKeys describes a command with a key in every step-th argument.
func AllKeys(step int, a Access) Keys {
	return Keys{First: 1, Last: -1, Step: step, Access: []Access{a}}
}

// TwoKeys describes a command whose first two arguments are keys with different access.
func TwoKeys(a, b Access) Keys { return Keys{First: 1, Last: 2, Step: 1, Access: []Access{a, b}} }

// StoreAndKeys describes a command whose first argument is the key for the result, followed by the source keys.
func StoreAndKeys(store, from Access) Keys {
	return Keys{First: 1, Last: -1, Step: 1, Access: []Access{store, from}}
}

// KeysAfterCount describes a command with a number of keys at a position, followed by the keys.
func KeysAfterCount(at int, a Access) Keys {
	return Keys{Counted: &CountedKeys{At: at, Access: a},
		Find: func(args [][]byte) ([]int, error) { return findCounted(nil, args, at) }}
}

// StoreAndCountedKeys describes a command whose first argument is the key for the result, followed by the number of
// source keys and these keys.
func StoreAndCountedKeys(store, from Access) Keys {
	return Keys{First: 1, Last: 1, Step: 1, Access: []Access{store}, Counted: &CountedKeys{At: 2, Access: from},
		Find: func(args [][]byte) ([]int, error) { return findCounted([]int{1}, args, 2) }}
}

// findCounted appends the positions of the keys that follow their number.
func findCounted(found []int, args [][]byte, at int) ([]int, error) {
	if at >= len(args) {
		return nil, ErrNoKeys
	}
	n, ok := resp.ParseInt(args[at])
	if !ok || n < 1 || n > int64(len(args)-at-1) {
		return nil, ErrNoKeys
	}
	for i := range int(n) {
		found = append(found, at+1+i)
	}
	return found, nil
}

// ErrNoKeys is the error for a wrong number of keys.
var ErrNoKeys = errors.New("the number of keys is wrong")

// SecondKey describes a subcommand whose first argument is its key.
func SecondKey(a Access) Keys { return Keys{First: 2, Last: 2, Step: 1, Access: []Access{a}} }

// accessOf returns the access to the n-th key of a request.
func (k *Keys) accessOf(args [][]byte, n int) Access {
	if k.Vary != nil {
		return k.Vary(args)
	}
	return k.accessAt(n)
}

// accessAt returns the access to the n-th key according to the table.
func (k *Keys) accessAt(n int) Access {
	switch beyond := n >= len(k.Access); {
	case beyond && k.Counted != nil:
		return k.Counted.Access
	case beyond && k.Store != nil:
		return k.Store.Access
	case beyond && k.Hidden != nil:
		return k.Hidden[len(k.Hidden)-1]
	}
	switch {
	case len(k.Access) == 0 && k.Keyword != nil:
		return k.Keyword.Access
	case len(k.Access) == 0:
		return 0
	}
	return k.Access[min(n, len(k.Access)-1)]
}

// VaryingKey describes a command with one key whose access depends on options; most has the flags of all of them.
func VaryingKey(most Access, vary func(args [][]byte) Access) Keys {
	keys := OneKey(most | Varies)
	keys.Vary = vary
	return keys
}

// isOne reports whether the command has exactly one key.
func (k *Keys) isOne() bool { return k.First > 0 && k.First == k.Last && k.Find == nil }

// any reports whether the command can have keys.
func (k *Keys) any() bool { return k.First > 0 || k.Find != nil }

// keyWalk iterates over the keys of a request, or of all requests in a transaction.
type keyWalk struct {
	args           [][]byte
	at, last, step int   // the next key, if found is nil
	found          []int // positions from Find
	queue          *queue
	nth            int // index of the next queued request
}

// begin starts with the first key of a request. For EXEC, these are the keys of the transaction.
func (w *keyWalk) begin(c *Call) {
	if c.Cmd.Name == "exec" {
		w.queue = c.Session.queue
		return
	}
	w.enter(c.Cmd, c.Args)
}

// enter starts with one request.
func (w *keyWalk) enter(cmd *Command, args [][]byte) {
	k := &cmd.Keys
	w.args, w.at, w.last, w.step = args, k.First, k.Last, k.Step
	if k.Last < 0 {
		w.last += len(args)
	}
	if k.Find != nil {
		w.found, _ = k.Find(args) // the command reports missing keys
		w.last = -1
	}
}

// next returns the next key.
func (w *keyWalk) next() (key []byte, ok bool) {
	for {
		if len(w.found) > 0 {
			key, w.found = w.args[w.found[0]], w.found[1:]
			return key, true
		}
		if w.at > 0 && w.at <= w.last && w.at < len(w.args) {
			key = w.args[w.at]
			w.at += w.step
			return key, true
		}
		if w.queue == nil || w.nth == len(w.queue.requests) {
			return nil, false
		}
		r := &w.queue.requests[w.nth]
		w.nth++
		w.enter(r.cmd, r.args)
	}
}

// KeysBeforeLast describes a command whose arguments are keys, except for the last one.
func KeysBeforeLast(a Access) Keys { return Keys{First: 1, Last: -2, Step: 1, Access: []Access{a}} }
