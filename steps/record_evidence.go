package steps

import (
	"context"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/reports"
)

// logLines is how many lines of each log's end a failure keeps.
const logLines = 40

// evidence collects every node's CLUSTER NODES and the end of its log, while the cluster still exists.
func (c *cluster) evidence() []reports.NodeView {
	var views []reports.NodeView
	for _, m := range c.members {
		v := reports.NodeView{Name: m.name, Addr: m.Addr(), Log: m.logTail()}
		if !m.down {
			text, err := m.askText(context.Background(), "CLUSTER", "NODES")
			v.Alive, v.ClusterNodes = err == nil, text
		}
		views = append(views, v)
	}
	return views
}

// logTail returns the end of the node's log, or "" if the target cannot read logs.
func (m *member) logTail() string {
	reader, ok := m.Node.(target.LogReader)
	if !ok {
		return ""
	}
	text, err := reader.Log()
	if err != nil {
		return err.Error()
	}
	lines := strings.Split(strings.TrimRight(text, "\n"), "\n")
	return strings.Join(lines[max(0, len(lines)-logLines):], "\n")
}

// logTails returns the ends of all logs, for an error message.
func (c *cluster) logTails() string {
	const lines = 10
	var text strings.Builder
	for _, m := range c.members {
		log := m.logTail()
		if log == "" {
			continue
		}
		tail := strings.Split(log, "\n")
		text.WriteString("\nthe log of " + m.name + " ends:\n" + strings.Join(tail[max(0, len(tail)-lines):], "\n"))
	}
	return text.String()
}
