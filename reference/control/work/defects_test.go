package work_test

import (
	"slices"
	"testing"

	"github.com/clusterspec/clusterspec/reference/control/work"
)

// juror is a testing.TB for a run that is expected to fail.
type juror struct {
	testing.TB
	failed bool
}

// caught is the panic that ends such a run.
type caught struct{}

func (j *juror) Helper()               {}
func (j *juror) Logf(string, ...any)   {}
func (j *juror) Failed() bool          { return j.failed }
func (j *juror) Error(...any)          { j.failed = true }
func (j *juror) Errorf(string, ...any) { j.failed = true }
func (j *juror) Fatalf(string, ...any) { j.FailNow() }
func (j *juror) FailNow() {
	j.failed = true
	panic(caught{})
}

// notices reports whether a run with a defect fails.
func notices(t *testing.T, k int, defect work.Defect) (noticed bool) {
	j := &juror{TB: t}
	defer func() {
		if reason := recover(); reason != nil && reason != (caught{}) {
			panic(reason)
		}
		noticed = j.failed
	}()
	how := interruptions[0]
	if defect == "stuck-after-source-failover" {
		how = interruptions[slices.IndexFunc(interruptions, func(i interruption) bool { return i.ofNode })]
	}
	interrupted(j, migration, how, k, defect)
	return j.failed
}

// TestDefectsAreNoticed runs controllers with deliberate errors. Each must fail where a correct controller passes.
func TestDefectsAreNoticed(t *testing.T) {
	// these are implemented by package server, and noticed by scenarios
	shells := map[work.Defect]bool{work.EffectBeforeIntent: true, work.ActAfterLease: true}
	for defect := range work.Defects() {
		if shells[defect] {
			continue
		}
		t.Run(string(defect), func(t *testing.T) {
			for k := 1; k < 20; k++ {
				if notices(t, k, defect) {
					return
				}
			}
			t.Error("nobody notices it")
		})
	}
}
