package world

// Lookout checks the cluster while steps wait.
type Lookout interface {
	// Look may check a node. It returns a broken rule.
	Look() error
	// Review returns a rule that has been broken so far. It is called with the invariants, in a settled cluster.
	Review() error
	// BeforeFault gets the arguments of RecordFault.
	BeforeFault(kind string, nodes []string)
}

func (w *World) lookOut() error {
	if w.Lookout == nil {
		return nil
	}
	return w.Lookout.Look()
}
