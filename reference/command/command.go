// Package command executes the requests of clients. It assembles the command table, and is the public name of the
// engine.
//
// An Engine has no connections and no timers. The node passes requests to it (Execute, Apply) and the time (Now, Tick),
// and does what needs connections, files or other I/O (Host).
//
// The code is in reference/internal/engine (sessions, dispatch, routing, key access, replication, CLUSTER) and in
// reference/internal/datatype (one package for each type of value). Engine and Call also have exported members that
// exist only for the data types. Those are not supported: .ci/released/go.txt lists the ones that are.
package command

import (
	"github.com/clusterspec/clusterspec/reference/internal/datatype/array"
	"github.com/clusterspec/clusterspec/reference/internal/datatype/hash"
	"github.com/clusterspec/clusterspec/reference/internal/datatype/list"
	"github.com/clusterspec/clusterspec/reference/internal/datatype/set"
	"github.com/clusterspec/clusterspec/reference/internal/datatype/str"
	"github.com/clusterspec/clusterspec/reference/internal/datatype/stream"
	"github.com/clusterspec/clusterspec/reference/internal/datatype/vector"
	"github.com/clusterspec/clusterspec/reference/internal/datatype/zset"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
)

func init() {
	engine.Install(
		str.Commands(), list.Commands(), set.Commands(), zset.Commands(), hash.Commands(),
		stream.Commands(), array.Commands(), vector.Commands(),
	)
}
