package driven

import (
	"regexp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/compose/gate"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

func (t *topic) oddityActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`the topology that the nodes give has `+
			`(port 0|words for ports|nodes cut short|ranges cut short|slots beyond 16383)`, t.makeOdd),
	}
}

// oddity changes the replies to CLUSTER SLOTS, SHARDS and NODES in the same way.
type oddity struct {
	// Each of these may be nil. ranges gets the lists that begin with slots; nodes those with a node's address.
	ranges, nodes func(items []wire.Value) []wire.Value
	// In CLUSTER NODES, what matches is replaced.
	matches, replaced string

	hits int
}

var oddities = map[string]oddity{
	"port 0":             {nodes: withPort(wire.Integer, "0"), matches: `:\d+@`, replaced: ":0@"},
	"words for ports":    {nodes: withPort(wire.Bulk, "port"), matches: `:\d+@`, replaced: ":port@"},
	"nodes cut short":    {nodes: firstOnly, matches: `(?m):\d+@.*$`},
	"ranges cut short":   {ranges: firstOnly, matches: `(?m)-\d+$`, replaced: "-"},
	"slots beyond 16383": {ranges: beyondTheLastSlot, matches: `(?m)-\d+$`, replaced: "-20000"},
}

func firstOnly(items []wire.Value) []wire.Value { return items[:min(1, len(items))] }

func beyondTheLastSlot(items []wire.Value) []wire.Value {
	if len(items) > 1 {
		items[1].Text = "20000"
	}
	return items
}

// withPort sets the second item of a node in CLUSTER SLOTS, and the field of one in CLUSTER SHARDS.
func withPort(kind wire.Kind, port string) func([]wire.Value) []wire.Value {
	return func(items []wire.Value) []wire.Value {
		at := max(0, slices.IndexFunc(items, func(v wire.Value) bool { return v.Text == "port" })) + 1
		if at < len(items) {
			items[at] = wire.Value{Kind: kind, Text: port}
		}
		return items
	}
}

func (t *topic) makeOdd(kind string) error {
	if err := t.openGates(""); err != nil {
		return err
	}
	t.RecordFault("gate", t.Cluster.Shape.Names()...)
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.odd = new(oddities[kind])
	return nil
}

// oddityHasHit keeps a scenario from passing without its oddity.
func (t *topic) oddityHasHit() error {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if t.odd != nil && t.odd.hits == 0 {
		return &verdict.Unsupported{Reason: "the library has not asked for the topology"}
	}
	return nil
}

func (t *topic) alter(e gate.Exchange) wire.Value {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	o, reply := t.odd, e.Reply
	if o == nil || reply.IsError() {
		return reply
	}
	o.hits++
	reply.Text = regexp.MustCompile(o.matches).ReplaceAllString(reply.Text, o.replaced)
	for i := range reply.Items {
		entry := &reply.Items[i]
		if strings.EqualFold(e.Request[1], "slots") {
			o.apply(entry, entry.Items[min(2, len(entry.Items)):])
			continue
		}
		nodes, _ := entry.Get("nodes")
		if at := slices.IndexFunc(entry.Items, func(v wire.Value) bool { return v.Text == "slots" }); at >= 0 {
			o.apply(&entry.Items[at+1], nodes.Items)
		}
	}
	return reply
}

func (o *oddity) apply(slots *wire.Value, nodes []wire.Value) {
	for i := 0; i < len(nodes) && o.nodes != nil; i++ {
		if nodes[i].Items = o.nodes(nodes[i].Items); len(nodes[i].Items)%2 == 1 {
			nodes[i].Kind = wire.Array // a map with half a pair would break the protocol
		}
	}
	if o.ranges != nil {
		slots.Items = o.ranges(slots.Items)
	}
}
