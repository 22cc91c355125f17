// Package record keeps the requests and bus frames of a scenario, for reports and `clusterspec repro`.
package record

import (
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/reports"
)

// Recording is the complete record of one scenario, from which package bundle writes a bug report.
type Recording struct {
	Case string
	// Began is when the scenario got its cluster.
	Began time.Time
	// Wire has every request and reply in order, complete and with all polling.
	Wire []RecordedExchange
	// Frames has all bus frames that a proxy or a puppet saw, including those while the cluster formed. From and To are
	// names.
	Frames []bus.Seen
	Faults []reports.Fault
	Nodes  []NodeRecord
	// Dialogue has the lines to and from the driver, if a library is judged.
	Dialogue []DriverLine
}

// DriverLine is a request to a driver, or one of its answers or events.
type DriverLine struct {
	At        time.Time
	IsRequest bool
	Text      string
}

// RecordedExchange is one request and its reply on a client port.
type RecordedExchange struct {
	Node string // a node's name, or the address or tool outside the cluster
	// Judge is true for requests of the harness itself, and false for those of the scenario's clients.
	Judge bool
	wire.Exchange
}

// NodeRecord has a node's state at three moments: when the scenario began, when it ended or failed, and after the
// cluster had time to settle.
type NodeRecord struct {
	Name, ID, Addr    string
	Before, At, After NodeState
	// Log is the complete log, or "" if it cannot be read.
	Log string
}

// NodeState is a node's CLUSTER NODES and nodes.conf. Each is "" if it could not be read.
type NodeState struct{ ClusterNodes, NodesConf string }
