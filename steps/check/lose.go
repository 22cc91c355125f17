package check

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Simulate returns how long each shard is without a primary after a loss. lost has one entry per shard, which says for
// each node whether it is lost, the primary first. A negative result means that the shard does not recover.
type Simulate func(lost [][]bool, nodeTimeout time.Duration) ([]time.Duration, error)

// Loss predicts the loss of some nodes.
type Loss struct {
	Of      string   `json:"of"` // the argument of --lose: "host:10.0.0.5"
	Nodes   []string `json:"nodes"`
	Left    int      `json:"primaries_left"`
	Needed  int      `json:"primaries_needed"`
	Shards  []Gap    `json:"shards"` // those that lose their primary
	Stopped string   `json:"stopped,omitempty"`

	// notes lists what does not work afterwards, although the slots have a primary.
	notes []string
}

// Gap is a shard that loses its primary.
type Gap struct {
	Primary string `json:"primary"`
	Slots   int    `json:"slots"`
	By      string `json:"served_again_by,omitempty"`
	Millis  int64  `json:"served_again_after_ms,omitempty"`
	Why     string `json:"why_not,omitempty"`
}

// Served reports whether all slots are served again without intervention.
func (l *Loss) Served() bool {
	return l.Stopped == "" && len(l.notes) == 0 &&
		!slices.ContainsFunc(l.Shards, func(g Gap) bool { return g.By == "" })
}

// defaultNodeTimeout is the default of redis-server, for nodes that do not report theirs.
const defaultNodeTimeout = 15 * time.Second

// Lose predicts the loss of a host, a zone or a node: "host:10.0.0.5", "zone:b", "node:10.0.0.5:7000".
func Lose(f *Facts, o Options, of string, simulate Simulate) (*Loss, error) {
	p := newClusterView(f, o)
	in, nodes, err := p.placeNamed(of)
	if err != nil {
		return nil, err
	}
	gone := func(m *member) bool { return in(m) || !p.working(m) || len(m.failing) > 0 || m.isSilent(blocked) }
	voters := only(p.members, func(m *member) bool { return !gone(m) && p.shardOf(m) != nil })
	l := &Loss{Of: of, Nodes: nodes, Left: len(voters), Needed: p.quorum(), Shards: []Gap{}}
	lost := make([][]bool, len(p.shards))
	timeout, strict := defaultNodeTimeout, false
	for i, s := range p.shards {
		lost[i] = []bool{gone(s.primary)}
		for _, r := range s.replicas {
			lost[i] = append(lost[i], gone(r) || p.doubt(r, voters) != "")
		}
		if millis := numberIn(s.primary.option("cluster-node-timeout")); millis > 0 {
			timeout = time.Duration(millis) * time.Millisecond
		}
		strict = strict || s.primary.option("cluster-require-full-coverage") == "yes"
	}
	after := make([]time.Duration, len(p.shards))
	if l.Left >= l.Needed && simulate != nil {
		if after, err = simulate(lost, timeout); err != nil {
			return nil, fmt.Errorf("simulating the loss: %w", err)
		}
	}
	for i, s := range p.shards {
		serving, survivors := []*member{s.primary}, slices.DeleteFunc(slices.Clone(s.replicas), gone)
		replicas := len(only(survivors, func(r *member) bool { return lost[i][0] || !r.isCutOff() }))
		if lost[i][0] {
			gap := l.gap(s, survivors, len(p.shards))
			serving, replicas = nil, replicas-1
			if gap.Why == "" {
				serving, gap.Why = p.succession(s, survivors, voters)
			}
			if gap.Why == "" && after[i] < 0 {
				gap.Why = "no replica took over in the simulation"
			} else if gap.Why == "" {
				gap.By, gap.Millis = names(serving), after[i].Milliseconds()
			}
			l.Shards = append(l.Shards, gap)
		}
		for _, m := range serving {
			l.note(m, replicas)
		}
	}
	for _, m := range only(p.members, func(m *member) bool { return in(m) && m.isPrimary() && p.isMoving(m) }) {
		l.notes = append(l.notes, "slots are open on "+m.Addr+": keys that have moved may not be served")
	}
	switch {
	case l.Left < l.Needed:
		l.Stopped = "all slots: the remaining primaries are not a majority"
	case strict && slices.ContainsFunc(l.Shards, func(g Gap) bool { return g.By == "" }):
		l.Stopped = "all slots: cluster-require-full-coverage is yes"
	case slices.Contains(p.owners[:], nil):
		l.notes = append(l.notes, "some slots have no owner already")
	}
	return l, nil
}

// note adds what does not work on a node that is a primary with so many replicas after the loss.
func (l *Loss) note(m *member, replicas int) {
	if numberIn(m.option("min-replicas-to-write")) > float64(replicas) && m.option("min-replicas-max-lag") != "0" {
		l.notes = append(l.notes, m.Addr+" then refuses writes: it has fewer replicas than min-replicas-to-write")
	}
	if !m.isPrimary() && m.isOverfull() {
		l.notes = append(l.notes, m.Addr+" then evicts keys: it uses more than its maxmemory")
	}
}

// placeNamed returns a condition for the nodes in a place, written as for Lose, and their addresses.
func (p *clusterView) placeNamed(of string) (in func(*member) bool, nodes []string, err error) {
	kind, name, _ := strings.Cut(of, ":")
	in = map[string]func(*member) bool{
		"host": func(m *member) bool { return m.Host == name || m.Hostname == name && name != "" },
		"zone": func(m *member) bool { return m.zone == name && name != "" },
		"node": func(m *member) bool { return m.Addr == name || m.ID == name },
	}[kind]
	if in == nil {
		return nil, nil, fmt.Errorf("--lose %s: expected host:ADDRESS, zone:NAME or node:HOST:PORT", of)
	}
	for _, m := range p.members {
		if in(m) {
			nodes = append(nodes, m.Addr)
		}
	}
	if len(nodes) == 0 {
		return nil, nil, fmt.Errorf("--lose %s: no node matches; found %s", of, p.places(kind))
	}
	return in, nodes, nil
}

// gap describes a shard that loses its primary, with the reason if no election can take place. survivors are its
// remaining replicas.
func (l *Loss) gap(s *shard, survivors []*member, shards int) Gap {
	gap := Gap{Primary: s.primary.Addr, Slots: s.primary.SlotCount()}
	switch {
	case len(s.replicas) == 0:
		gap.Why = "it has no replica"
	case len(survivors) == 0:
		gap.Why = "its replicas are lost too"
	case l.Left < l.Needed:
		gap.Why = fmt.Sprintf("%d of %d primaries are left, but a failover needs %d", l.Left, shards, l.Needed)
	}
	return gap
}

// places lists the hosts, zones or nodes that can be lost.
func (p *clusterView) places(kind string) string {
	var all []string
	for _, m := range p.members {
		place := map[string]string{"host": m.Host, "zone": m.zone, "node": m.Addr}[kind]
		if place != "" && !slices.Contains(all, place) {
			all = append(all, place)
		}
	}
	if len(all) == 0 {
		return "no zones: define them with --zone NAME=HOST,HOST"
	}
	return list(all)
}

func (l *Loss) text() string {
	var b strings.Builder
	fmt.Fprintf(&b, "without %s (%s)\n", printable(l.Of), printable(strings.Join(l.Nodes, ", ")))
	for _, g := range l.Shards {
		switch {
		case g.By == "":
			fmt.Fprintf(&b, "  %s of %s stay down: %s\n", count(g.Slots, "slot"), g.Primary, g.Why)
		case g.Millis > 0:
			fmt.Fprintf(&b, "  %s of %s are down for about %s, then served by %s\n", count(g.Slots, "slot"), g.Primary,
				seconds(g.Millis), g.By)
		default:
			fmt.Fprintf(&b, "  %s of %s are down for one to two node timeouts, then served by %s\n",
				count(g.Slots, "slot"), g.Primary, g.By)
		}
	}
	for _, note := range l.notes {
		fmt.Fprintf(&b, "  %s\n", printable(note))
	}
	switch {
	case l.Stopped != "":
		fmt.Fprintf(&b, "  the cluster then stops serving %s\n", l.Stopped)
	case len(l.Shards) == 0 && len(l.notes) == 0:
		b.WriteString("  all slots are served throughout\n")
	}
	return b.String()
}

func seconds(millis int64) string { return fmt.Sprintf("%.1f s", float64(millis)/1000) }
