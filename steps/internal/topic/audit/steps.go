package audit

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/invariant"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/record"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/workload"
)

func (t *topic) auditActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`audited clients write to (\d+) keys? in each of the slots (\d+(?:, \d+)*)`+
			`(?: with (expiries|scripts|expiries and scripts))?`, t.start),
		step.Define(`an audit finds every write, except those that the protocol allows to be lost`, t.auditKeys),
	}
}

func (t *topic) auditStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`every audited client is served`, t.everyClientIsServed),
		step.Define(`no audited client gets an unexpected error`, t.noUnexpectedError),
	}
}

// Limits of an audit, which reads every key and keeps every write of a round.
const (
	mostKeys  = 1000
	mostSlots = 100
)

// errNoAudit is the error of a step that comes before the clients.
var errNoAudit = verdict.InvalidStep(`no audited clients write; start them with "audited clients write to ..."`)

// start starts a client for each slot and database, and a watcher for each node.
func (t *topic) start(keys int, slotList, with string) error {
	var slots []int
	for text := range strings.SplitSeq(slotList, ", ") {
		slots = append(slots, parse.Number(text))
	}
	slices.Sort(slots)
	switch slots = slices.Compact(slots); {
	case t.Cluster == nil:
		return verdict.InvalidStep("there is no cluster; create one with a Given step")
	case t.audit != nil:
		return verdict.InvalidStep("audited clients write already")
	case keys < 1 || keys > mostKeys || len(slots) > mostSlots || slices.Max(slots) >= wire.Slots:
		return verdict.InvalidStep("an audit takes 1 to %d keys in each of at most %d slots from 0 to %d", mostKeys,
			mostSlots, wire.Slots-1)
	}
	a := &audit{cluster: t.Cluster, nodeTimeout: t.NodeTimeout, trace: t.Trace.All,
		load:  load{expiries: strings.Contains(with, "expiries"), scripts: strings.Contains(with, "scripts")},
		round: newRound(nil), lines: map[string]wire.NodeLine{}, names: map[string]string{},
		replaced: map[string]bool{}, receivers: map[string]bool{}, requested: map[string]time.Time{},
		seen: map[record.State]bool{}}
	a.movesByAdapter = t.Operator(target.Move) != nil
	a.ctx, a.stop = context.WithCancel(t.Ctx)
	for _, m := range t.Cluster.Members {
		a.nodes = append(a.nodes, node{m.Name, m.Addr()})
		a.watchers = append(a.watchers, &watcher{audit: a, node: node{m.Name, m.Addr()}})
	}
	for _, slot := range slots {
		for database := range t.Cluster.Shape.Databases() {
			a.clients = append(a.clients, newClient(a, slot, database, keys, t.Random().Uint64()))
		}
	}
	t.audit, t.Auditor, t.Writes, t.Reusable = a, a, &reports.Writes{Keys: keys * len(a.clients)}, false
	if err := t.lookAtAll(); err != nil {
		return err
	}
	a.beginRound()
	for _, w := range a.watchers {
		a.running.Go(w.run)
	}
	for _, c := range a.clients {
		a.running.Go(c.run)
	}
	return t.awaitWrites()
}

func newClient(a *audit, slot, database, keys int, seed uint64) *client {
	c := &client{audit: a, slot: slot, database: database, conns: map[int]*wire.Conn{},
		random: rand.New(rand.NewPCG(seed, uint64(2*slot+database)))}
	tag := sample.KeyOfSlot(slot)
	for i := range keys {
		k := &key{name: fmt.Sprintf("{%s}%d", tag, i), kind: kinds[i%len(kinds)], slot: slot}
		k.begin(make([]content, len(k.names())))
		c.keys = append(c.keys, k)
	}
	return c
}

// lookAtAll makes sure that the watchers have seen the present state of all running nodes.
func (t *topic) lookAtAll() error {
	for i, m := range t.Cluster.Members {
		err := t.Eventually(func() error {
			return t.Check(m.Name, m.Down || t.audit.watchers[i].look(), "none", "an answer to CLUSTER NODES")
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// awaitWrites waits until the clients have written as often as they have keys in this round, so that the next step has
// writes to put at risk.
func (t *topic) awaitWrites() error {
	return t.Within(t.patience(), func() error {
		for _, c := range t.audit.clients {
			n := c.writes.Load()
			if err := t.Check("", n >= int64(len(c.keys)), fmt.Sprintf("%d acknowledged writes in slot %d", n, c.slot),
				"a healthy cluster that accepts writes"); err != nil {
				return err
			}
		}
		return nil
	})
}

// everyClientIsServed checks that each client has an acknowledged write that was sent after this step began.
func (t *topic) everyClientIsServed() error {
	if t.audit == nil {
		return errNoAudit
	}
	for _, c := range t.audit.clients {
		if err := t.Check("", c.served.Load() >= t.StepBegan.UnixNano(), fmt.Sprint("none in slot ", c.slot),
			"an acknowledged write in every slot since the step began"); err != nil {
			return err
		}
	}
	return nil
}

func (t *topic) noUnexpectedError() error {
	if t.audit == nil {
		return errNoAudit
	}
	t.audit.mutex.Lock()
	defer t.audit.mutex.Unlock()
	return t.Check("", t.audit.unexpected == "", t.audit.unexpected,
		"no errors but "+strings.Join(expectedErrors, ", ")+", and TRYAGAIN for several keys")
}

// auditKeys ends a round and starts the next. The clients pause meanwhile.
func (t *topic) auditKeys() error {
	if t.audit == nil {
		return errNoAudit
	}
	if err := t.endRound(); err != nil {
		return err
	}
	return t.awaitWrites()
}

func (t *topic) endRound() error {
	t.audit.gate.Lock()
	defer t.audit.gate.Unlock()
	if err := t.noUnexpectedError(); err != nil {
		return err
	}
	var contents map[*key][]content
	err := t.Within(t.patience(), func() (err error) {
		if err = t.isStored(); err == nil {
			contents, err = t.readKeys()
		}
		return err
	})
	if err != nil {
		return err
	}
	if err := t.lookAtAll(); err != nil {
		return err
	}
	if err := t.judge(contents); err != nil {
		return err
	}
	return invariant.Check(t.World)
}

// readKeys reads every key as a cluster client does.
func (t *topic) readKeys() (map[*key][]content, error) {
	readers := make([]*workload.ClusterClient, t.Cluster.Shape.Databases())
	for database := range readers {
		reader, err := t.ClusterClient()
		if err != nil {
			return nil, err
		}
		defer reader.Close()
		reader.Database, readers[database] = database, reader
	}
	contents := map[*key][]content{}
	for _, c := range t.audit.clients {
		reader := readers[c.database]
		for _, k := range c.keys {
			for _, name := range k.names() {
				value, err := t.read(reader, k.readCommand(name))
				if err != nil {
					return nil, err
				}
				left, err := t.read(reader, []string{"PTTL", name})
				if err != nil {
					return nil, err
				}
				millis, _ := left.Int()
				contents[k] = append(contents[k], k.parse(value, millis))
			}
		}
	}
	return contents, nil
}

func (t *topic) read(reader *workload.ClusterClient, command []string) (wire.Value, error) {
	reply, err := reader.Do(command[1], command...)
	if err != nil {
		return reply, t.ClientFailure(err)
	}
	if reply.IsError() {
		return reply, t.Check("", false, reply.String()+" from "+command[1], "keys that can be read")
	}
	return reply, nil
}

// judge checks the keys, counts the writes, and starts the next round.
func (t *topic) judge(contents map[*key][]content) error {
	a := t.audit
	a.mutex.Lock()
	defer a.mutex.Unlock()
	var broken, surprise *breach
	lost := 0
	for _, c := range a.clients {
		for _, k := range c.keys {
			missing, b := k.judge(contents[k], a.round.allowance(k.slot))
			t.Writes.Acknowledged += int(k.acknowledged)
			t.Writes.Lost += min(missing, 1)
			if b != nil && c.database > 0 {
				b.text += fmt.Sprintf(" (database %d)", c.database)
			}
			lost, broken = lost+missing, cmp.Or(broken, b)
			k.begin(contents[k])
		}
		if c.surprise != "" && a.round.isCalm(c.slot) {
			surprise = &breach{ruleReply, c.surprise}
		}
		c.begin()
	}
	t.Writes.Lost = min(t.Writes.Lost, t.Writes.Keys)
	if b := cmp.Or(broken, surprise); b != nil {
		return t.Check("", false, b.text, b.rule)
	}
	if lost > 0 {
		a.observe(record.Observation{State: record.AllowedLoss, Writes: lost, Text: fmt.Sprint(lost, " writes")})
	}
	a.beginRound()
	return t.Check("", true, "", "")
}
