package steps

import (
	"fmt"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reports"
)

// pollInterval is the initial time between two attempts while the harness waits for a condition.
const pollInterval = 25 * time.Millisecond

// nextPoll returns the time until the next attempt. It grows with the time waited, since every reply costs the nodes
// processor time.
func nextPoll(waited time.Duration) time.Duration {
	const part, longest = 10, 4 * pollInterval
	return min(max(pollInterval, waited/part), longest)
}

// within polls until the statement holds or the time is over. All attempts count as one check.
func (w *World) within(timeouts int, holds func() error) error {
	defer w.trace.polling()()
	began, checks := time.Now(), w.checks
	allowed := time.Duration(timeouts) * w.nodeTimeout
	for {
		w.checks = checks
		err := holds()
		used := time.Since(began)
		if err == nil || used >= allowed || !canChange(err) {
			w.recordWait(used, allowed)
			return withTime(err, used, allowed)
		}
		select {
		case <-w.ctx.Done():
			return errInterrupted
		case <-time.After(nextPoll(used)):
		}
	}
}

// throughout polls until the time is over or the statement fails. An attempt that ends after the deadline may have seen
// a later state, so its failure counts only if it is the first attempt.
func (w *World) throughout(timeouts int, holds func() error) error {
	defer w.trace.polling()()
	began, checks := time.Now(), w.checks
	allowed := time.Duration(timeouts) * w.nodeTimeout
	for polls := 0; time.Since(began) < allowed; polls++ {
		w.checks = checks
		err := holds()
		used := time.Since(began)
		isLate := polls > 0 && used >= allowed && canChange(err)
		if err != nil && !isLate {
			return withTime(err, used, allowed)
		}
		select {
		case <-w.ctx.Done():
			return errInterrupted
		case <-time.After(pollInterval):
		}
	}
	return nil
}

// pollQuickly polls with short pauses for an immediate effect. The report does not list these waits.
func (w *World) pollQuickly(limit time.Duration, holds func() error) error {
	began := time.Now()
	for pause := 100 * time.Microsecond; ; pause = min(2*pause, pollInterval) {
		err := holds()
		if err == nil || time.Since(began) >= limit || !canChange(err) {
			return err
		}
		time.Sleep(pause)
	}
}

// eventually polls until holds returns nil, for as long as a cluster may take to settle.
func (w *World) eventually(holds func() error) error {
	began := time.Now()
	for deadline := began.Add(agreeTimeouts * w.nodeTimeout); ; {
		err := holds()
		if err == nil || time.Now().After(deadline) {
			return err
		}
		select {
		case <-w.ctx.Done():
			return errInterrupted
		case <-time.After(nextPoll(time.Since(began))):
		}
	}
}

// canChange reports whether waiting may help, which is only true for a failed check.
func canChange(err error) bool {
	verdict := verdictOf(err)
	return verdict == reports.Fail
}

// withTime adds the time waited to a failure.
func withTime(err error, used, allowed time.Duration) error {
	if f, ok := err.(*failure); ok {
		timed := *f
		timed.Waited = fmt.Sprintf("%s of %s", used.Round(time.Millisecond), allowed)
		return &timed
	}
	return err
}

func (w *World) recordWait(used, allowed time.Duration) {
	w.waits = append(w.waits, reports.Wait{
		What:       strings.TrimSpace(w.step),
		UsedMillis: used.Milliseconds(), AllowedMillis: allowed.Milliseconds(),
		NodeTimeouts: float64(used) / float64(w.nodeTimeout), Allowed: float64(allowed) / float64(w.nodeTimeout),
	})
}
