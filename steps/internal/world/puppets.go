package world

import (
	"github.com/clusterspec/clusterspec/compose/puppet"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// JoinTimeouts is how many node timeouts the nodes may take to list a new puppet.
const JoinTimeouts = 5

// NewPuppet makes a puppet that is a primary without slots and unknown to all nodes.
func (w *World) NewPuppet(name, id string) error {
	if w.Cluster == nil {
		return verdict.InvalidStep("there is no cluster; create one with a Given step")
	}
	dials, serves := secure.In(w.Ctx).Peer()
	p, err := puppet.NewSecured(id, dials, serves)
	if err != nil {
		return err
	}
	if w.Puppets == nil {
		w.Puppets = map[string]*puppet.Puppet{}
		w.Cluster.Puppets = map[string]string{}
	}
	w.Puppets[name], w.Cluster.Puppets[id] = p, name
	return nil
}

// Puppet returns a puppet by name.
func (w *World) Puppet(name string) (*puppet.Puppet, error) {
	if p := w.Puppets[name]; p != nil {
		return p, nil
	}
	return nil, verdict.InvalidStep("there is no puppet %s", name)
}

// WithPuppet calls do with a puppet.
func (w *World) WithPuppet(name string, do func(*puppet.Puppet) error) error {
	p, err := w.Puppet(name)
	if err != nil {
		return err
	}
	return do(p)
}

// SendFrame sends a frame from a puppet to a node.
func (w *World) SendFrame(p *puppet.Puppet, m *cluster.Member, t bus.Type, change func(*bus.Frame)) error {
	ctx, cancel := w.CommandContext()
	defer cancel()
	return w.NoAnswer(m, p.Send(ctx, puppet.Peer{ID: m.ID, BusAddr: m.BusAddr()}, t, change))
}

// IDOnBus returns the id of a node or puppet.
func (w *World) IDOnBus(name string) (string, error) {
	if p := w.Puppets[name]; p != nil {
		return p.ID(), nil
	}
	m, err := w.Node(name)
	if err != nil {
		return "", err
	}
	return m.ID, nil
}
