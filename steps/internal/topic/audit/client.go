package audit

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/steps/internal/record"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
	"github.com/clusterspec/clusterspec/steps/internal/show"
)

const (
	// turnPause is the time between two writes of a client. It keeps the load small, so that many clusters can share a
	// machine. So does retryPause, which blocked clients and subscribers wait after an error.
	turnPause  = 15 * time.Millisecond
	retryPause = 100 * time.Millisecond
	// One write in waitEvery is followed by WAIT, with a timeout of waitMillis.
	waitEvery  = 8
	waitMillis = "30"
	// One write in copyEvery is followed by a copy of its key.
	copyEvery = 16
)

// errNotRead says that a node has not served a read.
var errNotRead = errors.New("the key was not read")

// client writes the keys of one slot in one database, and never repeats a write.
type client struct {
	*caller
	slot        int
	keys        []*key
	waiters     map[*key]*waiter
	subscribers []*subscriber
	replicas    *caller // reads from replicas
	turns       int
	// unconfirmed has the latest writes, if one node has acknowledged all of them without anything in between.
	unconfirmed []*write
	// surprise is the first reply of the round that only a loss explains, and stale the first such read from a replica.
	surprise, stale *breach

	writes atomic.Int64 // that were acknowledged in this round
	served atomic.Int64 // when its last acknowledged write was sent, in Unix nanoseconds
}

func newClient(a *audit, slot, database, keys int, seed uint64) *client {
	c := &client{caller: newCaller(a, database, rand.New(rand.NewPCG(seed, uint64(2*slot+database)))), slot: slot,
		waiters: map[*key]*waiter{}}
	c.replicas = c.another()
	for i, kind := range a.load.kinds(keys) {
		k := &key{name: c.name(i), kind: kind, slot: slot}
		k.begin(make([]content, len(k.names())))
		c.keys = append(c.keys, k)
		if kind.isAwaited() {
			c.waiters[k] = newWaiter(c.another(), k)
		}
	}
	if a.load.subscriptions && database == 0 {
		c.subscribers = append(c.subscribers, newSubscriber(c.another(), c.name("shard"), true))
		if len(a.clients) == 0 { // one is enough, since its messages go to all nodes
			c.subscribers = append(c.subscribers, newSubscriber(c.another(), c.name("all"), false))
		}
	}
	return c
}

// name returns a name in the client's slot.
func (c *client) name(suffix any) string {
	return fmt.Sprintf("{%s}%v", sample.KeyOfSlot(c.slot), suffix)
}

// start starts the client and those who wait for what it writes.
func (c *client) start() {
	for _, w := range c.waiters {
		c.running.Go(w.run)
	}
	for _, s := range c.subscribers {
		c.running.Go(s.run)
	}
	c.running.Go(c.run)
}

func (c *client) run() {
	for c.ctx.Err() == nil {
		c.gate.RLock()
		c.turn()
		c.gate.RUnlock()
		time.Sleep(turnPause)
	}
	c.gate.RLock() // an audit uses the connections too
	defer c.gate.RUnlock()
	c.disconnect()
	c.replicas.disconnect()
}

// turn writes one key. It takes them in turn, so that all exist soon. After the last, it publishes.
func (c *client) turn() {
	k := c.keys[c.turns%len(c.keys)]
	if c.turns++; c.turns%len(c.keys) == 0 && !c.hushed.Load() {
		for _, s := range c.subscribers {
			s.publish(c.caller)
		}
	}
	if k.isRetired() {
		return
	}
	if k.kind.isRegister() && k.latest.expiry != soon {
		c.read(k)
	}
	if w := c.waiters[k]; w != nil && c.random.IntN(dismissEvery) == 0 {
		w.dismiss(c.caller)
	}
	w, node := c.write(k)
	if w.outcome != acknowledged {
		return
	}
	if c.random.IntN(waitEvery) == 0 && c.wait(node) && c.load.replicaReads {
		c.readFromReplica(k, w.node)
	}
	if c.load.copies && c.random.IntN(copyEvery) == 0 {
		c.copy(k)
	}
}

// write makes the next write of a key, and returns it with its node.
func (c *client) write(k *key) (*write, int) {
	w, r := k.next(c.random, c.load)
	w.sent = time.Now()
	var reply wire.Value
	var node int
	if r.undeclared {
		reply, node, w.outcome = c.tryOnce(r.commands[0])
	} else {
		reply, node, w.outcome = c.do(k.names()[0], r.commands...)
	}
	if r.discarded {
		w.outcome = refused
	}
	w.node, w.at = c.nodes[node].name, time.Now()
	k.add(w)
	if w.outcome == unknown {
		c.observeOnce(record.UnknownOutcome, w.node)
	}
	if w.outcome != acknowledged {
		return w, node
	}
	c.writes.Add(1)
	c.served.Store(w.sent.UnixNano())
	if want := k.expectedReply(w); want != "" && reply.String() != want {
		c.noteSurprise(reply, want, node, r.commands[min(1, len(r.commands)-1)])
	}
	if c.strayed || len(c.unconfirmed) > 0 && c.unconfirmed[0].node != w.node {
		c.unconfirmed = nil
	}
	c.unconfirmed, c.strayed = append(c.unconfirmed, w), false
	return w, node
}

// tryOnce sends a command that a node may refuse for any reason, and whose redirection is not about the client's slot.
func (c *client) tryOnce(command []string) (reply wire.Value, node int, o outcome) {
	node = c.at
	replies, o := c.send(node, command)
	switch {
	case o != acknowledged:
		return reply, node, c.tryAnother(o)
	case replies[0].IsError():
		return replies[0], node, refused
	}
	return replies[0], node, acknowledged
}

// read checks that a register has the value of its last write.
func (c *client) read(k *key) {
	command := k.readCommand(k.name)
	reply, node, o := c.do(k.name, command)
	if o == acknowledged && !slices.Equal(k.parse(reply), k.latest.values) {
		c.noteSurprise(reply, "the reply for "+content{values: k.latest.values}.String(), node, command)
	}
}

// noteSurprise keeps the first reply that differs. The audit decides later whether a fault explains it.
func (c *client) noteSurprise(got wire.Value, want string, node int, command []string) {
	c.surprise = cmp.Or(c.surprise, breaks(ruleReply, "%s instead of %s from node %s in answer to %s", got, want,
		c.nodes[node].name, show.Command(command)))
}

// wait marks the latest writes as replicated if all replicas of the node have them, and reports whether they do.
func (c *client) wait(node int) bool {
	replicas := c.replicasOf(c.nodes[node].name)
	if replicas == 0 {
		return false
	}
	replies, outcome := c.send(node, []string{"WAIT", fmt.Sprint(replicas), waitMillis})
	if outcome != acknowledged || replies[0].IsError() {
		c.unconfirmed = nil
		return false
	}
	if n, _ := replies[0].Int(); int(n) < replicas {
		return false
	}
	for _, w := range c.unconfirmed {
		w.replicated = true
	}
	c.unconfirmed = nil
	return true
}

// readFromReplica checks a key on a replica of a primary, after WAIT has found its last write on all of them.
func (c *client) readFromReplica(k *key, primary string) {
	node := c.someReplica(primary, c.random)
	if node < 0 || k.kind.isPopped() {
		return
	}
	got, err := k.read(func(command []string) (wire.Value, error) {
		replies, o := c.replicas.send(node, []string{"READONLY"}, command)
		if o != acknowledged || replies[1].IsError() {
			return wire.Value{}, errNotRead
		}
		return replies[1], nil
	})
	if err != nil {
		return
	}
	c.observeOnce(record.ReplicaRead, c.nodes[node].name)
	if _, b := k.judge(got, noLoss); b != nil {
		c.stale = cmp.Or(c.stale, breaks(ruleReplica, "on node %s: %s", c.nodes[node].name, b.text))
	}
}

// copy copies a key with DUMP and RESTORE, and checks the copy.
func (c *client) copy(k *key) {
	if k.kind.isRegister() || k.kind.isPopped() || k.kind == pair {
		return
	}
	payload, _, o := c.do(k.name, []string{"DUMP", k.name})
	if o != acknowledged || payload.Null {
		return
	}
	name := c.name("copy")
	if _, _, o = c.do(name, []string{"RESTORE", name, "0", payload.Text, "REPLACE"}); o != acknowledged {
		return
	}
	got, err := k.read(func(command []string) (wire.Value, error) {
		// After a loss, the name may have the copy of a key of another type.
		reply, _, o := c.tryOnce(slices.Replace(command, 1, 2, name))
		if o != acknowledged {
			return reply, errNotRead
		}
		return reply, nil
	})
	if err != nil {
		return
	}
	if _, b := k.judge(got, noLoss); b != nil {
		c.surprise = cmp.Or(c.surprise, breaks(ruleReply, "in a copy by DUMP and RESTORE: %s", b.text))
	}
}

// begin starts a round. New connections keep a node's earlier restart from making an outcome unknown.
func (c *client) begin() {
	c.disconnect()
	c.replicas.disconnect()
	c.unconfirmed, c.surprise, c.stale = nil, nil, nil
	c.writes.Store(0)
}
