package engine

import (
	"bytes"

	"github.com/clusterspec/clusterspec/reference/acl"
	"github.com/clusterspec/clusterspec/reference/clock"
)

// stats has the counters for INFO.
type stats struct {
	connections                       int
	refused                           int // connections above maxclients
	evictedClients                    int // clients closed because of maxmemory-clients
	commands                          int
	changes                           int // since the last RDB save
	hits                              int
	misses                            int
	expired, expiredUnasked           int // expired keys; and those that the active expiry cycle deleted
	expiredFields, fieldsUnasked      int // the same for hash fields
	evicted                           int
	freedBeside                       int                      // values that Redis would free in the background
	unapplied                         int                      // commands from our primary that failed
	denials                           [acl.DeniedLogin + 1]int // by reason
	peakBytes                         int
	fullSyncs                         int // as a primary
	partialSyncs, refusedPartialSyncs int
	errors                            map[string]*int // by error code
	latestError                       errorCount
	errorsTotal                       int
	counters                          []counters // by Command.index
	rates                             rates
}

// counters are the statistics of a command.
type counters struct {
	calls, rejected, failed int
	took                    clock.Micros // total duration
	histogram               *histogram   // nil: no calls while latency-tracking was on
}

// start allocates the counters.
func (s *stats) start() {
	s.errors = make(map[string]*int)
	s.counters = make([]counters, table.rows)
}

// of returns the counters of a command.
func (s *stats) of(cmd *Command) *counters { return &s.counters[cmd.index] }

// Above this number of codes, INFO ERRORSTATS is disabled until CONFIG RESETSTAT (Redis 7.4).
const (
	errorCodesMax   = 128
	errorsUncounted = "ERRORSTATS_DISABLED"
)

// errorCodeBytes limits the length of an error code. Longer ones count as ERR.
const errorCodeBytes = 32

// errorCount is the counter of an error code.
type errorCount struct {
	start string // beginning of its replies: "-CODE "
	times *int
}

// countError counts an error reply. The last code is cached, as errors tend to repeat.
func (s *stats) countError(reply []byte) {
	s.errorsTotal++
	latest := &s.latestError
	if latest.times == nil || len(reply) < len(latest.start) || string(reply[:len(latest.start)]) != latest.start {
		*latest = s.errorCountOf(reply)
	}
	*latest.times++
}

// errorCountOf returns the counter for a reply, and creates it if necessary.
func (s *stats) errorCountOf(reply []byte) errorCount {
	start := "-ERR "
	if end := bytes.IndexByte(reply[:min(len(reply), errorCodeBytes)], ' '); end > 0 {
		start = string(reply[:end+1])
	}
	code := start[1 : len(start)-1]
	if s.errors[code] == nil && len(s.errors) >= errorCodesMax { // scripts can return any number of codes
		clear(s.errors)
		s.errors[errorsUncounted] = new(int)
		*s.errors[errorsUncounted] = 1
	}
	if s.errors[errorsUncounted] != nil {
		return errorCount{start, new(int)}
	}
	if s.errors[code] == nil {
		s.errors[code] = new(int)
	}
	return errorCount{start, s.errors[code]}
}

// resetStats resets the counters, for CONFIG RESETSTAT.
func (e *Engine) resetStats() {
	if e.Cluster != nil && CountsNodes(e.Config) {
		e.Cluster.ResetStats()
	}
	changes := e.stats.changes
	e.stats = stats{changes: changes}
	e.stats.start()
	e.saver.saves, e.file.rewrite.count, e.file.rewrite.failures = 0, 0, 0
	e.Traffic = Traffic{}
}

// Traffic has the network counters of clients and replication, in bytes and system calls.
type Traffic struct {
	Targets       int // cached connections of MIGRATE
	In, Out       int // including replication
	ReplicaIn     int // from our primary
	ReplicaOut    int // to our replicas
	Reads, Writes int // system calls that transferred data

	// clients closed because of client-query-buffer-limit and client-output-buffer-limit
	LongQueries, LongReplies int
}

// Received counts a read.
func (t *Traffic) Received(bytes int, replication bool) {
	t.Reads++
	t.In += bytes
	if replication {
		t.ReplicaIn += bytes
	}
}

// Sent counts a write.
func (t *Traffic) Sent(bytes int, replication bool) {
	t.Writes++
	t.Out += bytes
	if replication {
		t.ReplicaOut += bytes
	}
}

// CountRefused counts a connection that was rejected because of maxclients.
func (e *Engine) CountRefused() { e.stats.refused++ }

// CountEvicted counts a client that was closed because of maxmemory-clients.
func (e *Engine) CountEvicted() { e.stats.evictedClients++ }

// rates are the instantaneous metrics: means over the last samples (trackInstantaneousMetric).
type rates struct {
	at       clock.Millis // time of the last sample (mono)
	commands int
	traffic  Traffic
	next     int
	samples  [rateSamples]rate
}

// rate is the traffic per second in one sample.
type rate struct{ commands, in, out, replicaIn, replicaOut float64 }

const (
	rateSamples              = 16
	rateMillis  clock.Millis = 100 // the shortest time between samples
)

// sample adds a sample if it is due.
func (s *stats) sample(now clock.Millis, t Traffic) {
	r := &s.rates
	passed := now - r.at
	if passed < rateMillis {
		return
	}
	perSecond := func(n, before int) float64 { return float64(max(n-before, 0)) * 1000 / float64(passed) }
	r.samples[r.next] = rate{
		perSecond(s.commands, r.commands), perSecond(t.In, r.traffic.In), perSecond(t.Out, r.traffic.Out),
		perSecond(t.ReplicaIn, r.traffic.ReplicaIn), perSecond(t.ReplicaOut, r.traffic.ReplicaOut),
	}
	r.next = (r.next + 1) % rateSamples
	r.at, r.commands, r.traffic = now, s.commands, t
}

// now returns the mean of the samples.
func (r *rates) now() (mean rate) {
	for _, s := range r.samples {
		mean.commands += s.commands / rateSamples
		mean.in += s.in / rateSamples
		mean.out += s.out / rateSamples
		mean.replicaIn += s.replicaIn / rateSamples
		mean.replicaOut += s.replicaOut / rateSamples
	}
	return mean
}
