package steps

import (
	"regexp"
	"slices"
)

func (w *World) configActions() []sentence {
	return []sentence{
		{`"([^"]*)" is set to "([^"]*)" on ` + who, w.setOptionOn},
		{`node ` + one + ` evicts by the policy "([^"]*)", if it has it`, w.evictsBy},
	}
}

// setOptionOn changes an option until the scenario ends.
func (w *World) setOptionOn(name, value, subject string) error {
	value, err := w.resolve(value)
	if err != nil {
		return err
	}
	return w.each(subject, func(m *member) error { return w.setOptionOf(m, name, value) })
}

// evictsBy sets a maxmemory-policy that only some servers have.
func (w *World) evictsBy(name, policy string) error {
	const setting = "maxmemory-policy"
	m, err := w.node(name)
	if err != nil {
		return err
	}
	before, err := w.ask(m, "CONFIG", "GET", setting)
	if err != nil {
		return err
	}
	reply, err := w.ask(m, "CONFIG", "SET", setting, policy)
	if err == nil && reply.IsError() {
		return &unsupported{"CONFIG SET " + setting + " " + policy + " was answered by " + reply.Brief()}
	}
	old, _ := before.Get(setting)
	w.changed = append(w.changed, changedOption{m, setting, old.Text})
	return err
}

// changedOption is an option that the scenario has changed on a node.
type changedOption struct {
	on          *member
	name, value string // the original value
}

// setOption changes an option on every node until the scenario ends.
func (w *World) setOption(name, value string) error {
	return w.each("every node", func(m *member) error { return w.setOptionOf(m, name, value) })
}

func (w *World) setOptionOf(m *member, name, value string) error {
	before, err := w.ask(m, "CONFIG", "GET", name)
	if err != nil {
		return err
	}
	old, known := before.Get(name)
	if !known {
		return &unsupported{"CONFIG GET " + name + " was answered by " + before.Brief()}
	}
	reply, err := w.ask(m, "CONFIG", "SET", name, value)
	switch {
	case err != nil:
		return err
	case fixedAtStart.MatchString(reply.String()):
		return &unsupported{"CONFIG SET " + name + " was answered by " + reply.Brief()}
	}
	w.changed = append(w.changed, changedOption{m, name, old.Text})
	return w.check(m.name, !reply.IsError(), reply.String(), `simple "OK" in answer to CONFIG SET `+name+" "+value)
}

// fixedAtStart matches the errors for options that only the configuration file can set.
var fixedAtStart = regexp.MustCompile(`can't set immutable config|cannot be enabled at runtime`)

// restoreOptions restores the original options.
func (w *World) restoreOptions() {
	for _, o := range slices.Backward(w.changed) {
		if o.on.down || o.on.expectOK(w.ctx, "CONFIG", "SET", o.name, o.value) != nil {
			w.reusable = false
		}
	}
}
