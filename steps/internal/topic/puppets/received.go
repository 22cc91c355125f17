package puppets

import (
	"fmt"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Steps that check what nodes have sent to puppets, and how they list them.

func (t *topic) puppetStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(step.Who+` (?:has|have) sent puppet `+step.Puppet+` (an?|no) `+step.Frame+
			`(?: frame)?(?: about node `+step.Node+
			`)?`, t.hasSentPuppet),
		step.Define(step.Who+` (?:has|have) sent puppet `+step.Puppet+` an update: node `+step.Node+` owns `+
			slotOrRange+
			` with config epoch (\d+)`, t.hasSentUpdate),
		step.Define(step.Who+` (?:has|have) sent puppet `+step.Puppet+` only frames that Redis 6 reads`,
			t.hasSentOldFrames),
		step.Define(step.Who+` lists? puppet `+step.Puppet+` at ([\d.]+)`, t.listsPuppetAt).
			Formerly(step.Who + ` looks? for puppet ` + step.Puppet + ` at ([\d.]+)`),
		step.Define(`puppet `+step.Puppet+` has no links`, t.puppetHasNoLinks),
		step.Define(step.Who+` (?:has|have) told puppet `+step.Puppet+` to forget puppet `+step.Puppet+
			` for (\d+) to (\d+) seconds`,
			t.hasSentForget),
		step.Define(step.Who+` knows? puppet `+step.Puppet+` by the host name "([^"]*)"`, t.knowsHostname),
		step.Define(step.Who+` (?:has|have) told puppet `+step.Puppet+` that node `+step.Node+
			` (may be failing|has failed)`,
			t.hasGossiped),
		step.Define(step.Who+` (?:has|have) told puppet `+step.Puppet+` with every ping and pong since that node `+
			step.Node+
			` (may be failing|has failed)`, t.keepsGossiping),
		step.Define(`node `+step.Node+` has sent puppet `+step.Puppet+` its offset as a replica, unrequested`,
			t.hasSentOffset).
			Formerly(`node ` + step.Node + ` has told puppet ` + step.Puppet + ` its offset unasked, as a replica`),
		step.Define(`no running node leaves puppet `+step.Puppet+` without a ping for (half a|a whole) node timeout`,
			t.pingsInTime),
		step.Define(step.Who+` gives? (?:node|puppet) `+step.Node+` (config epoch (\d+)|a config epoch of its own)`,
			t.givesEpoch),
	}
}

func (t *topic) listsPuppetAt(subject, name, ip string) error {
	return t.EachView(subject, func(v *cluster.View) error {
		l, _ := v.Line(name)
		return t.CheckEqual(v.Of.Name, l.Host, ip)
	})
}

func (t *topic) puppetHasNoLinks(name string) error {
	p, err := t.Puppet(name)
	if err != nil {
		return err
	}
	return t.CheckEqual("", fmt.Sprintf("%d links", p.Links()), "0 links")
}

func (t *topic) hasSentForget(subject, name, forgotten string, least, most int) error {
	p, other, err := t.twoPuppets(name, forgotten)
	if err != nil {
		return err
	}
	return t.Each(subject, func(m *cluster.Member) error {
		got := "nothing about puppet " + forgotten
		sent := p.Log.Count(func(s *bus.Seen) bool {
			seconds, mentioned := s.Frame.ForgottenFor(other.ID())
			if mentioned && s.From == m.ID {
				got = fmt.Sprintf("forget it for %d seconds", seconds)
			}
			return mentioned && s.From == m.ID && seconds >= uint64(least) && seconds <= uint64(most)
		})
		return t.Check(m.Name, sent > 0, got, fmt.Sprintf("forget it for %d to %d seconds", least, most))
	})
}

func (t *topic) knowsHostname(subject, name, hostname string) error {
	return t.EachView(subject, func(v *cluster.View) error {
		l, _ := v.Line(name)
		return t.CheckEqual(v.Of.Name, l.Hostname, hostname)
	})
}

func (t *topic) hasSentPuppet(subject, name, article, typeName, about string) error {
	p, err := t.Puppet(name)
	if err != nil {
		return err
	}
	wanted, _ := bus.TypeOf(typeName)
	what := typeName + " frame"
	id := ""
	if about != "" {
		if id, err = t.IDOnBus(about); err != nil {
			return err
		}
		what += " about " + about
	}
	return t.Each(subject, func(m *cluster.Member) error {
		n := p.Log.Count(func(s *bus.Seen) bool {
			return s.From == m.ID && s.Frame.Type == wanted && (id == "" || s.Frame.About == id)
		})
		want := "at least one"
		if article == "no" {
			want = "none"
		}
		return t.Check(m.Name, (n > 0) == (article != "no"), fmt.Sprintf("%s to puppet %s: %d", what, name, n),
			fmt.Sprintf("%s to puppet %s: %s", what, name, want))
	})
}

func (t *topic) hasSentOldFrames(subject, name string) error {
	p, err := t.Puppet(name)
	if err != nil {
		return err
	}
	return t.Each(subject, func(m *cluster.Member) error {
		n := p.Log.Count(func(s *bus.Seen) bool {
			return s.From == m.ID && (s.Frame.Extensions > 0 || s.Frame.IsLight())
		})
		return verdict.Found(n, t.CheckEqual(m.Name, fmt.Sprint(n, " frames with extensions or a light header"),
			"0 frames with extensions or a light header"))
	})
}

// hasSentUpdate checks the last update about a node, with its epoch and slots.
func (t *topic) hasSentUpdate(subject, name, about, slots string, epoch int) error {
	p, err := t.Puppet(name)
	if err != nil {
		return err
	}
	owner, err := t.IDOnBus(about)
	if err != nil {
		return err
	}
	want := fmt.Sprint(bus.Claim{ConfigEpoch: uint64(epoch), Slots: []wire.SlotRange{slotRange(slots)}})
	return t.Each(subject, func(m *cluster.Member) error {
		got, claim := "no update about node "+about, verdict.None
		p.Log.Count(func(s *bus.Seen) bool {
			ours := s.From == m.ID && s.Frame.Type == bus.Update && s.Frame.About == owner
			if ours {
				claim = fmt.Sprint(s.Frame.Claim)
				got = claim
			}
			return ours
		})
		return verdict.Found(claim,
			t.Check(m.Name, got == want, got, "an update about node "+about+" with epoch and slots "+want))
	})
}

// gossipMatcher returns a function that recognizes gossip with this state of a node.
func (t *topic) gossipMatcher(about, what string) (func(bus.Gossip) bool, error) {
	failing, err := t.IDOnBus(about)
	if err != nil {
		return nil, err
	}
	flag := bus.FlagPFail
	if what == "has failed" {
		flag = bus.FlagFail
	}
	return func(g bus.Gossip) bool { return g.ID == failing && g.Flags&flag != 0 }, nil
}

func (t *topic) hasGossiped(subject, name, about, what string) error {
	p, err := t.Puppet(name)
	if err != nil {
		return err
	}
	matches, err := t.gossipMatcher(about, what)
	if err != nil {
		return err
	}
	return t.Each(subject, func(m *cluster.Member) error {
		n := p.Log.Count(func(s *bus.Seen) bool {
			return s.From == m.ID && slices.ContainsFunc(s.Frame.Gossip, matches)
		})
		return t.Check(m.Name, n > 0, "no such gossip", "gossip that node "+about+" "+what)
	})
}

// keepsGossiping checks that all pings and pongs since the first such gossip repeat it.
func (t *topic) keepsGossiping(subject, name, about, what string) error {
	p, err := t.Puppet(name)
	if err != nil {
		return err
	}
	matches, err := t.gossipMatcher(about, what)
	if err != nil {
		return err
	}
	return t.Each(subject, func(m *cluster.Member) error {
		sent, silent := 0, 0
		for _, s := range p.Log.All() {
			switch {
			case s.From != m.ID || s.Frame.Type != bus.Ping && s.Frame.Type != bus.Pong:
			case slices.ContainsFunc(s.Frame.Gossip, matches):
				sent++
			case sent > 0:
				silent++
			}
		}
		return t.Check(m.Name, sent > 0 && silent == 0, fmt.Sprintf("%d that say so, and %d that do not", sent, silent),
			"all pings and pongs say that node "+about+" "+what)
	})
}

// hasSentOffset checks that a replica has sent more pongs than the puppet has sent pings and meets.
func (t *topic) hasSentOffset(of, name string) error {
	p, m, err := t.puppetAndNode(name, of)
	if err != nil {
		return err
	}
	asked := p.Sent.Count(func(s *bus.Seen) bool {
		return s.To == m.ID && (s.Frame.Type == bus.Ping || s.Frame.Type == bus.Meet)
	})
	sent := p.Log.Count(func(s *bus.Seen) bool {
		return s.From == m.ID && s.Frame.Type == bus.Pong && s.Frame.Flags&bus.FlagReplica != 0
	})
	return t.Check(of, sent > asked, fmt.Sprintf("%d pongs for %d pings", sent, asked), "an unrequested pong")
}

// pingsInTime checks the longest time between two pings of each node, and since the last. A MEET is a ping too: nodes
// send it in place of one to a peer that has never pinged them, as a puppet has not.
func (t *topic) pingsInTime(name, share string) error {
	p, err := t.Puppet(name)
	if err != nil {
		return err
	}
	longest := t.NodeTimeout / 2
	if share == "a whole" {
		longest = t.NodeTimeout
	}
	return t.Each("every running node", func(m *cluster.Member) error {
		last, pause := time.Time{}, time.Duration(0)
		for _, s := range p.Log.All() {
			if s.From != m.ID || s.Frame.Type != bus.Ping && s.Frame.Type != bus.Meet {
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
		return t.Check(m.Name, !last.IsZero() && pause <= longest, got, "at most "+longest.String())
	})
}

// givesEpoch checks the config epoch of a node or puppet in the view of other nodes.
func (t *topic) givesEpoch(subject, name, what, epoch string) error {
	return t.EachView(subject, func(v *cluster.View) error {
		line, listed := v.Line(name)
		if !listed {
			return t.Check(v.Of.Name, false, name+" is not listed", name+" is listed")
		}
		if what != "a config epoch of its own" {
			return verdict.Found(line.ConfigEpoch,
				t.CheckEqual(v.Of.Name, fmt.Sprintf("%s has config epoch %d", name, line.ConfigEpoch),
					fmt.Sprintf("%s has config epoch %s", name, epoch)))
		}
		for _, l := range v.Lines {
			if l.ID != line.ID && l.HasFlag("master") && l.ConfigEpoch == line.ConfigEpoch {
				return t.Check(v.Of.Name, false,
					fmt.Sprintf("%s and %s have config epoch %d", name, t.Cluster.NameOf(l.ID), l.ConfigEpoch),
					"a config epoch of its own")
			}
		}
		return t.Check(v.Of.Name, true, "")
	})
}
