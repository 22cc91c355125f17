package steps

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/internal/knownbug"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/driver"
	"github.com/clusterspec/clusterspec/steps/internal/expect"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// candidate is a target with all that the harness has found out about it.
type candidate struct {
	target          target.Target
	library         *driver.Library // that is judged on the target; nil: the target itself is
	report          reports.Target
	profile         *catalogue.Profile // its server's differences; nil: none are known
	release         target.Description // whose known bugs apply
	level           string             // the Redis version it is compatible with, for @since: tags, or ""
	missing         map[string]string  // abilities it lacks, with the reason
	pauseRefused    bool               // its nodes can be paused, but not on this machine
	missingCommands map[string]string  // missing commands, with its replies
	wording         verdict.Wording    // how it refuses them
	meetsNobody     bool               // it accepts CLUSTER MEET, without effect
	crashes         *probeFailures
	static          bool // its nodes get their topology when they start
	exists          bool // the harness did not start it
	nodeTimeout     time.Duration
}

// examineLimit bounds the examination of a target. It is long because an image may have to be downloaded.
const examineLimit = 5 * time.Minute

// examineTarget finds out which server a target is and what it supports, and checks that it can fail a check.
func examineTarget(ctx context.Context, t target.Target, o *Options, p plan) *candidate {
	c := &candidate{target: t, crashes: &probeFailures{},
		report: reports.Target{Name: t.Spec(), Spec: t.Spec(), Kind: t.Kind(), Required: o.Require}}
	ctx, cancel := context.WithTimeout(target.Reaching(ctx, t), examineLimit)
	defer cancel()
	err := c.examine(ctx, o, p)
	var unavailable *target.Unavailable
	var start *verdict.StartError
	switch {
	case errors.As(err, &unavailable):
		c.report.Reason = unavailable.Reason
	case errors.As(err, &start):
		c.report.Broken, c.report.Reason = true, start.Err.Error()
	case err != nil:
		c.report.Broken, c.report.Reason = true, err.Error()
	default:
		c.report.Joined = true
		if c.exists {
			c.report.Leave = o.permission().String()
		}
		c.report.Name = nameOf(t, c.report)
		c.report.ProbeFailures = c.crashes.all
		c.report.Reason = strings.TrimSpace(c.crashes.String() + c.report.Reason)
	}
	return c
}

func (c *candidate) examine(ctx context.Context, o *Options, p plan) (err error) {
	options := cluster.NodeOptions(o.nodeTimeout(c.report.Kind))
	started, err := cluster.StartNodes(ctx, c.target,
		target.Topology{Nodes: 1, Parts: catalogue.Shape{Primaries: 1}.Parts(), Options: options})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, started.Close()) }()
	c.exists = target.IsExisting(started)
	node := started.Nodes()[0]
	probed := &probedNode{Node: node, failures: c.crashes}
	defer func() {
		if err == nil && !c.exists && !probed.wasRestarted {
			c.crashes.inspect(ctx, "commands", started)
		}
	}()
	if reply, err := probed.ask(ctx, "CLUSTER", "MYID"); err != nil {
		return target.Unanswered(err)
	} else if err := target.Refusal(node.Addr(), reply); err != nil {
		return err
	}
	if err := checkCanFail(ctx, probed); err != nil {
		return err
	}
	if err := c.learnWording(ctx, probed); err != nil {
		return err
	}
	if !c.exists {
		if err := checkConcurrentClients(ctx, node); err != nil {
			return err
		}
		c.static, c.report.Operations = target.IsGiven(started), operationsOf(started)
		if c.missingCommands, err = c.findMissingCommands(ctx, probed, p); err != nil {
			return err
		}
		if c.missingCommands[meetCommand] == "" &&
			slices.ContainsFunc(p.chosen,
				func(s *catalogue.Scenario) bool { return slices.Contains(c.commandsOf(s), meetCommand) }) {
			if err := c.tryMeeting(ctx, options); err != nil {
				return err
			}
		}
	}
	if c.missing, err = missingAbilities(ctx, probed); err != nil {
		return err
	}
	if err := c.tryAbilities(ctx, node, options, c.neededAbilities(p.chosen, o)); err != nil {
		return err
	}
	if err := c.findPremises(ctx, probed, options); err != nil {
		return err
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	c.report.Lacks = c.missingInTarget()
	c.nodeTimeout = o.nodeTimeout(c.report.Kind)
	if !c.exists || !o.Destructive {
		c.nodeTimeout = cluster.NodeTimeoutOf(ctx, node, c.nodeTimeout)
	}
	if err := probed.revive(ctx, "commands"); err != nil {
		return err
	}
	if c.crashes.has("INFO") {
		return nil // it cannot say which server it is
	}
	return c.describe(ctx, node, o.Profile, p.profiles)
}

// neededAbilities returns the abilities that the chosen scenarios need, if the target has their commands.
func (c *candidate) neededAbilities(chosen catalogue.Catalogue, o *Options) map[string]bool {
	needed := map[string]bool{"proxy": o.Watch}
	for _, s := range chosen {
		if c.missingCommandFor(s) != "" {
			continue
		}
		for _, need := range s.Needs {
			needed[need] = true
		}
	}
	return needed
}

// tryAbilities tries the needed abilities that only show in use, and notes those that are missing.
func (c *candidate) tryAbilities(
	ctx context.Context, node target.Node, options map[string]string, needed map[string]bool,
) error {
	maps.Copy(c.missing, c.missingAtStart(ctx, options, needed))
	if !needed["pause"] || c.exists {
		return nil
	}
	reason, err := tryPause(ctx, node)
	if reason != "" {
		c.missing["pause"], c.pauseRefused = reason, true
	}
	return err
}

// describe reads the target's server and version and chooses its profile. A profile that the user names takes
// precedence.
func (c *candidate) describe(
	ctx context.Context, node target.Node, forced string, known catalogue.Profiles,
) (err error) {
	var d target.Description
	if digester, ok := c.target.(target.Digester); ok {
		if d, err = target.DescribeNode(ctx, node.Addr()); err == nil {
			d.Digest, err = digester.Digest()
		}
	} else if describer, ok := c.target.(target.Describer); ok {
		d, err = describer.Describe(ctx)
	} else {
		d, err = target.DescribeNode(ctx, node.Addr())
	}
	if err != nil {
		return err
	}
	c.report.Server, c.report.Version, c.report.Digest = serverOf(c.target, d), d.Version, d.Digest
	c.level = known.LevelOf(d)
	if c.profile, err = known.Named(forced); err != nil {
		return err
	}
	c.release = d
	if c.profile == nil {
		c.profile = known.Nearest(d)
	} else {
		if d.Server != c.profile.Server || d.Version == knownbug.Unreleased { // the profile says which release it is
			c.release = target.Description{Server: c.profile.Server,
				Version: cmp.Or(knownbug.VersionIn(c.profile.Checked), c.profile.Version)}
		}
		c.level, c.profile = c.profile.Like, catalogue.Profiles{c.profile}.Nearest(c.release)
	}
	if c.profile == nil {
		return nil
	}
	c.report.Profile, c.report.Reason = c.profile.Name, c.profile.Beyond(d)
	return nil
}

// checkCanFail checks that an unknown command gives an error, and that the harness notices a wrong reply. A target
// that accepts everything would pass too many scenarios.
func checkCanFail(ctx context.Context, n *probedNode) error {
	unknown := "CLUSTERSPEC-" + rand.Text() // random, so that no server can know it
	reply, err := n.ask(ctx, unknown)
	if err != nil {
		return target.Unanswered(err)
	}
	if !reply.IsError() {
		return fmt.Errorf("the target cannot be tested: an unknown command was answered by %s and not by an error",
			reply.Brief())
	}
	wrong, err := expect.Parse(`simple "PONG"`)
	if err != nil {
		return err
	}
	w := &world.World{}
	if w.Check(n.Name(), wrong.Matches(reply), reply.String(), wrong.Text) == nil {
		return fmt.Errorf("the suite is broken: it accepted %s as %s", reply, wrong.Text)
	}
	return nil
}

// checkConcurrentClients checks that a client gets an answer while another is connected. Simple servers often accept
// the next client only after the last one has left, and all scenarios would just report timeouts. The check is
// repeated, because a server may be late for another reason.
func checkConcurrentClients(ctx context.Context, n target.Node) error {
	const tries = 3
	for range tries {
		first, err := wire.Dial(ctx, n.Addr())
		if err != nil {
			return err
		}
		bounded, cancel := context.WithTimeout(ctx, cluster.AskLimit)
		_, err = first.Do(bounded, "PING")
		cancel()
		if err == nil {
			_, err = target.Ask(ctx, n.Addr(), "PING")
		}
		first.Close()
		if !target.TimedOut(err) || ctx.Err() != nil {
			return err
		}
		if _, err := target.Ask(ctx, n.Addr(), "PING"); err != nil {
			return err
		}
	}
	return errors.New("it serves one client at a time: while one is connected, the next gets no reply to PING. " +
		"A cluster has many clients: use a thread per connection or an event loop")
}

// examineAll examines all targets at the same time.
func examineAll(ctx context.Context, o *Options, p plan) []*candidate {
	candidates := make([]*candidate, len(o.Targets))
	var joining sync.WaitGroup
	for i, t := range o.Targets {
		joining.Go(func() {
			noticing := target.WithNotice(ctx, func(text string) {
				o.notify(reports.Event{Waiting: &reports.Target{Name: t.Spec(), Spec: t.Spec(), Kind: t.Kind(),
					Reason: text}})
			})
			candidates[i] = examineTarget(noticing, t, o, p)
			candidates[i].report.Named = !o.Proposed
			if i < len(o.Names) && o.Names[i] != "" {
				candidates[i].report.Name, candidates[i].report.Label = o.Names[i], o.Names[i]
			}
			candidates[i].overrule(o)
		})
	}
	joining.Wait()
	uniqueNames(candidates)
	return candidates
}
