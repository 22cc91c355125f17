package engine

import (
	"math/bits"

	"github.com/clusterspec/clusterspec/reference/clock"
)

// measuring has the thresholds for durations of commands.
type measuring struct {
	slow       clock.Micros // slowlog-log-slower-than; negative: off
	spike      clock.Millis // latency-monitor-threshold; 0: off
	histograms bool         // latency-tracking
}

// BeginWork starts the time for a batch of requests. It is also the access time of their keys.
func (e *Engine) BeginWork() {
	e.DB.SetTime(uint32(e.Now.Mono / 1000))
	if e.Stopwatch != nil {
		e.asleep = 0
		e.lap = e.Stopwatch()
	}
}

// stopwatch returns the time, including a DEBUG SLEEP that is still to come.
func (e *Engine) stopwatch() clock.Micros { return e.Stopwatch() + e.asleep }

// Reading the clock takes as long as a quick command. So consecutive quick commands in a pipeline are timed together
// and get equal shares; all others are timed separately.

// quickBytesMax is the size up to which copying a request or reply takes no relevant time.
const quickBytesMax = 4096

// mayShareTime reports whether exact durations are not needed, for slot statistics or a low slowlog threshold.
func (e *Engine) mayShareTime() bool {
	const little clock.Micros = 1000
	counted := e.slotCosts != nil || e.hotkeys != nil && e.hotkeys.active
	return e.depth == 0 && !counted && (e.measuring.slow < 0 || e.measuring.slow >= little)
}

// isQuick reports whether a command always takes little time.
func (cmd *Command) isQuick() bool { return cmd.Complexity == "O(1)" && cmd.Keys.First > 0 }

// shareTime ends a series of quick commands.
func (e *Engine) shareTime() {
	begun, last := e.lap, e.untimed[len(e.untimed)-1]
	e.untimed = e.untimed[:len(e.untimed)-1]
	e.lap = e.stopwatch()
	last.add(e.share(e.lap-begun), e.measuring.histograms)
}

// share divides the time among the commands that were not timed and the last one, whose share it returns.
func (e *Engine) share(took clock.Micros) clock.Micros {
	each := took / clock.Micros(len(e.untimed)+1)
	for _, n := range e.untimed {
		n.add(each, e.measuring.histograms)
		took -= each
	}
	e.untimed = e.untimed[:0]
	return took
}

// add counts the duration of a call.
func (n *counters) add(took clock.Micros, inHistogram bool) {
	n.took += took
	if inHistogram {
		if n.histogram == nil {
			n.histogram = new(histogram)
		}
		n.histogram.add(took)
	}
}

// measure records the duration of a command in all statistics. A blocked command is recorded when it gets its reply.
func (e *Engine) measure(c *Call, n *counters) {
	if spike := e.measuring.spike; spike > 0 && c.took >= clock.Micros(spike)*1000 {
		e.addSpike(c.Cmd, c.took)
	}
	if c.status == Blocked {
		// MIGRATE keeps working while it is blocked, so that time counts as the command's.
		busy := !c.Cmd.Flags.Has(Blocking) && c.Cmd.Name != "wait"
		c.Session.wait.measured = &measuredWait{c.Cmd, c.slowlogEntry(), c.took, busy, e.lap}
		return
	}
	n.add(c.took, e.measuring.histograms)
	if e.isSlow(c.Cmd, c.took) {
		e.slowlog.add(c.slowlogEntry(), c.took)
	}
}

// isSlow reports whether a call belongs in SLOWLOG.
func (e *Engine) isSlow(cmd *Command, took clock.Micros) bool {
	return e.measuring.slow >= 0 && took >= e.measuring.slow && !cmd.Flags.Has(SkipSlowlog)
}

// measuredWait has the data of a blocked command, for its later measurement.
type measuredWait struct {
	cmd   *Command
	entry slowlogEntry
	took  clock.Micros // until it was blocked
	busy  bool         // it is working, not waiting for other clients
	since clock.Micros // on Stopwatch; only if busy
}

// measureServing counts the time from now on, when a blocked command gets what it has waited for.
func (e *Engine) measureServing(w *measuredWait) {
	if w != nil && e.Stopwatch != nil {
		w.busy, w.since = true, e.Stopwatch()
	}
}

// measureWait records the duration of a command that was blocked, without the time that it has waited
// (updateStatsOnUnblock).
func (e *Engine) measureWait(w *measuredWait) (took clock.Micros) {
	if w == nil || e.Stopwatch == nil {
		return 0
	}
	took = w.took
	if w.busy {
		took += e.Stopwatch() - w.since
	}
	e.stats.of(w.cmd).add(took, e.measuring.histograms)
	if e.isSlow(w.cmd, took) {
		w.entry.at = e.Now.Wall
		e.slowlog.add(w.entry, took)
	}
	return took
}

// histogram has the same layout as Redis's HdrHistogram, hdr_init(1, 1000000000, 2): nanoseconds up to a second with
// two significant digits. So percentiles are equal.
type histogram struct {
	total  int
	counts [histogramPlaces / histogramHalf]*[histogramHalf]int // a row for each doubling; nil: it has no calls
}

const (
	histogramBits   = 8 // bits of a value that select its bucket
	histogramHalf   = 1 << (histogramBits - 1)
	longestMeasured = 1_000_000_000 // nanoseconds; longer durations count as this
	histogramPlaces = (30-histogramBits)*histogramHalf + 2*histogramHalf
)

// add counts a duration.
func (h *histogram) add(d clock.Micros) {
	h.total++
	place := uint(histogramPlace(uint64(min(max(d*1000, 1), longestMeasured))))
	row := &h.counts[place/histogramHalf]
	if *row == nil {
		*row = new([histogramHalf]int)
	}
	(*row)[place%histogramHalf]++
}

// count returns the number of durations in a bucket.
func (h *histogram) count(place int) int {
	if row := h.counts[place/histogramHalf]; row != nil {
		return row[place%histogramHalf]
	}
	return 0
}

// histogramPlace returns the bucket of a duration in nanoseconds.
func histogramPlace(nanos uint64) int {
	shift := bits.Len64(nanos|(1<<histogramBits-1)) - histogramBits
	return shift*histogramHalf + int(nanos>>shift)
}

// histogramMost returns the longest duration in a bucket, in nanoseconds.
func histogramMost(place int) uint64 {
	if place < 2*histogramHalf {
		return uint64(place)
	}
	shift := place/histogramHalf - 1
	return (uint64(place-shift*histogramHalf)+1)<<shift - 1
}

// percentile returns a percentile in microseconds.
func (h *histogram) percentile(share float64) float64 {
	wanted := max(int(share/100*float64(h.total)+0.5), 1)
	seen := 0
	for place := range histogramPlaces {
		if seen += h.count(place); seen >= wanted {
			return float64(histogramMost(place)) / 1000
		}
	}
	return 0
}

// doublings visits the buckets of about 1, 2, 4, 8... microseconds with their cumulative counts, skipping those without
// new calls.
func (h *histogram) doublings(visit func(micros uint64, within int)) {
	const first = 1024 // in nanoseconds
	place, within, reported := 0, 0, 0
	for level := uint64(first); reported < h.total && level <= 2*longestMeasured; level *= 2 {
		last := min(histogramPlace(level), histogramPlaces-1)
		for ; place <= last; place++ {
			within += h.count(place)
		}
		if within > reported {
			visit(histogramMost(last)/1000, within)
			reported = within
		}
	}
}
