package driven

import (
	"time"

	"github.com/clusterspec/clusterspec/steps/internal/driver/protocol"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) threadActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`(\d+) threads read every key through the library for (\d+) seconds?`+
			`(, while their connections break again and again)?`, t.readInThreads),
	}
}

const (
	// threadPause is the time between two looks at which threads have their answer.
	threadPause = 5 * time.Millisecond
	breakEvery  = 300 * time.Millisecond
)

// readInThreads gives each thread its next key when it has an answer. Errors are allowed, and calls may still be
// under way at the end.
func (t *topic) readInThreads(threads, seconds int, breaks string) error {
	keys := t.Data.Keys()
	if t.process == nil {
		return errNoClient
	} else if len(keys) == 0 {
		return verdict.InvalidStep("there is no key")
	} else if err := t.need(protocol.Threads); err != nil {
		return err
	}
	t.maySpin, t.since = true, t.StepBegan
	pending, broken := make([]*call, threads), time.Now()
	for time.Since(t.StepBegan) < time.Duration(seconds)*time.Second {
		for i, c := range pending {
			if c == nil || c.isAnswered() {
				read := [][]string{{"GET", keys[len(t.calls)%len(keys)]}}
				pending[i] = t.begin(protocol.Request{Do: protocol.Call, Commands: read, Thread: true})
			}
		}
		if breaks != "" && time.Since(broken) > breakEvery {
			t.gates.Disconnect("")
			broken = time.Now()
		}
		if err := t.idle(threadPause); err != nil {
			return err
		}
	}
	return nil
}
