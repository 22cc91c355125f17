package steps

import (
	"fmt"
	"regexp"
	"strings"
	"time"
)

// Steps that check a node's line in CLUSTER NODES: its format, flags and times.

func (w *World) nodeLineStatements() []sentence {
	return []sentence{
		{`CLUSTER NODES on ` + who + ` writes the (address|flags) of node ` + one + ` as "([^"]*)"`, w.nodeLineFieldIs},
		{who + ` suspects no node before its ping is a node timeout old`, w.suspectsNoSooner},
		{`every line of CLUSTER NODES has the form id, address, flags, primary, ping, pong, epoch, link, slots`,
			w.linesHaveTheForm},
		{`CLUSTER NODES on ` + who + ` dates the last pong of node ` + one + ` at most (\d+) node timeouts? back`,
			w.datesPong},
		{who + ` flags? node ` + one + ` as "([a-z]+)"`,
			func(subject, name, flag string) error { return w.isFlagged(subject, name, flag, true) }},
		{who + ` do(?:es)? not flag node ` + one + ` as "([a-z]+)"`,
			func(subject, name, flag string) error { return w.isFlagged(subject, name, flag, false) }},
	}
}

func (w *World) nodeLineFieldIs(subject, field, name, want string) error {
	id, err := w.idOnBus(name)
	if err != nil {
		return err
	}
	if want, err = w.resolve(want); err != nil {
		return err
	}
	return w.each(subject, func(m *member) error {
		text, err := m.askText(w.ctx, "CLUSTER", "NODES")
		if err != nil {
			return w.noAnswer(m, err)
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
		return w.checkEqual(m.name, got, want)
	})
}

// suspectsNoSooner checks the age of the unanswered ping of each suspected node. A slow machine only makes it older.
func (w *World) suspectsNoSooner(subject string) error {
	least := w.nodeTimeout * 9 / 10 // servers cache their clocks
	return w.eachView(subject, func(v *view) error {
		got := ""
		for _, l := range v.lines {
			if age := time.Since(time.UnixMilli(l.PingSent)); l.HasFlag("fail?") && age < least {
				got = fmt.Sprintf("node %s is suspected %d ms after a ping", w.cluster.nameOf(l.ID), age.Milliseconds())
			}
		}
		return w.check(v.of.name, got == "", got, "no suspicion within a node timeout of the ping")
	})
}

// nodeLine matches a line of CLUSTER NODES.
var nodeLine = regexp.MustCompile(
	`^[0-9a-f]{40} \S*:\d+@\d+(,\S*)* [a-z?,]+ ([0-9a-f]{40}|-) \d+ \d+ \d+ (dis)?connected( \d+(-\d+)?| \[\d+-[<>]-[0-9a-f]{40}\])*$`)

func (w *World) linesHaveTheForm() error {
	return w.each("every running node", func(m *member) error {
		text, err := m.askText(w.ctx, "CLUSTER", "NODES")
		if err != nil {
			return w.noAnswer(m, err)
		}
		for _, line := range strings.Split(strings.TrimSuffix(text, "\n"), "\n") {
			if err := w.check(m.name, nodeLine.MatchString(line), line,
				"id ip:port@busport flags primary ping pong epoch link slots"); err != nil {
				return err
			}
		}
		return nil
	})
}

// datesPong compares the time of the last pong with the node's own clock.
func (w *World) datesPong(subject, name string, timeouts int) error {
	return w.eachView(subject, func(v *view) error {
		reply, err := w.ask(v.of, "TIME")
		if err != nil {
			return err
		}
		if len(reply.Items) != 2 {
			return w.check(v.of.name, false, reply.String(), "seconds and microseconds")
		}
		now := time.Unix(number64(reply.Items[0].Text), 1000*number64(reply.Items[1].Text))
		l, _ := v.line(name)
		age := now.Sub(time.UnixMilli(l.PongReceived))
		limit := time.Duration(timeouts) * w.nodeTimeout
		return w.check(v.of.name, 0 <= age && age <= limit,
			fmt.Sprintf("a pong of node %s %v ago (%d)", name, age, l.PongReceived),
			fmt.Sprintf("one at most %v ago", limit))
	})
}

func (w *World) isFlagged(subject, name, flag string, wanted bool) error {
	want := name + " has the flag " + flag
	if !wanted {
		want = name + " does not have the flag " + flag
	}
	return w.eachView(subject, func(v *view) error {
		l, _ := v.line(name)
		return w.check(v.of.name, l.HasFlag(flag) == wanted, fmt.Sprintf("%s has the flags %v", name, l.Flags), want)
	})
}
