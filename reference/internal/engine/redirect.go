package engine

import (
	"bytes"

	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/internal/release"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// destination is the result of routing; slot and peer are set for moved and ask.
type destination struct {
	verdict verdict
	slot    slot.Slot
	peer    *cluster.Peer
}

// isPlainlyOurs reports whether a request needs no routing, as almost all do: it has one key, in a slot of ours, and no
// slot is open.
func (e core) isPlainlyOurs(c *Call) bool {
	return c.first != nil && c.Cmd.Keys.isOne() && e.Cluster.Settled() && e.Cluster.Owns(c.firstSlot)
}

// route decides which node serves a request with keys, or EXEC: it gathers the facts, and facts.decide applies the
// table. It stores the slot of the first key in c. See MULTI-3.
func (e core) route(c *Call) destination {
	var f facts
	switch m := e.Cluster; {
	case c.first != nil && c.Cmd.Keys.isOne() && m.IsClosed(c.firstSlot): // only the owner of the slot matters
		if m.Owns(c.firstSlot) {
			return destination{}
		}
		f.hasKeys, f.owner, f.channels = true, m.Owner(c.firstSlot), c.Cmd.Flags.Has(ShardChannel)
		e.lookAtOwner(c, &f)
	default:
		e.gather(c, &f)
	}
	switch v := f.decide(); v {
	case moved:
		return destination{v, c.firstSlot, f.owner}
	case ask:
		to := e.Cluster.Migrating(c.firstSlot)
		if to == e.Cluster.Myself() { // SETSLOT accepts that
			return destination{}
		}
		return destination{v, c.firstSlot, to}
	default:
		return destination{verdict: v}
	}
}

// gather collects all facts about a request.
func (e core) gather(c *Call, f *facts) {
	e.lookAtKeys(c, f)
	e.lookAtState(c, f)
	e.lookAtOwner(c, f)
}

// lookAtKeys determines the slot, and whether all keys are in it and on this node. See MOVED-2, MULTI-1, SCRIPT-1.
func (e core) lookAtKeys(c *Call, f *facts) {
	var keys keyWalk
	keys.begin(c)
	f.queued = keys.queue
	first, ok := keys.next()
	if !ok {
		return
	}
	m, at := e.Cluster, c.SlotOfKey(first)
	c.first, c.firstSlot = first, at
	f.hasKeys = true
	f.owner = m.Owner(at)
	f.channels = c.Cmd.Flags.Has(ShardChannel) ||
		f.queued != nil && f.queued.flags.Has(PubSub) && e.Differs(release.PublishInExec)
	f.migrates = c.Cmd.Name == "migrate"
	// a replica knows the open slots of its primary, and serves them after READONLY
	serves := !e.replica || c.Session.ReadOnly
	f.migrating = serves && f.owner == m.Myself().ShardPrimary() && m.Migrating(at) != nil
	f.importing = serves && !f.migrating && m.Importing(at) != nil
	if f.owner == nil && !e.Differs(release.CrossSlotFirst) {
		return // the other keys do not matter
	}

	// otherwise the existence of keys does not matter
	counts := !f.channels && !f.migrates && (f.migrating || f.importing && !c.Cmd.Keys.isOne())
	if (f.migrating || f.importing) && e.databaseCount() > 1 {
		e.lookAtDatabases(c, f, counts)
		counts = false
	}
	for key := first; ok; key, ok = keys.next() {
		if !bytes.Equal(key, first) {
			if e.SlotOf(key) != at {
				f.crossed = true
				return
			}
			f.several = true
		}
		if counts {
			there := e.exists(at, key)
			f.present, f.missing = f.present || there, f.missing || !there
		}
	}
}

// lookAtDatabases determines whether the keys of an open slot are on this node, if there are several databases. A
// transaction may select others, so its keys only count at EXEC.
func (e core) lookAtDatabases(c *Call, f *facts, counts bool) {
	requests := []request{{c.Cmd, c.Args}}
	if f.queued != nil {
		requests = f.queued.requests
	} else if c.Session.queue != nil && !c.InScript && !c.flags.Has(NotQueued) {
		counts = false
	}
	defer e.Select(e.selected)
	for _, r := range requests {
		if r.cmd.Name == "select" {
			if number, ok := resp.ParseInt(r.args[1]); ok && e.hasDatabase(number) {
				e.Select(int(number))
			}
		}
		f.otherDatabase = f.otherDatabase || e.leavesDatabase(r)
		var keys keyWalk
		keys.enter(r.cmd, r.args)
		for key, ok := keys.next(); ok && counts; key, ok = keys.next() {
			there := e.exists(c.firstSlot, key)
			f.present, f.missing = f.present || there, f.missing || !there
		}
	}
}

// leavesDatabase reports whether a request is MOVE, or COPY to another database.
func (e core) leavesDatabase(r request) bool {
	for i := 3; r.cmd.Name == "copy" && i+1 < len(r.args); i++ {
		if number, ok := resp.ParseInt(r.args[i+1]); Is(r.args[i], "DB") && (!ok || number != int64(e.selected)) {
			return true
		}
	}
	return r.cmd.Name == "move"
}

// lookAtState determines the state of the cluster and the flags of the client.
func (e core) lookAtState(c *Call, f *facts) {
	f.writes = c.flags.Has(Write)
	f.asking = c.Session.Asking || c.Cmd.Flags.Has(AsksItself)
	if e.Cluster.Up() {
		return
	}
	if f.channels {
		f.down = !e.Config.Bool("cluster-allow-pubsubshard-when-down")
		return
	}
	f.down, f.readsWhenDown = true, e.Config.Bool("cluster-allow-reads-when-down")
}

// lookAtOwner determines whether this node is the slot's owner or its replica, and whether a replica may serve.
func (e core) lookAtOwner(c *Call, f *facts) {
	myself := e.Cluster.Myself()
	f.ours = f.owner == myself
	f.replicaOfOwner = f.owner == myself.Primary
	f.readOnly = c.Session.ReadOnly
	f.anyWrites = c.flags.Has(Write) || f.queued != nil && f.queued.flags.Has(Write)
}

// SlotOf returns the slot of a key.
func (e core) SlotOf(key []byte) slot.Slot {
	return slot.Of(key)
}
