package engine

import (
	"bytes"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/glob"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/rdb"
	"github.com/clusterspec/clusterspec/reference/replication"
)

// debugCommands is DEBUG, with the subcommands that tests of servers, clients and applications use. It needs
// enable-debug-command.
var debugCommands = []Command{
	{
		Name: "debug", Arity: -2, Flags: Admin | NoScript | Loading | Stale | Protected,
		Group: "server", Since: "1.0.0",
		Complexity: "Depends on the subcommand",
		Summary:    "Runs a function for tests: " + strings.Join(debugNames(), ", "), Run: debug,
	},
}

// debugForm is a subcommand of DEBUG. As in Redis, COMMAND does not list them.
type debugForm struct {
	name, syntax, summary string
	least, most           int // number of arguments after its name; most -1: no limit
	run                   func(*Call)
}

var debugForms = []debugForm{
	{"AOF-FLUSH-SLEEP", "<microseconds>", "Stops the node for this time before each write to the append-only file.", 1,
		1, debugAppendSleep},
	{"CHANGE-REPL-ID", "", "Changes the replication id, so that replicas need a full synchronization.", 0, 0,
		debugChangeReplID},
	{"CLOSE-CLUSTER-LINK-ON-PACKET-DROP", "<0|1>",
		"Closes the link on which a message arrives that DROP-CLUSTER-PACKET-FILTER ignores.", 1, 1,
		debugBus(func(i *cluster.Interference) *bool { return &i.HangUpOnDrop })},
	{"CLUSTERLINK", "KILL <to|from|all> <node-id>", "Closes one or both cluster bus links with a node.", 3, 3,
		debugClusterLink},
	{"CONFIG-REWRITE-FORCE-ALL", "", "Works like CONFIG REWRITE, but also writes options with default values.", 0, 0,
		debugRewriteAll},
	{"DIGEST", "", "Returns a digest of all keys and values; it is the same on all servers with the same data.", 0, 0,
		debugDigest},
	{"DIGEST-VALUE", "<key> [<key> ...]", "Returns a digest of the value of each key.", 0, -1, debugDigestValue},
	{"DISABLE-CLUSTER-RANDOM-PING", "<0|1>", "Turns off pings to random nodes.", 1, 1,
		debugBus(func(i *cluster.Interference) *bool { return &i.NoRandomPings })},
	{"DISABLE-CLUSTER-RECONNECTION", "<0|1>", "Turns off reconnection of closed cluster bus links.", 1, 1,
		debugBus(func(i *cluster.Interference) *bool { return &i.NoReconnection })},
	{"DROP-CLUSTER-PACKET-FILTER", "<type>", "Ignores cluster bus messages of a type; -2 ignores all, -1 none.", 1, 1,
		debugDropFrames},
	{"ERROR", "<message>", "Returns an error with this message.", 1, 1, debugError},
	{"INTERNAL_SECRET", "", "Returns a checksum of the secret that nodes of Redis 8 share, or 0 if there is none.", 0,
		0, debugSecret},
	{"LOADAOF", "", "Completes the append-only file and reloads all keys from it.", 0, 0, debugLoadAOF},
	{"LOG", "<message>", "Writes a line to the log.", 1, 1, debugLog},
	{"OBJECT", "<key>", "Returns the encoding that Redis would choose for a value, and its serialized length.", 1, 1,
		debugObject},
	{"PAUSE-CRON", "<0|1>", "Stops or resumes the periodic work of the node.", 1, 1,
		debugSwitch(func(d *debugging) *bool { return &d.cronPaused })},
	{"POPULATE", "<count> [<prefix>] [<size>]",
		"Creates the missing strings <prefix>:0, <prefix>:1 and so on, without replication.", 1, 3, debugPopulate},
	{"PROTOCOL", "<type>", "Returns an example of a protocol type: " + strings.Join(protocolTypes, ", ") + ".", 1, 1,
		debugProtocol},
	{"QUICKLIST-PACKED-THRESHOLD", "<size>", "Has no effect: lists have only one encoding here.", 1, 1,
		func(c *Call) { c.OK() }},
	{"RELOAD", "[MERGE] [NOFLUSH] [NOSAVE]", "Saves a snapshot to disk and reloads all keys.", 0, -1, debugReload},
	{"REPLICATE", "<command> [<arg> ...]",
		"Propagates a command to replicas and the append-only file without running it.", 1, -1, debugReplicate},
	{"REPLYBUFFER", "<PEAK-RESET-TIME|RESIZING> <value>", "Has no effect: reply buffers have no fixed size here.", 2, 2,
		func(c *Call) { c.OK() }},
	{"SEGFAULT", "", "Crashes the node.", 0, 0, debugCrash},
	{"SET-ACTIVE-EXPIRE", "<0|1>", "Stops or resumes the deletion of expired keys in the background.", 1, 1,
		debugActiveExpire},
	{"SET-DISABLE-DENY-SCRIPTS", "<0|1>", "Allows scripts to run commands with the flag noscript.", 1, 1,
		debugSwitch(func(d *debugging) *bool { return &d.allowsDenyScripts })},
	{"SET-SKIP-CHECKSUM-VALIDATION", "<0|1>", "Makes RESTORE accept payloads with a wrong checksum.", 1, 1,
		debugSwitch(func(d *debugging) *bool { return &d.skipsSums })},
	{"SLEEP", "<seconds>", "Stops the node and its cluster bus for this time.", 1, 1, debugSleep},
	{"STRINGMATCH-LEN", "<length> <pattern>", "Matches a string of this length against a pattern.", 2, 2, debugMatch},
}

func debugNames() []string {
	var names []string
	for _, form := range debugForms {
		names = append(names, form.name)
	}
	return names
}

func debug(c *Call) {
	if len(c.Args) == 2 && Is(c.Args[1], "HELP") {
		debugHelp(c)
		return
	}
	more := len(c.Args) - 2
	i := slices.IndexFunc(debugForms, func(f debugForm) bool {
		return Is(c.Args[1], f.name) && more >= f.least && (more <= f.most || f.most < 0)
	})
	if i < 0 {
		c.BadSubcommand()
		return
	}
	debugForms[i].run(c)
}

func debugHelp(c *Call) {
	c.Reply.Array(2*len(debugForms) + 3)
	c.Reply.Simple("DEBUG <subcommand> [<arg> [value] [opt] ...]. Subcommands are:")
	for _, form := range debugForms {
		c.Reply.Simple(strings.TrimSpace(form.name + " " + form.syntax))
		c.Reply.Simple("    " + form.summary)
	}
	c.Reply.Simple("HELP")
	c.Reply.Simple(c.helpOfHelp())
}

func debugChangeReplID(c *Call) {
	c.Host.Notice("Changing replication IDs after receiving change-repl-id")
	c.Source.Rename(replication.NewID(c.Rand))
	c.OK()
}

func debugRewriteAll(c *Call) {
	c.Config.WritesAll = true
	configRewrite(c)
	c.Config.WritesAll = false
}

func debugMatch(c *Call) {
	length, ok := c.RangeArg(2, 0, 1<<30, "ERR value is out of range, must be positive")
	if ok {
		c.Reply.Int(int64(flag(glob.Match(c.Args[3], bytes.Repeat([]byte("a"), int(length)), false))))
	}
}

func debugError(c *Call) {
	c.Reply.Buf = fmt.Appendf(c.Reply.Buf, "-%s\r\n", bytes.Map(func(r rune) rune {
		if r == '\r' || r == '\n' {
			return ' '
		}
		return r
	}, c.Args[2]))
}

func debugLog(c *Call) {
	c.Host.Warn("DEBUG LOG: " + string(c.Args[2]))
	c.OK()
}

// debugObject uses the position of the value's record as its address.
func debugObject(c *Call) {
	v, found := c.DB.Get(c.SlotOfKey(c.Args[2]), c.Args[2]) // including expired keys that were not deleted yet
	if !found {
		c.Error(ErrNoSuchKey)
		return
	}
	trace, _ := c.DB.Trace(c.SlotOfKey(c.Args[2]), c.Args[2])
	c.Reply.Simple(fmt.Sprintf("Value at:0x%x refcount:%d encoding:%s serializedlength:%d lru:%d lru_seconds_idle:%d",
		trace.Place, c.refcount(v), c.encoding(v),
		rdb.ValueLen(v, c.Config.Bool("rdbcompression")), int64(c.Now.Wall/1000-clock.Millis(trace.Idle))&lruMask,
		trace.Idle))
}

// lruMask selects the bits of the LRU clock.
const lruMask = 1<<24 - 1

func debugPopulate(c *Call) {
	count, ok := c.CountArg(2)
	if !ok {
		return
	}
	prefix, size := []byte("key"), int64(0)
	if len(c.Args) > 3 {
		prefix = c.Args[3]
	}
	if len(c.Args) > 4 {
		if size, ok = c.RangeArg(4, 0, int64(c.Config.Int("proto-max-bulk-len")),
			"ERR value is out of range, must be positive"); !ok {
			return
		}
	}
	for i := range count {
		key := fmt.Appendf(nil, "%s:%d", prefix, i)
		if _, there := c.LookupWrite(key); there {
			continue
		}
		value := fmt.Appendf(nil, "value:%d", i)
		if size > 0 {
			value = append(value, make([]byte, size)...)[:size]
		}
		c.NameEvent(NoEvent)
		c.Store(key, keyspace.Value{Kind: keyspace.String, Str: value})
	}
	c.OK()
}

func debugActiveExpire(c *Call) {
	c.noExpireCycle = string(c.Args[2]) == "0"
	c.OK()
}

// debugSleep stops the whole node, including its cluster bus. Requests received together with this one wait, and the
// time counts as the duration of the command.
func debugSleep(c *Call) {
	f := new(big.Float)
	if !ParseFloat(f, c.Args[2]) {
		f.SetInt64(0)
	}
	seconds, _ := f.Float64()
	c.OK()
	d := clock.Micros(min(max(seconds, 0), maxSleepSeconds) * 1_000_000)
	if d == 0 {
		return
	}
	c.Host.Sleep(d)
	c.asleep += d
	c.pauses.sleep = pause{until: c.Now.Mono + clock.Millis(c.asleep/1000), all: true}
}

// maxSleepSeconds bounds DEBUG SLEEP.
const maxSleepSeconds = 24 * 60 * 60
