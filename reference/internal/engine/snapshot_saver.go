package engine

import (
	"fmt"
	"strconv"

	"github.com/clusterspec/clusterspec/reference/aof"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/rdb"
)

// Saving RDB files. Redis forks a child process; here the keyspace is read in chunks between requests
// (keyspace.Snapshot), and the file contains the state at the start. SAVE does the same, and only its own client has to
// wait.

// DumpStep is a step of saving a snapshot. The first step of a run creates a temporary file, and the last one
// atomically replaces the old file.
type DumpStep struct {
	Run  uint64
	Base string // name of the new base file in appenddirname; empty: it is dbfilename
	Data []byte // append this; it belongs to the receiver
	Last bool
	Drop bool // abort the run, without a report
	// AtOnce: the step has the whole file, which must be in place before any reply of the turn is sent. It replaces
	// dump.rdb even if another run is in progress, which is then aborted if it is for dump.rdb.
	AtOnce bool
}

// saver is the state of saving.
type saver struct {
	points []savePoint
	run    *saving // snapshot in progress; nil: none
	runs   uint64
	due    bool       // start a snapshot after the running request
	asked  []*Session // clients of SAVE for it

	emptied bool    // the data set was emptied by a command, and the file may still have keys
	atOnce  *saving // snapshot with AtOnce, which must not be overtaken; nil: none

	lastSave    clock.Millis // wall; initially the start of the node
	lastTry     clock.Millis // mono
	lastFailed  bool
	lastSeconds int64 // duration of the last background save; -1: none yet
	lastAhead   int   // size of the keys that it had to write early
	saves       int   // begun, except for DEBUG RELOAD, FLUSHALL and SHUTDOWN
	// background snapshots so far: RDB files, rewrites of the append-only file, and for replicas
	beside    int
	nextCheck clock.Millis // next check of the save points (mono)
}

// saving is a snapshot in progress.
type saving struct {
	id       uint64
	base     aof.File // new base of the append-only file (aof_rewrite.go); without a name: dump.rdb
	bytes    int64    // written so far
	snapshot *snapshot
	writer   saveWriter
	waiting  []*Session // clients of SAVE
	final    bool       // for SHUTDOWN
	changes  int        // number of changes that it contains
	since    clock.Millis
	handed   bool // the host is carrying out a step and will report
	complete bool // that was the last step
	pace     pace
	total    int // number of keys
}

const (
	// dumpChunkBytes is the size of a chunk, well below a millisecond of work.
	dumpChunkBytes = 128 << 10
	// saveRetry is the time before a failed save is retried (CONFIG_BGSAVE_RETRY_DELAY).
	saveRetry clock.Millis = 5000
	// saveCheckPeriod is the time between two checks of the save points.
	saveCheckPeriod clock.Millis = 1000
)

// saving reports whether dump.rdb is being saved or about to be.
func (s *saver) saving() bool { return s.run != nil && !s.run.isBase() || s.due }

// startSaver initialises the state at the start.
func (e *Engine) startSaver() {
	e.saver.lastSave, e.saver.lastTry, e.saver.lastSeconds = e.Now.Wall, e.Now.Mono-saveRetry, -1
	e.file.rewrite.lastSeconds = -1
}

// beginDueSave starts a snapshot that a request has asked for, unless the append-only file is being rewritten. The
// request has been propagated completely, as the snapshot contains the replication offset.
func (e *Engine) beginDueSave() {
	if !e.saver.due || e.saver.run != nil {
		return
	}
	e.saver.due = false
	e.beginSave(aof.File{})
	e.saver.run.waiting, e.saver.asked = e.saver.asked, nil
	if len(e.saver.run.waiting) == 0 || e.saver.run.waiting[0].wait.reload == nil {
		e.saver.saves++
	}
	if len(e.saver.run.waiting) == 0 {
		e.saver.beside++
		e.Host.Notice(fmt.Sprintf("Background saving started by pid %d", e.Process.ID))
	}
}

// beginSave starts a snapshot: a base of the append-only file or, if that has no name, dump.rdb.
func (e *Engine) beginSave(base aof.File) { e.saver.run = e.newSave(base) }

func (e *Engine) newSave(base aof.File) *saving {
	e.finishDropping()
	w := e.beginFile(base)
	e.saver.runs++
	e.saver.lastTry = e.Now.Mono
	return &saving{
		id: e.saver.runs, base: base, snapshot: e.newSnapshot(w), writer: w, changes: e.stats.changes,
		since: e.Now.Mono, total: e.Keys(),
	}
}

// saveWriter writes keys to a file: an *rdb.Writer or an *aof.BaseWriter.
type saveWriter interface {
	keyspace.Visitor
	Len() int
	Take() []byte
	Finish() []byte
	// Database starts a database; Section starts the keys of a later one (snapshot_databases.go).
	Database(number, keys, expiring int)
	Section(number, keys, expiring int) (section keyspace.Visitor, join func())
}

// beginFile writes the beginning of a file.
func (e *Engine) beginFile(base aof.File) saveWriter {
	if base.Name != "" && !e.Config.Bool("aof-use-rdb-preamble") {
		stamp := int64(0)
		if e.Config.Bool("aof-timestamp-enabled") {
			stamp = int64(e.Now.Wall) / 1000
		}
		w := aof.NewBaseWriter(stamp)
		e.describeImports(w)
		for _, source := range e.libraries.sources() {
			w.Library(source)
		}
		return w
	}
	w := rdb.NewWriter(rdb.WriterOptions{Compress: e.Config.Bool("rdbcompression"),
		NoChecksum: !e.Config.Bool("rdbchecksum")})
	w.Aux("redis-ver", RedisVersion)
	w.Aux("redis-bits", strconv.Itoa(strconv.IntSize))
	w.Aux("ctime", strconv.FormatInt(int64(e.Now.Wall)/1000, 10))
	w.Aux("used-mem", strconv.Itoa(e.stored()))
	if e.Source != nil && e.Source.Active() && (base.Name == "" || e.Defects.Has(defect.AppendedTwice)) {
		e.describeHistory(w)
	}
	w.Aux("aof-base", strconv.Itoa(flag(base.Name != "")))
	e.describeImports(w)
	e.writeLibraries(w)
	return w
}

// describeHistory writes the replication id, offset and selected database.
func (e *Engine) describeHistory(w *rdb.Writer) {
	database := e.outgoing.selected
	if e.replica {
		database = e.upstream.database
	}
	w.Aux("repl-stream-db", strconv.Itoa(max(database, 0)))
	w.Aux("repl-id", e.Source.ID().String())
	w.Aux("repl-offset", strconv.FormatInt(e.Source.Offset(), 10))
}

// tickSaver continues a snapshot, or starts one if a save point is reached (serverCron).
func (e *Engine) tickSaver() {
	s := &e.saver
	e.beginDueSave()
	if s.run != nil {
		e.continueSave()
		return
	}
	if len(s.points) == 0 || e.Now.Mono < s.nextCheck || e.loading != nil {
		return
	}
	s.nextCheck = e.Now.Mono + saveCheckPeriod
	if s.lastFailed && e.Now.Mono-s.lastTry <= saveRetry {
		return
	}
	for _, point := range s.points {
		if e.stats.changes >= point.changes && e.Now.Wall-s.lastSave > point.millis {
			e.Host.Notice(fmt.Sprintf("%d changes in %d seconds. Saving...", point.changes, point.millis/1000))
			e.saver.due = true
			e.beginDueSave()
			e.continueSave()
			return
		}
	}
}

// saverDeadline returns when tickSaver is due (mono).
func (e *Engine) saverDeadline() clock.Millis {
	switch {
	case e.saver.run != nil && !e.saver.run.handed:
		return max(e.Now.Mono, e.saver.run.pace.next())
	case e.saver.run == nil && e.saver.due:
		return e.Now.Mono
	case e.saver.run == nil && len(e.saver.points) > 0 && e.stats.changes > 0:
		return e.saver.nextCheck
	}
	return Never
}

// continueSave passes the next step to the host, unless it is still busy with the last one.
func (e *Engine) continueSave() {
	run := e.saver.run
	if run.handed || run.pace.isEarly(e, run.total-run.snapshot.Left()) {
		return
	}
	run.handed = true
	step := DumpStep{Run: run.id, Base: run.base.Name}
	if run.snapshot.Continue(func() bool {
		return run.writer.Len() >= dumpChunkBytes || run.pace.endsStep(run.total-run.snapshot.Left())
	}) {
		step.Data, step.Last = run.writer.Finish(), true
	} else {
		step.Data = run.writer.Take()
	}
	run.pace.keys = run.total - run.snapshot.Left()
	run.bytes += int64(len(step.Data))
	e.Host.Dump(step)
	run.complete = step.Last
}

// Dumped reports the result of a step. After the last one, the file is in place.
func (e *Engine) Dumped(id uint64, err error) {
	if run := e.saver.atOnce; run != nil && run.id == id {
		e.saver.atOnce = nil
		e.saved(run, err)
		return
	}
	run := e.saver.run
	if run == nil || run.id != id {
		return // the run was aborted
	}
	run.handed = false
	if err == nil && !run.complete {
		return
	}
	ahead := run.snapshot.Ahead()
	run.snapshot.Stop()
	e.saver.run = nil
	if run.isBase() {
		e.file.rewrite.lastAhead = ahead
		e.baseSaved(run, err)
		return
	}
	background := len(run.waiting) == 0 && !run.final
	e.saved(run, err)
	if background {
		e.saver.lastFailed = err != nil // only a failed background save rejects writes; clients of SAVE get an error
		e.saver.lastSeconds, e.saver.lastAhead = seconds(e.Now.Mono-run.since), ahead
		if err == nil {
			e.Host.Notice("Background saving terminated with success")
		} else {
			e.Host.Warn("Background saving error")
		}
	}
	e.answerSave(run.waiting, err == nil)
	if run.final {
		e.finalSaved(err == nil)
	}
}

// saved updates the state after dump.rdb was saved, or failed.
func (e *Engine) saved(run *saving, err error) {
	if err != nil {
		e.Host.Warn(err.Error())
		return
	}
	e.Host.Notice("DB saved on disk")
	e.saver.lastSave = e.Now.Wall
	e.saver.lastFailed = false
	e.stats.changes -= run.changes
	if e.Defects.Has(defect.SaveForgetsWrites) {
		e.stats.changes = 0
	}
}

// answerSave replies to the clients of SAVE.
func (e *Engine) answerSave(waiting []*Session, saved bool) {
	for _, s := range waiting {
		switch {
		case !saved:
			s.lateReply().Error("ERR")
		case s.wait.reload != nil:
			e.reloaded(s, e.reload(e.wholeSnapshot(), *s.wait.reload))
		default:
			s.lateReply().Simple("OK")
		}
		e.Unblock(s)
	}
}

// dropSave aborts the snapshot in progress, if any.
func (e *Engine) dropSave() {
	run := e.saver.run
	if run == nil {
		return
	}
	run.snapshot.Stop()
	e.saver.run = nil
	e.Host.Dump(DumpStep{Run: run.id, Drop: true})
	e.answerSave(run.waiting, false)
}

// emptied updates the RDB file after a command has emptied the data set, so that a restart does not restore it
// (flushAllDataAndResetRDB). Clients of SAVE get a new snapshot.
func (e *Engine) emptied() {
	s := &e.saver
	if s.run != nil && s.run.final || e.loading != nil {
		return
	}
	if s.run != nil && !s.run.isBase() {
		s.asked = append(s.asked, s.run.waiting...)
		s.run.waiting = nil
		s.due = len(s.asked) > 0
		e.dropSave()
	}
	s.emptied = len(s.points) > 0 && !e.Defects.Has(defect.FlushedComeBack)
	e.restartFullSyncs()
}

// SaveEmptied saves a data set that was emptied in this turn, before any reply is sent. It is small, as it contains
// only keys written since.
func (e *Engine) SaveEmptied() {
	s := &e.saver
	if !s.emptied {
		return
	}
	s.emptied = false
	run := e.newSave(aof.File{})
	run.snapshot.Continue(func() bool { return false })
	s.atOnce = run
	e.Host.Dump(DumpStep{Run: run.id, Data: run.writer.Finish(), Last: true, AtOnce: true})
}

// forgetSaver removes a closed session.
func (e *Engine) forgetSaver(s *Session) {
	remove(&e.saver.asked, s)
	remove(&e.file.readers, s)
	if e.saver.run != nil {
		remove(&e.saver.run.waiting, s)
	}
}

// errMisconf is the error for writes after a failed save (stop-writes-on-bgsave-error).
const errMisconf = "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. " +
	"Commands that may modify the data set are disabled, because this instance is configured to report errors during " +
	"writes if RDB snapshotting fails (stop-writes-on-bgsave-error option). Please check the Redis logs for details " +
	"about the RDB error."

// diskHasFailed reports whether misconf may have an error.
func (e *Engine) diskHasFailed() bool { return e.saver.lastFailed || e.file.failure != "" }

// misconf returns the error for writes if the last save, or writing the append-only file, has failed; otherwise an
// empty text.
func (e *Engine) misconf() string {
	switch {
	case e.saver.lastFailed && len(e.saver.points) > 0 && e.Config.Bool("stop-writes-on-bgsave-error"):
		return errMisconf
	case e.file.failure != "":
		return "MISCONF Errors writing to the AOF file: " + e.file.failure
	}
	return ""
}
