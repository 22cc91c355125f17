package engine

import (
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/replication"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// asReplica has the settings and state that apply while this node is a replica.
type asReplica struct {
	refusesStale bool // replica-serve-stale-data no: reject reads while the link to the primary is down
	takesWrites  bool // replica-read-only no: clients may write, on this node only

	// expiring are keys with an expiry that clients wrote here. The primary does not know them, so this node has to
	// delete them.
	expiring []ownKey
	noted    map[ownKey]bool

	lost []slot.Slot // that another shard has taken, and whose keys our primary has yet to delete
}

// ownKey is a key that a client wrote on a replica.
type ownKey struct {
	database int
	name     string
}

// configure applies the options.
func (r *asReplica) configure(e *Engine) {
	r.refusesStale = !e.Config.Bool("replica-serve-stale-data")
	r.takesWrites = !e.Config.Bool("replica-read-only")
}

// isStale reports whether this replica must not serve its old data. See REPL-10.
func (e core) isStale() bool {
	return e.replica && e.role.refusesStale && e.Host.PrimaryLink().State != replication.Connected.String()
}

// refusesWrites reports whether this is a read-only replica. See READONLY-2.
func (e *Engine) refusesWrites() bool { return e.replica && !e.role.takesWrites }

// noteExpiring stores a key that a client gave an expiry on a replica.
func (c *Call) noteExpiring(key []byte, at clock.Millis) {
	if !c.replica || at == 0 || c.Session.Primary || c.role.noted[ownKey{c.selected, string(key)}] {
		return
	}
	if c.role.noted == nil {
		c.role.noted = map[ownKey]bool{}
	}
	own := ownKey{c.selected, string(key)}
	c.role.noted[own] = true
	c.role.expiring = append(c.role.expiring, own)
}

// expireOwn deletes expired keys that clients wrote on this replica. Each call checks some keys, in turn.
func (e *Engine) expireOwn() {
	some := min(len(e.role.expiring), expireSample*expireRounds)
	looked := e.role.expiring[:some]
	e.role.expiring = e.role.expiring[some:]
	for _, own := range looked {
		e.in(own.database, func() {
			if !e.expireIfOver([]byte(own.name)) {
				e.role.expiring = append(e.role.expiring, own)
				return
			}
			delete(e.role.noted, own)
		})
	}
}

// expireIfOver deletes a key if it has expired, and reports whether it can be removed from the list.
func (e *Engine) expireIfOver(key []byte) bool {
	at := e.SlotOf(key)
	v, there := e.DB.Get(at, key)
	if !there || v.ExpireAt == 0 {
		return true
	}
	if !e.isExpired(v.ExpireAt) {
		return false
	}
	e.expire(at, key)
	e.flushOutgoing()
	return true
}
