package topology

import (
	"fmt"
	"hash/fnv"
	"slices"
	"strings"
)

// Cluster is the merged view of all nodes that answered.
type Cluster struct {
	Nodes []Member // sorted by address
	Views map[string]*View
	Owner [SlotCount]string // by majority of the primaries; empty for a slot without an owner
	Open  []OpenSlot
	// Disagree describes where nodes see the cluster differently.
	Disagree []string
}

// Member is a node of the cluster: as it describes itself if it answers, else as the others do.
type Member struct {
	Node
	Answers bool
	Trouble string // why it does not answer
	Stats   Stats
}

// Stats are figures from a node's INFO.
type Stats struct {
	Keys      int64 // in all databases
	Memory    int64
	Commands  int64 // per second
	Offset    int64 // replication offset
	LinkUp    bool  // a replica's link to its primary is up
	Version   string
	Run       string // run id, which changes at each restart
	MaxMemory int64
	State     string // cluster_state, or "loading"; empty if unknown

	Evicted    int64 // keys since the start
	Replicas   int64 // connected ones
	Libraries  int64 // of functions
	AppendOnly bool
	Reference  bool // it is clusterspec's reference, whose version is that of the Redis it replies like
}

// OpenSlot is a migrating or importing slot, as one of the two nodes reports it.
type OpenSlot struct {
	Slot     int
	At       string // the node that reports it
	From, To string
}

// Answer is the result of querying one node.
type Answer struct {
	Address string // where it was queried
	View    *View
	Stats   Stats
	Trouble string // the error, if there is no View
}

// Merge combines all answers into one picture.
func Merge(answers []Answer) *Cluster {
	c := &Cluster{Views: map[string]*View{}}
	members := map[string]*Member{}
	troubles := map[string]string{}
	for _, answer := range knownAnswers(answers) {
		if answer.View == nil {
			troubles[answer.Address] = answer.Trouble
			continue
		}
		c.Views[answer.View.Self] = answer.View
		own := *answer.View.Node(answer.View.Self)
		members[own.ID] = &Member{Node: own, Answers: true, Stats: answer.Stats}
	}
	for _, view := range distinct(c.sortedViews()) {
		for i := range view.Nodes {
			node := &view.Nodes[i]
			if known := members[node.ID]; known == nil {
				members[node.ID] = &Member{Node: *node, Trouble: troubles[node.Address]}
			} else if !known.Answers && node.Epoch > known.Epoch {
				known.Node = *node
			} else if known.Answers && node.Failed() && !known.Failed() {
				known.Flags = append(slices.Clone(known.Flags), "fail")
			}
		}
	}
	for _, member := range members {
		member.Flags = without(member.Flags, "myself")
		if member.Address == "" {
			member.Trouble = "node " + member.ID + " is gone: another one answers at its address"
		}
		c.Nodes = append(c.Nodes, *member)
	}
	slices.SortFunc(c.Nodes, func(a, b Member) int { return strings.Compare(a.Address+a.ID, b.Address+b.ID) })
	c.decideOwners()
	c.collectOpen()
	return c
}

// knownAnswers drops nodes that no other node knows, such as a removed one. The last node of a cluster is such a node
// too, so if the others know no slots, the first one that does remains; failing that, the first that answers.
func knownAnswers(answers []Answer) []Answer {
	known := map[string]bool{}
	var views []*View
	for _, answer := range answers {
		if answer.View == nil {
			continue
		}
		views = append(views, answer.View)
		for i := range answer.View.Nodes {
			if id := answer.View.Nodes[i].ID; id != answer.View.Self {
				known[id] = true
			}
		}
	}
	for _, wanted := range []func(*View) bool{(*View).knowsSlots, func(*View) bool { return true }} {
		if i := slices.IndexFunc(views, wanted); i >= 0 {
			if !slices.ContainsFunc(views, func(v *View) bool { return known[v.Self] && wanted(v) }) {
				known[views[i].Self] = true
			}
			break
		}
	}
	return slices.DeleteFunc(slices.Clone(answers), func(a Answer) bool { return a.View != nil && !known[a.View.Self] })
}

func (v *View) knowsSlots() bool {
	return slices.ContainsFunc(v.Nodes, func(n Node) bool { return !n.Slots.Empty() })
}

func without(flags []string, flag string) []string {
	return slices.DeleteFunc(slices.Clone(flags), func(f string) bool { return f == flag })
}

func (c *Cluster) sortedViews() []*View {
	views := make([]*View, 0, len(c.Views))
	for _, view := range c.Views {
		views = append(views, view)
	}
	slices.SortFunc(views, func(a, b *View) int { return strings.Compare(a.Self, b.Self) })
	return views
}

// distinct drops views that share their list of nodes with an earlier one.
func distinct(views []*View) []*View {
	seen := map[*Node]bool{}
	return slices.DeleteFunc(slices.Clone(views), func(v *View) bool {
		list := &v.Nodes[0] // a view always contains the node itself
		again := seen[list]
		seen[list] = true
		return again
	})
}

// decideOwners takes the owner that most primaries name, since a replica may lag behind. On a tie the higher config
// epoch wins, as in the cluster itself.
func (c *Cluster) decideOwners() {
	var voters []*View
	for _, view := range c.sortedViews() {
		if view.Node(view.Self).IsPrimary() {
			voters = append(voters, view)
		}
	}
	if len(voters) == 0 {
		voters = c.sortedViews()
	}
	if len(voters) == 0 {
		return
	}
	disputed := disputes(distinct(voters))
	for i := range voters[0].Nodes {
		node := &voters[0].Nodes[i]
		for slot := range node.Slots.Without(disputed).All() {
			c.Owner[slot] = node.ID
		}
	}
	for slot := range disputed.All() {
		c.Owner[slot] = majority(voters, slot)
	}
	c.findDisagreement()
}

// disputes returns the slots that the views do not all give to the same node.
func disputes(views []*View) Slots {
	var disputed Slots
	first := views[0].owned()
	for _, view := range views[1:] {
		other := view.owned()
		for id, slots := range first {
			disputed = disputed.Or(slots.Without(other[id]))
		}
		for id, slots := range other {
			disputed = disputed.Or(slots.Without(first[id]))
		}
	}
	return disputed
}

// owned maps each node with slots to them.
func (v *View) owned() map[string]Slots {
	owned := map[string]Slots{}
	for i := range v.Nodes {
		if !v.Nodes[i].Slots.Empty() {
			owned[v.Nodes[i].ID] = v.Nodes[i].Slots
		}
	}
	return owned
}

func majority(views []*View, slot int) string {
	votes, epochs := map[string]int{}, map[string]uint64{}
	for _, view := range views {
		if node := view.Node(view.Owner(slot)); node != nil {
			votes[node.ID]++
			epochs[node.ID] = max(epochs[node.ID], node.Epoch)
		}
	}
	best := ""
	for id := range votes {
		if best == "" || votes[id] > votes[best] ||
			votes[id] == votes[best] && (epochs[id] > epochs[best] || epochs[id] == epochs[best] && id < best) {
			best = id
		}
	}
	return best
}

// findDisagreement compares each view with the majority: slots that it gives to another owner, and nodes that it does
// not know.
func (c *Cluster) findDisagreement() {
	owned := c.owned()
	found := map[*Node][]string{} // by the first element of a view's list of nodes
	for _, view := range c.sortedViews() {
		list := &view.Nodes[0]
		if _, known := found[list]; !known {
			found[list] = c.differences(view, owned)
		}
		for _, difference := range found[list] {
			c.Disagree = append(c.Disagree, c.Name(view.Self)+" "+difference)
		}
	}
}

// differences describes where a view differs from the majority.
func (c *Cluster) differences(view *View, owned map[string]Slots) (found []string) {
	var other, covered Slots
	for i := range view.Nodes {
		node := &view.Nodes[i]
		other = other.Or(node.Slots.Without(owned[node.ID]))
		covered = covered.Or(node.Slots)
	}
	other = other.Or(AllSlots().Without(owned[""]).Without(covered))
	if !other.Empty() {
		found = append(found, fmt.Sprintf("sees other owners for slots %s", other))
	}
	for i := range c.Nodes {
		if known := &c.Nodes[i]; known.Answers && view.Node(known.ID) == nil {
			found = append(found, "does not know "+known.Address)
		}
	}
	return found
}

// owned maps each owner to its slots; the empty id has the unassigned ones.
func (c *Cluster) owned() map[string]Slots {
	sets := map[string]*Slots{}
	for slot, id := range c.Owner {
		if sets[id] == nil {
			sets[id] = &Slots{}
		}
		sets[id].Add(slot)
	}
	owned := make(map[string]Slots, len(sets))
	for id, slots := range sets {
		owned[id] = *slots
	}
	return owned
}

// OpenElsewhere returns those of the slots that a primary has open towards a node other than to. Open slots on replicas
// are ignored: a replica cannot close them.
func (c *Cluster) OpenElsewhere(slots Slots, to string) (found []OpenSlot) {
	for _, open := range c.Open {
		if at := c.Node(open.At); slots.Has(open.Slot) && open.To != to && at != nil && at.IsPrimary() {
			found = append(found, open)
		}
	}
	return found
}

func (c *Cluster) collectOpen() {
	for i := range c.Nodes {
		node := &c.Nodes[i]
		for slot, to := range node.Migrating {
			c.Open = append(c.Open, OpenSlot{Slot: slot, At: node.ID, From: node.ID, To: to})
		}
		for slot, from := range node.Importing {
			c.Open = append(c.Open, OpenSlot{Slot: slot, At: node.ID, From: from, To: node.ID})
		}
	}
	slices.SortFunc(c.Open, func(a, b OpenSlot) int {
		if a.Slot != b.Slot {
			return a.Slot - b.Slot
		}
		return strings.Compare(a.At, b.At)
	})
}

// Node finds a member by its id; nil if there is none.
func (c *Cluster) Node(id string) *Member {
	for i := range c.Nodes {
		if c.Nodes[i].ID == id {
			return &c.Nodes[i]
		}
	}
	return nil
}

// Name is a node's address, or its id if the address is unknown.
func (c *Cluster) Name(id string) string {
	if node := c.Node(id); node != nil && node.Address != "" {
		return node.Address
	}
	return id
}

// SlotsOf returns the slots that most primaries give to a node.
func (c *Cluster) SlotsOf(id string) Slots {
	var slots Slots
	for slot, owner := range c.Owner {
		if owner == id {
			slots.Add(slot)
		}
	}
	return slots
}

// Unassigned returns the slots without an owner.
func (c *Cluster) Unassigned() Slots { return c.SlotsOf("") }

// Primaries returns the primaries that have not failed, with and without slots.
func (c *Cluster) Primaries() []*Member {
	var primaries []*Member
	for i := range c.Nodes {
		if c.Nodes[i].IsPrimary() && !c.Nodes[i].Failed() {
			primaries = append(primaries, &c.Nodes[i])
		}
	}
	return primaries
}

// Replicas returns the replicas of a primary.
func (c *Cluster) Replicas(primary string) []*Member {
	var replicas []*Member
	for i := range c.Nodes {
		if c.Nodes[i].Primary == primary {
			replicas = append(replicas, &c.Nodes[i])
		}
	}
	return replicas
}

// Shard returns the node ids of a node's shard, the primary first.
func (c *Cluster) Shard(id string) []string {
	node := c.Node(id)
	if node == nil {
		return []string{id}
	}
	primary := node.ID
	if node.Primary != "" {
		primary = node.Primary
	}
	shard := []string{primary}
	for _, replica := range c.Replicas(primary) {
		shard = append(shard, replica.ID)
	}
	return shard
}

// Acting is the current primary of a shard, whose members stay the same over failovers; nil if none answers.
func (c *Cluster) Acting(shard []string) *Member {
	var acting *Member
	for _, id := range shard {
		node := c.Node(id)
		if node == nil || !node.IsPrimary() || !node.Answers {
			continue
		}
		if acting == nil || node.Epoch > acting.Epoch && !node.Slots.Empty() {
			acting = node
		}
	}
	return acting
}

// Agree reports whether all nodes that answer see the same cluster.
func (c *Cluster) Agree() bool { return len(c.Disagree) == 0 }

// Tag is a hash of nodes, roles and owners. A plan is valid for one tag.
func (c *Cluster) Tag() string {
	sum := fnv.New64a()
	for i := range c.Nodes {
		node := &c.Nodes[i]
		fmt.Fprintln(sum, node.ID, node.Primary, node.IsPrimary(), node.Failed())
	}
	for slot, owner := range c.Owner {
		if slot == 0 || owner != c.Owner[slot-1] {
			fmt.Fprintln(sum, slot, owner)
		}
	}
	return fmt.Sprintf("%016x", sum.Sum64())
}
