package steps

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// candidate is a target that is being examined for the run.
type candidate struct {
	target      target.Target
	report      reports.Target
	profile     *catalogue.Profile // its server's differences; nil: none are known
	level       string             // the Redis version it is compatible with, for @since: tags, or ""
	missing     map[string]string  // abilities it lacks, with the reason
	absent      map[string]string  // missing commands, with its replies
	given       bool               // its nodes are given their topology
	exists      bool               // the suite did not start it
	nodeTimeout time.Duration
}

// joinLimit bounds the examination of a target. It is long because an image may have to be downloaded.
const joinLimit = 5 * time.Minute

// join finds out what a target is and can do, and checks that it is able to fail.
func join(ctx context.Context, t target.Target, o *Options, p plan) *candidate {
	c := &candidate{target: t,
		report: reports.Target{Name: t.Spec(), Spec: t.Spec(), Kind: t.Kind(), Required: o.Require}}
	ctx, cancel := context.WithTimeout(target.Reaching(ctx, t), joinLimit)
	defer cancel()
	err := c.examine(ctx, o, p)
	var unavailable *target.Unavailable
	var start *startError
	switch {
	case errors.As(err, &unavailable):
		c.report.Reason = unavailable.Reason
	case errors.As(err, &start):
		c.report.Broken, c.report.Reason = true, start.err.Error()
	case err != nil:
		c.report.Broken, c.report.Reason = true, err.Error()
	default:
		c.report.Joined = true
		if c.exists {
			c.report.Leave = o.permission().String()
		}
		c.report.Name = nameOf(t, c.report)
	}
	return c
}

func (c *candidate) examine(ctx context.Context, o *Options, p plan) (err error) {
	options := nodeOptions(o.nodeTimeout(c.report.Kind))
	cluster, err := startNodes(ctx, c.target,
		target.Topology{Nodes: 1, Parts: catalogue.Shape{Primaries: 1}.Parts(), Options: options})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cluster.Close()) }()
	c.exists = target.IsExisting(cluster)
	node := cluster.Nodes()[0]
	if reply, err := target.Ask(ctx, node.Addr(), "CLUSTER", "MYID"); err != nil {
		return target.Unanswered(err)
	} else if err := target.Refusal(node.Addr(), reply); err != nil {
		return err
	}
	if err := provesItCanFail(ctx, node); err != nil {
		return err
	}
	if !c.exists {
		if err := servesConcurrentClients(ctx, node); err != nil {
			return err
		}
		c.given = target.IsGiven(cluster)
		if c.absent, err = findMissingCommands(ctx, node, p.chosen); err != nil {
			return err
		}
		if c.absent[meetCommand] == "" &&
			slices.ContainsFunc(p.chosen,
				func(s *catalogue.Scenario) bool { return slices.Contains(toForm(s, c.given), meetCommand) }) {
			if err := c.tryMeeting(ctx, options); err != nil {
				return err
			}
		}
	}
	c.missing = missingOf(ctx, node)
	if slices.ContainsFunc(p.chosen, func(s *catalogue.Scenario) bool {
		return s.Shape.Demands != (catalogue.Demands{}) && c.waitsFor(s) == ""
	}) {
		maps.Copy(c.missing, missingAtStart(ctx, c.target, options))
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	c.report.Lacks = lacks(c.missing)
	if c.nodeTimeout = o.nodeTimeout(c.report.Kind); !c.exists || !o.Destructive {
		c.nodeTimeout = nodeTimeoutOf(ctx, node, c.nodeTimeout)
	}
	return c.describe(ctx, node, o.Profile, p.profiles)
}

// describe reads the target's server and version and chooses its profile. A profile that the user names takes
// precedence.
func (c *candidate) describe(
	ctx context.Context, node target.Node, forced string, known catalogue.Profiles,
) (err error) {
	var d target.Description
	if digester, able := c.target.(target.Digester); able {
		if d, err = target.DescribeNode(ctx, node.Addr()); err == nil {
			d.Digest, err = digester.Digest()
		}
	} else if describer, able := c.target.(target.Describer); able {
		d, err = describer.Describe(ctx)
	} else {
		d, err = target.DescribeNode(ctx, node.Addr())
	}
	if err != nil {
		return err
	}
	c.report.Server, c.report.Version, c.report.Digest, c.level = d.Server, d.Version, d.Digest, d.Level
	if c.profile, err = known.Named(forced); err != nil {
		return err
	}
	if c.profile != nil {
		c.level = c.profile.Like
	} else if c.profile = known.Nearest(d); c.profile == nil {
		return nil
	}
	c.report.Profile, c.report.Reason = c.profile.Name, c.profile.Beyond(d)
	return nil
}

// provesItCanFail checks that an unknown command gives an error, and that the suite notices a wrong reply. A target
// that accepts everything would pass too many scenarios.
func provesItCanFail(ctx context.Context, n target.Node) error {
	unknown := "CLUSTERSPEC-" + rand.Text() // random, so that no server can know it
	reply, err := target.Ask(ctx, n.Addr(), unknown)
	if err != nil {
		return target.Unanswered(err)
	}
	if !reply.IsError() {
		return fmt.Errorf("the target cannot be judged: an unknown command was answered by %s and not by an error",
			reply.Brief())
	}
	wrong, err := parseExpectation(`simple "PONG"`)
	if err != nil {
		return err
	}
	w := &World{}
	if w.check(n.Name(), wrong.matches(reply), reply.String(), wrong.text) == nil {
		return fmt.Errorf("the suite is broken: it accepted %s as %s", reply, wrong.text)
	}
	return nil
}

// servesConcurrentClients checks that a client gets an answer while another is connected. Simple servers often accept
// the next client only after the last one has left, and all scenarios would just report timeouts. The check is
// repeated, because a server may be late for another reason.
func servesConcurrentClients(ctx context.Context, n target.Node) error {
	const tries = 3
	for range tries {
		first, err := wire.Dial(ctx, n.Addr())
		if err != nil {
			return err
		}
		patience, cancel := context.WithTimeout(ctx, lookLimit)
		_, err = first.Do(patience, "PING")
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
	return errors.New("it serves one client at a time: as long as one is connected, the next gets no answer to PING. " +
		"A cluster has many clients, so each connection wants a thread of its own, or all of them one loop")
}

// nameOf returns a short name: "redis-server 7.0.15", "docker:redis:7.4", "reference".
func nameOf(t target.Target, d reports.Target) string {
	if t.Kind() != "exec" {
		return t.Spec()
	}
	return strings.TrimSpace(programOf(strings.TrimPrefix(t.Spec(), "exec:")) + " " + d.Version)
}

// runners matches programs that start another program, which is the one that matters.
var runners = regexp.MustCompile(
	`^(env|nohup|nice|sh|bash|java|node|deno|bun|php|ruby|perl|lua|python[0-9.]*|pypy[0-9.]*)$`)

// wordsOfLine matches the words of a command line, quoted or not.
var wordsOfLine = regexp.MustCompile(`'[^']*'|"[^"]*"|\S+`)

// programOf returns the program of a command line: "server.py" for "env MODE=1 python3 -u ./server.py --port {port}".
func programOf(line string) string {
	words := wordsOfLine.FindAllString(line, -1)
	name := path.Base(words[0])
	for _, word := range words[1:] {
		if !runners.MatchString(name) {
			break
		}
		if word = strings.Trim(word, `'"`); !strings.HasPrefix(word, "-") && !strings.ContainsAny(word, "={") {
			name = path.Base(word)
		}
	}
	return name
}

// uniqueNames numbers targets with the same name.
func uniqueNames(candidates []*candidate) {
	seen := map[string]int{}
	for _, c := range candidates {
		seen[c.report.Name]++
		if n := seen[c.report.Name]; n > 1 {
			c.report.Name += " #" + strconv.Itoa(n)
		}
	}
}

// cannotRun returns a verdict and the reason if a scenario cannot run on the target, otherwise "".
func (c *candidate) cannotRun(s *catalogue.Scenario, o *Options) (reports.Verdict, string) {
	if s.Since != "" && c.level != "" && catalogue.CompareVersions(c.level, s.Since) < 0 {
		return reports.Unsupported, fmt.Sprintf("it is like Redis %s, and this is asked for since %s", c.level, s.Since)
	}
	if absent, _ := c.profile.For(s.ID); absent != "" {
		return reports.Unsupported, absent
	}
	if command := c.waitsFor(s); command != "" && !c.isTooOld(s) {
		return o.lacking(), reports.NotThere(command, "it was answered by "+c.absent[command])
	}
	for _, need := range s.Needs {
		if reason := c.rulesOut(need); reason != "" {
			return reports.Unsupported, reason
		}
	}
	for _, need := range s.Needs {
		if reason := cmp.Or(c.missing[need], missingLibrary(need)); reason != "" {
			return o.lacking(), reason
		}
	}
	if needed := neededPermission(s); c.exists && needed > o.permission() {
		return o.lacking(), "the suite did not start this cluster, and the scenario would change it; " + needed.flag()
	}
	return "", ""
}

// isTooOld reports whether the target is a release from before an ability that the scenario needs.
func (c *candidate) isTooOld(s *catalogue.Scenario) bool {
	return c.level != "" && slices.ContainsFunc(s.Needs, func(need string) bool {
		return abilitySince[need] != "" && c.missing[need] != ""
	})
}

// rulesOut says why the chosen target can never have an ability, whatever is installed on the machine. --require does
// not turn this into a failure.
func (c *candidate) rulesOut(need string) string {
	atStart := slices.ContainsFunc(trials(), func(t trial) bool { return slices.Contains(t.abilities, need) })
	if need == "config-file" || abilitySince[need] != "" || atStart && c.exists {
		return c.missing[need]
	}
	return ""
}

// lacking returns the verdict for scenarios that need a missing ability.
func (o *Options) lacking() reports.Verdict {
	if o.Require {
		return reports.Fail
	}
	return reports.Unsupported
}
