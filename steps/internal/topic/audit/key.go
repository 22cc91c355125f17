package audit

import "time"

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
	deadline             // PEXPIREAT and PERSIST: a register whose value is its expiry
	fields               // HSET and HSETEX
	stream               // XADD
	// A blocked client waits for the elements of the rest.
	tailedStream // XADD and XREAD
	groupStream  // XADD, XREADGROUP and XACK
	listQueue    // RPUSH and BLPOP
	zsetQueue    // ZADD and BZPOPMIN
)

// plainKinds has the kinds of the keys that every load has, in turn.
var plainKinds = []kind{list, counter, pair, register, hash, register, zset, set}

func (k kind) isRegister() bool { return k == register || k == deadline }
func (k kind) isStream() bool   { return k == stream || k == tailedStream || k == groupStream }
func (k kind) isPopped() bool   { return k == listQueue || k == zsetQueue }
func (k kind) isAwaited() bool  { return k >= tailedStream }

// expiry is the time to live that a register or a field is given.
type expiry time.Duration

const (
	never  expiry = 0
	soon          = expiry(200 * time.Millisecond)
	remote        = expiry(24 * time.Hour)
)

var expiries = []expiry{never, soon, remote}

// content is what a key holds: its elements, the value of a counter or register, or nothing.
type content struct {
	values   []int64
	expiry   expiry
	mistimed string // describes a field that lacks the expiry that it was given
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
	result  content // of a register, and the expiry of a field
	outcome outcome
	sent    time.Time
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
func (k *key) isRetired() bool { return k.kind.isRegister() && k.inDoubt }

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
