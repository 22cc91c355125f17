package audit

import (
	"slices"
	"strings"
)

// load says what the clients do besides plain writes.
type load struct {
	expiries, fieldExpiries, scripts, streams, copies bool
	blocked, subscriptions, replicaReads              bool
}

// loadList matches the parts of a load, such as "expiries, scripts and streams".
const (
	loadPart = `(?:expiries|field expiries|scripts|streams|copies|blocked clients|subscriptions|reads from replicas)`
	loadList = `(` + loadPart + `(?:(?:,| and) ` + loadPart + `)*)`
)

func parseLoad(list string) load {
	parts := strings.Split(strings.ReplaceAll(list, " and ", ", "), ", ")
	has := func(part string) bool { return slices.Contains(parts, part) }
	return load{expiries: has("expiries"), fieldExpiries: has("field expiries"), scripts: has("scripts"),
		streams: has("streams"), copies: has("copies"), blocked: has("blocked clients"),
		subscriptions: has("subscriptions"), replicaReads: has("reads from replicas")}
}

// kinds returns the kinds of a client's keys: a number of plain ones, and those that the parts of the load add.
func (l load) kinds(plain int) (all []kind) {
	for i := range plain {
		all = append(all, plainKinds[i%len(plainKinds)])
	}
	add := func(wanted bool, kinds ...kind) {
		if wanted {
			all = append(all, kinds...)
		}
	}
	add(l.expiries, deadline)
	add(l.fieldExpiries, fields)
	add(l.streams && !l.blocked, stream)
	add(l.streams && l.blocked, tailedStream, groupStream)
	add(l.blocked, listQueue, zsetQueue)
	return all
}
