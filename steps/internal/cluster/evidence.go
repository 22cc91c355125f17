package cluster

import (
	"context"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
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

// logTail returns the end of the node's log, or "" if the target cannot read logs.
func (m *Member) logTail() string {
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

// crashMarkers appear in the log of a server that has crashed.
var crashMarkers = []string{
	"REDIS BUG REPORT", "VALKEY BUG REPORT", "ASSERTION FAILED", "Guru Meditation", "crashed by signal",
	"\npanic: ", "\nfatal error: ", "runtime error: ", "AddressSanitizer", "WARNING: DATA RACE",
	"Traceback (most recent",
}

// CrashIn returns the first line of a log that reports a crash, or "".
func CrashIn(log string) string {
	log = "\n" + log
	first := len(log)
	for _, words := range crashMarkers {
		if i := strings.Index(log, words); i >= 0 {
			first = min(first, i+1)
		}
	}
	if first == len(log) {
		return ""
	}
	line, _, _ := strings.Cut(log[strings.LastIndexByte(log[:first], '\n')+1:], "\n")
	return line
}
