package rule

import (
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// effect is what a command does to its node.
type effect int

const (
	reads      effect = iota
	configures        // it changes neither keys, nor roles, nor who owns a slot
	meets             // the node at the address other
	forgets           // the node other
	sets              // it gets other options
	restarts          // its keys are lost, unless it has files
	resets            // it leaves the cluster, and drops its keys
	replicates        // its keys are replaced by those of the node other
	promotes          // its keys replace those of the others in its shard; other is the mode
	assigns           // it gets slots without their keys
	claims            // the node other becomes the owner of slots
	sends             // keys go to the node with the id or address other
	receives          // keys come to it
	unknown
)

// change is what commands of one kind do.
type change struct {
	effect   effect
	other    string
	slots    topology.Slots
	name     string   // of the command
	options  []string // names and values, if it sets some
	isAtomic bool     // the slots follow their keys without a further command
}

// target returns the id of the node that becomes the owner of slots when a node gets the command, if any.
func (c change) target(node string) string {
	switch {
	case c.effect == sends && c.isAtomic:
		return c.other
	case c.isAtomic, c.effect == claims && c.other == node:
		return node
	}
	return ""
}

// Invalid is an argument with which a command is only tried: nodes check names and permissions before they refuse it.
const Invalid = "-1"

var reading = []string{
	"PING", "INFO", "MULTI", "EXEC", "ASKING", "EXISTS", "MEMORY USAGE", "CONFIG GET", "ACL LIST", "MODULE LIST",
	"FUNCTION LIST", "FUNCTION DUMP", "CLIENT LIST", "CLIENT SETNAME", "CLUSTER NODES", "CLUSTER INFO",
	"CLUSTER COUNTKEYSINSLOT", "CLUSTER GETKEYSINSLOT", "CLUSTER SLOT-STATS", "CLUSTER GETSLOTMIGRATIONS",
}

// Reads reports whether none of these commands changes a node.
func Reads(commands [][]string) bool { return len(changesOf(commands)) == 0 }

// IsGrave reports whether commands change roles or members, or delete keys. They need a view from just before, while a
// move sends too many for that.
func IsGrave(commands [][]string) bool {
	return slices.ContainsFunc(changesOf(commands), func(c change) bool {
		return c.isAtomic ||
			slices.Contains([]effect{meets, sets, restarts, resets, replicates, promotes, assigns}, c.effect)
	})
}

// IsFailover reports whether commands have a replica take over, for which the rule needs View.NodeTimeout.
func IsFailover(commands [][]string) bool {
	return slices.ContainsFunc(changesOf(commands), func(c change) bool { return c.effect == promotes })
}

// changesOf returns what commands do, with the slots of equal ones together.
func changesOf(commands [][]string) (all []change) {
	for _, command := range commands {
		one := changeOf(command)
		if one.effect == reads {
			continue
		}
		i := slices.IndexFunc(all, func(c change) bool { return c.effect == one.effect && c.other == one.other })
		if i < 0 {
			all = append(all, one)
		} else {
			all[i].slots, all[i].options = all[i].slots.Or(one.slots), slices.Concat(all[i].options, one.options)
		}
	}
	return all
}

func changeOf(command []string) change {
	name, args := command[0], command[1:]
	if len(args) > 0 && !slices.Contains([]string{"INFO", "EXISTS", "MIGRATE", "RESTORE-ASKING", "SHUTDOWN"}, name) {
		name, args = name+" "+args[0], args[1:]
	}
	arg := func(i int) string {
		if i < len(args) {
			return args[i]
		}
		return ""
	}
	c := change{name: name}
	switch {
	case slices.Contains(reading, name), isTried(name, args):
	case name == "MIGRATE":
		c.effect, c.other = sends, joinAddress(arg(0), arg(1))
	case name == "CLUSTER MEET":
		c.effect, c.other = meets, joinAddress(arg(0), arg(1))
	case name == "CLUSTER FORGET":
		c.effect, c.other = forgets, arg(0)
	case name == "CONFIG SET":
		c.effect, c.options = sets, args
	case name == "SHUTDOWN":
		c.effect = restarts
	case name == "CLUSTER RESET":
		c.effect = resets
	case name == "CLUSTER REPLICATE":
		c.effect, c.other = replicates, arg(0)
	case name == "CLUSTER FAILOVER":
		c.effect, c.other = promotes, arg(0)
	case name == "CLUSTER ADDSLOTS":
		c.effect, c.slots = assigns, slotsIn(arg(0), arg(0))
	case name == "CLUSTER SETSLOT":
		c.effect = map[string]effect{"NODE": claims, "MIGRATING": sends, "IMPORTING": receives}[arg(1)]
		c.other, c.slots = arg(2), slotsIn(arg(0), arg(0))
		if c.effect == reads {
			c.effect = configures
		}
	case name == "CLUSTER MIGRATESLOTS" && len(args) > 3:
		c.effect, c.other, c.slots, c.isAtomic = sends, arg(len(args)-1), slotsIn(args[1:len(args)-2]...), true
	case name == "CLUSTER MIGRATION" && arg(0) == "IMPORT":
		c.effect, c.slots, c.isAtomic = receives, slotsIn(args[1:]...), true
	case name == "CLUSTER MIGRATION" && arg(0) == "STATUS":
	case name == "CLUSTER MIGRATION" && arg(0) == "CANCEL", slices.Contains([]string{"CONFIG REWRITE",
		"FUNCTION RESTORE", "CLUSTER BUMPEPOCH", "CLUSTER SET-CONFIG-EPOCH", "CLUSTER CANCELSLOTMIGRATIONS"}, name):
		c.effect = configures
	default:
		c.effect = unknown
	}
	return c
}

// isTried reports whether a command has an invalid argument, or is a MIGRATE of no keys.
func isTried(name string, args []string) bool {
	const beforeKeys = 5 // arguments of MIGRATE
	switch {
	case name == "MIGRATE":
		return len(args) > beforeKeys && slices.Equal(args[beforeKeys:], []string{"COPY", "KEYS"})
	case name == "RESTORE-ASKING":
		return len(args) > 1 && args[1] == Invalid
	}
	return len(args) > 0 && args[0] == Invalid &&
		(name == "SHUTDOWN" || name == "CONFIG SET" || strings.HasPrefix(name, "CLUSTER "))
}

// slotsIn returns the slots of ranges, each given by its first and last.
func slotsIn(bounds ...string) (slots topology.Slots) {
	for pair := range slices.Chunk(bounds, 2) {
		first, _ := strconv.Atoi(pair[0])
		last, _ := strconv.Atoi(pair[len(pair)-1])
		for slot := max(first, 0); slot <= min(last, topology.SlotCount-1); slot++ {
			slots.Add(slot)
		}
	}
	return slots
}

func joinAddress(host, port string) string {
	if strings.Contains(host, ":") {
		return "[" + host + "]:" + port
	}
	return host + ":" + port
}
