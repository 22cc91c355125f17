package fault

import (
	"strconv"

	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
)

// addressActions has the changes of address that a restart in a container platform brings. The harness keeps using the
// first port of each node.
func (t *topic) addressActions() []step.Sentence {
	return []step.Sentence{
		step.Define(step.Who+` (?:moves|move) to (?:its|their) other ports`, t.movePorts),
		step.Define(`node `+step.Node+` meets every other node at its present ports`, t.meetAll),
	}
}

func (t *topic) movePorts(subject string) error {
	p, err := t.proxy()
	if err != nil {
		return err
	}
	t.Reusable = false
	return t.Each(subject, func(m *cluster.Member) error {
		t.RecordFault("cut", m.Name)
		port, err := p.Move(m.Name)
		if err != nil {
			return err
		}
		return t.NoAnswer(m, m.ExpectOK(t.Ctx, "CONFIG", "SET", "cluster-announce-port", strconv.Itoa(port),
			"cluster-announce-bus-port", strconv.Itoa(p.BusPort(port))))
	})
}

func (t *topic) meetAll(name string) error {
	p, err := t.proxy()
	if err != nil {
		return err
	}
	host, err := t.Node(name)
	if err != nil {
		return err
	}
	return t.Each("every running node", func(m *cluster.Member) error {
		if m == host {
			return nil
		}
		port := p.PortOf(m.Name)
		return t.NoAnswer(host,
			host.ExpectOK(t.Ctx, "CLUSTER", "MEET", m.Host(), strconv.Itoa(port), strconv.Itoa(p.BusPort(port))))
	})
}
