package script

import (
	"fmt"
	"runtime/debug"

	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/script/lua"
)

// A panic in the interpreter is our mistake, but it has damaged nothing except the run. So it ends only the script.

// logWarning is redis.LOG_WARNING.
const logWarning = 3

// internalError returns the error for a panic.
func internalError(problem any) string {
	return fmt.Sprintf("internal error in the Lua interpreter: %v", problem)
}

// logPanic logs a panic with its stack, and returns the error for it.
func (in *Interpreter) logPanic(problem any) string {
	text := internalError(problem)
	in.run.host.Log(logWarning, fmt.Sprintf("Script %s: %s\npanic: %v\n\n%s", in.run.name, text, problem, debug.Stack()))
	return text
}

// rescue, when deferred, replaces the reply after mark by an error if there is a panic.
func (in *Interpreter) rescue(w *resp.Writer, mark int, o *Outcome) {
	if problem := recover(); problem != nil {
		w.Buf, *o = w.Buf[:mark], Outcome{}
		w.Error("ERR " + in.logPanic(problem))
		in.end()
	}
}

// runRescued runs a function whose result is no reply.
func (in *Interpreter) runRescued(f *lua.Function, limit lua.Limit) (v lua.Value, result lua.Result) {
	defer func() {
		if problem := recover(); problem != nil {
			v, result = lua.String(in.logPanic(problem)), lua.Failed
		}
	}()
	return in.machine.Run(f, limit)
}
