package puppets

import (
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/compose/puppet"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// Steps about the fields of headers and extensions: roles, shards, offsets and flags. The actions wait until the nodes
// have read the puppet's frame, so that frames of different puppets arrive in order.

func (t *topic) puppetHeaderActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`puppet `+step.Puppet+` becomes a primary without slots`, t.puppetLeavesPrimary),
		step.Define(`puppet `+step.Puppet+` is replaced by puppet `+step.Puppet+
			` with config epoch (\d+), and says so first`,
			t.puppetIsReplaced),
		step.Define(`a ping that puppet `+step.Puppet+` sent as a replica of puppet `+step.Puppet+
			` arrives late at node `+step.Node,
			t.pingArrivesLate),
		step.Define(`puppet `+step.Puppet+` announces a new shard id`, t.puppetNamesShard),
		step.Define(`puppet `+step.Puppet+` says that its primary has failed, and that its own offset is (\d+)`,
			t.puppetSendsFinalOffset),
		step.Define(`puppet `+step.Puppet+` says that it has paused writes at offset (\d+)`, t.puppetPausesWrites).
			Formerly(`puppet ` + step.Puppet + ` says that it holds back writes at offset (\d+)`),
		step.Define(`puppet `+step.Puppet+` says that its host name is "([^"]*)", and adds an extension without data`,
			t.puppetAddsEmptyExtension),
		step.Define(`puppet `+step.Puppet+` tells node `+step.Node+` to forget puppet `+step.Puppet+
			` for (\d+) seconds`,
			t.puppetSendsForget),
	}
}

func (t *topic) puppetHeaderStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`the PONG has the offset (\d+)`, t.pongHasOffset),
		step.Define(`the PONG has no gossip about the node that node `+step.Node+` has no address of`,
			t.pongOmitsNoAddr),
	}
}

// pingsAndWaits sends a node a ping, and waits for a pong.
func (t *topic) pingsAndWaits(p *puppet.Puppet, m *cluster.Member, change func(*bus.Frame)) error {
	pongs := func() int {
		return p.Log.Count(func(s *bus.Seen) bool { return s.From == m.ID && s.Frame.Type == bus.Pong })
	}
	before := pongs()
	if err := t.SendFrame(p, m, bus.Ping, change); err != nil {
		return err
	}
	return t.PollQuickly(world.JoinTimeouts*t.NodeTimeout, func() error {
		if pongs() == before {
			return &verdict.Failure{Node: m.Name, Want: []string{"a pong to the PING of the puppet"}, Got: "none",
				Detail: verdict.Unanswered(nil)}
		}
		return nil
	})
}

// announces changes all further frames of a puppet, and waits until every running node has read one.
func (t *topic) announces(name string, change func(*bus.Frame)) error {
	return t.WithPuppet(name, func(p *puppet.Puppet) error {
		p.Say(change)
		return t.Each("every running node", func(m *cluster.Member) error { return t.pingsAndWaits(p, m, nil) })
	})
}

func asPrimary(f *bus.Frame) { f.Primary, f.Flags = "", bus.FlagPrimary|bus.FlagMyself }

func asReplicaOf(f *bus.Frame, primary string) {
	f.Primary, f.Flags = primary, bus.FlagReplica|bus.FlagMyself
}

func (t *topic) puppetLeavesPrimary(name string) error {
	return t.announces(name, func(f *bus.Frame) {
		asPrimary(f)
		f.Slots = nil
	})
}

// puppetIsReplaced simulates a failover that the nodes learn of from the old primary. The successor only answers pings.
func (t *topic) puppetIsReplaced(name, by string, epoch int) error {
	old, successor, err := t.twoPuppets(name, by)
	if err != nil {
		return err
	}
	slots := old.Says().Slots
	claim := func(f *bus.Frame) { f.Slots, f.ConfigEpoch, f.CurrentEpoch = slots, uint64(epoch), uint64(epoch) }
	successor.Say(func(f *bus.Frame) {
		asPrimary(f)
		claim(f)
	})
	return t.announces(name, func(f *bus.Frame) {
		asReplicaOf(f, successor.ID())
		claim(f)
	})
}

func (t *topic) pingArrivesLate(name, of, at string) error {
	p, primary, err := t.twoPuppets(name, of)
	if err != nil {
		return err
	}
	m, err := t.Node(at)
	if err != nil {
		return err
	}
	then := primary.Says()
	return t.pingsAndWaits(p, m, func(f *bus.Frame) {
		asReplicaOf(f, primary.ID())
		f.Slots, f.ConfigEpoch, f.CurrentEpoch = then.Slots, then.ConfigEpoch, then.ConfigEpoch
	})
}

func (t *topic) puppetNamesShard(name string) error {
	return t.announces(name, func(f *bus.Frame) { f.Extend(bus.ExtensionShardID, []byte(bus.NewID())) })
}

func (t *topic) puppetSendsFinalOffset(name string, offset int) error {
	return t.announces(name, func(f *bus.Frame) { f.Offset, f.Flags = uint64(offset), f.Flags|bus.FlagPrimaryFailed })
}

func (t *topic) puppetPausesWrites(name string, offset int) error {
	return t.announces(name, func(f *bus.Frame) { f.Offset, f.Message = uint64(offset), f.Message|bus.MessagePaused })
}

func (t *topic) puppetAddsEmptyExtension(name, hostname string) error {
	const unknown = 999
	return t.announces(name, func(f *bus.Frame) {
		f.Extend(bus.ExtensionHostname, []byte(hostname+"\x00"))
		f.Extend(unknown, nil)
	})
}

func (t *topic) puppetSendsForget(name, at, forgotten string, seconds int) error {
	p, m, err := t.puppetAndNode(name, at)
	if err != nil {
		return err
	}
	id, err := t.IDOnBus(forgotten)
	if err != nil {
		return err
	}
	return t.pingsAndWaits(p, m, func(f *bus.Frame) { f.Forget(id, uint64(seconds)) })
}

func (t *topic) pongHasOffset(offset int) error {
	if t.stranger.pong == nil {
		return verdict.InvalidStep("there is no PONG")
	}
	got := t.stranger.pong.Offset
	return verdict.Found(got, t.CheckEqual("", fmt.Sprint("offset ", got), fmt.Sprint("offset ", offset)))
}

func (t *topic) pongOmitsNoAddr(name string) error {
	if t.stranger.pong == nil {
		return verdict.InvalidStep("there is no PONG")
	}
	return t.EachView("node "+name, func(v *cluster.View) error {
		for _, l := range v.Lines {
			if l.HasFlag("noaddr") {
				sent := slices.ContainsFunc(t.stranger.pong.Gossip, func(g bus.Gossip) bool { return g.ID == l.ID })
				about := "gossip about node " + t.Cluster.NameOf(l.ID)
				return t.Check(name, !sent, about, "no "+about)
			}
		}
		return t.Check(name, false, "none", "a node with the flag noaddr")
	})
}
