package steps

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/clusterspec/clusterspec/compose/puppet"
	"github.com/clusterspec/clusterspec/compose/secure"
	"github.com/clusterspec/clusterspec/compose/wire/bus"
)

// Steps in which a stranger, a node that the cluster does not know, connects to the bus port.

func (w *World) busActions() []sentence {
	return []sentence{
		{`a stranger sends node ` + one + ` a PING on the bus`, w.strangerPings},
		{`a stranger sends node ` + one + ` bytes that are no frame`, w.strangerSendsGarbage},
		{`a stranger sends node ` + one + ` a PING of an unknown version on the bus`, w.strangerSendsOtherVersion},
		{`a stranger sends node ` + one + ` (a .+) that (.+)`, w.strangerSendsMalformed},
		{`a stranger asks node ` + one + ` to meet (\d+) nodes? that (?:is|are) not there`, w.strangerSendsMeets},
		{`a stranger opens (\d+) links to node ` + one + ` and says nothing`, w.strangerOpensIdleLinks},
	}
}

func (w *World) busStatements() []sentence {
	return []sentence{
		{`the PONG names node ` + one + `, its slots, its ports and its epochs`, w.pongDescribes},
		{`the link is closed`, w.linkIsClosed},
		{`the link is still open and a PING on it is answered`, w.linkIsOpen},
	}
}

// busState has the scenario's connections to the bus.
type busState struct {
	puppets map[string]*puppet.Puppet
	epoch   uint64   // of the last vote request
	link    net.Conn // of a stranger
	idle    []net.Conn
	in      *bus.Reader
	pong    *bus.Frame
}

// strangerFrame returns a frame from a node that the cluster does not know.
func strangerFrame(t bus.Type) bus.Frame {
	return bus.Frame{Version: bus.Version, Type: t, Sender: bus.NewID(), Port: 1, BusPort: 1,
		Flags: bus.FlagPrimary | bus.FlagMyself}
}

func strangerPing() []byte {
	f := strangerFrame(bus.Ping)
	return f.Bytes()
}

// strangerSends opens a link and writes to it.
func (w *World) strangerSends(name string, bytes []byte) (err error) {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	ctx, cancel := w.commandContext()
	defer cancel()
	if w.bus.link, err = dialBus(ctx, m); err != nil {
		return w.noAnswer(m, err)
	}
	w.bus.in = bus.NewReader(w.bus.link)
	_, err = w.bus.link.Write(bytes)
	return w.noAnswer(m, err)
}

func (w *World) strangerPings(name string) error {
	if err := w.strangerSends(name, strangerPing()); err != nil {
		return err
	}
	return w.readPong(name)
}

func (w *World) readPong(name string) error {
	pong, err := w.bus.in.Frame()
	if err != nil {
		return w.check(name, false, err.Error(), "a PONG on the same link")
	}
	w.bus.pong = pong
	return w.check(name, pong.Type == bus.Pong, "a "+pong.Type.String(), "a PONG on the same link")
}

func (w *World) strangerSendsGarbage(name string) error {
	garbage := strangerPing()
	copy(garbage, "HTTP")
	return w.strangerSends(name, garbage)
}

func (w *World) strangerSendsOtherVersion(name string) error {
	f := strangerFrame(bus.Ping)
	f.Version = bus.Version + 1
	return w.strangerSends(name, f.Bytes())
}

// malformed has frames that a node must not accept.
var malformed = map[string]func() []byte{
	"ping that tells of three nodes and ends before": func() []byte {
		b := strangerPing()
		binary.BigEndian.PutUint16(b[14:], 3)
		return b
	},
	"ping that ends in the head of an extension":   func() []byte { return pingWithExtension(0, 0, 0, 24) },
	"ping that ends in the length of an extension": func() []byte { return pingWithExtension(0, 0, 0) },
	"ping that ends in the text of an extension": func() []byte {
		return pingWithExtension(0, 0, 0, 24, 0, 0, 0, 0, 'h', 'o', 's', 't', '.', 'a', 'b', 'c')
	},
	"ping that carries an extension without a length": func() []byte {
		return pingWithExtension(0, 0, 0, 0, 0, 0, 0, 0)
	},
	"fail frame that names half a node": func() []byte {
		f := strangerFrame(bus.Fail)
		f.About = bus.NewID()
		return truncated(f, 20)
	},
	"update frame that ends in its slots": func() []byte {
		f := strangerFrame(bus.Update)
		f.About = bus.NewID()
		return truncated(f, 1)
	},
	"publish frame that says its channel is longer than all of it": func() []byte {
		f := strangerFrame(bus.Publish)
		f.Channel, f.Payload = "news", []byte("hello")
		b := f.Bytes()
		binary.BigEndian.PutUint32(b[bus.HeaderBytes:], 1<<30)
		return b
	},
	"publish frame that ends in its lengths": func() []byte { return truncated(strangerFrame(bus.Publish), 4) },
	"vote request that carries what it should not": func() []byte {
		f := strangerFrame(bus.VoteRequest)
		f.Payload = make([]byte, 100)
		return f.Bytes()
	},
	"frame that is of an unknown type": func() []byte {
		f := strangerFrame(200)
		return f.Bytes()
	},
	"ping that says it is shorter than its header": func() []byte {
		b := strangerPing()
		binary.BigEndian.PutUint32(b[4:], bus.HeaderBytes-1)
		return b
	},
	"ping that says it has no length": func() []byte {
		b := strangerPing()
		binary.BigEndian.PutUint32(b[4:], 0)
		return b
	},
}

// pingWithExtension returns a ping that announces one extension, followed by these bytes.
func pingWithExtension(extension ...byte) []byte {
	f := strangerFrame(bus.Ping)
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

func (w *World) strangerSendsMalformed(name, what, flaw string) error {
	make := malformed[what[len("a "):]+" that "+flaw]
	if make == nil {
		return invalidStep("unknown frame: %s that %s", what, flaw)
	}
	return w.strangerSends(name, make())
}

// strangerSendsMeets sends MEETs from nodes that do not exist, each with another unused port. Every MEET has its own
// link, because Valkey assigns a link to the node that met on it. The PONGs show that they were read.
func (w *World) strangerSendsMeets(name string, nodes int) error {
	for i := range nodes {
		f := strangerFrame(bus.Meet)
		f.Port, f.BusPort = uint16(i+1), 1
		if err := w.strangerSends(name, f.Bytes()); err != nil {
			return err
		}
		if err := w.readPong(name); err != nil {
			return err
		}
		w.bus.link.Close()
	}
	return nil
}

// strangerOpensIdleLinks opens idle links that last until the scenario ends.
func (w *World) strangerOpensIdleLinks(links int, name string) error {
	m, err := w.node(name)
	if err != nil {
		return err
	}
	ctx, cancel := w.commandContext()
	defer cancel()
	for range links {
		link, err := dialBus(ctx, m)
		if err != nil {
			return w.noAnswer(m, err)
		}
		w.bus.idle = append(w.bus.idle, link)
	}
	return nil
}

func (w *World) pongDescribes(name string) error {
	m, err := w.node(name)
	if err != nil || w.bus.pong == nil {
		return invalidStep("there is no PONG, or no node %s", name)
	}
	v, err := w.view(m)
	if err != nil {
		return err
	}
	info, err := m.info(w.ctx, "CLUSTER", "INFO")
	if err != nil {
		return w.noAnswer(m, err)
	}
	line, _ := v.line(name)
	want := bus.Frame{Sender: m.id, Slots: line.Slots, Port: uint16(line.Port), BusPort: uint16(line.BusPort),
		ConfigEpoch: line.ConfigEpoch, Flags: bus.FlagPrimary, Down: info["cluster_state"] != "ok"}
	if line.HasFlag("slave") {
		want.Flags = bus.FlagReplica
	}
	return w.checkEqual(name, describeSender(w.bus.pong), describeSender(&want))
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
	return fmt.Sprintf("%s %s, slots %v, port %d, bus port %d, config epoch %d, state %s", role, f.Sender, f.Slots, f.Port,
		f.BusPort, f.ConfigEpoch, state)
}

func (w *World) linkIsClosed() error {
	_, err := w.bus.in.Rest().Read(make([]byte, 1))
	return w.check("", err == io.EOF || isReset(err), fmt.Sprint("read: ", err), "the end of the link")
}

// isReset reports whether the other side has closed or reset the connection.
func isReset(err error) bool {
	var timeout net.Error
	return err != nil && !(errors.As(err, &timeout) && timeout.Timeout())
}

func (w *World) linkIsOpen() error {
	if _, err := w.bus.link.Write(strangerPing()); err != nil {
		return w.check("", false, err.Error(), "an open link")
	}
	return w.readPong("")
}

func (b *busState) close() {
	for _, p := range b.puppets {
		p.Close()
	}
	for _, link := range b.idle {
		link.Close()
	}
	if b.link != nil {
		b.link.Close()
	}
}

// dialBus opens a connection to a node's bus port.
func dialBus(ctx context.Context, m *member) (net.Conn, error) {
	var dialer net.Dialer
	conn, err := dialer.DialContext(ctx, "tcp", m.busAddr())
	if dials, _ := secure.In(ctx).Peer(); dials != nil && err == nil {
		conn = tls.Client(conn, dials)
	}
	if err == nil {
		err = conn.SetDeadline(time.Now().Add(clientLimit))
	}
	return conn, err
}
