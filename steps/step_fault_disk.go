package steps

import "github.com/clusterspec/clusterspec/compose/target"

func (w *World) diskFaultActions() []sentence {
	return []sentence{
		{`the folder of node ` + one + ` is taken away`, w.wipe},
		{`the disk of node ` + one + ` is full`, w.fillDisk},
		{`the disk of node ` + one + ` has room again`, w.freeDisk},
	}
}

// wipe deletes all files of a node, running or not.
func (w *World) wipe(name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	wiper, ok := m.Node.(target.Wiper)
	if !ok {
		return &unsupported{"the target cannot take away a node's files"}
	}
	m.wasDown, m.unwritable = true, true
	w.reusable = false // it may keep running but cannot save nodes.conf, so the cluster is not reused
	w.recordFault("wipe", name)
	return wiper.Wipe(w.ctx)
}

func (w *World) fillDisk(name string) error {
	return w.onDisk("fill disk", name, func(m *member, f target.DiskFiller) error {
		m.wasDown, m.unwritable = true, true
		return f.FillDisk(w.ctx)
	})
}

// freeDisk frees the disk. A running node writes nodes.conf again with its next change.
func (w *World) freeDisk(name string) error {
	return w.onDisk("free disk", name, func(_ *member, f target.DiskFiller) error { return f.FreeDisk(w.ctx) })
}

func (w *World) onDisk(kind, name string, do func(*member, target.DiskFiller) error) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	filler, ok := m.Node.(target.DiskFiller)
	if !ok {
		return &unsupported{"the target cannot fill a node's disk"}
	}
	w.recordFault(kind, name)
	return do(m, filler)
}
