package engine

import (
	"bytes"
	"math"

	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/script"
	"github.com/clusterspec/clusterspec/reference/script/lua"
)

// scriptCommands are EVAL and its variants, and SCRIPT.
var scriptCommands = []Command{
	{
		Name: "eval", Arity: -3,
		Flags: NoScript | Stale | SkipMonitor | NoMandatoryKeys | MovableKeys | MayReplicate | RunsScript,
		Keys:  scriptKeys(writesKeys),
		Group: "scripting", Since: "2.6.0", Complexity: "Depends on the script", Summary: "Runs a Lua script",
		FlagsOf: scriptFlags, Run: evalText,
	},
	{
		Name: "evalsha", Arity: -3,
		Flags: NoScript | Stale | SkipMonitor | NoMandatoryKeys | MovableKeys | MayReplicate | RunsScript,
		Keys:  scriptKeys(writesKeys),
		Group: "scripting", Since: "2.6.0", Complexity: "Depends on the script",
		Summary: "Runs a cached script, given by its SHA-1 digest", FlagsOf: scriptFlags, Run: evalKnown,
	},
	{
		Name: "eval_ro", Arity: -3, Flags: ReadOnly | NoScript | Stale | SkipMonitor | NoMandatoryKeys | MovableKeys,
		Keys:  scriptKeys(readsKeys),
		Group: "scripting", Since: "7.0.0", Complexity: "Depends on the script",
		Summary: "Runs a Lua script that may only read",
		FlagsOf: scriptFlags, Run: evalText,
	},
	{
		Name: "evalsha_ro", Arity: -3, Flags: ReadOnly | NoScript | Stale | SkipMonitor | NoMandatoryKeys | MovableKeys,
		Keys:  scriptKeys(readsKeys),
		Group: "scripting", Since: "7.0.0", Complexity: "Depends on the script",
		Summary: "Runs a cached script that may only read, given by its SHA-1 digest",
		FlagsOf: scriptFlags, Run: evalKnown,
	},
	{
		Name: "script", Arity: -2, Group: "scripting", Since: "2.6.0",
		Complexity: "Depends on the subcommand", Summary: "Manages the script cache",
	},
	{
		Name: "script|debug", Arity: 3, Flags: NoScript, Group: "scripting", Since: "3.2.0",
		Complexity: "O(1)", Syntax: "(SYNC|NO)",
		Summary: "Runs the next script of EVAL in the debugger, with changes to the data", Run: scriptDebug,
	},
	{
		Name: "script|exists", Arity: -3, Flags: NoScript, Group: "scripting",
		Since: "2.6.0", Complexity: "O(N) in the number of scripts",
		Tips: []string{"request_policy:all_shards", "response_policy:agg_logical_and"}, Syntax: "<sha1> [<sha1> ...]",
		Summary: "Returns which of the given scripts are cached", Run: scriptExists,
	},
	{
		Name: "script|flush", Arity: -2, Flags: NoScript, Group: "scripting",
		Since: "2.6.0", Complexity: "O(N) in the number of scripts",
		Tips: []string{"request_policy:all_nodes", "response_policy:all_succeeded"}, Syntax: "[ASYNC|SYNC]",
		Summary: "Deletes all cached scripts", Run: scriptFlush,
	},
	{
		Name: "script|help", Arity: 2, Flags: Loading | Stale, Group: "scripting", Since: "5.0.0", Complexity: "O(1)",
		Summary: "Lists the subcommands", Run: Help,
	},
	{
		Name: "script|kill", Arity: 2, Flags: NoScript | AllowBusy, Group: "scripting",
		Since: "2.6.0", Complexity: "O(1)",
		Tips:    []string{"request_policy:all_shards", "response_policy:one_succeeded"},
		Summary: "Stops the running script, unless it has written data", Run: scriptKill,
	},
	{
		Name: "script|load", Arity: 3, Flags: NoScript | Stale, Group: "scripting",
		Since: "2.6.0", Complexity: "O(N) in the length of the script",
		Tips: []string{"request_policy:all_nodes", "response_policy:all_succeeded"}, Syntax: "<script>",
		Summary: "Compiles a script and caches it", Run: scriptLoad,
	},
	{
		Name: "script|show", Arity: 3, Flags: NoScript | Stale, Group: "scripting", Since: "8.0.0", Complexity: "O(1)",
		Syntax: "<sha1>", Summary: "Returns the source of a cached script (Valkey)", Run: scriptShow,
	},
}

// Access flags of a script's keys, which allow everything.
const (
	writesKeys = ReadWriteKey | ReturnsValue | UpdatesValue
	readsKeys  = ReadKey | ReturnsValue
)

// scriptKeys describes a command with a script, the number of keys, which may be 0, and the keys.
func scriptKeys(a Access) Keys {
	return Keys{Counted: &CountedKeys{2, a}, Find: func(args [][]byte) ([]int, error) {
		if len(args) > 2 && string(args[2]) == "0" {
			return nil, nil
		}
		return findCounted(nil, args, 2)
	}}
}

// knownScripts has the cached scripts and the interpreter.
type knownScripts struct {
	fresh        script.Interpreter // a new interpreter, to be copied
	interpreter  script.Interpreter
	chance       lua.Chance // random numbers for scripts and functions
	instructions int        // instructions within busy-reply-threshold
	known        map[string]*script.Script
	evictable    []string // scripts cached by EVAL only, oldest first
	running      *running // the paused script; nil: none
	stopped      bool     // for defect.OneScriptStopsAll
}

// errNoScript is the error of EVALSHA without the script.
func (e *Engine) errNoScript() string {
	if e.Differs(release.ShortNoScript) {
		return "NOSCRIPT No matching script."
	}
	return "NOSCRIPT No matching script. Please use EVAL."
}

// evictableMax is the number of scripts from EVAL that are cached (Redis 7.4: LRU_LIST_LENGTH). Scripts from SCRIPT
// LOAD are not evicted.
const evictableMax = 500

func (ss *knownScripts) start() {
	ss.chance = lua.NewChance()
	ss.known = make(map[string]*script.Script)
}

// allowDeprecated applies lua-enable-deprecated-api to scripts, and to libraries loaded from now on.
func (ss *knownScripts) allowDeprecated(yes bool) {
	if ss.fresh.Deprecated != yes {
		ss.fresh.Deprecated = yes
		ss.interpreter = ss.fresh
	}
}

// scriptInstructions converts milliseconds to Lua instructions, for an ordinary machine.
func scriptInstructions(millis int64) int {
	const perMilli = 50_000
	return int(min(millis, math.MaxInt64/perMilli) * perMilli)
}

// find returns a cached script by its SHA1 in any case, or nil.
func (ss *knownScripts) find(sha []byte) *script.Script {
	return ss.known[string(bytes.ToLower(sha))]
}

// compile returns a script by its text, and caches it.
func (ss *knownScripts) compile(text []byte, toStay bool) (*script.Script, error) {
	sha := script.Digest(text)
	if s := ss.known[sha]; s != nil {
		if toStay {
			ss.pin(sha)
		}
		return s, nil
	}
	s, err := script.Compile(text)
	if err != nil {
		return nil, err
	}
	ss.known[sha] = s
	if !toStay {
		ss.evictable = append(ss.evictable, sha)
	}
	if len(ss.evictable) > evictableMax {
		delete(ss.known, ss.evictable[0])
		ss.evictable = ss.evictable[1:]
	}
	return s, nil
}

// pin protects a script from eviction.
func (ss *knownScripts) pin(sha string) {
	for i, name := range ss.evictable {
		if name == sha {
			ss.evictable = append(ss.evictable[:i], ss.evictable[i+1:]...)
			return
		}
	}
}

// scriptFlags returns the flags of an EVAL, which depend on the script's shebang.
func scriptFlags(e *Engine, args [][]byte) Flags {
	cmd := e.command(args[0])
	flags := cmd.Flags
	s := e.scripts.find(args[1])
	if cmd.Name == "eval" || cmd.Name == "eval_ro" {
		if n, ok := resp.ParseInt(args[2]); !ok || n < 0 || n > int64(len(args)-3) {
			return flags // it will be refused, and is not cached
		}
		s, _ = e.scripts.compile(args[1], false) // errors are reported when it runs
	}
	if s == nil || s.Flags.Has(script.Undeclared) || e.Defects.Has(defect.WritersTrusted) {
		return flags
	}
	return declaredFlags(flags, s.Flags)
}

// declaredFlags returns the flags of a command that runs a script with a shebang (scriptFlagsToCmdFlags).
func declaredFlags(flags Flags, own script.Flags) Flags {
	flags &^= Stale | DenyOOM | Write | MayReplicate
	if own.Has(script.AllowStale) {
		flags |= Stale
	}
	if !own.Has(script.NoWrites) {
		flags |= Write
		if !own.Has(script.AllowOOM) {
			flags |= DenyOOM
		}
		return flags
	}
	return flags &^ RunsScript
}

func evalText(c *Call) {
	c.showScript()
	keys, ok := c.keyCount(ErrNotInteger)
	if !ok {
		return
	}
	s, err := c.scripts.compile(c.Args[1], false)
	if err != nil {
		c.Error("ERR " + err.Error())
		return
	}
	if c.Session.debugs && c.Cmd.Name == "eval" && !c.InTransaction {
		c.debugScript(keys)
		return
	}
	c.runScript(s, keys)
}

func evalKnown(c *Call) {
	c.showScript()
	if len(c.Args[1]) != script.DigestBytes {
		c.Error(c.errNoScript())
		return
	}
	keys, ok := c.keyCount(ErrNotInteger)
	if !ok {
		return
	}
	s := c.scripts.find(c.Args[1])
	if s == nil || c.Defects.Has(defect.DigestsAsWritten) && s.SHA != string(c.Args[1]) {
		c.Error(c.errNoScript())
		return
	}
	c.runScript(s, keys)
}

// keyCount parses the number of keys of a script or function, or replies with an error.
func (c *Call) keyCount(notANumber string) (keys int, ok bool) {
	n, ok := c.IntArgOr(2, notANumber)
	switch {
	case !ok:
	case n > int64(len(c.Args)-3):
		c.Error("ERR Number of keys can't be greater than number of args")
	case n < 0:
		c.Error("ERR Number of keys can't be negative")
	default:
		return int(n), true
	}
	return 0, false
}

// showScript sends the request to MONITOR before the commands of the script.
func (c *Call) showScript() {
	if len(c.monitors) > 0 {
		c.feedMonitors(c)
	}
}

func scriptLoad(c *Call) {
	s, err := c.scripts.compile(c.Args[2], true)
	if err != nil {
		c.Error("ERR " + err.Error())
		return
	}
	c.Reply.BulkString(s.SHA)
}

func scriptExists(c *Call) {
	c.Reply.Array(len(c.Args) - 2)
	for _, sha := range c.Args[2:] {
		n := int64(0)
		if c.scripts.find(sha) != nil {
			n = 1
		}
		c.Reply.Int(n)
	}
}

func scriptShow(c *Call) {
	if s := c.scripts.find(c.Args[2]); s != nil {
		c.Reply.BulkString(s.Text)
		return
	}
	c.Error("NOSCRIPT No matching script.")
}

func scriptFlush(c *Call) {
	if len(c.Args) > 3 || len(c.Args) == 3 && !Is(c.Args[2], "SYNC") && !Is(c.Args[2], "ASYNC") {
		c.Error("ERR SCRIPT FLUSH only support SYNC|ASYNC option")
		return
	}
	if !c.Defects.Has(defect.ScriptFlushKeeps) {
		c.scripts.interpreter, c.scripts.evictable = c.scripts.fresh, nil
		clear(c.scripts.known)
	}
	c.OK()
}
