package check

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/clusterspec/clusterspec/compose/wire"
)

// slotRules are about slots that do not have exactly one owner, which has all their keys.
func slotRules() []rule {
	return []rule{
		{"slots-contested", true,
			"Both accept writes for the same keys. When the conflict is resolved, the writes of one are lost.",
			slotsContested},
		{"slots-unserved", true,
			"Commands on keys of these slots fail with CLUSTERDOWN; with cluster-require-full-coverage, all commands " +
				"do.", slotsUnserved},
		{"slots-moving", false, "Until the move ends, clients may get ASK or TRYAGAIN for keys of these slots.",
			slotsMoving},
		{"slots-open", true,
			"Requests for migrated keys need an ASK redirection, and multi-key commands may fail with TRYAGAIN. The " +
				"slot stays open until it is fixed.", slotsOpen},
		{"keys-stray", true, "No client can read them, and newer servers delete them when they restart.", keysStray},
	}
}

// contest is two running primaries that claim the same slots.
type contest struct {
	a, b  *member
	slots []int
}

// contestedStake says why there is no command for nodes that claim the same slots.
const contestedStake = "as soon as two primaries with the same slot reach each other, the one with the lower config " +
	"epoch deletes its keys in that slot, and all keys if it is its last. Save both with BGSAVE and copy the " +
	"files first, to merge the keys yourself"

func (p *clusterView) contests() (all []contest) {
	var claims [wire.Slots]*member
	for _, m := range p.primaries() {
		for _, r := range m.Slots {
			for s := r.From; s <= min(r.To, wire.Slots-1); s++ {
				if other := claims[s]; other != nil {
					i := slices.IndexFunc(all, func(c contest) bool { return c.a == other && c.b == m })
					if i < 0 {
						i, all = len(all), append(all, contest{a: other, b: m})
					}
					all[i].slots = append(all[i].slots, s)
				}
				claims[s] = m
			}
		}
	}
	return all
}

func slotsContested(p *clusterView) (found []Finding) {
	for _, c := range p.contests() {
		found = append(found, Finding{
			Severity: Problem, Nodes: addrs(c.a, c.b), key: fmt.Sprint(c.a.ID, c.b.ID, c.slots[0]),
			explains: idsOf(c.a, c.b),
			What: fmt.Sprintf("%s and %s both serve %s: %s", c.a.Addr, c.b.Addr, count(len(c.slots), "slot"),
				slotList(c.slots)),
			Sure: "this is normal for a moment during a slot migration or a failover",
			How:  "no command is safe: " + contestedStake,
		})
	}
	return found
}

// seesAllSlots reports whether all primaries with slots answer.
func (p *clusterView) seesAllSlots() bool {
	return !slices.ContainsFunc(p.shards, func(s *shard) bool { return !s.primary.answers() })
}

// mayClaim reports whether a primary can raise its epoch without taking a slot from one that has keys in it.
func (p *clusterView) mayClaim() bool { return p.seesAllSlots() && len(p.contests()) == 0 }

// mayHold reports whether a primary has keys of a slot that is not its own, or that cannot be ruled out.
func (m *member) mayHold(slot int) bool {
	return !m.answers() || m.facts.keys == nil || m.facts.keys.foreign[slot] > 0 || m.facts.keys.hidden > 0
}

// foreignKeys returns how many keys a primary is known to have in slots that are not its own.
func (m *member) foreignKeys(slots []int) (sum int) {
	if m.answers() && m.facts.keys != nil {
		for _, slot := range slots {
			sum += int(m.facts.keys.foreign[slot])
		}
	}
	return sum
}

// ownerSeenBy returns the id of the owner of a slot in a node's view, or "".
func ownerSeenBy(m *member, slot int) string {
	if i := slices.IndexFunc(m.facts.View, func(line wire.NodeLine) bool { return line.Owns(slot) }); i >= 0 {
		return m.facts.View[i].ID
	}
	return ""
}

func slotsUnserved(p *clusterView) []Finding {
	var unserved []int
	for s, owner := range p.owners {
		if owner == nil {
			unserved = append(unserved, s)
		}
	}
	if len(unserved) == 0 {
		return nil
	}
	f := Finding{
		Severity: Problem, stops: true, key: strconv.Itoa(unserved[0]),
		What: fmt.Sprintf("%s not served by any node: %s", isOrAre(len(unserved), "slot"), slotList(unserved)),
		How: "find the node that has the keys of these slots. If the others have forgotten it, introduce it with " +
			"CLUSTER MEET; otherwise give it the slots with CLUSTER ADDSLOTS. Keys on any other node are lost then",
	}
	if len(p.shards) == 0 {
		f.How = "no cluster was formed yet, or this node has lost its files: add it to its cluster, or form a new one"
	}
	if keepers := p.keepers(); len(keepers) > 0 {
		f.How = "do not assign them yet: the last copy of their keys may be on " + names(keepers) + ", and a replica " +
			"discards its keys when it follows a new owner. Save them with BGSAVE and copy the file"
		if !slices.ContainsFunc(keepers, func(m *member) bool { return p.shardOf(p.actingFor(m)) != nil }) {
			f.How += ", or make that replica a primary with CLUSTER FAILOVER TAKEOVER, and check again; its primary " +
				"may then discard its own keys"
		}
		return []Finding{f}
	}
	heirs := p.heirs(unserved)
	for _, m := range p.members {
		slots := heirs[m]
		if len(slots) == 0 {
			continue
		}
		f.How = "give each slot to the node that has its keys or, without keys, to its former owner"
		taken := slices.DeleteFunc(slices.Clone(slots), func(slot int) bool { return ownerSeenBy(m, slot) == "" })
		if len(taken) > 0 {
			f.Do = append(f.Do, p.slotsCommand(m, "DELSLOTS", taken))
		}
		f.Do = append(f.Do, p.slotsCommand(m, "ADDSLOTS", slots), p.cli(m, "CLUSTER", "BUMPEPOCH"))
	}
	return []Finding{f}
}

// heirs distributes slots without an owner so that all their keys can be read. It returns nil if that is in doubt.
func (p *clusterView) heirs(slots []int) map[*member][]int {
	primaries := p.primaries()
	if len(primaries) == 0 || len(primaries) < len(only(p.members, (*member).isPrimary)) || !p.mayClaim() {
		return nil
	}
	heirs := map[*member][]int{}
	for _, slot := range slots {
		candidates := only(primaries, func(m *member) bool { return m.mayHold(slot) })
		if len(candidates) == 0 {
			// If no node names a former owner, that may be one that they have forgotten, and that still has the keys.
			for _, m := range p.running() {
				if former := p.byID[ownerSeenBy(m, slot)]; slices.Contains(primaries, former) {
					candidates = []*member{former}
				}
			}
		}
		if len(candidates) != 1 || candidates[0].facts.keys == nil {
			return nil
		}
		heirs[candidates[0]] = append(heirs[candidates[0]], slot)
	}
	return heirs
}

func isWith(m *member) func(wire.OpenSlot) bool {
	return func(open wire.OpenSlot) bool { return open.Node == m.ID }
}

// opening is some slots that are open in the same way.
type opening struct {
	slots      []int
	owner      *member
	migrating  []*member // primaries that send clients elsewhere
	importing  []*member
	targets    []*member // primaries other than the owner to which keys may have gone
	holders    []*member // those of the targets that may have keys
	operations []string  // of controllers that are at work on a target
}

// openings returns the open slots that have an owner. Valkey's replicas repeat the state of their primaries.
func (p *clusterView) openings() (all []*opening) {
	bySlot := map[int]*opening{}
	for _, m := range p.primaries() {
		for _, open := range m.Open {
			o := cmp.Or(bySlot[open.Slot], &opening{owner: p.owners[open.Slot]})
			bySlot[open.Slot] = o
			target := m
			if open.Migrating {
				o.migrating, target = append(o.migrating, m), p.actingFor(p.byID[open.Node])
			} else {
				o.importing = append(o.importing, m)
			}
			if target != nil && target != o.owner && !slices.Contains(o.targets, target) {
				o.targets = append(o.targets, target)
			}
			if target != nil && target.answers() {
				o.operations = append(o.operations, target.facts.moves.operations...)
			}
		}
	}
	for _, slot := range slices.Sorted(maps.Keys(bySlot)) {
		o := bySlot[slot]
		if o.owner == nil {
			continue
		}
		o.holders = only(unique(slices.Concat(o.targets, o.migrating)), func(m *member) bool {
			return m != o.owner && m.mayHold(slot)
		})
		i := slices.IndexFunc(all, o.resembles)
		if i < 0 {
			i, all = len(all), append(all, o)
		}
		all[i].slots, all[i].holders = append(all[i].slots, slot), unique(append(all[i].holders, o.holders...))
	}
	return all
}

func (o *opening) resembles(other *opening) bool {
	return o.owner == other.owner && slices.Equal(o.migrating, other.migrating) &&
		slices.Equal(o.importing, other.importing) && slices.Equal(o.targets, other.targets)
}

// actingFor returns the primary that has the keys of a node: itself, or the one that it has failed over to.
func (p *clusterView) actingFor(m *member) *member {
	if m != nil && !m.isPrimary() {
		return p.byID[m.PrimaryID]
	}
	return m
}

// mover says who is moving the slots, or "".
func (o *opening) mover() string {
	if len(o.operations) > 0 {
		return "operation " + list(slices.Compact(slices.Sorted(slices.Values(o.operations)))) + " of a controller"
	}
	if slices.ContainsFunc(o.migrating, func(m *member) bool { return m.facts.moves.advancing }) {
		return "a client that sends MIGRATE"
	}
	return ""
}

func slotsMoving(p *clusterView) (found []Finding) {
	const wait = "let it finish, and do not change these slots meanwhile"
	for _, o := range p.openings() {
		if o.mover() != "" {
			found = append(found, Finding{
				Severity: Advice, Nodes: addrs(o.nodes()...), How: wait,
				What: fmt.Sprintf("%s being moved by %s: %s", isOrAre(len(o.slots), "slot"), o.mover(), o.describe()),
			})
		}
	}
	if atomic := only(p.primaries(), func(m *member) bool { return m.facts.moves.atomic }); len(atomic) > 0 {
		found = append(found, Finding{Severity: Advice, Nodes: addrs(atomic...), How: wait,
			What: "an atomic slot migration is running on " + names(atomic)})
	}
	return found
}

func (o *opening) nodes() []*member { return unique(slices.Concat(o.migrating, o.importing)) }

// describe names the slots and the nodes on which they are open.
func (o *opening) describe() string {
	var sides []string
	if len(o.migrating) > 0 {
		sides = append(sides, "migrating on "+names(o.migrating))
	}
	if len(o.importing) > 0 {
		sides = append(sides, "importing on "+names(o.importing))
	}
	return slotList(o.slots) + ", " + list(sides)
}

func slotsOpen(p *clusterView) (found []Finding) {
	for _, o := range p.openings() {
		if o.mover() != "" {
			continue
		}
		f := Finding{
			Severity: Risk, Nodes: addrs(o.nodes()...), key: fmt.Sprint(o.slots[0]),
			What: fmt.Sprintf("%s open: %s", isOrAre(len(o.slots), "slot"), o.describe()),
			Sure: "no migration was seen to make progress; if one is only waiting, let it finish",
		}
		for _, m := range o.holders {
			keys := m.foreignKeys(o.slots)
			if keys > 0 {
				f.What += fmt.Sprintf("; %s has %s there", m.Addr, count(keys, "key"))
			}
			if keys > 0 && !(slices.Contains(o.migrating, o.owner) && slices.Contains(o.importing, m)) {
				f.Severity, f.What = Problem, f.What+" that no client can read"
			}
		}
		// a primary that is importing a slot ignores changes of its owner, and stops if the old one fails over
		if stopped := only(o.importing, func(m *member) bool {
			return m.facts.State["cluster_state"] == "fail" && ownerSeenBy(m, o.slots[0]) != o.owner.ID
		}); len(stopped) > 0 {
			f.Severity, f.stops, f.What = Problem, true, f.What+"; "+names(stopped)+" therefore serves no slot at all"
		}
		f.How, f.Do = p.closing(o)
		found = append(found, f)
	}
	return found
}

// mergeStake says what happens when keys that clients could not read join those that they can.
const mergeStake = ". A key that is on both nodes keeps the value that clients see now; one that they have deleted " +
	"since it was copied returns"

// closing returns the way to close open slots. It only undoes a migration where no key is and none can arrive.
func (p *clusterView) closing(o *opening) (how string, commands []string) {
	receivers := o.holders
	for _, m := range o.importing {
		if m != o.owner && slices.ContainsFunc(o.owner.Open, isWith(m)) && slices.Contains(o.migrating, o.owner) {
			receivers = unique(append(slices.Clone(receivers), m)) // clients create keys there at any time
		}
	}
	const stake = ": after CLUSTER SETSLOT STABLE, no client could read the keys that have moved"
	down := only(append([]*member{o.owner}, receivers...), func(m *member) bool { return !m.answers() })
	if len(down) > 0 {
		return "bring " + names(down) + " back first" + stake, nil
	}
	if first := p.replicaStake(append([]*member{o.owner}, o.targets...)...); first != "" {
		return "leave the slots open for now: " + first, nil
	}
	if slices.Contains(o.migrating, o.owner) && p.migratesTo(o.owner, o.slots[0]) == nil {
		return "find the target, which no node knows, and introduce it with CLUSTER MEET" + stake, nil
	}
	if first := p.moveStake(o.owner); first != "" && len(receivers) > 0 {
		return "do not finish the migration yet: " + first, nil
	}
	if len(receivers) > 1 {
		return "no command is safe, since " + names(receivers) + " may all have keys of these slots. " +
			"Bring them to one node with MIGRATE" + stake, nil
	}
	for _, m := range o.nodes() {
		if slices.Contains(receivers, m) || m == o.owner && slices.Contains(receivers, p.migratesTo(m, o.slots[0])) {
			continue // the move goes on from this state
		}
		for _, slot := range o.slots {
			commands = append(commands, p.cli(m, "CLUSTER", "SETSLOT", strconv.Itoa(slot), "STABLE"))
		}
	}
	if len(receivers) == 0 {
		return "all keys are on " + o.owner.Addr + ", so undo the migration", commands
	}
	if !slices.Contains(o.importing, receivers[0]) { // until then, newer servers hide its keys from the controller
		for _, slot := range o.slots {
			commands = append(commands,
				p.cli(receivers[0], "CLUSTER", "SETSLOT", strconv.Itoa(slot), "IMPORTING", o.owner.ID))
		}
	}
	how = "finish the migration to " + receivers[0].Addr
	if !slices.Contains(o.migrating, o.owner) || !slices.Contains(o.importing, receivers[0]) {
		how += mergeStake
	}
	return how, append(commands, p.move(o.slots, receivers[0]))
}

// migratesTo returns the primary to which a node migrates a slot, or nil.
func (p *clusterView) migratesTo(m *member, slot int) *member {
	for _, open := range m.Open {
		if open.Slot == slot && open.Migrating {
			return p.actingFor(p.byID[open.Node])
		}
	}
	return nil
}

func keysStray(p *clusterView) (found []Finding) {
	expected := map[*member][]int{} // slotsOpen reports keys in these slots
	for _, o := range p.openings() {
		for _, m := range o.holders {
			expected[m] = append(expected[m], o.slots...)
		}
	}
	for _, m := range unexplained(p.primaries()) {
		if m.facts.keys == nil || m.facts.moves.atomic {
			continue
		}
		slots := slices.DeleteFunc(slices.Sorted(maps.Keys(m.facts.keys.foreign)), func(slot int) bool {
			return p.owners[slot] == nil || slices.Contains(expected[m], slot)
		})
		f := Finding{Severity: Problem, Nodes: addrs(m), key: m.ID}
		if hidden := int(m.facts.keys.hidden); len(slots) > 0 {
			f.What = fmt.Sprintf("%s has %s in slots that it does not serve: %s", m.Addr,
				count(m.foreignKeys(slots), "key"), slotList(slots))
			f.key += fmt.Sprint(slots[0])
			f.How, f.Do = p.recovering(m, slots)
		} else if hidden > 0 && len(expected[m]) == 0 && !slices.Contains(p.owners[:], nil) {
			f.What = fmt.Sprintf("%s has %s in slots that it does not serve", m.Addr, count(hidden, "key"))
			f.How = "do not restart it. This server does not tell their slots: look for migrations in its log, and " +
				"bring these slots to it with CLUSTER SETSLOT IMPORTING and clusterspec ctl move"
		} else {
			continue
		}
		if m.SlotCount() == 0 {
			f.explains = idsOf(m) // it is not idle
		}
		found = append(found, f)
	}
	return found
}

// recovering returns the way to make the keys readable that a primary has in slots of others.
func (p *clusterView) recovering(m *member, slots []int) (how string, commands []string) {
	for _, slot := range slots {
		holders := only(p.primaries(), func(other *member) bool { return other.foreignKeys([]int{slot}) > 0 })
		if owner := p.owners[slot]; len(holders) > 1 || !owner.answers() || p.isOpen(slot) {
			return fmt.Sprintf("do not restart it. No command is safe while slot %d is open, has keys on a "+
				"third node, or its owner is down", slot), nil
		}
		if first := cmp.Or(p.replicaStake(p.owners[slot], m), p.moveStake(p.owners[slot])); first != "" {
			return "do not restart it, and do not move these slots to it yet: " + first, nil
		}
		// this tells the controller that the keys are wanted; its --force would also accept evictions
		commands = append(commands, p.cli(m, "CLUSTER", "SETSLOT", strconv.Itoa(slot), "IMPORTING", p.owners[slot].ID))
	}
	return "move these slots to it" + mergeStake, append(commands, p.move(slots, m))
}

// isOpen reports whether any primary is migrating or importing a slot.
func (p *clusterView) isOpen(slot int) bool {
	return slices.ContainsFunc(p.members, func(m *member) bool {
		return m.isPrimary() && slices.ContainsFunc(m.Open, func(open wire.OpenSlot) bool { return open.Slot == slot })
	})
}
