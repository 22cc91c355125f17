//go:build unix

package server

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/steps/check"
)

// action is an operation or a failure. It fits the shapes that have the replicas in its name.
type action struct {
	name string
	kind actionKind
	do   func(*play)
}

type actionKind int

const (
	requested actionKind = iota // of the controller, or advised by check
	outage                      // a failure that leaves files and links as they are
	harm                        // any other failure
)

var replicaName = regexp.MustCompile(`\b[ABCE][12]\b`)

func (a *action) fits(s shape) bool {
	return !slices.ContainsFunc(replicaName.FindAllString(a.name, -1),
		func(name string) bool { return int(name[1]-'0') > s.replicas[strings.IndexByte("ABCE", name[0])] })
}

var actions = slices.Concat(moves, steering, changes, outages, harms)

var moves = []*action{
	move("move A's slots to B", `{"slots": "<slots>", "to": "<B>"}`, ""),
	move("move A's slots to E slowly", `{"slots": "<slots>", "to": "<E>"}`, `, "keys_per_second": 20`),
	move("hold A's slots at E", `{"slots": "<slots>", "to": "<E>"}`, `, "hold": true`),
	move("hold a slot of B at A", `{"slots": "7365", "to": "<A>"}`, `, "hold": true`),
	move("swap slots of A and B", `{"slots": "<slots>", "to": "<B>"}, {"slots": "7365", "to": "<A>"}`,
		`, "keys_per_second": 200`),
	failingMove("E"), failingMove("A"),
}

var steering = []*action{
	steer("cancel"), steer("rollback"), steer("pause"), steer("resume"),
	{"complete", requested, (*play).completeHeld},
}

var changes = []*action{
	ask("drain and remove A", "DELETE", "/cluster/nodes/<A>?drain=true", ""),
	ask("remove A1", "DELETE", "/cluster/nodes/<A1>", ""),
	ask("remove E", "DELETE", "/cluster/nodes/<E>", ""),
	{"give up A, and assign its slots", requested, (*play).giveUp},
	{"add a replica to A", requested, func(p *play) {
		if p.spare == nil {
			p.spare = p.add("N")
		}
		p.request("POST", "/cluster/nodes", `{"address": "`+p.spare.address()+`", "replica_of": "<A>"}`)
	}},
	replicate("B1", "A"), replicate("A1", "B"), replicate("E", "A"),
	promote("A1", "planned"), promote("A1", "force"), promote("A1", "takeover"), promote("A", "force"),
	promote("B1", "force"),
	ask("restart", "POST", "/cluster/rolling", `{"restart": true}`),
	ask("allow elections", "POST", "/cluster/rolling",
		`{"config": {"cluster-replica-no-failover": "no"}, "temporary": true}`),
	{"follow check", requested, func(p *play) { p.followCheck(check.Problem, check.Risk) }},
}

var outages = []*action{
	die("A"), die("A1"), die("B"), die("E"),
	{"A freezes", outage, func(p *play) { p.pause(p.node("A")) }},
	{"dead nodes return", outage, (*play).revive},
	{"the controller restarts", outage, func(p *play) { p.controller.stop(); p.controller.start(p.ctx) }},
}

var harms = []*action{
	{"A1 falls behind", harm, func(p *play) { p.cutLink(p.node("A1")); p.put("{b}", 5) }},
	{"A1 restarts without a link", harm, func(p *play) {
		p.kill(p.node("A1"))
		p.start(p.node("A1"), "--masteruser", "nobody", "--masterauth", "wrong")
		p.put("{b}", 5)
	}},
	{"A shuts the controller out", harm, func(p *play) {
		p.tell(p.node("A"), "ACL SETUSER controller off")
		p.tell(p.node("A"), "CLIENT KILL USER controller")
	}},
	{"A and B delay synchronizations", harm,
		func(p *play) { p.tell(p.node("A"), delaySync); p.tell(p.node("B"), delaySync) }},
	{"B1 joins A, which dies first", harm, func(p *play) {
		p.tell(p.node("A"), delaySync)
		p.tell(p.node("B1"), "CLUSTER REPLICATE %s", p.node("A").id)
		time.Sleep(nodeTimeout)
		p.kill(p.node("A"))
	}},
	{"A1 and B1 lose their files", harm, func(p *play) { p.wipe(p.node("A1")); p.wipe(p.node("B1")) }},
	{"A1 has little memory", harm,
		func(p *play) { p.tell(p.node("A1"), "CONFIG SET maxmemory 1 maxmemory-policy allkeys-lru") }},
	{"the memory limit is raised at run time only", harm, func(p *play) {
		p.configure(append(slices.Clone(p.options), "--maxmemory", "1", "--maxmemory-policy", "allkeys-lru"))
	}},
	{"the user exists at run time only", harm, func(p *play) { p.configure(p.options[len(appUser):]) }},
}

const delaySync = "CONFIG SET repl-diskless-sync-delay 1000"

func ask(name, method, path, body string) *action {
	return &action{name, requested, func(p *play) { p.request(method, path, body) }}
}

func move(name, list, options string) *action {
	return ask(name, "POST", "/cluster/migration/start", `{"moves": [`+list+`]`+options+`}`)
}

func replicate(node, of string) *action {
	return ask("give "+node+" to "+of, "POST", "/cluster/nodes/<"+node+">/replicate", `{"replica_of": "<`+of+`>"}`)
}

// largeKey has more than a megabyte, which does not compress.
const largeKey = "{c}large"

// failingMove moves two slots, of which the second has a key that the target refuses.
func failingMove(target string) *action {
	a := move("fail to move slots of B to "+target, `{"slots": "7364-7365", "to": "<`+target+`>"}`,
		`, "keys_per_second": 100000`)
	return &action{a.name, requested, func(p *play) {
		value := make([]byte, 1<<20+1)
		_, _ = rand.NewChaCha8([32]byte{}).Read(value)
		_, _ = p.route("SET", largeKey, value) // if the slot is down, so is the move
		p.tell(p.node(target), "CONFIG SET proto-max-bulk-len 1mb")
		a.do(p)
	}}
}

// steer sends a request about the latest operation that accepts it.
func steer(verb string) *action {
	return &action{verb, requested, func(p *play) {
		for _, op := range p.operations() {
			if _, isAccepted := p.request("POST", "/operations/"+op.ID+"/"+verb, ""); isAccepted {
				return
			}
		}
	}}
}

func (p *play) completeHeld() {
	for _, op := range p.operations() {
		if op.State == "holding" {
			p.request("POST", "/cluster/migration/complete", `{"operation": "`+op.ID+`"}`)
		}
	}
}

// giveUpUnseen accepts the loss of the keys that only dead nodes have.
func (p *play) giveUpUnseen(now state) {
	for _, key := range p.written.without(now.keys()) {
		p.givenUp[key] = true
	}
}

func (p *play) giveUp() {
	a, before := p.node("A"), p.observe()
	if op, isAccepted := p.request("DELETE", "/cluster/nodes/<A>?lost=true", ""); isAccepted && before["A"] == nil {
		p.giveUpUnseen(before)
		p.kill(a)
		a.isForgotten = p.controller.await(op, operationTakes).State == "completed"
	}
	p.request("POST", "/cluster/slots/assign", `{"slots": "<slots>", "to": "<C>"}`)
}

// promote asks for a failover, while a client writes.
func promote(name, mode string) *action {
	return &action{mode + " failover of " + name, requested, func(p *play) {
		before := p.observe()
		op, isAccepted := p.request("POST", "/cluster/nodes/<"+name+">/failover", `{"mode": "`+mode+`"}`)
		if !isAccepted {
			return
		}
		chosen := before.withID(op.Node)
		if mode != "planned" && before[name] != nil && chosen != before[name] {
			p.fault("%s was to be the primary, and %s is promoted", name, op.Node)
		}
		if mode != "planned" {
			p.giveUpTail(before, chosen)
		}
		if chosen != nil && chosen.isLinked && !chosen.IsPrimary() {
			p.put(map[byte]string{'A': "{b}", 'B': "{c}"}[name[0]], 200)
		}
	}}
}

// giveUpTail accepts what a forced failover is known to lose: the writes of a dead primary that a replica with its
// data has not received.
func (p *play) giveUpTail(now state, replica *nodeState) {
	if replica == nil || now[replica.primary] != nil || !replica.hasKeysOfItsShard() {
		return
	}
	if p.copied[p.node(replica.ID).name] == p.copied[replica.primary] {
		p.giveUpUnseen(now)
	}
}

func die(name string) *action {
	return &action{name + " dies", outage, func(p *play) {
		verify := func() {}
		if p.isAtRest && !p.wasBusy && p.events[p.position-1].haste == 0 {
			verify = p.askCheckToLose(p.node(name))
		}
		p.kill(p.node(name))
		verify()
	}}
}

// revive brings nodes back with their files, unless they were given up.
func (p *play) revive() {
	p.heal()
	for _, a := range p.all() {
		if !a.isForgotten {
			p.start(a)
		}
	}
}

func (p *play) cutLink(replica *machine) {
	p.tell(replica, "CONFIG SET masteruser nobody masterauth wrong")
	p.tell(replica, "CLIENT KILL TYPE master")
}

// wipe restarts a replica without its files, so that it has a new id.
func (p *play) wipe(a *machine) {
	before := p.observe()[a.name]
	if before == nil || before.IsPrimary() {
		return
	}
	p.kill(a)
	p.site.with(func(nodes hosts) { nodes.Wipe(a.port) })
	p.start(a)
	p.until(a, "PONG", "PING")
	id := p.must(a, "CLUSTER MYID")
	p.mutex.Lock()
	defer p.mutex.Unlock()
	a.id, p.wiped[a] = id, before.primary
}

// configure sets the options with which all nodes start next time.
func (p *play) configure(options []string) {
	all := p.all()
	p.site.with(func(hosts) {
		for _, a := range all {
			a.options = options
		}
	})
}
