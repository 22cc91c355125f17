package engine

import (
	"fmt"

	"github.com/clusterspec/clusterspec/reference/acl"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/script"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Running scripts and functions, and the commands that they call.

// runScript runs a script with the keys and arguments of the request (evalGenericCommand, scriptPrepareForRun).
func (c *Call) runScript(s *script.Script, keys int) {
	c.runProgram(s.Flags, keys, &c.scripts.interpreter, s.SHA,
		func(run *scriptRun, limit script.Limit, keys, args [][]byte) script.Outcome {
			return c.scripts.interpreter.RunInSlices(s, run, limit, keys, args, c.Reply)
		})
}

// runProgram runs a script or function. The first n of its arguments are keys.
func (c *Call) runProgram(flags script.Flags, n int, in *script.Interpreter, name string, program program) {
	in.Chance = &c.scripts.chance
	words := c.Args[3:]
	readOnly := c.Cmd.Flags.Has(ReadOnly) && !c.Defects.Has(defect.ReadingScriptsWrite)
	declared := !flags.Has(script.Undeclared)
	writes := declared && !flags.Has(script.NoWrites)
	switch {
	case declared && flags.Has(script.NoCluster) && c.Cluster != nil:
		c.Error("ERR Can not run script on cluster, 'no-cluster' flag is set.")
		return
	case !flags.Has(script.AllowStale) && !c.Session.Primary && c.isStale():
		c.Error(errStaleReplica)
		return
	case writes && c.refusesWrites() && !c.Session.Primary:
		c.Error("READONLY Can not run script with write flag on readonly replica.")
		return
	case writes && readOnly:
		c.Error("ERR Can not execute a script with write flag using *_ro command.")
		return
	case writes && c.lacksReplicas():
		c.Error(errFewReplicas)
		return
	case writes && !flags.Has(script.AllowOOM) && c.eviction.exhausted:
		c.Error("OOM allow-oom flag is not set on the script, can not run it when used memory > 'maxmemory'")
		return
	}
	run := &scriptRun{c: c, readOnly: readOnly || declared && !writes, anySlot: !declared ||
		flags.Has(script.AllowCrossSlot) && !c.Defects.Has(defect.CrossSlotFlagIgnored) ||
		c.Defects.Has(defect.ScriptsCrossSlots), allowOOM: declared && flags.Has(script.AllowOOM), slot: -1,
		database: c.selected}
	if n > 0 {
		run.slot = int(c.SlotOf(words[0]))
	}
	mark := len(c.Reply.Buf)
	outcome := program(run, c.scriptLimit(), words[:n], words[n:])
	if c.Defects.Has(defect.FailedScriptNotReplicated) && isError(c.Reply.Buf[mark:]) {
		c.outgoing.buf, c.outgoing.commands = c.outgoing.buf[:0], 0
	}
	if outcome.Paused {
		c.pauseScript(run, in, name)
		return
	}
	c.leaveScript(run)
	c.errorCounted = outcome.Counted
}

// leaveScript restores the client's database, because SELECT in a script affects only the script.
func (c *Call) leaveScript(run *scriptRun) {
	if run.unfinished != nil { // the interpreter has survived that, but the data may be damaged
		panic("command: " + run.unfinished.Name + " has panicked in a script: " + run.lastWarning)
	}
	c.Session.database = run.database
	c.Select(run.database)
}

// program starts a script or function.
type program func(run *scriptRun, limit script.Limit, keys, args [][]byte) script.Outcome

// scriptRun runs the commands of a script. It is a script.Host.
type scriptRun struct {
	c        *Call
	readOnly bool
	anySlot  bool // keys in several slots are allowed
	slot     int  // slot of the keys so far; -1: none
	database int  // selected database of the client
	wrote    bool
	allowOOM bool // writes are allowed above maxmemory
	reply    resp.Writer
	keeps    excludedTargets

	unfinished  *Command // the command that is running, or has panicked
	lastWarning string   // after a panic, its stack
}

// Direct is redis.set_repl.
func (r *scriptRun) Direct(replicas, file bool) { r.keeps = excludedTargets{!replicas, !file} }

// Call runs a command for the script (scriptCall).
func (r *scriptRun) Call(args [][]byte, proto int, _ bool) []byte {
	if r.c.Defects.Has(defect.ScriptsGetResp3) {
		proto = max(proto, r.c.Session.Reply.Proto)
	}
	r.reply = resp.Writer{Buf: r.reply.Buf[:0], Proto: proto, Shortest: r.c.Session.Reply.Shortest}
	e := r.c.Engine
	cmd, _ := r.c.names.lookup(args)
	if problem := r.refuses(cmd, args); problem != "" {
		return r.refuse(cmd, problem)
	}
	inner := e.newCall(r.c.Session, cmd, args)
	inner.Reply, inner.InTransaction, inner.InScript, inner.script = &r.reply, true, true, r.c
	if cmd.Flags.Has(Write) {
		r.wrote = true
		if e.freezes() && e.touchesFrozen(inner) {
			return r.refuse(cmd,
				"TRYAGAIN Script attempted to write a key that is on its way to another node: name the keys of the "+
					"script, and it waits for them")
		}
	}
	if problem := r.routingError(inner); problem != "" {
		return r.refuse(cmd, problem)
	}
	e.outgoing.excluded = r.keeps
	if e.outgoing.commands > 0 && e.Defects.Has(defect.ScriptReplicatesFirstWrite) {
		e.outgoing.excluded.fromReplicas = true
	}
	r.unfinished = cmd
	e.run(inner)
	r.unfinished = nil
	e.outgoing.excluded = excludedTargets{}
	r.c.anySlot = r.anySlot
	if len(r.reply.Buf) == 0 { // the command has replied to the client itself
		r.reply.NullArray()
	}
	return r.reply.Buf
}

// refuse returns an error to the script, and counts it for the command, if there is one.
func (r *scriptRun) refuse(cmd *Command, text string) []byte {
	if cmd != nil {
		r.c.stats.of(cmd).rejected++
	}
	r.reply.Error(text)
	r.c.stats.countError(r.reply.Buf)
	return r.reply.Buf
}

// refuses returns why a command may not run, or an empty text.
func (r *scriptRun) refuses(cmd *Command, args [][]byte) string {
	e := r.c.Engine
	obeyed := r.c.Session.Primary
	switch {
	case cmd == nil:
		return e.scripts.fresh.Worded(script.ErrUnknownCommand)
	case !cmd.takes(len(args)):
		return e.scripts.fresh.Worded(script.ErrArity)
	case cmd.Flags.Has(NoScript) && !e.debugging.allowsDenyScripts:
		return e.scripts.fresh.Worded(script.ErrNotAllowed)
	case r.c.Session.guarded && !e.Defects.Has(defect.ScriptsUnguarded):
		if problem := e.forbidsScript(r.c.Session, cmd, args); problem != "" {
			return problem
		}
	}
	switch {
	case !cmd.Flags.Has(Stale) && !obeyed && e.isStale():
		return "ERR Can not execute the command on a stale replica"
	case r.readOnly && cmd.Flags.Has(Write|MayReplicate):
		return "ERR Write commands are not allowed from read-only scripts."
	case r.wrote || obeyed:
		return ""
	case cmd.Flags.Has(Write) && e.refusesWrites() && !e.Defects.Has(defect.ScriptsWriteOnReplica):
		return errReadOnlyReplica
	}
	if cmd.Flags.Has(Write) {
		if problem := e.misconf(); problem != "" {
			return problem
		}
		if e.lacksReplicas() && !e.Defects.Has(defect.ScriptsNeedNoReplicas) {
			return errFewReplicas
		}
	}
	if cmd.Flags.Has(DenyOOM) && e.eviction.exhausted && !r.allowOOM && !e.Defects.Has(defect.ScriptsWriteWhenFull) {
		return errOOM
	}
	return ""
}

// routingError returns why the script may not use the keys of a command, or an empty text (scriptVerifyClusterState).
func (r *scriptRun) routingError(inner *Call) string {
	e := r.c.Engine
	if e.scripts.stopped || r.c.Session.Primary && e.replica && e.Defects.Has(defect.PrimaryScriptsRefused) {
		return "ERR Script attempted to access a non local key in a cluster node"
	}
	if e.Cluster == nil || r.c.Session.Primary || !inner.Cmd.Keys.any() {
		return ""
	}
	asking := r.c.Session.Asking
	r.c.Session.Asking = asking && !e.Defects.Has(defect.ScriptsForgetAsking)
	verdict := e.route(inner).verdict
	if e.Defects.Has(defect.ScriptRecreatesMoved) && verdict == ask {
		verdict = serveHere
	}
	if verdict == moved && e.Defects.Has(defect.ScriptsReachAnywhere) {
		verdict = serveHere
	}
	if verdict == crossSlot && e.Defects.Has(defect.OneScriptStopsAll) {
		e.scripts.stopped = true
	}
	if r.slot >= 0 && e.Defects.Has(defect.DeclaredSlotForAll) {
		inner.firstSlot = slot.Slot(r.slot)
	}
	r.c.Session.Asking = asking
	switch verdict {
	case serveHere:
	case clusterDown:
		return "ERR Script attempted to execute a command while the cluster is down"
	case clusterDownForWrites:
		if e.Defects.Has(defect.ScriptsWriteWhileDown) {
			return ""
		}
		return "ERR Script attempted to execute a write command while the cluster is down and readonly"
	case crossSlot:
		if e.Differs(release.CommandInScriptErrors) {
			return fmt.Sprintf("ERR Command '%s' in script attempted to access keys that don't hash to the same slot",
				inner.Args[0])
		}
		fallthrough
	default:
		return "ERR Script attempted to access a non local key in a cluster node"
	}
	if r.anySlot || inner.first == nil {
		return ""
	}
	if r.slot >= 0 && r.slot != int(inner.firstSlot) {
		return "ERR Script attempted to access keys that do not hash to the same slot"
	}
	r.slot = int(inner.firstSlot)
	return ""
}

// Allowed reports whether a command exists, and whether the user may run it with these arguments.
func (r *scriptRun) Allowed(args [][]byte) (allowed, known bool) {
	cmd, _ := r.c.names.lookup(args)
	if cmd == nil || !r.Takes(args) {
		return false, cmd != nil
	}
	s := r.c.Session
	return !s.guarded || s.user.Check(r.c.aclRequest(s.user, s.database, cmd, args)).Reason == acl.Allowed, true
}

// Takes reports whether a command that exists takes this number of arguments. Older releases do not check.
func (r *scriptRun) Takes(args [][]byte) bool {
	cmd, _ := r.c.names.lookup(args)
	return cmd.takes(len(args)) || !r.c.Differs(release.ACLCheckCmdArity)
}

// Differs tells the interpreter which release to word its errors like.
func (r *scriptRun) Differs(f release.Feature) bool { return r.c.Differs(f) }

// Log writes a line of the script to the log.
func (r *scriptRun) Log(level int, line string) {
	const warning = 3
	if level == warning {
		r.c.Host.Warn(line)
		r.lastWarning = line
	} else if level > 1 || r.c.Config.String("loglevel") == "debug" ||
		level == 1 && r.c.Config.String("loglevel") == "verbose" {
		r.c.Host.Notice(line)
	}
}
