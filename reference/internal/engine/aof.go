package engine

import (
	"errors"
	"fmt"

	"github.com/clusterspec/clusterspec/reference/aof"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/defect"
)

// The append-only file. It contains what replicas receive (replication_propagate.go), and is written once per turn
// before the replies are sent. aof_rewrite.go rewrites it, and package node reads it.

// AppendStep is the work on the append-only file that is due before any reply of a turn is sent. The steps are in the
// order of the fields, unless Switch.First is set.
type AppendStep struct {
	Data []byte // append to the open file; the slice belongs to the engine
	Sync bool   // fsync the open file
	// Flush asks for an fsync in the background. Call Engine.Flushed when it is done.
	Flush  bool
	Switch *FileSwitch // nil: the same files
}

// FileSwitch changes the files of the append-only file. Names are relative to appenddirname.
type FileSwitch struct {
	First    bool   // no file is open yet: create it before writing the data
	Cut      string // file to truncate to Keep bytes; empty: none
	Keep     int64
	Open     string   // the file for all further data; empty: the same as before
	Fresh    bool     // create Open, replacing any file of that name
	Manifest []byte   // replaces the manifest, durably and after all data is written; nil: no change
	Remove   []string // obsolete files, to be deleted last
}

// appendOnly is the state of the append-only file.
type appendOnly struct {
	phase              filePhase
	recording          bool   // changes are added to buf
	buf                []byte // not yet written
	nextTurn, thisTurn []byte // commands of propagateAfterSave
	selected           int    // selected database in the open file; noDatabase: SELECT has to come first
	stampedAt          int64  // last check for a timestamp annotation, in Unix seconds

	manifest aof.Manifest
	change   *FileSwitch       // to be made after the data is written; nil: none
	changed  func(error) error // gets the result of change; an error it returns stops the node
	written  int64             // bytes written since the node started
	durable  onDisk
	openSize int64 // size of the open file
	restSize int64 // size of the other files
	baseSize int64 // total size after the last rewrite

	fsync     fsyncPolicy
	unsynced  bool // the open file needs an fsync
	syncing   bool // the last AppendStep asked for an fsync
	closing   bool // the node is shutting down
	flushing  bool
	flushes   onDisk       // what the running fsync makes durable
	flushedAt clock.Millis // start of the last fsync (mono)
	failure   string       // the last write or fsync error; empty: none
	retryAt   clock.Millis // mono

	rewrite rewriting
	readers []*Session // DEBUG LOADAOF
}

// filePhase is the state of the append-only file.
type filePhase uint8

const (
	fileOff    filePhase = iota
	fileBegins           // appendonly was switched on, and the first base file is not complete
	fileOn
)

// fsyncPolicy is the value of appendfsync.
type fsyncPolicy uint8

const (
	fsyncEverySecond fsyncPolicy = iota
	fsyncAlways
	fsyncNever
)

func fsyncPolicyOf(text string) fsyncPolicy {
	switch text {
	case "always":
		return fsyncAlways
	case "no":
		return fsyncNever
	}
	return fsyncEverySecond
}

const (
	// flushPeriod is the time between two fsyncs with appendfsync everysec.
	flushPeriod clock.Millis = 1000
	// appendRetry is the time after which a failed write is tried again.
	appendRetry clock.Millis = 1000
	// recordKeptBytes is the largest buffer that is kept for later turns.
	recordKeptBytes = 1 << 20
)

// Record appends commands from our primary that have been executed in one database.
func (e *Engine) Record(commands []byte) { e.RecordFrom(e.upstream.database, commands) }

// RecordFrom appends commands that may contain SELECT. before is the database selected ahead of them.
func (e *Engine) RecordFrom(before int, commands []byte) {
	if e.file.recording {
		e.record(&changes{buf: commands, first: before, last: e.upstream.database}, false)
	}
}

// record appends commands; together makes them a transaction.
func (e *Engine) record(c *changes, together bool) {
	f := &e.file
	if e.saver.run != nil && f.phase == fileOn && e.saver.run.isBase() && e.Defects.Has(defect.RewriteLosesWrites) {
		return
	}
	if now := int64(e.Now.Wall) / 1000; now > f.stampedAt {
		f.stampedAt = now
		if e.Config.Bool("aof-timestamp-enabled") {
			f.buf = fmt.Appendf(f.buf, "#TS:%d\r\n", now)
		}
	}
	f.buf = e.appendHead(f.buf, f.selected != c.first, c.first, together)
	f.selected = c.last
	f.buf = append(f.buf, c.buf...)
	if together {
		f.buf = append(f.buf, streamExec...)
	}
}

// AppendStep returns the work on the append-only file at the end of a turn, or nil. The caller has to call Appended,
// and then FilesSwitched if there is a Switch.
func (e *Engine) AppendStep() *AppendStep {
	f := &e.file
	if f.thisTurn != nil || f.nextTurn != nil {
		if f.recording {
			f.buf = append(f.buf, f.thisTurn...)
		}
		f.thisTurn, f.nextTurn = f.nextTurn, nil
	}
	if f.phase == fileOff && len(f.buf) == 0 && !f.unsynced && !f.rewrite.due && f.change == nil &&
		len(f.readers) == 0 {
		return nil
	}
	if f.failure != "" && e.Now.Mono < f.retryAt && !f.closing {
		return nil
	}
	e.beginDueRewrite()
	f.unsynced = f.unsynced || len(f.buf) > 0
	f.syncing = f.closing && f.flushing ||
		f.unsynced && (f.closing || f.phase == fileOff || f.fsync == fsyncAlways && f.phase == fileOn && e.maySync())
	step := &AppendStep{Data: f.buf, Sync: f.syncing, Switch: f.change}
	if f.unsynced && !f.syncing && !f.flushing && e.Now.Mono >= e.flushAt() {
		step.Flush = true
		f.flushing, f.unsynced, f.flushedAt, f.flushes = true, false, e.Now.Mono, e.reached()
	}
	if len(step.Data) == 0 && !step.Sync && !step.Flush && step.Switch == nil && len(f.readers) == 0 {
		return nil
	}
	return step
}

// NotFlushed reports that the Flush of the last AppendStep was not started, so a later one has it again.
func (e *Engine) NotFlushed() { e.file.flushing, e.file.unsynced = false, true }

// maySync reports whether an fsync is allowed while a snapshot is being saved (no-appendfsync-on-rewrite).
func (e *Engine) maySync() bool {
	return e.saver.run == nil || !e.Config.Bool("no-appendfsync-on-rewrite")
}

// flushAt returns the time of the next fsync (mono).
func (e *Engine) flushAt() clock.Millis {
	f := &e.file
	if f.failure == "" && (f.fsync != fsyncEverySecond || !e.maySync()) {
		return Never
	}
	return f.flushedAt + flushPeriod
}

// Appended reports how many bytes of the last AppendStep were written, and the write or fsync error. If it returns an
// error, the node has to stop before it sends anything: with appendfsync always, no acknowledged write may be lost.
func (e *Engine) Appended(written int, err error) error {
	f := &e.file
	f.openSize += int64(written)
	f.written += int64(written)
	if f.buf = f.buf[:copy(f.buf, f.buf[written:])]; len(f.buf) == 0 && cap(f.buf) > recordKeptBytes {
		f.buf = nil
	}
	if err != nil {
		f.flushes.recorded = min(f.flushes.recorded, f.written)
	}
	switch {
	case err != nil && f.phase == fileOff:
		f.buf, f.unsynced = nil, false
		e.Host.Warn(fmt.Sprintf("Writing the end of the append-only file failed: %v", err))
	case err != nil && f.fsync == fsyncAlways && f.phase == fileOn:
		return fmt.Errorf("the append-only file cannot be written, and appendfsync is always: %w", err)
	case err != nil:
		e.fileFailed(err)
	default:
		f.unsynced = f.unsynced && !f.syncing
		if f.syncing {
			e.noteOnDisk(e.reached())
		}
		if written > 0 || f.syncing {
			e.fileWorks()
		}
		e.reloadFile()
		e.rewriteIfGrown()
	}
	return nil
}

// Flushed reports the result of a Flush.
func (e *Engine) Flushed(err error) {
	e.file.flushing = false
	if err != nil {
		e.file.unsynced = true
		e.fileFailed(err)
		return
	}
	if len(e.file.buf) == 0 { // otherwise a write has failed meanwhile, and the file still does not work
		e.fileWorks()
	}
	e.noteOnDisk(e.file.flushes)
}

// FilesSwitched reports the result of a Switch. If it returns an error, the node has to stop.
func (e *Engine) FilesSwitched(err error) error {
	f := &e.file
	changed := f.changed
	f.unsynced = f.unsynced && (err != nil || f.change.Manifest == nil || f.change.First)
	f.change, f.changed = nil, nil
	if err := changed(err); err != nil {
		return err
	}
	if f.phase == fileOn && !f.unsynced && !f.flushing && len(f.buf) == 0 && !e.Defects.Has(defect.RewriteIsNoSync) {
		e.noteOnDisk(e.reached())
	}
	return nil
}

// fileFailed rejects writes until the file works again.
func (e *Engine) fileFailed(err error) {
	f := &e.file
	f.retryAt = e.Now.Mono + appendRetry
	if f.failure == "" {
		e.Host.Warn(fmt.Sprintf("Writing the append-only file failed: %v. Writes are refused until it works again.",
			err))
	}
	f.failure = cause(err).Error()
	e.answerReaders(err)
}

// cause returns the innermost error, the one of the system.
func cause(err error) error {
	for {
		inner := errors.Unwrap(err)
		if inner == nil {
			return err
		}
		err = inner
	}
}

func (e *Engine) fileWorks() {
	if e.file.failure != "" {
		e.file.failure = ""
		e.Host.Warn("The append-only file can be written again.")
	}
}

// fileDeadline returns the time when AppendStep is due (mono).
func (e *Engine) fileDeadline() clock.Millis {
	f := &e.file
	switch {
	case f.failure != "":
		return f.retryAt
	case f.change != nil, len(f.readers) > 0:
		return e.Now.Mono
	case f.rewrite.due && e.mayRewrite():
		return f.rewrite.notBefore
	case f.unsynced && !f.flushing:
		return e.flushAt()
	}
	return Never
}

// infoFile adds the fields about the append-only file to INFO.
func (e *Engine) infoFile(t *infoText) {
	f, r := &e.file, &e.file.rewrite
	running, status, current := 0, "ok", int64(-1)
	if f.change != nil { // the last files of a rewrite are being switched
		running = 1
	}
	if run := e.saver.run; run != nil && run.isBase() {
		running, current = 1, seconds(e.Now.Mono-run.since)
	}
	t.add("aof_enabled", "%d", flag(f.phase != fileOff))
	t.add("aof_rewrite_in_progress", "%d", running)
	t.add("aof_rewrite_scheduled", "%d", flag(r.due))
	t.add("aof_last_rewrite_time_sec", "%d", r.lastSeconds)
	t.add("aof_current_rewrite_time_sec", "%d", current)
	if r.failures > 0 {
		status = "err"
	}
	t.add("aof_last_bgrewrite_status", "%s", status)
	t.add("aof_rewrites", "%d", r.count)
	t.add("aof_rewrites_consecutive_failures", "%d", r.failures)
	status = "ok"
	if f.failure != "" {
		status = "err"
	}
	t.add("aof_last_write_status", "%s", status)
	t.add("aof_last_cow_size", "%d", r.lastAhead)
	if f.phase == fileOff {
		return
	}
	t.add("aof_current_size", "%d", f.openSize+f.restSize)
	t.add("aof_base_size", "%d", f.baseSize)
	t.add("aof_pending_rewrite", "%d", flag(r.due))
	t.add("aof_buffer_length", "%d", len(f.buf))
	t.add("aof_pending_bio_fsync", "%d", flag(f.flushing))
	// Redis delays writes during an fsync, and loses acknowledged ones if it is killed; we do not
	t.add("aof_delayed_fsync", "0")
}
