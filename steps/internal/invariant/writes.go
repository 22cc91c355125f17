package invariant

import (
	"strings"

	"github.com/anishathalye/porcupine"

	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// noLostWrites reads back the last acknowledged write of each background client and counts the lost ones. A lost write
// is a violation only where the protocol rules it out: while no replica was promoted and no node lost its memory.
func noLostWrites(w *world.World) error {
	if w.Traffic == nil {
		return nil
	}
	lost := w.CountWrites()
	if mayLoseWrites(w) {
		return nil
	}
	return verdict.With(verdict.Detail{Class: reports.ClassWrongData, Certain: true}, judgeWrites(w, lost))
}

// LostWrites checks only the writes of the background clients, for a scenario that has ended early.
func LostWrites(w *world.World) error {
	if w.Traffic == nil || mayLoseWrites(w) {
		return nil
	}
	return breaking(ruleWrites, noLostWrites(w))
}

// judgeWrites returns a violation if keys have lost a write, or if no order explains the reads.
func judgeWrites(w *world.World, lost []string) error {
	if len(lost) > 0 {
		const shown = 3
		return verdict.Violated("",
			"%d of %d keys lost a write that was acknowledged, though no replica was promoted and no node went down: "+
				"%s",
			len(lost), w.Writes.Keys, strings.Join(lost[:min(shown, len(lost))], "; "))
	}
	var parts [][]porcupine.Operation
	for _, c := range w.Traffic.Clients {
		parts = append(parts, c.History)
	}
	if !w.Traffic.History.IsLinearizable(parts...) {
		return verdict.Violated("",
			"the %d writes and the reads of %d clients are not linearizable: no order explains them",
			w.Writes.Acknowledged, len(parts))
	}
	return nil
}

// mayLoseWrites reports whether the protocol allows acknowledged writes to be lost: a replica was promoted, a node went
// down, or a puppet may have taken slots.
func mayLoseWrites(w *world.World) bool {
	if len(w.Puppets) > 0 {
		return true
	}
	for _, m := range w.Cluster.Members {
		if m.WasDown {
			return true
		}
		v, err := w.Cluster.View(w.Ctx, m)
		if err != nil || w.Cluster.Shape.PrimaryOf(m.Name) != "" && v.Role(m.Name) == "primary" {
			return true
		}
	}
	return false
}
