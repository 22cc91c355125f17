package engine

import (
	"fmt"
	"math"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/script"
)

// Long-running scripts. Redis serves other clients from within such a script; here, the script is paused and continues
// in the next turn. Until it ends, no other client can access data.

// running is a paused script or function.
type running struct {
	*scriptRun
	interpreter *script.Interpreter
	name        string        // of the script or the function
	call        Call          // the command that runs it
	begun       clock.Instant // start, which is also the time that the script sees
	changes     changes       // changes so far, for replicas
	forFile     *changes      // changes so far, for the append-only file
	saysBusy    bool          // other clients get BUSY
	relayed     bool          // its changes are not propagated, because they come from a file
	isFunction  bool
}

// Limits in milliseconds, for an ordinary machine.
const (
	firstSlice = 50
	nextSlice  = 10
	holdMax    = 500    // where a script cannot be paused
	totalMax   = 60_000 // after which any script is stopped
)

// scriptLimit returns the limits of a script. In a transaction it cannot be paused.
func (c *Call) scriptLimit() script.Limit {
	total := max(scriptInstructions(totalMax), c.scripts.instructions)
	if c.InTransaction || c.Session.Primary && !c.replaysAlone {
		return script.Limit{Slice: c.scripts.instructions, Total: c.scripts.instructions}
	}
	return script.Limit{Slice: scriptInstructions(firstSlice), Total: total,
		Hold: min(scriptInstructions(holdMax), c.scripts.instructions)}
}

// pauseScript blocks the client until the script has ended.
func (c *Call) pauseScript(run *scriptRun, in *script.Interpreter, name string) {
	if c.Session.debugging = in.Stopped(); !c.Session.debugging {
		c.Block(0, nil)
	}
	r := &running{scriptRun: run, interpreter: in, name: name, begun: c.Now, isFunction: in != &c.scripts.interpreter}
	r.call = *c
	r.call.Args = make([][]byte, len(c.Args))
	for i, arg := range c.Args {
		r.call.Args[i] = append([]byte(nil), arg...)
	}
	run.c = &r.call
	r.relayed = c.outgoing.relayed
	c.scripts.running = r
	r.setAside()
}

// setAside stores the changes of the script, which are propagated at its end.
func (r *running) setAside() {
	o := &r.call.Engine.outgoing
	r.changes, r.forFile = o.changes, o.forFile
	o.changes, o.forFile = changes{}, nil
}

// continueScript resumes the paused script.
func (e *Engine) continueScript() {
	r := e.scripts.running
	if !r.saysBusy && e.Now.Mono >= e.busyAt() {
		r.saysBusy = true
		e.Host.Warn(fmt.Sprintf("Slow script detected: still in execution after %d milliseconds. You can try killing "+
			"the script using the %s command. Script name is: %s.", e.Now.Mono-r.begun.Mono, r.killCommand(), r.name))
		e.resumeParked() // they get BUSY now
	}
	if r.interpreter.Stopped() {
		return
	}
	e.resumeScript(func(c *Call) script.Outcome {
		return r.interpreter.Continue(scriptInstructions(nextSlice),
			c.Reply)
	})
	if r.interpreter.Stopped() {
		e.Unblock(r.call.Session)
	}
}

// scriptDeadline returns when continueScript is due (mono).
func (e *Engine) scriptDeadline() clock.Millis {
	switch r := e.scripts.running; {
	case !r.interpreter.Stopped():
		return e.Now.Mono
	case r.saysBusy:
		return Never
	}
	return e.busyAt()
}

// busyAt returns when other clients get BUSY (mono).
func (e *Engine) busyAt() clock.Millis {
	if after := e.busyAfter(); after < math.MaxInt64 {
		return e.scripts.running.begun.Mono + after
	}
	return Never
}

// RunsScript reports whether a script is paused.
func (e *Engine) RunsScript() bool { return e.scripts.running != nil }

// killCommand returns the command that stops the script.
func (r *running) killCommand() string {
	if r.isFunction {
		return "FUNCTION KILL"
	}
	return "SCRIPT KILL"
}

// busyAfter returns when other clients get BUSY (busy-reply-threshold).
func (e *Engine) busyAfter() clock.Millis {
	if after := clock.Millis(e.Config.Int("busy-reply-threshold")); after > 0 {
		return after
	}
	return math.MaxInt64
}

// resumeScript continues or ends the paused script, and replies to its client if it has ended.
func (e *Engine) resumeScript(work func(c *Call) script.Outcome) {
	r, now := e.scripts.running, e.Now
	c := &r.call
	c.Reply = e.replyTo(c.Session)
	if !e.Defects.Has(defect.TimeGoesOnInScripts) {
		e.Now = r.begun
	}
	if e.Defects.Has(defect.LongScriptsInPart) {
		r.changes = changes{}
	}
	e.outgoing.changes, e.outgoing.forFile, e.outgoing.relayed = r.changes, r.forFile, r.relayed
	defer func() { e.outgoing.relayed = false }()
	e.Select(c.Session.database)
	e.depth++
	outcome := work(c)
	e.depth--
	e.Now = now
	if outcome.Paused {
		r.setAside()
		return
	}
	e.scripts.running = nil
	c.leaveScript(r.scriptRun)
	e.conclude(c)
	e.endDebugging(c.Session)
	e.Unblock(c.Session)
	e.resumeParked()
}

// Errors for other clients while a script runs.
const (
	errBusyScript   = "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE."
	errBusyFunction = "BUSY Redis is busy running a script. You can only call FUNCTION KILL or SHUTDOWN NOSAVE."
)

func (r *running) busy() string {
	if r.isFunction {
		return errBusyFunction
	}
	return errBusyScript
}

// whileScriptRuns makes a request wait for the running script, or rejects it with BUSY.
func (e *Engine) whileScriptRuns(s *Session, cmd *Command) Status {
	if !e.scripts.running.saysBusy {
		e.park(s)
		return Parked
	}
	return e.reject(s, cmd, e.scripts.running.busy())
}

func scriptKill(c *Call) { c.killRunning(false) }

func functionKill(c *Call) { c.killRunning(true) }

// killRunning stops the paused script or function (scriptKill).
func (c *Call) killRunning(function bool) {
	r := c.scripts.running
	switch {
	case r == nil:
		c.Error("NOTBUSY No scripts in execution right now.")
	case r.wrote:
		c.Error("UNKILLABLE Sorry the script already executed write commands against the dataset. You can either " +
			"wait the script termination or kill the server in a hard way using the SHUTDOWN NOSAVE command.")
	case function != r.isFunction:
		c.Error(r.busy())
	default:
		c.OK()
		c.killScript()
	}
}

// killScript ends the paused script with an error.
func (e *Engine) killScript() {
	r := e.scripts.running
	e.resumeScript(func(c *Call) script.Outcome {
		r.interpreter.Kill(c.Reply)
		return script.Outcome{}
	})
}

// describeRunning writes the running script for FUNCTION STATS.
func (c *Call) describeRunning() {
	r, w := c.scripts.running, c.Reply
	if r == nil {
		w.Null()
		return
	}
	w.Map(3)
	w.BulkString("name")
	w.BulkString(r.name)
	w.BulkString("command")
	w.Array(len(r.call.Args))
	for _, arg := range r.call.Args {
		w.Bulk(arg)
	}
	w.BulkString("duration_ms")
	w.Int(int64(c.Now.Mono - r.begun.Mono))
}
