package steps

import (
	"context"
	"errors"
	"net"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/show"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// This file checks once which of the needed commands a server has. Scenarios that need a missing one are skipped, so
// that the result comes after a second instead of a minute.

const meetCommand = "CLUSTER MEET"

// meetLimit is how long a node may take to list another after CLUSTER MEET. Servers list it before it has answered.
const meetLimit = 3 * time.Second

// tryMeeting introduces two nodes to each other. If CLUSTER MEET answers OK but has no effect, no cluster can form, and
// the harness need not wait for one.
func (c *candidate) tryMeeting(ctx context.Context, options map[string]string) (err error) {
	started, err := cluster.StartNodes(ctx, c.target, target.Topology{Nodes: 2, Options: options})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, started.Close()) }()
	defer c.crashes.inspect(ctx, meetCommand, started)
	a, b := started.Nodes()[0], started.Nodes()[1]
	other := &cluster.Member{Node: b}
	// some servers join the bus only after the first request
	if _, err := target.Ask(ctx, b.Addr(), "CLUSTER", "NODES"); err != nil {
		return nil // forming a cluster will report the error
	}
	reply, err := target.Ask(ctx, a.Addr(), other.MeetArgs()...)
	for began := time.Now(); err == nil; {
		var list wire.Value
		if list, err = target.Ask(ctx, a.Addr(), "CLUSTER", "NODES"); strings.Count(strings.TrimSpace(list.Text),
			"\n") > 0 || list.IsError() {
			return nil
		}
		if time.Since(began) > meetLimit {
			c.missingCommands[meetCommand] = reply.Brief()
			if c.meetsNobody = !reply.IsError(); c.meetsNobody {
				c.missingCommands[meetCommand] += ", and the node still lists itself alone"
			}
			return nil
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(cluster.PollInterval):
		}
	}
	return nil // forming a cluster will report the error
}

// formingCommands returns a request for each command that forms clusters. They are harmless on a node that is discarded
// afterwards.
func formingCommands(n target.Node) [][]string {
	host, port, _ := net.SplitHostPort(n.Addr())
	return [][]string{
		{"CLUSTER", "NODES"}, {"CLUSTER", "ADDSLOTS", "0"}, {"CLUSTER", "MEET", host, port},
		{"CLUSTER", "REPLICATE", strings.Repeat("0", 40)},
		{"MIGRATE", host, port, "no-such-key", "0", "1000"},
	}
}

// neverProbed matches the commands that are unsafe to probe: they block, or change the node's role.
var neverProbed = regexp.MustCompile(
	`^(SHUTDOWN|DEBUG( .*)?|QUIT|MONITOR|P?SYNC|REPLICAOF|SLAVEOF|WAIT|WAITAOF|B[LRZ].*|XREAD|` +
		`CLIENT .*|CONFIG (SET|REWRITE)|CLUSTER (MEET|FAILOVER|REPLICATE)|MIGRATE)$`)

// learnWording asks a node for made-up commands, to recognize its answer to those that it does not have. A cluster that
// others may use is asked as little as possible.
func (c *candidate) learnWording(ctx context.Context, n *probedNode) error {
	for _, container := range append([]string{""}, show.Containers...) {
		if neverProbed.MatchString(container) || c.exists && container != "" && container != "CLUSTER" {
			continue
		}
		for _, request := range verdict.MadeUpRequests(container) {
			reply, err := n.ask(ctx, request...)
			if endsProbing(ctx, err) {
				return err
			}
			if err != nil {
				break
			}
			c.wording.Learn(container, reply)
		}
	}
	return nil
}

// endsProbing reports whether no further request can be tried after this error.
func endsProbing(ctx context.Context, err error) bool {
	var lost *lostNodeError
	return err != nil && ctx.Err() != nil || errors.As(err, &lost)
}

// probesFor returns the requests that show whether a server has the commands of the chosen scenarios. A command is
// tried in the forms that the whole suite has, so that the result does not depend on which scenarios were chosen.
func (c *candidate) probesFor(p plan) (probes [][]string) {
	needed, seen := map[string]bool{}, map[string]bool{}
	for _, s := range p.chosen {
		for _, command := range c.commandsOf(s) {
			needed[command] = !neverProbed.MatchString(command)
		}
	}
	for _, s := range p.all {
		for _, r := range requestsOf(s) {
			form := strings.Join(r.words, " ")
			if r.revealsSupport() && needed[show.CommandName(r.words)] && !seen[form] {
				probes, seen[form] = append(probes, r.words), true
			}
		}
	}
	return probes
}

// findMissingCommands returns the commands that a node does not have, with its replies. It tries those for forming
// clusters and those of the scenarios. One accepted form of a command is enough.
func (c *candidate) findMissingCommands(ctx context.Context, n *probedNode, p plan) (map[string]string, error) {
	asked := append(formingCommands(n), c.probesFor(p)...)
	absent, there := map[string]string{}, map[string]bool{}
	for _, args := range asked {
		name := show.CommandName(args)
		if there[name] {
			continue
		}
		reply, err := n.ask(ctx, args...)
		if endsProbing(ctx, err) {
			return nil, err
		}
		if there[name] = c.wording.MissingCommandIn(args, reply) == ""; there[name] {
			c.wording.Has(name)
			delete(absent, name)
		} else {
			absent[name] = reply.Brief()
		}
	}
	return absent, nil
}

// missingCommandFor returns the first command that a scenario needs and the target lacks, or "".
func (c *candidate) missingCommandFor(s *catalogue.Scenario) string {
	if len(c.missingCommands) == 0 {
		return ""
	}
	for _, command := range c.commandsOf(s) {
		needsOnlyReply := s.Shape.Nodes() == 1 && s.Shape.Demands == (catalogue.Demands{})
		if c.missingCommands[command] != "" && !(needsOnlyReply && command == meetCommand && c.meetsNobody) {
			return command
		}
	}
	return ""
}

// commandsOf returns the commands that a scenario needs: for its cluster, in its steps, and by its tags.
func (c *candidate) commandsOf(s *catalogue.Scenario) []string {
	needed := commandsToForm(s, c.static)
	for _, r := range requestsOf(s) {
		if !verdict.UnknownCommand.MatchString(r.expectedError) {
			needed = append(needed, show.CommandName(r.words))
		}
	}
	for _, tag := range s.Tags {
		name, is := strings.CutPrefix(tag, "@cmd:")
		if command := taggedCommand(name); is && !isOfOneDialect(s, command) && !c.adapterReplaces(s, command) {
			needed = append(needed, command)
		}
	}
	return needed
}

// isOfOneDialect reports whether a command is one of several ways to do what a scenario needs. Its steps take the one
// that the server has, and the ability says whether it has any.
func isOfOneDialect(s *catalogue.Scenario, command string) bool {
	return slices.Contains(s.Needs, cluster.AtomicMoves) &&
		slices.ContainsFunc(cluster.AtomicDialects, func(d cluster.AtomicDialect) bool {
			return slices.ContainsFunc([][]string{d.List, d.Begin(nil, &cluster.Member{}), d.Cancel},
				func(request []string) bool { return show.CommandName(request) == command })
		})
}

// taggedCommand returns the command of a tag: "cluster-set-config-epoch" is CLUSTER SET-CONFIG-EPOCH.
func taggedCommand(name string) string {
	name = strings.ToUpper(name)
	if container, command, found := strings.Cut(name, "-"); found && slices.Contains(show.Containers, container) {
		return container + " " + command
	}
	return name
}

// commandsToForm returns the commands that the scenario's cluster needs, in a sensible order for implementing them.
// Nodes that are given their topology need only CLUSTER MEET, and only for scenarios about the bus.
func commandsToForm(s *catalogue.Scenario, static bool) []string {
	var all []string
	if s.Shape.Strangers == 0 && !s.Shape.Alone && !static {
		all = append(all, "CLUSTER NODES", "CLUSTER ADDSLOTS")
	}
	meets := s.Shape.Nodes() > 1 || s.Shape.Demands != (catalogue.Demands{})
	if meets && (!static || s.Shape.Managed || slices.Contains(s.Means(), "bus")) {
		all = append(all, meetCommand)
	}
	if s.Shape.Replicas > 0 && !static {
		all = append(all, "CLUSTER REPLICATE")
	}
	return all
}
