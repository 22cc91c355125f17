package storm

import (
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/internal/virtual"
)

// The moments at which a trap kills a node.
const (
	afterVote   = "it has voted"
	afterClaim  = "it has claimed the slots of its primary"
	afterChange = "it has changed its nodes.conf"
)

// trap kills the first node whose turn has reached a moment. What that turn has sent is on its way.
type trap struct {
	moment string
	voter  *virtual.Host
	states map[*machine]string // as the trap was set
	victim *machine
}

func (w *world) setTrap(moment string) *trap {
	t := &trap{moment: moment, states: map[*machine]string{}}
	for _, m := range w.machines {
		t.states[m] = t.state(m)
	}
	w.round.trap = t
	return t
}

// state returns what a node has to change to reach the moment.
func (t *trap) state(m *machine) string {
	n, _ := m.Node()
	var state strings.Builder
	for _, l := range parseNodes(string(n.ClusterNodes())) {
		if t.moment == afterClaim && l.is("myself") && l.is("master") {
			return "primary"
		} else if t.moment == afterChange { // these are saved in the turn that changes them
			state.WriteString(l.id + l.primary + strings.Join(l.slots, " "))
		}
	}
	return state.String()
}

// sent looks for a vote among the frames that a node sends.
func (t *trap) sent(from *virtual.Host, frames []byte) {
	for t.moment == afterVote && len(frames) >= bus.HeaderBytes {
		length, err := bus.Length(frames)
		if err != nil {
			return
		}
		if bus.Peek(frames).Type == bus.TypeAuthAck {
			t.voter = from
		}
		frames = frames[min(length, len(frames)):]
	}
}

func (t *trap) afterTurn(m *machine) {
	if t.moment == afterVote && m.Host != t.voter {
		return
	}
	if state := t.state(m); t.moment != afterVote && (state == t.states[m] || state == "") {
		return
	}
	w := m.world
	w.note("node %s is killed, since %s", m.name, t.moment)
	w.reach(trapped)
	w.round.trap, t.victim = nil, m
	m.Kill()
	m.checkEnded()
	if w.fsync == "" && !m.isReplica { // it returns with an old snapshot
		for _, member := range w.round.shardOf(m) {
			w.round.deposed[member] += 2
		}
	}
}

// struckFailover kills a node in the middle of a failover, and starts it again soon.
func (w *world) struckFailover() {
	primary, replica := w.shardWith(1)
	if primary == nil {
		return
	}
	moment, isPlanned := pick(w, afterVote, afterClaim, afterChange), w.choice.IntN(2) == 0
	if w.fsync == "" { // an older snapshot may have keys of slots that have left, which only an operator can mend
		for _, m := range w.machines {
			w.insist(m, "SAVE")
		}
	}
	w.burst()
	if !isPlanned {
		w.kill(primary)
		w.Pass(nodeTimeout) // nothing happens until then
	}
	t := w.setTrap(moment)
	if isPlanned { // the kill may keep the others from learning of it in time, so it counts as unplanned
		w.tell(replica, "CLUSTER", "FAILOVER")
	}
	for began := w.Now; t.victim == nil && w.Now-began < 2*nodeTimeout; {
		w.Pass(10 * time.Millisecond)
	}
	w.round.trap = nil
	if t.victim != nil {
		w.Pass(w.UpTo(pick(w, 100*time.Millisecond, nodeTimeout)))
		w.note("node %s starts", t.victim.name)
		t.victim.start()
	}
	if !isPlanned {
		w.demandFailover(primary)
	}
}
