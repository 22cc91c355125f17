package engine

import "github.com/clusterspec/clusterspec/reference/script"

// The debugger of scripts. After SCRIPT DEBUG SYNC, EVAL stops at the first line of the script, and all that its client
// sends are commands to the debugger. At the end of the script, the connection is closed. Other clients wait.

func scriptDebug(c *Call) {
	switch {
	case Is(c.Args[2], "NO"):
		c.Session.debugs = false
		c.OK()
	case Is(c.Args[2], "YES"):
		c.Error("ERR this server debugs scripts only with SYNC, which redis-cli does with --ldb-sync-mode")
	case !Is(c.Args[2], "SYNC"):
		c.Error("ERR Use SCRIPT DEBUG YES/SYNC/NO")
	case len(c.Reply.Buf) > 0:
		c.Error("ERR SCRIPT DEBUG must be called outside a pipeline")
	default:
		c.Session.debugs = true
		c.OK()
	}
}

// debugScript starts the script of an EVAL in the debugger.
func (c *Call) debugScript(keys int) {
	s, err := script.CompileToDebug(c.Args[1])
	if err != nil {
		c.Error("ERR " + err.Error())
		return
	}
	c.Host.Notice("Redis synchronous debugging eval session started")
	in := &c.scripts.interpreter
	c.runProgram(s.Flags, keys, in, s.SHA,
		func(run *scriptRun, limit script.Limit, keys, args [][]byte) script.Outcome {
			return in.Debug(s, run, limit, keys, args, c.Reply)
		})
	if !c.RunsScript() {
		c.Close()
	}
}

// debugCommand passes a request of a client to its debugger.
func (e *Engine) debugCommand(s *Session, args [][]byte) Status {
	words := make([]string, len(args))
	for i, arg := range args {
		words[i] = string(arg)
	}
	r := e.scripts.running
	e.resumeScript(func(c *Call) script.Outcome {
		return r.interpreter.DebugCommand(words, scriptInstructions(nextSlice), c.Reply)
	})
	if e.scripts.running == r && !r.interpreter.Stopped() {
		r.call.Block(0, nil)
		return Blocked
	}
	if s.closing {
		return Closing
	}
	return Done
}

// endDebugging closes the connection of a client whose script has ended, if it was debugged.
func (e *Engine) endDebugging(s *Session) {
	if s.debugs && s.debugging {
		s.debugs, s.debugging = false, false
		e.Host.Notice("Redis synchronous debugging eval session ended")
		e.disconnect(s)
	}
}
