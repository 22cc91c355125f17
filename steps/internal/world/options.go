package world

import (
	"regexp"
	"slices"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// ChangedOption is an option that the scenario has changed on a node.
type ChangedOption struct {
	On          *cluster.Member
	Name, Value string // the original value
}

// SetOption changes an option on every node until the scenario ends.
func (w *World) SetOption(name, value string) error {
	return w.Each("every node", func(m *cluster.Member) error { return w.SetOptionOf(m, name, value) })
}

// SetOptionOf changes an option of one node until the scenario ends.
func (w *World) SetOptionOf(m *cluster.Member, name, value string) error {
	before, err := w.Ask(m, "CONFIG", "GET", name)
	if err != nil {
		return err
	}
	old, known := before.Get(name)
	if !known {
		return &verdict.Unsupported{Reason: "CONFIG GET " + name + " was answered by " + before.Brief()}
	}
	reply, err := w.Ask(m, "CONFIG", "SET", name, value)
	switch {
	case err != nil:
		return err
	case fixedAtStart.MatchString(reply.String()):
		return &verdict.Unsupported{Reason: "CONFIG SET " + name + " was answered by " + reply.Brief()}
	}
	w.Changed = append(w.Changed, ChangedOption{m, name, old.Text})
	return w.Check(m.Name, !reply.IsError(), reply.String(), `simple "OK" in answer to CONFIG SET `+name+" "+value)
}

// fixedAtStart matches the errors for options that only the configuration file can set.
var fixedAtStart = regexp.MustCompile(`can't set immutable config|cannot be enabled at runtime`)

// restoreOptions restores the original options.
func (w *World) restoreOptions() {
	for _, o := range slices.Backward(w.Changed) {
		if o.On.Down || o.On.ExpectOK(w.Ctx, "CONFIG", "SET", o.Name, o.Value) != nil {
			w.Reusable = false
		}
	}
}
