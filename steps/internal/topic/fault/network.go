package fault

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/faults"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// networkFaultActions has the faults that the proxy injects between nodes. They do not affect the connections of the
// harness and of the scenario's clients.
func (t *topic) networkFaultActions() []step.Sentence {
	return []step.Sentence{
		step.Define(step.Who+` (?:is|are) cut off from the others`, t.cutOff),
		step.Define(step.Who+` (?:is|are) cut off from `+step.Who, t.cutOffFrom),
		step.Define(`every link between node `+step.Node+` and node `+step.Node+` breaks`, t.breakLinks),
		step.Define(`(?:replication|migration) between node `+step.Node+` and node `+step.Node+` is stalled`,
			t.holdReplication).
			Formerly(`(?:replication|migration) between node ` + step.Node + ` and node ` + step.Node +
				` stands still`),
		step.Define(`each replica of node `+step.Node+` stalls (at|after) its PSYNC`, t.holdSync),
		step.Define(`everything between nodes arrives in pieces of (\d+) bytes`, t.fragment),
		step.Define(`(all|`+frameTypes+`) frames from `+step.Who+` to `+step.Who+` are lost`, t.loseFrames),
		step.Define(`(all|`+frameTypes+`) frames from `+step.Who+` to `+step.Who+
			` take (half a|a quarter of a|\d+) node timeouts? longer`, t.delayFrames),
		step.Define(`all network faults are removed`, t.heal).
			Formerly(`the network is whole again`),
	}
}

// frameTypes matches types of frames: "ping and pong", "auth-req".
const frameTypes = `[a-z-]+(?: and [a-z-]+)*`

func (t *topic) networkFaultStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`node `+step.Node+` announces on the bus that it (accepts|pauses) writes`, t.pausedFlagIs).
			Formerly(`node ` + step.Node + ` says on the bus that it (takes|holds back) writes`),
		step.Define(step.Who+` (?:has|have) sent node `+step.Node+` (an?|no) `+step.Frame+`(?: frame)?(?: about node `+
			step.Node+`)?`,
			t.hasSentNode),
		step.Define(`no running node has asked for votes`, t.nobodyAskedForVotes),
	}
}

// proxy returns the proxy between the nodes.
func (t *topic) proxy() (*faults.Proxy, error) {
	if t.Cluster == nil || t.Cluster.Faults == nil {
		return nil, verdict.InvalidStep("the cluster has no proxy; the scenario needs the tag @needs:proxy")
	}
	return t.Cluster.Faults, nil
}

// knowingProxy returns the proxy if its faults would reach the bus. A server is not to blame for missing one that did
// not.
func (t *topic) knowingProxy() (*faults.Proxy, error) {
	p, err := t.proxy()
	if err == nil && !t.Cluster.Has(cluster.RedisBus) && !p.CanCutBus() {
		return nil, &verdict.LackError{Lack: reports.Lack{Of: reports.LackTarget, Name: "proxy"},
			Err: &verdict.Unsupported{Reason: "the proxy cannot tell which nodes the links of this bus connect"}}
	}
	return p, err
}

// changeProxyRules changes the rules of the proxy for the nodes of two subjects.
func (t *topic) changeProxyRules(kind, one, other string, do func(r *faults.Rules, one, other []string)) error {
	p, err := t.knowingProxy()
	if err != nil {
		return err
	}
	from, err := t.namesOf(one)
	if err != nil {
		return err
	}
	to, err := t.namesOf(other)
	if err != nil {
		return err
	}
	ends := slices.Compact(slices.Sorted(slices.Values(slices.Concat(from, to))))
	t.RecordFault(kind, ends...)
	p.Change(func(r *faults.Rules) { do(r, from, to) })
	return nil
}

// namesOf returns the names of a subject's nodes.
func (t *topic) namesOf(subject string) ([]string, error) {
	members, err := t.Who(subject)
	var names []string
	for _, m := range members {
		names = append(names, m.Name)
	}
	return names, err
}

func (t *topic) cutOff(subject string) error {
	return t.changeProxyRules("cut", subject, "every node", func(r *faults.Rules, group, all []string) {
		r.Cut(group, slices.DeleteFunc(all, func(name string) bool { return slices.Contains(group, name) }))
	})
}

func (t *topic) cutOffFrom(one, other string) error {
	return t.changeProxyRules("cut", one, other, (*faults.Rules).Cut)
}

func (t *topic) breakLinks(one, other string) error {
	p, err := t.knowingProxy()
	if err == nil {
		t.RecordFault("break", one, other)
		p.Break(one, other)
	}
	return err
}

func (t *topic) fragment(bytes int) error {
	p, err := t.proxy()
	if err == nil {
		t.RecordFault("tear", p.Nodes()...)
		p.Change(func(r *faults.Rules) { r.Tear(bytes) })
	}
	return err
}

// holdReplication stops replication but not the bus, so that both nodes still know each other's state.
func (t *topic) holdReplication(one, other string) error {
	return t.changeProxyRules("hold", "node "+one, "node "+other,
		func(r *faults.Rules, one, other []string) { r.Still(one[0], other[0]) })
}

func (t *topic) holdSync(name, when string) error {
	return t.changeProxyRules("hold", "node "+name, "node "+name,
		func(r *faults.Rules, _, _ []string) { r.StallSync(name, when == "after") })
}

func (t *topic) loseFrames(what, from, to string) error {
	types, err := parseFrameTypes(what)
	if err != nil {
		return err
	}
	return t.changeProxyRules("lose", from, to, func(r *faults.Rules, from, to []string) {
		r.Add(faults.Filter{From: from, To: to, Types: types, Drop: true})
	})
}

func (t *topic) delayFrames(what, from, to, timeouts string) error {
	types, err := parseFrameTypes(what)
	if err != nil {
		return err
	}
	var delay time.Duration
	switch timeouts {
	case "half a":
		delay = t.NodeTimeout / 2
	case "a quarter of a":
		delay = t.NodeTimeout / 4
	default:
		delay = time.Duration(parse.Number(timeouts)) * t.NodeTimeout
	}
	return t.changeProxyRules("delay", from, to, func(r *faults.Rules, from, to []string) {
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
			return nil, verdict.InvalidStep("unknown frame type %q", name)
		}
		types = append(types, t)
	}
	return types, nil
}

func (t *topic) heal() error {
	p, err := t.proxy()
	if err == nil {
		t.RecordFault("heal", p.Nodes()...)
		p.Change((*faults.Rules).Heal)
	}
	return err
}

// pausedFlagIs checks the flag PAUSED in the node's last ping or pong.
func (t *topic) pausedFlagIs(name, what string) error {
	p, err := t.proxy()
	if err != nil {
		return err
	}
	got := "nothing"
	for _, s := range p.Log.All() {
		if s.From != name || s.Frame.Type > bus.Pong {
			continue
		}
		got = "it accepts writes"
		if s.Frame.Message&bus.MessagePaused != 0 {
			got = "it pauses writes"
		}
	}
	want := "it accepts writes"
	if what == "pauses" || what == "holds back" {
		want = "it pauses writes"
	}
	return t.CheckEqual(name, got, want)
}

func (t *topic) hasSentNode(subject, to, article, kind, about string) error {
	p, err := t.proxy()
	if err != nil {
		return err
	}
	wanted, _ := bus.TypeOf(kind)
	id, what := "", kind+" frame"
	if about != "" {
		m, err := t.Node(about)
		if err != nil {
			return err
		}
		id, what = m.ID, what+" about "+about
	}
	return t.Each(subject, func(m *cluster.Member) error {
		n := p.Log.Count(func(s *bus.Seen) bool {
			return s.From == m.Name && s.To == to && s.Frame.Type.Plain() == wanted && (id == "" || s.Frame.About == id)
		})
		want := "at least one"
		if article == "no" {
			want = "none"
		}
		return verdict.Found(n, t.Check(m.Name, (n > 0) == (article != "no"),
			fmt.Sprintf("%s to node %s: %d", what, to, n), fmt.Sprintf("%s to node %s: %s", what, to, want)))
	})
}

func (t *topic) nobodyAskedForVotes() error {
	p, err := t.proxy()
	if err != nil {
		return err
	}
	return t.Each("every running node", func(m *cluster.Member) error {
		n := p.Log.Count(func(s *bus.Seen) bool { return s.From == m.Name && s.Frame.Type == bus.VoteRequest })
		return t.CheckEqual(m.Name, fmt.Sprintf("vote requests: %d", n), "vote requests: 0")
	})
}
