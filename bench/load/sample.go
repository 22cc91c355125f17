package load

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// The range of all histograms in nanoseconds, and their precision.
const (
	LowestLatency     = time.Microsecond
	HighestLatency    = time.Minute // longer times count as this
	SignificantDigits = 3
)

// NewHistogram makes a histogram of nanoseconds. All have the same range and precision, so that they can be merged
// without loss.
func NewHistogram() *hdrhistogram.Histogram {
	return hdrhistogram.New(int64(LowestLatency), int64(HighestLatency), SignificantDigits)
}

// Counts are the requests of a run by result. Each request is counted once: Sent is the sum of OK, Misses, Wrong,
// Errors, Lost, Timeouts and Unanswered.
type Counts struct {
	Sent   uint64 `json:"sent"`
	OK     uint64 `json:"ok"`
	Misses uint64 `json:"misses,omitempty"` // GETs of missing keys
	// replies with an unexpected type or length
	Wrong  uint64            `json:"wrong,omitempty"`
	Errors map[string]uint64 `json:"errors,omitempty"` // error replies by their first word
	Lost   uint64            `json:"lost,omitempty"`   // the connection broke
	// timed out, including the other requests on the connection
	Timeouts uint64 `json:"timeouts,omitempty"`
	// without a reply at the end of the run
	Unanswered uint64 `json:"unanswered,omitempty"`

	// Surplus counts replies without a request. The connection is closed after that.
	Surplus uint64 `json:"surplus,omitempty"`
	// Redirections that were followed. They are not requests of their own.
	Moved uint64 `json:"moved,omitempty"`
	Ask   uint64 `json:"ask,omitempty"`
}

// Answered is the number of requests with a correct reply, including misses.
func (c *Counts) Answered() uint64 { return c.OK + c.Misses }

// Failed is the number of requests without a correct reply.
func (c *Counts) Failed() uint64 {
	failed := c.Wrong + c.Lost + c.Timeouts + c.Unanswered
	for _, n := range c.Errors {
		failed += n
	}
	return failed
}

// FailedInWords describes the failed requests: "12 failed with LOADING, 3 timed out".
func (c *Counts) FailedInWords() string {
	var words []string
	say := func(n uint64, what string) {
		if n > 0 {
			words = append(words, fmt.Sprint(n, " ", what))
		}
	}
	for _, code := range slices.Sorted(maps.Keys(c.Errors)) {
		say(c.Errors[code], "failed with "+code)
	}
	say(c.Wrong, "had a reply of the wrong type or length")
	say(c.Lost, "lost with their connection")
	say(c.Timeouts, "timed out")
	say(c.Unanswered, "had no reply when the run ended")
	say(c.Surplus, "replies had no request")
	return strings.Join(words, ", ")
}

func (c *Counts) countError(code string) {
	if c.Errors == nil {
		c.Errors = make(map[string]uint64)
	}
	c.Errors[code]++
}

// add adds the counts of another run.
func (c *Counts) add(o *Counts) {
	for _, pair := range []struct{ to, from *uint64 }{
		{&c.Sent, &o.Sent}, {&c.OK, &o.OK}, {&c.Misses, &o.Misses}, {&c.Wrong, &o.Wrong}, {&c.Lost, &o.Lost},
		{&c.Timeouts, &o.Timeouts}, {&c.Unanswered, &o.Unanswered}, {&c.Moved, &o.Moved}, {&c.Ask, &o.Ask},
		{&c.Surplus, &o.Surplus},
	} {
		*pair.to += *pair.from
	}
	for code, n := range o.Errors {
		if c.Errors == nil {
			c.Errors = make(map[string]uint64)
		}
		c.Errors[code] += n
	}
}

// Sample is the result of one run, or of several that were merged.
type Sample struct {
	Counts
	// Latency is in nanoseconds. It counts from when a request was due in an open loop, and from when its batch was
	// sent in a closed loop. It includes requests that timed out or stayed unanswered, with their age, but not errors
	// and lost connections, because a quick error is not a quick reply.
	Latency *hdrhistogram.Histogram
	// Lateness is how long after its due time a request was sent, in nanoseconds. Open loop only.
	Lateness *hdrhistogram.Histogram
	// Elapsed is the time from the first request to the last reply.
	Elapsed time.Duration
	// OwnCPU is the processor time of the generator.
	OwnCPU time.Duration
	// Busy is how long a generator with several threads could not have done more. With one thread it is 0, and OwnCPU
	// says that.
	Busy time.Duration
}

// NewSample returns an empty sample.
func NewSample() *Sample { return &Sample{Latency: NewHistogram(), Lateness: NewHistogram()} }

// Reset empties the sample and keeps its memory.
func (s *Sample) Reset() {
	s.Latency.Reset()
	s.Lateness.Reset()
	s.Counts, s.Elapsed, s.OwnCPU, s.Busy = Counts{}, 0, 0, 0
}

// Merge adds another sample.
func (s *Sample) Merge(o *Sample) {
	s.Latency.Merge(o.Latency)
	s.Lateness.Merge(o.Lateness)
	s.Counts.add(&o.Counts)
	s.Elapsed += o.Elapsed
	s.OwnCPU += o.OwnCPU
	s.Busy += o.Busy
}

// Rate is the number of replies per second.
func (s *Sample) Rate() float64 {
	if s.Elapsed <= 0 {
		return 0
	}
	return float64(s.Answered()) / s.Elapsed.Seconds()
}

// OwnShare is the fraction of a core that the generator used.
func (s *Sample) OwnShare() float64 {
	if s.Elapsed <= 0 {
		return 0
	}
	return float64(s.OwnCPU) / float64(s.Elapsed)
}

// Limits for a valid sample.
const (
	// MaxOwnShare is a fraction of a core. Above it the generator may have been the bottleneck.
	MaxOwnShare = 0.85
	// LatenessMargin is the minimum ratio of latency to the generator's lateness for a valid sample.
	LatenessMargin = 3
	judgedQuantile = 0.99
)

// Trust returns an error if the generator was the bottleneck, so that the sample says nothing about the server.
func (s *Sample) Trust() error {
	if share := s.Busy.Seconds() / s.Elapsed.Seconds(); s.Busy > 0 && share > MaxOwnShare {
		return fmt.Errorf("invalid: the generator was the bottleneck, busy for %.0f %% of the time (%.0f %% at most)",
			100*min(share, 1), 100*MaxOwnShare)
	}
	if share := s.OwnShare(); s.Busy == 0 && share > MaxOwnShare {
		return fmt.Errorf("invalid: the generator was the bottleneck, using %.0f %% of a core (%.0f %% at most)",
			100*share, 100*MaxOwnShare)
	}
	if s.Lateness.TotalCount() == 0 {
		return nil
	}
	late, latency := s.Lateness.ValueAtQuantile(100*judgedQuantile), s.Latency.ValueAtQuantile(100*judgedQuantile)
	if latency < LatenessMargin*late {
		return fmt.Errorf(
			"invalid: the generator was the bottleneck, or the machine was too busy for it: it sent %.2f ms late "+
				"(p99), and a latency of %.2f ms (p99) "+
				"is not %d times that", milliseconds(late), milliseconds(latency), LatenessMargin)
	}
	return nil
}

// record adds n equal durations, limited to the range of the histogram.
func record(h *hdrhistogram.Histogram, nanos int64, n int) {
	// it only fails for values outside the range
	_ = h.RecordValues(min(max(nanos, 0), int64(HighestLatency)), int64(n))
}

func milliseconds(nanos int64) float64 { return float64(nanos) / float64(time.Millisecond) }
