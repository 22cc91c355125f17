package topology

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Steps that check a node's line in CLUSTER NODES: its format, flags and times.

func (t *topic) nodeLineStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`CLUSTER NODES on `+step.Who+` writes the (address|flags) of node `+step.Node+` as "([^"]*)"`,
			t.nodeLineFieldIs).Sends("CLUSTER NODES"),
		step.Define(step.Who+` suspects no node before its ping is a node timeout old`, t.suspectsNoSooner),
		step.Define(
			`every line of CLUSTER NODES has the form id, address, flags, primary, ping, pong, epoch, link, slots`,
			t.linesHaveTheForm).Sends("CLUSTER NODES").OnAnyShape(),
		step.Define(`CLUSTER NODES on `+step.Who+` shows a pong of node `+step.Node+
			` that is at most (\d+) node timeouts? old`,
			t.pongIsRecent).Sends("CLUSTER NODES").
			Formerly(`CLUSTER NODES on ` + step.Who + ` dates the last pong of node ` + step.Node +
				` at most (\d+) node timeouts? back`),
		step.Define(step.Who+` flags? node `+step.Node+` as "([a-z]+)"`,
			func(subject, name, flag string) error { return t.isFlagged(subject, name, flag, true) }),
		step.Define(step.Who+` do(?:es)? not flag node `+step.Node+` as "([a-z]+)"`,
			func(subject, name, flag string) error { return t.isFlagged(subject, name, flag, false) }),
	}
}

func (t *topic) nodeLineFieldIs(subject, field, name, want string) error {
	id, err := t.IDOnBus(name)
	if err != nil {
		return err
	}
	if want, err = t.Resolve(want); err != nil {
		return err
	}
	return t.Each(subject, func(m *cluster.Member) error {
		text, err := m.AskText(t.Ctx, "CLUSTER", "NODES")
		if err != nil {
			return t.NoAnswer(m, err)
		}
		got := "no line of node " + name
		for line := range strings.Lines(text) {
			if rest, found := strings.CutPrefix(line, id+" "); found {
				if field == "flags" {
					_, rest, _ = strings.Cut(rest, " ")
				}
				got, _, _ = strings.Cut(rest, " ")
			}
		}
		return t.CheckEqual(m.Name, got, want)
	})
}

// suspectsNoSooner checks the age of the unanswered ping of each suspected node. A slow machine only makes it older.
func (t *topic) suspectsNoSooner(subject string) error {
	least := t.NodeTimeout * 9 / 10 // servers cache their clocks
	return t.EachView(subject, func(v *cluster.View) error {
		got := ""
		for _, l := range v.Lines {
			if age := time.Since(time.UnixMilli(l.PingSent)); l.HasFlag("fail?") && age < least {
				got = fmt.Sprintf("node %s is suspected %d ms after a ping", t.Cluster.NameOf(l.ID), age.Milliseconds())
			}
		}
		return t.Check(v.Of.Name, got == "", got, "no suspicion within a node timeout of the ping")
	})
}

// nodeLine matches a line of CLUSTER NODES.
var nodeLine = regexp.MustCompile(
	`^[0-9a-f]{40} \S*:\d+@\d+(,\S*)* [a-z?,]+ ([0-9a-f]{40}|-) \d+ \d+ \d+ (dis)?connected( \d+(-\d+)?| \[\d+-[<>]-[0-9a-f]{40}\])*$`)

// nodeLineForClients is the same as libraries read it. They split lines at \n, and take a \r for a part of the slots.
var nodeLineForClients = regexp.MustCompile(
	`^\S+ \S*:\d+(@\d+)?(,\S*)* [a-z?,]+ \S+ \d+ \d+ \d+ (dis)?connected( \d+(-\d+)?| \[\d+-[<>]-\S+\])* *$`)

func (t *topic) linesHaveTheForm() error {
	form := nodeLine
	if t.Cluster.Reading() == wire.Lenient {
		form = nodeLineForClients
	}
	return t.Each("every running node", func(m *cluster.Member) error {
		text, err := m.AskText(t.Ctx, "CLUSTER", "NODES")
		if err != nil {
			return t.NoAnswer(m, err)
		}
		for _, line := range strings.Split(strings.TrimSuffix(text, "\n"), "\n") {
			if err := t.Check(m.Name, form.MatchString(line), line,
				"id ip:port@busport flags primary ping pong epoch link slots"); err != nil {
				return err
			}
		}
		return nil
	})
}

// pongIsRecent compares the time of the last pong with the node's own clock.
func (t *topic) pongIsRecent(subject, name string, timeouts int) error {
	return t.EachView(subject, func(v *cluster.View) error {
		reply, err := t.Ask(v.Of, "TIME")
		if err != nil {
			return err
		}
		if len(reply.Items) != 2 {
			return t.Check(v.Of.Name, false, reply.String(), "seconds and microseconds")
		}
		now := time.Unix(parse.Number64(reply.Items[0].Text), 1000*parse.Number64(reply.Items[1].Text))
		l, _ := v.Line(name)
		age := now.Sub(time.UnixMilli(l.PongReceived))
		limit := time.Duration(timeouts) * t.NodeTimeout
		return t.Check(v.Of.Name, 0 <= age && age <= limit,
			fmt.Sprintf("a pong of node %s %v ago (%d)", name, age, l.PongReceived),
			fmt.Sprintf("one at most %v ago", limit))
	})
}

func (t *topic) isFlagged(subject, name, flag string, wanted bool) error {
	want := name + " has the flag " + flag
	if !wanted {
		want = name + " does not have the flag " + flag
	}
	return t.EachView(subject, func(v *cluster.View) error {
		l, _ := v.Line(name)
		return verdict.Found(strings.Join(l.Flags, ","),
			t.Check(v.Of.Name, l.HasFlag(flag) == wanted, fmt.Sprintf("%s has the flags %v", name, l.Flags), want))
	})
}
