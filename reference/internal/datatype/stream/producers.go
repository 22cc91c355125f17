package stream

import (
	"encoding/binary"
	"fmt"
	"math/bits"

	"github.com/zeebo/xxh3"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// streamProducerCommands configure idempotent producers: XADD with IDMP adds an entry only once, even if it is sent
// again (Redis 8.6).
var streamProducerCommands = []engine.Command{
	{
		Name: "xcfgset", Arity: -2, Flags: engine.Write | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "stream", Since: "8.6.0", Complexity: "O(1)",
		Summary: "Sets how many idempotent IDs a stream remembers for each producer, and for how long", Run: xcfgset,
	},
	{
		Name: "xidmprecord", Arity: 5, Flags: engine.Write | engine.DenyOOM | engine.Fast,
		Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
		Group: "stream", Since: "8.6.2", Complexity: "O(1)",
		Summary: "Records the idempotent ID of an entry; primaries send it to their replicas", Run: xidmprecord,
	},
}

// Limits for the remembered IDs.
const (
	recallSecondsMax = 86400
	recallEntriesMax = 10000
)

// sentAs has the options IDMP and IDMPAUTO of XADD: producer and idempotent id.
type sentAs struct {
	producer []byte
	name     []byte // nil with IDMPAUTO: derived from the entry
}

// parse parses the options and returns their number of arguments, or 0 if there are none. It replies if they are
// invalid.
func (as *sentAs) parse(c *engine.Call, words [][]byte) (n int, ok bool) {
	auto := engine.Is(words[0], "IDMPAUTO")
	switch {
	case c.Lacks(release.StreamProducers), !auto && !engine.Is(words[0], "IDMP"), len(words) < 3-engine.CountTrue(auto):
		return 0, true
	case as.producer != nil:
		c.Error("ERR syntax error, IDMP/IDMPAUTO specified multiple times")
	case len(words[1]) == 0 && auto:
		c.Error("ERR syntax error, IDMPAUTO requires a non-empty producer ID")
	case len(words[1]) == 0:
		c.Error("ERR syntax error, IDMP requires a non-empty producer ID")
	case auto:
		as.producer = words[1]
		return 2, true
	case len(words[2]) == 0:
		c.Error("ERR syntax error, IDMP requires a non-empty idempotent ID")
	default:
		as.producer, as.name = words[1], words[2]
		return 3, true
	}
	return 0, false
}

// nameOf returns a hash of the fields and values, independent of their order (createIdempotencyHash).
func nameOf(words [][]byte) []byte {
	var sum, xor xxh3.Uint128
	var text []byte
	for i := 0; i+1 < len(words); i += 2 {
		text = append(text[:0], words[i]...)
		text = binary.LittleEndian.AppendUint64(text, uint64(len(words[i])))
		h := xxh3.Hash128(append(text, words[i+1]...))
		sum.Lo, sum.Hi = sum.Lo+h.Lo, sum.Hi+h.Hi
		xor.Lo, xor.Hi = xor.Lo^h.Lo, xor.Hi^h.Hi
	}
	name := binary.LittleEndian.AppendUint64(nil, sum.Lo^bits.RotateLeft64(xor.Hi, 1))
	return binary.LittleEndian.AppendUint64(name, sum.Hi^bits.RotateLeft64(xor.Lo, 1))
}

// remembers applies the configured limits to a stream, unless it has its own.
func remembers(c *engine.Call, s *keyspace.Stream) {
	if s.Recall() == (keyspace.Recall{}) {
		s.SetRecall(defaultRecall(c))
	}
}

func defaultRecall(c *engine.Call) keyspace.Recall {
	return keyspace.Recall{Seconds: c.Config.Int("stream-idmp-duration"), Entries: c.Config.Int("stream-idmp-maxsize")}
}

// wasSent reports whether a producer has sent an entry before, and replies with its ID. Commands from our primary have
// been checked there.
func wasSent(c *engine.Call, s *keyspace.Stream, as *sentAs, words [][]byte, form idForm) bool {
	remembers(c, s)
	if as.name == nil {
		as.name = nameOf(words)
	}
	id, found := s.SentAs(as.producer, as.name, c.Now.Wall)
	if found || c.Session.Primary && form == noID {
		s.SentAgain++
		c.Changed(1)
		writeStreamID(c.Reply, id)
		return true
	}
	return false
}

// propagateSent propagates the idempotent id of an entry. It is a separate command, so that older replicas still accept
// the entry.
func propagateSent(c *engine.Call, key []byte, as sentAs, s *keyspace.Stream, id keyspace.StreamID) {
	if s.Has(id) {
		c.Rewrite([]byte("XIDMPRECORD"), key, as.producer, as.name, id.AppendText(nil))
	}
}

func xcfgset(c *engine.Call) {
	s, ok := engine.WriteObject[keyspace.Stream](c, c.Args[1])
	if !ok {
		return
	}
	if s == nil {
		c.Error(engine.ErrNoSuchKey)
		return
	}
	r := s.Recall()
	if r == (keyspace.Recall{}) {
		r = defaultRecall(c)
	}
	seconds, entries := false, false
	for i := 2; i < len(c.Args); i += 2 {
		more := i+1 < len(c.Args)
		switch {
		case more && engine.Is(c.Args[i], "IDMP-DURATION"):
			ok = recallArg(c, i, "seconds", recallSecondsMax, &seconds, &r.Seconds)
		case more && engine.Is(c.Args[i], "IDMP-MAXSIZE"):
			ok = recallArg(c, i, "entries", recallEntriesMax, &entries, &r.Entries)
		default:
			c.Error(engine.ErrSyntax)
			return
		}
		if !ok {
			return
		}
	}
	if !seconds && !entries {
		c.Error("ERR At least one parameter must be specified")
		return
	}
	if s.SetRecall(r) {
		c.Changed(1)
	}
	c.OK()
}

// recallArg parses an option of XCFGSET, or replies with an error.
func recallArg(c *engine.Call, i int, unit string, most int64, given *bool, n *int64) (ok bool) {
	name := "IDMP-DURATION"
	if unit == "entries" {
		name = "IDMP-MAXSIZE"
	}
	if *given {
		c.Error(fmt.Sprintf("ERR %s specified multiple times", name))
		return false
	}
	*given = true
	if *n, ok = c.IntArg(i + 1); ok && (*n < 1 || *n > most) {
		c.Error(fmt.Sprintf("ERR %s must be between 1 and %d %s", name, most, unit))
		return false
	}
	return ok
}

// writeProducers writes the fields of XINFO STREAM about producers.
func writeProducers(c *engine.Call, s *keyspace.Stream) {
	r := s.Recall()
	if r == (keyspace.Recall{}) {
		r = defaultRecall(c)
	}
	producers, entries := 0, 0
	for _, p := range s.Producers() {
		if n := p.Fresh(s, c.Now.Wall); n > 0 {
			producers, entries = producers+1, entries+n
		}
	}
	c.WriteNumber("idmp-duration", r.Seconds)
	c.WriteNumber("idmp-maxsize", r.Entries)
	c.WriteNumber("pids-tracked", int64(producers))
	c.WriteNumber("iids-tracked", int64(entries))
	c.WriteNumber("iids-added", int64(s.SentOnce))
	c.WriteNumber("iids-duplicates", int64(s.SentAgain))
}

// producerFields is the number of these fields.
const producerFields = 6

func xidmprecord(c *engine.Call) {
	id, ok := streamIDArg(c, 4)
	if !ok {
		return
	}
	key, as := c.Args[1], sentAs{producer: c.Args[2], name: c.Args[3]}
	switch {
	case len(as.producer) == 0:
		c.Error("ERR producer ID must be non-empty")
		return
	case len(as.name) == 0:
		c.Error("ERR idempotent ID must be non-empty")
		return
	}
	s, ok := engine.WriteObject[keyspace.Stream](c, key)
	switch {
	case !ok:
		return
	case s == nil:
		c.Error(engine.ErrNoSuchKey)
		return
	case !s.Has(id):
		c.Error("ERR No such message in stream")
		return
	}
	remembers(c, s)
	if before, found := s.SentAs(as.producer, as.name, c.Now.Wall); found && before != id {
		c.Error("ERR IID already exists for this producer with a different stream ID")
		return
	} else if !found {
		s.Remember(as.producer, as.name, id, c.Now.Wall)
		s.SentOnce++
		c.NameEvent(engine.NoEvent)
		c.Modified(key, s)
		c.Changed(1)
	}
	c.OK()
}
