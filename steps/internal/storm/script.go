package storm

import (
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reports/text"
	"github.com/clusterspec/clusterspec/steps/catalogue"
)

// patience is how many node timeouts a cluster gets for what a history demands. It allows for four elections.
const patience = 20

// role says what it means if a step fails.
type role int

const (
	setup   role = iota // the server is wrong
	demand              // likewise
	action              // likewise, unless a failover has made its nodes the wrong ones
	premise             // nothing: the history cannot go on
)

// line is a step of a history.
type line struct {
	role  role
	text  string
	rule  string // that a failure breaks; "": what the step expects says it
	round int    // from 1; 0 before the first
}

// script is the scenario of a history. While it is written, it follows the roles and slots that the nodes should have.
type script struct {
	history
	can     abilities
	lines   []line
	needs   []string
	details []string // that events have turned on

	rounds   int // that are written
	round    roundScript
	primary  []string // of each shard
	owner    []int    // for each shard, the one that has its slots of the load now
	doubtful map[int]bool
	has      map[option]bool // that some node has had
}

// roundScript has the steps of a round that come after its events have begun.
type roundScript struct {
	events      []event
	demands     []func()
	lasts       int   // node timeouts
	extra       int   // node timeouts of patience
	failing     []int // shards whose primaries fail, besides those of the events
	isCut       bool
	disturbsBus bool
	undo        []line
	recovered   []func()
}

// write returns the script of a history.
func write(h history, can abilities) *script {
	can = h.limit(can)
	s := &script{history: h, can: can, doubtful: map[int]bool{}, has: map[option]bool{}}
	var slots []string
	for shard, name := range s.shape().Names()[:h.primaries] {
		s.primary, s.owner = append(s.primary, name), append(s.owner, shard)
		for i := range h.slots {
			slots = append(slots, fmt.Sprint(s.shape().Slots(shard).From+i))
		}
	}
	s.add(setup, "a cluster of %d primaries%s", h.primaries,
		[]string{"", " with 1 replica each", " with 2 replicas each"}[h.replicas])
	for ability, isNeeded := range map[string]bool{canAppend: h.appendOnly, canSelect: h.twoDatabases,
		canThread: h.threads, canSecure: h.secured, canProxy: h.watched} {
		if isNeeded {
			s.need(ability)
		}
	}
	for _, o := range h.options {
		s.set(o, "every node")
		s.lines[len(s.lines)-1].role = setup
	}
	if h.controllers > 0 {
		s.need(canControl)
		s.add(setup, "%s the cluster",
			map[int]string{1: "1 controller manages", 3: "3 controllers manage"}[h.controllers])
	}
	s.add(setup, "audited clients write to %s in each of the slots %s%s", text.Plural(h.keys, "key"), list(slots),
		h.with())
	s.add(setup, "a lookout watches every node")
	for _, round := range h.rounds {
		s.writeRound(h.compatible(round, can))
	}
	return s
}

func (s *script) writeRound(events []event) {
	s.round = roundScript{events: events}
	first := len(s.lines)
	// A move comes last, since it waits for its end.
	for _, e := range slices.SortedStableFunc(slices.Values(events),
		func(a, b event) int { return int(a.kind.class - b.kind.class) }) {
		e.kind.write(s, e)
	}
	if len(events) == 0 || events[0].kind.class != final {
		s.endRound()
	}
	s.rounds++
	for i := first; i < len(s.lines); i++ {
		s.lines[i].round = s.rounds
	}
}

// endRound ends the faults of a round, and demands that the cluster recovers with its keys.
func (s *script) endRound() {
	for _, write := range s.round.demands {
		write()
	}
	if s.round.lasts > 0 {
		s.wait(s.round.lasts)
	}
	if s.round.isCut {
		s.do("all network faults are removed")
	}
	s.lines = append(s.lines, s.round.undo...)
	s.add(demand, "the cluster recovers, and nodes %s are made its primaries", list(s.primary))
	for _, write := range s.round.recovered {
		write()
	}
	s.demandNoNeedlessWork()
	s.add(demand, "an audit finds every write, except those that the protocol allows to be lost")
	s.checkLoad()
}

// demandNoNeedlessWork looks at the shards that the events of the round give no reason for an election, or for a full
// synchronization.
func (s *script) demandNoNeedlessWork() {
	calm := map[work][]string{}
	for shard := range s.primaries {
		spared := everything
		for _, e := range s.round.events {
			if e.kind.class == standoff || e.kind.class == whole || slices.Contains(e.shards(), shard) {
				spared &= e.kind.spares
			}
		}
		if s.has[smallBacklog] {
			spared &^= fullSyncs
		}
		for _, w := range []work{elections, fullSyncs} {
			if spared&w != 0 && s.replicas > 0 && s.can[canElect] {
				calm[w] = append(calm[w], s.nodesOf(shard)...)
			}
		}
	}
	if nodes := calm[elections]; len(nodes) > 0 {
		s.add(demand, "%s have held no election since the last audit", named(nodes))
	}
	if nodes := calm[fullSyncs]; len(nodes) > 0 {
		s.add(demand, "%s have served no full synchronization since the last audit", named(nodes))
	}
}

// feature returns the text of the file. about describes it, line by line.
func (s *script) feature(title string, about ...string) string {
	var file strings.Builder
	fmt.Fprintf(&file, "Feature: History %s of a storm\n", s.name)
	for _, comment := range about {
		fmt.Fprintf(&file, "  # %s\n", comment)
	}
	fmt.Fprintf(&file, "\n  @id:%s @area:storm @must", s.id())
	for _, need := range slices.Sorted(slices.Values(s.needs)) {
		file.WriteString(" @needs:" + need)
	}
	fmt.Fprintf(&file, "\n  Scenario: %s\n", title)
	before := ""
	for _, l := range s.lines {
		keyword := l.keyword()
		if keyword == before {
			keyword = "And"
		}
		before = l.keyword()
		fmt.Fprintf(&file, "    %s %s\n", keyword, l.text)
	}
	return file.String()
}

func (s *script) id() string { return "storm/" + s.name }

// title names the kinds of the events, and the damage of the last.
func (s *script) title() string {
	var rounds []string
	for _, round := range s.history.rounds {
		var names []string
		for _, e := range s.compatible(round, s.can) {
			name := e.kind.name
			if e.kind.class == final {
				name += " (" + s.damageOf(e).name + ")"
			}
			names = append(names, name)
		}
		if len(names) > 0 {
			rounds = append(rounds, strings.Join(names, " and "))
		}
	}
	return strings.Join(rounds, ", then ")
}

func (l line) keyword() string {
	switch {
	case l.role == setup:
		return "Given"
	case strings.HasSuffix(l.text, " is restarted"), strings.HasSuffix(l.text, " is resumed"):
	case l.role == demand, strings.HasPrefix(l.text, "within "), strings.HasPrefix(l.text, "for "):
		return "Then"
	}
	return "When"
}

func (s *script) add(r role, format string, args ...any) {
	s.lines = append(s.lines, line{role: r, text: fmt.Sprintf(format, args...)})
}

func (s *script) do(format string, args ...any) { s.add(action, format, args...) }

// demand adds a statement that has to become true.
func (s *script) demand(format string, args ...any) {
	statement := fmt.Sprintf(format, args...)
	s.add(demand, "within %d node timeouts %s", patience+s.round.extra, statement)
	s.because(statement)
}

// because names the rule of the last step.
func (s *script) because(rule string) { s.lines[len(s.lines)-1].rule = rule }

// await adds a statement that triggers the next step. The history ends if it does not become true.
func (s *script) await(format string, args ...any) {
	s.add(premise, "within %d node timeouts %s", patience/2, fmt.Sprintf(format, args...))
}

// wait lets the clients write for a time.
func (s *script) wait(timeouts int) {
	s.add(demand, "for %s no audited client gets an unexpected error", text.Plural(timeouts, "node timeout"))
}

// cut adds a fault of the network that lasts until the end of the round.
func (s *script) cut(format string, args ...any) {
	s.need(canProxy)
	s.round.isCut = true
	s.do(format, args...)
}

func (s *script) set(o option, who string) {
	s.need(canConfigure)
	s.do("%s", o.step(who))
	s.has[o] = true
}

// afterAllFaults adds steps when all events of the round have begun.
func (s *script) afterAllFaults(write func()) { s.round.demands = append(s.round.demands, write) }

// last makes the faults of the round last for at least this many node timeouts.
func (s *script) last(timeouts int) { s.round.lasts = max(s.round.lasts, timeouts) }

// undo adds a step at the end of the round.
func (s *script) undo(format string, args ...any) {
	s.round.undo = append(s.round.undo, line{role: demand, text: fmt.Sprintf(format, args...)})
}

func (s *script) need(abilities ...string) {
	for _, ability := range abilities {
		if !slices.Contains(s.needs, ability) {
			s.needs = append(s.needs, ability)
		}
	}
}

// maybe decides on a detail that an event can do without.
func (s *script) maybe(e event, detail string) bool {
	if e.number(detail, 2) == 0 || slices.Contains(e.without, detail) {
		return false
	}
	if !slices.Contains(s.details, detail) {
		s.details = append(s.details, detail)
	}
	return true
}

func pick[T any](e event, detail string, choices ...T) T {
	return choices[e.number(detail, len(choices))]
}

// canWatchBus reports whether the lookout can see the frames, once the history has a proxy.
func (s *script) canWatchBus() bool { return s.can.all(canProxy, canReadBus, canElect) }

func (s *script) shape() catalogue.Shape {
	return catalogue.Shape{Primaries: s.primaries, Replicas: s.replicas}
}

func (s *script) nodesOf(shard int) []string {
	return slices.DeleteFunc(s.shape().Names(), func(name string) bool { return name[0] != s.primary[shard][0] })
}

func (s *script) replicasOf(shard int) []string {
	return slices.DeleteFunc(s.nodesOf(shard), func(name string) bool { return name == s.primary[shard] })
}

// replica returns the replica that an event is about.
func (s *script) replica(e event) string { return pick(e, "replica", s.replicasOf(e.shard)...) }

// witness returns a primary that stays up and connected in this round.
func (s *script) witness() string {
	for shard, name := range s.primary {
		if !slices.Contains(s.round.failing, shard) && !slices.ContainsFunc(s.round.events,
			func(e event) bool { return e.kind.class >= outage && slices.Contains(e.shards(), shard) }) {
			return name
		}
	}
	panic("storm: the events of a round leave no primary alone")
}

func list(names []string) string { return strings.Join(names, ", ") }

// named returns "node A" or "nodes A, B".
func named(names []string) string {
	if len(names) == 1 {
		return "node " + names[0]
	}
	return "nodes " + list(names)
}

// subject returns "node A is" or "nodes A, B are".
func subject(names []string) string {
	if len(names) == 1 {
		return named(names) + " is"
	}
	return named(names) + " are"
}
