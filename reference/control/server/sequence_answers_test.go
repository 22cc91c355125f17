//go:build unix

package server

import (
	"testing"
	"time"
)

// answer is an event in which a request has to end in a state, or to be "refused".
func answer(state, method, path, body string) event {
	return event{action: &action{method + " " + path, requested, func(p *play) {
		op, isAccepted := p.request(method, path, body)
		if !isAccepted {
			op.State = "refused"
		} else {
			op = p.controller.await(op, 3*time.Minute)
		}
		if string(op.State) != state {
			p.fault("the request is %s, want %s: %s", op.State, state, op.LastError)
		}
	}}}
}

func isPrimary(name string) event {
	return event{action: &action{name + " is a primary", requested, func(p *play) {
		if n := p.observe()[name]; n == nil || n.Slots.Empty() {
			p.fault("%s has no slots", name)
		}
	}}}
}

func told(name string, commands ...string) event {
	return event{action: &action{name + " gets " + commands[0], harm, func(p *play) {
		for _, command := range commands {
			p.must(p.node(name), "%s", p.withIDs(command))
		}
	}}}
}

func (q sequence) then(events ...event) sequence {
	q.events = append(q.events, events...)
	return q
}

// TestSequenceAnswers has what a controller that refuses everything would get wrong, and risks that cost no keys.
func TestSequenceAnswers(t *testing.T) {
	const start, rolling, restart = "/cluster/migration/start", "/cluster/rolling", `{"restart": true}`
	const drain = `{"moves": [{"slots": "<slots>", "to": "<C>"}]}`
	failover := func(state, name, body string) event {
		return answer(state, "POST", "/cluster/nodes/<"+name+">/failover", body)
	}
	swap := func(state, with string) event {
		return answer(state, "POST", start,
			`{"moves": [{"slots": "<slots>", "to": "`+with+`"}, {"slots": "7365", "to": "<A>"}]}`)
	}
	staysDown := event{action: &action{"no supervisor starts A1", harm, func(p *play) {
		a := p.node("A1")
		p.site.with(func(hosts) { a.isDown = true })
	}}}
	x := newExplorer(t, *program)
	for name, q := range map[string]sequence{
		"drain":               twoReplicas.with().then(answer("completed", "DELETE", "/cluster/nodes/<A>?drain=true", "")),
		"restart":             noElections.with().then(answer("completed", "POST", rolling, restart)),
		"swap of a last slot": noElections.with().then(swap("completed", "<B>"), isPrimary("A")),
		"swap of two last slots": noElections.with().then(
			answer("completed", "POST", start, `{"moves": [{"slots": "7365", "to": "<E>"}]}`), swap("refused", "<E>")),
		"last slot without demotion": noReactions.with("hold a slot of B at A").then(
			answer("completed", "POST", start, drain)),
		"import during a drain": noElections.with().then(
			event{move("drain A", `{"slots": "<slots>", "to": "<E>"}`, `, "keys_per_second": 2`), time.Millisecond},
			answer("refused", "POST", start, `{"moves": [{"slots": "7365", "to": "<A>"}], "hold": true}`)),
		"last slot beside stray keys": noElections.with().then(
			told("A", "CLUSTER SETSLOT 7365 IMPORTING <B>", "ASKING", "SET {c}stray v", "CLUSTER SETSLOT 7365 STABLE"),
			answer("refused", "POST", start, drain)),
		"the good replica is chosen": noElections.with("B1 joins A, which dies first").then(
			failover("completed", "A", `{"mode": "force"}`), isPrimary("A1")),
		"a foreign replica may leave": noReplica.with("B1 joins A, which dies first").then(
			answer("completed", "POST", "/cluster/nodes/<B1>/replicate", `{"replica_of": "<B>"}`)),
		"foreign keys after restarts": noReplica.with("B1 joins A, which dies first", "the controller restarts").then(
			event{action: &action{"B1 restarts", harm, func(p *play) { p.kill(p.node("B1")); p.start(p.node("B1")) }}},
			failover("refused", "B1", `{"mode": "takeover"}`)),
		"replica of a drained primary": shape{slots: 1, replicas: [4]int{1, 1}, files: true, migration: true}.
			with().then(
			told("C", delaySync), answer("completed", "POST", start, drain), event{action: die("C")}).
			then(noReactions.with("the controller restarts").events...).
			then(failover("refused", "A1", `{"mode": "takeover"}`)),
		"a replica that is known to be behind": noElections.with("A1 falls behind", "A dies").then(
			failover("refused", "A1", `{"mode": "force"}`)),
		"planned beside a serving primary": twoReplicas.with("A shuts the controller out").then(
			failover("completed", "A1", "{}"), isPrimary("A1")),
		"late promotion": twoReplicas.with().then(failover("completed", "A", `{"promote": true}`), isPrimary("A")),
		"a primary is replaced": twoReplicas.with("A1 has little memory").then(
			failover("completed", "A", "{}"), isPrimary("A2")),
		"no append-only file": noElections.with().then(told("A1", "CONFIG SET appendonly no"),
			failover("refused", "A1", "{}")),
		"another policy": noElections.with().then(told("A1", "CONFIG SET maxmemory 9gb maxmemory-policy allkeys-lru"),
			failover("refused", "A1", "{}")),
		"fewer permissions": noElections.with().then(told("A1", "ACL SETUSER app -set"),
			failover("refused", "A1", "{}")),
		"unsaved user": twoReplicas.with().then(told("A1", "ACL SETUSER shop on"),
			answer("refused", "POST", rolling, restart)),
		"force does not evict": twoReplicas.with("the memory limit is raised at run time only").then(
			answer("failed", "POST", rolling+"?force=true", restart)),
		"rescue during a restart": noElections.with().then(staysDown).
			then(noElections.with("restart", "B dies").events...).then(failover("completed", "B", `{"mode": "force"}`)),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			x.expectNoLoss(t, q)
		})
	}
}
