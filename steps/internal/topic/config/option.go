package config

import (
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

func (t *topic) configActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`"([^"]*)" is set to "([^"]*)" on `+step.Who, t.setOptionOn),
		step.Define(`node `+step.Node+` evicts by the policy "([^"]*)", if it has it`, t.evictsBy),
	}
}

// setOptionOn changes an option until the scenario ends.
func (t *topic) setOptionOn(name, value, subject string) error {
	value, err := t.Resolve(value)
	if err != nil {
		return err
	}
	return t.Each(subject, func(m *cluster.Member) error { return t.SetOptionOf(m, name, value) })
}

// evictsBy sets a maxmemory-policy that only some servers have.
func (t *topic) evictsBy(name, policy string) error {
	const setting = "maxmemory-policy"
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	before, err := t.Ask(m, "CONFIG", "GET", setting)
	if err != nil {
		return err
	}
	reply, err := t.Ask(m, "CONFIG", "SET", setting, policy)
	if err == nil && reply.IsError() {
		return &verdict.Unsupported{Reason: "CONFIG SET " + setting + " " + policy + " was answered by " +
			reply.Brief()}
	}
	old, _ := before.Get(setting)
	t.Changed = append(t.Changed, world.ChangedOption{On: m, Name: setting, Value: old.Text})
	return err
}
