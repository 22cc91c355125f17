package cluster

import (
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// The state of the cluster, ok or fail, as this node sees it (docs/protocol/failure-detection.md).

const (
	// rejoinDelayMin and rejoinDelayMax bound how long a primary that was in a minority stays down once it sees the
	// majority again, to learn whether it was replaced. The delay is the node timeout within these bounds.
	rejoinDelayMin clock.Millis = 500
	rejoinDelayMax clock.Millis = 5000
)

// Up reports whether the cluster state is ok.
func (m protocol) Up() bool { return m.up }

// Size is the number of primaries with slots at the last state update (cluster_size).
func (m protocol) Size() int { return m.size }

// majority is the number of primaries with slots that must agree.
func (m protocol) majority() int {
	size := m.size
	if size == 0 { // a primary that has just started has not counted them yet
		for _, p := range m.peers {
			if p.votes() {
				size++
			}
		}
	}
	return size/2 + 1
}

// updateState computes the state of the cluster (clusterUpdateState). See STATE-1, STATE-2, JOIN-5.
func (m protocol) updateState() {
	m.wantState = false
	if m.startedAt == never {
		m.startedAt = m.now.Mono
	}
	if m.self.IsPrimary() && !m.up && m.now.Mono-m.startedAt < m.options.StartupDelay {
		return // the cron updates the state again
	}
	why := m.survey()
	up := why == ""
	if !up && why != m.downBecause {
		m.note(ClusterDown, nil, 0, why)
	}
	m.downBecause = why
	if up == m.up {
		return
	}
	rejoinDelay := min(max(m.options.NodeTimeout, rejoinDelayMin), rejoinDelayMax)
	if up && m.self.IsPrimary() && m.now.Mono-m.minorityAt < rejoinDelay {
		return
	}
	m.up = up
	m.note(StateChanged, nil, 0, m.state())
}

// survey counts the primaries with slots. It returns why the cluster is down, or an empty text: a majority of them must
// be reachable, and all slots must have a working owner, if that is required. See DOWN-1, DOWN-2.
func (m protocol) survey() string {
	m.size = 0
	reachable, covered := 0, 0
	for _, p := range m.peers {
		if !p.Failed() {
			covered += p.slotCount
		}
		if p.IsPrimary() && p.slotCount > 0 {
			m.size++
			if !p.down() {
				reachable++
			}
		}
	}
	if reachable < m.majority() {
		m.minorityAt = m.now.Mono
		return "this node is in a minority partition"
	}
	if covered < slot.Count && m.options.RequireFullCoverage {
		return "At least one hash slot is not served by any available node (see cluster-require-full-coverage)"
	}
	return ""
}

// state is the value of cluster_state in CLUSTER INFO.
func (m protocol) state() string {
	if m.up {
		return "ok"
	}
	return "fail"
}
