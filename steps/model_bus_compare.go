package steps

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/clusterspec/clusterspec/compose/puppet"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// This file runs random events on a node, and compares the node with busModel after each.

const (
	roundEvents    = 200       // then new puppets replace those that have failed or had their vote
	endlessMillis  = "6000000" // node timeout during a round
	reportedEvents = 6         // how many of the last events a failure names

	// A new node was in a minority. With a long node timeout, it takes this long after that to leave the state fail.
	rejoinDelay = 5 * time.Second
)

// modelKeys has a key for each of modelSlots.
var modelKeys = sync.OnceValue(func() (keys [len(modelSlots)]string) {
	for i, slot := range modelSlots {
		keys[i] = keyOfSlot(slot)
	}
	return keys
})

// busModelRun runs events on a node and on the model.
type busModelRun struct {
	w          *World
	node       *member
	random     *rand.Rand
	model      busModel
	puppets    [modelNodes]*puppet.Puppet
	subscriber *wire.Conn // subscribed to barrierChannel
	began      time.Time
	events     []string
}

// barrierChannel carries barrier messages: once one has arrived, so have all earlier frames on its link. The slot of
// the channel changes owners, which must not matter.
func barrierChannel() string { return modelKeys()[0] }

func (w *World) followsBusModel(count int, name string) (err error) {
	t := &busModelRun{w: w, random: w.random(), began: time.Now()}
	if t.node, err = w.node(name); err != nil {
		return err
	}
	if len(w.cluster.members) != 1 {
		return invalidStep("this step needs a cluster of 1 primary")
	}
	if err := t.begin(); err != nil {
		return err
	}
	defer t.subscriber.Close()
	for round := 1; len(t.events) < count; round++ {
		if err := t.beginRound(round); err != nil {
			return err
		}
		for range min(roundEvents, count-len(t.events)) {
			if err := t.checkEvent(t.model.next(t.random)); err != nil {
				return t.explain(err)
			}
		}
		if err := t.endRound(); err != nil {
			return err
		}
	}
	return nil
}

// explain adds the last events to a failure.
func (t *busModelRun) explain(err error) error {
	if wrong := (*failure)(nil); errors.As(err, &wrong) {
		wrong.Got += fmt.Sprintf(", at event %d of --seed %d, after: %s", len(t.events), t.w.seed,
			strings.Join(t.events[max(0, len(t.events)-reportedEvents):], "; "))
	}
	return err
}

// begin reads the node's epochs and options into the model, and subscribes to barrierChannel.
func (t *busModelRun) begin() error {
	w, m := t.w, &t.model
	info, err := t.node.info(w.ctx, "CLUSTER", "INFO")
	if err != nil {
		return w.noAnswer(t.node, err)
	}
	options, err := t.node.ask(w.ctx, "CONFIG", "GET", "cluster-*")
	if err != nil {
		return w.noAnswer(t.node, err)
	}
	coverage, _ := options.Get("cluster-require-full-coverage")
	reads, _ := options.Get("cluster-allow-reads-when-down")
	m.partialCoverage, m.readsWhenDown = coverage.Text == "no", reads.Text == "yes"
	m.current = uint64(number(info["cluster_current_epoch"]))
	m.nodes[theNode] = modelNode{name: t.node.name, id: t.node.id, port: number(t.node.port()), known: true,
		epoch: uint64(number(info["cluster_my_epoch"]))}
	ctx, cancel := w.commandContext()
	defer cancel()
	if t.subscriber, err = wire.Dial(ctx, t.node.Addr()); err != nil {
		return w.noAnswer(t.node, err)
	}
	if _, err = t.subscriber.Do(ctx, "SUBSCRIBE", barrierChannel()); err != nil {
		t.subscriber.Close()
	}
	return w.noAnswer(t.node, err)
}

// beginRound joins new puppets, waits until the node suspects two of them, and then raises the node timeout so that it
// never expires.
func (t *busModelRun) beginRound(round int) error {
	w, m := t.w, &t.model
	m.assignPuppets(round)
	for n := firstPeer; n < modelNodes; n++ {
		if err := w.newPuppet(m.nodes[n].name, m.nodes[n].id); err != nil {
			return err
		}
		p := w.bus.puppets[m.nodes[n].name]
		t.puppets[n], m.nodes[n].port = p, p.Port()
		p.Say(func(f *bus.Frame) { m.write(m.headerOf(n), f) })
		if err := w.sendFrame(p, t.node, bus.Meet, nil); err != nil {
			return err
		}
	}
	healthy := *m
	for n := range healthy.nodes {
		healthy.nodes[n].suspected = false
	}
	if err := w.within(joinTimeouts, func() error { return t.checkView(&healthy) }); err != nil {
		return err
	}
	for n := firstPeer; n < modelNodes; n++ {
		t.puppets[n].Silence(m.nodes[n].suspected)
	}
	if err := w.within(joinTimeouts, func() error { return t.checkView(m) }); err != nil {
		return err
	}
	if err := t.expectOK([][]string{{"CONFIG", "SET", target.NodeTimeoutOption, endlessMillis}}); err != nil {
		return err
	}
	for _, p := range t.puppets[firstPeer:] {
		p.Silence(true) // a PONG would repeat a claim at a moment that the model does not know
	}
	return w.within(joinTimeouts, func() error {
		_, err := t.framesUpToBarrier(fmt.Sprint("round ", round))
		return err
	})
}

// assignPuppets sets up the puppets of a round: four primaries with two slots each, three replicas and a primary
// without slots.
func (m *busModel) assignPuppets(round int) {
	for n := firstPeer; n < modelNodes; n++ {
		digit := [...]string{"0", "f"}[n%2] // the id is less or greater than the node's
		m.nodes[n] = modelNode{name: fmt.Sprintf("P%d%d", round, n), known: true,
			id: strings.Repeat(digit, 30) + fmt.Sprintf("%09d%d", round, n)}
	}
	for i := range m.slots {
		m.slots[i] = modelSlot{owner: theNode + i%5}
	}
	for n := firstPeer; n < firstPeer+4; n++ {
		m.current++
		m.nodes[n].epoch = m.current
	}
	m.nodes[6].primary, m.nodes[7].primary, m.nodes[8].primary = 2, 5, 5
	m.nodes[5].suspected, m.nodes[6].suspected = true, true
}

// endRound makes the node forget the puppets, gives it all slots back, and restores the node timeout.
func (t *busModelRun) endRound() error {
	m := &t.model
	requests := [][]string{{"FLUSHALL"}}
	for _, failing := range []bool{true, false} { // so that the node stays in the majority
		for _, n := range m.nodes[firstPeer:] {
			if n.known && (n.failed || n.suspected) == failing {
				requests = append(requests, []string{"CLUSTER", "FORGET", n.id})
			}
		}
	}
	for i, s := range m.slots {
		if s.owner != theNode {
			requests = append(requests, []string{"CLUSTER", "ADDSLOTS", itoa(modelSlots[i])})
		}
	}
	timeout := nodeOptions(t.w.nodeTimeout)[target.NodeTimeoutOption]
	return t.expectOK(append(requests, []string{"CONFIG", "SET", target.NodeTimeoutOption, timeout}))
}

func (t *busModelRun) expectOK(requests [][]string) error {
	for _, request := range requests {
		if err := t.node.expectOK(t.w.ctx, request...); err != nil {
			return t.w.noAnswer(t.node, err)
		}
	}
	return nil
}

// checkEvent executes an event, and checks the node's view, replies and frames afterwards.
func (t *busModelRun) checkEvent(e *modelEvent) error {
	t.events = append(t.events, e.text)
	if err := t.execute(e); err != nil {
		return err
	}
	if err := t.expectOK(e.then); err != nil {
		return err
	}
	w, m := t.w, &t.model
	if err := w.pollQuickly(w.nodeTimeout, func() error { return t.checkView(m) }); err != nil {
		return err
	}
	if err := w.pollQuickly(w.nodeTimeout+max(0, rejoinDelay-time.Since(t.began)), t.checkReplies); err != nil {
		return err
	}
	var sent [modelNodes][]string
	err := w.pollQuickly(w.nodeTimeout, func() (err error) {
		sent, err = t.framesUpToBarrier(itoa(len(t.events)))
		return err
	})
	for n := firstPeer; n < modelNodes && err == nil; n++ {
		want := e.toAll
		if n == e.from {
			want = slices.Concat(e.toSender, e.toAll)
		}
		// Redis corrects the PING of a replica, and Valkey a request for votes.
		if n == e.from && (e.frameType == bus.VoteRequest || !m.isPrimary(n)) {
			sent[n] = slices.DeleteFunc(sent[n], func(s string) bool { return strings.HasPrefix(s, "update") })
		}
		if t.puppets[n].Log.Clear(); m.nodes[n].known {
			to := "frames to " + m.nodes[n].name + ": "
			err = w.checkEqual(t.node.name, fmt.Sprint(to, sent[n]), fmt.Sprint(to, want))
		}
	}
	return err
}

// execute sends an event, and waits until the node has handled it.
func (t *busModelRun) execute(e *modelEvent) error {
	w := t.w
	if e.from == nobody {
		reply, err := w.client("first").do(t.node, e.request...)
		if err != nil {
			return err
		}
		return w.checkEqual(t.node.name, replyText(reply, false), e.reply)
	}
	p, barrier := t.puppets[e.from], "from a puppet"
	if err := w.sendFrame(p, t.node, e.frameType, e.frame); err != nil {
		return err
	}
	err := w.sendFrame(p, t.node, bus.Publish, func(f *bus.Frame) {
		t.model.write(header{primary: t.model.nodes[e.from].primary}, f)
		f.Channel, f.Payload = barrierChannel(), []byte(barrier)
	})
	ctx, cancel := w.commandContext()
	defer cancel()
	for err == nil {
		var message wireValue
		if message, err = t.subscriber.Receive(ctx); err != nil {
			return w.check(t.node.name, false, err.Error(), "the message that a puppet has published")
		}
		if len(message.Items) == 3 && message.Items[2].Text == barrier {
			break
		}
	}
	return err
}

// checkView compares CLUSTER NODES and nodes.conf with a model.
func (t *busModelRun) checkView(m *busModel) error {
	v, err := t.w.view(t.node)
	if err != nil {
		return err
	}
	var got, want []string
	for _, l := range v.lines {
		got = append(got, t.lineText(l))
	}
	for n, node := range m.nodes {
		if node.known {
			want = append(want, t.lineText(m.line(n)))
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	if err := t.w.checkEqual(t.node.name, linesNotIn(got, want), linesNotIn(want, got)); err != nil {
		return err
	}
	if err := v.matchesNodesConf(); err != nil {
		return t.w.check(t.node.name, false, err.Error(), "the same in nodes.conf")
	}
	return nil
}

// linesNotIn formats the lines that others does not contain.
func linesNotIn(lines, others []string) string {
	own := slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return slices.Contains(others, line) })
	return "[" + strings.Join(own, "; ") + "]"
}

// lineText formats the fields of a CLUSTER NODES line that the model covers.
func (t *busModelRun) lineText(l wire.NodeLine) string {
	c := t.w.cluster
	flags := slices.DeleteFunc(slices.Clone(l.Flags), func(f string) bool { return f == "myself" || f == "nofailover" })
	text := fmt.Sprintf("%s at port %d is %v with slots %v", c.nameOf(l.ID), l.Port, flags, slotSetOf(l.Slots).ranges())
	if l.PrimaryID != "" {
		return text + " of " + c.nameOf(l.PrimaryID)
	}
	open := (&view{c: c, lines: []wire.NodeLine{l}}).openSlots()
	slices.Sort(open)
	return fmt.Sprintf("%s %v and config epoch %d", text, open, l.ConfigEpoch)
}

// checkReplies compares what clients get with the model.
func (t *busModelRun) checkReplies() error {
	m := &t.model
	requests, want := [][]string{{"CLUSTER", "INFO"}}, []string{t.infoText(m.info())}
	for i, s := range m.slots {
		get := []string{"GET", modelKeys()[i]}
		requests = append(requests, []string{"ASKING"}, get, get,
			[]string{"CLUSTER", "COUNTKEYSINSLOT", itoa(modelSlots[i])})
		keys := map[bool]string{false: "0", true: "1"}[s.hasKey]
		want = append(want, replyOK, m.read(i, true), m.read(i, false), keys)
	}
	for _, n := range m.nodes[firstPeer:] {
		if n.known && !n.failed {
			requests = append(requests, []string{"CLUSTER", "COUNT-FAILURE-REPORTS", n.id})
			want = append(want, itoa(n.reportCount()))
		}
	}
	replies, err := t.w.client("first").pipeline(t.node, requests...)
	if err != nil {
		return err
	}
	replies[0].Text = t.infoText(wire.ParseInfo(replies[0].Text))
	for i, reply := range replies {
		if err := t.w.checkEqual(t.node.name, reply.Text, want[i]); err != nil {
			return inRow(requests[i], err)
		}
	}
	return nil
}

func (*busModelRun) infoText(info map[string]string) string {
	return fmt.Sprintf("cluster_state:%s cluster_size:%s cluster_current_epoch:%s", info["cluster_state"],
		info["cluster_size"], info["cluster_current_epoch"])
}

func (m *busModel) info() map[string]string {
	size, _ := m.voters()
	return map[string]string{"cluster_state": map[bool]string{false: "fail", true: "ok"}[m.isUp()],
		"cluster_size": itoa(size), "cluster_current_epoch": fmt.Sprint(m.current)}
}

// framesUpToBarrier makes the node publish a barrier, and returns the frames that each puppet received before it,
// except valid pings and pongs. It also checks the header of the barrier's frame.
func (t *busModelRun) framesUpToBarrier(barrier string) (sent [modelNodes][]string, err error) {
	m := &t.model
	if _, err := t.node.ask(t.w.ctx, "PUBLISH", barrierChannel(), barrier); err != nil {
		return sent, t.w.noAnswer(t.node, err)
	}
	want := fmt.Sprintf("a message %s, down: %t", m.describe(m.headerOf(theNode)), !m.isUp())
	for n := firstPeer; n < modelNodes; n++ {
		if !m.nodes[n].known {
			continue
		}
		got := "none"
		for _, seen := range t.puppets[n].Log.All() {
			switch f := seen.Frame; f.Type {
			case bus.Ping, bus.Pong, bus.Meet:
				sent[n] = append(sent[n], t.wrongGossip(f)...)
			case bus.Publish:
				if string(f.Payload) == barrier {
					h := header{epoch: f.ConfigEpoch, current: f.CurrentEpoch, slots: slotSetOf(f.Slots)}
					got = fmt.Sprintf("a message %s, down: %t", m.describe(h), f.Down)
				}
			default:
				sent[n] = append(sent[n], t.frameText(f))
			}
		}
		if err := t.w.checkEqual(t.node.name, m.nodes[n].name+" gets "+got, m.nodes[n].name+" gets "+want); err != nil {
			return sent, err
		}
	}
	return sent, nil
}

// wrongGossip describes the invalid gossip entries. A valid one has the id and port of a current puppet, and a time in
// seconds.
func (t *busModelRun) wrongGossip(f *bus.Frame) (wrong []string) {
	for _, g := range f.Gossip {
		isAbout := func(n modelNode) bool { return n.id == g.ID && n.port == int(g.Port) && n.port == int(g.BusPort) }
		age := time.Since(time.Unix(int64(g.PongReceived), 0))
		if !slices.ContainsFunc(t.model.nodes[firstPeer:], isAbout) || g.PongReceived != 0 && age.Abs() > time.Hour {
			wrong = append(wrong, fmt.Sprintf("gossip %+v", g))
		}
	}
	return wrong
}

func (t *busModelRun) frameText(f *bus.Frame) string {
	switch f.Type {
	case bus.Update:
		return updateText(t.w.cluster.nameOf(f.About), slotSetOf(f.Claim.Slots), f.Claim.ConfigEpoch)
	case bus.Fail:
		return "fail: " + t.w.cluster.nameOf(f.About)
	}
	return fmt.Sprintf("%s in epoch %d", f.Type, f.CurrentEpoch)
}
