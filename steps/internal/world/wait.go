package world

import (
	"fmt"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Within polls until the statement holds or the time is over. All attempts count as one check.
func (w *World) Within(timeouts int, holds func() error) error {
	defer w.Trace.Polling()()
	began, checks := time.Now(), w.Checks
	allowed := time.Duration(timeouts) * w.NodeTimeout
	for {
		w.Checks = checks
		err := w.whileAwaiting(holds)
		used := time.Since(began)
		if err == nil || used >= allowed || !canChange(err) {
			w.recordWait(used, allowed)
			return w.tolerateWording(withTime(err, used, allowed))
		}
		if err := w.lookOut(); err != nil {
			return err
		}
		select {
		case <-w.Ctx.Done():
			return verdict.ErrInterrupted
		case <-time.After(cluster.NextPoll(used)):
		}
	}
}

// Throughout polls until the time is over or the statement fails. An attempt that ends after the deadline may have seen
// a later state, so its failure counts only if it is the first attempt.
func (w *World) Throughout(timeouts int, holds func() error) error {
	defer w.Trace.Polling()()
	began, checks := time.Now(), w.Checks
	allowed := time.Duration(timeouts) * w.NodeTimeout
	for polls := 0; time.Since(began) < allowed; polls++ {
		w.Checks = checks
		err := w.whileWaiting(holds)
		used := time.Since(began)
		isLate := polls > 0 && used >= allowed && canChange(err)
		if !isLate && w.tolerateWording(err) != nil {
			return withTime(err, used, allowed)
		}
		if err := w.lookOut(); err != nil {
			return err
		}
		select {
		case <-w.Ctx.Done():
			return verdict.ErrInterrupted
		case <-time.After(cluster.PollInterval):
		}
	}
	return nil
}

// PollQuickly polls with short pauses for an immediate effect. The report does not list these waits.
func (w *World) PollQuickly(limit time.Duration, holds func() error) error {
	began := time.Now()
	for pause := 100 * time.Microsecond; ; pause = min(2*pause, cluster.PollInterval) {
		err := w.whileAwaiting(holds)
		if err == nil || time.Since(began) >= limit || !canChange(err) {
			return w.tolerateWording(err)
		}
		time.Sleep(pause)
	}
}

// Eventually polls until holds returns nil, for as long as a cluster may take to settle.
func (w *World) Eventually(holds func() error) error {
	began := time.Now()
	for deadline := began.Add(agreeTimeouts * w.NodeTimeout); ; {
		err := holds()
		if err == nil || time.Now().After(deadline) {
			return err
		}
		select {
		case <-w.Ctx.Done():
			return verdict.ErrInterrupted
		case <-time.After(cluster.NextPoll(time.Since(began))):
		}
	}
}

// whileAwaiting makes one attempt of a step that waits for a change.
func (w *World) whileAwaiting(holds func() error) error {
	w.awaiting++
	defer func() { w.awaiting-- }()
	return verdict.With(verdict.Detail{Class: reports.ClassTiming}, w.whileWaiting(holds))
}

// canChange reports whether waiting may help, which is only true for a failed check.
func canChange(err error) bool {
	verdict := verdict.Of(err)
	return verdict == reports.Fail
}

// withTime adds the time waited to a failure.
func withTime(err error, used, allowed time.Duration) error {
	if f, ok := err.(*verdict.Failure); ok {
		timed := *f
		timed.Waited = fmt.Sprintf("%s of %s", used.Round(time.Millisecond), allowed)
		return &timed
	}
	return err
}

func (w *World) recordWait(used, allowed time.Duration) {
	w.Waits = append(w.Waits, reports.Wait{
		What:       strings.TrimSpace(w.step),
		UsedMillis: used.Milliseconds(), AllowedMillis: allowed.Milliseconds(),
		NodeTimeouts: float64(used) / float64(w.NodeTimeout), Allowed: float64(allowed) / float64(w.NodeTimeout),
	})
}

// agreeTimeouts is how many node timeouts the nodes may take to agree after a scenario.
const agreeTimeouts = 8

// SyncTimeouts is how many node timeouts replicas may take to catch up while nobody writes.
const SyncTimeouts = 10
