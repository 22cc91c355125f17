package script

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/script/lua"
)

// The debugger of SCRIPT DEBUG. The client that has started a script gives commands, such as "step", until the script
// ends. redis-cli --ldb colours the answers by how they begin.

// debugger is the state of a debugged script.
type debugger struct {
	in       *Interpreter
	source   []string // lines
	breaks   []int    // lines with a breakpoint, sorted
	steps    bool     // stop at the next line
	asked    bool     // redis.breakpoint was called
	stopped  bool
	line     int      // current line
	longest  int      // length at which values are cut; 0: never
	messages []string // to be sent
}

const (
	valueBytesMax = 256 // default of debugger.longest
	valueDepthMax = 100 // of nested tables
	aroundLine    = 5   // lines before and after the current one in a list
)

const errDebugCommand = "<error> Unknown Redis Lua debugger command or wrong number of arguments."

// CompileToDebug is Compile for a script that Debug can run.
func CompileToDebug(text []byte) (*Script, error) { return compileScript(text, lua.CompileToStop) }

// Debug starts a script, which stops at its first line. From then on, DebugCommand controls it. What the debugger has
// to say is written to w.
func (in *Interpreter) Debug(s *Script, host Host, limit Limit, keys, args [][]byte, w *resp.Writer) Outcome {
	if in.machine == nil {
		in.openForScripts()
	}
	d := &debugger{in: in, source: strings.Split(s.Text, "\n"), steps: true, longest: valueBytesMax}
	in.debugger, in.machine.Debugger = d, d
	return in.RunInSlices(s, host, limit, keys, args, w)
}

// Stopped reports whether the script waits for a command to its debugger.
func (in *Interpreter) Stopped() bool { return in.debugger != nil && in.debugger.stopped }

// DebugCommand carries out a command of the debugger. If the script continues, it does so for this many steps.
func (in *Interpreter) DebugCommand(words []string, steps int, w *resp.Writer) Outcome {
	d := in.debugger
	name := strings.ToLower(words[0])
	i := slices.IndexFunc(debugCommands, func(c debugCommand) bool {
		return (name == c.name || name == c.name[:1]) && len(words) >= c.least && (len(words) <= c.most || c.most == 0)
	})
	switch {
	case i < 0:
		d.addLine(errDebugCommand)
	case debugCommands[i].run != nil:
		debugCommands[i].run(d, words[1:])
	case name[0] == 'a':
		return in.finish(lua.String("script aborted for user request"), lua.Failed, w)
	default:
		d.steps, d.stopped = name[0] != 'c', false
		return in.Continue(steps, w)
	}
	d.send(w)
	return Outcome{Paused: true}
}

// debugCommand is a command of the debugger, which can be shortened to its first letter.
type debugCommand struct {
	name        string
	least, most int // number of words; most 0: any
	run         func(d *debugger, words []string)
	syntax      string
	help        string
}

var debugCommands []debugCommand

func init() { // it refers to help, which lists it
	debugCommands = []debugCommand{
		{"help", 1, 0, (*debugger).help, "", "Shows this text."},
		{"step", 1, 0, nil, "", "Runs the current line."},
		{"next", 1, 0, nil, "", "The same as step."},
		{"continue", 1, 0, nil, "", "Runs to the next breakpoint."},
		{"list", 1, 3, (*debugger).list, "[line [around]]",
			"Lists the source around a line, or around the current one."},
		{"whole", 1, 0, func(d *debugger, _ []string) { d.show(1, len(d.source)) }, "", "Lists the whole source."},
		{"print", 1, 2, (*debugger).print, "[variable]", "Shows a variable, or all local ones."},
		{"break", 1, 2, (*debugger).breakpoint, "[line|-line|0]",
			"Adds or removes a breakpoint, removes all, or lists them."},
		{"trace", 1, 0, (*debugger).trace, "", "Shows which functions are running."},
		{"eval", 2, 0, (*debugger).eval, "<code>", "Runs Lua code, which does not see the local variables."},
		{"redis", 2, 0, (*debugger).redis, "<command>", "Runs a command of the server."},
		{"maxlen", 1, 2, (*debugger).maxlen, "[bytes]", "Sets the length at which values are cut; 0: never."},
		{"abort", 1, 0, nil, "", "Ends the script. Its changes stay."},
	}
}

func (d *debugger) help(_ []string) {
	d.addLine("Commands, which their first letter is enough for:")
	for _, c := range debugCommands {
		d.addLine("%-22s %s", strings.TrimSpace(c.name+" "+c.syntax), c.help)
	}
	d.addLine("In a script, redis.breakpoint() stops at the next line, and redis.debug(...) shows values.")
}

// addLine adds a line to be sent.
func (d *debugger) addLine(format string, values ...any) {
	d.messages = append(d.messages, strings.Map(func(r rune) rune {
		if r == '\r' || r == '\n' {
			return ' '
		}
		return r
	}, fmt.Sprintf(format, values...)))
}

// send writes the lines as an array.
func (d *debugger) send(w *resp.Writer) {
	w.Array(len(d.messages))
	for _, line := range d.messages {
		w.Simple(line)
	}
	d.messages = nil
}

// report writes what there is to say when the script has stopped or ended. The result follows the end.
func (d *debugger) report(ended bool, w *resp.Writer) {
	switch {
	case ended:
		d.addLine("<endsession>")
	case !d.stopped:
		return // it is running
	}
	d.send(w)
}

// AtLine decides whether to stop at a line.
func (d *debugger) AtLine(line int) bool {
	reason := "step over"
	switch {
	case d.asked:
		reason = "redis.breakpoint() called"
	case slices.Contains(d.breaks, line):
		reason = "break point"
	case !d.steps:
		return false
	}
	d.line, d.asked, d.stopped = line, false, true
	d.addLine("* Stopped at %d, stop reason = %s", line, reason)
	d.show(line, line)
	return true
}

// show lists lines of the source.
func (d *debugger) show(from, to int) {
	for n := max(from, 1); n <= min(to, len(d.source)); n++ {
		current, breaks := "  ", " "
		if n == d.line {
			current = "->"
		}
		if slices.Contains(d.breaks, n) {
			breaks = "#"
		}
		d.addLine("%s%s%-3d %s", current, breaks, n, d.source[n-1])
	}
}

// number returns a word as a number, or otherwise if there is none.
func (d *debugger) number(words []string, i, otherwise int) int {
	if i >= len(words) {
		return otherwise
	}
	n, _ := strconv.Atoi(words[i])
	return n
}

func (d *debugger) list(words []string) {
	line := d.number(words, 0, 0)
	if line <= 0 {
		line = d.line
	}
	around := max(d.number(words, 1, aroundLine), 0)
	d.show(line-around, line+around)
}

func (d *debugger) breakpoint(words []string) {
	line := d.number(words, 0, 0)
	at := slices.Index(d.breaks, max(line, -line))
	switch {
	case len(words) == 0 && len(d.breaks) == 0:
		d.addLine("No breakpoints set. Use 'b <line>' to add one.")
	case len(words) == 0:
		d.addLine("%d breakpoints set:", len(d.breaks))
		for _, line := range d.breaks {
			d.show(line, line)
		}
	case words[0] == "0":
		d.breaks = nil
		d.addLine("All breakpoints removed.")
	case line < 0 && at >= 0:
		d.breaks = slices.Delete(d.breaks, at, at+1)
		d.addLine("Breakpoint removed.")
	case line < 0:
		d.addLine("No breakpoint in the specified line.")
	case line == 0 || line > len(d.source):
		d.addLine("Wrong line number.")
	default:
		if at < 0 {
			d.breaks = append(d.breaks, line)
			slices.Sort(d.breaks)
		}
		d.show(line-1, line+1)
	}
}

func (d *debugger) maxlen(words []string) {
	if len(words) > 0 {
		d.longest = max(d.number(words, 0, 0), 0)
		if d.longest > 0 {
			const least = 60
			d.longest = max(d.longest, least)
		}
	}
	if d.longest == 0 {
		d.addLine("<value> replies are unlimited.")
		return
	}
	d.addLine("<value> replies are truncated at %d bytes.", d.longest)
}

func (d *debugger) trace(_ []string) {
	for i, level := range d.in.machine.Levels() {
		where := "From"
		if i == 0 {
			where = "In"
		}
		d.addLine("%s %s:", where, cmp.Or(level.Name, "top level"))
		d.show(level.Line, level.Line)
	}
}

// print shows a variable of the innermost function that has one with this name.
func (d *debugger) print(words []string) {
	levels := d.in.machine.Levels()
	if len(words) == 0 {
		for _, local := range levels[0].Locals {
			d.addLine("<value> %s = %s", local.Name, d.describe(local.Value))
		}
		if len(levels[0].Locals) == 0 {
			d.addLine("No local variables in the current context.")
		}
		return
	}
	for _, level := range levels {
		for _, local := range slices.Backward(level.Locals) {
			if local.Name == words[0] {
				d.addLine("<value> %s", d.describe(local.Value))
				return
			}
		}
	}
	if words[0] == "KEYS" || words[0] == "ARGV" {
		d.addLine("<value> %s", d.describe(d.in.machine.Globals.Field(words[0])))
		return
	}
	d.addLine("No such variable.")
}

// eval runs code, first as an expression.
func (d *debugger) eval(words []string) {
	const name = "ldb_eval"
	text := strings.Join(words, " ")
	code, err := lua.Compile("return "+text, name)
	if err != nil {
		code, err = lua.Compile(text, name)
	}
	if err != nil {
		d.addLine("<error> %v", err)
		return
	}
	steps := d.steps
	d.steps = true // show the commands that it runs
	result, failed := d.in.machine.Ask(d.in.machine.Load(code))
	d.steps = steps
	if failed != nil {
		d.addLine("<error> %s", errorText(failed.Value))
		return
	}
	d.addLine("<retval> %s", d.describe(result))
}

// errorText returns the text of an error, which may be a table.
func errorText(v lua.Value) string {
	if t := v.Table(); t != nil {
		v = t.Field("err")
	}
	return v.String()
}

func (d *debugger) redis(words []string) {
	args := make([][]byte, len(words))
	for i, word := range words {
		args[i] = []byte(word)
	}
	steps := d.steps
	d.steps = true
	d.called(args, d.in.run.host.Call(args, d.in.run.proto, d.in.run.replicate))
	d.steps = steps
}

// called shows a command of the script and its reply, while the script runs line by line.
func (d *debugger) called(args [][]byte, reply []byte) {
	if !d.steps {
		return
	}
	words := make([]string, len(args))
	for i, arg := range args {
		words[i] = string(arg)
	}
	d.addLine("<redis> %s", d.cut(strings.Join(words, " ")))
	if reply[0] == '-' {
		d.addLine("<error> %s", strings.TrimSpace(strings.TrimPrefix(string(reply[1:]), "ERR ")))
		return
	}
	v, _ := fromReply(d.in.machine, reply)
	d.addLine("<reply> %s", d.cut(describeReply(v)))
}

// describeReply returns the reply of a command, given as a value, as the debugger shows it.
func describeReply(v lua.Value) string {
	t := v.Table()
	if t == nil {
		if !v.Truth() {
			return "NULL"
		}
		return describeValue(v, 0)
	}
	if status, ok := t.Field("ok").Str(); ok {
		return strconv.Quote("+" + status)
	}
	parts := make([]string, t.Len())
	for i := range parts {
		parts[i] = describeReply(t.Index(i + 1))
	}
	return "[" + strings.Join(parts, ",") + "]"
}

// breakpoint is redis.breakpoint, which returns whether a debugger is attached.
func (in *Interpreter) breakpoint(c lua.Call) int {
	if in.debugger != nil {
		in.debugger.asked = true
	}
	return c.Return(lua.Bool(in.debugger != nil))
}

// printDebug is redis.debug, which shows its arguments in the debugger.
func (in *Interpreter) printDebug(c lua.Call) int {
	if d := in.debugger; d != nil {
		values := make([]string, c.Len())
		for i := range values {
			values[i] = d.describe(c.Arg(i + 1))
		}
		_, line, _ := in.machine.Position()
		d.addLine("<debug> line %d: %s", line, strings.Join(values, ", "))
	}
	return 0
}

// describe returns a value as the debugger shows it.
func (d *debugger) describe(v lua.Value) string { return d.cut(describeValue(v, 0)) }

// cut shortens a text to the length that maxlen has set.
func (d *debugger) cut(text string) string {
	if d.longest > 0 && len(text) > d.longest {
		return text[:d.longest] + " ..."
	}
	return text
}

func describeValue(v lua.Value, depth int) string {
	if text, ok := v.Str(); ok {
		return strconv.Quote(text)
	}
	if n, ok := v.Num(); ok {
		return string(lua.AppendNumber(nil, n, 17))
	}
	t := v.Table()
	switch {
	case v.Function() != nil:
		return fmt.Sprintf(`"function@%p"`, v.Function())
	case t == nil:
		return v.String()
	case depth == valueDepthMax:
		return "{...}"
	}
	var pairs []string
	t.Each(func(key, value lua.Value) bool {
		pairs = append(pairs, "["+describeValue(key, depth+1)+"]="+describeValue(value, depth+1))
		return true
	})
	return "{" + strings.Join(pairs, "; ") + "}"
}
