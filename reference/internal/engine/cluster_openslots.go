package engine

import (
	"slices"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/rdb"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Valkey 8 and later propagate SETSLOT to replicas. Without that, a replica that takes over would delete the keys of
// importing slots, and an interrupted migration would lose them. Other replicas only learn of slot owners on the bus.

// propagateSetSlot propagates a successful CLUSTER SETSLOT, ahead of the changes of a transaction.
func (c *Call) propagateSetSlot() {
	takes := func(s *Session) bool { return s.Replica != nil && s.Replica.TakesSlots }
	if c.follows() && slices.ContainsFunc(c.replicas, takes) {
		c.send(resp.AppendCommand(nil, c.Args...))
	}
}

// describeOpenSlots writes the open slots to a snapshot, for a full synchronization.
func (e *Engine) describeOpenSlots(w *rdb.Writer) {
	if e.Cluster == nil {
		return
	}
	if open := e.Cluster.OpenSlots(); open != "" {
		w.Aux(OpenSlotsField, open)
	}
}

// OpenSlotsField is the RDB field with the open slots.
const OpenSlotsField = "cluster-slot-states"

// ShardSlots reports whether replicas take open slots from their primary, as in the emulated release.
func ShardSlots(o *config.Config) bool { return emulatesValkey(o, 800) }

// VotesAnytime reports whether primaries of the emulated release vote again without delay.
func VotesAnytime(o *config.Config) bool { return emulatesValkey(o, 801) }

// CountsNodes reports whether CLUSTER INFO of the emulated release has the numbers of failed nodes and of bytes.
func CountsNodes(o *config.Config) bool { return emulatesValkey(o, 901) }

// LostIsFailed reports whether a node is marked as failed when another one has its address. It is, unless a release
// without that is emulated.
func LostIsFailed(o *config.Config) bool {
	return o.String("compatibility") == "default" || emulatesValkey(o, 801)
}

// emulatesValkey reports whether the option compatibility names this release of Valkey or a later one.
func emulatesValkey(o *config.Config, release int) bool {
	d := dialects[o.String("compatibility")]
	return d != nil && d.valkey && d.release >= release
}

// slotChange is a CLUSTER SETSLOT.
type slotChange struct {
	slot   slot.Slot
	change cluster.SlotChange
	id     string // of the other node; empty for STABLE
	words  int    // number of arguments before the options of Valkey
}

var slotChangeWords = []string{cluster.SlotMigrates: "MIGRATING", cluster.SlotImports: "IMPORTING",
	cluster.SlotStable: "STABLE", cluster.SlotOwned: "NODE"}

// slotChange parses the arguments of CLUSTER SETSLOT after the slot.
func (c *Call) slotChange(s slot.Slot) (change slotChange, ok bool) {
	i := slices.IndexFunc(slotChangeWords, func(word string) bool { return Is(c.Args[3], word) })
	change = slotChange{slot: s, change: cluster.SlotChange(i), words: 5}
	if change.change == cluster.SlotStable {
		change.words = 4
	}
	if i < 0 || len(c.Args) < change.words || len(c.Args) > change.words && !ShardSlots(c.Config) {
		return change, false
	}
	if change.words == 5 {
		change.id = string(c.Args[4])
	}
	return change, true
}

func (s slotChange) carryOut(m *cluster.Machine, now clock.Instant) error {
	switch s.change {
	case cluster.SlotMigrates:
		return m.SetMigrating(now, s.slot, s.id)
	case cluster.SlotImports:
		return m.SetImporting(now, s.slot, s.id)
	case cluster.SlotStable:
		return m.SetStable(now, s.slot)
	}
	return m.SetNode(now, s.slot, s.id)
}

// slotChangeTimeout is how long CLUSTER SETSLOT waits for replicas by default.
const slotChangeTimeout = 2000

// changeSlotOnReplicas carries out CLUSTER SETSLOT as Valkey 8 does: after all replicas have done so, because otherwise
// a failover could undo what was replied.
func (c *Call) changeSlotOnReplicas(m *cluster.Machine, change slotChange) {
	err := m.CheckSlotChange(change.slot, change.change, change.id)
	if err == nil && change.words == 5 && change.change != cluster.SlotOwned && m.Lookup(change.id) == m.Myself() &&
		c.Differs(release.SetSlotRefusesItself) {
		err = cluster.ReplyError("Target node is myself")
	}
	if err != nil {
		c.done(err)
		return
	}
	deadline, ok := c.Now.Mono+slotChangeTimeout, true
	for i := change.words; i < len(c.Args); i++ {
		if !Is(c.Args[i], "TIMEOUT") {
			continue
		}
		if i+1 == len(c.Args) {
			c.Error("ERR Missing timeout value")
			return
		}
		if deadline, ok = c.TimeoutArg(i + 1); !ok {
			return
		}
	}
	wants := 0
	for _, s := range c.replicas {
		if s.Replica.Online && s.Replica.TakesSlots {
			wants++
		}
	}
	c.propagateSetSlot()
	if wants == 0 || c.InTransaction {
		c.done(change.carryOut(m, c.Now))
		return
	}
	f := &c.Session.following
	f.wants, f.upTo, f.waiting = wants, c.Source.Offset(), true
	f.then = func(s *Session, reached int) {
		if reached < wants {
			s.lateReply().Error("NOREPLICAS Not enough good replicas to write.")
		} else if err := change.carryOut(m, c.Engine.Now); err != nil {
			s.lateReply().Error("ERR " + err.Error())
		} else {
			s.lateReply().Simple("OK")
		}
	}
	c.tellReplicas([]byte("REPLCONF"), []byte("GETACK"), []byte("*"))
	c.Block(deadline, c.endWait)
}

// FollowSetSlot carries out a CLUSTER SETSLOT in the stream from our primary.
func (e *Engine) FollowSetSlot(args [][]byte) {
	if e.Cluster == nil || len(args) < 4 {
		return
	}
	c := Call{Engine: e, Args: args}
	if s, ok := slot.Parse(args[2]); ok {
		if change, ok := c.slotChange(s); ok {
			e.Cluster.FollowSetSlot(e.Now, s, change.change, change.id)
		}
	}
}

// FollowOpenSlots takes the open slots in a snapshot from our primary.
func (e *Engine) FollowOpenSlots(field []byte) {
	if e.Cluster != nil {
		e.Cluster.FollowOpenSlots(e.Now, string(field))
	}
}
