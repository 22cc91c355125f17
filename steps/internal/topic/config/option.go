package config

import (
	"strconv"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

func (t *topic) configActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`"([^"]*)" is set to "([^"]*)" on `+step.Who, t.setOptionOn),
		step.Define(`"([^"]*)" has its first value again on `+step.Who, t.resetOptionOn),
		step.Define(`node `+step.Node+` evicts by the policy "([^"]*)", if it has it`, t.evictsBy),
		step.Define(`maxmemory of node `+step.Node+` is set to (\d+) bytes less than it uses`, t.limitMemory).
			Sends("INFO memory"),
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

// resetOptionOn takes back the changes of an option, on the nodes where the scenario has changed it.
func (t *topic) resetOptionOn(name, subject string) error {
	return t.Each(subject, func(m *cluster.Member) error {
		for _, o := range t.Changed {
			if o.On == m && o.Name == name {
				return t.SetOptionOf(m, name, o.Value)
			}
		}
		return nil
	})
}

// limitMemory sets maxmemory below what the node uses now, which depends on the server and its allocator.
func (t *topic) limitMemory(name string, less int) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	info, err := m.Info(t.Ctx, "INFO", "memory")
	if err != nil {
		return t.NoAnswer(m, err)
	}
	used := parse.Number(info["used_memory"])
	if err := t.Check(name, used > less, "used_memory "+info["used_memory"],
		"used_memory above "+strconv.Itoa(less)); err != nil {
		return err
	}
	return t.SetOptionOf(m, "maxmemory", strconv.Itoa(used-less))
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
