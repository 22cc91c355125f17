package script

import (
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/script/lua"
)

// The arguments of redis.set_repl (PROPAGATE_*).
const (
	replNone    = 0
	replAOF     = 1
	replReplica = 2
	replAll     = replAOF | replReplica
)

// api returns the table redis.
func (in *Interpreter) api() *lua.Table {
	t := in.machine.Library(lua.Functions{
		"call": in.call, "pcall": in.pcall, "error_reply": errorReply, "status_reply": statusReply, "sha1hex": sha1hex,
		"log": in.log, "setresp": in.setResp, "set_repl": in.setRepl, "acl_check_cmd": in.aclCheck,
	})
	for name, n := range map[string]int{
		"LOG_DEBUG": 0, "LOG_VERBOSE": 1, "LOG_NOTICE": 2, "LOG_WARNING": 3,
		"REPL_NONE": replNone, "REPL_AOF": replAOF, "REPL_REPLICA": replReplica,
		"REPL_SLAVE": replReplica, "REPL_ALL": replAll,
		"REDIS_VERSION_NUM": versionNumber(in.RedisVersion),
	} {
		t.SetField(name, lua.Int(n))
	}
	t.SetField("REDIS_VERSION", lua.String(in.RedisVersion))
	if in.ServerName != "" {
		t.SetField("SERVER_NAME", lua.String(in.ServerName))
		t.SetField("VALKEY_VERSION", lua.String(in.ServerVersion))
		t.SetField("VALKEY_VERSION_NUM", lua.Int(versionNumber(in.ServerVersion)))
	}
	return t
}

// versionNumber converts "7.2.0" to 0x070200.
func versionNumber(version string) (number int) {
	for part := range strings.SplitSeq(version, ".") {
		n, _ := strconv.Atoi(part)
		number = number<<8 | n
	}
	return number
}

// call is redis.call: an error ends the script.
func (in *Interpreter) call(c lua.Call) int {
	v, failed := in.command(c)
	if failed {
		return c.Raise(v)
	}
	return c.Return(v)
}

// pcall is redis.pcall: an error is returned as a value.
func (in *Interpreter) pcall(c lua.Call) int {
	v, _ := in.command(c)
	return c.Return(v)
}

// command runs a command and returns its reply.
func (in *Interpreter) command(c lua.Call) (v lua.Value, failed bool) {
	if c.Len() == 0 {
		return failure(c, in.Worded(errNoArguments)), true
	}
	args, ok := in.words.read(c, in.ShortestNumbers)
	if !ok {
		return failure(c, in.Worded(errArgumentType)), true
	}
	c.Spend(callCost + len(in.words.bytes)/16)
	bytes := in.run.host.Call(args, in.run.proto, in.run.replicate)
	if in.debugger != nil {
		in.debugger.called(args, bytes)
	}
	in.words.release()
	if bytes[0] == '-' {
		v, _ = fromReply(c.Machine(), bytes)
		v.Table().SetField("ignore_error_stats_update", lua.Bool(true))
		return v, true
	}
	v, _ = fromReply(c.Machine(), bytes)
	return v, false
}

// request has the arguments of a command. Its memory is reused.
type request struct {
	args  [][]byte
	bytes []byte
}

// read converts the arguments of a call, if all are strings or numbers.
func (r *request) read(c lua.Call, shortest bool) ([][]byte, bool) {
	r.args, r.bytes = r.args[:0], r.bytes[:0]
	for i := range c.Len() {
		start := len(r.bytes)
		v := c.Arg(i + 1)
		if text, ok := v.Str(); ok {
			r.bytes = append(r.bytes, text...)
		} else if f, ok := v.Num(); ok && shortest && f == f { // NaN keeps its sign
			r.bytes = resp.AppendShortest(r.bytes, f+0) // without the sign of -0
		} else if ok {
			r.bytes = lua.AppendNumber(r.bytes, f, 17)
		} else {
			return nil, false
		}
		r.args = append(r.args, r.bytes[start:len(r.bytes):len(r.bytes)])
	}
	return r.args, true
}

// release frees memory that only large requests need.
func (r *request) release() {
	const keep = 64 << 10
	if cap(r.bytes) > keep || cap(r.args) > keep/64 {
		*r = request{}
	}
}

// failure returns an error as a value.
func failure(c lua.Call, text string) lua.Value { return field(c.Machine(), "err", lua.String(text)) }

// refuse ends a script because of an invalid call.
func refuse(c lua.Call, problem string) int { return c.Raise(failure(c, "ERR "+problem)) }

func errorReply(c lua.Call) int {
	message, ok := c.Arg(1).Str()
	if c.Len() != 1 || !ok {
		return c.Return(failure(c, "ERR wrong number or type of arguments"))
	}
	code, text, several := strings.Cut(strings.TrimPrefix(lua.BeforeNUL(message), "-"), " ")
	if !several {
		code, text = "ERR", code
	}
	return c.Return(failure(c, code+" "+strings.Trim(text, "\r\n")))
}

func statusReply(c lua.Call) int {
	message, ok := c.Arg(1).Str()
	if c.Len() != 1 || !ok {
		return c.Return(failure(c, "ERR wrong number or type of arguments"))
	}
	return c.Return(field(c.Machine(), "ok", lua.String(message)))
}

func sha1hex(c lua.Call) int {
	if c.Len() != 1 {
		return refuse(c, "wrong number of arguments")
	}
	text, _ := c.Arg(1).ToText()
	c.SpendOn(2 * len(text))
	return c.Return(lua.String(Digest([]byte(text))))
}

func (in *Interpreter) log(c lua.Call) int {
	if c.Len() < 2 {
		return refuse(c, "redis.log() requires two arguments or more.")
	}
	level, ok := c.Arg(1).ToNumber()
	if !ok {
		return refuse(c, "First argument must be a number (log level).")
	}
	if level < 0 || level > 3 {
		if in.differs(release.LogLevelInError) {
			return refuse(c, "Invalid log level.")
		}
		return refuse(c, "Invalid debug level.")
	}
	var words []string
	for i := 2; i <= c.Len(); i++ {
		if text, ok := c.Arg(i).ToText(); ok {
			words = append(words, text)
		}
	}
	in.run.host.Log(int(level), strings.Join(words, " "))
	return 0
}

// differs reports whether the host emulates a release with a feature. Only the engine does.
func (in *Interpreter) differs(f release.Feature) bool {
	host, emulates := in.run.host.(interface{ Differs(release.Feature) bool })
	return emulates && host.Differs(f)
}

// number returns the only argument as an integer.
func number(c lua.Call) int {
	f, _ := c.Arg(1).ToNumber()
	return int(lua.Truncate(f))
}

func (in *Interpreter) setResp(c lua.Call) int {
	if c.Len() != 1 {
		return refuse(c, "redis.setresp() requires one argument.")
	}
	proto := number(c)
	if proto != 2 && proto != 3 {
		return refuse(c, "RESP version must be 2 or 3.")
	}
	in.run.proto = proto
	return 0
}

func (in *Interpreter) setRepl(c lua.Call) int {
	if c.Len() != 1 {
		if in.differs(release.SetReplNamesOneArgument) {
			return refuse(c, "redis.set_repl() requires one argument.")
		}
		return refuse(c, "redis.set_repl() requires two arguments.")
	}
	to := number(c)
	if to&^replAll != 0 {
		return refuse(c, "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.")
	}
	in.run.replicate = to&replReplica != 0
	if host, ok := in.run.host.(Director); ok {
		host.Direct(to&replReplica != 0, to&replAOF != 0)
	}
	return 0
}

func (in *Interpreter) aclCheck(c lua.Call) int {
	args, ok := in.words.read(c, in.ShortestNumbers)
	switch {
	case c.Len() == 0:
		return c.Raise(failure(c, in.Worded(errNoArguments)))
	case !ok:
		return c.Raise(failure(c, in.Worded(errArgumentType)))
	}
	may, known := in.run.host.Allowed(args)
	if !known {
		return c.Raise(failure(c, in.Worded(errCheckedCommand)))
	}
	if host, ok := in.run.host.(interface{ Takes(args [][]byte) bool }); ok && !host.Takes(args) {
		return c.Raise(failure(c, errCheckedArity))
	}
	return c.Return(lua.Bool(may))
}
