package cluster

import (
	"fmt"
	"sync"

	"github.com/clusterspec/clusterspec/steps/internal/parse"
)

// epochs holds the greatest epochs that a node has reported of itself. They must never decrease.
type epochs struct {
	mutex    sync.Mutex
	config   uint64 // its config epoch while it is a primary
	current  uint64
	decrease string
}

// noteNodes records the node's own config epoch in CLUSTER NODES. It ignores replicas: the epoch that a replica had as
// a primary need not be on disk, and after a reset it restarts as a primary with epoch 0.
func (e *epochs) noteNodes(v *View) {
	for _, l := range v.Lines {
		switch {
		case !l.HasFlag("myself") || l.ID != v.Of.ID:
		case l.HasFlag("master"):
			e.note("config epoch", &e.config, l.ConfigEpoch)
		default:
			e.forget(&e.config)
		}
	}
}

// noteInfo records the current epoch in CLUSTER INFO.
func (e *epochs) noteInfo(fields map[string]string) {
	if text, ok := fields["cluster_current_epoch"]; ok {
		e.note("current epoch", &e.current, uint64(parse.Number(text)))
	}
}

func (e *epochs) note(what string, greatest *uint64, now uint64) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	if now < *greatest && e.decrease == "" {
		e.decrease = fmt.Sprintf("its %s decreased from %d to %d", what, *greatest, now)
	}
	*greatest = max(*greatest, now)
}

// Restarted forgets the current epoch: a node need not save one that it only learned from others.
func (e *epochs) Restarted() { e.forget(&e.current) }

// Renamed forgets both epochs of a node that has a new id.
func (e *epochs) Renamed() {
	e.forget(&e.current)
	e.forget(&e.config)
}

func (e *epochs) forget(greatest *uint64) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	*greatest = 0
}

// Problem says which epoch has decreased, or "".
func (e *epochs) Problem() string {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	return e.decrease
}
