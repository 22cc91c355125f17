package puppets

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
	"github.com/clusterspec/clusterspec/steps/internal/cluster"
	"github.com/clusterspec/clusterspec/steps/internal/sample"
	"github.com/clusterspec/clusterspec/steps/internal/step"
	"github.com/clusterspec/clusterspec/steps/internal/verdict"
)

// Steps in which a stranger, a node that the cluster does not know, connects to the bus port.

func (t *topic) busActions() []step.Sentence {
	return []step.Sentence{
		step.Define(`a stranger sends node `+step.Node+` a PING on the bus`, t.strangerPings),
		step.Define(`a stranger sends node `+step.Node+` bytes that are not a frame`, t.strangerSendsGarbage).
			Formerly(`a stranger sends node ` + step.Node + ` bytes that are no frame`),
		step.Define(`a stranger sends node `+step.Node+` a PING of an unknown version on the bus`,
			t.strangerSendsOtherVersion),
		step.Define(`a stranger sends node `+step.Node+` (a .+) that (.+)`, t.strangerSendsMalformed),
		step.Define(`a stranger asks node `+step.Node+` to meet (\d+) nodes? that (?:does|do) not exist`,
			t.strangerSendsMeets).
			Formerly(`a stranger asks node ` + step.Node + ` to meet (\d+) nodes? that (?:is|are) not there`),
		step.Define(`a stranger opens (\d+) links to node `+step.Node+` and sends nothing`, t.strangerOpensIdleLinks).
			Formerly(`a stranger opens (\d+) links to node ` + step.Node + ` and says nothing`),
	}
}

func (t *topic) busStatements() []step.Sentence {
	return []step.Sentence{
		step.Define(`the PONG names node `+step.Node+`, its slots, its ports and its epochs`, t.pongDescribes),
		step.Define(`the link is closed`, t.linkIsClosed),
		step.Define(`the link is still open and a PING on it is answered`, t.linkIsOpen),
	}
}

// stranger has the connections of a node that the cluster does not know.
type stranger struct {
	link net.Conn // the last one that it opened
	idle []net.Conn
	in   *bus.Reader
	pong *bus.Frame
}

// strangerSends opens a link and writes to it.
func (t *topic) strangerSends(name string, bytes []byte) (err error) {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	ctx, cancel := t.CommandContext()
	defer cancel()
	if t.stranger.link, err = dialBus(ctx, m); err != nil {
		return t.NoAnswer(m, err)
	}
	t.stranger.in = bus.NewReader(t.stranger.link)
	_, err = t.stranger.link.Write(bytes)
	return t.NoAnswer(m, err)
}

func (t *topic) strangerPings(name string) error {
	if err := t.strangerSends(name, sample.StrangerPing()); err != nil {
		return err
	}
	return t.readPong(name)
}

func (t *topic) readPong(name string) error {
	pong, err := t.stranger.in.Frame()
	if err != nil {
		return t.Check(name, false, err.Error(), "a PONG on the same link")
	}
	t.stranger.pong = pong
	return t.Check(name, pong.Type == bus.Pong, "a "+pong.Type.String(), "a PONG on the same link")
}

func (t *topic) strangerSendsGarbage(name string) error {
	garbage := sample.StrangerPing()
	copy(garbage, "HTTP")
	return t.strangerSends(name, garbage)
}

func (t *topic) strangerSendsOtherVersion(name string) error {
	f := sample.StrangerFrame(bus.Ping)
	f.Version = bus.Version + 1
	return t.strangerSends(name, f.Bytes())
}

// malformed has frames that a node must not accept.
var malformed = map[string]func() []byte{
	"ping that counts three gossip entries and has none": pingWithoutGossip,
	"ping that tells of three nodes and ends before":     pingWithoutGossip, // the released wording
	"ping that ends in the head of an extension":         func() []byte { return pingWithExtension(0, 0, 0, 24) },
	"ping that ends in the length of an extension":       func() []byte { return pingWithExtension(0, 0, 0) },
	"ping that ends in the text of an extension": func() []byte {
		return pingWithExtension(0, 0, 0, 24, 0, 0, 0, 0, 'h', 'o', 's', 't', '.', 'a', 'b', 'c')
	},
	"ping that carries an extension without a length": func() []byte {
		return pingWithExtension(0, 0, 0, 0, 0, 0, 0, 0)
	},
	"fail frame that names half a node": func() []byte {
		f := sample.StrangerFrame(bus.Fail)
		f.About = bus.NewID()
		return truncated(f, 20)
	},
	"update frame that ends in its slots": func() []byte {
		f := sample.StrangerFrame(bus.Update)
		f.About = bus.NewID()
		return truncated(f, 1)
	},
	"publish frame that says its channel is longer than all of it": func() []byte {
		f := sample.StrangerFrame(bus.Publish)
		f.Channel, f.Payload = "news", []byte("hello")
		b := f.Bytes()
		binary.BigEndian.PutUint32(b[bus.HeaderBytes:], 1<<30)
		return b
	},
	"publish frame that ends in its lengths": func() []byte { return truncated(sample.StrangerFrame(bus.Publish), 4) },
	"vote request that carries what it should not": func() []byte {
		f := sample.StrangerFrame(bus.VoteRequest)
		f.Payload = make([]byte, 100)
		return f.Bytes()
	},
	"frame that is of an unknown type": func() []byte {
		f := sample.StrangerFrame(200)
		return f.Bytes()
	},
	"ping that says it is shorter than its header": func() []byte {
		b := sample.StrangerPing()
		binary.BigEndian.PutUint32(b[4:], bus.HeaderBytes-1)
		return b
	},
	"ping that says it has no length": func() []byte {
		b := sample.StrangerPing()
		binary.BigEndian.PutUint32(b[4:], 0)
		return b
	},
}

func pingWithoutGossip() []byte {
	b := sample.StrangerPing()
	binary.BigEndian.PutUint16(b[14:], 3)
	return b
}

// pingWithExtension returns a ping that announces one extension, followed by these bytes.
func pingWithExtension(extension ...byte) []byte {
	f := sample.StrangerFrame(bus.Ping)
	f.Message, f.Extensions, f.Payload = bus.MessageExtends, 1, extension
	return f.Bytes()
}

// truncated returns the frame without its last bytes and with a matching length.
func truncated(f bus.Frame, bytes int) []byte {
	b := f.Bytes()
	b = b[:len(b)-bytes]
	binary.BigEndian.PutUint32(b[4:], uint32(len(b)))
	return b
}

func (t *topic) strangerSendsMalformed(name, what, flaw string) error {
	make := malformed[what[len("a "):]+" that "+flaw]
	if make == nil {
		return verdict.InvalidStep("unknown frame: %s that %s", what, flaw)
	}
	return t.strangerSends(name, make())
}

// strangerSendsMeets sends MEETs from nodes that do not exist, each with another unused port. Every MEET has its own
// link, because Valkey assigns a link to the node that met on it. The PONGs show that they were read.
func (t *topic) strangerSendsMeets(name string, nodes int) error {
	for i := range nodes {
		f := sample.StrangerFrame(bus.Meet)
		f.Port, f.BusPort = uint16(i+1), 1
		if err := t.strangerSends(name, f.Bytes()); err != nil {
			return err
		}
		if err := t.readPong(name); err != nil {
			return err
		}
		t.stranger.link.Close()
	}
	return nil
}

// strangerOpensIdleLinks opens idle links that last until the scenario ends.
func (t *topic) strangerOpensIdleLinks(links int, name string) error {
	m, err := t.Node(name)
	if err != nil {
		return err
	}
	ctx, cancel := t.CommandContext()
	defer cancel()
	for range links {
		link, err := dialBus(ctx, m)
		if err != nil {
			return t.NoAnswer(m, err)
		}
		t.stranger.idle = append(t.stranger.idle, link)
	}
	return nil
}

func (t *topic) pongDescribes(name string) error {
	m, err := t.Node(name)
	if err != nil || t.stranger.pong == nil {
		return verdict.InvalidStep("there is no PONG, or no node %s", name)
	}
	v, err := t.View(m)
	if err != nil {
		return err
	}
	info, err := m.Info(t.Ctx, "CLUSTER", "INFO")
	if err != nil {
		return t.NoAnswer(m, err)
	}
	line, _ := v.Line(name)
	want := bus.Frame{Sender: m.ID, Slots: line.Slots, Port: uint16(line.Port), BusPort: uint16(line.BusPort),
		ConfigEpoch: line.ConfigEpoch, Flags: bus.FlagPrimary, Down: info["cluster_state"] != "ok"}
	if line.HasFlag("slave") {
		want.Flags = bus.FlagReplica
	}
	return t.CheckEqual(name, describeSender(t.stranger.pong), describeSender(&want))
}

// describeSender returns the fields of a header that describe its sender.
func describeSender(f *bus.Frame) string {
	role, state := "primary", "ok"
	if f.Flags&bus.FlagReplica != 0 {
		role = "replica"
	}
	if f.Down {
		state = "fail"
	}
	return fmt.Sprintf("%s %s, slots %v, port %d, bus port %d, config epoch %d, state %s", role, f.Sender, f.Slots,
		f.Port,
		f.BusPort, f.ConfigEpoch, state)
}

func (t *topic) linkIsClosed() error {
	_, err := t.stranger.in.Rest().Read(make([]byte, 1))
	return t.Check("", err == io.EOF || cluster.IsReset(err), fmt.Sprint("read: ", err), "the end of the link")
}

func (t *topic) linkIsOpen() error {
	if _, err := t.stranger.link.Write(sample.StrangerPing()); err != nil {
		return t.Check("", false, err.Error(), "an open link")
	}
	return t.readPong("")
}

func (b *stranger) close() {
	for _, link := range b.idle {
		link.Close()
	}
	if b.link != nil {
		b.link.Close()
	}
}

// dialBus opens a connection to a node's bus port.
func dialBus(ctx context.Context, m *cluster.Member) (net.Conn, error) {
	var dialer net.Dialer
	conn, err := dialer.DialContext(ctx, "tcp", m.BusAddr())
	if dials, _ := secure.In(ctx).Peer(); dials != nil && err == nil {
		conn = tls.Client(conn, dials)
	}
	if err == nil {
		err = conn.SetDeadline(time.Now().Add(cluster.ClientLimit))
	}
	return conn, err
}
