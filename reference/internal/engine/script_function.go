package engine

import (
	"bytes"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/glob"
	"github.com/clusterspec/clusterspec/reference/rdb"
	"github.com/clusterspec/clusterspec/reference/script"
)

// functionCommands are FUNCTION and FCALL.
var functionCommands = []Command{
	{
		Name: "fcall", Arity: -3,
		Flags: NoScript | Stale | SkipMonitor | NoMandatoryKeys | MovableKeys | MayReplicate | RunsScript,
		Keys:  scriptKeys(writesKeys),
		Group: "scripting", Since: "7.0.0", Complexity: "Depends on the function",
		Summary: "Calls a function of a library",
		FlagsOf: functionFlags, Run: fcall,
	},
	{
		Name: "fcall_ro", Arity: -3, Flags: ReadOnly | NoScript | Stale | SkipMonitor | NoMandatoryKeys | MovableKeys,
		Keys:  scriptKeys(readsKeys),
		Group: "scripting", Since: "7.0.0", Complexity: "Depends on the function",
		Summary: "Calls a function that may only read", FlagsOf: functionFlags, Run: fcall,
	},
	{
		Name: "function", Arity: -2, Group: "scripting", Since: "7.0.0",
		Complexity: "Depends on the subcommand", Summary: "Manages libraries of functions",
	},
	{
		Name: "function|delete", Arity: 3, Flags: Write | NoScript, Group: "scripting",
		Since: "7.0.0", Complexity: "O(1)",
		Tips: []string{"request_policy:all_shards", "response_policy:all_succeeded"}, Syntax: "<library>",
		Summary: "Deletes a library", Run: functionDelete,
	},
	{
		Name: "function|dump", Arity: 2, Flags: NoScript, Group: "scripting", Since: "7.0.0",
		Complexity: "O(N) in the number of libraries", Summary: "Returns all libraries in serialized form",
		Run: functionDump,
	},
	{
		Name: "function|flush", Arity: -2, Flags: Write | NoScript, Group: "scripting", Since: "7.0.0",
		Complexity: "O(N) in the number of libraries",
		Tips:       []string{"request_policy:all_shards", "response_policy:all_succeeded"}, Syntax: "[ASYNC|SYNC]",
		Summary: "Deletes all libraries", Run: functionFlush,
	},
	{
		Name: "function|help", Arity: 2, Flags: Loading | Stale, Group: "scripting", Since: "7.0.0",
		Complexity: "O(1)", Summary: "Lists the subcommands", Run: Help,
	},
	{
		Name: "function|kill", Arity: 2, Flags: NoScript | AllowBusy, Group: "scripting",
		Since: "7.0.0", Complexity: "O(1)",
		Tips:    []string{"request_policy:all_shards", "response_policy:one_succeeded"},
		Summary: "Stops the running function, unless it has written data", Run: functionKill,
	},
	{
		Name: "function|list", Arity: -2, Flags: NoScript, Group: "scripting", Since: "7.0.0",
		Complexity: "O(N) in the number of functions",
		Tips:       []string{"nondeterministic_output_order"}, Syntax: "[LIBRARYNAME <pattern>] [WITHCODE]",
		Summary: "Lists the libraries and their functions", Run: functionList,
	},
	{
		Name: "function|load", Arity: -3, Flags: Write | DenyOOM | NoScript, Group: "scripting",
		Since: "7.0.0", Complexity: "Depends on the code of the library",
		Tips: []string{"request_policy:all_shards", "response_policy:all_succeeded"}, Syntax: "[REPLACE] <code>",
		Summary: "Loads a library by running its code, which registers the functions", Run: functionLoad,
	},
	{
		Name: "function|restore", Arity: -3, Flags: Write | DenyOOM | NoScript, Group: "scripting", Since: "7.0.0",
		Complexity: "O(N) in the number of libraries",
		Tips:       []string{"request_policy:all_shards", "response_policy:all_succeeded"},
		Syntax:     "<payload> [FLUSH|APPEND|REPLACE]",
		Summary:    "Loads the libraries that FUNCTION DUMP serialized: all or none", Run: functionRestore,
	},
	{
		Name: "function|stats", Arity: 2, Flags: NoScript | AllowBusy, Group: "scripting",
		Since: "7.0.0", Complexity: "O(1)",
		Tips:    []string{"nondeterministic_output", "request_policy:all_shards", "response_policy:special"},
		Summary: "Returns the running function, and the number of libraries and functions", Run: functionStats,
	},
}

// libraries are the loaded function libraries (functionsLibCtx).
type libraries struct {
	byName    map[string]*script.Library
	functions map[string]*script.Function // by lower-case name, as FCALL ignores case
}

// add adds a library, or replaces one of the same name if replace is set. The error is an error reply without its code.
func (ls *libraries) add(lib *script.Library, replace bool) error {
	old := ls.byName[lib.Name]
	if old != nil && !replace {
		return fmt.Errorf("Library '%s' already exists", lib.Name) //lint:ignore ST1005 Redis's text
	}
	for _, f := range lib.Functions {
		if other := ls.functions[strings.ToLower(f.Name)]; other != nil && other.Library != old {
			return fmt.Errorf("Function %s already exists", f.Name)
		}
	}
	if old != nil {
		ls.remove(old)
	}
	if ls.byName == nil {
		ls.byName, ls.functions = make(map[string]*script.Library), make(map[string]*script.Function)
	}
	ls.byName[lib.Name] = lib
	for _, f := range lib.Functions {
		ls.functions[strings.ToLower(f.Name)] = f
	}
	return nil
}

// find returns a function by name, or nil.
func (ls *libraries) find(name []byte) *script.Function {
	return ls.functions[string(bytes.ToLower(name))]
}

func (ls *libraries) remove(lib *script.Library) {
	delete(ls.byName, lib.Name)
	for _, f := range lib.Functions {
		delete(ls.functions, strings.ToLower(f.Name))
	}
}

// clone returns a copy of the set.
func (ls *libraries) clone() libraries {
	return libraries{byName: maps.Clone(ls.byName), functions: maps.Clone(ls.functions)}
}

// all returns the libraries sorted by name.
func (ls *libraries) all() []*script.Library {
	var all []*script.Library
	for _, name := range slices.Sorted(maps.Keys(ls.byName)) {
		all = append(all, ls.byName[name])
	}
	return all
}

// sources returns the code of all libraries, sorted by name.
func (ls *libraries) sources() [][]byte {
	var sources [][]byte
	for _, lib := range ls.all() {
		sources = append(sources, lib.Code)
	}
	return sources
}

// loadInstructions limits the code of a library during FUNCTION LOAD (LOAD_TIMEOUT_MS).
var loadInstructions = scriptInstructions(500)

// LoadLibrary adds a library from a snapshot.
func (e *Engine) LoadLibrary(source []byte) error {
	if e.Defects.Has(defect.FunctionsNotSaved) && !e.replica {
		return nil
	}
	return e.loadLibrary(source, false)
}

// loadLibrary adds a library; replace allows an existing name.
func (e *Engine) loadLibrary(source []byte, replace bool) error {
	lib, err := e.scripts.fresh.Load(source, &scriptRun{c: &Call{Engine: e}}, math.MaxInt)
	if err == nil {
		err = e.libraries.add(lib, replace)
	}
	if err != nil {
		return fmt.Errorf("loading a function library: %w", err)
	}
	return nil
}

// writeLibraries writes all libraries to a snapshot.
func (e *Engine) writeLibraries(w *rdb.Writer) {
	for _, source := range e.libraries.sources() {
		w.Library(source)
	}
}

// DropLibraries deletes all libraries, at a reset or before a full synchronization brings those of the primary.
func (e *Engine) DropLibraries() { e.libraries = libraries{} }

// functionFlags returns the flags of an FCALL, which depend on the function.
func functionFlags(e *Engine, args [][]byte) Flags {
	flags := e.command(args[0]).Flags
	if f := e.libraries.find(args[1]); f != nil {
		return declaredFlags(flags, f.Flags)
	}
	return flags
}

func fcall(c *Call) {
	c.showScript()
	f := c.libraries.find(c.Args[1])
	if f == nil {
		c.Error("ERR Function not found")
		return
	}
	n, ok := c.keyCount("ERR Bad number of keys provided")
	if !ok {
		return
	}
	c.runProgram(f.Flags, n, f.Interpreter(), f.Name,
		func(run *scriptRun, limit script.Limit, keys, args [][]byte) script.Outcome {
			return f.CallInSlices(run, limit, keys, args, c.Reply)
		})
}

func functionLoad(c *Call) {
	options := c.Args[2 : len(c.Args)-1]
	for _, option := range options {
		if !Is(option, "REPLACE") {
			c.Error(fmt.Sprintf("ERR Unknown option given: %s", CString(option, math.MaxInt)))
			return
		}
	}
	lib, err := c.scripts.fresh.Load(c.Args[len(c.Args)-1], &scriptRun{c: c}, loadInstructions)
	if err == nil {
		err = c.libraries.add(lib, len(options) > 0)
	}
	if err != nil {
		c.Error("ERR " + err.Error())
		return
	}
	if !c.Defects.Has(defect.FunctionLoadNotReplicated) {
		c.Changed(1)
	}
	c.Reply.BulkString(lib.Name)
}

func functionDelete(c *Call) {
	lib := c.libraries.byName[string(c.Args[2])]
	if lib == nil {
		c.Error("ERR Library not found")
		return
	}
	c.libraries.remove(lib)
	if !c.Defects.Has(defect.FunctionDeleteNotReplicated) {
		c.Changed(1)
	}
	c.OK()
}

func functionFlush(c *Call) {
	if len(c.Args) > 3 {
		c.BadSubcommand()
		return
	}
	if len(c.Args) == 3 && !Is(c.Args[2], "SYNC") && !Is(c.Args[2], "ASYNC") {
		c.Error("ERR FUNCTION FLUSH only supports SYNC|ASYNC option")
		return
	}
	c.libraries = libraries{}
	if !c.Defects.Has(defect.FunctionFlushNotReplicated) {
		c.Changed(1)
	}
	c.OK()
}

func functionList(c *Call) {
	withCode, pattern := false, []byte(nil)
	for i := 2; i < len(c.Args); i++ {
		switch word := c.Args[i]; {
		case !withCode && Is(word, "WITHCODE"):
			withCode = true
		case pattern == nil && Is(word, "LIBRARYNAME"):
			if i++; i == len(c.Args) {
				c.Error("ERR library name argument was not given")
				return
			}
			pattern = c.Args[i]
		default:
			c.Error(fmt.Sprintf("ERR Unknown argument %s", CString(word, math.MaxInt)))
			return
		}
	}
	found := c.libraries.all()
	if pattern != nil {
		found = slices.DeleteFunc(found,
			func(lib *script.Library) bool { return !glob.Match(pattern, []byte(lib.Name), true) })
	}
	c.Reply.Array(len(found))
	for _, lib := range found {
		c.describeLibrary(lib, withCode)
	}
}

func (c *Call) describeLibrary(lib *script.Library, withCode bool) {
	w := c.Reply
	fields := 3
	if withCode {
		fields++
	}
	w.Map(fields)
	w.BulkString("library_name")
	w.BulkString(lib.Name)
	w.BulkString("engine")
	w.BulkString("LUA")
	w.BulkString("functions")
	w.Array(len(lib.Functions))
	for _, f := range lib.Functions {
		w.Map(3)
		w.BulkString("name")
		w.BulkString(f.Name)
		w.BulkString("description")
		if f.Description == "" {
			w.Null()
		} else {
			w.BulkString(f.Description)
		}
		w.BulkString("flags")
		names := f.Flags.Names()
		w.Set(len(names))
		for _, name := range names {
			w.Simple(name)
		}
	}
	if withCode {
		w.BulkString("library_code")
		w.Bulk(lib.Code)
	}
}

func functionDump(c *Call) { c.Reply.Bulk(rdb.AppendLibraries(nil, c.libraries.sources())) }

func functionRestore(c *Call) {
	policy := []byte("APPEND")
	switch {
	case len(c.Args) > 4:
		c.BadSubcommand()
		return
	case len(c.Args) == 4:
		policy = c.Args[3]
	}
	if !Is(policy, "FLUSH") && !Is(policy, "APPEND") && !Is(policy, "REPLACE") {
		c.Error("ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.")
		return
	}
	sources, err := rdb.ParseLibraries(c.Args[2])
	next := c.libraries.clone()
	if Is(policy, "FLUSH") {
		next = libraries{}
	}
	for _, source := range sources {
		var lib *script.Library
		if lib, err = c.scripts.fresh.Load(source, &scriptRun{c: c}, loadInstructions); err == nil {
			if Is(policy, "APPEND") && next.byName[lib.Name] != nil {
				//lint:ignore ST1005 Redis's text, without the quotes of FUNCTION LOAD
				err = fmt.Errorf("Library %s already exists", lib.Name)
				break
			}
			err = next.add(lib, Is(policy, "REPLACE"))
		}
		if err != nil {
			break
		}
	}
	if err != nil {
		c.Error("ERR " + err.Error())
		return
	}
	c.libraries = next
	if !c.Defects.Has(defect.FunctionFlushNotReplicated) {
		c.Changed(1)
	}
	c.OK()
}

func functionStats(c *Call) {
	if r := c.scripts.running; r != nil && !r.isFunction { // it only describes functions
		c.Error(errBusyScript)
		return
	}
	w := c.Reply
	w.Map(2)
	w.BulkString("running_script")
	c.describeRunning()
	w.BulkString("engines")
	w.Map(1)
	w.BulkString("LUA")
	w.Map(2)
	w.BulkString("libraries_count")
	w.Int(int64(len(c.libraries.byName)))
	w.BulkString("functions_count")
	w.Int(int64(len(c.libraries.functions)))
}
