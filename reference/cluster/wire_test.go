package cluster_test

import (
	"slices"
	"testing"

	"github.com/clusterspec/clusterspec/reference/bus"
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/cluster"
	"github.com/clusterspec/clusterspec/reference/slot"
)

// Tests of what a single machine sends on which link. The test takes the place of the network.

// connectedNode is a machine with three peers, connected in both directions.
type connectedNode struct {
	t       *testing.T
	m       *cluster.Machine
	now     clock.Millis
	effects []cluster.Effect
	out, in map[string]cluster.LinkID // links to and from the peers, by node id
	offset  uint64
}

func (l *connectedNode) KeysInSlot(slot.Slot) int          { return 0 }
func (l *connectedNode) Keys() int                         { return 0 }
func (l *connectedNode) ReplicationOffset() uint64         { return l.offset }
func (l *connectedNode) PrimaryLink() (bool, clock.Millis) { return true, l.now }

// ofPrimary is the nodes.conf of primary A, which has replica C. B is another primary with replica S.
var ofPrimary = file(
	"<A> 10.0.0.1:7000@17000,,tls-port=0,shard-id=<A> myself,master - 0 0 3 connected 0-8191",
	"<B> 10.0.0.2:7000@17000,,tls-port=0,shard-id=<B> master - 0 0 4 connected 8192-16383",
	"<C> 10.0.0.3:7000@17000,,tls-port=0,shard-id=<A> slave <A> 0 0 3 connected",
	"<S> 10.0.0.4:7000@17000,,tls-port=0,shard-id=<B> slave <B> 0 0 4 connected",
	"vars currentEpoch 4 lastVoteEpoch 0",
)

// ofReplica is the nodes.conf of C.
var ofReplica = file(
	"<A> 10.0.0.1:7000@17000,,tls-port=0,shard-id=<A> master - 0 0 3 connected 0-8191",
	"<B> 10.0.0.2:7000@17000,,tls-port=0,shard-id=<B> master - 0 0 4 connected 8192-16383",
	"<C> 10.0.0.3:7000@17000,,tls-port=0,shard-id=<A> myself,slave <A> 0 0 3 connected",
	"<S> 10.0.0.4:7000@17000,,tls-port=0,shard-id=<B> slave <B> 0 0 4 connected",
	"vars currentEpoch 4 lastVoteEpoch 0",
)

// startConnected starts a machine and connects it with all its peers.
func startConnected(t *testing.T, nodesConf string) *connectedNode {
	t.Helper()
	l := &connectedNode{t: t, out: make(map[string]cluster.LinkID), in: make(map[string]cluster.LinkID), offset: 1000}
	cfg := config(t, nodesConf)
	cfg.Data = l
	var err error
	if l.m, err = cluster.New(cfg, at(0)); err != nil {
		t.Fatal(err)
	}
	l.turn(func(now clock.Instant) { l.m.Tick(now) })
	for _, p := range l.m.Peers() {
		for _, e := range l.effects {
			if d, ok := e.(cluster.Dial); ok && d.IP == p.IP {
				l.out[p.ID.String()] = d.Link
			}
		}
	}
	for _, p := range l.m.Peers() {
		id := p.ID.String()
		if p.IsMyself() {
			continue
		}
		l.turn(func(now clock.Instant) {
			l.m.Connected(now, l.out[id], l.m.Myself().IP)
			l.in[id] = l.m.Accepted(now, p.IP, l.m.Myself().IP)
			l.m.Receive(now, l.in[id], l.from(id, bus.TypePing), 3000)
			l.m.Receive(now, l.out[id], l.from(id, bus.TypePong), 3000)
		})
	}
	l.pass(5000)
	return l
}

// from returns a frame with the header of a peer, as the machine knows it.
func (l *connectedNode) from(id string, t bus.Type) *bus.Frame {
	p := l.m.Peer(bus.NodeID([]byte(id)))
	f := &bus.Frame{Header: bus.Header{
		Type: t, Port: p.Port, BusPort: p.BusPort, CurrentEpoch: l.m.CurrentEpoch(),
		ConfigEpoch: p.ConfigEpoch, Offset: 1000,
		Sender: p.ID, Slots: *p.Slots, Flags: p.Flags,
	}}
	if p.Primary != nil {
		f.Primary, f.Slots, f.ConfigEpoch = p.Primary.ID, *p.Primary.Slots, p.Primary.ConfigEpoch
	}
	f.Ext.ShardID = p.ShardID
	return f
}

// turn passes an input to the machine and keeps the effects.
func (l *connectedNode) turn(input func(now clock.Instant)) {
	input(at(l.now))
	l.m.BeforeSleep(at(l.now))
	l.effects = slices.Clone(l.m.Effects())
	for i, e := range l.effects {
		if send, ok := e.(cluster.Send); ok {
			f := *send.Frame
			f.Gossip = slices.Clone(f.Gossip)
			l.effects[i] = cluster.Send{Link: send.Link, Frame: &f}
		}
	}
}

// pass advances the time and answers every ping.
func (l *connectedNode) pass(d clock.Millis) {
	const cron = 100
	for end := l.now + d; l.now < end; {
		l.now += cron
		l.turn(func(now clock.Instant) { l.m.Tick(now) })
		for _, s := range l.sent() {
			for id, link := range l.out {
				if link == s.Link && s.Frame.Type == bus.TypePing {
					l.turn(func(now clock.Instant) { l.m.Receive(now, link, l.from(id, bus.TypePong), 3000) })
				}
			}
		}
	}
}

// receive passes a peer's frame to the machine, on the link that the peer opened.
func (l *connectedNode) receive(id string, f *bus.Frame) {
	l.turn(func(now clock.Instant) { l.m.Receive(now, l.in[id], f, 3000) })
}

func (l *connectedNode) sent() []cluster.Send {
	var sends []cluster.Send
	for _, e := range l.effects {
		if s, ok := e.(cluster.Send); ok {
			sends = append(sends, s)
		}
	}
	return sends
}

// only returns the one frame of the last turn, and checks its type and link.
func (l *connectedNode) only(t bus.Type, link cluster.LinkID) *bus.Frame {
	l.t.Helper()
	sends := l.sent()
	if len(sends) != 1 || sends[0].Frame.Type != t || sends[0].Link != link {
		for _, s := range sends {
			l.t.Logf("on link %d: %v", s.Link, s.Frame)
		}
		l.t.Fatalf("%d frames were sent, want one %v on link %d", len(sends), t, link)
	}
	return sends[0].Frame
}

// TestWhereFramesGo: pongs use the link of the request, and so does the ping that replies to MFSTART. Everything else
// is sent on our outbound link (docs/protocol/bus.md).
func TestWhereFramesGo(t *testing.T) {
	l := startConnected(t, ofPrimary)
	l.receive(idB, l.from(idB, bus.TypePing))
	l.only(bus.TypePong, l.in[idB])
	l.receive(idB, l.from(idB, bus.TypeMeet))
	l.only(bus.TypePong, l.in[idB])

	request := l.from(idS, bus.TypeAuthRequest)
	request.CurrentEpoch, request.Message = 9, bus.ForceAck
	l.receive(idS, request)
	l.only(bus.TypeAuthAck, l.out[idS])

	stale := l.from(idS, bus.TypePong) // claims a slot of ours for its primary
	stale.Slots.Add(5)
	stale.ConfigEpoch = 2
	l.receive(idS, stale)
	update := l.only(bus.TypeUpdate, l.out[idS])
	if update.Update.ID.String() != idA || update.Update.ConfigEpoch != 3 ||
		update.Update.Slots != *l.m.Myself().Slots {
		t.Errorf("the update is %v", update)
	}

	stale.ConfigEpoch, stale.Slots = 3, slot.Set{}
	stale.Slots.Add(5)
	l.receive(idS, stale)
	if len(l.sent()) != 0 {
		t.Errorf("an epoch as high as ours is answered by %v", l.sent()[0].Frame)
	}

	l.receive(idC, l.from(idC, bus.TypeMFStart))
	ping := l.only(bus.TypePing, l.in[idC])
	if ping.Message != bus.Paused || ping.Offset != 1000 {
		t.Errorf("MFSTART is answered by %v", ping)
	}
	for range 3 { // the UPDATE is repeated, on our own link
		l.now += 100
		l.turn(func(now clock.Instant) { l.m.Tick(now) })
		if !slices.ContainsFunc(l.sent(), func(s cluster.Send) bool {
			return s.Link == l.out[idC] && s.Frame.Type == bus.TypePing && s.Frame.Message == bus.Paused
		}) {
			t.Error("the replica that takes over is not pinged")
		}
	}
}

// TestOvertakenFrame: a frame from before a promotion arrives on one link after a newer frame on the other. It must not
// take the slots from the new primary.
func TestOvertakenFrame(t *testing.T) {
	l := startConnected(t, ofPrimary)
	old := l.from(idS, bus.TypePong)
	promoted := l.from(idS, bus.TypePing)
	promoted.Primary, promoted.Flags, promoted.ConfigEpoch, promoted.CurrentEpoch = bus.NodeID{}, bus.FlagPrimary, 9, 9
	l.receive(idS, promoted)
	p := l.m.Peer(bus.NodeID([]byte(idS)))
	if !p.IsPrimary() || p.SlotCount() != 8192 {
		t.Fatalf("after the promotion it is %v with %d slots", p.Flags, p.SlotCount())
	}
	l.turn(func(now clock.Instant) { l.m.Receive(now, l.out[idS], old, 3000) })
	if !p.IsPrimary() || p.SlotCount() != 8192 {
		t.Errorf("after the older frame it is %v with %d slots", p.Flags, p.SlotCount())
	}
}

// TestAddressOnOwnLink: an address in a frame on our outbound link is ignored, as that is the one we dialled.
func TestAddressOnOwnLink(t *testing.T) {
	l := startConnected(t, ofPrimary)
	ping := l.from(idB, bus.TypePing)
	ping.Port = 7777
	l.turn(func(now clock.Instant) { l.m.Receive(now, l.out[idB], ping, 3000) })
	if p := l.m.Peer(bus.NodeID([]byte(idB))); p.Port != 7000 {
		t.Errorf("it is at port %d now", p.Port)
	}
	l.receive(idB, ping)
	if p := l.m.Peer(bus.NodeID([]byte(idB))); p.Port != 7777 {
		t.Errorf("a ping on its link leaves it at port %d", p.Port)
	}
}

// TestOwnAddressChanges: a MEET changes our own address to that of its link; a ping does not.
func TestOwnAddressChanges(t *testing.T) {
	l := startConnected(t, ofPrimary)
	var link cluster.LinkID
	l.turn(func(now clock.Instant) {
		link = l.m.Accepted(now, "10.0.0.2", "10.9.9.9")
		l.m.Receive(now, link, l.from(idB, bus.TypePing), 3000)
	})
	if ip := l.m.Myself().IP; ip != "10.0.0.1" {
		t.Errorf("after a ping our address is %s", ip)
	}
	if !slices.Contains(l.effects, cluster.Effect(cluster.Hangup{Link: l.in[idB]})) {
		t.Error("the older accepted link is left open")
	}
	l.turn(func(now clock.Instant) { l.m.Receive(now, link, l.from(idB, bus.TypeMeet), 3000) })
	if ip := l.m.Myself().IP; ip != "10.9.9.9" {
		t.Errorf("after a MEET our address is %s", ip)
	}
}

// TestPongsFromGossip: a recent pong in gossip saves a ping, unless a node reports a failure.
func TestPongsFromGossip(t *testing.T) {
	l := startConnected(t, ofPrimary)
	p := l.m.Peer(bus.NodeID([]byte(idS)))
	l.pass(2000)
	news := func(at clock.Millis, flags bus.Flags) bool {
		before := p.PongReceived
		f := l.from(idB, bus.TypePing)
		f.Gossip = []bus.Gossip{{ID: p.ID, PongReceivedSeconds: uint32(at / 1000), IP: p.IP, Port: p.Port,
			BusPort: p.BusPort, Flags: flags}}
		l.receive(idB, f)
		return p.PongReceived == at && before != at
	}
	second := at(l.now).Wall / 1000 * 1000
	switch {
	case !news(second, bus.FlagReplica):
		t.Error("a newer pong is not believed")
	case news(second-1000, bus.FlagReplica):
		t.Error("an older pong is believed")
	case news(second+2000, bus.FlagReplica):
		t.Error("a pong from the future is believed")
	}
	l.pass(2000)
	second = at(l.now).Wall / 1000 * 1000
	if news(second, bus.FlagReplica|bus.FlagPFail) || news(second, bus.FlagReplica) && p.PingSent != 0 {
		t.Error("the pong of a node that somebody suspects is believed")
	}
	delete(l.out, idS)
	for p.PingSent == 0 {
		l.pass(100)
	}
	l.pass(2000)
	if news(at(l.now).Wall/1000*1000, bus.FlagReplica) {
		t.Error("a pong to others is taken for the answer to our ping")
	}
}

// TestElectionIsRetried: without enough votes, the next request follows four node timeouts after the last.
func TestElectionIsRetried(t *testing.T) {
	l := startConnected(t, ofReplica)
	fail := l.from(idB, bus.TypeFail)
	fail.Failed = bus.NodeID([]byte(idA))
	l.receive(idB, fail)
	delete(l.out, idA)
	var asked [2]clock.Millis
	for i := range asked {
		for epoch := l.m.CurrentEpoch(); l.m.CurrentEpoch() == epoch && l.now < 200_000; {
			l.pass(100)
		}
		asked[i] = l.now
	}
	if wait := asked[1] - asked[0]; wait < 60_000 || wait > 61_500 {
		t.Errorf("asked again after %d ms, want 60000 and some", wait)
	}
}

// TestNothingWithoutOwnLink: while there is no outbound link, frames other than replies are lost.
func TestNothingWithoutOwnLink(t *testing.T) {
	l := startConnected(t, ofPrimary)
	l.turn(func(now clock.Instant) { l.m.Closed(now, l.out[idS]) })
	request := l.from(idS, bus.TypeAuthRequest)
	request.CurrentEpoch, request.Message = 9, bus.ForceAck
	l.receive(idS, request)
	if sends := l.sent(); len(sends) != 0 {
		t.Errorf("sent %v", sends[0].Frame)
	}
	if l.m.LastVoteEpoch() != 9 {
		t.Error("the vote is to be lost, not saved up")
	}
	l.turn(func(now clock.Instant) { l.m.Publish([]byte("c"), []byte("m"), false) })
	if sends := l.sent(); len(sends) != 2 {
		t.Errorf("a message went to %d nodes, want 2", len(sends))
	}
}

// pongTo returns the answer to the ping of a peer that reads extensions, or does not.
func (l *connectedNode) pongTo(id string, extensible bool) *bus.Frame {
	ping := l.from(id, bus.TypePing)
	ping.Ext.Present = extensible
	l.receive(id, ping)
	return l.only(bus.TypePong, l.in[id])
}

func TestNoShardIDForAnOlderPeer(t *testing.T) {
	l := startConnected(t, ofPrimary)
	for _, extensible := range []bool{false, true, false} {
		if ext := l.pongTo(idB, extensible).Ext; !ext.Present || ext.ShardID.IsZero() == extensible {
			t.Errorf("a peer that reads extensions (%v) gets %+v", extensible, ext)
		}
	}
}

// TestHeaderOfPrimary checks traps 1 to 3 of docs/protocol/bus.md, and the additions of 7.2.
func TestHeaderOfPrimary(t *testing.T) {
	l := startConnected(t, ofPrimary)
	f := l.pongTo(idB, true)
	var want slot.Set
	want.AddRange(0, 8191)
	switch {
	case f.Flags != bus.FlagMyself|bus.FlagPrimary|bus.FlagMigrateTo:
		t.Errorf("flags are %#x, want 0x111", uint16(f.Flags))
	case !f.Primary.IsZero() || f.Sender.String() != idA || f.Slots != want || f.ConfigEpoch != 3 ||
		f.CurrentEpoch != 4:
		t.Errorf("the header is %v", f)
	case f.IP != "" || f.Port != 7000 || f.BusPort != 17000 || f.PlainPort != 0 || f.Offset != 1000:
		t.Errorf("the address is %q %d %d %d, the offset %d", f.IP, f.Port, f.BusPort, f.PlainPort, f.Offset)
	case f.Down || f.Message != 0:
		t.Errorf("down %v, message flags %v", f.Down, f.Message)
	case f.Ext.ShardID.String() != idA || f.Ext.HasHostname || f.Ext.HasNodename || len(f.Ext.Forgotten) != 0 ||
		!f.Ext.Present:
		t.Errorf("extensions are %+v", f.Ext)
	}
	// We know four nodes. Gossip can name two of them: not ourselves and not the receiver.
	for _, g := range f.Gossip {
		if id := g.ID.String(); id != idC && id != idS || g.Flags.Has(bus.FlagMyself) || g.PongReceivedSeconds == 0 ||
			g.PingSentSeconds != 0 {
			t.Errorf("gossip to B is %+v", g)
		}
	}
	if len(f.Gossip) == 0 {
		t.Error("no gossip")
	}
}

// TestHeaderOfReplica: it has the slots and the epoch of its primary, but its own id, flags and offset.
func TestHeaderOfReplica(t *testing.T) {
	l := startConnected(t, ofReplica)
	l.offset = 777
	f := l.pongTo(idB, true)
	var want slot.Set
	want.AddRange(0, 8191)
	switch {
	case f.Flags != bus.FlagMyself|bus.FlagReplica:
		t.Errorf("flags are %#x, want 0x12", uint16(f.Flags))
	case f.Primary.String() != idA || f.Sender.String() != idC || f.Slots != want || f.ConfigEpoch != 3 ||
		f.Offset != 777:
		t.Errorf("the header is %v", f)
	case f.Ext.ShardID.String() != idA:
		t.Errorf("the shard id is %v, not the primary's", f.Ext.ShardID)
	}
}

// TestVoteRequestOnTheWire: nodes.conf is saved first, and all nodes get the request. The flag FORCEACK is set in a
// manual failover, and if we are the best replica and did not wait.
func TestVoteRequestOnTheWire(t *testing.T) {
	for _, c := range []struct {
		manual bool
		delay  clock.Millis
		forces bool
	}{{true, 0, true}, {false, 0, true}, {false, 500, false}} {
		l := startConnected(t, ofReplica)
		options := cluster.DefaultOptions()
		options.ElectionDelay = c.delay
		l.turn(func(now clock.Instant) { l.m.SetOptions(options, now) })
		if c.manual {
			l.turn(func(now clock.Instant) {
				if err := l.m.Failover(now, cluster.FailoverForce); err != nil {
					t.Fatal(err)
				}
			})
		} else {
			fail := l.from(idB, bus.TypeFail)
			fail.Failed = bus.NodeID([]byte(idA))
			l.receive(idB, fail)
			for l.m.CurrentEpoch() == 4 && l.now < 20_000 {
				l.now += 100
				l.turn(func(now clock.Instant) { l.m.Tick(now) })
			}
		}
		requests := 0
		for _, s := range l.sent() {
			if s.Frame.Type != bus.TypeAuthRequest {
				continue
			}
			requests++
			if s.Frame.CurrentEpoch != 5 || s.Frame.Message.Has(bus.ForceAck) != c.forces || s.Frame.ConfigEpoch != 3 ||
				s.Frame.Slots.Len() != 8192 {
				t.Errorf("%+v: the request is %v", c, s.Frame)
			}
		}
		if requests != 3 || !slices.Contains(l.effects, cluster.Effect(cluster.Save{Sync: true})) {
			t.Errorf("%+v: %d requests, want 3, and saved", c, requests)
		}
	}
}

// TestManualFailoverOnTheWire: MFSTART goes to the primary, whose fixed offset comes back. Votes are requested in the
// turn in which we reach that offset.
func TestManualFailoverOnTheWire(t *testing.T) {
	l := startConnected(t, ofReplica)
	l.turn(func(now clock.Instant) {
		if err := l.m.Failover(now, cluster.FailoverAgreed); err != nil {
			t.Fatal(err)
		}
	})
	l.only(bus.TypeMFStart, l.out[idA])
	ping := l.from(idA, bus.TypePing)
	ping.Offset = 1500
	l.receive(idA, ping)
	l.only(bus.TypePong, l.in[idA]) // this offset is not final yet
	ping.Offset, ping.Message = 2000, bus.Paused
	l.receive(idA, ping)
	l.only(bus.TypePong, l.in[idA])
	ping.Offset = 3000 // later offsets are ignored
	l.receive(idA, ping)
	l.offset = 2000
	l.turn(func(clock.Instant) {})
	requests := 0
	for _, s := range l.sent() {
		if s.Frame.Type == bus.TypeAuthRequest && s.Frame.Message == bus.ForceAck {
			requests++
		}
	}
	if requests != 3 {
		t.Errorf("%d nodes were asked for votes, want 3", requests)
	}
}

// TestSecondForce: after a failed attempt the next FORCE starts at once, not after four node timeouts.
func TestSecondForce(t *testing.T) {
	l := startConnected(t, ofReplica)
	for attempt := range 2 {
		l.turn(func(now clock.Instant) {
			if err := l.m.Failover(now, cluster.FailoverForce); err != nil {
				t.Fatal(err)
			}
		})
		if sends := l.sent(); len(sends) < 3 || sends[len(sends)-1].Frame.Type != bus.TypeAuthRequest {
			t.Errorf("attempt %d: %d frames, and no request among them", attempt+1, len(sends))
		}
		l.pass(6000)
	}
}

// TestReconnectKeepsNodeTimeout: a new link does not restart the node timeout of a silent node.
func TestReconnectKeepsNodeTimeout(t *testing.T) {
	l := startConnected(t, ofPrimary)
	p := l.m.Peer(bus.NodeID([]byte(idB)))
	l.turn(func(now clock.Instant) { l.m.Closed(now, l.out[idB]) })
	l.now += 100
	l.turn(func(now clock.Instant) { l.m.Tick(now) })
	dial := l.dialled("10.0.0.2")
	l.turn(func(now clock.Instant) { l.m.Closed(now, dial) }) // refused: the node timeout starts
	refused := p.PingSent
	if refused != at(l.now).Wall {
		t.Errorf("a refused connection leaves ping_sent at %d", refused)
	}
	l.now += 100
	l.turn(func(now clock.Instant) { l.m.Tick(now) })
	dial = l.dialled("10.0.0.2")
	l.turn(func(now clock.Instant) { l.m.Connected(now, dial, "10.0.0.1") })
	l.only(bus.TypePing, dial)
	if p.PingSent != refused {
		t.Errorf("the new link moved ping_sent from %d to %d", refused, p.PingSent)
	}
	l.turn(func(now clock.Instant) { l.m.Receive(now, dial, l.from(idB, bus.TypePong), 3000) })
	if p.PingSent != 0 || p.PongReceived != at(l.now).Wall {
		t.Errorf("after the pong ping_sent is %d, pong_received %d", p.PingSent, p.PongReceived)
	}
}

func (l *connectedNode) dialled(ip string) cluster.LinkID {
	l.t.Helper()
	for _, e := range l.effects {
		if d, ok := e.(cluster.Dial); ok && d.IP == ip {
			return d.Link
		}
	}
	l.t.Fatalf("%s is not dialled", ip)
	return 0
}

// TestPongOnAcceptedLinkProvesNothing: only pongs on our outbound link show that a node is reachable.
func TestPongOnAcceptedLinkProvesNothing(t *testing.T) {
	l := startConnected(t, ofPrimary)
	p := l.m.Peer(bus.NodeID([]byte(idB)))
	before := p.PongReceived
	l.now += 3000
	l.receive(idB, l.from(idB, bus.TypePong))
	if p.PongReceived != before {
		t.Error("it counts as an answer to our ping")
	}
}

// TestSilentNodeIsSuspected: a node is in PFAIL after the node timeout without any frame, and all gossip says so.
func TestSilentNodeIsSuspected(t *testing.T) {
	l := startConnected(t, ofPrimary)
	delete(l.out, idS) // its pings get no reply any more
	p := l.m.Peer(bus.NodeID([]byte(idS)))
	for p.PingSent == 0 {
		l.pass(100)
	}
	asked := l.now
	l.pass(14_900)
	if p.Suspected() {
		t.Errorf("suspected after %d ms", l.now-asked)
	}
	l.pass(200)
	if !p.Suspected() {
		t.Errorf("not suspected after %d ms", l.now-asked)
	}
	l.pass(100) // the next cron counts nodes in PFAIL
	for range 5 {
		l.receive(idC, l.from(idC, bus.TypePing))
		gossip := l.only(bus.TypePong, l.in[idC]).Gossip
		if last := gossip[len(gossip)-1]; last.ID.String() != idS || !last.Flags.Has(bus.FlagPFail) {
			t.Errorf("the last entry of the gossip is %+v", last)
		}
	}
}

// TestRankGrows: a replica with newer data that appears after our election was scheduled delays it by a second.
func TestRankGrows(t *testing.T) {
	l := startConnected(t, ofReplica)
	rival := l.from(idS, bus.TypePing)
	rival.Primary, rival.Slots, rival.ConfigEpoch = bus.NodeID([]byte(idA)), *l.m.Peer(bus.NodeID([]byte(idA))).Slots, 3
	l.receive(idS, rival)
	fail := l.from(idB, bus.TypeFail)
	fail.Failed = bus.NodeID([]byte(idA))
	l.receive(idB, fail)
	l.now += 100
	l.turn(func(now clock.Instant) { l.m.Tick(now) })
	planned := l.now
	rival.Offset = 2000
	l.receive(idS, rival)
	for l.m.CurrentEpoch() == 4 && l.now < planned+10_000 {
		l.now += 100
		l.turn(func(now clock.Instant) { l.m.Tick(now) })
	}
	if waited := l.now - planned; waited < 1500 || waited > 2200 {
		t.Errorf("asked for votes after %d ms, want 1500 to 2100", waited)
	}
}

// TestOutdatedElection: when a primary has claimed the epoch of our election, the next election starts at once.
func TestOutdatedElection(t *testing.T) {
	l := startConnected(t, ofReplica)
	fail := l.from(idB, bus.TypeFail)
	fail.Failed = bus.NodeID([]byte(idA))
	l.receive(idB, fail)
	claim := l.from(idB, bus.TypePong)
	claim.CurrentEpoch, claim.ConfigEpoch = 7, 7
	l.receive(idB, claim)
	requests := 0
	for _, s := range l.sent() {
		if s.Frame.Type == bus.TypeAuthRequest && s.Frame.CurrentEpoch == 8 {
			requests++
		}
	}
	if requests != 3 {
		t.Errorf("%d requests in a new epoch, want 3", requests)
	}
}

// TestFailedNodeIsPinged: only its own pong clears FAIL, so pongs in gossip must not save the ping.
func TestFailedNodeIsPinged(t *testing.T) {
	l := startConnected(t, ofPrimary)
	l.m.Interference().NoRandomPings = true
	p := l.m.Peer(bus.NodeID([]byte(idS)))
	failure := l.from(idB, bus.TypeFail)
	failure.Failed = p.ID
	l.receive(idB, failure)
	for end := l.now + l.m.Options().NodeTimeout; l.now < end; l.pass(1000) {
		f := l.from(idB, bus.TypePing)
		f.Gossip = []bus.Gossip{{ID: p.ID, PongReceivedSeconds: uint32(at(l.now).Wall / 1000), IP: p.IP, Port: p.Port,
			BusPort: p.BusPort, Flags: bus.FlagReplica}}
		l.receive(idB, f)
	}
	if p.Failed() {
		t.Error("the node is still in FAIL")
	}
}
