package steps

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

// This file finds out which parts of Redis's design a server shares. A premise is absent only if the server clearly has
// another design. In doubt it holds, so that a server with a bug fails the checks that rest on it.

// checkedAsPremise stands for the abilities that findPremises finds.
func checkedAsPremise(context.Context, target.Node) string { return "" }

// findPremises notes the premises that do not hold. That of nodes.conf is found with the other abilities.
func (c *candidate) findPremises(ctx context.Context, n *probedNode, options map[string]string) error {
	if c.exists {
		c.noteMissing(cluster.ConfigEpochs, c.epochsMissingInRunning(ctx, n))
		return nil
	}
	c.noteMissing(cluster.KeyCounts, keyCountsMissing(ctx, n))
	noEpochs := c.lackOfCommand(ctx, n, "config epochs", "CLUSTER", "SET-CONFIG-EPOCH", "1")
	noElections := c.lackOfCommand(ctx, n, "elections", "CLUSTER", "FAILOVER") // a primary refuses it
	if reply := c.missingCommands[meetCommand]; reply != "" {
		c.noteMissing(cluster.RedisBus, hasNo("cluster bus of Redis", meetCommand, reply))
		c.noteMissing("proxy", hasNo("bus that the proxy could cut", meetCommand, reply))
		noElections = hasNo("elections", meetCommand, reply)
	} else if c.report.Kind != "reference" || noEpochs != "" || noElections != "" {
		greeting, err := c.busGreeting(ctx, options)
		if err != nil {
			return err
		}
		if greeting.isOfRedis() { // its frames carry epochs and votes; only the commands are still to be written
			return n.revive(ctx, "commands")
		}
		c.noteMissing(cluster.RedisBus, greeting.whyForeign())
		c.noteMissing("proxy", greeting.whyUncuttable())
	}
	c.noteMissing(cluster.ConfigEpochs, noEpochs)
	c.noteMissing(cluster.Elections, noElections)
	return n.revive(ctx, "commands")
}

// overrule treats the premises that the user rules out as absent.
func (c *candidate) overrule(o *Options) {
	if o.AbsentPremises == nil || !c.report.Joined {
		return
	}
	for premise, reason := range o.AbsentPremises(c.report) {
		if c.missing[premise] == "" {
			c.missing[premise] = "the declaration rules out " + premise + ": " + reason
		}
	}
	if c.missing["nodes-conf-edit"] == "" {
		c.noteMissing("nodes-conf-edit", c.missing[cluster.NodesConf])
	}
	c.report.Lacks = c.missingInTarget()
}

// absentPremiseOf returns the first premise of a scenario that does not hold for the target, or "".
func (c *candidate) absentPremiseOf(s *catalogue.Scenario) string {
	for _, premise := range s.Premises() {
		if c.missing[premise] != "" {
			return premise
		}
	}
	return ""
}

// noteMissing notes why the target lacks an ability, unless the reason is "".
func (c *candidate) noteMissing(ability, reason string) {
	if reason != "" {
		c.missing[ability] = reason
	}
}

// lackOfCommand says that the server has no such thing if it does not know the command of a request, or returns "".
func (c *candidate) lackOfCommand(ctx context.Context, n *probedNode, what string, request ...string) string {
	reply, err := n.ask(ctx, request...)
	if err != nil || c.wording.MissingCommandIn(request, reply) == "" {
		return ""
	}
	return hasNo(what, show.CommandName(request), reply.Brief())
}

func hasNo(what, command, reply string) string {
	return fmt.Sprintf("the server has no %s: %s was answered by %s", what, command, reply)
}

// epochsMissingInRunning checks a cluster that must not be changed, and whose operator may have disabled commands. Only
// if all its primaries show one epoch is the command tried, with an epoch that no server accepts.
func (c *candidate) epochsMissingInRunning(ctx context.Context, n *probedNode) string {
	reply, err := n.ask(ctx, "CLUSTER", "NODES")
	if err != nil {
		return ""
	}
	lines, _ := wire.Lenient.Nodes(reply.Text) // scenarios check its format
	lines = slices.DeleteFunc(lines, func(l wire.NodeLine) bool { return l.SlotCount() == 0 })
	differs := func(l wire.NodeLine) bool { return l.ConfigEpoch != lines[0].ConfigEpoch }
	if len(lines) < 2 || slices.ContainsFunc(lines, differs) {
		return ""
	}
	return c.lackOfCommand(ctx, n, "config epochs", "CLUSTER", "SET-CONFIG-EPOCH", "-1")
}

// keyCountsMissing checks that DBSIZE counts a key that the node lists. Servers that keep their keys on disk may only
// count them on request. A node that does not serve the key yet is taken to count.
func keyCountsMissing(ctx context.Context, n *probedNode) string {
	if reply, err := n.ask(ctx, "SET", sample.KeyOfSlot(0), "1"); err != nil || reply.IsError() {
		return ""
	}
	keys, err := n.ask(ctx, "KEYS", "*")
	if err != nil || len(keys.Items) == 0 {
		return ""
	}
	reply, err := n.ask(ctx, "DBSIZE")
	if count, is := reply.Int(); err != nil || !is || count != 0 {
		return ""
	}
	return "the server does not count its keys as they are written: DBSIZE is 0 while KEYS lists a key"
}

// foreignNodesConf says why the nodes.conf of a new node is another kind of file, or returns "". A file with a single
// mark of Redis's in its first line counts as Redis's, however wrong the rest is.
func foreignNodesConf(text string) string {
	first, _, _ := strings.Cut(strings.TrimLeft(text, "\x00 \r\n"), "\n")
	words := strings.Fields(first)
	if len(words) == 0 || words[0] == "vars" || cluster.IDPattern.MatchString(words[0]) ||
		len(words) > 2 && strings.Contains(words[2], "myself") {
		return ""
	}
	return fmt.Sprintf("the server's nodes.conf has a format of its own: it begins with %.40q", first)
}
