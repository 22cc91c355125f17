package command

import (
	"bytes"
	"fmt"

	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/replication"
	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// destination is the result of routing; slot and peer are set for moved and ask.
type destination struct {
	verdict verdict
	slot    slot.Slot
	peer    *cluster.Peer
}

// route decides which node serves a request with keys, or EXEC. Its only side effect is to store the slot of the first
// key in c.
func (e *Engine) route(c *Call) destination {
	var f facts
	// the fast path for almost all requests
	if m := e.Cluster; c.first != nil && c.Cmd.Keys.isOne() && e.Defects == (defect.Set{}) && m.IsClosed(c.firstSlot) {
		if m.Owns(c.firstSlot) {
			return destination{}
		}
		f.hasKeys, f.owner, f.channels = true, m.Owner(c.firstSlot), c.Cmd.Flags.Has(ShardChannel)
	} else {
		if e.misrouted(c.Cmd) {
			return destination{}
		}
		e.lookAtKeys(c, &f)
		e.lookAtState(c, &f)
	}
	if f.owner != nil {
		e.lookAtOwner(c, &f)
	}
	switch v := f.decide(); v {
	case moved:
		return destination{v, c.firstSlot, f.owner}
	case ask:
		to := e.Cluster.Migrating(c.firstSlot)
		if to == e.Cluster.Myself() { // SETSLOT accepts that
			return destination{}
		}
		return destination{v, c.firstSlot, to}
	default:
		return destination{verdict: v}
	}
}

// lookAtKeys determines the slot, and whether all keys are in it and on this node.
func (e *Engine) lookAtKeys(c *Call, f *facts) {
	var keys keyWalk
	keys.begin(c)
	f.queued = keys.queue
	if keys.queue == nil && c.Cmd.Name == "exec" {
		return // EXEC without MULTI, which the command reports itself
	}
	first, ok := keys.next()
	if !ok || len(first) == 0 && e.Defects.Has(defect.EmptyKeyAnywhere) {
		return
	}
	m, at := e.Cluster, c.slotOf(first)
	if c.Cmd.Flags.Has(ShardChannel) && e.Defects.Has(defect.ChannelTagsIgnored) {
		at = slot.Slot(slot.CRC16(first) % slot.Count)
	}
	c.first, c.firstSlot = first, at
	f.owner = m.Owner(at)
	f.hasKeys = f.owner != nil || !e.Defects.Has(defect.NoOwnerNoError)
	f.channels = c.Cmd.Flags.Has(ShardChannel) ||
		f.queued != nil && f.queued.flags.Has(PubSub) && e.differs("Pub/Sub in EXEC")
	f.migrates = c.Cmd.Name == "migrate"
	// a replica knows the open slots of its primary, and serves them after READONLY
	serves := !e.replica || c.Session.ReadOnly || e.upstream.ReadOnly
	f.migrating = serves && f.owner == m.Myself().ShardPrimary() && m.Migrating(at) != nil
	if e.Defects.Has(defect.ReadOnlyGetsNil) && c.Session.ReadOnly && c.Cmd.Flags.Has(ReadOnly) {
		f.migrating = false
	}
	if f.migrating && e.Defects.Has(defect.MigrateGetsAsk) {
		f.migrates = false
	}
	f.importing = serves && !f.migrating && m.Importing(at) != nil
	if f.owner == nil && !e.differs("CROSSSLOT first") {
		return // the other keys do not matter
	}

	// otherwise the existence of keys does not matter
	counts := !f.channels && !f.migrates && (f.migrating || f.importing && !c.Cmd.Keys.isOne())
	for key := first; ok; key, ok = keys.next() {
		if f.several && e.Defects.Has(defect.TwoKeysChecked) {
			break
		}
		if !bytes.Equal(key, first) && !e.overlooks(c, key) {
			if e.SlotOf(key) != at && !e.Defects.Has(defect.NoCrossSlot) &&
				!(f.queued != nil && e.Defects.Has(defect.ExecCrossesSlots)) {
				f.crossed = true
				return
			}
			f.several = true
		}
		if counts {
			f.several = f.several || (f.missing || f.present) && e.Defects.Has(defect.SameKeyIsSeveral)
			there := e.isThere(at, key)
			f.present, f.missing = f.present || there, f.missing || !there
		}
	}
	if f.importing && !c.Cmd.Flags.Has(AsksItself) && e.Defects.Has(defect.OneKeyTriesAgain) {
		f.several, f.missing = true, f.missing || !e.isThere(at, first)
	}
	f.crossed = e.mistakesValues(c)
	f.distort(e.Defects, c.flags.Has(Write))
}

// lookAtState determines the state of the cluster and the flags of the client.
func (e *Engine) lookAtState(c *Call, f *facts) {
	f.writes = c.flags.Has(Write)
	f.asking = (c.Session.Asking || e.upstream.Asking) && !e.Defects.Has(defect.AskingIgnored) ||
		e.Defects.Has(defect.ImportWithoutAsking) || c.Cmd.Flags.Has(AsksItself)
	e.upstream.Asking = false
	if e.Cluster.Up() || e.Defects.Has(defect.DownServes) {
		return
	}
	if f.channels {
		f.down = !e.Config.Bool("cluster-allow-pubsubshard-when-down") || e.Defects.Has(defect.ShardChannelsDown)
		return
	}
	f.down = !(e.replica && e.Defects.Has(defect.DownReplicaReads)) &&
		!(f.queued != nil && e.Defects.Has(defect.ExecWhileDown))
	f.readsWhenDown = e.Config.Bool("cluster-allow-reads-when-down") && !e.Defects.Has(defect.DownReadsRefused) &&
		!(e.replica && e.Defects.Has(defect.ReplicasDownRefuse))
	f.crossed = f.crossed && !(f.down && e.Defects.Has(defect.DownBeforeCrossSlot))
}

// lookAtOwner determines whether this node serves the slot, as its owner or as a replica.
func (e *Engine) lookAtOwner(c *Call, f *facts) {
	myself, s := e.Cluster.Myself(), c.Session
	channels := f.channels &&
		!(c.Cmd.Name == "spublish" && e.Defects.Has(defect.ReplicaSendsChannelsOn))
	reads := (s.ReadOnly || e.upstream.ReadOnly) && !e.Defects.Has(defect.ReadOnlyIgnored) ||
		e.Defects.Has(defect.ReadsUnasked)
	writes := c.flags.Has(Write) ||
		f.queued != nil && f.queued.flags.Has(Write) && !e.Defects.Has(defect.ExecWritesOnReplica)
	writes = writes || e.takesForWrite(c.Cmd)
	writes = writes && !(s.ReadOnly && e.Defects.Has(defect.ReadOnlyWrites)) ||
		c.Cmd.Name == "xread" && e.Defects.Has(defect.ReplicaReadsNoStreams)
	if e.replica && e.Defects.Has(defect.OrphansRedirect) &&
		e.Host.PrimaryLink().State != replication.Connected.String() {
		reads = false
	}
	writes = writes && !(c.inScript && e.Defects.Has(defect.ScriptsWriteOnReplica))
	f.replicaReads = (reads || channels) && !writes && (myself.Primary == f.owner ||
		myself.Primary != nil && e.Defects.Has(defect.ReadOnlyAnywhere))
	f.ours = f.owner == myself || e.Defects.Has(defect.RedirectsNothing) ||
		c.Cmd.Name == "exec" && e.Defects.Has(defect.ExecStays) ||
		channels && e.Defects.Has(defect.ShardSubscribeAnywhere) ||
		s.held && e.Defects.Has(defect.HeldWritesStay)
}

// redirect replies to a request that this node does not serve.
func (e *Engine) redirect(c *Call, to destination) Status {
	text := verdictErrors[to.verdict]
	if to.verdict != moved && to.verdict != ask {
		return e.rejectEarly(c, text)
	}
	if to.verdict == moved && e.Defects.Has(defect.AskForMoved) {
		text = verdictErrors[ask]
	}
	if to.verdict == moved && e.Defects.Has(defect.MovedToMyself) {
		to.peer = e.Cluster.Myself()
	}
	if to.verdict == moved && e.Defects.Has(defect.MovedBehindErr) {
		text = "ERR " + text
	}
	if e.Defects.Has(defect.RedirectsUnsilenced) {
		c.Reply = &c.Session.Reply
	}
	mark := len(c.Reply.Buf)
	e.appendRedirect(c.Reply, text, to)
	if c.Reply.Proto == newestProtocol && e.Defects.Has(defect.BulkRedirects) {
		text = string(bytes.Trim(c.Reply.Buf[mark:], "-\r\n"))
		c.Reply.Buf = fmt.Appendf(c.Reply.Buf[:mark], "!%d\r\n%s\r\n", len(text), text)
	}
	return e.countRejected(c, mark)
}

// rejectEarly replies with an error instead of running the request.
func (e *Engine) rejectEarly(c *Call, text string) Status {
	mark := len(c.Reply.Buf)
	c.Reply.Error(text)
	return e.countRejected(c, mark)
}

// countRejected updates the statistics after such an error. An open transaction can no longer succeed.
func (e *Engine) countRejected(c *Call, mark int) Status {
	if s := c.Session; c.Cmd.Name == "exec" {
		if !e.Defects.Has(defect.MovedExecStaysOpen) {
			e.discard(s)
		}
	} else if s.queue != nil && !e.Defects.Has(defect.MovedKeepsMulti) &&
		!(e.Defects.Has(defect.AskKeepsMulti) && bytes.HasPrefix(c.Reply.Buf[mark:], []byte("-ASK"))) {
		s.queue.broken = true
	}
	e.stats.of(c.Cmd).rejected++
	switch reply := c.Reply.Buf[mark:]; {
	case e.Defects.Has(defect.RedirectionsUncounted):
	case e.Defects.Has(defect.RedirectionsCountedApart):
		e.stats.countError(bytes.Replace(reply, []byte(" "), []byte("_"), 1))
	default:
		e.stats.countError(reply)
	}
	return Done
}

// verdictErrors are the error replies by verdict. Slot and endpoint follow for moved and ask.
var verdictErrors = [...]string{
	moved:                "MOVED ",
	ask:                  "ASK ",
	tryAgain:             "TRYAGAIN Multiple keys request during rehashing of slot",
	crossSlot:            "CROSSSLOT Keys in request don't hash to the same slot",
	slotUnserved:         "CLUSTERDOWN Hash slot not served",
	clusterDown:          "CLUSTERDOWN The cluster is down",
	clusterDownForWrites: "CLUSTERDOWN The cluster is down and only accepts read commands",
}

// Redirections are the errors that any command with keys, and EXEC, can get from a node that does not serve them.
func Redirections() []Failure {
	return []Failure{
		{verdictErrors[moved] + "<slot> <endpoint>:<port>",
			"another node owns the slot; a replica also redirects to its own primary, except reads after READONLY"},
		{verdictErrors[ask] + "<slot> <endpoint>:<port>",
			"the slot is migrating to another node and none of the keys is here; the other node accepts the command " +
				"after ASKING"},
		{verdictErrors[tryAgain], "the slot is migrating and only some of the keys are here"},
		{verdictErrors[crossSlot], "the keys are in different slots"},
		{verdictErrors[slotUnserved], "no node owns the slot"},
		{verdictErrors[clusterDown],
			"slots are not assigned while cluster-require-full-coverage is yes, or most primaries are not reachable"},
		{verdictErrors[clusterDownForWrites],
			"the same, but cluster-allow-reads-when-down is yes and the command writes"},
	}
}

// appendRedirect writes MOVED or ASK with slot, endpoint and client port. It does not allocate, because a client with
// an old slot table gets one for every request.
func (e *Engine) appendRedirect(w *resp.Writer, word string, to destination) {
	b := append(w.Buf, '-')
	b = append(b, word...)
	b = appendNumber(b, uint16(to.slot))
	b = append(b, ' ')
	view := e.clientView()
	if to.verdict == ask && e.Defects.Has(defect.AskNamesIP) {
		view.endpoints = endpointIP
	}
	if view.endpoints == endpointUnknown && e.Defects.Has(defect.UnknownEndpointNamed) {
		view.endpoints = endpointIP
	}
	b = append(b, view.endpoint(to.peer)...)
	if to.verdict != moved || !e.Defects.Has(defect.MovedWithoutPort) {
		b = append(b, ':')
		b = appendNumber(b, e.port(to.peer))
	}
	w.Buf = append(b, '\r', '\n')
}

// appendNumber is strconv.AppendUint for short numbers, and twice as fast.
func appendNumber(b []byte, n uint16) []byte {
	if n >= 10000 {
		b = append(b, '0'+byte(n/10000))
	}
	if n >= 1000 {
		b = append(b, '0'+byte(n/1000%10))
	}
	if n >= 100 {
		b = append(b, '0'+byte(n/100%10))
	}
	if n >= 10 {
		b = append(b, '0'+byte(n/10%10))
	}
	return append(b, '0'+byte(n%10))
}

// SlotOf returns the slot of a key.
func (e *Engine) SlotOf(key []byte) slot.Slot {
	if e.wrongSlot != nil {
		return e.wrongSlot(key)
	}
	return slot.Of(key)
}

// endpointType is cluster-preferred-endpoint-type.
type endpointType uint8

const (
	endpointIP endpointType = iota
	endpointHostname
	endpointUnknown
)

// endpointTypeOf parses the option's value.
func endpointTypeOf(text string) endpointType {
	switch text {
	case "hostname":
		return endpointHostname
	case "unknown-endpoint":
		return endpointUnknown
	}
	return endpointIP
}
