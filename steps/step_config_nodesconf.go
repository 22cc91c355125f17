package steps

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// Steps that check nodes.conf, and edit it while its node is down.

func (w *World) nodesConfActions() []sentence {
	return []sentence{
		{`in nodes\.conf of node ` + one + ` "([^"]*)" is replaced by "([^"]*)"`, w.replaceInConf},
		{`nodes\.conf of node ` + one + ` is (damaged|emptied|followed by zeros|that of an older version)`,
			w.editConf},
		{`nodes\.conf of node ` + one + ` puts it into (?:a shard of its own|the shard of node ` + one + `)`,
			w.editShard},
	}
}

func (w *World) nodesConfStatements() []sentence {
	return []sentence{
		{`nodes\.conf of ` + who +
			` names all (\d+) nodes, marks one as "myself" and ends with currentEpoch and lastVoteEpoch`, w.nodesConf},
	}
}

// openConf returns a node, its nodes.conf and a writer for it.
func (w *World) openConf(name string) (m *member, conf string, writer target.ConfWriter, err error) {
	if m, err = w.node(name); err != nil {
		return nil, "", nil, err
	}
	reader, readable := m.Node.(target.ConfReader)
	writer, writable := m.Node.(target.ConfWriter)
	if !readable || !writable {
		return nil, "", nil, &unsupported{"the target cannot write a node's nodes.conf"}
	}
	if conf, err = reader.NodesConf(); err != nil {
		return nil, "", nil, fmt.Errorf("reading nodes.conf of node %s: %w", name, err)
	}
	return m, conf, writer, nil
}

// editConf changes nodes.conf of a node that is down: it removes two words of the node's own line, empties the file,
// appends zeros, or converts it to the format of an older version.
func (w *World) editConf(name, how string) error {
	_, conf, writer, err := w.openConf(name)
	if err != nil {
		return err
	}
	if how == "emptied" {
		return writer.WriteNodesConf("")
	}
	if how == "followed by zeros" {
		const unwritten = 100
		return writer.WriteNodesConf(conf + strings.Repeat("\x00", unwritten))
	}
	if how == "that of an older version" {
		return writer.WriteNodesConf(auxFields.ReplaceAllString(conf, "$1"))
	}
	return writer.WriteNodesConf(strings.Replace(conf, " myself,master - ", " ", 1))
}

// replaceInConf replaces the first occurrence of a text in nodes.conf of a node that is down.
func (w *World) replaceInConf(name, old, new string) error {
	_, conf, writer, err := w.openConf(name)
	if err != nil {
		return err
	}
	if old, err = w.resolve(old); err != nil {
		return err
	}
	if new, err = w.resolve(new); err != nil {
		return err
	}
	if !strings.Contains(conf, old) {
		return invalidStep("nodes.conf of node %s does not contain %q", name, old)
	}
	return writer.WriteNodesConf(strings.Replace(conf, old, new, 1))
}

// auxFields matches the name=value fields after an address in nodes.conf, which Redis 7.0 does not write.
var auxFields = regexp.MustCompile(`(?m)^(\S+ [^ ,]+(?:,[^ ,=]+)?),*(?:,[^ ,=]+=[^ ,]*)+`)

// editShard gives a node that is down the shard id of the node like, or a unique one if like is empty.
func (w *World) editShard(name, like string) error {
	m, conf, writer, err := w.openConf(name)
	if err != nil {
		return err
	}
	shard := strings.Repeat("5", len(m.id))
	if like != "" {
		other, err := w.node(like)
		if err != nil {
			return err
		}
		if shard = shardOf(conf, other.id); shard == "" {
			return &unsupported{"nodes.conf has no shard ids"}
		}
	}
	own := shardOf(conf, m.id)
	if own == "" {
		return &unsupported{"nodes.conf has no shard ids"}
	}
	lines := strings.SplitAfter(conf, "\n")
	for i, line := range lines {
		if strings.HasPrefix(line, m.id+" ") {
			lines[i] = strings.Replace(line, own, shard, 1)
		}
	}
	return writer.WriteNodesConf(strings.Join(lines, ""))
}

// shardOf returns the shard id in a node's line of nodes.conf, or "".
func shardOf(conf, id string) string {
	for line := range strings.Lines(conf) {
		if rest, found := strings.CutPrefix(line, id+" "); found {
			_, after, _ := strings.Cut(rest, "shard-id=")
			shard, _, _ := strings.Cut(after, " ")
			shard, _, _ = strings.Cut(shard, ",")
			return shard
		}
	}
	return ""
}

func (w *World) nodesConf(subject string, count int) error {
	return w.each(subject, func(m *member) error {
		reader, ok := m.Node.(target.ConfReader)
		if !ok {
			return &unsupported{"the target cannot show nodes.conf"}
		}
		text, err := reader.NodesConf()
		if err != nil {
			return err
		}
		return w.checkNodesConf(m, text, count)
	})
}

func (w *World) checkNodesConf(m *member, text string, count int) error {
	lines, epochs, err := wire.ParseNodesConf(text)
	if err != nil {
		return w.check(m.name, false, fmt.Sprintf("%v in %q", err, text), "a nodes.conf")
	}
	own := slices.IndexFunc(lines, func(l wire.NodeLine) bool { return l.HasFlag("myself") && l.ID == m.id })
	_, current := epochs["currentEpoch"]
	_, vote := epochs["lastVoteEpoch"]
	got := fmt.Sprintf("%d nodes, itself among them: %t, currentEpoch: %t, lastVoteEpoch: %t", len(lines), own >= 0,
		current, vote)
	return w.checkEqual(m.name, got,
		fmt.Sprintf("%d nodes, itself among them: true, currentEpoch: true, lastVoteEpoch: true", count))
}
