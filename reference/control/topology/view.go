// Package topology parses what each node reports about the cluster and merges these views into one. It is pure: the
// caller queries the nodes.
package topology

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// View is a node's reply to CLUSTER NODES.
type View struct {
	Self  string // id of the node that replied
	Nodes []Node
}

// Node is one line of CLUSTER NODES.
type Node struct {
	ID string
	// host:port for clients; without a host while a node does not know its own, and empty for a node with the flag
	// noaddr
	Address   string
	Bus       string // cluster bus port
	Flags     []string
	Primary   string // id of the primary it replicates; empty for a primary
	Epoch     uint64
	Connected bool
	Slots     Slots
	Migrating map[int]string // slot → id of the node it moves to
	Importing map[int]string // slot → id of the node it comes from
}

// Has reports whether the node has a flag, such as "fail".
func (n *Node) Has(flag string) bool { return slices.Contains(n.Flags, flag) }

// IsPrimary reports whether the node is a primary, whatever its other flags.
func (n *Node) IsPrimary() bool { return n.Has("master") }

// Failed reports whether the majority has marked the node as failed.
func (n *Node) Failed() bool { return n.Has("fail") }

// Node finds a node by its id; nil if there is none.
func (v *View) Node(id string) *Node {
	for i := range v.Nodes {
		if v.Nodes[i].ID == id {
			return &v.Nodes[i]
		}
	}
	return nil
}

// Owner is the id of the slot's owner in this view, or empty.
func (v *View) Owner(slot int) string {
	for i := range v.Nodes {
		if v.Nodes[i].Slots.Has(slot) {
			return v.Nodes[i].ID
		}
	}
	return ""
}

// ParseView parses the CLUSTER NODES reply of the node at an address. It leaves out nodes in handshake, whose ids are
// still random.
func ParseView(text, askedAt string) (*View, error) {
	view := &View{}
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		node, err := parseNode(line)
		if err != nil {
			return nil, fmt.Errorf("CLUSTER NODES of %s: %w", askedAt, err)
		}
		if node.Has("handshake") {
			continue
		}
		if node.Has("myself") {
			view.Self = node.ID
			node.Address = completeAddress(node.Address, askedAt)
		} else if node.Has("noaddr") {
			node.Address = "" // another node answers at this address now
		}
		view.Nodes = append(view.Nodes, node)
	}
	if view.Self == "" {
		return nil, fmt.Errorf("CLUSTER NODES of %s does not say which node it is itself", askedAt)
	}
	return view, nil
}

// completeAddress fills in the host at which a node was queried if the node does not know its own.
func completeAddress(announced, askedAt string) string {
	if strings.HasPrefix(announced, ":") {
		return askedAt
	}
	return announced
}

// parseNode reads: id ip:port@bus[,hostname] flags primary ping pong epoch link slot...
func parseNode(line string) (Node, error) {
	fields := strings.Fields(line)
	if len(fields) < 8 {
		return Node{}, fmt.Errorf("a line has %d fields instead of 8 or more: %q", len(fields), shorten(line))
	}
	node := Node{ID: fields[0], Address: clientAddress(fields[1]), Bus: busPort(fields[1]),
		Flags: strings.Split(fields[2], ","), Connected: fields[7] == "connected"}
	if fields[3] != "-" {
		node.Primary = fields[3]
	}
	var err error
	if node.Epoch, err = strconv.ParseUint(fields[6], 10, 64); err != nil {
		return Node{}, fmt.Errorf("%q is not a config epoch", shorten(fields[6]))
	}
	for _, field := range fields[8:] {
		if err := node.addSlots(field); err != nil {
			return Node{}, err
		}
	}
	return node, nil
}

func busPort(field string) string {
	_, port, _ := strings.Cut(field, "@")
	port, _, _ = strings.Cut(port, ",")
	return port
}

// clientAddress removes the bus port and the host name, and puts an IPv6 address in brackets.
func clientAddress(field string) string {
	address, _, _ := strings.Cut(field, ",")
	address, _, _ = strings.Cut(address, "@")
	colon := strings.LastIndexByte(address, ':')
	if colon < 0 {
		return address
	}
	if ip, err := netip.ParseAddr(address[:colon]); err == nil && ip.Is6() {
		return "[" + address[:colon] + "]" + address[colon:]
	}
	return address
}

// addSlots parses a slot, a range, or an open slot: [12->-ID] migrates, [12-<-ID] imports.
func (n *Node) addSlots(field string) error {
	open, isOpen := strings.CutPrefix(field, "[")
	if !isOpen {
		slots, err := ParseSlots(field)
		n.Slots = n.Slots.Or(slots)
		return err
	}
	open = strings.TrimSuffix(open, "]")
	into := &n.Migrating
	number, other, found := strings.Cut(open, "->-")
	if !found {
		into = &n.Importing
		number, other, found = strings.Cut(open, "-<-")
	}
	slot, err := parseSlot(number)
	if !found || err != nil {
		return fmt.Errorf("%q is not an open slot", shorten(field))
	}
	if *into == nil {
		*into = map[int]string{}
	}
	(*into)[slot] = other
	return nil
}
