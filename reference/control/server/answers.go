package server

import (
	"math"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// Info is the answer of GET /cluster/info.
type Info struct {
	State           string   `json:"state" enum:"ok,fail,unknown" doc:"ok if the owners of all slots are reachable and report cluster_state ok; unknown if no node is reachable"`
	Tag             string   `json:"tag" doc:"Version of the topology: nodes, roles and slot owners; also the ETag"`
	Nodes           int      `json:"nodes"`
	Primaries       int      `json:"primaries"`
	Replicas        int      `json:"replicas"`
	Epoch           uint64   `json:"epoch" doc:"Highest configuration epoch"`
	SlotsAssigned   int      `json:"slots_assigned"`
	SlotsUnassigned string   `json:"slots_unassigned"`
	SlotsOpen       int      `json:"slots_open" doc:"Slots that are migrating between nodes"`
	Keys            int64    `json:"keys"`
	Memory          int64    `json:"memory"`
	Agree           bool     `json:"agree" doc:"Whether all reachable nodes report the same topology"`
	Disagreements   []string `json:"disagreements"`
	Strangers       []string `json:"strangers,omitempty" doc:"Nodes of other clusters that answer at the address of a member"`
	Distribution    Spread   `json:"distribution" doc:"Slots per primary"`
}

// Spread says how evenly something is spread.
type Spread struct {
	Min       int     `json:"min"`
	Max       int     `json:"max"`
	Deviation float64 `json:"deviation"`
}

func infoOf(c *topology.Cluster) Info {
	unassigned := c.Unassigned()
	info := Info{
		State: "ok", Tag: c.Tag(), Nodes: len(c.Nodes),
		SlotsAssigned: topology.SlotCount - unassigned.Count(), SlotsUnassigned: unassigned.String(),
		Agree: c.Agree(), Disagreements: append([]string{}, c.Disagree...),
	}
	var open topology.Slots
	for _, slot := range c.Open {
		open.Add(slot.Slot)
	}
	info.SlotsOpen = open.Count()
	var counts []int
	for i := range c.Nodes {
		node := &c.Nodes[i]
		info.Epoch = max(info.Epoch, node.Epoch)
		if !node.IsPrimary() {
			info.Replicas++
			continue
		}
		info.Primaries++
		slots := c.SlotsOf(node.ID)
		counts = append(counts, slots.Count())
		info.Keys += node.Stats.Keys
		info.Memory += node.Stats.Memory
		if !slots.Empty() && (!node.Answers || node.Stats.State != "ok") {
			info.State = "fail"
		}
	}
	info.Distribution = spread(counts)
	if !unassigned.Empty() {
		info.State = "fail"
	}
	if len(c.Views) == 0 {
		info.State, info.Agree = "unknown", false
	}
	return info
}

func spread(counts []int) Spread {
	if len(counts) == 0 {
		return Spread{}
	}
	sum, squares := 0.0, 0.0
	for _, count := range counts {
		sum += float64(count)
		squares += float64(count) * float64(count)
	}
	mean := sum / float64(len(counts))
	return Spread{Min: slices.Min(counts), Max: slices.Max(counts),
		Deviation: math.Sqrt(max(0, squares/float64(len(counts))-mean*mean))}
}

// Node is a node in answers.
type Node struct {
	ID        string   `json:"id"`
	Address   string   `json:"address"`
	Role      string   `json:"role" enum:"primary,replica"`
	Primary   string   `json:"primary,omitempty" doc:"Id of its primary"`
	State     string   `json:"state" enum:"ok,suspected,failed,silent" doc:"silent: the controller cannot reach the node, but the cluster does not report it as failed"`
	Trouble   string   `json:"trouble,omitempty"`
	Slots     string   `json:"slots"`
	SlotCount int      `json:"slot_count"`
	Epoch     uint64   `json:"epoch"`
	Keys      int64    `json:"keys"`
	Memory    int64    `json:"memory"`
	MaxMemory int64    `json:"max_memory"`
	Commands  int64    `json:"commands_per_second"`
	Lag       *int64   `json:"replication_lag,omitempty" doc:"Bytes by which the replica is behind its primary"`
	LinkUp    *bool    `json:"replication_link_up,omitempty"`
	Version   string   `json:"version,omitempty"`
	Flags     []string `json:"flags"`

	ClusterState string `json:"cluster_state,omitempty" doc:"What the node reports: ok, fail, or loading"`
}

func nodeOf(c *topology.Cluster, member *topology.Member) Node {
	slots := c.SlotsOf(member.ID)
	node := Node{
		ID: member.ID, Address: member.Address, Role: "primary", Primary: member.Primary, State: "ok",
		Trouble: member.Trouble, Slots: slots.String(), SlotCount: slots.Count(),
		Epoch: member.Epoch, Keys: member.Stats.Keys, Memory: member.Stats.Memory,
		MaxMemory: member.Stats.MaxMemory, Commands: member.Stats.Commands,
		Version: member.Stats.Version, Flags: member.Flags,
	}
	if member.Answers {
		node.ClusterState = member.Stats.State
	}
	switch {
	case member.Failed():
		node.State = "failed"
	case !member.Answers:
		node.State = "silent"
	case member.Has("fail?"):
		node.State = "suspected"
	}
	if !member.IsPrimary() {
		node.Role = "replica"
		if primary := c.Node(member.Primary); primary != nil && primary.Answers && member.Answers {
			lag := max(0, primary.Stats.Offset-member.Stats.Offset)
			node.Lag, node.LinkUp = &lag, &member.Stats.LinkUp
		}
	}
	return node
}

// Operation is an operation in answers.
type Operation struct {
	ID           string      `json:"id"`
	Kind         string      `json:"kind"`
	State        string      `json:"state" enum:"planned,running,holding,paused,cancelling,cancelled,completed,failed"`
	By           string      `json:"by,omitempty"`
	Created      time.Time   `json:"created"`
	Changed      time.Time   `json:"changed"`
	Ended        *time.Time  `json:"ended,omitempty"`
	Moves        []Move      `json:"moves,omitempty"`
	Node         string      `json:"node,omitempty"`
	RollbackOf   string      `json:"rollback_of,omitempty"`
	TotalSlots   int         `json:"total_slots"`
	SlotsMoved   int         `json:"slots_moved"`
	SlotsHeld    string      `json:"slots_held,omitempty" doc:"Empty slots that wait for POST /cluster/migration/complete"`
	KeysMigrated int64       `json:"keys_migrated"`
	TotalKeys    int64       `json:"total_keys" doc:"Keys already moved plus keys still to move; changes while clients write"`
	Estimated    bool        `json:"estimated" doc:"Whether total_keys may still change"`
	Progress     float64     `json:"progress" doc:"From 0 to 1"`
	Rate         float64     `json:"rate" doc:"Keys per second"`
	SecondsLeft  *float64    `json:"seconds_left,omitempty"`
	LastError    string      `json:"last_error,omitempty"`
	TroubleSince *time.Time  `json:"trouble_since,omitempty" doc:"Time of the first failure since the last progress; the operation retries"`
	Advice       string      `json:"advice,omitempty" doc:"What you have to do to continue"`
	Moved        []MovedInfo `json:"moved,omitempty"`
	NodesDone    []string    `json:"nodes_done,omitempty"`

	Warnings []string       `json:"warnings,omitempty" doc:"What could not be checked or made safe, with its keys"`
	Risks    []journal.Risk `json:"risks,omitempty" doc:"Of a dry run: why the operation needs force"`
}

// Move is slots and the node they go to.
type Move struct {
	Slots string `json:"slots" example:"0-1000,1200" minLength:"1" doc:"Slots and ranges, separated by commas"`
	To    string `json:"to" minLength:"1" doc:"Id or address of a primary"`
}

// MovedInfo is slots that have arrived.
type MovedInfo struct {
	Slots string `json:"slots"`
	From  string `json:"from"`
	To    string `json:"to"`
}

func operationOf(op *journal.Operation) Operation {
	slots := op.Slots()
	view := Operation{
		ID: op.ID, Kind: string(op.Kind), State: string(op.State), By: op.By, Created: op.Created, Changed: op.Changed,
		Ended: op.Ended, Node: op.Node, RollbackOf: op.RollbackOf,
		TotalSlots: slots.Count(), SlotsMoved: op.Done.Count(), KeysMigrated: op.KeysMigrated,
		TotalKeys: op.KeysMigrated + op.KeysLeft, Estimated: !op.State.Ended(),
		Progress: op.Reached, LastError: op.LastError, TroubleSince: op.Since,
		Advice: op.Advice, NodesDone: op.Finished, Warnings: op.Warnings,
	}
	if held := op.Held.Without(op.Done); !held.Empty() {
		view.SlotsHeld = held.String()
	}
	for _, move := range op.Moves {
		view.Moves = append(view.Moves, Move{Slots: move.Slots.String(), To: move.To})
	}
	for _, moved := range op.Moved {
		view.Moved = append(view.Moved, MovedInfo{Slots: moved.Slots.String(), From: moved.From, To: moved.To})
	}
	if busy := op.Changed.Sub(op.Created).Seconds(); busy > 0 && op.KeysMigrated > 0 {
		view.Rate = float64(op.KeysMigrated) / busy
	}
	if op.State == journal.Running && view.Progress > 0 {
		left := op.Changed.Sub(op.Created).Seconds() * (1 - view.Progress) / view.Progress
		view.SecondsLeft = &left
	}
	return view
}
