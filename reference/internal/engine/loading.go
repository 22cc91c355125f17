package engine

import "github.com/clusterspec/clusterspec/reference/clock"

// loading is the progress of loading a file at startup.
type loading struct {
	since clock.Instant
	total int // size of the file
	done  int // bytes read
}

// loaded is the result.
type loaded struct{ keys, expired int }

const errLoading = "LOADING Redis is loading the dataset in memory"

// BeginLoading rejects commands that need the keys until EndLoading. total is the size of the file in bytes.
func (e *Engine) BeginLoading(total int) { e.loading = &loading{since: e.Now, total: total} }

// Loaded sets how many bytes of the file were read.
func (e *Engine) Loaded(done int) { e.loading.done = done }

// EndLoading accepts all commands. keys were loaded; expired ones were skipped.
func (e *Engine) EndLoading(keys, expired int) {
	e.loading = nil
	e.CountLoaded(keys, expired)
	e.saver.lastSave = e.Now.Wall
}

// CountLoaded sets what INFO says about the last snapshot that was loaded.
func (e *Engine) CountLoaded(keys, expired int) { e.loaded = loaded{keys, expired} }

// info adds the fields of INFO about loading.
func (l *loading) info(e *Engine, t *infoText) {
	elapsed := seconds(e.Now.Mono - l.since.Mono)
	share := float64(l.done) / float64(max(l.total, 1))
	left := int64(1)
	if share > 0 {
		left = int64(float64(elapsed) * (1 - share) / share)
	}
	t.add("loading_start_time", "%d", int64(l.since.Wall)/1000)
	t.add("loading_total_bytes", "%d", l.total)
	t.add("loading_rdb_used_mem", "0")
	t.add("loading_loaded_bytes", "%d", l.done)
	t.add("loading_loaded_perc", "%.2f", 100*share)
	t.add("loading_eta_seconds", "%d", left)
}
