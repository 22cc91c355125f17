package stream

import (
	"fmt"
	"math"

	"github.com/clusterspec/clusterspec/reference/internal/engine"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// streamNackCommands release entries that a consumer does not process (Redis 8.8). They stay pending for a nameless
// consumer, and can be claimed whatever their idle time.
var streamNackCommands = []engine.Command{{
	Name: "xnack", Arity: -7, Flags: engine.Write | engine.Fast,
	Keys:  engine.OneKey(engine.ReadWriteKey | engine.UpdatesValue),
	Group: "stream", Since: "8.8.0",
	Complexity: "O(1) for each ID",
	Summary:    "Releases pending entries, so that other consumers of the group can claim them",
	Run:        xnack,
}}

// deliveriesAfter has the new delivery count by the mode of XNACK.
var deliveriesAfter = map[string]func(before int64) int64{
	"SILENT": func(before int64) int64 { return max(before-1, 0) }, // the delivery does not count
	"FAIL":   func(before int64) int64 { return before },
	"FATAL":  func(int64) int64 { return math.MaxInt64 }, // no consumer will succeed
}

func xnack(c *engine.Call) {
	m, ok := groupForWrite(c)
	if !ok {
		return
	}
	if m.group == nil {
		c.Error(errNoKeyOrGroup(c.Args[1], c.Args[2]))
		return
	}
	var deliveries func(int64) int64
	for word, f := range deliveriesAfter {
		if engine.Is(c.Args[3], word) {
			deliveries = f
		}
	}
	if deliveries == nil {
		c.Error("ERR mode must be SILENT, FAIL, or FATAL")
		return
	}
	ids, force, deliveries, ok := nackArgs(c, deliveries)
	if !ok {
		return
	}
	// Propagate each entry with commands that older replicas know, unless the node emulates a release with XNACK.
	compatible := !c.Differs(release.XNack)
	c.Rewritten = compatible
	nobody := m.group.Consumer(nil)
	if nobody == nil {
		nobody = m.group.AddConsumer(nil, c.Now.Wall)
		nobody.Nobody = true
	}
	given := 0
	for _, id := range ids {
		before := int64(0)
		if p := m.pending(id); p != nil {
			before = p.Deliveries
		} else if !force || !m.stream.Has(id) {
			continue
		}
		p := m.group.Assign(id, nobody)
		p.DeliveredAt, p.Deliveries = 0, deliveries(before)
		if compatible {
			m.propagatePending(c, p, nil)
		}
		given++
	}
	if nobody.LenPending() == 0 {
		m.group.RemoveConsumer(nobody)
	}
	c.KeyChanged(c.Args[1]) // for clients that wait to claim entries
	c.Changed(given)
	c.Reply.Int(int64(given))
}

// nackArgs parses the arguments after the mode, or replies with an error.
func nackArgs(
	c *engine.Call, mode func(int64) int64,
) (ids []keyspace.StreamID, force bool, deliveries func(int64) int64, ok bool) {
	deliveries = mode
	var words [][]byte
	for i := 4; i < len(c.Args); i++ {
		more := i+1 < len(c.Args)
		switch {
		case engine.Is(c.Args[i], "IDS") && more:
			n, ok := c.RangeArg(i+1, 1, math.MaxInt32, "ERR numids must be a positive integer")
			if !ok {
				return nil, false, nil, false
			}
			if n > int64(len(c.Args)-i-2) {
				c.Error("ERR number of IDs doesn't match numids")
				return nil, false, nil, false
			}
			words = c.Args[i+2 : i+2+int(n)]
			i += 1 + int(n)
		case engine.Is(c.Args[i], "FORCE"):
			force = true
		case engine.Is(c.Args[i], "RETRYCOUNT") && more:
			i++
			n, ok := c.IntArg(i)
			if ok && n < 0 {
				c.Error("ERR Invalid RETRYCOUNT value, must be >= 0")
			}
			if !ok || n < 0 {
				return nil, false, nil, false
			}
			deliveries = func(int64) int64 { return n }
		default:
			c.Error(fmt.Sprintf("ERR Unrecognized XNACK option '%s'", engine.CString(c.Args[i], len(c.Args[i]))))
			return nil, false, nil, false
		}
	}
	if words == nil {
		c.Error("ERR syntax error, expected IDS keyword")
		return nil, false, nil, false
	}
	for _, word := range words {
		id, ok := parseStreamID(word, 0)
		if !ok {
			c.Error(errStreamID)
			return nil, false, nil, false
		}
		ids = append(ids, id)
	}
	return ids, force, deliveries, true
}
