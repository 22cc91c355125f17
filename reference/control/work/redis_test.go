package work_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// redis simulates a Redis Cluster: the controller's commands, gossip and failovers. The tests of package control check
// the same on real servers.
type redis struct {
	nodes   []*node
	epoch   uint64
	orphans []*node // failed primaries that their replicas have not replaced yet
	moved   int64   // number of keys moved by MIGRATE
	whole   bool    // nodes support atomic slot migration
}

type node struct {
	id, address string
	primary     string // empty for a primary
	dead        bool
	back        bool // a supervisor restarts it
	unlinked    bool // the other nodes have no link to it
	loading     int  // refuse this many more requests with LOADING
	leaving     *leaving
	run         int
	epoch       uint64
	owner       [topology.SlotCount]string
	epochs      map[string]uint64 // config epochs of the other nodes, as far as known
	known       map[string]bool
	forgotten   map[string]bool // nodes blocked by CLUSTER FORGET, for longer than a test lasts
	importing   map[int]string
	migrating   map[int]string
	keys        map[int]map[string]string
}

// newRedis makes a cluster of primaries with replicas.
func newRedis(primaries, replicas int) *redis {
	r := &redis{epoch: uint64(primaries)}
	for i := range primaries * (1 + replicas) {
		n := r.add()
		if i >= primaries {
			n.primary = r.nodes[i%primaries].id
			n.keys = r.nodes[i%primaries].keys
		} else {
			n.epoch = uint64(i + 1)
		}
	}
	for _, n := range r.nodes {
		for _, other := range r.nodes {
			n.known[other.id] = true
			n.epochs[other.id] = other.epoch
		}
		for slot := range n.owner {
			n.owner[slot] = r.nodes[slot*primaries/topology.SlotCount].id
		}
	}
	return r
}

// add starts an empty node.
func (r *redis) add() *node {
	i := len(r.nodes)
	n := &node{
		id: strings.Repeat(string(rune('a'+i)), 40), address: fmt.Sprintf("127.0.0.1:%d", 7000+i),
		epochs: map[string]uint64{}, known: map[string]bool{}, forgotten: map[string]bool{},
		importing: map[int]string{}, migrating: map[int]string{}, keys: map[int]map[string]string{},
	}
	n.known[n.id] = true
	r.nodes = append(r.nodes, n)
	return n
}

// find finds a node by id or address.
func (r *redis) find(name string) *node {
	for _, n := range r.nodes {
		if n.id == name || n.address == name {
			return n
		}
	}
	return nil
}

// look returns the cluster as a controller would see it.
func (r *redis) look() *topology.Cluster {
	var answers []topology.Answer
	for _, n := range r.nodes {
		if n.dead {
			answers = append(answers, topology.Answer{Address: n.address, Trouble: "dead"})
		} else if n.loading > 0 {
			n.loading--
			answers = append(answers, topology.Answer{Address: n.address, Trouble: "LOADING Redis is loading"})
		} else {
			view, err := topology.ParseView(r.clusterNodes(n), n.address)
			if err != nil {
				panic(err)
			}
			answers = append(answers,
				topology.Answer{Address: n.address, View: view,
					Stats: topology.Stats{LinkUp: true, Run: strconv.Itoa(n.run)}})
		}
	}
	return topology.Merge(answers)
}

func (r *redis) clusterNodes(n *node) string {
	var text strings.Builder
	owned := map[string]*topology.Slots{"": {}}
	for _, other := range r.nodes {
		owned[other.id] = &topology.Slots{}
	}
	last, slots := "", owned[""]
	for slot, owner := range n.owner {
		if owner != last {
			last, slots = owner, owned[owner]
		}
		slots.Add(slot)
	}
	for _, other := range r.nodes {
		if !n.known[other.id] {
			continue
		}
		flags, primary := "master", "-"
		if other.primary != "" {
			flags, primary = "slave", other.primary
		}
		if other == n {
			flags = "myself," + flags
		} else if other.dead {
			flags += ",fail"
		}
		link := "connected"
		if other.unlinked && other != n {
			link = "disconnected"
		}
		fmt.Fprintf(&text, "%s %s@1 %s %s 0 0 %d %s", other.id, other.address, flags, primary,
			max(other.epoch, n.epochs[other.id]), link)
		if slots := owned[other.id]; !slots.Empty() {
			text.WriteString(" " + strings.ReplaceAll(slots.String(), ",", " "))
		}
		if other == n {
			for slot, to := range n.migrating {
				fmt.Fprintf(&text, " [%d->-%s]", slot, to)
			}
			for slot, from := range n.importing {
				fmt.Fprintf(&text, " [%d-<-%s]", slot, from)
			}
		}
		text.WriteString("\n")
	}
	return text.String()
}

// gossip has every primary announce its slots; the higher config epoch wins. A node that loses a slot deletes its keys.
func (r *redis) gossip() {
	for _, n := range r.nodes {
		for _, other := range r.nodes {
			if n.known[other.id] && other.known[n.id] && !n.dead && !other.dead {
				for id := range other.known {
					if third := r.find(id); !n.forgotten[id] && third.known[other.id] && len(third.known) > 1 {
						n.known[id] = true
					}
				}
			}
		}
	}
	for _, sender := range r.nodes {
		if sender.dead || sender.primary != "" {
			continue
		}
		for _, n := range r.nodes {
			if n == sender || n.dead || !n.known[sender.id] {
				continue
			}
			n.epochs[sender.id] = sender.epoch
			for slot, owner := range sender.owner {
				if owner != sender.id || n.owner[slot] == sender.id || n.importing[slot] != "" {
					continue
				}
				if current := n.owner[slot]; current == "" || n.epochOf(current) < sender.epoch {
					n.owner[slot] = sender.id
					if current == n.id && n.primary == "" {
						delete(n.keys, slot)
					}
				}
			}
		}
	}
}

func (n *node) epochOf(id string) uint64 {
	if id == n.id {
		return n.epoch
	}
	return n.epochs[id]
}

// fail kills a primary. A replica takes over at the next elect.
func (r *redis) fail(primary *node) {
	primary.dead = true
	r.orphans = append(r.orphans, primary)
}

// elect promotes replicas of failed primaries. As on real servers, they do not know which slots were open.
func (r *redis) elect() {
	for _, primary := range r.orphans {
		i := slices.IndexFunc(r.nodes, func(n *node) bool { return n.primary == primary.id && !n.dead })
		r.promote(r.nodes[i], primary)
	}
	r.orphans = nil
	for _, n := range r.nodes {
		if n.back {
			n.dead, n.back = false, false
			n.run++
		}
	}
}

func (r *redis) promote(n, primary *node) {
	r.epoch++
	n.primary, n.epoch = "", r.epoch
	primary.primary = n.id
	for slot := range n.owner {
		if n.owner[slot] == primary.id {
			n.owner[slot] = n.id
		}
	}
	for _, other := range r.nodes {
		if other.primary == primary.id {
			other.primary = n.id
		}
	}
	r.gossip()
}

// client reads or writes a key as an application would, following redirections from any node. An error means that the
// slot is not served.
func (r *redis) client(first, slot int, key, value string) (string, error) {
	n := r.nodes[first%len(r.nodes)]
	for n.dead || n.owner[slot] == "" && n.epoch == 0 { // skip new and removed nodes
		first++
		n = r.nodes[first%len(r.nodes)]
	}
	asking := false
	for range 8 {
		if n == nil || n.dead {
			return "", fmt.Errorf("slot %d: a client is sent to a node that is dead", slot)
		}
		mine := n.owner[slot] == n.id && n.primary == "" || asking && n.importing[slot] != ""
		_, here := n.keys[slot][key]
		switch {
		case mine && n.owner[slot] == n.id && !here && n.migrating[slot] != "":
			n, asking = r.find(n.migrating[slot]), true
		case mine:
			if value == "" {
				return n.keys[slot][key], nil
			}
			if n.keys[slot] == nil {
				n.keys[slot] = map[string]string{}
			}
			n.keys[slot][key] = value
			return value, nil
		case n.owner[slot] == "":
			return "", fmt.Errorf("slot %d: CLUSTERDOWN Hash slot not served", slot)
		default:
			n, asking = r.find(n.owner[slot]), false
		}
	}
	return "", fmt.Errorf("slot %d: a client is sent around in a circle", slot)
}
