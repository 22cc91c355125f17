package world

import (
	"cmp"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/record"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

// RecordFault records a fault that is about to be injected into nodes or links.
func (w *World) RecordFault(kind string, nodes ...string) {
	if w.Auditor != nil {
		w.Auditor.BeforeFault(kind, nodes)
	}
	if w.Lookout != nil {
		w.Lookout.BeforeFault(kind, nodes)
	}
	w.faults = append(w.faults, injectedFault{time.Now(), reports.Fault{Kind: kind, Nodes: nodes, Text: w.step}})
}

// injectedFault is a fault and its time.
type injectedFault struct {
	at    time.Time
	fault reports.Fault
}

// Timeline returns the requests, faults and bus frames since the scenario began.
func (w *World) Timeline(began time.Time) reports.Timeline {
	var line reports.Timeline
	line.Exchanges, line.Dropped = w.Trace.Since(began)
	for i := range line.Exchanges {
		e := &line.Exchanges[i]
		e.Request, e.Reply = show.Truncated(e.Request, timelineBytes), show.Truncated(e.Reply, timelineBytes)
	}
	for _, d := range w.faults {
		d.fault.AtMillis = record.MillisSince(began, d.at)
		line.Faults = append(line.Faults, d.fault)
	}
	frames := w.frames(began)
	if len(frames) > timelineFrames { // drop pings and pongs first
		kept := slices.DeleteFunc(slices.Clone(frames),
			func(f reports.Frame) bool { return !f.Lost && (f.Type == "ping" || f.Type == "pong") })
		line.Dropped += len(frames) - len(kept)
		frames = kept
	}
	if spare := len(frames) - timelineFrames; spare > 0 {
		line.Dropped += spare
		frames = slices.Delete(frames, timelineFrames/2, timelineFrames/2+spare)
	}
	line.Frames = frames
	return line
}

// frames returns the bus frames with new information, seen by the proxy or by puppets.
func (w *World) frames(began time.Time) []reports.Frame {
	if w.Cluster == nil {
		return nil
	}
	seen, events := w.busFrames(), record.NewBusEvents(w.nameOfNode)
	var frames []reports.Frame
	for i := range seen {
		s := &seen[i]
		text, isNews := events.Next(s)
		if isNews && !s.At.Before(w.began) {
			frames = append(frames, reports.Frame{
				AtMillis: record.MillisSince(began, s.At), From: w.nameOfNode(s.From), To: w.nameOfNode(s.To),
				Type: s.Frame.Type.String(), Text: text, Lost: s.Dropped,
			})
		}
	}
	return frames
}

// busFrames returns all frames that the proxy saw or that puppets sent and received, sorted by time.
func (w *World) busFrames() (seen []bus.Seen) {
	if w.Cluster.Faults != nil {
		seen = w.Cluster.Faults.Log.All()
		// puppets log their own frames
		seen = slices.DeleteFunc(seen, func(s bus.Seen) bool { return s.From == "" || s.To == "" })
	}
	for _, p := range w.Puppets {
		seen = append(append(seen, p.Log.All()...), p.Sent.All()...)
	}
	slices.SortStableFunc(seen, func(a, b bus.Seen) int { return cmp.Compare(a.At.UnixNano(), b.At.UnixNano()) })
	return seen
}

// nameOfNode returns the name for a node's id or name, or the first digits of an unknown id.
func (w *World) nameOfNode(id string) string {
	const strangerLen = 8
	if name := w.Cluster.NameOf(id); len(name) < strangerLen {
		return name
	}
	return id[:strangerLen]
}

// Limits of a timeline.
const (
	timelineFrames = 120 // bus frames
	timelineBytes  = 200 // of one request or reply
)
