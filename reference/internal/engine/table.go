package engine

import (
	"encoding/binary"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/acl"
)

// groups has the commands that do not belong to a data type, one list per file.
var groups = [][]Command{
	connectionCommands, clusterFlagCommands, clientCommands, trackingCommands, transactionCommands, pubsubCommands,
	keyCommands, objectCommands, expiryCommands, databaseCommands, sortCommands, scriptCommands, functionCommands,
	configCommands, timeCommands, saveCommands, shutdownCommands, infoCommands, introspectionCommands, debugCommands,
	slowlogCommands, commandlogCommands, hotkeysCommands, latencyCommands, monitorCommands, memoryCommands,
	doctorCommands, moduleCommands, aclCommands, clusterCommands, clusterAdminCommands, clusterScanCommands,
	moveCommands, pullCommands, slotStatsCommands, replicationCommands, waitaofCommands, migrateCommands, dumpCommands,
}

// table finds commands by name. It is built once and never changes.
var table commandTable

// Install builds the table from the engine's own commands and those of the data types. Package command calls it once,
// when the program starts.
func Install(dataTypes ...[]Command) { table.build(slices.Concat(groups, dataTypes)) }

// All returns the commands by name, each followed by its subcommands.
func All() []*Command {
	var all []*Command
	for _, cmd := range table.all {
		all = append(append(all, cmd), cmd.subcommands...)
	}
	return all
}

// commandTable has all commands in a map. Commands with short names, which include those where speed matters, are also
// in a hash table whose keys are names packed into 64 bits.
type commandTable struct {
	all    []*Command // without subcommands, by name
	rows   int        // number of rows, including subcommands
	byName map[string]*Command
	rules  *acl.Commands // the commands as package acl needs them

	packed []packedCommand
}

// packedCommand is a command with its packed name.
type packedCommand struct {
	word uint64
	cmd  *Command
}

// packedBytes is the longest name that can be packed.
const packedBytes = 8

// lookup finds the command of a request, or the subcommand if the first argument is a container. container is set if
// the second argument is not one of its subcommands.
func (t *commandTable) lookup(args [][]byte) (cmd, container *Command) {
	cmd = t.command(args[0])
	if cmd == nil || cmd.subcommands == nil || len(args) == 1 {
		return cmd, nil
	}
	for _, sub := range cmd.subcommands {
		if Is(args[1], sub.Name[len(cmd.Name)+1:]) {
			return sub, nil
		}
	}
	return nil, cmd
}

// command finds a top-level command by its name in any case. It does not allocate.
func (t *commandTable) command(name []byte) *Command {
	if len(name) <= packedBytes {
		word := packName(name)
		for i := packedPlace(word); t.packed[i].cmd != nil; i = (i + 1) % packedPlaces {
			if entry := &t.packed[i]; entry.word == word {
				return entry.cmd
			}
		}
	}
	return t.mapped(name)
}

// mapped finds the commands that are not packed.
func (t *commandTable) mapped(name []byte) *Command {
	var lower [maxNameBytes]byte
	if len(name) > len(lower) {
		return nil
	}
	for i, b := range name {
		if b == '|' {
			return nil // subcommands are looked up with two arguments
		}
		lower[i] = ToLower(b)
	}
	return t.byName[string(lower[:len(name)])]
}

// maxNameBytes bounds the name of a command. Some are renamed to a secret hash.
const maxNameBytes = 128

// packName packs a name of at most eight letters into a word, ignoring case. Setting the case bit maps no other byte to
// a lower-case letter, so names of letters cannot collide with others.
func packName(name []byte) uint64 {
	const caseBits = 0x2020202020202020
	n := len(name)
	var word uint64
	switch {
	case n >= 4: // the two halves overlap
		word = uint64(binary.LittleEndian.Uint32(name)) | uint64(binary.LittleEndian.Uint32(name[n-4:]))<<(8*(n-4)&63)
	case n > 0:
		word = uint64(name[0]) | uint64(name[n/2])<<(8*(n/2)) | uint64(name[n-1])<<(8*(n-1)&63)
	}
	return word | caseBits>>(8*uint(packedBytes-n))
}

// build fills the table, and panics if rows contradict each other.
func (t *commandTable) build(groups [][]Command) {
	t.byName = make(map[string]*Command)
	for _, group := range groups {
		for i := range group {
			t.add(&group[i])
		}
	}
	for _, cmd := range t.byName {
		if container, _, ok := strings.Cut(cmd.Name, "|"); ok {
			parent := t.byName[container]
			if parent == nil {
				panic("no container for " + cmd.Name)
			}
			parent.subcommands = append(parent.subcommands, cmd)
		} else {
			t.all = append(t.all, cmd)
		}
	}
	byName := func(a, b *Command) int { return strings.Compare(a.Name, b.Name) }
	slices.SortFunc(t.all, byName)
	for _, cmd := range t.all {
		slices.SortFunc(cmd.subcommands, byName)
	}
	t.pack()
	known := make([]acl.Command, t.rows)
	for _, cmd := range t.byName {
		known[cmd.index] = acl.Command{Name: cmd.Name, Categories: cmd.Categories()}
	}
	for _, cmd := range absentCommands {
		if t.byName[cmd.Name] == nil {
			known = append(known, cmd)
		}
	}
	var names []string
	for _, category := range categories {
		names = append(names, category.name)
	}
	t.rules = acl.NewCommands(known)
	t.rules.Order(names)
}

// add adds a row.
func (t *commandTable) add(cmd *Command) {
	if t.byName[cmd.Name] != nil {
		panic("two rows for " + cmd.Name)
	}
	cmd.index, cmd.quick, cmd.event = t.rows, cmd.isQuick(), eventOf(cmd)
	t.rows++
	t.byName[cmd.Name] = cmd
}

const (
	packedBits = 11
	// several times the number of short names, so that most have no collision
	packedPlaces = 1 << packedBits
)

// packedPlace returns the home position of a packed name (Fibonacci hashing).
func packedPlace(word uint64) uint64 {
	const goldenRatio = 0x9E3779B97F4A7C15
	return word * goldenRatio >> (64 - packedBits)
}

// packable reports whether a name can be packed: it is short and has only letters, as the case bit is set in every
// byte.
func packable(name string) bool {
	return len(name) <= packedBytes && strings.Trim(name, "abcdefghijklmnopqrstuvwxyz") == ""
}

// pack inserts the short names with linear probing.
func (t *commandTable) pack() {
	t.packed = make([]packedCommand, packedPlaces)
	for name, cmd := range t.byName {
		if !packable(name) {
			continue
		}
		word := packName([]byte(name))
		i := packedPlace(word)
		for t.packed[i].cmd != nil {
			i = (i + 1) % packedPlaces
		}
		t.packed[i] = packedCommand{word, cmd}
	}
}
