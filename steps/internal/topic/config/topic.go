// Package config has the steps that change a node's options and files: CONFIG SET, redis.conf, users.acl and
// nodes.conf.
package config

import (
	"slices"

	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// topic is the World with what only these steps use.
type topic struct {
	*world.World
	options givenOptions // of the node whose options the scenario changes
}

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w}
	return step.Topic{
		Actions: slices.Concat(
			t.configActions(), t.configFileActions(), t.everyOptionActions(), t.nodesConfActions(),
		),
		Statements: slices.Concat(t.everyOptionStatements(), t.nodesConfStatements()),
	}
}
