package topology

import (
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Steps that check the fields that topology commands and nodes.conf report for a node.

func (t *topic) nodeFieldStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`(CLUSTER NODES|CLUSTER REPLICAS|CLUSTER SLOTS|CLUSTER SHARDS|nodes\.conf) (?:on|of) `+step.Who+
			` gives node `+
			step.Node+` the ([a-z-]+) (.+)`, t.givesField).
			SendsBy(reportRequest).OnAnyShapeIf(1, "CLUSTER SLOTS", "CLUSTER SHARDS"),
		step.Define(`(CLUSTER NODES|CLUSTER SLOTS|CLUSTER SHARDS|nodes\.conf) (?:on|of) `+step.Who+` gives node `+
			step.Node+
			` no ([a-z-]+)`, t.givesNoField).SendsBy(reportRequest),
	}
}

// reportRequest returns the request for the report that a step names. The others need no command, or the id of a node.
func reportRequest(u step.Use) []step.Request {
	if where := u.Captures[1]; where != "nodes.conf" && where != "CLUSTER REPLICAS" {
		return []step.Request{{Text: where}}
	}
	return nil
}

// reportedBy maps a command to a function that returns its fields about a node, or nil if the node is missing.
var reportedBy = map[string]func(t *topic, on, about *cluster.Member) (map[string]wire.Value, error){
	"CLUSTER NODES":    (*topic).reportedByNodes,
	"CLUSTER REPLICAS": (*topic).reportedByReplicas,
	"CLUSTER SLOTS":    (*topic).reportedBySlots,
	"CLUSTER SHARDS":   (*topic).reportedByShards,
	"nodes.conf":       (*topic).reportedByConf,
}

func (t *topic) givesField(where, subject, name, field, want string) error {
	return t.eachReport(where, subject, name, func(m *cluster.Member, fields map[string]wire.Value) error {
		value, is := fields[field]
		if !is {
			return t.Check(m.Name, false, "no "+field, field+" "+want)
		}
		return t.CheckReply(m, value, want)
	})
}

func (t *topic) givesNoField(where, subject, name, field string) error {
	return t.eachReport(where, subject, name, func(m *cluster.Member, fields map[string]wire.Value) error {
		value, is := fields[field]
		return t.Check(m.Name, !is, field+" "+value.String(), "no "+field)
	})
}

// eachReport calls check with what every node of a subject reports about a node. A missing node is a failure.
func (t *topic) eachReport(
	where, subject, name string, check func(*cluster.Member, map[string]wire.Value) error,
) error {
	id, err := t.IDOnBus(name)
	if err != nil {
		return err
	}
	about := &cluster.Member{Name: name, ID: id} // it may be a puppet
	return t.Each(subject, func(m *cluster.Member) error {
		fields, err := reportedBy[where](t, m, about)
		if err != nil {
			return err
		}
		if fields == nil {
			return t.Check(m.Name, false, "nothing about node "+name, "node "+name+" in "+where)
		}
		return check(m, fields)
	})
}

func bulk(text string) wire.Value { return wire.Value{Kind: wire.Bulk, Text: text} }

func (t *topic) reportedByNodes(on, about *cluster.Member) (map[string]wire.Value, error) {
	v, err := t.Cluster.View(t.Ctx, on)
	if err != nil {
		return nil, t.NoAnswer(on, err)
	}
	l, listed := v.Line(about.Name)
	if !listed {
		return nil, nil
	}
	return fieldsOf(l), nil
}

// reportedByReplicas reads CLUSTER REPLICAS of the node's primary.
func (t *topic) reportedByReplicas(on, about *cluster.Member) (map[string]wire.Value, error) {
	v, err := t.Cluster.View(t.Ctx, on)
	if err != nil {
		return nil, t.NoAnswer(on, err)
	}
	l, _ := v.Line(about.Name)
	value, err := t.Ask(on, "CLUSTER", "REPLICAS", l.PrimaryID)
	if err != nil {
		return nil, err
	}
	for _, item := range value.Items {
		lines, err := wire.ParseNodes(item.Text)
		if err != nil {
			return nil, t.Check(on.Name, false, err.Error(), "lines of the form CLUSTER NODES has")
		}
		if len(lines) == 1 && lines[0].ID == about.ID {
			return fieldsOf(lines[0]), nil
		}
	}
	return nil, nil
}

// fieldsOf returns the fields of a line of CLUSTER NODES or nodes.conf.
func fieldsOf(l wire.NodeLine) map[string]wire.Value {
	link := "disconnected"
	if l.Connected {
		link = "connected"
	}
	fields := map[string]wire.Value{
		"address": bulk(net.JoinHostPort(l.Host, strconv.Itoa(l.Port)) + "@" + strconv.Itoa(l.BusPort)),
		"epoch":   {Kind: wire.Integer, Text: strconv.FormatUint(l.ConfigEpoch, 10)}, "link": bulk(link),
		"ping-sent": {Kind: wire.Integer, Text: strconv.FormatInt(l.PingSent, 10)},
		"flags":     bulk(strings.Join(l.Flags, ",")),
	}
	if l.Hostname != "" {
		fields["hostname"] = bulk(l.Hostname)
	}
	for name, value := range l.Aux {
		fields[name] = bulk(value)
	}
	return fields
}

func (t *topic) reportedByConf(on, about *cluster.Member) (map[string]wire.Value, error) {
	reader, ok := on.Node.(target.ConfReader)
	if !ok {
		return nil, &verdict.Unsupported{Reason: "the target cannot read a node's nodes.conf"}
	}
	conf, err := reader.NodesConf()
	if err != nil {
		return nil, fmt.Errorf("reading nodes.conf of node %s: %w", on.Name, err)
	}
	lines, _, err := wire.ParseNodesConf(conf)
	if err != nil {
		return nil, t.Check(on.Name, false, err.Error(), "lines of the form nodes.conf has")
	}
	for _, l := range lines {
		if l.ID == about.ID {
			return fieldsOf(l), nil
		}
	}
	return nil, nil
}

func (t *topic) reportedBySlots(on, about *cluster.Member) (map[string]wire.Value, error) {
	entries, err := t.ClusterSlots(on)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		for _, n := range e.Nodes {
			if n.ID != about.ID {
				continue
			}
			fields := map[string]wire.Value{"endpoint": {Kind: wire.Bulk, Text: n.Endpoint, Null: n.Unknown},
				"port": {Kind: wire.Integer, Text: strconv.Itoa(n.Port)}}
			for name, value := range n.Metadata {
				fields[name] = bulk(value)
			}
			return fields, nil
		}
	}
	return nil, nil
}

func (t *topic) reportedByShards(on, about *cluster.Member) (map[string]wire.Value, error) {
	value, err := t.Ask(on, "CLUSTER", "SHARDS")
	if err != nil {
		return nil, err
	}
	shards, err := wire.ParseShards(value)
	if err != nil {
		return nil, t.Check(on.Name, false, err.Error(), "entries of the form CLUSTER SHARDS has")
	}
	for _, s := range shards {
		for _, n := range s.Nodes {
			if n.ID != about.ID {
				continue
			}
			if kit := t.Cluster.Kit; kit != nil && kit.TLS { // nodes with TLS report tls-port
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
