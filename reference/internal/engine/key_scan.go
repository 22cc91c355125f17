package engine

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/glob"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// databaseCommands are the commands for the whole keyspace.
var databaseCommands = []Command{
	{
		Name: "scan", Arity: -2, Flags: ReadOnly, Group: "generic",
		Since: "2.8.0", Complexity: "O(1) for each call, O(N) for a whole iteration",
		Tips:    []string{"nondeterministic_output", "request_policy:special"},
		Summary: "Iterates over the keys of the selected database with a cursor", Run: scan,
	},
	{
		Name: "keys", Arity: 2, Flags: ReadOnly | Dangerous, Group: "generic",
		Since: "1.0.0", Complexity: "O(N) in the number of keys",
		Tips:    []string{"request_policy:all_shards", "nondeterministic_output_order"},
		Summary: "Lists all keys that match a pattern", Run: keys,
	},
	{
		Name: "randomkey", Arity: 1, Flags: ReadOnly, Group: "generic", Since: "1.0.0", Complexity: "O(1)",
		Tips:    []string{"request_policy:all_shards", "nondeterministic_output"},
		Summary: "Returns a random key", Run: randomKey,
	},
	{
		Name: "dbsize", Arity: 1, Flags: ReadOnly | Fast | Keyspace, Group: "server",
		Since: "1.0.0", Complexity: "O(1)",
		Tips:    []string{"request_policy:all_shards", "response_policy:agg_sum"},
		Summary: "Counts the keys in the selected database", Run: dbsize,
	},
	{
		Name: "flushall", Arity: -1, Flags: Write | Keyspace | Dangerous, Group: "server",
		Since: "1.0.0", Complexity: "O(N) in the number of keys",
		Tips:    []string{"request_policy:all_shards", "response_policy:all_succeeded"},
		Summary: "Deletes all keys in all databases", Run: flush,
	},
	{
		Name: "flushdb", Arity: -1, Flags: Write | Keyspace | Dangerous, Group: "server",
		Since: "1.0.0", Complexity: "O(N) in the number of keys",
		Tips:    []string{"request_policy:all_shards", "response_policy:all_succeeded"},
		Summary: "Deletes all keys in the selected database", Run: flush,
	},
	{
		Name: "swapdb", Arity: 3, Flags: Write | Fast | Keyspace | Dangerous, Group: "server",
		Since: "4.0.0", Complexity: "O(1)",
		Summary: "Swaps the keys of two databases", Run: swapdb,
	},
}

// scanCount is the default COUNT of SCAN and its variants.
const scanCount = 10

// ScanOptions are the options of SCAN and its variants.
type ScanOptions struct {
	count   int64
	pattern []byte // nil: any
	typ     []byte // nil: any; only for SCAN
	slots   bool   // SLOT is allowed
	slot    slot.Slot
	inSlot  bool // SLOT was given

	Names bool // HSCAN ... NOVALUES
}

// parse parses the options from the i-th argument on, or replies with an error.
func (o *ScanOptions) parse(c *Call, i int, ofKeys bool) bool {
	o.count = scanCount
	for ; i < len(c.Args); i += 2 {
		word, more := c.Args[i], i+1 < len(c.Args)
		switch {
		case Is(word, "COUNT") && more:
			n, ok := c.IntArg(i + 1)
			if !ok {
				return false
			}
			if n < 1 {
				c.Error(ErrSyntax)
				return false
			}
			o.count = n
		case Is(word, "MATCH") && more:
			o.pattern = c.Args[i+1]
		case ofKeys && Is(word, "TYPE") && more && c.Differs(release.ScanChecksType) && !slices.ContainsFunc(
			[]string{"string", "list", "set", "zset", "hash", "stream"},
			func(typ string) bool { return Is(c.Args[i+1], typ) }):
			c.Error(fmt.Sprintf("ERR unknown type name '%s'", CString(c.Args[i+1], math.MaxInt)))
			return false
		case ofKeys && Is(word, "TYPE") && more:
			o.typ = c.Args[i+1]
		case Is(word, "NOVALUES") && !ofKeys && !c.Lacks(release.HScanNoValues):
			if c.Cmd.Name != "hscan" {
				c.Error("ERR NOVALUES option can only be used in HSCAN")
				return false
			}
			o.Names = true
			i-- // it has no value
		case o.inSlot && Is(word, "SLOT") && more:
			c.Error("ERR SLOT option can only be specified once")
			return false
		case o.slots && Is(word, "SLOT") && more:
			if o.slot, o.inSlot = slot.Parse(c.Args[i+1]); !o.inSlot {
				c.Error(errInvalidSlot)
				return false
			}
		default:
			c.Error(ErrSyntax)
			return false
		}
	}
	if string(o.pattern) == "*" {
		o.pattern = nil
	}
	return true
}

// Matches reports whether a name matches the pattern.
func (o *ScanOptions) Matches(name []byte) bool {
	return o.pattern == nil || glob.Match(o.pattern, name, false)
}

// admits reports whether a key matches the pattern and the type.
func (o *ScanOptions) admits(key []byte, v keyspace.Value) bool {
	return o.Matches(key) && (o.typ == nil || Is(o.typ, v.Kind.String()))
}

// Visits returns the number of keys or elements to look at per call.
func (o *ScanOptions) Visits() int { return int(min(o.count, scanLimit)) }

// scanLimit bounds COUNT.
const scanLimit = 1 << 30

func scan(c *Call) {
	cursor, ok := c.cursorArg(1)
	if !ok {
		c.Error(errInvalidCursor)
		return
	}
	var o ScanOptions
	if !o.parse(c, 2, true) {
		return
	}
	if c.Defects.Has(defect.ScanTypeIgnored) {
		o.typ = nil
	}
	next, found := c.scanKeys(&o, cursor, slot.Count-1)
	if c.Defects.Has(defect.ScanEndsAtEmptied) && cursor != 0 && cursor < keyspace.CursorOf(slot.Count) &&
		c.DB.LenSlot(keyspace.SlotOfCursor(cursor)) == 0 {
		next, found = 0, nil
	}
	if c.Defects.Has(defect.ScanCountsKeys) {
		next, found = c.scanByNumber(&o, cursor)
	}
	if c.Defects.Has(defect.ScanEndsEarly) || len(found) == 0 && c.Defects.Has(defect.ScanEndsAtNoMatch) {
		next = 0
	}
	replyScan(c, next, found)
}

// scanKeys executes one call of SCAN, up to a slot.
func (c *Call) scanKeys(o *ScanOptions, cursor uint64, end slot.Slot) (next uint64, found [][]byte) {
	var expired [][]byte
	next = c.DB.ScanTo(end, cursor, o.Visits(), func(key []byte, v keyspace.Value) {
		switch {
		case c.isExpired(v.ExpireAt) && !c.Defects.Has(defect.ScanShowsExpired):
			expired = append(expired, append([]byte(nil), key...))
		case o.admits(key, v):
			found = append(found, append([]byte(nil), key...))
		}
	})
	for _, key := range expired {
		c.LookupWrite(key) // deletes an expired key on a primary
	}
	return next, found
}

// replyScan replies with the next cursor and the results.
func replyScan(c *Call, next uint64, found [][]byte) {
	c.Reply.Array(2)
	c.Reply.BulkString(strconv.FormatUint(next, 10))
	c.Reply.Array(len(found))
	for _, name := range found {
		c.Reply.Bulk(name)
	}
}

// ScanObject is SSCAN, HSCAN or ZSCAN: step executes one call and passes the results to emit.
func ScanObject[T any, P object[T]](
	c *Call, step func(o P, cursor uint64, options *ScanOptions, emit func(...[]byte)) (next uint64),
) {
	cursor, ok := c.cursorArg(2)
	if !ok {
		c.Error(errInvalidCursor)
		return
	}
	o, ok := ReadObject[T, P](c, c.Args[1])
	switch {
	case !ok:
		return
	case o == nil: // whatever the options are
		replyScan(c, 0, nil)
		return
	}
	var options ScanOptions
	if !options.parse(c, 3, false) {
		return
	}
	var found [][]byte
	next := step(o, cursor, &options, func(words ...[]byte) { found = append(found, words...) })
	replyScan(c, next, found)
}

// cursorArg parses the cursor of a SCAN command.
func (c *Call) cursorArg(i int) (uint64, bool) {
	text := CString(c.Args[i], math.MaxInt)
	if c.Differs(release.StrictCursors) {
		if n, ok := resp.ParseInt(text); len(text) == 0 || ok && n < 0 {
			return 0, false
		}
		text = bytes.TrimLeft(text, " \t\n\v\f\r") // strtoul
	}
	return parseCursor(text)
}

// parseCursor parses a cursor like strtoul: an empty text is 0, and a sign is allowed.
func parseCursor(text []byte) (uint64, bool) {
	digits, negative := text, false
	if len(text) > 0 && (text[0] == '+' || text[0] == '-') {
		digits, negative = text[1:], text[0] == '-'
	}
	if len(digits) == 0 {
		return 0, len(text) == 0
	}
	n, err := strconv.ParseUint(string(digits), 10, 64)
	if err != nil || digits[0] == '+' {
		return 0, false
	}
	if negative {
		n = -n
	}
	return n, true
}

func keys(c *Call) {
	pattern := c.Args[1]
	all := string(pattern) == "*"
	var found [][]byte
	c.DB.Each(func(at slot.Slot, key []byte, v keyspace.Value) bool {
		shown := !c.isExpired(v.ExpireAt) || c.Defects.Has(defect.ScanShowsExpired)
		if c.Defects.Has(defect.KeysInPatternSlot) && bytes.ContainsRune(pattern, '{') && at != c.SlotOf(pattern) {
			return true
		}
		if shown && !c.DB.Hidden(at) && (all || glob.Match(pattern, key, false)) {
			found = append(found, append([]byte(nil), key...))
		}
		return true
	})
	c.Reply.Array(len(found))
	for _, key := range found {
		c.Reply.Bulk(key)
	}
}

// randomKeyTries limits the search for a key that has not expired while the others cannot be deleted: on a replica, or
// while writes are paused.
const randomKeyTries = 100

func randomKey(c *Call) {
	for tries := 1; ; tries++ {
		key, ok := c.DB.RandomKey(c.Rand)
		if !ok {
			c.Reply.Null()
			return
		}
		c.Scratch = append(c.Scratch[:0], key...)
		if c.Defects.Has(defect.RandomKeyShowsExpired) {
			c.Reply.Bulk(c.Scratch)
			return
		}
		if c.outsideTransaction(c.Scratch) {
			c.CrashWith(defect.RandomKeyInExecCrashes)
		}
		_, found := c.LookupWrite(c.Scratch)
		if !found && tries >= randomKeyTries {
			_, found = c.DB.Get(c.SlotOf(c.Scratch), c.Scratch)
		}
		if found {
			c.Reply.Bulk(c.Scratch)
			return
		}
	}
}

func dbsize(c *Call) { c.Reply.Int(int64(c.DB.LenShown() + c.countedTwice)) }

func flush(c *Call) {
	if len(c.Args) > 2 || len(c.Args) == 2 && !Is(c.Args[1], "SYNC") && !Is(c.Args[1], "ASYNC") {
		c.Error(ErrSyntax)
		return
	}
	all := c.Cmd.Name == "flushall"
	deleted := c.DB.Len()
	if all {
		deleted = c.Keys()
	}
	c.stats.changes += deleted
	if len(c.Args) == 2 && Is(c.Args[1], "ASYNC") {
		c.stats.freedBeside += deleted
	}
	if all {
		c.Flush()
		if c.Defects.Has(defect.FlushForgetsFunctions) {
			c.DropLibraries()
		}
		c.emptied()
	} else {
		c.flushSelected()
	}
	c.Rewrite(c.Args...) // even if there was nothing to delete, as in Redis
	c.OK()
}

// Flush deletes all keys, without propagation.
func (e *Engine) Flush() {
	e.role.lost = nil // keys that come to these slots from now on may be imports
	for range e.each {
		e.flushSelected()
	}
}

// flushSelected deletes the keys of the selected database.
func (e *Engine) flushSelected() {
	e.finishDropping()
	if !e.Defects.Has(defect.AtomicOutlivesFlush) {
		e.failMoves("Data was flushed")
	}
	e.touchAll()
	e.DB.Flush()
}

func swapdb(c *Call) {
	if c.Cluster != nil {
		c.Error(errOnlyDatabase("SWAPDB"))
		return
	}
	first, ok := c.int32ArgOr(1, "ERR invalid first DB index")
	if !ok {
		return
	}
	second, ok := c.int32ArgOr(2, "ERR invalid second DB index")
	switch {
	case !ok:
	case !c.hasDatabase(first) || !c.hasDatabase(second):
		c.Error(errNoDatabase)
	default:
		c.swap(int(first), int(second))
		c.Changed(1)
		c.OK()
	}
}

// swap exchanges the keys of two databases. The selected databases of clients stay the same.
func (e *Engine) swap(first, second int) {
	if first == second {
		return
	}
	e.database(first)
	e.database(second) // create it first, because that may move the other one
	a, b := e.database(first), e.database(second)
	e.in(first, func() { e.touchReplaced(b.keys) })
	e.in(second, func() { e.touchReplaced(a.keys) })
	a.keys, b.keys = b.keys, a.keys
	e.DB = e.database(e.selected).keys
	e.allKeysChanged()
}
