package controller

import (
	"fmt"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// nodeTimeoutsPerRestart is the time for a failover, a restart and a synchronization.
const nodeTimeoutsPerRestart = 30

// supervise does what systemd does during a rolling restart, and expects to restart each node once.
func (t *topic) supervise() error {
	restarts := map[string]int{}
	err := t.Within(nodeTimeoutsPerRestart*len(t.Cluster.Members), func() error {
		for _, m := range t.Cluster.Members {
			if _, err := m.Ask(t.Ctx, "PING"); err == nil {
				continue
			}
			if err := t.restartNode(m); err != nil {
				return err
			}
			restarts[m.Name]++
		}
		p, answer, err := t.progress()
		if err != nil {
			return err
		}
		return t.Check("", p.State != "running", answer, "an operation that has ended")
	})
	for _, m := range t.Cluster.Members {
		if err == nil {
			err = t.Check(m.Name, restarts[m.Name] == 1, fmt.Sprint(restarts[m.Name], " restarts"), "1 restart")
		}
	}
	return err
}

func (t *topic) restartNode(m *cluster.Member) error {
	restarter, ok := m.Node.(target.Restarter)
	if !ok {
		return &verdict.Unsupported{Reason: "the target cannot restart a node"}
	}
	t.RecordFault("restart", m.Name)
	t.Disconnect(m)
	if err := restarter.Restart(t.Ctx); err != nil {
		return fmt.Errorf("restarting node %s: %w", m.Name, err)
	}
	m.WasDown = true
	m.Epochs.Restarted()
	return nil
}
