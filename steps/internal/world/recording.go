package world

import (
	"encoding/json"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/record"
)

// settleTimeouts is how many node timeouts a cluster gets to settle after a failure.
const settleTimeouts = 2

// startRecording records a scenario from the moment it gets its cluster.
func (w *World) startRecording() {
	if w.recorder != nil {
		w.Trace.All = func(node string, e wire.Exchange) { w.recorder.Add(node, w.Library != nil, e) }
		w.Trace.Library = func(node string, e wire.Exchange) { w.recorder.Add(node, false, e) }
		w.recorder.Follow(w.Cluster)
	}
}

// RecordDialogue records a line to or from the driver of a library, if the scenario is recorded.
func (w *World) RecordDialogue(isRequest bool, line any) {
	if w.recorder != nil {
		text, _ := json.Marshal(line) // it is a line of JSON
		w.dialogue = append(w.dialogue, record.DriverLine{At: time.Now(), IsRequest: isRequest, Text: string(text)})
	}
}

// Recording returns the record of the scenario. After a failure it first lets the cluster settle.
func (w *World) Recording(failed bool) *record.Recording {
	if failed {
		select {
		case <-w.Ctx.Done():
		case <-time.After(settleTimeouts * w.NodeTimeout):
		}
	}
	all := &record.Recording{Case: w.Scenario.ID, Began: w.began, Dialogue: w.dialogue}
	if w.Cluster == nil {
		if w.failedForming != nil {
			all.Wire, all.Nodes = w.failedForming.Wire, w.failedForming.Nodes
		}
		return all
	}
	all.Wire, all.Nodes = w.recorder.Finish(w.Cluster)
	for _, s := range w.busFrames() {
		s.From, s.To = w.nameOfNode(s.From), w.nameOfNode(s.To)
		all.Frames = append(all.Frames, s)
	}
	for _, d := range w.faults {
		d.fault.AtMillis = record.MillisSince(w.began, d.at)
		all.Faults = append(all.Faults, d.fault)
	}
	return all
}
