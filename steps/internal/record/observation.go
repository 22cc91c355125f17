package record

import (
	"time"

	"github.com/clusterspec/clusterspec/internal/knownbug"
	"github.com/clusterspec/clusterspec/reports"
)

// State is a situation of a cluster in which errors tend to show.
type State string

// The states that an audit observes.
const (
	AutomaticFailover State = "automatic failover"
	PlannedFailover   State = "planned failover"
	ForcedFailover    State = "forced failover"
	OpenSlotFailover  State = "failover with an open slot"
	TwoClaims         State = "two primaries that claim a slot"
	PrimaryRestarted  State = "restart of a primary from its files"
	RestartAfterMove  State = "restart of a primary that has got a slot"
	ReplicaMoved      State = "replica in another shard"
	SlotMoved         State = "slot moved under load"
	KilledAtMoment    State = "kill at an observed moment"
	Asked             State = "client redirected by ASK"
	ClusterDown       State = "client refused by CLUSTERDOWN"
	UnknownOutcome    State = "write with an unknown outcome"
	AllowedLoss       State = "loss that the protocol allows"
	BlockedRedirected State = "blocked client served by another node"
	Unsubscribed      State = "subscriber unsubscribed by its node"
	ReplicaRead       State = "read from a replica after WAIT"
)

// States returns all states, in the order in which reports list them.
func States() []State {
	return []State{AutomaticFailover, PlannedFailover, ForcedFailover, OpenSlotFailover, TwoClaims, PrimaryRestarted,
		RestartAfterMove, ReplicaMoved, SlotMoved, KilledAtMoment, Asked, ClusterDown, UnknownOutcome, AllowedLoss,
		BlockedRedirected, Unsubscribed, ReplicaRead}
}

// Observation is a state that the cluster of a scenario has reached.
type Observation struct {
	At    time.Time
	State State
	Node  string // "" if it is about no single node
	Text  string // details, or ""
	// Writes is the number of acknowledged writes that an AllowedLoss is about.
	Writes int
}

// Played is one run of one scenario.
type Played struct {
	// Report has one target, one case and one result.
	Report   *reports.Report
	Observed []Observation
	// Recording is nil unless it was asked for and the scenario has started.
	Recording *Recording
	// Stalled says that the scenario failed while this machine was stalled.
	Stalled bool
	// KnownBugs are those of the target's release.
	KnownBugs knownbug.Set
}

// Result returns the result of the scenario.
func (p *Played) Result() *reports.Result { return &p.Report.Results[0] }
