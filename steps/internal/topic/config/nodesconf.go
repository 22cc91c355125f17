package config

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Steps that check nodes.conf, and edit it while its node is down.

func (t *topic) nodesConfActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`in nodes\.conf of node `+step.Node+` "([^"]*)" is replaced by "([^"]*)"`, t.replaceInConf),
		step.Define(`nodes\.conf of node `+step.Node+` is (damaged|emptied|followed by zeros|that of an older version)`,
			t.editConf),
		step.Define(`nodes\.conf of node `+step.Node+` puts it into (?:a shard of its own|the shard of node `+step.Node+
			`)`,
			t.editShard),
	}
}

func (t *topic) nodesConfStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`nodes\.conf of `+step.Who+
			` names all (\d+) nodes, marks one as "myself" and ends with currentEpoch and lastVoteEpoch`, t.nodesConf),
	}
}

// openConf returns a node, its nodes.conf and a writer for it.
func (t *topic) openConf(name string) (m *cluster.Member, conf string, writer target.ConfWriter, err error) {
	if m, err = t.Node(name); err != nil {
		return nil, "", nil, err
	}
	reader, readable := m.Node.(target.ConfReader)
	writer, writable := m.Node.(target.ConfWriter)
	if !readable || !writable {
		return nil, "", nil, &verdict.Unsupported{Reason: "the target cannot write a node's nodes.conf"}
	}
	if conf, err = reader.NodesConf(); err != nil {
		return nil, "", nil, fmt.Errorf("reading nodes.conf of node %s: %w", name, err)
	}
	t.Reusable = false
	return m, conf, writer, nil
}

// editConf changes nodes.conf of a node that is down: it removes two words of the node's own line, empties the file,
// appends zeros, or converts it to the format of an older version.
func (t *topic) editConf(name, how string) error {
	_, conf, writer, err := t.openConf(name)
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
func (t *topic) replaceInConf(name, old, new string) error {
	_, conf, writer, err := t.openConf(name)
	if err != nil {
		return err
	}
	if old, err = t.Resolve(old); err != nil {
		return err
	}
	if new, err = t.Resolve(new); err != nil {
		return err
	}
	if !strings.Contains(conf, old) {
		return verdict.InvalidStep("nodes.conf of node %s does not contain %q", name, old)
	}
	return writer.WriteNodesConf(strings.Replace(conf, old, new, 1))
}

// auxFields matches the name=value fields after an address in nodes.conf, which Redis 7.0 does not write.
var auxFields = regexp.MustCompile(`(?m)^(\S+ [^ ,]+(?:,[^ ,=]+)?),*(?:,[^ ,=]+=[^ ,]*)+`)

// editShard gives a node that is down the shard id of the node like, or a unique one if like is empty.
func (t *topic) editShard(name, like string) error {
	m, conf, writer, err := t.openConf(name)
	if err != nil {
		return err
	}
	shard := strings.Repeat("5", len(m.ID))
	if like != "" {
		other, err := t.Node(like)
		if err != nil {
			return err
		}
		if shard = shardOf(conf, other.ID); shard == "" {
			return &verdict.Unsupported{Reason: "nodes.conf has no shard ids"}
		}
	}
	own := shardOf(conf, m.ID)
	if own == "" {
		return &verdict.Unsupported{Reason: "nodes.conf has no shard ids"}
	}
	lines := strings.SplitAfter(conf, "\n")
	for i, line := range lines {
		if strings.HasPrefix(line, m.ID+" ") {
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

func (t *topic) nodesConf(subject string, count int) error {
	return t.Each(subject, func(m *cluster.Member) error {
		reader, ok := m.Node.(target.ConfReader)
		if !ok {
			return &verdict.Unsupported{Reason: "the target cannot show nodes.conf"}
		}
		text, err := reader.NodesConf()
		if err != nil {
			return err
		}
		return t.checkNodesConf(m, text, count)
	})
}

func (t *topic) checkNodesConf(m *cluster.Member, text string, count int) error {
	lines, epochs, err := wire.ParseNodesConf(text)
	if err != nil {
		return t.Check(m.Name, false, fmt.Sprintf("%v in %q", err, text), "a nodes.conf")
	}
	own := slices.IndexFunc(lines, func(l wire.NodeLine) bool { return l.HasFlag("myself") && l.ID == m.ID })
	_, current := epochs["currentEpoch"]
	_, vote := epochs["lastVoteEpoch"]
	got := fmt.Sprintf("%d nodes, itself among them: %t, currentEpoch: %t, lastVoteEpoch: %t", len(lines), own >= 0,
		current, vote)
	return t.CheckEqual(m.Name, got,
		fmt.Sprintf("%d nodes, itself among them: true, currentEpoch: true, lastVoteEpoch: true", count))
}
