package engine

import (
	"github.com/clusterspec/clusterspec/reference/keyspace"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Request is a parsed request. Prepare sets the unexported fields.
type Request struct {
	Args  [][]byte
	Bytes int // size on the network

	cmd, container *Command  // result of commandTable.lookup
	key            []byte    // the key at cmd.Keys.First; nil: none
	slot           slot.Slot // slot of key
	more           bool      // more requests of the same batch follow
}

// Prepare looks up the commands of a batch of requests, and prefetches the memory of their keys. So a pipeline waits
// for the memory once, not for every request.
func (e core) Prepare(requests []Request) {
	keys := 0
	for i := range requests {
		r := &requests[i]
		r.more = i+1 < len(requests)
		if len(r.Args) == 0 {
			continue
		}
		r.cmd, r.container = e.names.lookup(r.Args)
		if r.cmd == nil || r.cmd.Keys.First == 0 || r.cmd.Keys.First >= len(r.Args) {
			continue
		}
		r.key = r.Args[r.cmd.Keys.First]
		r.slot = e.SlotOf(r.key)
		keys++
	}
	if keys > 1 {
		e.prefetch(requests)
	}
}

// prefetch loads the keys of all requests into the CPU cache.
func (e *Engine) prefetch(requests []Request) {
	var places [keyspace.PlacesMax]keyspace.Place
	n := 0
	for i := range requests {
		if r := &requests[i]; r.key != nil && n < len(places) && e.DB.EverHeld(r.slot) {
			places[n] = keyspace.Place{Slot: r.slot, Key: r.key}
			n++
		}
	}
	e.DB.Prefetch(places[:n])
}
