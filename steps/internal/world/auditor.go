package world

import (
	"strings"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/record"
)

// Auditor decides which acknowledged writes a cluster was allowed to lose. For that it has to know what the steps of
// other topics do.
type Auditor interface {
	// BeforeFault gets the arguments of RecordFault.
	BeforeFault(kind string, nodes []string)
	// BeforeFailover says that a replica is asked to take over; forced means with FORCE or TAKEOVER.
	BeforeFailover(replica string, forced bool)
	// BeforeMigrate says that a node is asked to send keys to another.
	BeforeMigrate(from, to string, keys []string)
	// Review returns a failure for wrong data, as far as that can be told in a scenario that ends before its audit.
	Review() error
	// End stops its clients, and returns what it has observed.
	End() []record.Observation
}

// announceFailover notes a request that is CLUSTER FAILOVER, and tells the Auditor.
func (w *World) announceFailover(m *cluster.Member, args []string) {
	if len(args) < 2 || !strings.EqualFold(args[0], "CLUSTER") || !strings.EqualFold(args[1], "FAILOVER") {
		return
	}
	w.promoted = append(w.promoted, m)
	if w.Auditor != nil {
		w.Auditor.BeforeFailover(m.Name, len(args) > 2)
	}
}
