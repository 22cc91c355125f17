//go:build unix

package server

import (
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
)

// explorer plays sequences, and finds out which event has lost keys.
type explorer struct {
	program  string   // empty: reference nodes in virtual time
	outcomes sync.Map // of single events, which many sequences begin with

	mutex  sync.Mutex
	counts map[string]int
}

func newExplorer(t *testing.T, program string) *explorer {
	quietClients()
	x := &explorer{program: program, counts: map[string]int{}}
	t.Cleanup(func() {
		for _, name := range slices.Sorted(maps.Keys(x.counts)) {
			t.Logf("%6d %s", x.counts[name], name)
		}
	})
	return x
}

func (x *explorer) count(name string) {
	x.mutex.Lock()
	defer x.mutex.Unlock()
	x.counts[name]++
}

func (x *explorer) play(t *testing.T, q sequence) (o outcome) {
	x.count("runs")
	if x.program == "" {
		synctest.Test(t, func(t *testing.T) { o = q.run(t, newStage(t, q.seed)) })
	} else if !t.Run("run", func(t *testing.T) { o = q.run(t, newProcesses(t, x.program)) }) {
		t.FailNow()
	}
	if *showStories {
		t.Log("\n" + o.story)
	}
	if len(o.faults) > 0 {
		t.Fatalf("%s\n%s", o.faults[0], o.story)
	}
	return o
}

func (x *explorer) expectNoLoss(t *testing.T, q sequence) {
	if o := x.play(t, q); len(o.lost) > 0 {
		t.Errorf("%d keys are lost\n%s", len(o.lost), o.story)
	}
}

func (x *explorer) outcomeOf(t *testing.T, q sequence) outcome {
	if len(q.events) > 1 {
		return x.play(t, q)
	}
	o, isKnown := x.outcomes.Load(q.String())
	if !isKnown {
		o = x.play(t, q)
		x.outcomes.Store(q.String(), o)
	}
	return o.(outcome)
}

func (q sequence) upTo(events int) sequence {
	q.events = q.events[:events]
	return q
}

// judge plays a sequence. While keys are lost, it plays it again without its last event.
func (x *explorer) judge(t *testing.T, q sequence) {
	o := x.outcomeOf(t, q)
	x.count("sequences")
	for name := range o.states {
		x.count("with a request while " + name)
	}
	if len(o.lost) > 0 {
		x.count("sequences that lose keys")
	}
	for len(o.lost) > 0 {
		if len(q.events) == 0 {
			t.Fatalf("keys are lost without any event\n%s", o.story)
		}
		shorter := q.upTo(len(q.events) - 1)
		before := x.outcomeOf(t, shorter)
		if blamed := x.blame(t, q, o, before); len(blamed) > 0 {
			t.Fatalf("the controller has lost %d keys, such as %s\n%s", len(blamed), blamed[0], o.story)
		}
		q, o = shorter, before
	}
}

// blame returns the keys that are lost at the last event of a sequence, and would not be without the controller.
func (x *explorer) blame(t *testing.T, q sequence, o, before outcome) []string {
	explained := maps.Clone(o.givenUp)
	maps.Copy(explained, before.lost)
	other := q
	switch last := len(q.events) - 1; {
	case q.events[last].kind == requested:
		other = q.upTo(last)
	case o.wasBusy:
		other.isUnattended = true
	case q.files && !slices.ContainsFunc(q.events, func(e event) bool { return e.kind == harm || e.haste > 0 }):
		// What the operations have left must survive the outages that the original cluster survives.
		other.events = slices.DeleteFunc(slices.Clone(q.events), func(e event) bool { return e.kind == requested })
	default:
		return nil // a failure has destroyed them
	}
	// Which replica wins an election depends on chance, and with it what the cluster loses by itself.
	const tries = 4
	for try := 0; try < tries && len(o.lost.without(explained)) > 0; try++ {
		maps.Copy(explained, x.play(t, other).lost)
		other.seed++
	}
	return o.lost.without(explained)
}
