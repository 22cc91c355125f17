package steps

import (
	"fmt"
	"net"
	"strconv"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// Steps that check the fields that topology commands and nodes.conf report for a node.

func (w *World) nodeFieldStatements() []sentence {
	return []sentence{
		{`(CLUSTER NODES|CLUSTER REPLICAS|CLUSTER SLOTS|CLUSTER SHARDS|nodes\.conf) (?:on|of) ` + who + ` gives node ` +
			one + ` the ([a-z-]+) (.+)`, w.givesField},
		{`(CLUSTER NODES|CLUSTER SLOTS|CLUSTER SHARDS|nodes\.conf) (?:on|of) ` + who + ` gives node ` + one +
			` no ([a-z-]+)`, w.givesNoField},
	}
}

// reportedBy maps a command to a function that returns its fields about a node, or nil if the node is missing.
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
		return w.checkReply(m, value, want)
	})
}

func (w *World) givesNoField(where, subject, name, field string) error {
	return w.eachReport(where, subject, name, func(m *member, fields map[string]wireValue) error {
		value, is := fields[field]
		return w.check(m.name, !is, field+" "+value.String(), "no "+field)
	})
}

// eachReport calls check with what every node of a subject reports about a node. A missing node is a failure.
func (w *World) eachReport(where, subject, name string, check func(*member, map[string]wireValue) error) error {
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
		return check(m, fields)
	})
}

func bulk(text string) wireValue { return wireValue{Kind: wire.Bulk, Text: text} }

func (w *World) reportedByNodes(on, about *member) (map[string]wireValue, error) {
	v, err := w.cluster.view(w.ctx, on)
	if err != nil {
		return nil, w.noAnswer(on, err)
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
		return nil, w.noAnswer(on, err)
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
	reader, ok := on.Node.(target.ConfReader)
	if !ok {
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
