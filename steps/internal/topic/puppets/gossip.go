package puppets

import (
	"time"

	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
)

// Steps in which puppets gossip about other nodes, truthfully or not.

func (t *topic) puppetGossipActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`puppet `+step.Puppet+` says that (?:node|puppet) `+step.Node+
			` (is well|may be failing|has failed)`,
			t.puppetGossips),
		step.Define(`puppet `+step.Puppet+` says that puppet `+step.Puppet+` is at the address of puppet `+step.Puppet,
			t.puppetGossipsPort),
		step.Define(`puppet `+step.Puppet+` says that puppet `+step.Puppet+` is at ([\d.]+)`, t.puppetGossipsIP),
		step.Define(`puppet `+step.Puppet+` says that puppet `+step.Puppet+` has answered a minute from now`,
			t.puppetGossipsFutureTime),
		step.Define(`puppet `+step.Puppet+` says that puppet `+step.Puppet+` has no address`, t.puppetGossipsNoAddr),
		step.Define(`puppet `+step.Puppet+` stops gossiping about (?:node|puppet) `+step.Node, t.puppetStopsGossip).
			Formerly(`puppet ` + step.Puppet + ` says nothing more of (?:node|puppet) ` + step.Node),
	}
}

// puppetGossips sends gossip about a node to all nodes.
func (t *topic) puppetGossips(name, about, what string) error {
	p, err := t.Puppet(name)
	if err != nil {
		return err
	}
	g, err := t.gossipAbout(about)
	if err != nil {
		return err
	}
	switch what {
	case "may be failing":
		g.Flags |= bus.FlagPFail
	case "has failed":
		g.Flags |= bus.FlagFail
	}
	p.Tell(g)
	return t.pingAll(p)
}

// puppetGossipsPort sends gossip that a puppet listens at the port of another.
func (t *topic) puppetGossipsPort(name, about, at string) error {
	return t.sendFalseGossip(name, about, func(g *bus.Gossip) error {
		other, err := t.Puppet(at)
		if err == nil {
			g.Port, g.BusPort = uint16(other.Port()), uint16(other.Port())
		}
		return err
	})
}

// puppetGossipsIP sends gossip that a puppet has a new IP address and its old ports.
func (t *topic) puppetGossipsIP(name, about, ip string) error {
	return t.sendFalseGossip(name, about, func(g *bus.Gossip) error {
		g.IP = ip
		return nil
	})
}

// puppetGossipsFutureTime sends gossip with a time a minute in the future.
func (t *topic) puppetGossipsFutureTime(name, about string) error {
	return t.sendFalseGossip(name, about, func(g *bus.Gossip) error {
		g.PongReceived += 60
		return nil
	})
}

// puppetGossipsNoAddr sends gossip with the flag NOADDR, whose address nodes must ignore.
func (t *topic) puppetGossipsNoAddr(name, about string) error {
	return t.sendFalseGossip(name, about, func(g *bus.Gossip) error {
		g.IP, g.Flags = "127.0.0.2", g.Flags|bus.FlagNoAddr
		return nil
	})
}

// sendFalseGossip sends wrong gossip about another puppet to all nodes.
func (t *topic) sendFalseGossip(name, about string, change func(*bus.Gossip) error) error {
	p, err := t.Puppet(name)
	if err != nil {
		return err
	}
	g, err := t.gossipAbout(about)
	if err == nil {
		err = change(&g)
	}
	if err != nil {
		return err
	}
	p.Tell(g)
	return t.pingAll(p)
}

// gossipAbout returns correct gossip about a node or puppet: its address, and no suspicion.
func (t *topic) gossipAbout(name string) (bus.Gossip, error) {
	now := uint32(time.Now().Unix())
	if p := t.Puppets[name]; p != nil {
		port := uint16(p.Port())
		return bus.Gossip{ID: p.ID(), PongReceived: now, IP: "127.0.0.1", Port: port, BusPort: port,
			Flags: bus.FlagPrimary}, nil
	}
	m, err := t.Node(name)
	if err != nil {
		return bus.Gossip{}, err
	}
	g := bus.Gossip{ID: m.ID, PongReceived: now, IP: m.Host(), Port: uint16(parse.Number(m.Port())),
		BusPort: uint16(m.BusPort()), Flags: bus.FlagPrimary}
	if t.Cluster.Shape.PrimaryOf(name) != "" {
		g.Flags = bus.FlagReplica
	}
	return g, nil
}

func (t *topic) puppetStopsGossip(name, about string) error {
	p, err := t.Puppet(name)
	if err != nil {
		return err
	}
	g, err := t.gossipAbout(about)
	if err == nil {
		p.Forget(g.ID)
	}
	return err
}
