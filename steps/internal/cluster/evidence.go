package cluster

import (
	"context"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
)

// logLines is how many lines of each log's end a failure keeps.
const logLines = 40

// Evidence collects every node's CLUSTER NODES and the end of its log, while the cluster still exists.
func (c *Cluster) Evidence() []reports.NodeView {
	var views []reports.NodeView
	for _, m := range c.Members {
		v := reports.NodeView{Name: m.Name, Addr: m.Addr(), Log: m.logTail()}
		if !m.Down {
			text, err := m.AskText(context.Background(), "CLUSTER", "NODES")
			v.Alive, v.ClusterNodes = err == nil, text
		}
		views = append(views, v)
	}
	return views
}

// log returns the node's log, or "" if the target cannot read logs.
func (m *Member) log() string {
	reader, ok := m.Node.(target.LogReader)
	if !ok {
		return ""
	}
	text, err := reader.Log()
	if err != nil {
		return err.Error()
	}
	return text
}

// LogEnd returns the last lines of the node's log.
func (m *Member) LogEnd(count int) string {
	lines := strings.Split(strings.TrimSpace(m.log()), "\n")
	return strings.Join(lines[max(0, len(lines)-count):], "\n")
}

// logTail returns the end of the node's log. The report of a crash is long and begins with its cause, so the lines
// around that beginning are kept too.
func (m *Member) logTail() string {
	lines := strings.Split(strings.TrimRight(m.log(), "\n"), "\n")
	tail := max(0, len(lines)-logLines)
	crash := slices.IndexFunc(lines[:tail], reportsCrash)
	if crash < 0 {
		return strings.Join(lines[tail:], "\n")
	}
	from, to := max(0, crash-logLines/2), crash+2*logLines
	if to >= tail {
		return strings.Join(lines[from:], "\n")
	}
	return strings.Join(slices.Concat(lines[from:to], []string{"…"}, lines[tail:]), "\n")
}

// logTails returns the ends of all logs, for an error message.
func (c *Cluster) logTails() string {
	const lines = 10
	var text strings.Builder
	for _, m := range c.Members {
		log := m.logTail()
		if log == "" {
			continue
		}
		tail := strings.Split(log, "\n")
		text.WriteString("\nthe log of " + m.Name + " ends:\n" + strings.Join(tail[max(0, len(tail)-lines):], "\n"))
	}
	return text.String()
}

// FactChained says that a node follows another that is a replica itself.
const FactChained = "replica-of-replica"

// FactsIn returns what the views at a failure show about its cause.
func FactsIn(views []reports.NodeView) []string {
	follows := map[string]string{} // by id, as each node says of itself
	for _, v := range views {
		lines, _ := wire.Lenient.Nodes(v.ClusterNodes) // what cannot be read shows nothing
		if i := slices.IndexFunc(lines, func(l wire.NodeLine) bool { return l.HasFlag("myself") }); i >= 0 {
			follows[lines[i].ID] = lines[i].PrimaryID
		}
	}
	for _, primary := range follows {
		if follows[primary] != "" {
			return []string{FactChained}
		}
	}
	return nil
}
