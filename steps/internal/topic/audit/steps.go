package audit

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/compose/wire"
	"github.com/clusterspec/clusterspec/reports"
	"github.com/clusterspec/clusterspec/steps/internal/invariant"
	"github.com/clusterspec/clusterspec/steps/internal/parse"
	"github.com/clusterspec/clusterspec/steps/internal/record"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
	"github.com/clusterspec/clusterspec/steps/internal/workload"
)

const auditSentence = `an audit finds every write, except those that the protocol allows to be lost`

func (t *topic) auditActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`audited clients write to (\d+) keys? in each of the slots (\d+(?:, \d+)*)`+
			`(?: with `+loadList+`)?`, t.start),
		step.Define(auditSentence, t.auditKeys),
	}
}

func (t *topic) auditStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`every audited client is served`, t.everyClientIsServed),
		step.Define(`no audited client gets an unexpected error`, t.noUnexpectedError),
		step.Define(`no blocked audited client has got UNBLOCKED in place of a redirection`, t.noneUnblocked),
		step.Define(`node `+step.Node+` shows no key of a slot that it does not serve`, t.showsOnlyOwnKeys),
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
	a := &audit{cluster: t.Cluster, proxy: t.Cluster.Faults, nodeTimeout: t.NodeTimeout, trace: t.Trace.All,
		load:  parseLoad(with),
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
	t.audit, t.Auditor, t.Writes, t.Reusable = a, auditor{a, t}, &reports.Writes{}, false
	t.Writes.Keys = len(a.clients[0].keys) * len(a.clients)
	if err := t.lookAtAll(); err != nil {
		return err
	}
	a.beginRound()
	for _, w := range a.watchers {
		a.running.Go(w.run)
	}
	for _, c := range a.clients {
		c.start()
	}
	return t.awaitWrites()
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

func (t *topic) noneUnblocked() error {
	if t.audit == nil {
		return errNoAudit
	}
	t.audit.mutex.Lock()
	defer t.audit.mutex.Unlock()
	return t.Check("", t.audit.unblocked == "", t.audit.unblocked,
		"MOVED for a blocked client whose primary becomes a replica")
}

// showsOnlyOwnKeys lists the keys before it asks for the slots, so that a move may end in between.
func (t *topic) showsOnlyOwnKeys(name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	keys, err := t.Ask(m, "KEYS", "*")
	if err != nil {
		return err
	}
	v, err := t.View(m)
	if err != nil {
		return err
	}
	foreign := slices.IndexFunc(keys.Items,
		func(key wire.Value) bool { return !holds(v.Own(), wire.SlotOf(key.Text)) })
	return t.Check(name, foreign < 0, item(keys, max(0, foreign)).String()+" from KEYS",
		"only keys of slots that the node owns or has open")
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
	if err := t.awaitReceivers(); err != nil {
		return err
	}
	var contents map[*key][]content
	err := t.Within(t.patience(), func() (err error) {
		if err = t.isStored(); err == nil {
			contents, err = t.readKeys(t.audit.clients)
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

// receiver is a waiter or a subscriber.
type receiver interface {
	has(*write) bool
	place() string
}

// awaitReceivers writes to each blocked client and subscriber until it has got the last write. So none is left at a
// node that has nothing for it any more, and nothing is on its way.
func (t *topic) awaitReceivers() error {
	last := map[receiver]*write{}
	return t.Within(t.patience(), func() (first error) {
		probe := func(r receiver, name, rule string, send func() *write) {
			if last[r] != nil && r.has(last[r]) {
				return
			}
			last[r] = send()
			if first == nil {
				first = t.Check("", false, fmt.Sprintf("one that waits for %s at node %s, while node %s is written to",
					name, r.place(), last[r].node), rule)
				first = verdict.With(verdict.Detail{RuleID: "receiver-served", Value: name}, first)
			}
		}
		for _, c := range t.audit.clients {
			for _, k := range c.keys {
				if w := c.waiters[k]; w != nil {
					probe(w, k.name, ruleServed, func() *write { written, _ := c.write(k); return written })
				}
			}
			for _, s := range c.subscribers {
				probe(s, s.channel, ruleListens, func() *write { return s.publish(c.caller) })
			}
		}
		return first
	})
}

// readKeys reads the keys of some clients as a cluster client does.
func (t *topic) readKeys(clients []*client) (map[*key][]content, error) {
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
	for _, c := range clients {
		reader := readers[c.database]
		for _, k := range c.keys {
			got, err := k.read(func(command []string) (wire.Value, error) { return t.read(reader, command) })
			if err != nil {
				return nil, err
			}
			contents[k] = got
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
			missing, b := c.judge(k, contents[k])
			t.Writes.Acknowledged += int(k.acknowledged)
			t.Writes.Lost += min(missing, 1)
			if b != nil && c.database > 0 {
				b.text += fmt.Sprintf(" (database %d)", c.database)
			}
			lost, broken = lost+missing, cmp.Or(broken, b)
			k.begin(contents[k])
		}
		if a.round.isCalm(c.slot) {
			surprise = cmp.Or(surprise, c.surprise)
		}
		if a.round.isSteady(c.slot) {
			surprise = cmp.Or(surprise, c.stale)
		}
		for _, s := range c.subscribers {
			surprise = cmp.Or(surprise, s.endRound(a.round.isQuiet(c.slot)))
		}
		c.begin()
	}
	t.Writes.Lost = min(t.Writes.Lost, t.Writes.Keys)
	if b := cmp.Or(broken, a.breach, surprise); b != nil {
		return t.failure(b)
	}
	if lost > 0 {
		a.observe(record.Observation{State: record.AllowedLoss, Writes: lost, Text: fmt.Sprint(lost, " writes")})
	}
	a.beginRound()
	return t.Check("", true, "", "")
}

// judge checks a key and what its waiter has got. The caller holds the mutex.
func (c *client) judge(k *key, got []content) (lost int, b *breach) {
	allowed := c.round.allowance(k)
	lost, b = k.judge(got, allowed)
	if w := c.waiters[k]; w != nil {
		missed, untaken := k.judgeTakings(w.endRound(), got[0].values, allowed)
		lost, b = max(lost, missed), cmp.Or(b, untaken)
	}
	return lost, b
}
