package engine

import (
	"cmp"
	"math"
	"slices"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// hotkeysCommands are HOTKEYS (Redis 8.6), which finds the keys with the highest costs.
var hotkeysCommands = []Command{
	{
		Name: "hotkeys", Arity: -2, Group: "server", Since: "8.6.0",
		Complexity: "Depends on the subcommand",
		Summary:    "Finds the keys that take the most CPU time or network traffic",
	},
	{
		Name: "hotkeys|get", Arity: 2, Flags: Admin | NoScript, Group: "server", Since: "8.6.0",
		Tips:       []string{"nondeterministic_output", "request_policy:special", "response_policy:special"},
		Complexity: "O(N) in the number of keys used",
		Summary:    "Returns the keys with the highest costs since START, and the costs of all commands",
		Run:        hotkeysGet,
	},
	{
		Name: "hotkeys|help", Arity: 2, Flags: Loading | Stale, Group: "server", Since: "8.6.0",
		Complexity: "O(1)", Summary: "Lists the subcommands", Run: Help,
	},
	{
		Name: "hotkeys|reset", Arity: 2, Flags: Admin | NoScript, Group: "server", Since: "8.6.0",
		Tips:       []string{"request_policy:special"},
		Complexity: "O(1)", Summary: "Deletes the results after STOP", Run: hotkeysReset,
	},
	{
		Name: "hotkeys|start", Arity: -2, Flags: Admin | NoScript, Group: "server", Since: "8.6.0",
		Tips:       []string{"request_policy:special"},
		Complexity: "O(1)",
		Syntax: "METRICS <count> [CPU] [NET] [COUNT <k>] [DURATION <seconds>] [SAMPLE <ratio>] " +
			"[SLOTS <count> <slot> ...]",
		Summary: "Starts to measure the costs of each key: microseconds (CPU), bytes sent and received (NET), or both",
		Run:     hotkeysStart,
	},
	{
		Name: "hotkeys|stop", Arity: 2, Flags: Admin | NoScript, Group: "server", Since: "8.6.0",
		Tips:       []string{"request_policy:special"},
		Complexity: "O(1)", Summary: "Stops measuring and keeps the results", Run: hotkeysStop,
	},
}

// hotkeys has the costs of requests by key.
type hotkeys struct {
	active   bool
	cpu, net bool
	most     int          // number of keys in the reply
	duration clock.Millis // when running: time until it stops, 0 for none; afterwards: how long it ran
	sample   int64        // count one in this many requests
	slots    *slot.Set    // nil: all
	since    clock.Instant
	usage    Usage // of the process at the start

	keys                   map[string]keyCosts
	all, selected, sampled keyCosts
	bytes                  int64 // of all keys
}

// keyCosts are the costs of a key's requests.
type keyCosts struct {
	micros clock.Micros
	bytes  int64
}

func (k *keyCosts) add(other keyCosts) {
	k.micros += other.micros
	k.bytes += other.bytes
}

// hotkeysKept limits the number of keys. Above it, the cheaper half is dropped.
const hotkeysKept = 1 << 16

// currentHotkeys returns the costs, or nil. It ends the counting if its time is over.
func (e *Engine) currentHotkeys() *hotkeys {
	h := e.hotkeys
	if h != nil && h.active && h.duration > 0 && e.Now.Mono-h.since.Mono >= h.duration {
		h.active = false
	}
	return h
}

// note counts a request.
func (h *hotkeys) note(c *Call, cost keyCosts) {
	if !c.currentHotkeys().active {
		return
	}
	var walk keyWalk
	walk.enter(c.Cmd, c.Args)
	var keys [][]byte
	for key, ok := walk.next(); ok; key, ok = walk.next() {
		keys = append(keys, key)
	}
	if len(keys) == 0 {
		return
	}
	h.all.add(cost)
	if h.slots != nil && !h.slots.Has(c.SlotOf(keys[0])) {
		return
	}
	h.selected.add(cost)
	if h.sample > 1 && c.Rand.Int64N(h.sample) != 0 {
		return
	}
	h.sampled.add(cost)
	each := keyCosts{cost.micros / clock.Micros(len(keys)), cost.bytes / int64(len(keys))}
	h.bytes += each.bytes * int64(len(keys))
	for _, key := range keys {
		k := h.keys[string(key)]
		k.add(each)
		h.keys[string(key)] = k
	}
	if len(h.keys) > hotkeysKept {
		for _, key := range h.top(math.MaxInt, keyCosts.weight)[hotkeysKept/2:] {
			delete(h.keys, key)
		}
	}
}

// weight combines time and bytes: a microsecond counts as a hundred bytes.
func (k keyCosts) weight() int64 { return 100*int64(k.micros) + k.bytes }

// top returns the n keys with the highest costs.
func (h *hotkeys) top(n int, cost func(keyCosts) int64) (keys []string) {
	for key, k := range h.keys {
		if cost(k) > 0 || n == math.MaxInt {
			keys = append(keys, key)
		}
	}
	slices.SortFunc(keys, func(a, b string) int {
		return cmp.Or(cmp.Compare(cost(h.keys[b]), cost(h.keys[a])), cmp.Compare(a, b))
	})
	return keys[:min(n, len(keys))]
}

func hotkeysStart(c *Call) {
	if h := c.currentHotkeys(); h != nil && h.active {
		c.Error("ERR hotkey tracking session already in progress")
		return
	}
	h := &hotkeys{active: true, most: 10, sample: 1, since: c.Now, usage: c.usage(), keys: make(map[string]keyCosts)}
	if i, ok := h.parseMetrics(c); ok && h.parse(c, i) {
		c.hotkeys = h
		c.OK()
	}
}

// parseMetrics parses METRICS, and returns the index of the next option.
func (h *hotkeys) parseMetrics(c *Call) (next int, ok bool) {
	if len(c.Args) < 4 || !Is(c.Args[2], "METRICS") {
		c.Error("ERR METRICS parameter is required")
		return 0, false
	}
	n, ok := c.RangeArg(3, 1, 2, "ERR METRICS count must be > 0 and <= 2")
	if !ok {
		return 0, false
	}
	for next = 4; next < len(c.Args) && next < 4+int(n); next++ {
		word, counted := "CPU", &h.cpu
		if Is(c.Args[next], "NET") {
			word, counted = "NET", &h.net
		}
		if !Is(c.Args[next], word) {
			continue
		}
		if *counted {
			c.Error("ERR METRICS " + word + " defined more than once!")
			return 0, false
		}
		*counted = true
	}
	switch {
	case next < 4+int(n):
		c.Error("ERR METRICS count does not match number of metric types provided")
		return 0, false
	case !h.cpu && !h.net:
		c.Error("ERR METRICS no valid metrics passed. Supported: CPU|NET")
		return 0, false
	}
	return next, true
}

// parse parses the other options, or replies with an error.
func (h *hotkeys) parse(c *Call, i int) (ok bool) {
	for i < len(c.Args) {
		var n int64
		more := i+1 < len(c.Args)
		switch {
		case more && Is(c.Args[i], "COUNT"):
			n, ok = c.RangeArg(i+1, 1, 64, "ERR COUNT must be between 1 and 64")
			h.most = int(n)
		case more && Is(c.Args[i], "DURATION"):
			n, ok = c.RangeArg(i+1, 1, 1_000_000, "ERR DURATION must be between 1 and 1000000")
			h.duration = clock.Millis(1000 * n)
		case more && Is(c.Args[i], "SAMPLE"):
			h.sample, ok = c.RangeArg(i+1, 1, math.MaxInt32, "ERR SAMPLE ratio must be positive")
		case more && Is(c.Args[i], "SLOTS"):
			n, ok = h.parseSlots(c, i)
			i += int(n)
		default:
			c.Error(ErrSyntax)
			return false
		}
		if !ok {
			return false
		}
		i += 2
	}
	return true
}

func (h *hotkeys) parseSlots(c *Call, i int) (n int64, ok bool) {
	switch {
	case c.Cluster == nil:
		c.Error("ERR SLOTS parameter cannot be used in non-cluster mode")
		return 0, false
	case h.slots != nil:
		c.Error("ERR SLOTS parameter already specified")
		return 0, false
	}
	if n, ok = c.RangeArg(i+1, 1, slot.Count, "ERR SLOTS count must be between 1 and 16384"); !ok {
		return 0, false
	}
	if int64(len(c.Args)-i-2) < n {
		c.Error("ERR not enough slot numbers provided")
		return 0, false
	}
	h.slots = new(slot.Set)
	for _, word := range c.Args[i+2 : i+2+int(n)] {
		s, ok := slot.Parse(word)
		switch {
		case !ok:
			c.Error(errInvalidSlot)
			return 0, false
		case !c.Cluster.Owns(s):
			c.Error("ERR slot " + string(word) + " not handled by this node")
			return 0, false
		case h.slots.Has(s):
			c.Error("ERR duplicate slot number")
			return 0, false
		}
		h.slots.Add(s)
	}
	return n, true
}

func hotkeysStop(c *Call) {
	h := c.currentHotkeys()
	if h == nil || !h.active {
		c.Reply.Null()
		return
	}
	h.active, h.duration = false, c.Now.Mono-h.since.Mono
	c.OK()
}

func hotkeysReset(c *Call) {
	if h := c.currentHotkeys(); h != nil && h.active {
		c.Error("ERR hotkey tracking session in progress, stop tracking first")
		return
	}
	c.hotkeys = nil
	c.OK()
}

func hotkeysGet(c *Call) {
	h := c.currentHotkeys()
	if h == nil {
		c.Reply.Null()
		return
	}
	took := h.duration
	if h.active {
		took = c.Now.Mono - h.since.Mono
	}
	usage := c.usage()
	bySlot, sampled := h.slots != nil, h.slots != nil && h.sample > 1
	c.Reply.Array(1)
	c.Reply.Map(7 + 2*CountTrue(sampled, bySlot) + 3*CountTrue(h.cpu) + 2*CountTrue(h.net))
	c.WriteNumber("tracking-active", int64(CountTrue(h.active)))
	c.WriteNumber("sample-ratio", h.sample)
	c.writeSelectedSlots(h.slots)
	for _, field := range []struct {
		name  string
		n     int64
		shown bool
	}{
		{"sampled-commands-selected-slots-us", int64(h.sampled.micros), sampled},
		{"all-commands-selected-slots-us", int64(h.selected.micros), bySlot},
		{"all-commands-all-slots-us", int64(h.all.micros), true},
		{"net-bytes-sampled-commands-selected-slots", h.sampled.bytes, sampled},
		{"net-bytes-all-commands-selected-slots", h.selected.bytes, bySlot},
		{"net-bytes-all-commands-all-slots", h.all.bytes, true},
		{"collection-start-time-unix-ms", int64(h.since.Wall), true},
		{"collection-duration-ms", int64(took), true},
		{"total-cpu-time-user-ms", int64(usage.User-h.usage.User) / 1000, h.cpu},
		{"total-cpu-time-sys-ms", int64(usage.System-h.usage.System) / 1000, h.cpu},
		{"total-net-bytes", h.bytes, h.net},
	} {
		if field.shown {
			c.WriteNumber(field.name, field.n)
		}
	}
	if h.cpu {
		c.writeHottest("by-cpu-time-us", func(k keyCosts) int64 { return int64(k.micros) })
	}
	if h.net {
		c.writeHottest("by-net-bytes", func(k keyCosts) int64 { return k.bytes })
	}
}

// writeSelectedSlots replies with the selected slots: ranges as pairs, single slots alone.
func (c *Call) writeSelectedSlots(slots *slot.Set) {
	if slots == nil {
		slots = new(slot.Set)
		for s := range slot.Slot(slot.Count) {
			if c.Cluster == nil || c.Cluster.Owns(s) {
				slots.Add(s)
			}
		}
	}
	ranges := slices.Collect(slots.Ranges())
	c.Reply.BulkString("selected-slots")
	c.Reply.Array(len(ranges))
	for _, r := range ranges {
		c.Reply.Array(1 + CountTrue(r.From != r.To))
		c.Reply.Int(int64(r.From))
		if r.From != r.To {
			c.Reply.Int(int64(r.To))
		}
	}
}

// writeHottest replies with the keys with the highest costs, and these costs.
func (c *Call) writeHottest(name string, cost func(keyCosts) int64) {
	keys := c.hotkeys.top(c.hotkeys.most, cost)
	c.Reply.BulkString(name)
	c.Reply.Array(2 * len(keys))
	for _, key := range keys {
		c.Reply.BulkString(key)
		c.Reply.Int(cost(c.hotkeys.keys[key]))
	}
}
