package steps

import (
	"fmt"
	"slices"

	"github.com/clusterspec/clusterspec/compose/puppet"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// Steps about the fields of headers and extensions: roles, shards, offsets and flags. The actions wait until the nodes
// have read the puppet's frame, so that frames of different puppets arrive in order.

func (w *World) puppetHeaderActions() []sentence {
	return []sentence{
		{`puppet ` + puppetName + ` becomes a primary without slots`, w.puppetLeavesPrimary},
		{`puppet ` + puppetName + ` is replaced by puppet ` + puppetName +
			` with config epoch (\d+), and says so first`,
			w.puppetIsReplaced},
		{`a ping that puppet ` + puppetName + ` sent as a replica of puppet ` + puppetName +
			` arrives late at node ` + one,
			w.pingArrivesLate},
		{`puppet ` + puppetName + ` announces a new shard id`, w.puppetNamesShard},
		{`puppet ` + puppetName + ` says that its primary has failed, and that its own offset is (\d+)`,
			w.puppetSendsFinalOffset},
		{`puppet ` + puppetName + ` says that it holds back writes at offset (\d+)`, w.puppetPausesWrites},
		{`puppet ` + puppetName + ` says that its host name is "([^"]*)", and adds an extension without data`,
			w.puppetAddsEmptyExtension},
		{`puppet ` + puppetName + ` tells node ` + one + ` to forget puppet ` + puppetName + ` for (\d+) seconds`,
			w.puppetSendsForget},
	}
}

func (w *World) puppetHeaderStatements() []sentence {
	return []sentence{
		{`the PONG has the offset (\d+)`, w.pongHasOffset},
		{`the PONG has no gossip about the node that node ` + one + ` has no address of`, w.pongOmitsNoAddr},
	}
}

// pingsAndWaits sends a node a ping, and waits for a pong.
func (w *World) pingsAndWaits(p *puppet.Puppet, m *member, change func(*bus.Frame)) error {
	pongs := func() int {
		return p.Log.Count(func(s *bus.Seen) bool { return s.From == m.id && s.Frame.Type == bus.Pong })
	}
	before := pongs()
	if err := w.sendFrame(p, m, bus.Ping, change); err != nil {
		return err
	}
	return w.pollQuickly(joinTimeouts*w.nodeTimeout, func() error {
		if pongs() == before {
			return &failure{Node: m.name, Want: []string{"a pong to the PING of the puppet"}, Got: "none"}
		}
		return nil
	})
}

// announces changes all further frames of a puppet, and waits until every running node has read one.
func (w *World) announces(name string, change func(*bus.Frame)) error {
	return w.withPuppet(name, func(p *puppet.Puppet) error {
		p.Say(change)
		return w.each("every running node", func(m *member) error { return w.pingsAndWaits(p, m, nil) })
	})
}

func asPrimary(f *bus.Frame) { f.Primary, f.Flags = "", bus.FlagPrimary|bus.FlagMyself }

func asReplicaOf(f *bus.Frame, primary string) {
	f.Primary, f.Flags = primary, bus.FlagReplica|bus.FlagMyself
}

func (w *World) puppetLeavesPrimary(name string) error {
	return w.announces(name, func(f *bus.Frame) {
		asPrimary(f)
		f.Slots = nil
	})
}

// puppetIsReplaced simulates a failover that the nodes learn of from the old primary. The successor only answers pings.
func (w *World) puppetIsReplaced(name, by string, epoch int) error {
	old, successor, err := w.twoPuppets(name, by)
	if err != nil {
		return err
	}
	slots := old.Says().Slots
	claim := func(f *bus.Frame) { f.Slots, f.ConfigEpoch, f.CurrentEpoch = slots, uint64(epoch), uint64(epoch) }
	successor.Say(func(f *bus.Frame) {
		asPrimary(f)
		claim(f)
	})
	return w.announces(name, func(f *bus.Frame) {
		asReplicaOf(f, successor.ID())
		claim(f)
	})
}

func (w *World) pingArrivesLate(name, of, at string) error {
	p, primary, err := w.twoPuppets(name, of)
	if err != nil {
		return err
	}
	m, err := w.node(at)
	if err != nil {
		return err
	}
	then := primary.Says()
	return w.pingsAndWaits(p, m, func(f *bus.Frame) {
		asReplicaOf(f, primary.ID())
		f.Slots, f.ConfigEpoch, f.CurrentEpoch = then.Slots, then.ConfigEpoch, then.ConfigEpoch
	})
}

func (w *World) puppetNamesShard(name string) error {
	return w.announces(name, func(f *bus.Frame) { f.Extend(bus.ExtensionShardID, []byte(bus.NewID())) })
}

func (w *World) puppetSendsFinalOffset(name string, offset int) error {
	return w.announces(name, func(f *bus.Frame) { f.Offset, f.Flags = uint64(offset), f.Flags|bus.FlagPrimaryFailed })
}

func (w *World) puppetPausesWrites(name string, offset int) error {
	return w.announces(name, func(f *bus.Frame) { f.Offset, f.Message = uint64(offset), f.Message|bus.MessagePaused })
}

func (w *World) puppetAddsEmptyExtension(name, hostname string) error {
	const unknown = 999
	return w.announces(name, func(f *bus.Frame) {
		f.Extend(bus.ExtensionHostname, []byte(hostname+"\x00"))
		f.Extend(unknown, nil)
	})
}

func (w *World) puppetSendsForget(name, at, forgotten string, seconds int) error {
	p, m, err := w.puppetAndNode(name, at)
	if err != nil {
		return err
	}
	id, err := w.idOnBus(forgotten)
	if err != nil {
		return err
	}
	return w.pingsAndWaits(p, m, func(f *bus.Frame) { f.Forget(id, uint64(seconds)) })
}

func (w *World) pongHasOffset(offset int) error {
	if w.bus.pong == nil {
		return invalidStep("there is no PONG")
	}
	return w.checkEqual("", fmt.Sprint("offset ", w.bus.pong.Offset), fmt.Sprint("offset ", offset))
}

func (w *World) pongOmitsNoAddr(name string) error {
	if w.bus.pong == nil {
		return invalidStep("there is no PONG")
	}
	return w.eachView("node "+name, func(v *view) error {
		for _, l := range v.lines {
			if l.HasFlag("noaddr") {
				sent := slices.ContainsFunc(w.bus.pong.Gossip, func(g bus.Gossip) bool { return g.ID == l.ID })
				about := "gossip about node " + w.cluster.nameOf(l.ID)
				return w.check(name, !sent, about, "no "+about)
			}
		}
		return w.check(name, false, "none", "a node with the flag noaddr")
	})
}
