package script

import (
	"fmt"

	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/script/lua"
)

// Host has the functions of the server for scripts.
type Host interface {
	// Call runs a command and returns its reply in the given RESP version. The arguments are valid during the call, the
	// reply until the next one. Without replicate, changes are not propagated.
	Call(args [][]byte, proto int, replicate bool) []byte
	// Allowed reports whether the user may run a command, and whether the command exists.
	Allowed(args [][]byte) (allowed, known bool)
	// Log writes a line to the server's log, with a level from LOG_DEBUG to LOG_WARNING.
	Log(level int, line string)
}

// Director is a Host that supports redis.set_repl.
type Director interface {
	// Direct selects whether the changes of further commands go to replicas and the append-only file.
	Direct(replicas, file bool)
}

// Interpreter runs scripts. The zero value is ready to use.
type Interpreter struct {
	// RedisVersion is the version that scripts see, such as "7.2.0".
	RedisVersion string
	// ServerName and ServerVersion are what scripts see in Valkey, also in the object server, an alias of redis since
	// Valkey 8; empty: there is none of this.
	ServerName, ServerVersion string
	// NoServerObject leaves out the object server.
	NoServerObject bool
	// Chance is a random number generator to be shared with others; nil: a separate one.
	Chance *lua.Chance
	// ShortestNumbers formats the numbers in arguments of commands with the fewest digits, like Redis since 7.2.
	ShortestNumbers bool
	// Clock is os.clock, in seconds; nil: there is no library os, as before Redis 7.4.
	Clock func() float64
	// Deprecated enables setfenv, getfenv and newproxy (lua-enable-deprecated-api).
	Deprecated bool

	machine    *lua.Machine // nil before the first script
	keys, args *lua.Table   // KEYS and ARGV
	run        run
	words      request
	debugger   *debugger // nil: the script is not debugged
}

// run is the state of the running script.
type run struct {
	host      Host
	name      string // name of the script, for errors
	proto     int    // RESP version of the script
	replicate bool   // its changes are propagated
}

// Limit has the limits of a script in steps. An instruction is one step; expensive operations count as more.
type Limit struct {
	Slice int // before the first pause
	Total int // in total
	// without a pause, where none is possible: while table.sort, string.gsub and others call a function of the script
	Hold int
}

// Outcome is the result of a run. If it is paused, call Continue.
type Outcome struct {
	Paused  bool
	Counted bool // it failed with the error of a command, which was counted already
}

// memoryMax is the memory limit of a script in bytes.
const memoryMax = 256 << 20

// callCost is the number of steps for a command.
const callCost = 50

// Run runs a script without pauses, for at most this many steps. It reports whether the script failed with the error of
// a command, which was counted already.
func (in *Interpreter) Run(s *Script, host Host, steps int, keys, args [][]byte, w *resp.Writer) (counted bool) {
	return in.RunInSlices(s, host, unpaused(steps), keys, args, w).Counted
}

func unpaused(steps int) Limit { return Limit{Slice: steps, Total: steps, Hold: steps} }

// RunInSlices runs a script, and writes its result or error.
func (in *Interpreter) RunInSlices(s *Script, host Host, limit Limit, keys, args [][]byte, w *resp.Writer) Outcome {
	if in.machine == nil {
		in.openForScripts()
	}
	fill(in.keys, keys)
	fill(in.args, args)
	in.begin(host, s.SHA)
	return in.start(in.machine.Load(s.code), limit, w)
}

func (in *Interpreter) begin(host Host, name string) {
	if in.Chance != nil {
		in.machine.Chance = *in.Chance
	}
	in.run = run{host: host, name: name, proto: 2, replicate: true}
}

func (in *Interpreter) start(f *lua.Function, limit Limit, w *resp.Writer, args ...lua.Value) (o Outcome) {
	defer in.rescue(w, len(w.Buf), &o)
	slice := min(limit.Slice, limit.Total)
	v, result := in.machine.Run(f,
		lua.Limit{Steps: slice, Rest: limit.Total - slice, Hold: limit.Hold, Memory: memoryMax}, args...)
	return in.finish(v, result, w)
}

// Continue resumes a paused script for this many steps.
func (in *Interpreter) Continue(steps int, w *resp.Writer) (o Outcome) {
	defer in.rescue(w, len(w.Buf), &o)
	v, result := in.machine.Continue(steps)
	return in.finish(v, result, w)
}

// Kill stops a paused script.
func (in *Interpreter) Kill(w *resp.Writer) {
	in.finish(lua.String("Script killed by user with SCRIPT KILL..."), lua.Failed, w)
}

// finish writes the result or error of a run.
func (in *Interpreter) finish(v lua.Value, result lua.Result, w *resp.Writer) (o Outcome) {
	if in.debugger != nil {
		in.debugger.report(result != lua.Paused, w)
	}
	switch result {
	case lua.Paused:
		return Outcome{Paused: true}
	case lua.Done:
		writeReply(w, v, in.run.proto == 3)
		if t := v.Table(); t != nil { // the error of a command, from redis.pcall
			o.Counted = t.Field("ignore_error_stats_update").Truth()
		}
	case lua.Failed:
		o.Counted = in.fail(v, w)
	}
	in.end()
	return o
}

// end releases the state of a run.
func (in *Interpreter) end() {
	if in.Chance != nil {
		*in.Chance = in.machine.Chance
	}
	in.machine.Clean()
	in.run, in.debugger, in.machine.Debugger = run{}, nil, nil
}

// fill sets a list to the given strings, which are copied together.
func fill(t *lua.Table, words [][]byte) {
	list := t.Refill(len(words))
	size := 0
	for _, word := range words {
		size += len(word)
	}
	if size == 0 && len(words) == 0 {
		return
	}
	all := make([]byte, 0, size)
	for _, word := range words {
		all = append(all, word...)
	}
	text := string(all)
	for i, word := range words {
		list[i] = lua.String(text[:len(word)])
		text = text[len(word):]
	}
}

// fail writes the error that ended a script (luaCallFunction, __redis__err__handler).
func (in *Interpreter) fail(err lua.Value, w *resp.Writer) (counted bool) {
	text := "ERR " + err.String()
	if t := err.Table(); t != nil {
		var ok bool
		if text, ok = t.Field("err").ToText(); !ok {
			text = "ERR unknown error"
		}
		counted = t.Field("ignore_error_stats_update").Truth()
	}
	if source, line, ok := in.machine.Position(); ok {
		name := in.run.name + ", "
		if in.isValkeySince("9.1.0") {
			name = ""
		}
		text = fmt.Sprintf("%s script: %son %s:%d.", text, name, source, line)
	}
	w.Error(text)
	return counted
}
