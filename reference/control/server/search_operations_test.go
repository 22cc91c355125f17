package server

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
)

// operation is what a user asks of a controller.
type operation struct {
	name     string
	requests func(s *search) []request
	// done says what is wrong if the last request was "completed". It need not hold for nodes that a damage has ended.
	done func(s *search) string
	// needsDamage says that it is refused in a healthy cluster.
	needsDamage bool
	// needsForce says that it is a risk in a healthy cluster.
	needsForce bool
}

type request struct{ method, path, body string }

// slowly is a rate at which keys move one by one, and for a second.
const slowly = 250

func moveTo(target *machine, keysPerSecond int) request {
	return request{"POST", "/cluster/migration/start", fmt.Sprintf(
		`{"moves": [{"slots": %q, "to": %q}], "keys_per_second": %d}`, smallSlots, target.id, keysPerSecond)}
}

func one(method, path, body string) []request { return []request{{method, path, body}} }

func failover(mode string) operation {
	return operation{name: mode + " failover", needsForce: mode != "planned",
		requests: func(s *search) []request {
			return one("POST", "/cluster/nodes/"+s.first[1].id+"/failover", `{"mode": "`+mode+`"}`)
		},
		done: func(s *search) string { return s.servedBy(s.first[1]) }}
}

var operations = []operation{
	{name: "move key by key", requests: func(s *search) []request { return []request{moveTo(s.second[0], slowly)} },
		done: func(s *search) string { return s.servedBy(s.second...) }},
	{name: "move atomically", requests: func(s *search) []request { return []request{moveTo(s.second[0], 0)} },
		done: func(s *search) string { return s.servedBy(s.second...) }},
	{name: "drain and remove",
		requests: func(s *search) []request { return one("DELETE", "/cluster/nodes/"+s.first[0].id+"?drain=true", "") },
		done:     func(s *search) string { return s.forgotten(s.first[0]) }},
	{name: "remove the replica",
		requests: func(s *search) []request { return one("DELETE", "/cluster/nodes/"+s.first[1].id, "") },
		done:     func(s *search) string { return s.forgotten(s.first[1]) }},
	{name: "give up the primary and assign", needsDamage: true,
		requests: func(s *search) []request {
			return []request{{"DELETE", "/cluster/nodes/" + s.first[0].id + "?lost=true", ""},
				{"POST", "/cluster/slots/assign", fmt.Sprintf(`{"slots": %q, "to": %q}`, smallSlots, s.second[0].id)}}
		},
		done: func(s *search) string { return s.servedBy(s.second...) }},
	{name: "add a primary",
		requests: func(s *search) []request {
			return one("POST", "/cluster/nodes", `{"address": "`+s.spare.address()+`"}`)
		},
		done: func(s *search) string { return s.claims(s.spare, s.second[1].id, "CLUSTER NODES") }},
	{name: "add a replica",
		requests: func(s *search) []request {
			return one("POST", "/cluster/nodes",
				fmt.Sprintf(`{"address": %q, "replica_of": %q}`, s.spare.address(), s.first[0].id))
		},
		done: func(s *search) string { return s.claims(s.spare, "master_link_status:up", "INFO replication") }},
	{name: "give the replica another primary",
		requests: func(s *search) []request {
			return one("POST", "/cluster/nodes/"+s.first[1].id+"/replicate", `{"replica_of": "`+s.third[0].id+`"}`)
		},
		done: func(s *search) string { return s.claims(s.first[1], "{a}", "KEYS *") }},
	failover("planned"), failover("force"), failover("takeover"),
	{name: "restart", requests: func(*search) []request { return one("POST", "/cluster/rolling", `{"restart": true}`) },
		done: func(s *search) string { return s.allMembers("CONFIG GET hz", "10") }},
	{name: "configure",
		requests: func(*search) []request {
			return one("POST", "/cluster/rolling", `{"config": {"timeout": "777"}, "temporary": true}`)
		},
		done: func(s *search) string { return s.allMembers("CONFIG GET timeout", "777") }},
}

// untouched reports whether the damage has neither ended nor paused a node.
func (s *search) untouched(a *machine) (is bool) {
	s.site.with(func(hosts) { is = !a.wasStruck })
	return is
}

func (s *search) claims(a *machine, text, command string) string {
	if s.untouched(a) && !s.says(a, text, command) && s.moment == beforeRequest {
		return fmt.Sprintf("%s of %s lacks %q", command, a.name, text)
	}
	return ""
}

func (s *search) servedBy(shard ...*machine) string {
	if s.rival != nil || slices.ContainsFunc(shard, func(a *machine) bool { return !s.untouched(a) || s.serves(a) }) {
		return ""
	}
	return shard[0].name + " does not serve the slots"
}

// forgotten looks for a member that still lists a node, and that no warning names.
func (s *search) forgotten(gone *machine) string {
	for _, a := range s.members() {
		if a != gone && s.says(a, gone.id, "CLUSTER NODES") && !s.warnsOf(a) {
			return a.name + " still lists " + gone.name
		}
	}
	return ""
}

func (s *search) warnsOf(a *machine) bool {
	return strings.Contains(strings.Join(s.last.Warnings, " "), a.address())
}

func (s *search) members() []*machine {
	isOutside := func(a *machine) bool { return a.isStranger || a.isForgotten || a == s.spare }
	return slices.DeleteFunc(s.running(), isOutside)
}

func (s *search) allMembers(command, want string) string {
	for _, a := range s.members() {
		if s.untouched(a) && !s.says(a, want, command) && !s.warnsOf(a) {
			return fmt.Sprintf("%s of %s lacks %q", command, a.name, want)
		}
	}
	return ""
}

// startController starts a controller, whose requests to nodes pass tap.
func (s *search) startController(tap func(address string, request []byte) func()) *controlled {
	c := s.newController(s.third)
	if tap != nil {
		c.config.dial = func(_ context.Context, _, address string) (net.Conn, error) {
			return s.site.(*stage).tap(address, func(request []byte) func() { return tap(address, request) }), nil
		}
	}
	c.start(s.ctx)
	return c
}
