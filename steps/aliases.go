package steps

import (
	"io/fs"

	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/record"
)

// Names that are defined in other packages, or have changed.

// UsageError reports an invalid request, found before anything ran.
type UsageError = catalogue.UsageError

// OwnFeatures reads the .feature files of a folder: see catalogue.OwnFeatures.
func OwnFeatures(dir string, other fs.FS) fs.FS { return catalogue.OwnFeatures(dir, other) }

// Recording is the complete record of one scenario, from which package bundle writes a bug report.
type Recording = record.Recording

// RecordedExchange is one request and its reply on a client port.
type RecordedExchange = record.RecordedExchange

// NodeRecord has a node's state when the scenario began, when it ended or failed, and after the cluster has settled.
type NodeRecord = record.NodeRecord

// NodeState is a node's CLUSTER NODES and nodes.conf.
type NodeState = record.NodeState

// Spoken is the former name of RecordedExchange.
//
// Deprecated: use RecordedExchange.
type Spoken = RecordedExchange

// World had the state of one scenario, and no exported fields or methods.
//
// Deprecated: nothing takes or returns a World.
type World struct{}
