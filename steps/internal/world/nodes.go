package world

import (
	"errors"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Node returns a node by name.
func (w *World) Node(name string) (*cluster.Member, error) {
	if w.Cluster == nil {
		return nil, verdict.InvalidStep("there is no cluster; create one with a Given step")
	}
	if m := w.Cluster.Member(name); m != nil {
		return m, nil
	}
	if w.Standalone != nil && w.Standalone.Name == name {
		return w.Standalone, nil
	}
	return nil, verdict.InvalidStep("there is no node %s", name)
}

// Nodes returns the nodes of a list: "A, B1".
func (w *World) Nodes(names string) ([]*cluster.Member, error) {
	var found []*cluster.Member
	for _, name := range strings.Split(names, ", ") {
		m, err := w.Node(name)
		if err != nil {
			return nil, err
		}
		found = append(found, m)
	}
	return found, nil
}

// Who returns the nodes of a subject: "node A", "nodes A, B", "every node", "every running node".
func (w *World) Who(subject string) ([]*cluster.Member, error) {
	switch {
	case w.Cluster == nil:
		return nil, verdict.InvalidStep("there is no cluster; create one with a Given step")
	case strings.Contains(subject, "running"):
		return w.Cluster.Running(), nil
	case strings.HasPrefix(subject, "node"):
		_, names, _ := strings.Cut(subject, " ")
		return w.Nodes(names)
	}
	return w.Cluster.Members, nil
}

// Each calls do for every node of a subject and stops at the first error.
func (w *World) Each(subject string, do func(*cluster.Member) error) error {
	members, err := w.Who(subject)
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

// EachView calls check with the view of every node of a subject.
func (w *World) EachView(subject string, check func(*cluster.View) error) error {
	return w.Each(subject, func(m *cluster.Member) error {
		v, err := w.View(m)
		if err != nil {
			return err
		}
		return check(v)
	})
}

// View returns a node's current CLUSTER NODES.
func (w *World) View(m *cluster.Member) (*cluster.View, error) {
	v, err := w.Cluster.View(w.Ctx, m)
	return v, w.NoAnswer(m, err)
}

// Ask sends a request of the harness, and turns a missing reply or command into a failure.
func (w *World) Ask(m *cluster.Member, args ...string) (wire.Value, error) {
	reply, err := m.Ask(w.Ctx, args...)
	if command := m.Wording.MissingCommandIn(args, reply); err == nil && command != "" {
		err = &verdict.MissingCommand{Command: command, Node: m.Name, Reply: reply.String()}
	}
	return reply, w.NoAnswer(m, err)
}

// AskInt sends a request whose reply must be an integer.
func (w *World) AskInt(m *cluster.Member, args ...string) (int, error) {
	reply, err := w.Ask(m, args...)
	if err != nil {
		return 0, err
	}
	n, ok := reply.Int()
	if !ok {
		return 0, &verdict.Failure{Node: m.Name, Absent: m.Wording.MissingCommandIn(args, reply),
			Want: []string{"an integer in answer to " + show.Command(args)}, Got: reply.String()}
	}
	return int(n), nil
}

// NoAnswer turns a connection error into a failure of the node.
func (w *World) NoAnswer(m *cluster.Member, err error) error {
	var cannot *verdict.Unsupported
	if err == nil || verdict.Of(err) == reports.Fail || errors.As(err, &cannot) {
		return err
	}
	if w.Ctx.Err() != nil {
		return verdict.ErrInterrupted
	}
	var lacking *verdict.MissingCommand
	if errors.As(err, &lacking) {
		return &verdict.Failure{Node: m.Name, Want: []string{"an answer"}, Got: lacking.Reply, Asked: lacking.Command,
			Absent: lacking.Command}
	}
	return &verdict.Failure{Node: m.Name, Want: []string{"an answer"}, Got: err.Error(),
		Detail: verdict.Unanswered(err)}
}

// Primaries returns the nodes that had slots when the cluster was formed.
func (w *World) Primaries() []*cluster.Member { return w.Cluster.Members[:w.Cluster.Shape.Primaries] }

// CurrentPrimaries returns the running nodes that say they are primaries.
func (w *World) CurrentPrimaries() ([]*cluster.Member, error) {
	var primaries []*cluster.Member
	err := w.EachView("every running node", func(v *cluster.View) error {
		if v.Role(v.Of.Name) == "primary" {
			primaries = append(primaries, v.Of)
		}
		return nil
	})
	return primaries, err
}

// EachReplica calls do for each replica and its primary: for nodes that were formed as replicas, and those that have
// become replicas since.
func (w *World) EachReplica(do func(replica, primary *cluster.Member) error) error {
	found := false
	for _, m := range w.Cluster.Members {
		name := w.Cluster.Shape.PrimaryOf(m.Name)
		if !m.Down {
			v, err := w.View(m)
			if err != nil {
				return err
			}
			if now, is := strings.CutPrefix(v.Role(m.Name), "replica of "); is {
				name = now
			}
		}
		if primary := w.Cluster.Member(name); primary != nil {
			found = true
			if err := do(m, primary); err != nil {
				return err
			}
		}
	}
	return w.Check("", found, "no node is a replica", "a replica")
}

// ClusterSlots returns a node's CLUSTER SLOTS.
func (w *World) ClusterSlots(m *cluster.Member) ([]wire.SlotEntry, error) {
	value, err := w.Ask(m, "CLUSTER", "SLOTS")
	if err != nil {
		return nil, err
	}
	entries, err := w.Cluster.Reading().Slots(value)
	if err != nil {
		return nil, w.Check(m.Name, false, err.Error(), "entries of the form CLUSTER SLOTS has")
	}
	for _, e := range entries {
		for i, n := range e.Nodes {
			at := slices.IndexFunc(w.Cluster.Members, func(m *cluster.Member) bool {
				return m.Addr() == net.JoinHostPort(n.Endpoint, strconv.Itoa(n.Port))
			})
			if n.ID == "" && at >= 0 { // clients need no ids
				e.Nodes[i].ID = w.Cluster.Members[at].ID
			}
		}
	}
	return entries, nil
}

// CommandsOf returns the names of a node's commands and subcommands.
func (w *World) CommandsOf(m *cluster.Member) (map[string]bool, error) {
	reply, err := w.Ask(m, "COMMAND")
	if err != nil {
		return nil, err
	}
	names := map[string]bool{}
	var add func(rows []wire.Value)
	add = func(rows []wire.Value) {
		for _, row := range rows {
			if len(row.Items) == 0 {
				continue
			}
			names[strings.ToLower(row.Items[0].Text)] = true
			if len(row.Items) > 9 {
				add(row.Items[9].Items)
			}
		}
	}
	add(reply.Items)
	return names, nil
}

// TagOn returns a hash tag of a slot that the node owns.
func (w *World) TagOn(m *cluster.Member) (string, error) {
	v, err := w.View(m)
	if err != nil {
		return "", err
	}
	line, _ := v.Line(m.Name)
	if len(line.Slots) == 0 {
		return "", verdict.InvalidStep("node %s has no slots", m.Name)
	}
	return sample.KeyOfSlot(line.Slots[0].From), nil
}

// NodeWithTag returns a node, and a hash tag of a slot that it owns.
func (w *World) NodeWithTag(name string) (*cluster.Member, string, error) {
	m, err := w.Node(name)
	if err != nil {
		return nil, "", err
	}
	tag, err := w.TagOn(m)
	return m, tag, err
}
