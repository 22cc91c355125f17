// Package library has the steps of applications that use the cluster through a client library.
package library

import (
	"slices"

	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// topic is the World with what only these steps use.
type topic struct {
	*world.World
	libraries libraries
}

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w}
	w.OnClose(t.libraries.close)
	return step.Topic{
		Actions:    t.clientLibraryActions(),
		Statements: slices.Concat(t.clientLibraryStatements(), t.goRedisStatements()),
	}
}
