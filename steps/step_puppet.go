package steps

import (
	"strings"

	"github.com/clusterspec/clusterspec/compose/puppet"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// Patterns for the steps of puppets. A puppet is a simulated node on the bus. Its name is X, Y or Z, which also works
// where a step names nodes.
const (
	puppetName  = `([XYZ])`
	frameName   = `(ping|pong|meet|fail|publish|auth-req|auth-ack|update|mfstart|publishshard)`
	slotOrRange = `slots? (\d+(?:-\d+)?)`
)

func (w *World) puppetActions() []sentence {
	return []sentence{
		{`a puppet ` + puppetName + ` joins`, func(name string) error { return w.joins(name, "") }},
		{`a puppet ` + puppetName + ` with the (greatest|least) id joins`, w.joinsWithID},
		{`a puppet ` + puppetName + ` joins as a replica of node ` + one, w.joins},
		{`a puppet ` + puppetName + ` that nobody has met`,
			func(name string) error { return w.newPuppet(name, bus.NewID()) }},
		{`puppet ` + puppetName + ` meets node ` + one, w.puppetMeets},
		{`puppet ` + puppetName + ` claims ` + slotOrRange + ` with config epoch (\d+)`, w.puppetClaims},
		{`puppet ` + puppetName + ` claims ` + slotOrRange + ` with the config epoch of node ` + one,
			w.puppetClaimsAtEpochOf},
		{`puppet ` + puppetName + ` claims no slots any more`, w.puppetClaimsNothing},
		{`puppet ` + puppetName + ` becomes a replica of puppet ` + puppetName, w.puppetFollows},
		{`puppet ` + puppetName + ` becomes a replica of node ` + one, w.puppetFollowsNode},
		{`puppet ` + puppetName + ` says something that nobody understands, and then that its host name is "([^"]*)"`,
			w.puppetExtends},
		{`puppet ` + puppetName + ` sends ` + who + ` a (ping|fail frame about node ` + one + `)`, w.puppetSends},
		{`puppet ` + puppetName + ` sends ` + who + ` an update: node ` + one + ` owns ` + slotOrRange +
			` with config epoch (\d+)`, w.puppetUpdates},
		{`puppet ` + puppetName + ` publishes "([^"]*)" on channel "([^"]*)" to ` + who, w.puppetPublishes},
		{`every node forgets puppet ` + puppetName, w.everyNodeForgets},
		{`puppet ` + puppetName + ` answers nothing any more`, w.puppetFallsSilent},
		{`puppet ` + puppetName + ` answers again`, w.puppetAnswersAgain},
		{`puppet ` + puppetName + ` moves to another port`, w.puppetMovesPort},
	}
}

// joinTimeouts is how many node timeouts the nodes may take to list a new puppet.
const joinTimeouts = 5

func (w *World) puppet(name string) (*puppet.Puppet, error) {
	if p := w.bus.puppets[name]; p != nil {
		return p, nil
	}
	return nil, invalidStep("there is no puppet %s", name)
}

// twoPuppets returns both puppets of a step.
func (w *World) twoPuppets(name, other string) (p, q *puppet.Puppet, err error) {
	if p, err = w.puppet(name); err == nil {
		q, err = w.puppet(other)
	}
	return p, q, err
}

// puppetAndNode returns the puppet and the node of a step.
func (w *World) puppetAndNode(name, node string) (*puppet.Puppet, *member, error) {
	p, err := w.puppet(name)
	if err != nil {
		return nil, nil, err
	}
	m, err := w.node(node)
	return p, m, err
}

// newPuppet makes a puppet that is a primary without slots and unknown to all nodes.
func (w *World) newPuppet(name, id string) error {
	if w.cluster == nil {
		return invalidStep("there is no cluster; create one with a Given step")
	}
	dials, serves := secure.In(w.ctx).Peer()
	p, err := puppet.NewSecured(id, dials, serves)
	if err != nil {
		return err
	}
	if w.bus.puppets == nil {
		w.bus.puppets = map[string]*puppet.Puppet{}
		w.cluster.puppets = map[string]string{}
	}
	w.bus.puppets[name], w.cluster.puppets[id] = p, name
	return nil
}

func (w *World) joins(name, primary string) error {
	return w.joinsAs(name, bus.NewID(), primary)
}

// joinsWithID joins a puppet whose id is greater or less than those of all nodes.
func (w *World) joinsWithID(name, which string) error {
	earlier := len(w.bus.puppets) // each gets another last digit
	id := strings.Repeat("f", 39) + "fed"[earlier%3:][:1]
	if which == "least" {
		id = strings.Repeat("0", 39) + itoa(1+earlier)
	}
	return w.joinsAs(name, id, "")
}

// joinsAs sends a MEET from a new puppet to every running node, and waits until all of them list it.
func (w *World) joinsAs(name, id, primary string) error {
	if err := w.newPuppet(name, id); err != nil {
		return err
	}
	p, role := w.bus.puppets[name], "primary"
	if primary != "" {
		role = "replica of " + primary
		if err := w.follows(p, primary); err != nil {
			return err
		}
	}
	for _, m := range w.cluster.running() {
		if err := w.sendFrame(p, m, bus.Meet, nil); err != nil {
			return err
		}
	}
	return w.within(joinTimeouts, func() error {
		if err := w.hasMet(p); err != nil {
			return err
		}
		return w.eachView("every running node", func(v *view) error {
			return w.checkEqual(v.of.name, v.role(name)+", "+v.state(name), role+", connected")
		})
	})
}

// hasMet checks that every running node has answered the puppet's MEET. A late MEET would bring the puppet back after
// the nodes have forgotten it.
func (w *World) hasMet(p *puppet.Puppet) error {
	for _, m := range w.cluster.running() {
		answers := p.Log.Count(func(s *bus.Seen) bool { return s.From == m.id && s.Frame.Type == bus.Pong })
		if answers == 0 {
			return &failure{Node: m.name, Want: []string{"a pong to the MEET of the puppet"}, Got: "none"}
		}
	}
	return nil
}

// follows makes the puppet a replica of a node.
func (w *World) follows(p *puppet.Puppet, primary string) error {
	m, err := w.node(primary)
	if err != nil {
		return err
	}
	v, err := w.view(m)
	if err != nil {
		return err
	}
	line, _ := v.line(primary)
	p.Follow(line.ID, line.Slots, line.ConfigEpoch)
	return nil
}

// sendFrame sends a frame from a puppet to a node.
func (w *World) sendFrame(p *puppet.Puppet, m *member, t bus.Type, change func(*bus.Frame)) error {
	ctx, cancel := w.commandContext()
	defer cancel()
	return w.noAnswer(m, p.Send(ctx, puppet.Peer{ID: m.id, BusAddr: m.busAddr()}, t, change))
}

// pingAll pings every running node, so that all learn the puppet's state at once.
func (w *World) pingAll(p *puppet.Puppet) error {
	for _, m := range w.cluster.running() {
		if err := w.sendFrame(p, m, bus.Ping, nil); err != nil {
			return err
		}
	}
	return nil
}

func (w *World) puppetMeets(name, at string) error {
	p, m, err := w.puppetAndNode(name, at)
	if err != nil {
		return err
	}
	return w.sendFrame(p, m, bus.Meet, nil)
}

// slotRange parses "5" or "5-10".
func slotRange(text string) wire.SlotRange {
	from, to, ranged := strings.Cut(text, "-")
	if !ranged {
		to = from
	}
	return wire.SlotRange{From: number(from), To: number(to)}
}

func (w *World) puppetClaims(name, slots string, epoch int) error {
	p, err := w.puppet(name)
	if err != nil {
		return err
	}
	p.Claim([]wire.SlotRange{slotRange(slots)}, uint64(epoch))
	return w.pingAll(p)
}

func (w *World) puppetClaimsAtEpochOf(name, slots, of string) error {
	m, err := w.node(of)
	if err != nil {
		return err
	}
	v, err := w.view(m)
	if err != nil {
		return err
	}
	line, _ := v.line(of)
	return w.puppetClaims(name, slots, int(line.ConfigEpoch))
}

func (w *World) puppetClaimsNothing(name string) error {
	p, err := w.puppet(name)
	if err != nil {
		return err
	}
	p.Claim(nil, p.Says().ConfigEpoch)
	return w.pingAll(p)
}

// puppetFollows makes a puppet a replica of another, which may itself be a replica.
func (w *World) puppetFollows(name, primary string) error {
	p, other, err := w.twoPuppets(name, primary)
	if err != nil {
		return err
	}
	says := other.Says()
	p.Follow(other.ID(), says.Slots, says.ConfigEpoch)
	return w.pingAll(p)
}

// puppetFollowsNode makes a puppet a replica of a node, which may itself be a replica of the puppet.
func (w *World) puppetFollowsNode(name, primary string) error {
	p, err := w.puppet(name)
	if err == nil {
		err = w.follows(p, primary)
	}
	if err != nil {
		return err
	}
	return w.pingAll(p)
}

// everyNodeForgets sends CLUSTER FORGET to all nodes in one step, because gossip would bring the puppet back otherwise.
func (w *World) everyNodeForgets(name string) error {
	p, err := w.puppet(name)
	if err != nil {
		return err
	}
	return w.each("every node",
		func(m *member) error { return w.noAnswer(m, m.expectOK(w.ctx, "CLUSTER", "FORGET", p.ID())) })
}

// puppetExtends adds two extensions to all frames of the puppet: one of an unknown type, and a host name.
func (w *World) puppetExtends(name, hostname string) error {
	p, err := w.puppet(name)
	if err != nil {
		return err
	}
	const unknown, isHostname = 999, 0
	p.Say(func(f *bus.Frame) {
		f.Message |= bus.MessageExtends
		f.Extensions = 2
		f.Payload = append(bus.Extension(unknown, "whatever"), bus.Extension(isHostname, hostname)...)
	})
	return w.pingAll(p)
}

func (w *World) puppetPublishes(name, message, channel, to string) error {
	p, err := w.puppet(name)
	if err != nil {
		return err
	}
	text, err := w.resolve(message) // like the step that checks what subscribers receive
	if err != nil {
		return err
	}
	return w.each(to, func(m *member) error {
		return w.sendFrame(p, m, bus.Publish, func(f *bus.Frame) { f.Channel, f.Payload = channel, []byte(text) })
	})
}

func (w *World) puppetSends(name, to, what, about string) error {
	p, err := w.puppet(name)
	if err != nil {
		return err
	}
	if what == "ping" {
		return w.each(to, func(m *member) error { return w.sendFrame(p, m, bus.Ping, nil) })
	}
	failing, err := w.idOnBus(about)
	if err != nil {
		return err
	}
	return w.each(to, func(m *member) error {
		return w.sendFrame(p, m, bus.Fail, func(f *bus.Frame) { f.About = failing })
	})
}

// idOnBus returns the id of a node or puppet.
func (w *World) idOnBus(name string) (string, error) {
	if p := w.bus.puppets[name]; p != nil {
		return p.ID(), nil
	}
	m, err := w.node(name)
	if err != nil {
		return "", err
	}
	return m.id, nil
}

func (w *World) puppetUpdates(name, to, about, slots string, epoch int) error {
	p, err := w.puppet(name)
	if err != nil {
		return err
	}
	id, err := w.idOnBus(about)
	if err != nil {
		return err
	}
	return w.each(to, func(m *member) error {
		return w.sendFrame(p, m, bus.Update, func(f *bus.Frame) {
			f.About, f.Claim = id, bus.Claim{ConfigEpoch: uint64(epoch), Slots: []wire.SlotRange{slotRange(slots)}}
		})
	})
}

func (w *World) puppetFallsSilent(name string) error {
	p, err := w.puppet(name)
	if err == nil {
		p.Silence(true)
	}
	return err
}

func (w *World) puppetMovesPort(name string) error {
	p, err := w.puppet(name)
	if err != nil {
		return err
	}
	return p.Move()
}

func (w *World) puppetAnswersAgain(name string) error {
	p, err := w.puppet(name)
	if err == nil {
		p.Silence(false)
	}
	return err
}

func (w *World) withPuppet(name string, do func(*puppet.Puppet) error) error {
	p, err := w.puppet(name)
	if err != nil {
		return err
	}
	return do(p)
}
