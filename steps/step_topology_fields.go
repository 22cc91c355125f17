package steps

import (
	"fmt"
	"net"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// Steps about the details of nodes: addresses, host names, flags, health.

func (w *World) endpointActions() []sentence {
	return []sentence{
		{`"([^"]*)" is set to "([^"]*)" on ` + who, w.setOptionOn},
		{`node ` + one + ` evicts by the policy "([^"]*)", if it has it`, w.evictsBy},
	}
}

func (w *World) endpointStatements() []sentence {
	return []sentence{
		{`(CLUSTER NODES|CLUSTER REPLICAS|CLUSTER SLOTS|CLUSTER SHARDS|nodes\.conf) (?:on|of) ` + who + ` gives node ` +
			one + ` the ([a-z-]+) (.+)`, w.givesField},
		{`(CLUSTER NODES|CLUSTER SLOTS|CLUSTER SHARDS|nodes\.conf) (?:on|of) ` + who + ` gives node ` + one +
			` no ([a-z-]+)`, w.givesNoField},
		{who + ` flags? node ` + one + ` as "([a-z]+)"`,
			func(subject, name, flag string) error { return w.isFlagged(subject, name, flag, true) }},
		{who + ` do(?:es)? not flag node ` + one + ` as "([a-z]+)"`,
			func(subject, name, flag string) error { return w.isFlagged(subject, name, flag, false) }},
		{`nodes ` + list + ` (are|are not) of one shard`, w.areOfOneShard},
		{`node ` + one + ` is of the same shard as before`, w.isOfSameShard},
		{`CLUSTER LINKS on node ` + one + ` shows a link to and a link from nodes ` + list, w.linksAreShown},
		{`CLUSTER LINKS on node ` + one + ` shows no link from node ` + one, w.noLinkFrom},
	}
}

// setOptionOn changes an option until the scenario ends.
func (w *World) setOptionOn(name, value, subject string) error {
	value, err := w.resolve(value)
	if err != nil {
		return err
	}
	return w.each(subject, func(m *member) error { return w.setOptionOf(m, name, value) })
}

// evictsBy sets a maxmemory-policy that only some servers have.
func (w *World) evictsBy(name, policy string) error {
	const setting = "maxmemory-policy"
	m, err := w.node(name)
	if err != nil {
		return err
	}
	before, err := w.ask(m, "CONFIG", "GET", setting)
	if err != nil {
		return err
	}
	reply, err := w.ask(m, "CONFIG", "SET", setting, policy)
	if err == nil && reply.IsError() {
		return &unsupported{"CONFIG SET " + setting + " " + policy + " was answered by " + reply.Brief()}
	}
	old, _ := before.Get(setting)
	w.changed = append(w.changed, option{m, setting, old.Text})
	return err
}

// reportedBy maps an answer to a function that returns its fields about a node, or nil if the node is missing.
var reportedBy = map[string]func(w *World, on, about *member) (map[string]wireValue, error){
	"CLUSTER NODES":    (*World).reportedByNodes,
	"CLUSTER REPLICAS": (*World).reportedByReplicas,
	"CLUSTER SLOTS":    (*World).reportedBySlots,
	"CLUSTER SHARDS":   (*World).reportedByShards,
	"nodes.conf":       (*World).reportedByConf,
}

func (w *World) givesField(where, subject, name, field, want string) error {
	return w.eachReport(where, subject, name, func(m *member, fields map[string]wireValue) error {
		value, is := fields[field]
		if !is {
			return w.check(m.name, false, "no "+field, field+" "+want)
		}
		return w.judge(m, value, want)
	})
}

func (w *World) givesNoField(where, subject, name, field string) error {
	return w.eachReport(where, subject, name, func(m *member, fields map[string]wireValue) error {
		value, is := fields[field]
		return w.check(m.name, !is, field+" "+value.String(), "no "+field)
	})
}

// eachReport calls judge with what every node of a subject reports about a node. A missing node is a failed check.
func (w *World) eachReport(where, subject, name string, judge func(*member, map[string]wireValue) error) error {
	id, err := w.idOnBus(name)
	if err != nil {
		return err
	}
	about := &member{name: name, id: id} // it may be a puppet
	return w.each(subject, func(m *member) error {
		fields, err := reportedBy[where](w, m, about)
		if err != nil {
			return err
		}
		if fields == nil {
			return w.check(m.name, false, "nothing about node "+name, "node "+name+" in "+where)
		}
		return judge(m, fields)
	})
}

func bulk(text string) wireValue { return wireValue{Kind: wire.Bulk, Text: text} }

func (w *World) reportedByNodes(on, about *member) (map[string]wireValue, error) {
	v, err := w.cluster.view(w.ctx, on)
	if err != nil {
		return nil, w.silence(on, err)
	}
	l, listed := v.line(about.name)
	if !listed {
		return nil, nil
	}
	return fieldsOf(l), nil
}

// reportedByReplicas reads CLUSTER REPLICAS of the node's primary.
func (w *World) reportedByReplicas(on, about *member) (map[string]wireValue, error) {
	v, err := w.cluster.view(w.ctx, on)
	if err != nil {
		return nil, w.silence(on, err)
	}
	l, _ := v.line(about.name)
	value, err := w.ask(on, "CLUSTER", "REPLICAS", l.PrimaryID)
	if err != nil {
		return nil, err
	}
	for _, item := range value.Items {
		lines, err := wire.ParseNodes(item.Text)
		if err != nil {
			return nil, w.check(on.name, false, err.Error(), "lines of the form CLUSTER NODES has")
		}
		if len(lines) == 1 && lines[0].ID == about.id {
			return fieldsOf(lines[0]), nil
		}
	}
	return nil, nil
}

// fieldsOf returns the fields of a line of CLUSTER NODES or nodes.conf.
func fieldsOf(l wire.NodeLine) map[string]wireValue {
	link := "disconnected"
	if l.Connected {
		link = "connected"
	}
	fields := map[string]wireValue{
		"address": bulk(net.JoinHostPort(l.Host, strconv.Itoa(l.Port)) + "@" + strconv.Itoa(l.BusPort)),
		"epoch":   {Kind: wire.Integer, Text: strconv.FormatUint(l.ConfigEpoch, 10)}, "link": bulk(link),
		"ping-sent": {Kind: wire.Integer, Text: strconv.FormatInt(l.PingSent, 10)},
	}
	if l.Hostname != "" {
		fields["hostname"] = bulk(l.Hostname)
	}
	for name, value := range l.Aux {
		fields[name] = bulk(value)
	}
	return fields
}

func (w *World) reportedByConf(on, about *member) (map[string]wireValue, error) {
	reader, able := on.Node.(target.ConfReader)
	if !able {
		return nil, &unsupported{"the target cannot read a node's nodes.conf"}
	}
	conf, err := reader.NodesConf()
	if err != nil {
		return nil, fmt.Errorf("reading nodes.conf of node %s: %w", on.name, err)
	}
	lines, _, err := wire.ParseNodesConf(conf)
	if err != nil {
		return nil, w.check(on.name, false, err.Error(), "lines of the form nodes.conf has")
	}
	for _, l := range lines {
		if l.ID == about.id {
			return fieldsOf(l), nil
		}
	}
	return nil, nil
}

func (w *World) reportedBySlots(on, about *member) (map[string]wireValue, error) {
	entries, err := w.clusterSlots(on)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		for _, n := range e.Nodes {
			if n.ID != about.id {
				continue
			}
			fields := map[string]wireValue{"endpoint": {Kind: wire.Bulk, Text: n.Endpoint, Null: n.Unknown},
				"port": {Kind: wire.Integer, Text: strconv.Itoa(n.Port)}}
			for name, value := range n.Metadata {
				fields[name] = bulk(value)
			}
			return fields, nil
		}
	}
	return nil, nil
}

func (w *World) reportedByShards(on, about *member) (map[string]wireValue, error) {
	value, err := w.ask(on, "CLUSTER", "SHARDS")
	if err != nil {
		return nil, err
	}
	shards, err := wire.ParseShards(value)
	if err != nil {
		return nil, w.check(on.name, false, err.Error(), "entries of the form CLUSTER SHARDS has")
	}
	for _, s := range shards {
		for _, n := range s.Nodes {
			if n.ID != about.id {
				continue
			}
			if kit := w.cluster.kit; kit != nil && kit.TLS { // nodes with TLS report tls-port
				if plain, has := n.Fields["port"]; has {
					n.Fields["plain-port"] = plain
				}
				n.Fields["port"] = n.Fields["tls-port"]
			}
			return n.Fields, nil
		}
	}
	return nil, nil
}

func (w *World) isFlagged(subject, name, flag string, wanted bool) error {
	want := name + " has the flag " + flag
	if !wanted {
		want = name + " does not have the flag " + flag
	}
	return w.eachView(subject, func(v *view) error {
		l, _ := v.line(name)
		return w.check(v.of.name, l.HasFlag(flag) == wanted, fmt.Sprintf("%s has the flags %v", name, l.Flags), want)
	})
}

func (w *World) areOfOneShard(names, are string) error {
	first := ""
	return w.each("nodes "+names, func(m *member) error {
		id, err := m.askText(w.ctx, "CLUSTER", "MYSHARDID")
		if err != nil {
			return w.silence(m, err)
		}
		m.shard = id
		if first == "" {
			first = id
			return w.check(m.name, idForm.MatchString(id), id, "40 lower-case hexadecimal digits")
		}
		return w.check(m.name, (id == first) == (are == "are"), id,
			"shard ids that "+are+" the same; the first is "+first)
	})
}

// isOfSameShard compares a node's shard id with the one that it had when a step last asked for it.
func (w *World) isOfSameShard(name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	if m.shard == "" {
		return nonsense("no step has asked for the shard of node %s before", name)
	}
	id, err := m.askText(w.ctx, "CLUSTER", "MYSHARDID")
	if err != nil {
		return w.silence(m, err)
	}
	return w.check(name, id == m.shard, "shard id "+id, "shard id "+m.shard+", as before")
}

// linksOf counts the links that CLUSTER LINKS lists, by direction and node id. It fails if one was created in the
// future, or more than a day ago.
func (w *World) linksOf(name string) (links map[string]int, err error) {
	m, err := w.node(name)
	if err != nil {
		return nil, err
	}
	value, err := w.ask(m, "CLUSTER", "LINKS")
	if err != nil {
		return nil, err
	}
	links = map[string]int{}
	for _, link := range value.Items {
		direction, _ := link.Get("direction")
		node, _ := link.Get("node")
		links[direction.Text+" "+node.Text]++
		created, _ := link.Get("create-time")
		millis, _ := created.Int()
		if age := time.Since(time.UnixMilli(millis)); age < -time.Minute || age > 24*time.Hour {
			return nil, w.check(name, false, "a link with the create-time "+created.Brief(), "the time in milliseconds")
		}
	}
	return links, nil
}

func (w *World) noLinkFrom(name, peer string) error {
	p, err := w.node(peer)
	if err != nil {
		return err
	}
	shown, err := w.linksOf(name)
	if err != nil {
		return err
	}
	return w.checkEqual(name, fmt.Sprintf("links from node %s: %d", peer, shown["from "+p.id]),
		fmt.Sprintf("links from node %s: 0", peer))
}

// linksAreShown checks that CLUSTER LINKS has one link in each direction for every peer.
func (w *World) linksAreShown(name, names string) error {
	peers, err := w.nodes(names)
	if err != nil {
		return err
	}
	shown, err := w.linksOf(name)
	if err != nil {
		return err
	}
	for _, p := range peers {
		for _, direction := range []string{"to", "from"} {
			if n := shown[direction+" "+p.id]; n != 1 {
				return w.check(name, false, fmt.Sprintf("%d links %s node %s", n, direction, p.name),
					"one link "+direction+" node "+p.name)
			}
		}
	}
	return w.check(name, len(shown) == 2*len(peers), fmt.Sprintf("%d links", len(shown)),
		fmt.Sprintf("%d links", 2*len(peers)))
}
