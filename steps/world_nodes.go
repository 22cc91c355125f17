package steps

import (
	"errors"
	"strings"

	"github.com/clusterspec/clusterspec/reports"
)

// Patterns for nodes in steps: one name, a list of names, and a subject, which World.who resolves.
const (
	one  = `([A-Z]\d?)`
	list = `([A-Z]\d?(?:, [A-Z]\d?)*)`
	who  = `((?:every|each)(?: running)? node|all nodes|nodes? [A-Z]\d?(?:, [A-Z]\d?)*)`
)

// node returns a node by name.
func (w *World) node(name string) (*member, error) {
	if w.cluster == nil {
		return nil, invalidStep("there is no cluster; create one with a Given step")
	}
	if m := w.cluster.member(name); m != nil {
		return m, nil
	}
	if w.standalone != nil && w.standalone.name == name {
		return w.standalone.member, nil
	}
	return nil, invalidStep("there is no node %s", name)
}

// nodes returns the nodes of a list: "A, B1".
func (w *World) nodes(names string) ([]*member, error) {
	var found []*member
	for _, name := range strings.Split(names, ", ") {
		m, err := w.node(name)
		if err != nil {
			return nil, err
		}
		found = append(found, m)
	}
	return found, nil
}

// who returns the nodes of a subject: "node A", "nodes A, B", "every node", "every running node".
func (w *World) who(subject string) ([]*member, error) {
	switch {
	case w.cluster == nil:
		return nil, invalidStep("there is no cluster; create one with a Given step")
	case strings.Contains(subject, "running"):
		return w.cluster.running(), nil
	case strings.HasPrefix(subject, "node"):
		_, names, _ := strings.Cut(subject, " ")
		return w.nodes(names)
	}
	return w.cluster.members, nil
}

// each calls do for every node of a subject and stops at the first error.
func (w *World) each(subject string, do func(*member) error) error {
	members, err := w.who(subject)
	if err != nil {
		return err
	}
	for _, m := range members {
		if err := do(m); err != nil {
			return err
		}
	}
	return nil
}

// eachView calls check with the view of every node of a subject.
func (w *World) eachView(subject string, check func(*view) error) error {
	return w.each(subject, func(m *member) error {
		v, err := w.view(m)
		if err != nil {
			return err
		}
		return check(v)
	})
}

// view returns a node's current CLUSTER NODES.
func (w *World) view(m *member) (*view, error) {
	v, err := w.cluster.view(w.ctx, m)
	return v, w.noAnswer(m, err)
}

// ask sends a request of the harness, and turns a missing reply or command into a failure.
func (w *World) ask(m *member, args ...string) (wireValue, error) {
	reply, err := m.ask(w.ctx, args...)
	if command := missingCommandIn(args, reply); err == nil && command != "" {
		err = &missingCommand{command, m.name, reply.String()}
	}
	return reply, w.noAnswer(m, err)
}

// askInt sends a request whose reply must be an integer.
func (w *World) askInt(m *member, args ...string) (int, error) {
	reply, err := w.ask(m, args...)
	if err != nil {
		return 0, err
	}
	n, ok := reply.Int()
	if !ok {
		return 0, &failure{Node: m.name, Absent: missingCommandIn(args, reply),
			Want: []string{"an integer in answer to " + commandText(args)}, Got: reply.String()}
	}
	return int(n), nil
}

// noAnswer turns a connection error into a failure of the node.
func (w *World) noAnswer(m *member, err error) error {
	var cannot *unsupported
	if err == nil || verdictOf(err) == reports.Fail || errors.As(err, &cannot) {
		return err
	}
	if w.ctx.Err() != nil {
		return errInterrupted
	}
	var lacking *missingCommand
	if errors.As(err, &lacking) {
		return &failure{Node: m.name, Want: []string{"an answer"}, Got: lacking.Reply, Asked: lacking.Command,
			Absent: lacking.Command}
	}
	return &failure{Node: m.name, Want: []string{"an answer"}, Got: err.Error()}
}
