package steps

import (
	"fmt"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// Steps that check what nodes have sent to puppets, and how they list them.

func (w *World) puppetStatements() []sentence {
	return []sentence{
		{who + ` (?:has|have) sent puppet ` + puppetName + ` (an?|no) ` + frameName +
			`(?: frame)?(?: about node ` + one +
			`)?`, w.hasSentPuppet},
		{who + ` (?:has|have) sent puppet ` + puppetName + ` an update: node ` + one + ` owns ` + slotOrRange +
			` with config epoch (\d+)`, w.hasSentUpdate},
		{who + ` looks? for puppet ` + puppetName + ` at ([\d.]+)`, w.looksForPuppet},
		{`puppet ` + puppetName + ` has no links`, w.puppetHasNoLinks},
		{who + ` (?:has|have) told puppet ` + puppetName + ` to forget puppet ` + puppetName +
			` for (\d+) to (\d+) seconds`,
			w.hasSentForget},
		{who + ` knows? puppet ` + puppetName + ` by the host name "([^"]*)"`, w.knowsHostname},
		{who + ` (?:has|have) told puppet ` + puppetName + ` that node ` + one + ` (may be failing|has failed)`,
			w.hasGossiped},
		{who + ` (?:has|have) told puppet ` + puppetName + ` with every ping and pong since that node ` + one +
			` (may be failing|has failed)`, w.keepsGossiping},
		{`node ` + one + ` has told puppet ` + puppetName + ` its offset unasked, as a replica`, w.hasSentOffset},
		{`no running node leaves puppet ` + puppetName + ` without a ping for (half a|a whole) node timeout`,
			w.pingsInTime},
		{who + ` gives? (?:node|puppet) ` + one + ` (config epoch (\d+)|a config epoch of its own)`, w.givesEpoch},
	}
}

func (w *World) looksForPuppet(subject, name, ip string) error {
	return w.eachView(subject, func(v *view) error {
		l, _ := v.line(name)
		return w.checkEqual(v.of.name, l.Host, ip)
	})
}

func (w *World) puppetHasNoLinks(name string) error {
	p, err := w.puppet(name)
	if err != nil {
		return err
	}
	return w.checkEqual("", fmt.Sprintf("%d links", p.Links()), "0 links")
}

func (w *World) hasSentForget(subject, name, forgotten string, least, most int) error {
	p, other, err := w.twoPuppets(name, forgotten)
	if err != nil {
		return err
	}
	return w.each(subject, func(m *member) error {
		got := "nothing about puppet " + forgotten
		sent := p.Log.Count(func(s *bus.Seen) bool {
			seconds, mentioned := s.Frame.ForgottenFor(other.ID())
			if mentioned && s.From == m.id {
				got = fmt.Sprintf("forget it for %d seconds", seconds)
			}
			return mentioned && s.From == m.id && seconds >= uint64(least) && seconds <= uint64(most)
		})
		return w.check(m.name, sent > 0, got, fmt.Sprintf("forget it for %d to %d seconds", least, most))
	})
}

func (w *World) knowsHostname(subject, name, hostname string) error {
	return w.eachView(subject, func(v *view) error {
		l, _ := v.line(name)
		return w.checkEqual(v.of.name, l.Hostname, hostname)
	})
}

func (w *World) hasSentPuppet(subject, name, article, typeName, about string) error {
	p, err := w.puppet(name)
	if err != nil {
		return err
	}
	wanted, _ := bus.TypeOf(typeName)
	what := typeName + " frame"
	id := ""
	if about != "" {
		if id, err = w.idOnBus(about); err != nil {
			return err
		}
		what += " about " + about
	}
	return w.each(subject, func(m *member) error {
		n := p.Log.Count(func(s *bus.Seen) bool {
			return s.From == m.id && s.Frame.Type == wanted && (id == "" || s.Frame.About == id)
		})
		want := "at least one"
		if article == "no" {
			want = "none"
		}
		return w.check(m.name, (n > 0) == (article != "no"), fmt.Sprintf("%s to puppet %s: %d", what, name, n),
			fmt.Sprintf("%s to puppet %s: %s", what, name, want))
	})
}

// hasSentUpdate checks the last update about a node, with its epoch and slots.
func (w *World) hasSentUpdate(subject, name, about, slots string, epoch int) error {
	p, err := w.puppet(name)
	if err != nil {
		return err
	}
	owner, err := w.idOnBus(about)
	if err != nil {
		return err
	}
	want := fmt.Sprint(bus.Claim{ConfigEpoch: uint64(epoch), Slots: []wire.SlotRange{slotRange(slots)}})
	return w.each(subject, func(m *member) error {
		got := "no update about node " + about
		p.Log.Count(func(s *bus.Seen) bool {
			ours := s.From == m.id && s.Frame.Type == bus.Update && s.Frame.About == owner
			if ours {
				got = fmt.Sprint(s.Frame.Claim)
			}
			return ours
		})
		return w.check(m.name, got == want, got, "an update about node "+about+" with epoch and slots "+want)
	})
}

// gossipMatcher returns a function that recognizes gossip with this state of a node.
func (w *World) gossipMatcher(about, what string) (func(bus.Gossip) bool, error) {
	failing, err := w.idOnBus(about)
	if err != nil {
		return nil, err
	}
	flag := bus.FlagPFail
	if what == "has failed" {
		flag = bus.FlagFail
	}
	return func(g bus.Gossip) bool { return g.ID == failing && g.Flags&flag != 0 }, nil
}

func (w *World) hasGossiped(subject, name, about, what string) error {
	p, err := w.puppet(name)
	if err != nil {
		return err
	}
	matches, err := w.gossipMatcher(about, what)
	if err != nil {
		return err
	}
	return w.each(subject, func(m *member) error {
		n := p.Log.Count(func(s *bus.Seen) bool {
			return s.From == m.id && slices.ContainsFunc(s.Frame.Gossip, matches)
		})
		return w.check(m.name, n > 0, "no such gossip", "gossip that node "+about+" "+what)
	})
}

// keepsGossiping checks that all pings and pongs since the first such gossip repeat it.
func (w *World) keepsGossiping(subject, name, about, what string) error {
	p, err := w.puppet(name)
	if err != nil {
		return err
	}
	matches, err := w.gossipMatcher(about, what)
	if err != nil {
		return err
	}
	return w.each(subject, func(m *member) error {
		sent, silent := 0, 0
		for _, s := range p.Log.All() {
			switch {
			case s.From != m.id || s.Frame.Type != bus.Ping && s.Frame.Type != bus.Pong:
			case slices.ContainsFunc(s.Frame.Gossip, matches):
				sent++
			case sent > 0:
				silent++
			}
		}
		return w.check(m.name, sent > 0 && silent == 0, fmt.Sprintf("%d that say so, and %d that do not", sent, silent),
			"all pings and pongs say that node "+about+" "+what)
	})
}

// hasSentOffset checks that a replica has sent more pongs than the puppet has sent pings and meets.
func (w *World) hasSentOffset(of, name string) error {
	p, m, err := w.puppetAndNode(name, of)
	if err != nil {
		return err
	}
	asked := p.Sent.Count(func(s *bus.Seen) bool {
		return s.To == m.id && (s.Frame.Type == bus.Ping || s.Frame.Type == bus.Meet)
	})
	sent := p.Log.Count(func(s *bus.Seen) bool {
		return s.From == m.id && s.Frame.Type == bus.Pong && s.Frame.Flags&bus.FlagReplica != 0
	})
	return w.check(of, sent > asked, fmt.Sprintf("%d pongs to %d questions", sent, asked), "a pong to no question")
}

// pingsInTime checks the longest time between two pings of each node, and since the last.
func (w *World) pingsInTime(name, share string) error {
	p, err := w.puppet(name)
	if err != nil {
		return err
	}
	longest := w.nodeTimeout / 2
	if share == "a whole" {
		longest = w.nodeTimeout
	}
	return w.each("every running node", func(m *member) error {
		last, pause := time.Time{}, time.Duration(0)
		for _, s := range p.Log.All() {
			if s.From != m.id || s.Frame.Type != bus.Ping {
				continue
			}
			if !last.IsZero() {
				pause = max(pause, s.At.Sub(last))
			}
			last = s.At
		}
		if !last.IsZero() {
			pause = max(pause, time.Since(last))
		}
		got := fmt.Sprintf("the longest time between two pings to puppet %s is %s", name, pause.Round(time.Millisecond))
		return w.check(m.name, !last.IsZero() && pause <= longest, got, "at most "+longest.String())
	})
}

// givesEpoch checks the config epoch of a node or puppet in the view of other nodes.
func (w *World) givesEpoch(subject, name, what, epoch string) error {
	return w.eachView(subject, func(v *view) error {
		line, listed := v.line(name)
		if !listed {
			return w.check(v.of.name, false, name+" is not listed", name+" is listed")
		}
		if what != "a config epoch of its own" {
			return w.checkEqual(v.of.name, fmt.Sprintf("%s has config epoch %d", name, line.ConfigEpoch),
				fmt.Sprintf("%s has config epoch %s", name, epoch))
		}
		for _, l := range v.lines {
			if l.ID != line.ID && l.HasFlag("master") && l.ConfigEpoch == line.ConfigEpoch {
				return w.check(v.of.name, false,
					fmt.Sprintf("%s and %s have config epoch %d", name, w.cluster.nameOf(l.ID), l.ConfigEpoch),
					"a config epoch of its own")
			}
		}
		return w.check(v.of.name, true, "")
	})
}
