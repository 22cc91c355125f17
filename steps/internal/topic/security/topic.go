// Package security has the steps about users and certificates.
package security

import (
	"slices"

	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// topic is the World with what only these steps use.
type topic struct {
	*world.World
	certificate []byte // the renewed certificate of the nodes
}

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w}
	return step.Topic{
		Actions:    t.tlsActions(),
		Statements: slices.Concat(t.aclStatements(), t.aclCommandStatements(), t.tlsStatements()),
	}
}
