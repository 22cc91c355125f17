package engine

import (
	"fmt"

	"github.com/clusterspec/clusterspec/reference/aof"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
)

// Shutdown, by SHUTDOWN or a signal (prepareForShutdown, finishShutdown). A primary first pauses writes until its
// replicas have caught up or shutdown-timeout has passed. Then it saves a snapshot if there are save points or SAVE was
// given, promotes a replica if FAILOVER was given (Valkey 9), and stops.

// shutdownCommands is SHUTDOWN.
var shutdownCommands = []Command{
	{
		Name: "shutdown", Arity: -1, Flags: Admin | NoScript | Loading | Stale | NoMulti | AllowBusy,
		Group: "server", Since: "1.0.0",
		Complexity: "O(N) in the number of keys if they are saved, otherwise O(1)",
		Summary:    "Stops the node, after it has saved the data if so configured", Run: shutdown,
	},
}

// ShutdownHow has the options of SHUTDOWN.
type ShutdownHow struct {
	Save, NoSave, Now, Force bool
	Safe                     bool // fail on a primary with slots (Valkey 9)
	Failover                 bool // promote a replica at the end (Valkey 9)
}

// pendingShutdown is a shutdown in progress.
type pendingShutdown struct {
	how     ShutdownHow
	until   clock.Millis // deadline for replicas to catch up (mono)
	saving  bool
	waiting []*Session // clients of SHUTDOWN: they get a reply only if it fails
}

const (
	errShutdown    = "ERR Errors trying to SHUTDOWN. Check logs."
	shutdownErrors = "Errors trying to shut down the server. Check the logs for more information." // in the log
)

// shutdown replies only if it fails: otherwise the connection is closed.
func shutdown(c *Call) {
	var how ShutdownHow
	abort := false
	for _, word := range c.Args[1:] {
		switch {
		case Is(word, "SAVE"):
			how.Save = true
		case Is(word, "NOSAVE"):
			how.NoSave = true
		case Is(word, "NOW"):
			how.Now = true
		case Is(word, "FORCE"):
			how.Force = true
		case Is(word, "SAFE"):
			how.Safe = true
		case Is(word, "FAILOVER"):
			how.Failover = true
		case Is(word, "ABORT"):
			abort = true
		default:
			c.Error(ErrSyntax)
			return
		}
	}
	switch {
	case abort && how != ShutdownHow{}, how.Save && how.NoSave:
		c.Error(ErrSyntax)
	case how.Failover && c.Cluster == nil:
		c.Error("ERR SHUTDOWN FAILOVER is only supported in cluster mode.")
	case abort && c.shuttingDown == nil:
		c.Error("ERR No shutdown in progress.")
	case abort:
		c.Host.Warn("Shutdown manually aborted.")
		c.shutdownFailed()
		c.OK()
	case !how.NoSave && c.scripts.running != nil: // the data may be changed in part
		c.Error(c.scripts.running.busy())
	default:
		c.Block(0, nil)
		c.Session.wait.stays = true
		c.Host.Warn("User requested shutdown...")
		c.shutdownFor(how, c.Session)
	}
}

// Shutdown starts to stop the node. Now skips the wait of a shutdown in progress.
func (e *Engine) Shutdown(how ShutdownHow) { e.shutdownFor(how) }

// Ending reports whether the node is shutting down.
func (e *Engine) Ending() bool { return e.shuttingDown != nil }

// shutdownFor is Shutdown for clients that get an error if it fails.
func (e *Engine) shutdownFor(how ShutdownHow, waiting ...*Session) {
	if e.loading != nil {
		how.NoSave, how.Save = true, false // an incomplete data set must not replace the file
	}
	if e.shuttingDown == nil {
		e.shuttingDown = &pendingShutdown{until: e.Now.Mono + 1000*e.Config.Millis("shutdown-timeout")}
		e.pauses.shutdown = pause{until: Never}
		if !how.Now && !e.replicasHaveAll() {
			e.Host.Notice("Waiting for replicas before shutting down.")
		}
	}
	e.shuttingDown.how = how
	e.shuttingDown.waiting = append(e.shuttingDown.waiting, waiting...)
	if how.Now {
		e.shuttingDown.until = e.Now.Mono
	}
	e.tickShutdown()
}

// replicasHaveAll reports whether all replicas have caught up.
func (e *Engine) replicasHaveAll() bool {
	if e.replica || e.Defects.Has(defect.StopsAtOnce) {
		return true
	}
	for _, s := range e.replicas {
		if s.Replica.AckOffset != e.Source.Offset() {
			return false
		}
	}
	return true
}

// holdsSignal reports whether a shutdown by signal has to wait because of DEBUG PAUSE-CRON.
func (e *Engine) holdsSignal() bool {
	return e.debugging.cronPaused && len(e.shuttingDown.waiting) == 0 && !e.shuttingDown.how.Now
}

// tickShutdown continues when replicas have caught up or the deadline has passed.
func (e *Engine) tickShutdown() {
	end := e.shuttingDown
	if end == nil || end.saving || e.holdsSignal() || e.Now.Mono < end.until && !e.replicasHaveAll() || e.awaitsBase() {
		return
	}
	inSync := 0
	for _, s := range e.replicas {
		lag := e.Source.Offset() - s.Replica.AckOffset
		if lag == 0 {
			inSync++
		} else if !e.replica {
			e.Host.Warn(fmt.Sprintf("Lagging replica %s reported offset %d behind master, lag=%d, state=online.",
				s.replicaIP(), lag, seconds(e.Now.Mono-s.Replica.AckAt)))
		}
	}
	if len(e.replicas) > 0 && !e.replica {
		e.Host.Notice(fmt.Sprintf("%d of %d replicas are in sync when shutting down.", inSync, len(e.replicas)))
	}
	if end.how.Safe && e.Cluster != nil && !e.replica && e.Cluster.Myself().SlotCount() > 0 {
		e.Host.Warn("This is a primary with slots: without it the cluster may go down.")
		if !end.how.Force {
			e.shutdownFailed()
			return
		}
	}
	if len(end.waiting) > 0 && !end.how.Force && e.file.phase == fileBegins {
		e.Host.Warn("Writing initial AOF, can't exit.")
		e.Host.Warn(shutdownErrors)
		e.shutdownFailed()
		return
	}
	if e.saver.run != nil {
		e.Host.Warn("A snapshot is being saved. Giving it up!")
		e.dropSave()
	}
	if !end.how.Save && (end.how.NoSave || len(e.saver.points) == 0) {
		e.end()
		return
	}
	e.Host.Notice("Saving the final RDB snapshot before exiting.")
	end.saving = true
	e.pauses.shutdown.all = true // further writes would be lost
	e.beginSave(aof.File{})
	e.saver.run.final = true
	e.continueSave()
}

// shutdownDeadline returns when tickShutdown is due (mono).
func (e *Engine) shutdownDeadline() clock.Millis {
	if e.shuttingDown == nil || e.shuttingDown.saving || e.holdsSignal() || e.awaitsBase() {
		return Never
	}
	return e.shuttingDown.until
}

// finalSaved stops the node after its last snapshot, or aborts the shutdown if saving failed.
func (e *Engine) finalSaved(saved bool) {
	switch {
	case saved:
		e.end()
	case e.shuttingDown.how.Force:
		e.Host.Warn("Error trying to save the DB, but will exit anyway: FORCE was said.")
		e.end()
	default:
		e.Host.Warn("Error trying to save the DB, can't exit.")
		e.Host.Warn(shutdownErrors)
		e.shutdownFailed()
	}
}

func (e *Engine) end() {
	if e.shuttingDown != nil && e.shuttingDown.how.Failover && e.Cluster != nil && !e.replica {
		e.handOver()
	}
	e.file.closing = true // fsync the append-only file
	e.Host.Shutdown()
}

// handOver promotes a replica that has caught up, with the last command of our stream, as in Valkey. All replicas
// receive it; the others ignore it.
func (e *Engine) handOver() {
	for _, s := range e.replicas {
		if id := s.Replica.NodeID; id != "" && s.Replica.AckOffset == e.Source.Offset() {
			e.Host.Notice("Handing over to replica " + id)
			e.tellReplicas([]byte("CLUSTER"), []byte("FAILOVER"), []byte("FORCE"), []byte("REPLICAID"), []byte(id))
			return
		}
	}
	e.Host.Notice("Unable to find a replica to perform the auto failover on shutdown.")
}

// shutdownFailed aborts the shutdown and ends its pause.
func (e *Engine) shutdownFailed() {
	waiting := e.shuttingDown.waiting
	e.shuttingDown = nil
	e.pauses.shutdown = pause{}
	for _, s := range waiting {
		s.lateReply().Error(errShutdown)
		e.Unblock(s)
	}
	e.resumeParked()
}
