// Package pubsub has the steps of subscribers, and of clients that cache keys.
package pubsub

import (
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// topic is the World with what only these steps use.
type topic struct {
	*world.World
	subscribers []*subscriber
}

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w}
	w.OnClose(t.close)
	return step.Topic{
		Actions:    t.pubsubActions(),
		Statements: t.pubsubStatements(),
	}
}

func (t *topic) close() {
	for _, s := range t.subscribers {
		s.conn.Close()
	}
}
