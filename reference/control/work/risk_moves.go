package work

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/control/internal/rule"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// moves examines each pair of nodes between which slots are to move.
func (e *examiner) moves() error {
	incoming := map[string]topology.Slots{}
	for _, move := range e.op.Moves {
		incoming[move.To] = incoming[move.To].Or(move.Slots)
	}
	for _, id := range slices.Sorted(maps.Keys(incoming)) {
		target := e.seen.Node(id)
		if target == nil || !target.Answers {
			continue // the operation waits for it
		}
		var all weight
		for _, source := range answering(e.seen) {
			slots := incoming[id].And(source.Slots)
			if source == target || slots.Empty() {
				continue
			}
			if target.Slots.Empty() && source.Slots.Without(e.op.Slots()).Empty() {
				e.warn("%s has no slots, and gets some of %s: if it was drained to be removed, remove it first",
					target.Address, source.Address)
			}
			found, err := e.pair(source, target, slots)
			if refused := (*refusal)(nil); errors.As(err, &refused) && isDenied(refused.reply) {
				e.risk("permission", "%v", refused)
			} else if err != nil {
				return err
			}
			all.bytes, all.most = all.bytes+found.bytes, max(all.most, found.most)
		}
		if free := room(target.Stats); target.Stats.MaxMemory > 0 && all.bytes > 0 && all.need() > free {
			e.risk("memory", "%v: it would evict keys or refuse writes",
				&noRoom{node: target.Address, need: all.need(), free: free})
		}
	}
	return nil
}

// pair examines the slots that move from one node to another, and returns their weight.
func (e *examiner) pair(source, target *topology.Member, slots topology.Slots) (weight, error) {
	found, err := e.keysOf(source, target, slots)
	if err != nil {
		return found, err
	}
	return found, errors.Join(e.strayKeys(source, target, slots), e.commandsOf(source, target, found),
		e.writable(source), e.writable(target), e.sameFunctions(source, target), e.sameUsers(source, target))
}

// keysOf looks for keys that the target cannot take.
func (e *examiner) keysOf(source, target *topology.Member, slots topology.Slots) (weight, error) {
	timeout, err := e.option(source, "cluster-node-timeout", untold)
	if err != nil {
		return weight{}, err
	}
	largest := timeout * bytesPerSecond / 1000
	if timeout == untold {
		largest = bytesPerSecond // hardly any cluster has less than a second
	}
	var sample int64 // with one key of each slot, unless the sizes can matter
	if target.Stats.MaxMemory > 0 || source.Stats.Memory > min(largest, bigKeyBytes) {
		sample = sampledKeys
	}
	found, err := e.weighSlots(source, slots, sample)
	if err != nil {
		return found, err
	}
	if found.denied != "" && sample > 0 {
		e.unchecked("sizes of the keys", source, found.denied)
	}
	if found.most > largest && timeout == untold {
		e.risk(rule.Unchecked, "the key %.80q on %s has %s, and the node does not tell whether its node timeout "+
			"allows for moving that", found.heaviest, source.Address, size(found.most))
	} else if found.most > largest {
		e.risk("large-key", "the key %.80q on %s has %s: moving it could block both nodes for longer than the node "+
			"timeout", found.heaviest, source.Address, size(found.most))
	}
	slices.SortStableFunc(found.big, func(a, b bigKey) int { return cmp.Compare(b.bytes, a.bytes) })
	for _, key := range found.big {
		if warning := key.warning(source, target, e.found.Unchecked); warning != "" {
			e.warn("%s", warning)
		}
	}
	e.readable(source, target)
	for _, database := range found.databases {
		err := e.checkDatabase(target, database)
		if errors.As(err, new(*noDatabase)) {
			e.risk("database", "%s has keys in database %d, and %v", source.Address, database, err)
		} else if err != nil {
			return found, err
		}
	}
	return found, nil
}

// strayKeys looks for leftovers at the target, which clients would see again. In open slots they are expected.
func (e *examiner) strayKeys(source, target *topology.Member, slots topology.Slots) error {
	for _, open := range e.seen.Open {
		slots.Remove(open.Slot)
	}
	keys, used, err := e.countKeys(target, slots)
	if keys > 0 {
		e.risk("stray-keys", "%s has %d keys in slots %s of %s, which would become visible", target.Address, keys, used,
			source.Address)
	} else if err == nil {
		return e.hiddenKeys(target)
	}
	return err
}

// hiddenKeys looks for keys in slots that a primary neither owns nor imports. From 8.4 on Redis counts none there, so
// they only show in the total, and their slots are unknown. One transaction has both, since clients write.
func (e *examiner) hiddenKeys(node *topology.Member) error {
	if isValkey(node) || rule.Release(node.Stats.Version) < 804 || node.Stats.Keys == 0 {
		return nil
	}
	counted := node.Slots
	for slot := range node.Importing {
		counted.Add(slot)
	}
	replies, err := e.ask(node.ID, node.Address, slices.Concat(
		[][]string{{"MULTI"}, {"INFO", "keyspace"}, {"CLUSTER", "INFO"}, {"CLUSTER", "NODES"}},
		forEach(counted, "CLUSTER", "COUNTKEYSINSLOT"), [][]string{{"EXEC"}})...)
	if err != nil {
		return err
	}
	exec := replies[len(replies)-1]
	if len(exec.List) != 3+counted.Count() {
		e.risk(rule.Unchecked, "%s does not tell whether it has keys in slots of others: %s", node.Address, exec.Err)
		return nil
	}
	var hidden int64
	_, total, _ := strings.Cut(exec.List[0], "db0:keys=")
	_, _ = fmt.Sscanf(total, "%d", &hidden) // 0 if there are none
	for _, count := range exec.List[3:] {
		keys, _ := strconv.ParseInt(count, 10, 64)
		hidden -= keys
	}
	view, err := topology.ParseView(exec.List[2], node.Address)
	if err != nil {
		return err
	}
	own := view.Node(view.Self)
	isSteady := own.Slots == node.Slots && maps.Equal(own.Importing, node.Importing)
	if hidden > 0 && isSteady && !migrates.MatchString(exec.List[1]) {
		e.risk("stray-keys", "%s has %d keys in slots that it does not own, and does not tell in which", node.Address,
			hidden)
	}
	return nil
}

// migrates finds in CLUSTER INFO that keys arrive or leave by an atomic migration.
var migrates = regexp.MustCompile(`cluster_slot_migration_active_(tasks|trim_running):[1-9]`)

// commandsOf tries the commands that move keys one by one, unless the nodes need none of them.
func (e *examiner) commandsOf(source, target *topology.Member, found weight) error {
	if atomic, err := e.atomicSupport(source, target); atomic != nil || err != nil {
		return err
	}
	ofTarget := [][]string{trySetSlot}
	if found.bytes > 0 {
		ofTarget = append(ofTarget, []string{"RESTORE-ASKING", found.heaviest, rule.Invalid, ""})
	}
	tryMigrate := migration(target, transfer{}, migrateTimeout, "COPY") // of no keys
	return errors.Join(e.permitted(target, ofTarget...), e.permitted(source, trySetSlot, tryMigrate))
}

// writable looks for a node that refuses writes.
func (e *examiner) writable(node *topology.Member) error {
	good, least, err := e.replicasToWrite(node)
	if err != nil {
		return err
	} else if good < least {
		e.risk("writes", "%s has too few replicas for its min-replicas-to-write", node.Address)
	}
	replies, err := e.sendCommands(node, []string{"INFO", "persistence"})
	if err != nil {
		return err
	}
	if containsAny(replies[0].Text, "aof_last_write_status:err", "rdb_last_bgsave_status:err") {
		e.risk("writes", "%s cannot write to its disk, and may refuse writes", node.Address)
	}
	return nil
}

// sameFunctions looks for function libraries that the target lacks or has in another version.
func (e *examiner) sameFunctions(source, target *topology.Member) error {
	var code [2]map[string]string // by the name of the library
	for i, node := range []*topology.Member{source, target} {
		replies, err := e.ask(node.ID, node.Address, []string{"FUNCTION", "LIST", "WITHCODE"})
		switch {
		case err != nil:
			return err
		case replies[0].Err == "":
		case source.Stats.Libraries > target.Stats.Libraries:
			e.risk("functions", "%s has fewer function libraries than %s", target.Address, source.Address)
			return nil
		case source.Stats.Libraries > 0:
			e.unchecked("functions", node, replies[0].Err)
			return nil
		}
		code[i] = map[string]string{}
		for _, library := range replies[0].List {
			name, _, _ := strings.Cut(strings.TrimPrefix(library, "[library_name "), " ")
			_, code[i][name], _ = strings.Cut(library, " library_code ")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(code[0])) {
		if theirs, found := code[1][name]; !found || theirs != code[0][name] {
			e.risk("functions", "the function library %.80q of %s is missing or different on %s", name, source.Address,
				target.Address)
		}
	}
	return nil
}
