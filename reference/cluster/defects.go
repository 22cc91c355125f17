package cluster

import (
	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/nodesconf"
)

// What the edits in defects.edits need. No rule uses anything in this file.

// faults are the deliberate errors of a node, and their state.
type faults struct {
	defects      defect.Set
	claimsPaused bool           // headers say PAUSED
	staysDown    bool           // the cron does not update the state
	servedBy     *Peer          // the owner of our shard's slots at the last BeforeSleep
	promoted     map[*Peer]bool // primaries that were replicas, and have had none since
}

// crashWith stops the node if it has the defect.
func (m *Machine) crashWith(d defect.Defect) {
	if m.defects.Has(d) {
		m.emit(Crash{d.Crash()})
	}
}

// notePromotion remembers a promoted replica, for the defect that gives it no replicas.
func (m *Machine) notePromotion(p *Peer) {
	if m.defects.Has(defect.PromotedGetNoSpares) {
		if m.promoted == nil {
			m.promoted = map[*Peer]bool{}
		}
		m.promoted[p] = true
	}
}

// keepOldOptions implements the defects that ignore changed settings.
func (m *Machine) keepOldOptions(o *Options) {
	if m.defects.Has(defect.NodeTimeoutOnce) {
		o.NodeTimeout = m.options.NodeTimeout
	}
	if m.defects.Has(defect.NoFailoverStays) {
		o.ReplicaNoFailover = o.ReplicaNoFailover || m.options.ReplicaNoFailover
	}
	if m.defects.Has(defect.AnnouncedPortOnce) {
		o.AnnouncePort = m.options.AnnouncePort
	}
	if m.defects.Has(defect.CoverageOnce) {
		o.RequireFullCoverage = m.options.RequireFullCoverage
	}
}

// distortShown changes the state of a node in CLUSTER NODES.
func (m *Machine) distortShown(s nodesconf.State) nodesconf.State {
	if m.defects.Has(defect.NodesWithoutMyself) {
		s.Flags &^= bus.FlagMyself
	}
	if m.defects.Has(defect.PongInSeconds) {
		s.PingSent, s.PongReceived = s.PingSent/1000, s.PongReceived/1000
	}
	if s.PingSent == 0 && m.defects.Has(defect.PingSentStays) {
		s.PingSent = s.PongReceived
	}
	if m.defects.Has(defect.AlwaysConnected) {
		s.Connected = true
	}
	return s
}
