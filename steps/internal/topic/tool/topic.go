// Package tool has the steps that run redis-cli and the Prometheus exporter.
package tool

import (
	"slices"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// topic is the World with what only these steps use.
type topic struct {
	*world.World
	tool   toolRun        // the last call of redis-cli
	server target.Cluster // the one without cluster mode, or nil
	scrape scrape         // the last metrics of the exporter
}

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w}
	w.OnClose(t.stopStandalone)
	return step.Topic{
		Actions:    slices.Concat(t.redisCLIActions(), t.exporterActions()),
		Statements: slices.Concat(t.redisCLIStatements(), t.exporterStatements()),
	}
}
