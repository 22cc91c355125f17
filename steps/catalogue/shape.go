package catalogue

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
)

// Shape is the cluster a scenario begins with.
type Shape struct {
	Primaries int
	Replicas  int  // of each primary
	Spares    int  // primaries without slots
	Newcomers int  // further nodes, which are started but have not joined
	Strangers int  // nodes that know only themselves; all other fields are 0 then
	Alone     bool // a single node that serves every slot, and needs no id, epoch or bus
	Demands
}

// Demands are what a scenario needs of its nodes when they are started.
type Demands struct {
	Proxied    bool // there is a proxy in every link
	Neighbours bool // the nodes can connect to puppets and servers of the suite
	OwnDisks   bool // each node has a small disk
	Secured    bool // the nodes use TLS and a password

	BusElsewhere bool // the bus port is not the client port plus 10000
	AppendOnly   bool // the nodes are started with an append-only file, and load it when they restart
	TwoDatabases bool // the nodes are started with the databases 0 and 1
	IOThreads    bool // the nodes are started with several threads for their connections
	Managed      bool // no other scenario has left users, functions or options, for which a controller would refuse
}

func demandsOf(needs []string) Demands {
	return Demands{
		Proxied:    slices.Contains(needs, "proxy"),
		Neighbours: slices.Contains(needs, "puppet") || slices.Contains(needs, "outsider"),
		OwnDisks:   slices.Contains(needs, "full-disk"),
		Secured:    slices.Contains(needs, "tls"),

		BusElsewhere: slices.Contains(needs, "bus-port"),
		AppendOnly:   slices.Contains(needs, "append-only"),
		TwoDatabases: slices.Contains(needs, "two-databases"),
		IOThreads:    slices.Contains(needs, "io-threads"),
		Managed:      slices.Contains(needs, "controller"),
	}
}

// Databases returns how many databases the scenario uses.
func (d Demands) Databases() int {
	if d.TwoDatabases {
		return 2
	}
	return 1
}

// Steps that start a cluster. The option after "where" is set later and is not part of the shape.
var (
	ClusterSentence = regexp.MustCompile(`^a cluster of (\d+) primar(?:y|ies)(?: with (\d+) replicas? each)?` +
		`(?: and (\d+) nodes? without slots)?(?: where "([^"]*)" is "([^"]*)")?$`)
	GrowingSentence = regexp.MustCompile(`^a cluster of (\d+) primar(?:y|ies)(?: with (\d+) replicas? each)?` +
		` and (\d+) new nodes?$`)
	AloneSentence     = regexp.MustCompile(`^a node that serves every slot$`)
	StrangersSentence = regexp.MustCompile(`^(\d+) nodes? that (?:do|does) not know (?:each other|any other)$`)
)

// ParseShape parses a step that starts a cluster.
func ParseShape(text string) (Shape, bool) {
	if AloneSentence.MatchString(text) {
		return Shape{Primaries: 1, Alone: true}, true
	}
	if m := StrangersSentence.FindStringSubmatch(text); m != nil {
		return Shape{Strangers: count(m[1])}, true
	}
	if m := ClusterSentence.FindStringSubmatch(text); m != nil {
		return Shape{Primaries: count(m[1]), Replicas: count(m[2]), Spares: count(m[3])}, true
	}
	if m := GrowingSentence.FindStringSubmatch(text); m != nil {
		return Shape{Primaries: count(m[1]), Replicas: count(m[2]), Newcomers: count(m[3])}, true
	}
	return Shape{}, false
}

// Nodes returns the number of nodes.
func (s Shape) Nodes() int { return s.Primaries*(1+s.Replicas) + s.Spares + s.Newcomers + s.Strangers }

// Names returns the names of the nodes in the order they are started: primaries A B C, their first replicas A1 B1 C1,
// their second A2 B2 C2, then primaries without slots D E, and new nodes F.
func (s Shape) Names() []string {
	var names []string
	letters := s.Primaries + s.Strangers
	for i := range letters {
		names = append(names, letter(i))
	}
	for r := range s.Replicas {
		for i := range s.Primaries {
			names = append(names, fmt.Sprintf("%s%d", letter(i), r+1))
		}
	}
	for i := range s.Spares + s.Newcomers {
		names = append(names, letter(letters+i))
	}
	return names
}

// Slots returns the slots of a primary: equal shares, rounded like redis-cli.
func (s Shape) Slots(primary int) wire.SlotRange {
	edge := func(i int) int { return (2*i*wire.Slots + s.Primaries) / (2 * s.Primaries) }
	return wire.SlotRange{From: edge(primary), To: edge(primary+1) - 1}
}

// Parts returns the role of each node, for targets that are given their topology; nil for nodes that know only
// themselves.
func (s Shape) Parts() []target.Part {
	var all []target.Part
	for i, name := range s.Names() {
		part := target.Part{ReplicaOf: s.PrimaryOf(name)}
		if i < s.Primaries {
			part.Slots = []wire.SlotRange{s.Slots(i)}
		}
		if s.Strangers == 0 && i < s.Nodes()-s.Newcomers {
			all = append(all, part)
		}
	}
	return all
}

// PrimaryOf returns the name of a replica's primary, or "" for other nodes.
func (s Shape) PrimaryOf(name string) string {
	if len(name) > 1 {
		return name[:1]
	}
	return ""
}

func letter(i int) string { return string(rune('A' + i)) }

// count returns the value of digits that a regular expression has matched, or 0 for none.
func count(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}
