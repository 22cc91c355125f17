package engine

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/resp"
)

// Execute runs a client's request. args are valid during the call only.
func (e core) Execute(s *Session, args [][]byte) Status {
	r := []Request{{Args: args}}
	e.Prepare(r)
	return e.ExecutePrepared(s, &r[0])
}

// ExecutePrepared runs a request that was parsed by Prepare.
func (e core) ExecutePrepared(s *Session, r *Request) Status {
	if s.move != nil {
		return e.receiveMove(s, r.Args)
	}
	if s.Replica != nil {
		return e.executeForReplica(s, r)
	}
	if s.debugging {
		return e.debugCommand(s, r.Args)
	}
	cmd := r.cmd
	e.caller, s.lastCommand, e.more, e.asked = s, cmd, r.more && r.Bytes < quickBytesMax, int64(r.Bytes)
	status := e.dispatch(s, r)
	e.caller, e.more = nil, false
	if len(e.messages.held) > 0 {
		e.sendHeld(s)
	}
	if len(e.untimed) > 0 && (!r.more || status != Done) {
		e.shareTime()
	}
	if status == Parked {
		return Parked
	}
	s.requests++
	if s.tracking != nil {
		e.finishTracked(s, cmd)
	}
	s.lastActive = e.Now
	if s.Asking && e.endsAsking(s, r) {
		s.Asking = false
	}
	switch {
	case s.silence == skipNext:
		s.silence = skipThis
	case s.silence == skipThis && status != Blocked:
		s.silence = answerAll
	}
	if s.closing || status == Closing {
		e.endMessages(s)
		return Closing
	}
	return status
}

// executeForReplica runs a request on the link of a replica. A reply would be mistaken for a part of the stream, so a
// command with a reply closes the link (prepareClientToWrite).
func (e core) executeForReplica(s *Session, r *Request) Status {
	e.silenced.Buf = e.silenced.Buf[:0]
	e.caller, s.lastCommand = s, r.cmd
	status := e.dispatch(s, r)
	e.caller, s.lastActive = nil, e.Now
	if len(e.silenced.Buf) == 0 {
		if s.closing {
			return Closing
		}
		return status
	}
	name := "<unknown>"
	if r.cmd != nil {
		name = r.cmd.Name
	}
	if isError(e.silenced.Buf) {
		e.Host.Warn(
			fmt.Sprintf("== CRITICAL == This master is sending an error to its replica: '%s' after processing the "+
				"command '%s'", bytes.TrimSpace(e.silenced.Buf), name))
	}
	e.Host.Warn(fmt.Sprintf("Replica generated a reply to command '%s', disconnecting it: %s", name,
		strings.TrimSpace(e.DescribeClient(s))))
	return Closing
}

// endsAsking reports whether the request consumes the ASKING flag. A transaction is one request.
func (e core) endsAsking(s *Session, r *Request) bool {
	asks := r.cmd != nil && r.cmd.Name == "asking"
	return !asks && s.queue == nil
}

// Apply runs a command from our primary. It has no reply and is not propagated, because the node relays the stream
// unchanged.
func (e core) Apply(args [][]byte) {
	if reply := e.executeTrusted(args); isError(reply) {
		e.stats.unapplied++
		e.Host.Unapplied(string(args[0]), string(bytes.TrimRight(reply, "\r\n")))
	}
	e.forgetDropped()
}

// Replay runs a command of the append-only file. After an error, the rest of the file cannot be applied.
func (e core) Replay(args [][]byte) error {
	e.executeTrusted(args)
	return e.Replayed(args)
}

// ReplayInParts is Replay for a command that is not part of a transaction. If it is a long script, it is paused: once
// RunsScript returns false, call Replayed.
func (e core) ReplayInParts(args [][]byte) error {
	e.replaysAlone = true
	e.executeTrusted(args)
	e.replaysAlone = false
	if e.RunsScript() {
		return nil
	}
	return e.Replayed(args)
}

// Replayed returns the result of ReplayInParts for a script that was paused.
func (e core) Replayed(args [][]byte) error {
	reply := e.upstream.Reply.Buf
	if !isError(reply) {
		return nil
	}
	text := string(bytes.TrimRight(reply, "\r\n"))
	switch cmd, _ := e.names.lookup(args); {
	case cmd == nil:
		//lint:ignore ST1005 Redis's text
		return fmt.Errorf("Unknown command '%.64s' reading the append only file: %s", args[0], text)
	case cmd.Name == "select":
		return errors.New(text)
	}
	e.stats.unapplied++
	e.Host.Warn(fmt.Sprintf("== CRITICAL == a command of the append-only file, %.64q, failed with %.200q", args[0],
		text))
	return nil
}

func isError(reply []byte) bool { return len(reply) > 0 && reply[0] == '-' }

// executeTrusted runs a command from our primary or from a file, and returns the reply.
func (e core) executeTrusted(args [][]byte) []byte {
	e.BeginWork()
	s := &e.upstream
	s.Reply.Buf = s.Reply.Buf[:0]
	r := []Request{{Args: args}}
	e.Prepare(r)
	if r[0].cmd == nil { // renamed or disabled by rename-command
		r[0].cmd, r[0].container = table.lookup(args)
	}
	e.outgoing.relayed = true
	e.dispatch(s, &r[0])
	e.outgoing.relayed = false
	return s.Reply.Buf
}

// dispatch makes the checks that all commands share, in the order of processCommand, and then runs or queues the
// command or replies with an error.
func (e core) dispatch(s *Session, r *Request) Status {
	cmd, args := r.cmd, r.Args
	if cmd == nil {
		return e.rejectUnknown(s, r.container, args)
	}
	if s.database != e.selected {
		e.Select(s.database)
	}
	if !cmd.takes(len(args)) {
		if s.locked && !cmd.Flags.Has(NoAuth) && e.Differs(release.NoAuthFirst) {
			return e.reject(s, cmd, errNoAuth)
		}
		return e.reject(s, cmd, ErrWrongArity(cmd.ShownName()))
	}
	flags := cmd.Flags
	if cmd.FlagsOf != nil {
		flags = cmd.FlagsOf(e.Engine, args)
	}
	if flags.Has(Protected) && !e.mayDebug(s) {
		return e.reject(s, cmd, errDebugNotAllowed)
	}
	if s.guarded {
		if text := e.forbids(s, cmd, args); text != "" {
			return e.reject(s, cmd, text)
		}
	}
	if s.queue != nil && flags.Has(NoMulti) {
		return e.reject(s, cmd, e.notInTransaction(cmd))
	}

	c := e.newCall(s, cmd, args)
	c.flags = flags
	if len(e.injections) > 0 {
		if text := e.injected(c); text != "" {
			return e.rejectEarly(c, text)
		}
	}
	if len(e.relays) > 0 && e.relayed(c) {
		return Done
	}
	if e.Cluster != nil && !s.Primary && (cmd.Keys.any() || cmd.Name == "exec") {
		c.first, c.firstSlot = r.key, r.slot
		if !e.isPlainlyOurs(c) {
			if to := e.route(c); to.verdict != serveHere {
				return e.redirect(c, to)
			}
		}
	}

	allowed := flags // allowed for all requests that are about to run
	if cmd.Name == "exec" && s.queue != nil {
		flags |= s.queue.flags
		allowed &^= s.queue.lacks
	}
	if e.eviction.limit > 0 && e.refusedForMemory(s, cmd, flags) {
		return e.reject(s, cmd, errOOM)
	}
	if e.diskHasFailed() && (flags.Has(Write) || cmd.Name == "ping") && !s.Primary {
		if text := e.misconf(); text != "" {
			return e.reject(s, cmd, text)
		}
	}
	if e.minReplicas.replicas > 0 && flags.Has(Write) && !s.Primary && e.lacksReplicas() {
		return e.reject(s, cmd, errFewReplicas)
	}
	if flags.Has(Write) && e.refusesWrites() && !s.Primary {
		return e.reject(s, cmd, errReadOnlyReplica)
	}
	if s.subscribed() && s.Reply.Proto != 3 && !flags.Has(InSubscription) {
		return e.reject(s, cmd, errSubscribed(cmd.Name))
	}
	if e.replica && !allowed.Has(Stale) && !s.Primary && e.isStale() {
		return e.reject(s, cmd, errStaleReplica)
	}
	if e.loading != nil && !allowed.Has(Loading) && !s.Primary {
		return e.reject(s, cmd, errLoading)
	}
	if flags.Has(NoAsyncLoading) && !s.Primary && e.loadsAside() {
		return e.reject(s, cmd, errLoading)
	}
	if s.Replica != nil && flags.Has(Write|MayReplicate|ReadOnly) {
		return e.reject(s, cmd, errReplicaLink)
	}
	if e.scripts.running != nil && !flags.Has(AllowBusy) && !s.Primary {
		return e.whileScriptRuns(s, cmd)
	}
	if (e.pauses.any() || e.freezes()) && e.mustWait(c, flags) {
		e.park(s)
		return Parked
	}
	if s.queue != nil && !flags.Has(NotQueued) {
		if !s.watchBroken { // otherwise EXEC will fail, and is not redirected by the keys
			s.queue.add(cmd, args, flags)
		}
		c.Reply.Simple("QUEUED")
		e.countQueued(c, r)
		return Done
	}
	var status Status
	if e.slotCosts == nil || s.Primary && (!e.replica || e.loading != nil) {
		status = e.run(c)
	} else {
		status = e.runCounted(c, r)
	}
	if len(e.waits.ready) > 0 {
		now := e.Now
		e.Now = now.Add(clock.Millis(e.asleep / 1000)) // clients that waited are served after the sleep
		e.serveWaits()
		e.Now = now
	}
	return status
}

// rejectUnknown replies to an unknown command.
func (e core) rejectUnknown(s *Session, container *Command, args [][]byte) Status {
	if Is(args[0], "HOST:") || Is(args[0], "POST") {
		// a cross-protocol attack by a browser; it gets no reply (securityWarningCommand)
		return Closing
	}
	if container != nil {
		return e.reject(s, nil, errUnknownSubcommand(args[1], strings.ToUpper(container.Name)))
	}
	text := errUnknownCommand(args)
	switch {
	case s.locked && e.Differs(release.NoAuthFirst):
		text = errNoAuth
	case len(args) == 1 && e.Differs(release.ShortUnknownCommand):
		text = strings.TrimSuffix(text, ", with args beginning with: ")
	}
	return e.reject(s, nil, text)
}

// notInTransaction is the error for a command that transactions cannot contain. Valkey names it.
func (e core) notInTransaction(cmd *Command) string {
	if e.Differs(release.NameInTransactionErrors) {
		return "ERR Command '" + cmd.Name + "' not allowed inside a transaction"
	}
	return errNotInTransaction
}

// reject replies with an error to a request that was not run. An open transaction can no longer succeed; if EXEC itself
// is rejected, the transaction ends.
func (e core) reject(s *Session, cmd *Command, text string) Status {
	if cmd != nil {
		e.stats.of(cmd).rejected++
	}
	if cmd != nil && cmd.Name == "exec" {
		e.discard(s)
		text = errExecAbortedBy(text)
	} else if s.queue != nil {
		s.queue.broken = true
	}
	w := e.replyTo(s)
	mark := len(w.Buf)
	w.Error(text)
	e.stats.countError(w.Buf[mark:])
	return Done
}

// newCall returns a Call for a request, in memory that is reused.
func (e core) newCall(s *Session, cmd *Command, args [][]byte) *Call {
	c := &e.call[e.depth]
	// Clear it first and then set the fields: a composite literal would be built elsewhere and copied, 3 % of a GET.
	*c = Call{}
	c.Engine, c.Session, c.Cmd, c.Args, c.flags, c.Reply = e.Engine, s, cmd, args, cmd.Flags, e.replyTo(s)
	return c
}

// replyTo returns the writer for replies to a session. CLIENT REPLY does not suppress Pub/Sub messages.
func (e core) replyTo(s *Session) *resp.Writer {
	if (s.silence == answerAll || s.silence == skipNext) && s.Replica == nil {
		return &s.Reply
	}
	e.silenced = resp.Writer{Buf: e.silenced.Buf[:0], Proto: s.Reply.Proto}
	return &e.silenced
}

// mayDebug reports whether a client may use DEBUG (enable-debug-command).
func (e core) mayDebug(s *Session) bool {
	switch e.Config.String("enable-debug-command") {
	case "yes":
		return true
	case "local":
		return s.local()
	}
	return false
}

// run executes a command, updates its statistics and propagates its changes (call).
func (e core) run(c *Call) Status {
	if len(e.untimed) > 0 && !c.Cmd.quick {
		e.shareTime()
	}
	mark, begun := len(c.Reply.Buf), e.lap
	e.depth++
	c.Cmd.Run(c)
	e.depth--
	e.stats.commands++
	counters := e.stats.of(c.Cmd)
	counters.calls++
	switch {
	case e.Stopwatch == nil:
	case c.Cmd.quick && e.more && e.mayShareTime() && len(c.Reply.Buf)-mark < quickBytesMax:
		e.untimed = append(e.untimed, counters)
	default:
		e.lap = e.stopwatch()
		c.took = e.lap - begun
		if len(e.untimed) > 0 {
			c.took = e.share(c.took)
		}
		e.measure(c, counters)
	}
	if replied := int64(len(c.Reply.Buf) - mark); e.needsSizes(c, replied) {
		e.logSizes(c, replied)
	}
	if len(e.monitors) > 0 && !c.Cmd.Flags.Has(SkipMonitor) {
		e.feedMonitors(c)
	}
	if len(c.Reply.Buf) > mark && c.Reply.Buf[mark] == '-' {
		counters.failed++
		if !c.errorCounted {
			e.stats.countError(c.Reply.Buf[mark:])
		}
	}
	if c.Session.tracking != nil && c.Cmd.Flags.Has(ReadOnly) {
		c.noteReads()
	}
	e.conclude(c)
	return c.status
}

// conclude propagates the changes of a command.
func (e core) conclude(c *Call) {
	if c.Changes > 0 {
		e.stats.changes += c.Changes
		if !c.Rewritten && c.Cmd.Flags.Has(Write) {
			e.propagate(c.Args...)
		}
	}
	if e.depth == 0 && (e.outgoing.commands > 0 || e.outgoing.forFile != nil || e.saver.due) {
		if e.outgoing.commands > 1 {
			// these commands also delete expired keys that they come across
			e.outgoing.apart = c.Cmd.Name == "scan" || c.Cmd.Name == "randomkey"
		}
		e.flushOutgoing()
		if !c.Session.Primary { // the offset does not include the commands of our primary yet
			e.beginDueSave()
		}
	}
}
