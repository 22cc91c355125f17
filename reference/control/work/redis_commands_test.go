package work_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/control/topology"
	"github.com/clusterspec/clusterspec/reference/control/work"
)

// tell runs commands on a node.
func (r *redis) tell(name string, commands [][]string) ([]work.Reply, error) {
	n := r.find(name)
	if n == nil || n.dead {
		return nil, fmt.Errorf("connection refused")
	}
	replies := make([]work.Reply, len(commands))
	var done []string // results inside MULTI
	for i, command := range commands {
		switch command[0] {
		case "MULTI":
			done = []string{}
		case "EXEC":
			replies[i].List = done
		default:
			replies[i] = r.do(n, command)
			done = append(done, replies[i].Err+replies[i].Text)
		}
	}
	return replies, nil
}

// moveAtomically starts a migration, or returns its status.
func (r *redis) moveAtomically(n *node, command []string) work.Reply {
	if command[1] == "MIGRATESLOTS" {
		n.leaving = &leaving{to: command[len(command)-1], state: "snapshotting", looks: 3}
		for pair := range slices.Chunk(command[3:len(command)-2], 2) {
			n.leaving.ranges += pair[0] + "-" + pair[1] + " "
		}
		return work.Reply{Text: "OK"}
	}
	m := n.leaving
	if m == nil {
		return work.Reply{}
	}
	if m.looks--; m.looks == 0 {
		m.state = "success"
		slots, _ := topology.ParseSlots(strings.ReplaceAll(strings.TrimSpace(m.ranges), " ", ","))
		for slot := range slots.All() {
			r.find(m.to).keys[slot] = n.keys[slot]
			delete(n.keys, slot)
			for _, other := range r.nodes {
				other.owner[slot] = m.to
			}
		}
	}
	return work.Reply{List: []string{fmt.Sprintf(
		"[name x operation EXPORT slot_ranges %starget_node %s state %s message  cow_size 0]", m.ranges, m.to, m.state)}}
}

// leaving is an atomic migration in progress.
type leaving struct {
	ranges, to, state string
	looks             int // status queries until it completes
}

func refused(format string, args ...any) work.Reply {
	return work.Reply{Err: "ERR " + fmt.Sprintf(format, args...)}
}

func (r *redis) do(n *node, command []string) work.Reply {
	ok := work.Reply{Text: "OK"}
	if n.loading > 0 {
		n.loading--
		return work.Reply{Err: "LOADING Redis is loading the dataset in memory"}
	}
	switch command[0] {
	case "MIGRATE":
		return r.migrate(n, command)
	case "PING", "CONFIG":
		return ok
	case "INFO":
		return work.Reply{Text: map[bool]string{true: "role:master", false: "role:slave"}[n.primary == ""]}
	case "FUNCTION":
		return work.Reply{}
	case "SHUTDOWN":
		n.dead, n.back = true, true
		return ok
	case "CLUSTER":
	default:
		return refused("unknown command '%s'", command[0])
	}
	slot := 0
	if len(command) > 2 {
		slot, _ = strconv.Atoi(command[2])
	}
	switch command[1] {
	case "COUNTKEYSINSLOT":
		return work.Reply{Number: int64(len(n.keys[slot]))}
	case "GETKEYSINSLOT":
		maxKeys, _ := strconv.Atoi(command[3])
		var keys []string
		for key := range n.keys[slot] {
			keys = append(keys, key)
		}
		slices.Sort(keys)
		return work.Reply{List: keys[:min(maxKeys, len(keys))]}
	case "ADDSLOTS":
		if n.owner[slot] != "" {
			return refused("Slot %d is already busy", slot)
		}
		n.owner[slot] = n.id
		return ok
	case "SET-CONFIG-EPOCH":
		n.epoch = uint64(slot)
		return ok
	case "INFO":
		return work.Reply{Text: "cluster_state:ok"}
	case "NODES":
		return work.Reply{Text: r.clusterNodes(n)}
	case "BUMPEPOCH":
		r.epoch++
		n.epoch = r.epoch
		return ok
	case "MIGRATESLOTS", "GETSLOTMIGRATIONS":
		if r.whole {
			return r.moveAtomically(n, command)
		}
	case "SETSLOT":
		return r.setSlot(n, slot, command[3], command[4:])
	}
	return r.member(n, command[1], command[2:])
}

func (r *redis) setSlot(n *node, slot int, what string, args []string) work.Reply {
	if n.primary != "" {
		return refused("You can use SETSLOT only with masters.")
	}
	if len(args) > 0 && !n.known[args[0]] {
		return refused("Unknown node %s", args[0])
	}
	switch what {
	case "STABLE":
		delete(n.importing, slot)
		delete(n.migrating, slot)
	case "IMPORTING":
		if n.owner[slot] == n.id {
			return refused("I'm already the owner of hash slot %d", slot)
		}
		n.importing[slot] = args[0]
	case "MIGRATING":
		if n.owner[slot] != n.id {
			return refused("I'm not the owner of hash slot %d", slot)
		}
		n.migrating[slot] = args[0]
	case "NODE":
		if n.owner[slot] == n.id && args[0] != n.id && len(n.keys[slot]) > 0 {
			return refused("Can't assign hashslot %d to a different node while I still hold keys for this hash slot.",
				slot)
		}
		if args[0] == n.id && n.importing[slot] != "" && n.epoch < r.epoch {
			r.epoch++
			n.epoch = r.epoch
		}
		if args[0] == n.id {
			delete(n.importing, slot)
		}
		delete(n.migrating, slot)
		n.owner[slot] = args[0]
	}
	return work.Reply{Text: "OK"}
}

func (r *redis) migrate(n *node, command []string) work.Reply {
	target := r.find(command[1] + ":" + command[2])
	if target == nil || target.dead {
		return work.Reply{Err: "IOERR error or timeout connecting to the client"}
	}
	keys := command[slices.Index(command, "KEYS")+1:]
	for slot := range n.keys {
		for _, key := range keys {
			value, found := n.keys[slot][key]
			if !found {
				continue
			}
			if target.owner[slot] != target.id && target.importing[slot] == "" {
				return refused("Target instance replied with error: MOVED %d", slot)
			}
			if target.owner[slot] != target.id && r.find(target.owner[slot]).dead {
				return refused("Target instance replied with error: CLUSTERDOWN The cluster is down")
			}
			if _, twice := target.keys[slot][key]; twice && !slices.Contains(command, "REPLACE") {
				return refused("Target instance replied with error: BUSYKEY Target key name already exists.")
			}
			if target.keys[slot] == nil {
				target.keys[slot] = map[string]string{}
			}
			target.keys[slot][key] = value
			r.moved++
			delete(n.keys[slot], key)
		}
	}
	return work.Reply{Text: "OK"}
}

// member runs the commands that change membership and roles.
func (r *redis) member(n *node, what string, args []string) work.Reply {
	switch what {
	case "MEET":
		if other := r.find(args[0] + ":" + args[1]); other != nil && !other.dead {
			n.known[other.id], other.known[n.id] = true, true
		}
	case "FORGET":
		if !n.known[args[0]] {
			return refused("Unknown node %s", args[0])
		}
		delete(n.known, args[0])
		n.forgotten[args[0]] = true
	case "REPLICATE":
		if !n.known[args[0]] || r.find(args[0]).primary != "" {
			return refused("Unknown node %s", args[0])
		}
		n.primary, n.keys = args[0], r.find(args[0]).keys
	case "FAILOVER":
		if n.primary == "" {
			return refused("You should send CLUSTER FAILOVER to a replica")
		}
		r.promote(n, r.find(n.primary))
	case "RESET":
		n.known, n.primary, n.owner, n.epoch = map[string]bool{n.id: true}, "", [topology.SlotCount]string{}, 0
	default:
		return refused("unknown subcommand '%s'", what)
	}
	return work.Reply{Text: "OK"}
}
