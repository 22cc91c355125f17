package engine

import "github.com/clusterspec/clusterspec/reference/clock"

// pace delays each key of a snapshot, for tests (rdb-key-save-delay, in microseconds). As in Redis, whose child process
// has options of its own, a change of the option does not concern a snapshot that has begun.
type pace struct {
	begun bool
	since clock.Millis // time of the first key (mono); 0: no delay
	keys  int          // keys written so far, also those that were about to change
	delay int64        // per key, in microseconds
}

// isEarly reports whether the next key has to wait. keys are written so far.
func (p *pace) isEarly(e *Engine, keys int) bool {
	if !p.begun {
		p.begun, p.delay = true, e.Config.Int("rdb-key-save-delay")
		if p.delay > 0 {
			p.since = max(e.Now.Mono, 1)
		}
	}
	p.keys = keys
	return e.Now.Mono < p.next()
}

// isSlow reports whether there is a delay.
func (p *pace) isSlow() bool { return p.since > 0 }

// endsStep reports whether a step has to end because it has reached another key. The elements of a large key do not
// wait: a step for each would take as long as thousands of writes.
func (p *pace) endsStep(keys int) bool { return p.isSlow() && keys > p.keys }

// next returns when the next key may be written (mono).
func (p *pace) next() clock.Millis {
	if !p.isSlow() {
		return 0
	}
	return p.since + clock.Millis(int64(p.keys)*p.delay/1000)
}
