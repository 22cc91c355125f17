package world

import "github.com/clusterspec/clusterspec/steps/internal/verdict"

// Clients act on the code of an error, and only people read the rest. So other words are a failure of the level should,
// whatever the level of the scenario, which goes on.

// tolerateWording returns nil for a failure that is only about the words of an error, and keeps the first of these if
// the run checks them. While a step waits, other words may mean that the state has not changed yet.
func (w *World) tolerateWording(err error) error {
	f, failed := err.(*verdict.Failure)
	if !failed || !f.Wording || w.waiting > 0 {
		return err
	}
	if w.ChecksWording && w.Wording == nil {
		w.Wording, w.WordingStep = f, w.steps-1
	}
	return nil
}

// whileWaiting makes one attempt of a step that waits.
func (w *World) whileWaiting(holds func() error) error {
	w.waiting++
	defer func() { w.waiting-- }()
	return holds()
}
