package rule

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// View is what the rule knows.
type View struct {
	*topology.Cluster
	Copies map[string]Copy // by id, of the members that answer
	// Forgotten has former members that no member lists any more, but that still list members, and have keys.
	Forgotten []Answer
	// Last has the members that do not answer as they were last seen, if they were.
	Last map[string]Sighting

	// The caller adds these for a step.
	At          map[string]Answer   // what the nodes at Addresses say
	NodeTimeout time.Duration       // for a failover
	Counts      map[string]Count    // by id, of those in Questions that tell
	Settings    map[string]Settings // likewise
}

// Sighting is a member as it was when it last answered.
type Sighting struct {
	topology.Member
	Copy Copy
}

// Answer is the result of querying an address.
type Answer struct {
	topology.Answer
	Copy Copy
}

// Copy says which data a node holds, and how recent it is. Data is known by its history: a primary names its stream of
// writes, and a replica takes that name when it has synchronized. It keeps the name whatever becomes of the primary.
type Copy struct {
	IsKnown bool   // the node has answered INFO
	History string // master_replid
	// Former is the history that the node continued when it became a primary, and FormerEnd the offset at that time.
	Former    string
	FormerEnd int64
	WasLinked bool // a replica has been synchronized since it started
	IsSyncing bool
	// HasMoved says that a replica has got its primary while it ran, and has not synchronized since. Redis only shows
	// that of a former primary.
	HasMoved bool

	// IsBehind says that a replica with a link does not get its primary's writes. It is set by the caller.
	IsBehind bool

	Elections int64 // vote requests that it has sent since it started
	// Quiet is for how long it is known to have sent none. It is set by the caller.
	Quiet time.Duration
}

// ParseCopy reads the replies to INFO and CLUSTER INFO.
func ParseCopy(info string) (c Copy) {
	var hasReplicated, hasNoOffset bool
	for line := range strings.Lines(info) {
		switch name, value, _ := strings.Cut(strings.TrimSpace(line), ":"); name {
		case "role":
			c.IsKnown = true
		case "master_replid":
			c.History = value
		case "master_replid2":
			c.Former = value
		case "second_repl_offset":
			next, _ := strconv.ParseInt(value, 10, 64)
			c.FormerEnd = next - 1
		case "master_link_status":
			c.WasLinked = value == "up"
		case "master_link_down_since_seconds":
			c.WasLinked = value != "-1"
			c.HasMoved = c.WasLinked && hasNoOffset || !c.WasLinked && hasReplicated
		case "sync_full", "total_net_repl_input_bytes":
			hasReplicated = hasReplicated || value != "0"
		case "slave_repl_offset":
			hasNoOffset = value == "1"
		case "master_sync_in_progress":
			c.IsSyncing = value == "1"
		case "cluster_stats_messages_auth-req_sent":
			c.Elections, _ = strconv.ParseInt(value, 10, 64)
		}
	}
	return c
}

// isUp reports whether a node answers, and the others do not count it as failed.
func isUp(node *topology.Member) bool { return node != nil && node.Answers && !node.Failed() }

// IsLoading reports whether a node is reading its data, during which it may refuse to say more.
func IsLoading(node *topology.Member) bool {
	return node.Stats.State == "loading" || !node.Answers && strings.Contains(node.Trouble, "LOADING")
}

// mayRun reports whether a node that does not answer the controller is loading, or in touch with all others.
func (v *View) mayRun(node *topology.Member) bool {
	for _, view := range v.Views {
		if n := view.Node(node.ID); n != nil && (n.Failed() || n.Has("fail?") || !n.Connected) {
			return IsLoading(node)
		}
	}
	return true
}

// isServing reports whether a node that does not answer the controller still serves others, as at maxclients.
func (v *View) isServing(node *topology.Member) bool {
	return node != nil && !node.Answers && !IsLoading(node) && v.mayRun(node)
}

// shardSlots returns the slots that a node's keys belong to. A replica remembers those of its primary when all others
// have forgotten that.
func (v *View) shardSlots(node *topology.Member) topology.Slots {
	if node.IsPrimary() {
		return node.Slots.Or(v.SlotsOf(node.ID))
	}
	slots := topology.Slots{}
	if node.Primary != "" {
		slots = v.SlotsOf(node.Primary)
	}
	if own := v.Views[node.ID]; own != nil && own.Node(node.Primary) != nil {
		slots = slots.Or(own.Node(node.Primary).Slots)
	}
	return slots
}

// memberAt returns the member with an id, or the one that answers at an address; nil if there is none.
func (v *View) memberAt(name string) *topology.Member {
	for i := range v.Nodes {
		if node := &v.Nodes[i]; node.ID == name || node.Address == name && node.Answers {
			return node
		}
	}
	return nil
}

// Release returns 804 for the version 8.4.1 of Redis or Valkey, as Stats.Version has it; 0 if it is unknown.
func Release(version string) int {
	var major, minor int
	_, _ = fmt.Sscanf(strings.TrimPrefix(version, "valkey "), "%d.%d", &major, &minor)
	return major*100 + minor
}
