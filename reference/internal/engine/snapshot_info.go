package engine

import "slices"

// sendsSnapshots reports whether a full synchronization is in progress, which counts as a background save, as in Redis.
func (e *Engine) sendsSnapshots() bool {
	return slices.ContainsFunc(e.replicas, func(s *Session) bool { return s.Replica.WantsSnapshot() })
}

func (e *Engine) infoPersistence(t *infoText) {
	loading, saving, status, current := 0, 0, "ok", int64(-1)
	if e.loading != nil {
		loading = 1
	}
	if run := e.saver.run; run != nil && len(run.waiting) == 0 && !run.isBase() {
		saving, current = 1, seconds(e.Now.Mono-run.since)
	}
	if e.sendsSnapshots() {
		saving = 1
	}
	if e.saver.lastFailed {
		status = "err"
	}
	t.add("loading", "%d", loading)
	t.add("async_loading", "%d", flag(e.loadsAside()))
	var done, total, ahead int
	if run := e.saver.run; run != nil {
		done, total, ahead = run.total-run.snapshot.Left(), run.total, run.snapshot.Ahead()
	}
	t.add("current_cow_peak", "%d", ahead)
	t.add("current_cow_size", "%d", ahead)
	t.add("current_cow_size_age", "0") // it is exact
	t.add("current_fork_perc", "%.2f", 100*float64(done)/float64(max(total, 1)))
	t.add("current_save_keys_processed", "%d", done)
	t.add("current_save_keys_total", "%d", total)
	t.add("rdb_changes_since_last_save", "%d", e.stats.changes)
	t.add("rdb_bgsave_in_progress", "%d", saving)
	t.add("rdb_last_save_time", "%d", int64(e.saver.lastSave)/1000)
	t.add("rdb_last_bgsave_status", "%s", status)
	t.add("rdb_last_bgsave_time_sec", "%d", e.saver.lastSeconds)
	t.add("rdb_current_bgsave_time_sec", "%d", current)
	t.add("rdb_saves", "%d", e.saver.saves)
	t.add("rdb_last_cow_size", "%d", e.saver.lastAhead)
	t.add("rdb_last_load_keys_expired", "%d", e.loaded.expired)
	t.add("rdb_last_load_keys_loaded", "%d", e.loaded.keys)
	e.infoFile(t)
	if l := e.loading; l != nil {
		l.info(e, t)
	}
}
