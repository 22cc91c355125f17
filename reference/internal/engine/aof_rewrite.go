package engine

import (
	"fmt"

	"github.com/clusterspec/clusterspec/reference/aof"
	"github.com/clusterspec/clusterspec/reference/clock"
)

// Rewriting the append-only file. A new incremental file is started together with a snapshot (snapshot_saver.go).
// When the snapshot is on disk, the two replace all earlier files. Until then a restart loads the earlier files.

// rewriting is the state of rewrites.
type rewriting struct {
	due       bool         // start one at the end of a turn, when nothing else is being saved
	notBefore clock.Millis // mono
	// the incremental file that belongs to the running snapshot; without a name: the append-only file is off
	incr aof.File

	count, failures int   // all rewrites, and failures since the last success
	lastSeconds     int64 // duration of the last one; -1: none yet
	lastAhead       int   // size of the keys that it had to write early
}

const errRewriting = "ERR Background append only file rewriting already in progress"

func bgrewriteaof(c *Call) {
	run, r := c.saver.run, &c.file.rewrite
	switch {
	case run != nil && run.isBase(), run == nil && r.due:
		c.Error(errRewriting)
		return
	case run != nil, c.InTransaction:
		c.Reply.Simple("Background append only file rewriting scheduled")
	default:
		c.Reply.Simple("Background append only file rewriting started")
	}
	r.due, r.notBefore = true, 0
}

// isBase reports whether the snapshot is the new base file.
func (s *saving) isBase() bool { return s.base.Name != "" }

// KnowFile stores the existing files, so that new ones get other names.
func (e *Engine) KnowFile(m *aof.Manifest) { e.file.manifest = *m }

// ContinueFile continues a loaded append-only file. sizes are the sizes of its Files; cut means that the last one has
// an incomplete tail.
func (e *Engine) ContinueFile(m *aof.Manifest, sizes []int64, cut bool) {
	if !e.Config.Bool("appendonly") {
		return // it was switched off meanwhile
	}
	f := &e.file
	f.phase, f.recording, f.manifest = fileOn, true, *m
	f.unsynced = true // the process that wrote it may have been killed
	f.change = &FileSwitch{First: true}
	files := m.Files()
	last := len(files) - 1
	if cut {
		f.change.Cut, f.change.Keep = files[last].Name, sizes[last]
	}
	for _, size := range sizes {
		f.restSize += size
	}
	if m.Base.Name != "" {
		f.baseSize = sizes[0]
	}
	if len(m.Incr) > 0 {
		f.openSize = sizes[last]
		f.restSize -= f.openSize
	} else {
		f.manifest = *m.With(m.NextIncr(e.Config.String("appendfilename")))
		f.change.Manifest = f.manifest.Append(nil)
		f.change.Fresh = true
	}
	f.change.Open = f.manifest.Incr[len(f.manifest.Incr)-1].Name
	f.changed = func(err error) error {
		if err != nil {
			return fmt.Errorf("opening the append-only file: %w", err)
		}
		return nil
	}
}

// switchFile starts or stops the file when appendonly changes.
func (e *Engine) switchFile(option string) {
	on := e.Config.Bool("appendonly")
	switch {
	case option != "appendonly" || on == (e.file.phase != fileOff):
	case on:
		e.RestartFile()
	default:
		e.stopFile()
		e.file.phase = fileOff
		e.endWaits()
	}
}

// stopFile stops recording. What was recorded before is still written.
func (e *Engine) stopFile() {
	f := &e.file
	f.recording, f.failure = false, ""
	if f.change != nil && !f.change.First { // otherwise there is no file for the recorded data
		f.change, f.changed = nil, nil
	}
	f.rewrite.due = false
	if run := e.saver.run; run != nil && run.isBase() {
		// Redis's message; there is no child process
		e.Host.Notice(fmt.Sprintf("Killing running AOF rewrite child: %d", e.Process.ID))
		e.dropSave()
	}
}

// RestartFile starts the append-only file again from the current data set, when the old file has nothing to do with it.
func (e *Engine) RestartFile() {
	if !e.Config.Bool("appendonly") {
		return
	}
	if e.saver.run != nil || e.depth > 1 { // in a transaction
		e.Host.Notice("AOF was enabled. An AOF background was scheduled to start when possible.")
	}
	e.stopFile()
	e.file.phase = fileBegins
	e.file.rewrite.due, e.file.rewrite.notBefore = true, 0
}

// mayRewrite reports whether a rewrite that is due can start.
func (e *Engine) mayRewrite() bool {
	return e.saver.run == nil && e.loading == nil && e.file.change == nil && e.file.failure == "" &&
		(e.shuttingDown == nil || e.awaitsBase())
}

// awaitsBase reports whether a shutdown by signal has to wait for the first base file, without which the append-only
// file cannot be loaded. Clients of SHUTDOWN get an error instead.
func (e *Engine) awaitsBase() bool {
	return e.file.phase == fileBegins && e.file.rewrite.failures == 0 && e.shuttingDown != nil &&
		!e.shuttingDown.how.Now && !e.shuttingDown.how.Force && len(e.shuttingDown.waiting) == 0
}

// beginDueRewrite opens a new incremental file if a rewrite is due. Earlier commands go to the old one.
func (e *Engine) beginDueRewrite() {
	f := &e.file
	if !f.rewrite.due || !e.mayRewrite() || e.Now.Mono < f.rewrite.notBefore {
		return
	}
	f.rewrite.due = false
	if f.phase == fileOff {
		f.rewrite.incr = aof.File{}
		e.beginBase()
		return
	}
	incr := f.manifest.NextIncr(e.Config.String("appendfilename"))
	next := &f.manifest
	f.change = &FileSwitch{Open: incr.Name, Fresh: true}
	if f.phase == fileOn {
		next = f.manifest.With(incr)
		f.change.Manifest = next.Append(nil)
	}
	f.changed = func(err error) error {
		if err != nil {
			e.rewriteFailed(err)
			return nil
		}
		f.manifest, f.rewrite.incr = *next, incr
		f.restSize, f.openSize = f.restSize+f.openSize, 0
		f.selected, f.recording = noDatabase, true
		e.beginBase()
		return nil
	}
}

// beginBase starts to save the new base file.
func (e *Engine) beginBase() {
	e.file.rewrite.count++
	e.saver.beside++
	next := e.file.manifest.NextBase
	if !e.Config.Bool("aof-use-rdb-preamble") {
		next = e.file.manifest.NextTextBase
	}
	e.beginSave(next(e.Config.String("appendfilename")))
	e.Host.Notice(fmt.Sprintf("Background append only file rewriting started by pid %d", e.Process.ID))
}

// baseSaved replaces all earlier files by the new base file, which is on disk.
func (e *Engine) baseSaved(run *saving, err error) {
	if err != nil {
		e.rewriteFailed(err)
		return
	}
	f := &e.file
	next, obsolete := f.manifest.Rewritten(run.base, f.rewrite.incr)
	f.change = &FileSwitch{Manifest: next.Append(nil), Remove: obsolete}
	f.changed = func(err error) error {
		if err != nil {
			e.rewriteFailed(err)
			return nil
		}
		f.manifest = *next
		f.manifest.History = nil // it is deleted
		if f.phase == fileBegins {
			f.phase = fileOn
			e.endWaits()
		}
		f.restSize = run.bytes
		f.baseSize = f.restSize + f.openSize
		f.rewrite.failures = 0
		f.rewrite.lastSeconds = seconds(e.Now.Mono - run.since)
		e.Host.Notice("Background AOF rewrite finished successfully")
		if len(obsolete) > 0 {
			f.change = &FileSwitch{Manifest: f.manifest.Append(nil)}
			// The manifest may list deleted files: the next start skips them.
			f.changed = func(error) error { return nil }
		}
		return nil
	}
}

// rewriteFailed keeps the files. If there is no base file yet, another attempt follows.
func (e *Engine) rewriteFailed(err error) {
	f := &e.file
	e.Host.Warn(fmt.Sprintf("Background AOF rewrite failed: %v", err))
	f.rewrite.failures++
	f.rewrite.notBefore = e.Now.Mono + saveRetry
	f.rewrite.due = f.rewrite.due || f.phase == fileBegins
}

// rewriteIfGrown schedules a rewrite if the files have grown by auto-aof-rewrite-percentage.
func (e *Engine) rewriteIfGrown() {
	f := &e.file
	size, percentage := f.openSize+f.restSize, e.Config.Int("auto-aof-rewrite-percentage")
	if f.phase != fileOn || percentage == 0 || size <= e.Config.Int("auto-aof-rewrite-min-size") ||
		e.saver.run != nil ||
		f.rewrite.due || f.change != nil || e.Now.Mono < f.rewrite.notBefore {
		return
	}
	if growth := size*100/max(f.baseSize, 1) - 100; growth >= percentage {
		e.Host.Notice(fmt.Sprintf("Starting automatic rewriting of AOF on %d%% growth", growth))
		f.rewrite.due = true
	}
}
