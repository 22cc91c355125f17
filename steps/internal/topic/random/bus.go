package random

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/puppet"
	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/invariant"
	"github.com/clusterspec/clusterspec/steps/internal/model"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/world"
)

// This file runs random events on a node, and compares the node with model.Bus after each.

const (
	roundEvents    = 200       // then new puppets replace those that have failed or had their vote
	endlessMillis  = "6000000" // node timeout during a round
	reportedEvents = 6         // how many of the last events a failure names

	// A new node was in a minority. With a long node timeout, it takes this long after that to leave the state fail.
	rejoinDelay = 5 * time.Second
)

// busModelRun runs events on a node and on the model.
type busModelRun struct {
	t          *topic
	node       *cluster.Member
	random     *rand.Rand
	model      model.Bus
	puppets    [model.MaxNodes]*puppet.Puppet
	subscriber *wire.Conn // subscribed to barrierChannel
	began      time.Time
	events     []string
}

// barrierChannel carries barrier messages: once one has arrived, so have all earlier frames on its link. The slot of
// the channel changes owners, which must not matter.
func barrierChannel() string { return model.Keys[0] }

func (t *topic) followsBusModel(count int, name string) (err error) {
	run := &busModelRun{t: t, random: t.Random(), began: time.Now()}
	if run.node, err = t.Node(name); err != nil {
		return err
	}
	if len(t.Cluster.Members) != 1 {
		return verdict.InvalidStep("this step needs a cluster of 1 primary")
	}
	if err := run.begin(); err != nil {
		return err
	}
	defer run.subscriber.Close()
	for round := 1; len(run.events) < count; round++ {
		if err := run.beginRound(round); err != nil {
			return err
		}
		for range min(roundEvents, count-len(run.events)) {
			if err := run.checkEvent(run.model.Next(run.random)); err != nil {
				return run.explain(err)
			}
		}
		if err := run.endRound(); err != nil {
			return err
		}
	}
	return nil
}

// explain adds the last events to a failure.
func (run *busModelRun) explain(err error) error {
	if wrong := (*verdict.Failure)(nil); errors.As(err, &wrong) {
		wrong.Got += fmt.Sprintf(", at event %d of --seed %d, after: %s", len(run.events), run.t.Seed,
			strings.Join(run.events[max(0, len(run.events)-reportedEvents):], "; "))
	}
	return err
}

// begin reads the node's epochs and options into the model, and subscribes to barrierChannel.
func (run *busModelRun) begin() error {
	t, m := run.t, &run.model
	info, err := run.node.Info(t.Ctx, "CLUSTER", "INFO")
	if err != nil {
		return t.NoAnswer(run.node, err)
	}
	options, err := run.node.Ask(t.Ctx, "CONFIG", "GET", "cluster-*")
	if err != nil {
		return t.NoAnswer(run.node, err)
	}
	coverage, _ := options.Get("cluster-require-full-coverage")
	reads, _ := options.Get("cluster-allow-reads-when-down")
	m.PartialCoverage, m.ReadsWhenDown = coverage.Text == "no", reads.Text == "yes"
	m.Current = uint64(parse.Number(info["cluster_current_epoch"]))
	m.Nodes[model.TheNode] = model.Node{Name: run.node.Name, ID: run.node.ID, Port: parse.Number(run.node.Port()),
		Known: true,
		Epoch: uint64(parse.Number(info["cluster_my_epoch"]))}
	ctx, cancel := t.CommandContext()
	defer cancel()
	if run.subscriber, err = wire.Dial(ctx, run.node.Addr()); err != nil {
		return t.NoAnswer(run.node, err)
	}
	if _, err = run.subscriber.Do(ctx, "SUBSCRIBE", barrierChannel()); err != nil {
		run.subscriber.Close()
	}
	return t.NoAnswer(run.node, err)
}

// beginRound joins new puppets, waits until the node suspects two of them, and then raises the node timeout so that it
// never expires.
func (run *busModelRun) beginRound(round int) error {
	t, m := run.t, &run.model
	assignPuppets(m, round)
	for n := model.FirstPeer; n < model.MaxNodes; n++ {
		if err := t.NewPuppet(m.Nodes[n].Name, m.Nodes[n].ID); err != nil {
			return err
		}
		p := t.Puppets[m.Nodes[n].Name]
		run.puppets[n], m.Nodes[n].Port = p, p.Port()
		p.Say(func(f *bus.Frame) { m.Write(m.HeaderOf(n), f) })
		if err := t.SendFrame(p, run.node, bus.Meet, nil); err != nil {
			return err
		}
	}
	healthy := *m
	for n := range healthy.Nodes {
		healthy.Nodes[n].Suspected = false
	}
	if err := t.Within(world.JoinTimeouts, func() error { return run.checkView(&healthy) }); err != nil {
		return err
	}
	for n := model.FirstPeer; n < model.MaxNodes; n++ {
		run.puppets[n].Silence(m.Nodes[n].Suspected)
	}
	if err := t.Within(world.JoinTimeouts, func() error { return run.checkView(m) }); err != nil {
		return err
	}
	if err := run.expectOK([][]string{{"CONFIG", "SET", target.NodeTimeoutOption, endlessMillis}}); err != nil {
		return err
	}
	// On a slow machine the node may have suspected others just before. Their PONGs still clear that.
	if err := t.Within(world.JoinTimeouts, func() error { return run.checkView(m) }); err != nil {
		return err
	}
	for _, p := range run.puppets[model.FirstPeer:] {
		p.Silence(true) // a PONG would repeat a claim at a moment that the model does not know
	}
	return t.Within(world.JoinTimeouts, func() error {
		_, err := run.framesUpToBarrier(fmt.Sprint("round ", round))
		return err
	})
}

// assignPuppets sets up the puppets of a round: four primaries with two slots each, three replicas and a primary
// without slots.
func assignPuppets(m *model.Bus, round int) {
	for n := model.FirstPeer; n < model.MaxNodes; n++ {
		digit := [...]string{"0", "f"}[n%2] // the id is less or greater than the node's
		m.Nodes[n] = model.Node{Name: fmt.Sprintf("P%d%d", round, n), Known: true,
			ID: strings.Repeat(digit, 30) + fmt.Sprintf("%09d%d", round, n)}
	}
	for i := range m.Slots {
		m.Slots[i] = model.Slot{Owner: model.TheNode + i%5}
	}
	for n := model.FirstPeer; n < model.FirstPeer+4; n++ {
		m.Current++
		m.Nodes[n].Epoch = m.Current
	}
	m.Nodes[6].Primary, m.Nodes[7].Primary, m.Nodes[8].Primary = 2, 5, 5
	m.Nodes[5].Suspected, m.Nodes[6].Suspected = true, true
}

// endRound makes the node forget the puppets, gives it all slots back, and restores the node timeout.
func (run *busModelRun) endRound() error {
	m := &run.model
	requests := [][]string{{"FLUSHALL"}}
	for _, failing := range []bool{true, false} { // so that the node stays in the majority
		for _, n := range m.Nodes[model.FirstPeer:] {
			if n.Known && (n.Failed || n.Suspected) == failing {
				requests = append(requests, []string{"CLUSTER", "FORGET", n.ID})
			}
		}
	}
	for i, s := range m.Slots {
		if s.Owner != model.TheNode {
			requests = append(requests, []string{"CLUSTER", "ADDSLOTS", strconv.Itoa(model.Slots[i])})
		}
	}
	timeout := cluster.NodeOptions(run.t.NodeTimeout)[target.NodeTimeoutOption]
	return run.expectOK(append(requests, []string{"CONFIG", "SET", target.NodeTimeoutOption, timeout}))
}

func (run *busModelRun) expectOK(requests [][]string) error {
	for _, request := range requests {
		if err := run.node.ExpectOK(run.t.Ctx, request...); err != nil {
			return run.t.NoAnswer(run.node, err)
		}
	}
	return nil
}

// checkEvent executes an event, and checks the node's view, replies and frames afterwards.
func (run *busModelRun) checkEvent(e *model.Event) error {
	run.events = append(run.events, e.Text)
	if err := run.execute(e); err != nil {
		return err
	}
	if err := run.expectOK(e.Then); err != nil {
		return err
	}
	t, m := run.t, &run.model
	if err := t.PollQuickly(t.NodeTimeout, func() error { return run.checkView(m) }); err != nil {
		return err
	}
	if err := t.PollQuickly(t.NodeTimeout+max(0, rejoinDelay-time.Since(run.began)), run.checkReplies); err != nil {
		return err
	}
	var sent [model.MaxNodes][]string
	err := t.PollQuickly(t.NodeTimeout, func() (err error) {
		sent, err = run.framesUpToBarrier(strconv.Itoa(len(run.events)))
		return err
	})
	for n := model.FirstPeer; n < model.MaxNodes && err == nil; n++ {
		want := e.ToAll
		if n == e.From {
			want = slices.Concat(e.ToSender, e.ToAll)
		}
		// Redis corrects the PING of a replica, and Valkey a request for votes.
		if n == e.From && (e.FrameType == bus.VoteRequest || !m.IsPrimary(n)) {
			sent[n] = slices.DeleteFunc(sent[n], func(s string) bool { return strings.HasPrefix(s, "update") })
		}
		run.puppets[n].Log.Clear()
		if m.Nodes[n].Known {
			to := "frames to " + m.Nodes[n].Name + ": "
			err = t.CheckEqual(run.node.Name, fmt.Sprint(to, sent[n]), fmt.Sprint(to, want))
		}
	}
	return err
}

// execute sends an event, and waits until the node has handled it.
func (run *busModelRun) execute(e *model.Event) error {
	t := run.t
	if e.From == model.Nobody {
		reply, err := t.Client("first").Do(run.node, e.Request...)
		if err != nil {
			return err
		}
		return t.CheckEqual(run.node.Name, model.ReplyText(reply, false), e.Reply)
	}
	p, barrier := run.puppets[e.From], "from a puppet"
	if err := t.SendFrame(p, run.node, e.FrameType, e.Frame); err != nil {
		return err
	}
	err := t.SendFrame(p, run.node, bus.Publish, func(f *bus.Frame) {
		run.model.Write(model.Header{Primary: run.model.Nodes[e.From].Primary}, f)
		f.Channel, f.Payload = barrierChannel(), []byte(barrier)
	})
	ctx, cancel := t.CommandContext()
	defer cancel()
	for err == nil {
		var message wire.Value
		if message, err = run.subscriber.Receive(ctx); err != nil {
			return t.Check(run.node.Name, false, err.Error(), "the message that a puppet has published")
		}
		if len(message.Items) == 3 && message.Items[2].Text == barrier {
			break
		}
	}
	return err
}

// checkView compares CLUSTER NODES and nodes.conf with a model.
func (run *busModelRun) checkView(m *model.Bus) error {
	v, err := run.t.View(run.node)
	if err != nil {
		return err
	}
	var got, want []string
	for _, l := range v.Lines {
		got = append(got, run.lineText(l))
	}
	for n, node := range m.Nodes {
		if node.Known {
			want = append(want, run.lineText(m.Line(n)))
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	if err := run.t.CheckEqual(run.node.Name, linesNotIn(got, want), linesNotIn(want, got)); err != nil {
		return err
	}
	err = invariant.MatchesNodesConf(v)
	if verdict.Of(err) == reports.Fail {
		return run.t.Check(run.node.Name, false, err.Error(), "the same in nodes.conf")
	}
	return err
}

// linesNotIn formats the lines that others does not contain.
func linesNotIn(lines, others []string) string {
	own := slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return slices.Contains(others, line) })
	return "[" + strings.Join(own, "; ") + "]"
}

// lineText formats the fields of a CLUSTER NODES line that the model covers.
func (run *busModelRun) lineText(l wire.NodeLine) string {
	c := run.t.Cluster
	flags := slices.DeleteFunc(slices.Clone(l.Flags), func(f string) bool { return f == "myself" || f == "nofailover" })
	text := fmt.Sprintf("%s at port %d is %v with slots %v", c.NameOf(l.ID), l.Port, flags,
		model.SlotSetOf(l.Slots).Ranges())
	if l.PrimaryID != "" {
		return text + " of " + c.NameOf(l.PrimaryID)
	}
	open := (&cluster.View{Cluster: c, Lines: []wire.NodeLine{l}}).OpenSlots()
	slices.Sort(open)
	return fmt.Sprintf("%s %v and config epoch %d", text, open, l.ConfigEpoch)
}

// checkReplies compares what clients get with the model.
func (run *busModelRun) checkReplies() error {
	m := &run.model
	requests, want := [][]string{{"CLUSTER", "INFO"}}, []string{run.infoText(info(m))}
	for i, s := range m.Slots {
		get := []string{"GET", model.Keys[i]}
		requests = append(requests, []string{"ASKING"}, get, get,
			[]string{"CLUSTER", "COUNTKEYSINSLOT", strconv.Itoa(model.Slots[i])})
		keys := "0"
		if s.HasKey {
			keys = "1"
		}
		want = append(want, model.ReplyOK, m.Read(i, true), m.Read(i, false), keys)
	}
	for _, n := range m.Nodes[model.FirstPeer:] {
		if n.Known && !n.Failed {
			requests = append(requests, []string{"CLUSTER", "COUNT-FAILURE-REPORTS", n.ID})
			want = append(want, strconv.Itoa(n.ReportCount()))
		}
	}
	replies, err := run.t.Client("first").Pipeline(run.node, requests...)
	if err != nil {
		return err
	}
	replies[0].Text = run.infoText(wire.ParseInfo(replies[0].Text))
	for i, reply := range replies {
		if err := run.t.CheckEqual(run.node.Name, reply.Text, want[i]); err != nil {
			return verdict.InRow(requests[i], err)
		}
	}
	return nil
}

func (*busModelRun) infoText(info map[string]string) string {
	return fmt.Sprintf("cluster_state:%s cluster_size:%s cluster_current_epoch:%s", info["cluster_state"],
		info["cluster_size"], info["cluster_current_epoch"])
}

func info(m *model.Bus) map[string]string {
	size, _ := m.Voters()
	state := "fail"
	if m.IsUp() {
		state = "ok"
	}
	return map[string]string{"cluster_state": state,
		"cluster_size": strconv.Itoa(size), "cluster_current_epoch": fmt.Sprint(m.Current)}
}

// framesUpToBarrier makes the node publish a barrier, and returns the frames that each puppet received before it,
// except valid pings and pongs. It also checks the header of the barrier's frame.
func (run *busModelRun) framesUpToBarrier(barrier string) (sent [model.MaxNodes][]string, err error) {
	m := &run.model
	if _, err := run.node.Ask(run.t.Ctx, "PUBLISH", barrierChannel(), barrier); err != nil {
		return sent, run.t.NoAnswer(run.node, err)
	}
	want := fmt.Sprintf("a message %s, down: %t", m.Describe(m.HeaderOf(model.TheNode)), !m.IsUp())
	for n := model.FirstPeer; n < model.MaxNodes; n++ {
		if !m.Nodes[n].Known {
			continue
		}
		got := "none"
		for _, seen := range run.puppets[n].Log.All() {
			switch f := seen.Frame; f.Type {
			case bus.Ping, bus.Pong, bus.Meet:
				sent[n] = append(sent[n], run.wrongGossip(f)...)
			case bus.Publish:
				if string(f.Payload) == barrier {
					h := model.Header{Epoch: f.ConfigEpoch, Current: f.CurrentEpoch, Slots: model.SlotSetOf(f.Slots)}
					got = fmt.Sprintf("a message %s, down: %t", m.Describe(h), f.Down)
				}
			default:
				sent[n] = append(sent[n], run.frameText(f))
			}
		}
		if err := run.t.CheckEqual(run.node.Name, m.Nodes[n].Name+" gets "+got,
			m.Nodes[n].Name+" gets "+want); err != nil {
			return sent, err
		}
	}
	return sent, nil
}

// wrongGossip describes the invalid gossip entries. A valid one has the id and port of a current puppet, and a time in
// seconds.
func (run *busModelRun) wrongGossip(f *bus.Frame) (wrong []string) {
	for _, g := range f.Gossip {
		isAbout := func(n model.Node) bool { return n.ID == g.ID && n.Port == int(g.Port) && n.Port == int(g.BusPort) }
		age := time.Since(time.Unix(int64(g.PongReceived), 0))
		if !slices.ContainsFunc(run.model.Nodes[model.FirstPeer:], isAbout) || g.PongReceived != 0 &&
			age.Abs() > time.Hour {
			wrong = append(wrong, fmt.Sprintf("gossip %+v", g))
		}
	}
	return wrong
}

func (run *busModelRun) frameText(f *bus.Frame) string {
	switch f.Type {
	case bus.Update:
		return model.UpdateText(run.t.Cluster.NameOf(f.About), model.SlotSetOf(f.Claim.Slots), f.Claim.ConfigEpoch)
	case bus.Fail:
		return "fail: " + run.t.Cluster.NameOf(f.About)
	}
	return fmt.Sprintf("%s in epoch %d", f.Type, f.CurrentEpoch)
}
