package node

import (
	"fmt"

	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/command"
)

// turn collects what the inputs since the last Turn have left to do.
type turn struct {
	next, given Effects // being collected, and returned by the last Turn
	dirty       []*Conn // connections with new data in Out
	resumed     []*Conn // clients that no longer have to wait
	closing     []*Conn // clients to be closed
	saving      []*command.Session
	save, sync  bool
	machineSave bool   // the cluster machine asked for the save, not only a client with CLUSTER SAVECONFIG
	content     []byte // of the last Save
	streamEnd   int64  // offset up to which the stream may be sent before the next Turn
}

// Turn does what is due, and returns what the driver has to do. The result is valid until the next Turn.
func (n *Node) Turn(now clock.Instant) *Effects {
	n.begin(now)
	n.applyReplicaOf() // first, because a replica loads data differently
	if n.loading != nil {
		n.loading.tick()
	}
	if n.machine != nil && n.loading == nil && now.Mono >= n.machine.Deadline() {
		n.dropFullLinks()
		n.machine.Tick(now)
		n.carryOut()
	}
	n.engine.Tick(now)
	n.upstream.tick()
	n.migrations.tick(n)
	n.migrations.feed(n)
	n.runCron()
	n.feedReplicas()
	n.settle()
	n.engine.SaveEmptied()
	return n.collect()
}

// settle repeats until nothing is left to do at once. The cluster machine comes last, because only then it decides
// whether its state has to be saved before anything is sent.
func (n *Node) settle() {
	for first := true; first || len(n.turn.resumed)+len(n.turn.closing) > 0; first = false {
		n.resume()
		n.checkOutputs()
		n.closeDismissed()
		if n.machine != nil {
			n.machine.BeforeSleep(n.now)
			n.carryOut()
		}
	}
}

// checkOutputs closes clients with too many unread replies.
func (n *Node) checkOutputs() {
	for i := 0; i < len(n.turn.dirty); i++ { // it may grow meanwhile
		c := n.turn.dirty[i]
		c.setAside()
		switch {
		case c.gone():
		case c.Kind == Client && n.overLimit(c):
			n.closeSlowClient(c)
		default:
			n.countClient(c)
		}
	}
	n.evictClients()
}

// closeDismissed closes the dismissed clients. A replica is closed without writing the rest, which would be of no use
// to it.
func (n *Node) closeDismissed() {
	for _, c := range n.turn.closing {
		if c.gone() {
			continue
		}
		c.CloseAfterWrite = len(c.Out()) > 0 && !c.isReplica()
		if c.CloseAfterWrite {
			n.write(c)
		}
		n.hangUp(c)
	}
	n.turn.closing = n.turn.closing[:0]
}

// collect returns the collected Effects.
func (n *Node) collect() *Effects {
	t := &n.turn
	t.given, t.next = t.next, Effects{
		Write: t.given.Write[:0], Close: t.given.Close[:0], Dial: t.given.Dial[:0],
		Log: t.given.Log[:0], Dump: t.given.Dump[:0],
	}
	e := &t.given
	n.collectWrites(e)
	t.streamEnd = n.source.Offset()
	if t.save && n.machine != nil {
		t.content = n.machine.AppendFile(t.content[:0])
		e.Save, e.Sync = t.content, t.sync
	}
	t.save, t.sync = false, false
	e.Append = n.engine.AppendStep()
	e.Sleep += n.engine.AppendTakes(e.Append)
	e.Deadline = n.deadline()
	return e
}

// collectWrites lists the connections with new data. Replicas come first, so that a write that is acknowledged to a
// client is on its way to them, even if this process is killed right after.
func (n *Node) collectWrites(e *Effects) {
	for _, replicas := range [...]bool{true, false} {
		for _, c := range n.turn.dirty {
			if c.isReplica() == replicas && len(c.Out()) > 0 && (!c.gone() || c.CloseAfterWrite) {
				e.Write = append(e.Write, c)
			}
		}
	}
	for i, c := range n.turn.dirty {
		c.dirty = false
		n.turn.dirty[i] = nil
	}
	n.turn.dirty = n.turn.dirty[:0]
}

// deadline is when Turn has something to do (mono).
func (n *Node) deadline() clock.Millis {
	switch {
	case n.replicaOf.given:
		return n.now.Mono
	case n.loading != nil:
		return n.loading.deadline()
	}
	first := min(n.engine.Deadline(), n.upstream.deadline(), n.migrations.deadline(n.now.Mono), n.cron.next,
		n.feedDeadline())
	if n.machine != nil {
		first = min(first, n.machine.Deadline())
	}
	return first
}

// Saved reports the result of Effects.Save. If it failed, the driver drops the rest of those Effects, and the next Turn
// returns what it may still do. If the cluster machine asked for the save, the node exits: others must not rely on
// state that it may forget, such as a vote. With cluster-config-save-behavior best-effort it continues, and saves again
// with the next change.
func (n *Node) Saved(now clock.Instant, err error) {
	n.begin(now)
	saving, machineSave := n.turn.saving, n.turn.machineSave
	n.turn.saving, n.turn.machineSave = nil, false
	for _, s := range saving {
		if n.clients[s] != nil {
			n.engine.ConfigSaved(s, err)
		}
	}
	switch {
	case err == nil:
	case machineSave && n.engine.Config.String("cluster-config-save-behavior") != "best-effort":
		n.exit(1, fmt.Sprintf("cannot save the cluster configuration: %v", err))
	default:
		n.repeat(&n.turn.given)
	}
}

// Appended reports how many bytes of Effects.Append's Data were written, and the error if some were not, or if the
// fsync failed. If it returns an Exit, that replaces the remaining Effects: data that may be lost must not be
// acknowledged.
func (n *Node) Appended(now clock.Instant, written int, err error) *Exit {
	n.begin(now)
	return exitFor(n.engine.Appended(written, err))
}

// FilesSwitched reports the result of Effects.Append's Switch, after Appended without an error. An Exit has the same
// meaning as for Appended.
func (n *Node) FilesSwitched(now clock.Instant, err error) *Exit {
	n.begin(now)
	return exitFor(n.engine.FilesSwitched(err))
}

func exitFor(err error) *Exit {
	if err == nil {
		return nil
	}
	return &Exit{1, err.Error()}
}

// Flushed reports the result of Effects.Append's Flush.
func (n *Node) Flushed(now clock.Instant, err error) {
	n.begin(now)
	n.engine.Flushed(err)
}

// Dumped reports the result of a step of a snapshot. After the last step, the snapshot is in place.
func (n *Node) Dumped(now clock.Instant, run uint64, err error) {
	n.begin(now)
	n.engine.Dumped(run, err)
}

// repeat makes the next Turn return what the driver has dropped.
func (n *Node) repeat(e *Effects) {
	for _, c := range e.Write {
		n.write(c)
	}
	n.turn.next.Close = append(n.turn.next.Close, e.Close...)
	n.turn.next.Dial = append(n.turn.next.Dial, e.Dial...)
	n.turn.next.Dump = append(n.turn.next.Dump, e.Dump...)
	n.turn.next.Log = append(n.turn.next.Log, e.Log...)
	if e.Append != nil && e.Append.Flush {
		n.engine.NotFlushed()
	}
	if e.Exit != nil {
		n.exit(e.Exit.Code, e.Exit.Message)
	}
}

// exit ends the node with the next Effects.
func (n *Node) exit(code int, message string) {
	if n.turn.next.Exit == nil {
		n.turn.next.Exit = &Exit{code, message}
	}
}

// log adds a log line.
func (n *Node) log(level Level, format string, args ...any) {
	n.turn.next.Log = append(n.turn.next.Log, Line{level, fmt.Sprintf(format, args...)})
}
