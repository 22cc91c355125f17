package check

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// clusterView combines the answers of all nodes into one cluster.
type clusterView struct {
	*Facts
	options Options
	members []*member // all nodes that any node knows, by address
	shards  []*shard  // primaries with slots, by slot
	byID    map[string]*member
	owners  [wire.Slots]*member // owner of each slot, or nil
	stopped bool                // a finding explains why nodes refuse to serve
}

// member is a node of the cluster.
type member struct {
	wire.NodeLine       // from itself or, if it does not answer, from the first node that knows it
	facts         *Node // nil: it has no address and was not asked
	zone          string
	failing       []*member // nodes that mark it as fail
	suspecting    []*member // nodes that mark it as fail?
	explained     bool      // a finding explains its symptoms
}

// shard is a primary with slots, and its replicas.
type shard struct {
	primary  *member
	replicas []*member
}

// answers reports whether the node answers and has loaded its data.
func (m *member) answers() bool { return m.facts != nil && m.facts.Trouble == "" && !m.facts.Loading }

func (m *member) isPrimary() bool { return !m.HasFlag("slave") && !m.HasFlag("replica") }

// info returns a field of INFO, or "".
func (m *member) info(field string) string {
	if !m.answers() {
		return ""
	}
	return m.facts.Info[field]
}

// number returns a field of INFO as a number, or 0.
func (m *member) number(field string) float64 {
	n, _ := strconv.ParseFloat(m.info(field), 64)
	return n
}

// option returns a configuration option, or "" if it is unknown.
func (m *member) option(name string) string {
	if !m.answers() {
		return ""
	}
	return m.facts.Options[name]
}

// place returns the node's host, or "" if it is unknown.
func (m *member) place() string { return cmp.Or(m.Host, m.Hostname) }

// newClusterView combines the answers. A node's line about itself takes precedence over others'.
func newClusterView(f *Facts, o Options) *clusterView {
	p := &clusterView{Facts: f, options: o, byID: map[string]*member{}}
	for i := range f.Nodes {
		for _, line := range f.Nodes[i].View {
			if line.HasFlag("myself") {
				p.byID[line.ID] = &member{NodeLine: line}
			}
		}
	}
	for i := range f.Nodes {
		n := &f.Nodes[i]
		for _, line := range n.View {
			if p.byID[line.ID] == nil && !line.HasFlag("handshake") {
				p.byID[line.ID] = &member{NodeLine: line}
			}
		}
	}
	for i := range f.Nodes {
		n := &f.Nodes[i]
		m, observer := p.byID[n.ID], p.byID[n.ID]
		if m == nil {
			continue
		}
		m.facts = n
		if n.Loading { // its view of the others is from its last run
			continue
		}
		for _, line := range n.View {
			switch other := p.byID[line.ID]; {
			case other == nil:
			case line.HasFlag("fail"):
				other.failing = append(other.failing, observer)
			case line.HasFlag("fail?"):
				other.suspecting = append(other.suspecting, observer)
			}
		}
	}
	for _, m := range p.byID {
		if m.Host == "" && m.Hostname == "" {
			m.Addr = m.ID // it has no other name
		}
		m.zone = o.zoneOf(m)
		p.members = append(p.members, m)
	}
	slices.SortFunc(p.members, func(a, b *member) int {
		return cmp.Or(compareAddrs(a.Addr, b.Addr), cmp.Compare(a.ID, b.ID))
	})
	p.assign()
	return p
}

// assign determines the owner of each slot and the shards.
func (p *clusterView) assign() {
	for _, m := range p.members {
		if !m.isPrimary() {
			continue
		}
		for _, r := range m.Slots {
			for s := max(0, r.From); s <= min(r.To, wire.Slots-1); s++ {
				// the greater config epoch wins, as in the cluster
				if other := p.owners[s]; other == nil || m.ConfigEpoch > other.ConfigEpoch {
					p.owners[s] = m
				}
			}
		}
	}
	shards := map[string]*shard{}
	for _, m := range p.owners {
		if m != nil && shards[m.ID] == nil {
			s := &shard{primary: m}
			shards[m.ID] = s
			p.shards = append(p.shards, s)
		}
	}
	for _, m := range p.members {
		if s := shards[m.PrimaryID]; s != nil && !m.isPrimary() {
			s.replicas = append(s.replicas, m)
		}
	}
}

// working reports whether a node works: it answers, or no other node suspects it.
func (p *clusterView) working(m *member) bool {
	isQuiet := len(m.failing) == 0 && len(m.suspecting) == 0 && !m.isGhost() && !p.hasCrashed(m)
	return m.answers() || isQuiet && (m.facts == nil || !m.facts.Loading)
}

// isGhost reports whether only the id of a node is left, because another node has taken its address.
func (m *member) isGhost() bool {
	if m.facts == nil {
		return m.HasFlag("noaddr")
	}
	return m.facts.replaced && (m.HasFlag("noaddr") || len(m.failing) > 0)
}

// isBlind reports whether the only node that answers is loading, and does not tell what it knows.
func (p *clusterView) isBlind() bool {
	return len(p.members) == 0 && len(p.Nodes) > 0 && p.Nodes[0].Loading
}

// only returns the nodes that meet a condition.
func only(members []*member, keep func(*member) bool) []*member {
	return slices.DeleteFunc(slices.Clone(members), func(m *member) bool { return !keep(m) })
}

// running returns the nodes that answer.
func (p *clusterView) running() []*member { return only(p.members, (*member).answers) }

// primaries returns the primaries that answer, also those without slots.
func (p *clusterView) primaries() []*member { return only(p.running(), (*member).isPrimary) }

// unexplained returns those of the nodes that no finding has explained yet.
func unexplained(members []*member) []*member {
	return only(members, func(m *member) bool { return !m.explained })
}

// shardOf returns the shard of a primary, or nil if it has no slots.
func (p *clusterView) shardOf(m *member) *shard {
	if i := slices.IndexFunc(p.shards, func(s *shard) bool { return s.primary == m }); i >= 0 {
		return p.shards[i]
	}
	return nil
}

// lineOf returns what a node says about another, or nil.
func (m *member) lineOf(other *member) *wire.NodeLine {
	if i := slices.IndexFunc(m.facts.View, func(line wire.NodeLine) bool { return line.ID == other.ID }); i >= 0 {
		return &m.facts.View[i]
	}
	return nil
}

// compareAddrs compares by host and then by port number.
func compareAddrs(a, b string) int {
	hostA, portA, _ := net.SplitHostPort(a)
	hostB, portB, _ := net.SplitHostPort(b)
	numberA, _ := strconv.Atoi(portA)
	numberB, _ := strconv.Atoi(portB)
	return cmp.Or(cmp.Compare(hostA, hostB), cmp.Compare(numberA, numberB))
}

// names lists up to four addresses and counts the others.
func names(members []*member) string { return firstOf(addrs(members...)) }

// firstOf lists up to four words and counts the others.
func firstOf(words []string) string {
	const shown = 4
	if more := len(words) - shown; more > 0 {
		words = append(words[:shown:shown], fmt.Sprintf("%d more", more))
	}
	return list(words)
}

func isOrAre(n int, what string) string {
	if n == 1 {
		return count(n, what) + " is"
	}
	return count(n, what) + " are"
}

// list joins words: "a", "a and b", "a, b and c".
func list(words []string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:len(words)-1], ", ") + " and " + words[len(words)-1]
}

// slotList lists up to five ranges of slots and counts the others: "5, 10-20 and 3 more ranges".
func slotList(slots []int) string {
	const shown = 5
	ranges := rangeNames(slots)
	if more := len(ranges) - shown; more > 0 {
		ranges = append(ranges[:shown], count(more, "more range"))
	}
	return list(ranges)
}

// rangesOf joins sorted slots into ranges.
func rangesOf(slots []int) (ranges []wire.SlotRange) {
	for _, slot := range slots {
		if last := len(ranges) - 1; last >= 0 && ranges[last].To == slot-1 {
			ranges[last].To = slot
		} else {
			ranges = append(ranges, wire.SlotRange{From: slot, To: slot})
		}
	}
	return ranges
}

func rangeNames(slots []int) (all []string) {
	for _, r := range rangesOf(slots) {
		all = append(all, r.String())
	}
	return all
}

// count returns "1 slot" or "5 slots".
func count(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}

// size formats a number of bytes.
func size(bytes float64) string {
	const step = 1024
	for _, unit := range []string{"B", "KB", "MB", "GB"} {
		if bytes < step {
			return strconv.FormatFloat(bytes, 'f', decimals(bytes, unit), 64) + " " + unit
		}
		bytes /= step
	}
	return strconv.FormatFloat(bytes, 'f', 1, 64) + " TB"
}

func decimals(n float64, unit string) int {
	if unit == "B" || n >= 10 {
		return 0
	}
	return 1
}
