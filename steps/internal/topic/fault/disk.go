package fault

import (
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) diskFaultActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`the folder of node `+step.Node+` is deleted`, t.wipe).
			Formerly(`the folder of node ` + step.Node + ` is taken away`),
		step.Define(`the disk of node `+step.Node+` is full`, t.fillDisk),
		step.Define(`the disk of node `+step.Node+` has free space again`, t.freeDisk).
			Formerly(`the disk of node ` + step.Node + ` has room again`),
	}
}

// wipe deletes all files of a node, running or not.
func (t *topic) wipe(name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	wiper, ok := m.Node.(target.Wiper)
	if !ok {
		return &verdict.Unsupported{Reason: "the target cannot delete a node's files"}
	}
	m.WasDown, m.Unwritable, m.Allowed.Abort = true, true, m.Allowed.Abort || !m.Down
	t.Reusable = false // it may keep running but cannot save nodes.conf, so the cluster is not reused
	t.RecordFault("wipe", name)
	return wiper.Wipe(t.Ctx)
}

func (t *topic) fillDisk(name string) error {
	return t.onDisk("fill disk", name, func(m *cluster.Member, f target.DiskFiller) error {
		m.WasDown, m.Unwritable, m.Allowed.Abort = true, true, true
		return f.FillDisk(t.Ctx)
	})
}

// freeDisk frees the disk. A running node writes nodes.conf again with its next change.
func (t *topic) freeDisk(name string) error {
	return t.onDisk("free disk", name, func(_ *cluster.Member, f target.DiskFiller) error { return f.FreeDisk(t.Ctx) })
}

func (t *topic) onDisk(kind, name string, do func(*cluster.Member, target.DiskFiller) error) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	filler, ok := m.Node.(target.DiskFiller)
	if !ok {
		return &verdict.Unsupported{Reason: "the target cannot fill a node's disk"}
	}
	t.RecordFault(kind, name)
	return do(m, filler)
}
