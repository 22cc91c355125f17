package engine

import "github.com/clusterspec/clusterspec/reference/cluster"

// verdict is the result of routing: the node that serves a request, or the reason why none does.
type verdict uint8

const (
	serveHere verdict = iota
	moved
	ask
	tryAgain
	crossSlot
	slotUnserved
	clusterDown
	clusterDownForWrites
)

// facts has everything that routing depends on.
type facts struct {
	hasKeys bool          // there is a key or a shard channel
	owner   *cluster.Peer // of the first key's slot; may be nil
	crossed bool          // the keys are in different slots

	migrating, importing      bool // state of the slot
	several, present, missing bool // there are several different keys; some exist here; some do not
	otherDatabase             bool // it moves or copies a key to another database

	channels, migrates, writes bool   // it has shard channels; it is MIGRATE; it writes
	queued                     *queue // the transaction of an EXEC
	anyWrites                  bool   // it writes, or a command of its transaction does
	asking, readOnly           bool   // ASKING was sent, or the command implies it; READONLY was sent

	down, readsWhenDown  bool // the cluster is down for this request; reads are allowed nevertheless
	ours, replicaOfOwner bool // this node is the owner; it is a replica of the owner
}

// decide returns the first matching row of the table in docs/protocol/redirection.md.
func (f *facts) decide() verdict {
	switch {
	case !f.hasKeys: // 1
		return serveHere
	case f.owner == nil && !f.crossed: // 2, DOWN-3; only some releases check the other keys first
		return slotUnserved
	case f.crossed: // 3, MULTI-2
		return crossSlot
	case (f.migrating || f.importing) && f.otherDatabase: // 3a
		return tryAgain
	case f.down && !f.readsWhenDown: // 4, DOWN-1
		return clusterDown
	case f.down && f.writes: // 5, DOWN-4
		return clusterDownForWrites
	case (f.migrating || f.importing) && f.migrates: // 6
		return serveHere
	case f.migrating && f.missing && f.present: // 7, ASK-3
		return tryAgain
	case f.migrating && f.missing: // 8, ASK-1
		return ask
	case f.importing && f.asking && f.several && f.missing: // 9, ASK-3
		return tryAgain
	case f.importing && f.asking: // 10, ASK-2
		return serveHere
	case f.replicaOfOwner && (f.readOnly || f.channels) && !f.anyWrites: // 11, READONLY-1
		return serveHere
	case f.ours: // 12
		return serveHere
	}
	return moved // 13, MOVED-1
}
