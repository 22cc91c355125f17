//go:build unix

package server

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/clusterspec/clusterspec/reference/control/topology"
	"github.com/clusterspec/clusterspec/steps/check"
)

// end lets the cluster recover, repairs it as docs/control.md says, and reads the keys as a client.
func (p *play) end() {
	if !p.isAtRest {
		p.rest()
	}
	p.endForecast()
	changed := p.changed
	p.recover()
	kept := p.observe().keys()
	p.note("--- the operator repairs the cluster")
	p.isRepairing = true
	const rounds = 4
	for round := 0; round < rounds && (p.observe().trouble() != "" || p.isBusy()); round++ {
		p.repair(round)
		p.rest()
	}
	now := p.observe()
	if gone := kept.without(now.keys()); len(gone) > 0 {
		p.fault("the repair has deleted %d keys, such as %s", len(gone), gone[0])
	}
	if trouble := now.trouble(); trouble != "" && len(p.written.without(kept)) == 0 {
		p.fault("no key is gone, but the cluster cannot be repaired without force: %s", trouble)
	}
	p.lost, p.changed = set{}, changed
	for key := range p.written {
		if value, err := p.route("GET", key); value != key || err != nil {
			p.lost[key] = true
		}
	}
}

// recover ends all failures.
func (p *play) recover() {
	p.heal()
	for _, a := range p.running() {
		p.tell(a, "CONFIG SET proto-max-bulk-len 512mb")
	}
	if !slices.ContainsFunc(p.events, func(e event) bool { return e.kind != requested }) {
		return
	}
	p.note("--- the failures end")
	if !p.files {
		p.rescue()
	}
	p.configure(p.options)
	p.revive()
	for _, a := range p.running() {
		p.tell(a, `CONFIG SET masteruser "" masterauth "" repl-diskless-sync-delay 0 maxmemory 0`)
		p.tell(a, "ACL SETUSER controller on")
	}
	p.rest()
	if p.isUnattended {
		p.controller.stop()
		p.controller.start(p.ctx)
	}
}

// rescue replaces each dead primary by its fullest replica, before it returns empty. Otherwise the shard would be lost
// with and without an operation that has lost it earlier.
func (p *play) rescue() {
	now, best := p.observe(), map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(now)) {
		if n := now[name]; !n.IsPrimary() && now[n.primary] == nil && n.hasKeysOfItsShard() &&
			(best[n.primary] == "" || len(n.keys) > len(now[best[n.primary]].keys)) {
			best[n.primary] = name
		}
	}
	for _, name := range slices.Sorted(maps.Values(best)) {
		p.tell(p.node(name), "CONFIG SET maxmemory 0")
		p.tell(p.node(name), "CLUSTER FAILOVER TAKEOVER")
		time.Sleep(nodeTimeout)
	}
}

// repair takes the documented steps. Operations get one round to end by themselves.
func (p *play) repair(round int) {
	for _, op := range p.operations() {
		if op.Kind == "migrate" && (op.State == "failed" || op.State == "paused") && round == 0 {
			p.request("POST", "/operations/"+op.ID+"/resume", "")
		} else if op.Ended == nil && op.State != "holding" && round > 0 {
			p.request("POST", "/operations/"+op.ID+"/cancel", "")
		}
	}
	p.completeHeld()
	p.awaitOperations(operationTakes * time.Duration(1+4*min(round, 1)))
	p.repairMembers()
	now := p.observe()
	if c := now["C"]; c != nil && p.node("A").isForgotten {
		free := topology.Merge([]topology.Answer{{View: c.view}}).Unassigned()
		p.request("POST", "/cluster/slots/assign", fmt.Sprintf(`{"slots": %q, "to": %q}`, free, cmp.Or(c.Primary, c.ID)))
	}
	for _, n := range now {
		for slot, target := range n.Migrating {
			if target := now.withID(target); target != nil && n.IsPrimary() {
				p.moveSlots(strconv.Itoa(slot), cmp.Or(target.Primary, target.ID))
				p.awaitOperations(operationTakes)
			}
		}
	}
	if round > 0 && p.observe().trouble() != "" {
		p.followCheck(check.Problem, check.Risk)
	}
}

// repairMembers adds the nodes that have a new id, and then removes the ids of those that have left.
func (p *play) repairMembers() {
	for a, former := range p.wiped {
		if primary := p.observe()[former]; primary != nil && len(primary.view.Nodes) > 1 {
			if _, isAccepted := p.request("POST", "/cluster/nodes", fmt.Sprintf(`{"address": %q, "replica_of": %q}`,
				a.address(), cmp.Or(primary.Primary, primary.ID))); isAccepted {
				delete(p.wiped, a)
			}
			p.awaitOperations(operationTakes)
		}
	}
	removed, hasGivenUp := set{}, p.node("A").isForgotten
	for _, op := range p.operations() {
		removed[op.Node] = removed[op.Node] || op.Kind == "remove-node" && op.State == "completed"
	}
	var listed []Node
	p.controller.call(request{"GET", "/cluster/nodes", ""}, &listed)
	for _, member := range listed {
		if n := p.observe().withID(member.ID); n == nil || len(n.view.Nodes) == 1 || removed[member.ID] {
			p.request("DELETE", fmt.Sprintf("/cluster/nodes/%s?lost=%v", member.ID, hasGivenUp && n == nil), "")
			p.awaitOperations(operationTakes)
		}
	}
}

func (p *play) moveSlots(slots, to string) {
	p.request("POST", "/cluster/migration/start", fmt.Sprintf(`{"moves": [{"slots": %q, "to": %q}]}`, slots, to))
}
