package target

import (
	"cmp"
	"crypto/sha1"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// Many servers do not form a cluster by CLUSTER MEET: the nodes and their slots are in a file, in flags, in an API call
// or in the table of a proxy. Such servers are given the whole topology, and the suite does not introduce the nodes.

// Part is a node's role in a cluster.
type Part struct {
	Slots     []wire.SlotRange // for a primary
	ReplicaOf string           // for a replica: the name of its primary
}

// Given is implemented by clusters that can be given their topology.
type Given interface {
	Given() bool
}

// IsGiven reports whether the nodes were given the topology, so that they need no CLUSTER MEET.
func IsGiven(c Cluster) bool {
	g, ok := c.(Given)
	return ok && g.Given()
}

// Place is a node with its address and its role.
type Place struct {
	Name      string   `json:"name"`
	ID        string   `json:"id"` // 40 hexadecimal digits, for servers that accept an id
	Host      string   `json:"host"`
	Port      int      `json:"port"`
	BusPort   int      `json:"busPort"`
	Role      string   `json:"role"` // primary or replica
	ReplicaOf string   `json:"replicaOf,omitempty"`
	Slots     [][2]int `json:"slots"` // first and last slot of each range
}

// Plan is a topology with addresses, in the order of the nodes.
type Plan []Place

// NewPlan combines the nodes' parts with their addresses. A node without a part stands alone and has no slots.
func NewPlan(nodes []Node, parts []Part) Plan {
	var plan Plan
	for i, n := range nodes {
		host, port, _ := net.SplitHostPort(n.Addr())
		number, _ := strconv.Atoi(port)
		p := Place{
			Name: n.Name(), ID: fmt.Sprintf("%x", sha1.Sum([]byte(n.Addr()))),
			Host: host, Port: number, BusPort: n.BusPort(), Role: "primary", Slots: [][2]int{},
		}
		if i < len(parts) {
			for _, r := range parts[i].Slots {
				p.Slots = append(p.Slots, [2]int{r.From, r.To})
			}
			if p.ReplicaOf = parts[i].ReplicaOf; p.ReplicaOf != "" {
				p.Role = "replica"
			}
		}
		plan = append(plan, p)
	}
	return plan
}

// Addr is host:port.
func (p Place) Addr() string { return net.JoinHostPort(p.Host, strconv.Itoa(p.Port)) }

// Ranges formats the slots: "0-5460", "1-3,7", or "" if there are none.
func (p Place) Ranges() string {
	var all []string
	for _, r := range p.Slots {
		all = append(all, wire.SlotRange{From: r[0], To: r[1]}.String())
	}
	return strings.Join(all, ",")
}

// Nodes returns all addresses, separated by commas.
func (all Plan) Nodes() string {
	var addrs []string
	for _, p := range all {
		addrs = append(addrs, p.Addr())
	}
	return strings.Join(addrs, ",")
}

// planForms are the file formats of a topology, by extension.
var planForms = map[string]func(all Plan, self string) string{
	"json": func(all Plan, _ string) string {
		text, _ := json.MarshalIndent(all, "", "  ")
		return string(text) + "\n"
	},
	"txt":  func(all Plan, _ string) string { return all.lines() },
	"conf": Plan.nodesConf,
}

// Write writes the plan for the node named self and returns the file's path. The form "" means JSON.
func (all Plan) Write(dir, form, self string) (string, error) {
	form = cmp.Or(form, "json")
	path := filepath.Join(dir, "topology-"+self+"."+form)
	return path, os.WriteFile(path, []byte(planForms[form](all, self)), 0o644)
}

// lines has a line for each node: name, address, slots or "-", and for a replica the name of its primary.
func (all Plan) lines() string {
	var text strings.Builder
	for _, p := range all {
		fmt.Fprintf(&text, "%s %s %s", p.Name, p.Addr(), cmp.Or(p.Ranges(), "-"))
		if p.ReplicaOf != "" {
			text.WriteString(" " + p.ReplicaOf)
		}
		text.WriteString("\n")
	}
	return text.String()
}

// nodesConf formats the plan as nodes.conf.
func (all Plan) nodesConf(self string) string {
	var text strings.Builder
	ids := map[string]string{}
	for _, p := range all {
		ids[p.Name] = p.ID
	}
	for i, p := range all {
		flags, primary := "master", "-"
		if p.ReplicaOf != "" {
			flags, primary = "slave", ids[p.ReplicaOf]
		}
		if p.Name == self {
			flags = "myself," + flags
		}
		fmt.Fprintf(&text, "%s %s@%d %s %s 0 0 %d connected", p.ID, p.Addr(), p.BusPort, flags, primary, i+1)
		for _, r := range p.Slots {
			text.WriteString(" " + wire.SlotRange{From: r[0], To: r[1]}.String())
		}
		text.WriteString("\n")
	}
	fmt.Fprintf(&text, "vars currentEpoch %d lastVoteEpoch 0\n", len(all))
	return text.String()
}
