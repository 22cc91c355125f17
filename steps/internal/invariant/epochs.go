package invariant

import (
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// epochsNeverDecrease reads the epochs once more and reports any decrease during the scenario. CLUSTER RESET HARD gives
// a node a new id and new epochs.
func epochsNeverDecrease(w *world.World) error {
	if !w.Cluster.Has(cluster.ConfigEpochs) {
		return nil
	}
	for _, m := range w.Cluster.Running() {
		id, err := m.AskText(w.Ctx, "CLUSTER", "MYID")
		if err != nil {
			continue // no answer, nothing to compare
		}
		m.Info(w.Ctx, "CLUSTER", "INFO")
		if text := m.Epochs.Problem(); text != "" && id == m.ID {
			return verdict.Violated(m.Name, "node %s: %s", m.Name, text)
		}
	}
	return nil
}
