package steps

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/faults"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// networkFaultActions has the faults that the proxy injects between nodes. They do not affect the connections of the
// harness and of the scenario's clients.
func (w *World) networkFaultActions() []sentence {
	return []sentence{
		{who + ` (?:is|are) cut off from the others`, w.cutOff},
		{who + ` (?:is|are) cut off from ` + who, w.cutOffFrom},
		{`every link between node ` + one + ` and node ` + one + ` breaks`, w.breakLinks},
		{`(?:replication|migration) between node ` + one + ` and node ` + one + ` stands still`, w.holdReplication},
		{`everything between nodes arrives in pieces of (\d+) bytes`, w.fragment},
		{`(all|` + frameTypes + `) frames from ` + who + ` to ` + who + ` are lost`, w.loseFrames},
		{`(all|` + frameTypes + `) frames from ` + who + ` to ` + who +
			` take (half a|a quarter of a|\d+) node timeouts? longer`, w.delayFrames},
		{`the network is whole again`, w.heal},
	}
}

// frameTypes matches types of frames: "ping and pong", "auth-req".
const frameTypes = `[a-z-]+(?: and [a-z-]+)*`

func (w *World) networkFaultStatements() []sentence {
	return []sentence{
		{`node ` + one + ` says on the bus that it (takes|holds back) writes`, w.pausedFlagIs},
		{who + ` (?:has|have) sent node ` + one + ` (an?|no) ` + frameName + `(?: frame)?(?: about node ` + one + `)?`,
			w.hasSentNode},
		{`no running node has asked for votes`, w.nobodyAskedForVotes},
	}
}

// proxy returns the proxy between the nodes.
func (w *World) proxy() (*faults.Proxy, error) {
	if w.cluster == nil || w.cluster.faults == nil {
		return nil, invalidStep("the cluster has no proxy; the scenario needs the tag @needs:proxy")
	}
	return w.cluster.faults, nil
}

// changeProxyRules changes the rules of the proxy for the nodes of two subjects.
func (w *World) changeProxyRules(kind, one, other string, do func(r *faults.Rules, one, other []string)) error {
	p, err := w.proxy()
	if err != nil {
		return err
	}
	from, err := w.namesOf(one)
	if err != nil {
		return err
	}
	to, err := w.namesOf(other)
	if err != nil {
		return err
	}
	ends := slices.Compact(slices.Sorted(slices.Values(slices.Concat(from, to))))
	w.recordFault(kind, ends...)
	p.Change(func(r *faults.Rules) { do(r, from, to) })
	return nil
}

// namesOf returns the names of a subject's nodes.
func (w *World) namesOf(subject string) ([]string, error) {
	members, err := w.who(subject)
	var names []string
	for _, m := range members {
		names = append(names, m.name)
	}
	return names, err
}

func (w *World) cutOff(subject string) error {
	return w.changeProxyRules("cut", subject, "every node", func(r *faults.Rules, group, all []string) {
		r.Cut(group, slices.DeleteFunc(all, func(name string) bool { return slices.Contains(group, name) }))
	})
}

func (w *World) cutOffFrom(one, other string) error {
	return w.changeProxyRules("cut", one, other, (*faults.Rules).Cut)
}

func (w *World) breakLinks(one, other string) error {
	p, err := w.proxy()
	if err == nil {
		w.recordFault("break", one, other)
		p.Break(one, other)
	}
	return err
}

func (w *World) fragment(bytes int) error {
	p, err := w.proxy()
	if err == nil {
		w.recordFault("tear", p.Nodes()...)
		p.Change(func(r *faults.Rules) { r.Tear(bytes) })
	}
	return err
}

// holdReplication stops replication but not the bus, so that both nodes still know each other's state.
func (w *World) holdReplication(one, other string) error {
	return w.changeProxyRules("hold", "node "+one, "node "+other,
		func(r *faults.Rules, one, other []string) { r.Still(one[0], other[0]) })
}

func (w *World) loseFrames(what, from, to string) error {
	types, err := parseFrameTypes(what)
	if err != nil {
		return err
	}
	return w.changeProxyRules("lose", from, to, func(r *faults.Rules, from, to []string) {
		r.Add(faults.Filter{From: from, To: to, Types: types, Drop: true})
	})
}

func (w *World) delayFrames(what, from, to, timeouts string) error {
	types, err := parseFrameTypes(what)
	if err != nil {
		return err
	}
	var delay time.Duration
	switch timeouts {
	case "half a":
		delay = w.nodeTimeout / 2
	case "a quarter of a":
		delay = w.nodeTimeout / 4
	default:
		delay = time.Duration(number(timeouts)) * w.nodeTimeout
	}
	return w.changeProxyRules("delay", from, to, func(r *faults.Rules, from, to []string) {
		r.Add(faults.Filter{From: from, To: to, Types: types, Delay: delay})
	})
}

// parseFrameTypes parses "all" or "ping and pong".
func parseFrameTypes(what string) ([]bus.Type, error) {
	if what == "all" {
		return nil, nil
	}
	var types []bus.Type
	for _, name := range strings.Split(what, " and ") {
		t, known := bus.TypeOf(name)
		if !known {
			return nil, invalidStep("unknown frame type %q", name)
		}
		types = append(types, t)
	}
	return types, nil
}

func (w *World) heal() error {
	p, err := w.proxy()
	if err == nil {
		w.recordFault("heal", p.Nodes()...)
		p.Change((*faults.Rules).Heal)
	}
	return err
}

// pausedFlagIs checks the flag PAUSED in the node's last ping or pong.
func (w *World) pausedFlagIs(name, what string) error {
	p, err := w.proxy()
	if err != nil {
		return err
	}
	got := "nothing"
	for _, s := range p.Log.All() {
		if s.From != name || s.Frame.Type > bus.Pong {
			continue
		}
		got = "it takes writes"
		if s.Frame.Message&bus.MessagePaused != 0 {
			got = "it holds back writes"
		}
	}
	return w.checkEqual(name, got, "it "+what+" writes")
}

func (w *World) hasSentNode(subject, to, article, kind, about string) error {
	p, err := w.proxy()
	if err != nil {
		return err
	}
	wanted, _ := bus.TypeOf(kind)
	id, what := "", kind+" frame"
	if about != "" {
		m, err := w.node(about)
		if err != nil {
			return err
		}
		id, what = m.id, what+" about "+about
	}
	return w.each(subject, func(m *member) error {
		n := p.Log.Count(func(s *bus.Seen) bool {
			return s.From == m.name && s.To == to && s.Frame.Type.Plain() == wanted && (id == "" || s.Frame.About == id)
		})
		want := "at least one"
		if article == "no" {
			want = "none"
		}
		return w.check(m.name, (n > 0) == (article != "no"), fmt.Sprintf("%s to node %s: %d", what, to, n),
			fmt.Sprintf("%s to node %s: %s", what, to, want))
	})
}

func (w *World) nobodyAskedForVotes() error {
	p, err := w.proxy()
	if err != nil {
		return err
	}
	return w.each("every running node", func(m *member) error {
		n := p.Log.Count(func(s *bus.Seen) bool { return s.From == m.name && s.Frame.Type == bus.VoteRequest })
		return w.checkEqual(m.name, fmt.Sprintf("vote requests: %d", n), "vote requests: 0")
	})
}
