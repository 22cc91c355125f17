package steps

import (
	"time"

	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// Steps in which puppets gossip about other nodes, truthfully or not.

func (w *World) puppetGossipActions() []sentence {
	return []sentence{
		{`puppet ` + puppetName + ` says that (?:node|puppet) ` + one + ` (is well|may be failing|has failed)`,
			w.puppetGossips},
		{`puppet ` + puppetName + ` says that puppet ` + puppetName + ` is at the address of puppet ` + puppetName,
			w.puppetGossipsPort},
		{`puppet ` + puppetName + ` says that puppet ` + puppetName + ` is at ([\d.]+)`, w.puppetGossipsIP},
		{`puppet ` + puppetName + ` says that puppet ` + puppetName + ` has answered a minute from now`,
			w.puppetGossipsFutureTime},
		{`puppet ` + puppetName + ` says that puppet ` + puppetName + ` has no address`, w.puppetGossipsNoAddr},
		{`puppet ` + puppetName + ` says nothing more of (?:node|puppet) ` + one, w.puppetStopsGossip},
	}
}

// puppetGossips sends gossip about a node to all nodes.
func (w *World) puppetGossips(name, about, what string) error {
	p, err := w.puppet(name)
	if err != nil {
		return err
	}
	g, err := w.gossipAbout(about)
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
	return w.pingAll(p)
}

// puppetGossipsPort sends gossip that a puppet listens at the port of another.
func (w *World) puppetGossipsPort(name, about, at string) error {
	return w.sendFalseGossip(name, about, func(g *bus.Gossip) error {
		other, err := w.puppet(at)
		if err == nil {
			g.Port, g.BusPort = uint16(other.Port()), uint16(other.Port())
		}
		return err
	})
}

// puppetGossipsIP sends gossip that a puppet has a new IP address and its old ports.
func (w *World) puppetGossipsIP(name, about, ip string) error {
	return w.sendFalseGossip(name, about, func(g *bus.Gossip) error {
		g.IP = ip
		return nil
	})
}

// puppetGossipsFutureTime sends gossip with a time a minute in the future.
func (w *World) puppetGossipsFutureTime(name, about string) error {
	return w.sendFalseGossip(name, about, func(g *bus.Gossip) error {
		g.PongReceived += 60
		return nil
	})
}

// puppetGossipsNoAddr sends gossip with the flag NOADDR, whose address nodes must ignore.
func (w *World) puppetGossipsNoAddr(name, about string) error {
	return w.sendFalseGossip(name, about, func(g *bus.Gossip) error {
		g.IP, g.Flags = "127.0.0.2", g.Flags|bus.FlagNoAddr
		return nil
	})
}

// sendFalseGossip sends wrong gossip about another puppet to all nodes.
func (w *World) sendFalseGossip(name, about string, change func(*bus.Gossip) error) error {
	p, err := w.puppet(name)
	if err != nil {
		return err
	}
	g, err := w.gossipAbout(about)
	if err == nil {
		err = change(&g)
	}
	if err != nil {
		return err
	}
	p.Tell(g)
	return w.pingAll(p)
}

// gossipAbout returns correct gossip about a node or puppet: its address, and no suspicion.
func (w *World) gossipAbout(name string) (bus.Gossip, error) {
	now := uint32(time.Now().Unix())
	if p := w.bus.puppets[name]; p != nil {
		port := uint16(p.Port())
		return bus.Gossip{ID: p.ID(), PongReceived: now, IP: "127.0.0.1", Port: port, BusPort: port,
			Flags: bus.FlagPrimary}, nil
	}
	m, err := w.node(name)
	if err != nil {
		return bus.Gossip{}, err
	}
	g := bus.Gossip{ID: m.id, PongReceived: now, IP: m.host(), Port: uint16(number(m.port())),
		BusPort: uint16(m.BusPort()), Flags: bus.FlagPrimary}
	if w.cluster.shape.PrimaryOf(name) != "" {
		g.Flags = bus.FlagReplica
	}
	return g, nil
}

func (w *World) puppetStopsGossip(name, about string) error {
	p, err := w.puppet(name)
	if err != nil {
		return err
	}
	g, err := w.gossipAbout(about)
	if err == nil {
		p.Forget(g.ID)
	}
	return err
}
