package puppets

import (
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/puppet"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// slotOrRange matches "slot 5" and "slots 5-10".
const slotOrRange = `slots? (\d+(?:-\d+)?)`

func (t *topic) puppetActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`a puppet `+step.Puppet+` joins`, func(name string) error { return t.joins(name, "") }),
		step.Define(`a puppet `+step.Puppet+` with the (greatest|least) id joins`, t.joinsWithID),
		step.Define(`a puppet `+step.Puppet+` joins as a replica of node `+step.Node, t.joins),
		step.Define(`a puppet `+step.Puppet+` that no node has met`,
			func(name string) error { return t.NewPuppet(name, bus.NewID()) }).
			Formerly(`a puppet ` + step.Puppet + ` that nobody has met`),
		step.Define(`puppet `+step.Puppet+` meets node `+step.Node, t.puppetMeets),
		step.Define(`puppet `+step.Puppet+` claims `+slotOrRange+` with config epoch (\d+)`, t.puppetClaims),
		step.Define(`puppet `+step.Puppet+` claims `+slotOrRange+` with the config epoch of node `+step.Node,
			t.puppetClaimsAtEpochOf),
		step.Define(`puppet `+step.Puppet+` claims no slots any more`, t.puppetClaimsNothing),
		step.Define(`puppet `+step.Puppet+` becomes a replica of puppet `+step.Puppet, t.puppetFollows),
		step.Define(`puppet `+step.Puppet+` becomes a replica of node `+step.Node, t.puppetFollowsNode),
		step.Define(`puppet `+step.Puppet+` sends an unknown extension, and then the host name "([^"]*)"`,
			t.puppetExtends).
			Formerly(`puppet ` + step.Puppet +
				` says something that nobody understands, and then that its host name is "([^"]*)"`),
		step.Define(`puppet `+step.Puppet+` sends `+step.Who+` a (ping|fail frame about node `+step.Node+`)`,
			t.puppetSends),
		step.Define(`puppet `+step.Puppet+` sends `+step.Who+` an update: node `+step.Node+` owns `+slotOrRange+
			` with config epoch (\d+)`, t.puppetUpdates),
		step.Define(`puppet `+step.Puppet+` publishes "([^"]*)" on channel "([^"]*)" to `+step.Who, t.puppetPublishes),
		step.Define(`every node forgets puppet `+step.Puppet, t.everyNodeForgets),
		step.Define(`puppet `+step.Puppet+` stops answering`, t.puppetStopsAnswering).
			Formerly(`puppet ` + step.Puppet + ` answers nothing any more`),
		step.Define(`puppet `+step.Puppet+` answers again`, t.puppetAnswersAgain),
		step.Define(`puppet `+step.Puppet+` moves to another port`, t.puppetMovesPort),
	}
}

// twoPuppets returns both puppets of a step.
func (t *topic) twoPuppets(name, other string) (p, q *puppet.Puppet, err error) {
	if p, err = t.Puppet(name); err == nil {
		q, err = t.Puppet(other)
	}
	return p, q, err
}

// puppetAndNode returns the puppet and the node of a step.
func (t *topic) puppetAndNode(name, node string) (*puppet.Puppet, *cluster.Member, error) {
	p, err := t.Puppet(name)
	if err != nil {
		return nil, nil, err
	}
	m, err := t.Node(node)
	return p, m, err
}

func (t *topic) joins(name, primary string) error {
	return t.joinsAs(name, bus.NewID(), primary)
}

// joinsWithID joins a puppet whose id is greater or less than those of all nodes.
func (t *topic) joinsWithID(name, which string) error {
	earlier := len(t.Puppets) // each gets another last digit
	id := strings.Repeat("f", 39) + "fed"[earlier%3:][:1]
	if which == "least" {
		id = strings.Repeat("0", 39) + strconv.Itoa(1+earlier)
	}
	return t.joinsAs(name, id, "")
}

// joinsAs sends a MEET from a new puppet to every running node, and waits until all of them list it.
func (t *topic) joinsAs(name, id, primary string) error {
	if err := t.NewPuppet(name, id); err != nil {
		return err
	}
	p, role := t.Puppets[name], "primary"
	if primary != "" {
		role = "replica of " + primary
		if err := t.follows(p, primary); err != nil {
			return err
		}
	}
	for _, m := range t.Cluster.Running() {
		if err := t.SendFrame(p, m, bus.Meet, nil); err != nil {
			return err
		}
	}
	return t.Within(world.JoinTimeouts, func() error {
		if err := t.hasMet(p); err != nil {
			return err
		}
		return t.EachView("every running node", func(v *cluster.View) error {
			return t.CheckEqual(v.Of.Name, v.Role(name)+", "+v.State(name), role+", connected")
		})
	})
}

// hasMet checks that every running node has answered the puppet's MEET. A late MEET would bring the puppet back after
// the nodes have forgotten it.
func (t *topic) hasMet(p *puppet.Puppet) error {
	for _, m := range t.Cluster.Running() {
		answers := p.Log.Count(func(s *bus.Seen) bool { return s.From == m.ID && s.Frame.Type == bus.Pong })
		if answers == 0 {
			return &verdict.Failure{Node: m.Name, Want: []string{"a pong to the MEET of the puppet"}, Got: "none"}
		}
	}
	return nil
}

// follows makes the puppet a replica of a node.
func (t *topic) follows(p *puppet.Puppet, primary string) error {
	m, err := t.Node(primary)
	if err != nil {
		return err
	}
	v, err := t.View(m)
	if err != nil {
		return err
	}
	line, _ := v.Line(primary)
	p.Follow(line.ID, line.Slots, line.ConfigEpoch)
	return nil
}

// pingAll pings every running node, so that all learn the puppet's state at once.
func (t *topic) pingAll(p *puppet.Puppet) error {
	for _, m := range t.Cluster.Running() {
		if err := t.SendFrame(p, m, bus.Ping, nil); err != nil {
			return err
		}
	}
	return nil
}

func (t *topic) puppetMeets(name, at string) error {
	p, m, err := t.puppetAndNode(name, at)
	if err != nil {
		return err
	}
	return t.SendFrame(p, m, bus.Meet, nil)
}

// slotRange parses "5" or "5-10".
func slotRange(text string) wire.SlotRange {
	from, to, ranged := strings.Cut(text, "-")
	if !ranged {
		to = from
	}
	return wire.SlotRange{From: parse.Number(from), To: parse.Number(to)}
}

func (t *topic) puppetClaims(name, slots string, epoch int) error {
	p, err := t.Puppet(name)
	if err != nil {
		return err
	}
	p.Claim([]wire.SlotRange{slotRange(slots)}, uint64(epoch))
	return t.pingAll(p)
}

func (t *topic) puppetClaimsAtEpochOf(name, slots, of string) error {
	m, err := t.Node(of)
	if err != nil {
		return err
	}
	v, err := t.View(m)
	if err != nil {
		return err
	}
	line, _ := v.Line(of)
	return t.puppetClaims(name, slots, int(line.ConfigEpoch))
}

func (t *topic) puppetClaimsNothing(name string) error {
	p, err := t.Puppet(name)
	if err != nil {
		return err
	}
	p.Claim(nil, p.Says().ConfigEpoch)
	return t.pingAll(p)
}

// puppetFollows makes a puppet a replica of another, which may itself be a replica.
func (t *topic) puppetFollows(name, primary string) error {
	p, other, err := t.twoPuppets(name, primary)
	if err != nil {
		return err
	}
	says := other.Says()
	p.Follow(other.ID(), says.Slots, says.ConfigEpoch)
	return t.pingAll(p)
}

// puppetFollowsNode makes a puppet a replica of a node, which may itself be a replica of the puppet.
func (t *topic) puppetFollowsNode(name, primary string) error {
	p, err := t.Puppet(name)
	if err == nil {
		err = t.follows(p, primary)
	}
	if err != nil {
		return err
	}
	return t.pingAll(p)
}

// everyNodeForgets sends CLUSTER FORGET to all nodes in one step, because gossip would bring the puppet back otherwise.
func (t *topic) everyNodeForgets(name string) error {
	p, err := t.Puppet(name)
	if err != nil {
		return err
	}
	return t.Each("every node",
		func(m *cluster.Member) error { return t.NoAnswer(m, m.ExpectOK(t.Ctx, "CLUSTER", "FORGET", p.ID())) })
}

// puppetExtends adds two extensions to all frames of the puppet: one of an unknown type, and a host name.
func (t *topic) puppetExtends(name, hostname string) error {
	p, err := t.Puppet(name)
	if err != nil {
		return err
	}
	const unknown, isHostname = 999, 0
	p.Say(func(f *bus.Frame) {
		f.Message |= bus.MessageExtends
		f.Extensions = 2
		f.Payload = append(bus.Extension(unknown, "whatever"), bus.Extension(isHostname, hostname)...)
	})
	return t.pingAll(p)
}

func (t *topic) puppetPublishes(name, message, channel, to string) error {
	p, err := t.Puppet(name)
	if err != nil {
		return err
	}
	text, err := t.Resolve(message) // like the step that checks what subscribers receive
	if err != nil {
		return err
	}
	return t.Each(to, func(m *cluster.Member) error {
		return t.SendFrame(p, m, bus.Publish, func(f *bus.Frame) { f.Channel, f.Payload = channel, []byte(text) })
	})
}

func (t *topic) puppetSends(name, to, what, about string) error {
	p, err := t.Puppet(name)
	if err != nil {
		return err
	}
	if what == "ping" {
		return t.Each(to, func(m *cluster.Member) error { return t.SendFrame(p, m, bus.Ping, nil) })
	}
	failing, err := t.IDOnBus(about)
	if err != nil {
		return err
	}
	return t.Each(to, func(m *cluster.Member) error {
		return t.SendFrame(p, m, bus.Fail, func(f *bus.Frame) { f.About = failing })
	})
}

func (t *topic) puppetUpdates(name, to, about, slots string, epoch int) error {
	p, err := t.Puppet(name)
	if err != nil {
		return err
	}
	id, err := t.IDOnBus(about)
	if err != nil {
		return err
	}
	return t.Each(to, func(m *cluster.Member) error {
		return t.SendFrame(p, m, bus.Update, func(f *bus.Frame) {
			f.About, f.Claim = id, bus.Claim{ConfigEpoch: uint64(epoch), Slots: []wire.SlotRange{slotRange(slots)}}
		})
	})
}

func (t *topic) puppetStopsAnswering(name string) error {
	p, err := t.Puppet(name)
	if err == nil {
		p.Silence(true)
	}
	return err
}

func (t *topic) puppetMovesPort(name string) error {
	p, err := t.Puppet(name)
	if err != nil {
		return err
	}
	return p.Move()
}

func (t *topic) puppetAnswersAgain(name string) error {
	p, err := t.Puppet(name)
	if err == nil {
		p.Silence(false)
	}
	return err
}
