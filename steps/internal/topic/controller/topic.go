// Package controller has the steps that start controllers and use their HTTP API.
package controller

import (
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// topic is the World with its controllers, and the last request to them.
type topic struct {
	*world.World
	all         []*controllerProcess
	dirs        []string
	disks       *target.Disks // for the controller on a small disk
	disk        string        // where it is mounted
	ports       []*target.Port
	request     request
	status      int
	answer      []byte
	operation   string   // the id of the last one started
	plan        string   // the id of the last one made
	flags       []string // for the controllers that are started next
	started     []startedOperation
	maxProgress float64 // the greatest progress of the last operation
	decreased   string  // the response in which its progress was smaller
	polls       int
	attended    *attendance // nil until a step attends operations
}

// Steps returns the steps for the scenario of w.
func Steps(w *world.World) step.Topic {
	t := &topic{World: w}
	w.OnClose(t.close)
	return step.Topic{
		Actions:    t.controllerActions(),
		Statements: t.controllerStatements(),
	}
}
