package steps

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/steps/catalogue"

	"github.com/clusterspec/clusterspec/compose/wire"
)

func (w *World) setupActions() []sentence {
	return []sentence{
		{strings.Trim(catalogue.ClusterSentence.String(), "^$"), w.giveCluster},
		{strings.Trim(catalogue.StrangersSentence.String(), "^$"), w.giveStrangers},
		{strings.Trim(catalogue.AloneSentence.String(), "^$"),
			func() error { return w.giveShape(catalogue.Shape{Primaries: 1, Alone: true}) }},
		{`every replica is in sync`, w.giveReplicasInSync},
		{`node ` + one + ` meets node ` + one, w.meets},
		{`node ` + one + ` is given slots (\d+)-(\d+)`, w.giveSlots},
		{`node ` + one + ` is given the (even|odd) slots`, w.giveEverySecondSlot},
		{`the other nodes forget node ` + one, w.othersForget},
		{`every node is told to delete slot (\d+)`, func(slot int) error { return w.everyNodeDeletes(slot, slot) }},
		{`every node is told to delete slots (\d+)-(\d+)`, w.everyNodeDeletes},
	}
}

func (w *World) giveCluster(primaries, replicas, spares, option, value string) error {
	err := w.giveShape(catalogue.Shape{Primaries: number(primaries), Replicas: number(replicas),
		Spares: number(spares)})
	if err != nil || option == "" {
		return err
	}
	return w.setOption(option, value)
}

func (w *World) giveStrangers(count string) error {
	return w.giveShape(catalogue.Shape{Strangers: number(count)})
}

func (w *World) giveShape(s catalogue.Shape) (err error) {
	s.Demands = w.scenario.Shape.Demands
	if w.cluster != nil { // from the background of the feature
		w.pool.giveBack(w.cluster, w.restored, w.scenario)
	}
	if _, fits := permissionToFit(w.scenario); fits && w.pool.exists && w.pool.allowed < destructive {
		return w.adoptAsGuest(s)
	}
	w.cluster, err = w.pool.take(w.ctx, s)
	if err == nil {
		w.ctx = secure.With(w.ctx, w.cluster.kit)
		err = w.movesAnywhere()
	}
	if err == nil {
		err = w.awaitSecret()
	}
	if forming := (*formError)(nil); errors.As(err, &forming) {
		w.unformed = forming.recording
	}
	w.began = time.Now()
	if err == nil && w.recorder != nil {
		w.recorder.start(w)
	}
	return err
}

// adoptAsGuest runs the scenario on a cluster that others use.
func (w *World) adoptAsGuest(s catalogue.Shape) error {
	started, err := w.pool.find(w.ctx, s)
	if err != nil {
		return err
	}
	w.cluster, err = adoptAsGuest(wire.Through(w.ctx, nil), started, s, w.pool.allowed, w.scenario.Harmless())
	if err != nil {
		return err
	}
	w.began, w.ctx = time.Now(), wire.Through(w.ctx, w.cluster.guest.lens)
	if w.recorder != nil {
		w.recorder.start(w)
	}
	return nil
}

// syncTimeouts is how many node timeouts replicas may take to catch up while nobody writes.
const syncTimeouts = 10

func (w *World) giveReplicasInSync() error {
	return w.within(syncTimeouts, w.replicasAreInSync)
}

// replicasAreInSync compares the offset of every replica with its primary's.
func (w *World) replicasAreInSync() error { return w.eachReplica(w.isInSync) }

func (w *World) isInSync(replica, primary *member) error {
	ahead, err := primary.info(w.ctx, "INFO", "replication")
	if err != nil {
		return w.silence(primary, err)
	}
	behind, err := replica.info(w.ctx, "INFO", "replication")
	if err != nil {
		return w.silence(replica, err)
	}
	if w.cluster.guest != nil && behind["master_link_status"] == "up" &&
		number(behind["slave_repl_offset"]) > number(ahead["master_repl_offset"]) {
		ahead["master_repl_offset"] = behind["slave_repl_offset"] // others have written since
	}
	got := "link " + behind["master_link_status"] + ", offset " + behind["slave_repl_offset"]
	if behind["role"] == "master" {
		got = "it is a primary"
	}
	return w.checkEqual(replica.name, got, "link up, offset "+ahead["master_repl_offset"])
}

func (w *World) meets(name, other string) error {
	members, err := w.nodes(name + ", " + other)
	if err != nil {
		return err
	}
	return w.silence(members[0], members[0].demand(w.ctx, members[1].meetArgs()...))
}

func (w *World) giveSlots(name string, from, to int) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	return w.silence(m, m.demand(w.ctx, append([]string{"CLUSTER", "ADDSLOTS"}, slotArgs(from, to)...)...))
}

// giveEverySecondSlot makes the longest list of slots that a node can have.
func (w *World) giveEverySecondSlot(name, which string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	args := []string{"CLUSTER", "ADDSLOTS"}
	for slot := range wire.Slots {
		if (slot%2 == 0) == (which == "even") {
			args = append(args, itoa(slot))
		}
	}
	return w.silence(m, m.demand(w.ctx, args...))
}

func (w *World) othersForget(name string) error {
	forgotten, err := w.node(name)
	if err != nil {
		return err
	}
	return w.each("every node", func(m *member) error {
		if m == forgotten {
			return nil
		}
		return w.silence(m, m.demand(w.ctx, "CLUSTER", "FORGET", forgotten.id))
	})
}

// everyNodeDeletes sends DELSLOTS to all nodes, the owner first: while it owns the slots, it announces them to the
// others.
func (w *World) everyNodeDeletes(from, to int) error {
	return w.each("every node", func(m *member) error {
		return w.silence(m, m.demand(w.ctx, append([]string{"CLUSTER", "DELSLOTS"}, slotArgs(from, to)...)...))
	})
}

// option is an option that the scenario has changed on a node.
type option struct {
	on          *member
	name, value string // the original value
}

// setOption changes an option on every node until the scenario ends.
func (w *World) setOption(name, value string) error {
	return w.each("every node", func(m *member) error { return w.setOptionOf(m, name, value) })
}

func (w *World) setOptionOf(m *member, name, value string) error {
	before, err := w.ask(m, "CONFIG", "GET", name)
	if err != nil {
		return err
	}
	old, known := before.Get(name)
	if !known {
		return &unsupported{"CONFIG GET " + name + " was answered by " + before.Brief()}
	}
	reply, err := w.ask(m, "CONFIG", "SET", name, value)
	switch {
	case err != nil:
		return err
	case fixedAtStart.MatchString(reply.String()):
		return &unsupported{"CONFIG SET " + name + " was answered by " + reply.Brief()}
	}
	w.changed = append(w.changed, option{m, name, old.Text})
	return w.check(m.name, !reply.IsError(), reply.String(), `simple "OK" in answer to CONFIG SET `+name+" "+value)
}

// fixedAtStart matches the errors for options that only the configuration file can set.
var fixedAtStart = regexp.MustCompile(`can't set immutable config|cannot be enabled at runtime`)

// restoreOptions restores the original options.
func (w *World) restoreOptions() {
	for _, o := range slices.Backward(w.changed) {
		if o.on.down || o.on.demand(w.ctx, "CONFIG", "SET", o.name, o.value) != nil {
			w.restored = false
		}
	}
}
